/* SPDX-License-Identifier: MPL-2.0 */
/* fold.c - libunistring knows what is a letter, and what an accent. */
#include "proto/fold.h"

#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#define PIECE_SIZE 40 /* fits when it is folded: a Hangul syllable becomes three letters */

/* False if it is not ASCII. */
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

/* Unicode does not take these letters apart; who lacks their keys types the plain ones. */
static const char *plain_of(const char *letter)
{
    static const char letters[][2][3] = { { "æ", "ae" }, { "ð", "d" }, { "ø", "o" },
                                          { "þ", "th" }, { "đ", "d" }, { "ħ", "h" },
                                          { "ı", "i" },  { "ł", "l" }, { "œ", "oe" } };

    for (size_t i = 0; (uint8_t)letter[0] >= 0xc0 && i < sizeof letters / sizeof letters[0];
         i++)
        if (memcmp(letters[i][0], letter, 2) == 0)
            return letters[i][1];
    return NULL;
}

size_t fold_for_search(struct slice text, char *out, size_t capacity)
{
    size_t used = 0;

    while (text.size > 0 && used + FOLD_SIZE < capacity) {
        size_t size = text.size < PIECE_SIZE ? text.size : PIECE_SIZE;
        char piece[FOLD_SIZE] = "";

        while (size < text.size && size > 1 && (text.data[size] & 0xc0) == 0x80)
            size--;
        fold_text(slice_of(text.data, size), piece);
        for (const char *at = piece; *at != '\0'; at++) {
            const char *plain = plain_of(at);

            if (plain == NULL) {
                out[used++] = *at;
                continue;
            }
            while (*plain != '\0')
                out[used++] = *plain++;
            at++;
        }
        text = slice_of(text.data + size, text.size - size);
    }
    out[used] = '\0';
    return used;
}
