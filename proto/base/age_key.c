/* SPDX-License-Identifier: MPL-2.0 */
/* age_key.c - Convert age keys to and from text.
 *
 * A key's text is a prefix, "1", and 58 digits of 5 bits: the key, 4 zero bits and a checksum
 * of 6 digits. */
#include "proto/base/age_key.h"

#include <sodium.h>
#include <stdio.h>

#define PAPER_PREFIX 16 /* "AGE-SECRET-KEY-1" */
#define PAPER_ROW 25    /* five groups */
#define RECIPIENT_PREFIX "age"
#define IDENTITY_PREFIX "age-secret-key-"
#define KEY_DIGITS 52
#define DIGITS 58
#define GROUP 4
#define CONFIRMED_DIGITS 8

static const char alphabet[] = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";

static uint32_t checksum_add(uint32_t sum, unsigned digit)
{
    static const uint32_t generator[] = { 0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd,
                                          0x2a1462b3 };
    uint32_t next = (sum & 0x1ffffff) << 5 ^ digit;

    for (unsigned i = 0; i < 5; i++)
        if (sum >> (25 + i) & 1)
            next ^= generator[i];
    return next;
}

/* Return 1 if the checksum is right. */
static uint32_t checksum_of(const char *prefix, const uint8_t digits[DIGITS])
{
    uint32_t sum = 1;

    for (const char *at = prefix; *at != '\0'; at++)
        sum = checksum_add(sum, (unsigned)*at >> 5);
    sum = checksum_add(sum, 0);
    for (const char *at = prefix; *at != '\0'; at++)
        sum = checksum_add(sum, (unsigned)*at & 31);
    for (size_t i = 0; i < DIGITS; i++)
        sum = checksum_add(sum, digits[i]);
    return sum;
}

static void encode(const char *prefix, const uint8_t key[AGE_KEY_SIZE], char *out, size_t size)
{
    uint8_t digits[DIGITS] = { 0 };
    char *at = out + snprintf(out, size, "%s1", prefix);
    uint32_t sum;

    for (size_t bit = 0; bit < AGE_KEY_SIZE * 8; bit++)
        digits[bit / 5] |= (uint8_t)((key[bit / 8] >> (7 - bit % 8) & 1) << (4 - bit % 5));
    sum = checksum_of(prefix, digits) ^ 1;
    for (size_t i = 0; i < DIGITS; i++)
        *at++ = alphabet[i < KEY_DIGITS ? digits[i] : sum >> 5 * (DIGITS - 1 - i) & 31];
    *at = '\0';
    sodium_memzero(digits, sizeof digits);
}

/* Return an ASCII letter in lower case, a digit as it is, and NUL for any other byte. */
static char letter_of(uint8_t byte)
{
    const bool counts =
        (byte >= '0' && byte <= '9') || ((byte | 32) >= 'a' && (byte | 32) <= 'z');

    return (char)(counts ? byte | 32 : 0);
}

/* The letters that Bech32 omits stand for the characters that they resemble. */
static char meant_by(char letter)
{
    static const char omitted[] = "1bio";
    static const char meant[] = "l8l0";
    const char *alike = memchr(omitted, letter, sizeof omitted - 1);

    return (char)(alike != NULL ? meant[alike - omitted] : letter);
}

/* Decode the DIGITS characters at `text`. */
static bool decode(const char *prefix, const char *text, uint8_t out_key[AGE_KEY_SIZE])
{
    uint8_t digits[DIGITS] = { 0 };
    bool valid = true;

    for (size_t i = 0; i < DIGITS && valid; i++) {
        const char *found = memchr(alphabet, meant_by(text[i]), 32);

        valid = found != NULL;
        digits[i] = valid ? (uint8_t)(found - alphabet) : 0;
    }
    valid = valid && checksum_of(prefix, digits) == 1 && (digits[KEY_DIGITS - 1] & 15) == 0;
    if (valid)
        memset(out_key, 0, AGE_KEY_SIZE);
    for (size_t bit = 0; bit < AGE_KEY_SIZE * 8 && valid; bit++)
        out_key[bit / 8] |= (uint8_t)((digits[bit / 5] >> (4 - bit % 5) & 1) << (7 - bit % 8));
    sodium_memzero(digits, sizeof digits);
    return valid;
}

void age_recipient_format(const uint8_t key[AGE_KEY_SIZE], char out[AGE_RECIPIENT_SIZE])
{
    encode(RECIPIENT_PREFIX, key, out, AGE_RECIPIENT_SIZE);
}

bool age_recipient_parse(struct slice text, uint8_t out_key[AGE_KEY_SIZE])
{
    static const uint8_t any_secret[AGE_KEY_SIZE] = { 1 };
    uint8_t shared[AGE_KEY_SIZE];
    uint8_t key[AGE_KEY_SIZE];
    char again[AGE_RECIPIENT_SIZE];

    if (text.size != AGE_RECIPIENT_SIZE - 1 ||
        !decode(RECIPIENT_PREFIX, (const char *)text.data + text.size - DIGITS, key))
        return false;
    age_recipient_format(key, again);
    if (!slice_is_text(text, again) || crypto_scalarmult(shared, any_secret, key) != 0)
        return false;
    memcpy(out_key, key, AGE_KEY_SIZE);
    return true;
}

void age_key_format(const struct age_key_pair *key, char out[AGE_KEY_TEXT_SIZE])
{
    int size =
        snprintf(out, AGE_KEY_TEXT_SIZE,
                 "# Secret key for chapterd backups. Keep it apart from the backups.\n"
                 "# public key: %s\n%s\n#\n# The same key, for copying by hand:\n#   %.*s\n",
                 key->recipient, key->identity, PAPER_PREFIX, key->paper);

    for (size_t at = PAPER_PREFIX; at < AGE_PAPER_SIZE - 1; at += PAPER_ROW)
        size += snprintf(out + size, AGE_KEY_TEXT_SIZE - (size_t)size, "#  %.*s\n", PAPER_ROW,
                         key->paper + at);
}

static void pair_of(const uint8_t secret[AGE_KEY_SIZE], struct age_key_pair *out)
{
    uint8_t public_key[AGE_KEY_SIZE];
    char *paper = out->paper;

    (void)crypto_scalarmult_base(public_key, secret);
    age_recipient_format(public_key, out->recipient);
    encode(IDENTITY_PREFIX, secret, out->identity, AGE_IDENTITY_SIZE);
    for (size_t i = 0; i < AGE_IDENTITY_SIZE; i++) {
        if (out->identity[i] >= 'a')
            out->identity[i] -= 'a' - 'A';
        if (i >= sizeof IDENTITY_PREFIX && (i - sizeof IDENTITY_PREFIX) % GROUP == 0)
            *paper++ = ' ';
        *paper++ = out->identity[i];
    }
}

void age_key_make(struct age_key_pair *out)
{
    uint8_t secret[AGE_KEY_SIZE];

    randombytes_buf(secret, sizeof secret);
    pair_of(secret, out);
    sodium_memzero(secret, sizeof secret);
}

bool age_key_parse(struct slice text, struct age_key_pair *out)
{
    struct age_identities found;

    age_identities_parse(text, &found);
    const bool has_key = found.count > 0;

    if (has_key)
        pair_of(found.keys[0], out);
    sodium_memzero(&found, sizeof found);
    return has_key;
}

void age_key_wipe(struct age_key_pair *key)
{
    sodium_memzero(key, sizeof *key);
}

bool age_key_ends_with(const struct age_key_pair *key, struct slice typed)
{
    const char *end = key->identity + AGE_IDENTITY_SIZE - 1;
    int matched = 0;

    for (size_t i = typed.size; i > 0 && matched < CONFIRMED_DIGITS; i--) {
        const char letter = letter_of(typed.data[i - 1]);

        if (letter == '\0')
            continue;
        matched++;
        if (meant_by(letter) != letter_of((uint8_t)end[-matched]))
            return false;
    }
    return matched == CONFIRMED_DIGITS;
}

static enum age_key_mistake mistake_in(const char *letters)
{
    static const struct {
        const char *sign;
        enum age_key_mistake mistake;
    } signs[] = {
        { "ageencryptionorg", AGE_KEY_ENCRYPTED }, { "beginageencrypted", AGE_KEY_ENCRYPTED },
        { "agesecretkeypq1", AGE_KEY_OTHER_TYPE }, { "ageplugin", AGE_KEY_OTHER_TYPE },
        { "beginopenssh", AGE_KEY_OTHER_TYPE },    { "agesecret", AGE_KEY_MISTYPED },
        { "recovery1", AGE_KEY_RECOVERY },         { "age1", AGE_KEY_PUBLIC },
    };

    for (size_t i = 0; i < COUNT_OF(signs); i++)
        if (strstr(letters, signs[i].sign) != NULL)
            return signs[i].mistake;
    return AGE_KEY_NO_MISTAKE;
}

void age_identities_parse(struct slice text, struct age_identities *out)
{
    static const char label[] = "agesecretkey1";
    char letters[AGE_KEY_FILE_SIZE_MAX + 1];
    size_t size = 0;

    for (size_t i = 0; i < text.size && i < AGE_KEY_FILE_SIZE_MAX; i++)
        if (letter_of(text.data[i]) != '\0')
            letters[size++] = letter_of(text.data[i]);
    letters[size] = '\0';
    /* The checksum identifies a key, so a mistyped or missing prefix does no harm. */
    out->count = 0;
    for (size_t at = 0; at + DIGITS <= size && out->count < AGE_IDENTITIES_MAX; at++)
        if (decode(IDENTITY_PREFIX, letters + at, out->keys[out->count])) {
            const size_t before = at < sizeof label - 1 ? at : sizeof label - 1;

            out->count++;
            memset(letters + at - before, ' ', before + DIGITS);
        }
    out->mistake = mistake_in(letters);
    sodium_memzero(letters, sizeof letters);
}
