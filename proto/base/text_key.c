/* SPDX-License-Identifier: MPL-2.0 */
/* text_key.c - Trim, normalize and hash texts.
 *
 * libunistring supplies the Unicode rules.  Most texts are ASCII and take a faster path. */
#include "proto/base/text_key.h"

#include <pthread.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#define SMALL_SIZE 512   /* texts up to this size are normalized on the stack */
#define LETTERS_MAX 4096 /* the size of the cache of characters */
#define LETTER_SIZE 16
#define CAPITAL_SIGMA 0x3a3

static bool is_ascii_ink(uint8_t byte)
{
    return byte > ' ' && byte < 0x7f;
}

/* Check the first byte of a character.  White space beyond ASCII begins with C2, E1, E2 or
 * E3. */
static bool begins_ink(uint8_t byte)
{
    return is_ascii_ink(byte) || (byte > 0xc2 && byte < 0xe1) || byte > 0xe3;
}

static bool ends_with_ink(struct slice text)
{
    size_t at = text.size - 1;

    while (at > 0 && (text.data[at] & 0xc0) == 0x80)
        at--;
    return begins_ink(text.data[at]);
}

/* Not inlined, to keep the common path in text_trim() fast. */
__attribute__((noinline)) static struct slice trim_by_unicode(struct slice text)
{
    ucs4_t character;

    while (text.size > 0 && !begins_ink(text.data[0])) {
        const int size = u8_mbtouc(&character, text.data, text.size);

        if (!uc_is_property_white_space(character))
            break;
        text.data += size;
        text.size -= (size_t)size;
    }
    while (text.size > 0 && !ends_with_ink(text)) {
        const uint8_t *last = u8_prev(&character, text.data + text.size, text.data);

        if (last == NULL || !uc_is_property_white_space(character))
            break;
        text.size = (size_t)(last - text.data);
    }
    return text;
}

struct slice text_trim(struct slice text)
{
    if (text.size == 0 ||
        (is_ascii_ink(text.data[0]) && is_ascii_ink(text.data[text.size - 1])))
        return text;
    return trim_by_unicode(text);
}

/* --- keys --------------------------------------------------------------------------------- */

static uint8_t secret_bytes[crypto_shorthash_siphashx24_KEYBYTES];

static void draw_secret(void)
{
    randombytes_buf(secret_bytes, sizeof secret_bytes);
}

static const uint8_t *secret(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    (void)pthread_once(&once, draw_secret);
    return secret_bytes;
}

struct text_key text_key_of(struct slice text)
{
    uint8_t hash[crypto_shorthash_siphashx24_BYTES];
    struct text_key key;

    _Static_assert(sizeof hash == sizeof key, "text_key");
    (void)crypto_shorthash_siphashx24(hash, text.data, text.size, secret());
    memcpy(&key, hash, sizeof key);
    return key;
}

static uint64_t hash_of(const uint8_t *key_secret, const uint8_t *data, size_t size)
{
    uint8_t hash[crypto_shorthash_siphash24_BYTES];
    uint64_t key;

    (void)crypto_shorthash_siphash24(hash, data, size, key_secret);
    memcpy(&key, hash, sizeof key);
    return key == 0 ? 1 : key;
}

/* Lowercase an ASCII text.  Returns false if it is not ASCII or does not fit. */
static bool lower_ascii(struct slice text, uint8_t out[SMALL_SIZE])
{
    const uint64_t ones = 0x0101010101010101u;

    if (text.size > SMALL_SIZE)
        return false;
    for (size_t at = 0; at < text.size; at += 8) {
        uint64_t word = 0;

        if (text.size < 8)
            memcpy(&word, text.data, text.size);
        else /* the last eight bytes may overlap those before */
            memcpy(&word, text.data + (at = MIN(at, text.size - 8)), 8);
        if ((word & 0x80 * ones) != 0)
            return false;
        /* The sums set the top bit of each byte from 'A' on, and of each beyond 'Z'. */
        word |=
            ((word + (0x80 - 'A') * ones) & ~(word + (0x7f - 'Z') * ones) & 0x80 * ones) >> 2;
        memcpy(out + at, &word, 8);
    }
    return true;
}

static bool hash_normalised(const uint8_t *key_secret, struct slice text, uint64_t *out_key)
{
    uint8_t small[SMALL_SIZE];
    size_t size = sizeof small;
    uint8_t *lower;

    text = text_trim(text);
    if (lower_ascii(text, small)) {
        *out_key = hash_of(key_secret, small, text.size);
        return true;
    }
    lower = u8_tolower(text.data, text.size, NULL, UNINORM_NFC, small, &size);
    if (lower == NULL)
        return false;
    *out_key = hash_of(key_secret, lower, size);
    if (lower != small)
        free(lower);
    return true;
}

bool text_key_normalised(struct slice text, uint64_t *out_key)
{
    return hash_normalised(secret(), text, out_key);
}

/* --- names -------------------------------------------------------------------------------- */

static bool is_combining(const uint8_t *at, size_t left)
{
    /* U+0300 to U+036F are Latin, Greek and Cyrillic accents.  Other marks carry meaning. */
    return left >= 2 && (at[0] == 0xcc || (at[0] == 0xcd && at[1] <= 0xaf));
}

static bool is_between_words(uint8_t byte)
{
    return byte <= ' ' || byte == ',' || byte == '-' || byte == '.' || byte == '\'';
}

/* Remove the accents from a decomposed text.  Replace white space, dashes and the typographic
 * apostrophe with spaces. */
static size_t strip(uint8_t *text, size_t size)
{
    ucs4_t character;
    size_t kept = 0;

    for (size_t at = 0; at < size;) {
        const size_t step = (size_t)u8_mbtouc(&character, text + at, size - at);

        if (character >= 0x80 && (uc_is_property_white_space(character) ||
                                  uc_is_property_dash(character) || character == 0x2019))
            text[kept++] = ' ';
        else if (!is_combining(text + at, size - at)) {
            memmove(text + kept, text + at, step);
            kept += step;
        }
        at += step;
    }
    return kept;
}

/* Add up the words' hashes, so that their order does not matter.  Returns 0 without words. */
static uint64_t hash_of_words(const uint8_t *key_secret, const uint8_t *text, size_t size)
{
    uint64_t sum = 0;

    for (size_t at = 0; at < size;) {
        size_t end = at;

        while (end < size && !is_between_words(text[end]))
            end++;
        if (end > at)
            sum += hash_of(key_secret, text + at, end - at);
        at = end + 1;
    }
    return sum;
}

/* The normalized form of one character of a name. */
struct letter {
    ucs4_t character;
    bool alone; /* true if it does not depend on the neighboring characters */
    uint8_t size;
    uint8_t bytes[LETTER_SIZE];
};

/* Only the capital sigma and combining marks, which get reordered, depend on their neighbors
 * (Unicode, 3.11 and 3.13). */
static void learn_letter(struct letter *letter, ucs4_t character, struct slice bytes)
{
    size_t size = sizeof letter->bytes;
    uint8_t *lower =
        u8_tolower(bytes.data, bytes.size, NULL, UNINORM_NFD, letter->bytes, &size);

    letter->character = character;
    letter->alone = lower == letter->bytes && character != CAPITAL_SIGMA;
    letter->size = letter->alone ? (uint8_t)strip(lower, size) : 0;
    free(lower == letter->bytes ? NULL : lower);
    for (size_t at = 0; at < letter->size;) {
        at += (size_t)u8_mbtouc(&character, letter->bytes + at, letter->size - at);
        letter->alone &= uc_combining_class(character) == UC_CCC_NR;
    }
}

/* Normalize a name from cached characters.  libunistring takes a microsecond per name, and even
 * a million names contain few distinct characters.  Returns false if libunistring must process
 * the whole name. */
static bool lower_by_letters(struct slice name, uint8_t out[SMALL_SIZE], size_t *out_size)
{
    static struct letter letters[LETTERS_MAX];
    size_t size = 0;

    for (size_t at = 0; at < name.size;) {
        ucs4_t character;
        const size_t step = (size_t)u8_mbtouc(&character, name.data + at, name.size - at);
        struct letter *letter = &letters[character % LETTERS_MAX];

        if (letter->character != character)
            learn_letter(letter, character, slice_of(name.data + at, step));
        if (!letter->alone || size + LETTER_SIZE > SMALL_SIZE)
            return false;
        memcpy(out + size, letter->bytes, LETTER_SIZE);
        size += letter->size;
        at += step;
    }
    *out_size = size;
    return true;
}

bool text_key_name_under(const uint8_t key_secret[TEXT_KEY_SECRET_SIZE], struct slice name,
                         uint64_t *out_key)
{
    uint8_t small[SMALL_SIZE];
    size_t size = sizeof small;
    uint8_t *lower = small;

    name = text_trim(name);
    if (lower_ascii(name, small)) {
        size = name.size;
    } else if (!lower_by_letters(name, small, &size)) {
        lower = u8_tolower(name.data, name.size, NULL, UNINORM_NFD, small, &size);
        if (lower == NULL)
            return false;
        size = strip(lower, size);
    }
    *out_key = hash_of_words(key_secret, lower, size);
    if (lower != small)
        free(lower);
    return *out_key != 0 || hash_normalised(key_secret, name, out_key);
}

bool text_key_name(struct slice name, uint64_t *out_key)
{
    return text_key_name_under(secret(), name, out_key);
}

struct slice text_cut_number(struct slice text)
{
    size_t start = 0;

    while (start < text.size && (text.data[start] == '0' || text.data[start] == '+'))
        start++;
    for (size_t i = start; i < text.size; i++)
        if (strchr("0123456789 .-/()", text.data[i]) == NULL)
            return SLICE_NONE;
    return start == 0 ? SLICE_NONE : slice_of(text.data + start, text.size - start);
}
