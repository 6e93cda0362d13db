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

/* Decode the DIGITS characters at `text`.  The letters that Bech32 omits stand for the
 * characters that they resemble. */
static bool decode(const char *prefix, const char *text, uint8_t out_key[AGE_KEY_SIZE])
{
    static const char omitted[] = "1bio";
    static const char meant[] = "l8l0";
    uint8_t digits[DIGITS] = { 0 };
    bool valid = true;

    for (size_t i = 0; i < DIGITS && valid; i++) {
        const char *alike = memchr(omitted, text[i], sizeof omitted - 1);
        const char *found = memchr(alphabet, alike ? meant[alike - omitted] : text[i], 32);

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

void age_key_print(FILE *file, const struct age_key_pair *key)
{
    fprintf(file,
            "# Secret key for chapterd backups. Keep it apart from the backups.\n"
            "# public key: %s\n%s\n#\n# The same key, for copying by hand:\n#   %.*s\n",
            key->recipient, key->identity, PAPER_PREFIX, key->paper);
    for (size_t at = PAPER_PREFIX; at < AGE_PAPER_SIZE - 1; at += PAPER_ROW)
        fprintf(file, "#  %.*s\n", PAPER_ROW, key->paper + at);
}

void age_key_make(struct age_key_pair *out)
{
    uint8_t secret[AGE_KEY_SIZE];
    uint8_t public_key[AGE_KEY_SIZE];
    char *paper = out->paper;

    crypto_box_keypair(public_key, secret);
    age_recipient_format(public_key, out->recipient);
    encode(IDENTITY_PREFIX, secret, out->identity, AGE_IDENTITY_SIZE);
    sodium_memzero(secret, sizeof secret);
    for (size_t i = 0; i < AGE_IDENTITY_SIZE; i++) {
        if (out->identity[i] >= 'a')
            out->identity[i] -= 'a' - 'A';
        if (i >= sizeof IDENTITY_PREFIX && (i - sizeof IDENTITY_PREFIX) % GROUP == 0)
            *paper++ = ' ';
        *paper++ = out->identity[i];
    }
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

    for (size_t i = 0; i < text.size && i < AGE_KEY_FILE_SIZE_MAX; i++) {
        const uint8_t byte = text.data[i];

        if ((byte >= '0' && byte <= '9') || ((byte | 32) >= 'a' && (byte | 32) <= 'z'))
            letters[size++] = (char)(byte | 32);
    }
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
