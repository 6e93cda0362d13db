/* SPDX-License-Identifier: MPL-2.0 */
/* key.c - Reduce a text one character at a time, and cache the result for each character. */
#include "client/import/languages/key.h"

#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#define CACHE_SIZE 2048
#define REDUCED_SIZE 36 /* U+FDFA becomes 33 bytes */
#define ARTICLE "ال"

static bool is_in(ucs4_t character, uint32_t categories)
{
    return uc_is_general_category_withtable(character, categories);
}

/* Check for what writers may leave out: accents, Arabic and Hebrew vowels, the Hindi nukta,
 * variation selectors, apostrophes that count as letters, and the Arabic tatweel. */
static bool is_optional(ucs4_t character)
{
    if (!is_in(character, UC_CATEGORY_MASK_M))
        return character == 0x2b9 || character == 0x2bb || character == 0x2bc ||
               character == 0x640;
    return character < 0x900 || character == 0x93c || character >= 0xfe00;
}

/* Return the letter that people also type for this one, or NULL. */
static const char *plain_letter(ucs4_t character)
{
    static const struct {
        ucs4_t letter;
        char plain[4];
    } letters[] = { { 0xe6, "ae" },  { 0xf0, "d" },  { 0xf8, "o" },  { 0xfe, "th" },
                    { 0x111, "d" },  { 0x127, "h" }, { 0x131, "i" }, { 0x142, "l" },
                    { 0x153, "oe" }, { 0x629, "ه" }, { 0x649, "ي" }, { 0x6cc, "ي" },
                    { 0x6a9, "ك" },  { 0x901, "ं" } };

    for (size_t i = 0; i < COUNT_OF(letters); i++)
        if (letters[i].letter == character)
            return letters[i].plain;
    return NULL;
}

/* Reduce one character.  A space in the result ends a word. */
static void reduce(struct slice bytes, char out[REDUCED_SIZE])
{
    uint8_t small[64];
    size_t size = sizeof small;
    uint8_t *folded = u8_casefold(bytes.data, bytes.size, NULL, UNINORM_NFKD, small, &size);
    size_t used = 0;

    for (size_t at = 0; folded != NULL && at < size;) {
        ucs4_t part;
        const size_t step = (size_t)u8_mbtouc(&part, folded + at, size - at);
        struct slice kept = slice_of(folded + at, step);

        at += step;
        if (is_optional(part) || is_in(part, UC_CATEGORY_MASK_Cf))
            continue;
        if (!is_in(part, UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M | UC_CATEGORY_MASK_N))
            kept = slice_of_text(" ");
        else if (plain_letter(part) != NULL)
            kept = slice_of_text(plain_letter(part));
        if (used + kept.size >= REDUCED_SIZE)
            break;
        memcpy(out + used, kept.data, kept.size);
        used += kept.size;
    }
    out[used] = '\0';
    if (folded != small)
        free(folded);
}

static const char *reduced(ucs4_t character, struct slice bytes)
{
    static _Thread_local struct cached {
        ucs4_t character;
        char text[REDUCED_SIZE];
    } cache[CACHE_SIZE];
    struct cached *cached = &cache[character % CACHE_SIZE];

    if (cached->character != character) {
        reduce(bytes, cached->text);
        cached->character = character;
    }
    return cached->text;
}

static size_t words_size(const struct vocabulary_key *key)
{
    return key->word_count == 0 ? 0 : key->word_end[key->word_count - 1];
}

/* End the word that reaches up to *size.  Return false if there are too many words. */
static bool end_word(struct vocabulary_key *key, size_t *size)
{
    const size_t article = sizeof ARTICLE - 1;
    const size_t begin = words_size(key);

    if (*size == begin)
        return true;
    if (key->word_count == VOCABULARY_WORDS_MAX)
        return false;
    if (*size - begin > article && memcmp(key->text + begin, ARTICLE, article) == 0 &&
        u8_mbsnlen((const uint8_t *)key->text + begin, *size - begin) > 3) {
        *size -= article;
        memmove(key->text + begin, key->text + begin + article, *size - begin);
    }
    key->word_end[key->word_count++] = (uint8_t)*size;
    return true;
}

static bool add_byte(struct vocabulary_key *key, size_t *size, char byte)
{
    if (byte == ' ')
        return end_word(key, size);
    if (*size == VOCABULARY_KEY_SIZE - 1)
        return false;
    key->text[(*size)++] = byte;
    return true;
}

static char reduce_ascii(uint8_t byte)
{
    if (byte >= 'A' && byte <= 'Z')
        return (char)(byte | 0x20);
    return (byte >= 'a' && byte <= 'z') || (byte >= '0' && byte <= '9') ? (char)byte : ' ';
}

static bool add_letters(struct slice text, struct vocabulary_key *key)
{
    size_t size = 0;
    bool fits = true;

    for (size_t at = 0, step = 1; at < text.size && fits; at += step, step = 1) {
        ucs4_t character;

        if (text.data[at] < 0x80) {
            fits = add_byte(key, &size, reduce_ascii(text.data[at]));
            continue;
        }
        step = (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        for (const char *byte = reduced(character, slice_of(text.data + at, step));
             *byte != '\0' && fits; byte++)
            fits = add_byte(key, &size, *byte);
    }
    return fits && end_word(key, &size);
}

static bool add_symbols(struct slice text, struct vocabulary_key *key)
{
    size_t size = 0;

    for (size_t at = 0, step; at < text.size; at += step) {
        ucs4_t character;

        step = (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        if (!is_in(character, UC_CATEGORY_MASK_P | UC_CATEGORY_MASK_S))
            continue;
        if (size + step >= VOCABULARY_KEY_SIZE)
            return false;
        memcpy(key->text + size, text.data + at, step);
        size += step;
    }
    return end_word(key, &size);
}

bool vocabulary_key(struct slice text, struct vocabulary_key *out_key)
{
    bool fits;

    out_key->word_count = 0;
    fits =
        add_letters(text, out_key) && (out_key->word_count > 0 || add_symbols(text, out_key));
    out_key->text[words_size(out_key)] = '\0';
    return fits;
}
