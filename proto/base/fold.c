/* SPDX-License-Identifier: MPL-2.0 */
/* fold.c - Fold case and accents, with libunistring's tables for text that is not ASCII. */
#include "proto/base/fold.h"

#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#define KNOWN_MAX 4096 /* the size of the cache of folded characters */

/* Fold an ASCII text.  Returns false for any other text. */
static bool fold_ascii(struct slice text, char out[FOLD_SIZE])
{
    size_t size = 0;

    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        const uint8_t lower = byte >= 'A' && byte <= 'Z' ? (uint8_t)(byte | 0x20) : byte;

        if (byte >= 0x80)
            return false;
        if ((lower < 'a' || lower > 'z') && (lower < '0' || lower > '9'))
            continue;
        if (size == FOLD_SIZE - 1) {
            size = 0;
            break;
        }
        out[size++] = (char)lower;
    }
    out[size] = '\0';
    return true;
}

static size_t keep_letters(const uint8_t *text, size_t text_size, char out[FOLD_SIZE])
{
    size_t size = 0;

    for (size_t at = 0; at < text_size;) {
        ucs4_t character;
        const size_t step = (size_t)u8_mbtouc(&character, text + at, text_size - at);

        if (uc_is_general_category_withtable(character,
                                             UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_N)) {
            if (size + step >= FOLD_SIZE)
                return 0;
            memcpy(out + size, text + at, step);
            size += step;
        }
        at += step;
    }
    return size;
}

void fold_text(struct slice text, char out_folded[FOLD_SIZE])
{
    uint8_t small[4 * FOLD_SIZE];
    size_t size = sizeof small;
    uint8_t *folded;

    if (fold_ascii(text, out_folded))
        return;
    out_folded[0] = '\0';
    folded = u8_casefold(text.data, text.size, NULL, UNINORM_NFKD, small, &size);
    if (folded != NULL)
        out_folded[keep_letters(folded, size, out_folded)] = '\0';
    if (folded != small)
        free(folded);
}

/* Unicode does not decompose these letters, but people without them on their keyboard type the
 * plain ones. */
static void make_plain(char folded[FOLD_SIZE])
{
    static const char letters[][2][3] = { { "æ", "ae" }, { "ð", "d" }, { "ø", "o" },
                                          { "þ", "th" }, { "đ", "d" }, { "ħ", "h" },
                                          { "ı", "i" },  { "ł", "l" }, { "œ", "oe" } };

    for (size_t i = 0; i < COUNT_OF(letters); i++)
        if (strcmp(letters[i][0], folded) == 0)
            memcpy(folded, letters[i][1], sizeof letters[i][1]);
}

/* Cache the result.  libunistring takes microseconds per name, and even a million names contain
 * few distinct characters. */
static const char *fold_character(ucs4_t character, struct slice bytes)
{
    static struct known {
        ucs4_t character;
        char folded[36]; /* U+FDFA becomes 30 bytes */
    } all[KNOWN_MAX];
    struct known *known = &all[character % KNOWN_MAX];

    if (known->character != character) {
        char folded[FOLD_SIZE] = "";

        fold_text(bytes, folded);
        make_plain(folded);
        known->character = character;
        (void)slice_copy_text(slice_of_text(folded), known->folded, sizeof known->folded);
    }
    return known->folded;
}

size_t fold_for_search(struct slice text, char *out, size_t capacity)
{
    size_t used = 0;

    for (size_t at = 0; at < text.size && used + FOLD_SIZE < capacity;) {
        ucs4_t character;
        const size_t size = (size_t)u8_mbtouc(&character, text.data + at, text.size - at);

        for (const char *byte = fold_character(character, slice_of(text.data + at, size));
             *byte != '\0'; byte++)
            out[used++] = *byte;
        at += size;
    }
    out[used] = '\0';
    return used;
}
