/* SPDX-License-Identifier: MPL-2.0 */
/* spelling.c - Escape and unescape cells, and hash their characters with FNV-1a. */
#include "client/import/questions/spelling.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#include "client/import/interpret/dates.h"
#include "client/import/text.h"
#include "proto/base/fnv.h"
#include "proto/base/words.h"

#define CUT_MARK "...#"
#define KEY_DIGITS 16
#define CUT_SIZE (sizeof CUT_MARK - 1 + KEY_DIGITS)
#define CUT_KEPT 60   /* bytes of a long cell that stay readable */
#define ESCAPE_SIZE 6 /* \uXXXX */
#define SMALL_SIZE 512

/* --- keys --------------------------------------------------------------------------------- */

static uint64_t mix(uint64_t hash, ucs4_t character)
{
    for (; character != 0; character >>= 8)
        hash = fnv_add_byte(hash, (uint8_t)character);
    return fnv_add_byte(hash, 0);
}

/* Take a character.  As in words_show(), each invalid byte is one U+FFFD. */
static ucs4_t take_character(struct slice *rest)
{
    ucs4_t character = rest->data[0];
    const int step = character < 0x80 ? 1 : u8_mbtoucr(&character, rest->data, rest->size);
    const size_t size = step > 0 ? (size_t)step : 1;

    *rest = slice_of(rest->data + size, rest->size - size);
    return step > 0 ? character : 0xfffd;
}

static uint64_t hash_exact(struct slice rest, bool *out_combines)
{
    uint64_t hash = FNV_START;
    bool space = false;

    while (rest.size > 0) {
        const ucs4_t character = take_character(&rest);

        if (character > ' ' && character < 'A' && !space) {
            hash = mix(hash, character); /* the usual characters of a date */
        } else if (uc_is_property_white_space(character)) {
            space = hash != FNV_START;
        } else if (!uc_is_property_default_ignorable_code_point(character)) {
            hash = mix(space ? mix(hash, ' ') : hash, uc_tolower(character));
            space = false;
            *out_combines |= uc_combining_class(character) != 0;
        }
    }
    return hash;
}

uint64_t spelling_exact_key(struct slice text)
{
    uint8_t small[SMALL_SIZE];
    size_t size = sizeof small;
    bool combines = false;
    uint64_t hash = hash_exact(text, &combines);
    uint8_t *composed;

    /* Normalizing is slow, and most texts are composed already. */
    if (!combines || u8_check(text.data, text.size) != NULL ||
        (composed = u8_normalize(UNINORM_NFC, text.data, text.size, small, &size)) == NULL)
        return hash;
    hash = hash_exact(slice_of(composed, size), &combines);
    if (composed != small)
        free(composed);
    return hash;
}

static uint64_t hash_letters(struct slice rest)
{
    const uint32_t kept = UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_N | UC_CATEGORY_MASK_M;
    uint64_t hash = FNV_START;

    while (rest.size > 0) {
        const ucs4_t character = take_character(&rest);
        const bool accent = character >= 0x300 && character <= 0x36f;

        if (!accent && uc_is_general_category_withtable(character, kept) &&
            !uc_is_property_default_ignorable_code_point(character))
            hash = mix(hash, uc_tolower(character));
    }
    return hash;
}

uint64_t spelling_loose_key(struct slice text)
{
    uint8_t small[SMALL_SIZE];
    size_t size = sizeof small;
    uint8_t *folded = NULL;
    size_t ascii = 0;
    uint64_t hash;

    while (ascii < text.size && text.data[ascii] < 0x80)
        ascii++;
    if (ascii < text.size)
        folded = u8_casefold(text.data, text.size, NULL, UNINORM_NFKD, small, &size);
    hash = hash_letters(folded == NULL ? text : slice_of(folded, size));
    if (folded != small)
        free(folded);
    return hash == FNV_START ? spelling_exact_key(text) : hash;
}

/* --- reading ------------------------------------------------------------------------------ */

static bool read_hex(const uint8_t *digits, size_t count, uint64_t *out_number)
{
    char text[KEY_DIGITS + 1] = "";

    for (size_t i = 0; i < count; i++)
        if (!isxdigit(digits[i]))
            return false;
    memcpy(text, digits, count);
    *out_number = strtoull(text, NULL, 16);
    return true;
}

static bool read_cut(struct slice text, uint64_t *out_key)
{
    return text.size >= CUT_SIZE &&
           memcmp(text.data + text.size - CUT_SIZE, CUT_MARK, sizeof CUT_MARK - 1) == 0 &&
           read_hex(text.data + text.size - KEY_DIGITS, KEY_DIGITS, out_key);
}

static bool read_unit(struct slice text, size_t at, uint64_t *out_unit)
{
    return text.size - at >= ESCAPE_SIZE && memcmp(text.data + at, "\\u", 2) == 0 &&
           read_hex(text.data + at + 2, 4, out_unit);
}

/* Read \uXXXX or a surrogate pair.  Return its size, or 0 if there is neither. */
static size_t read_escape(struct slice text, size_t at, ucs4_t *out_character)
{
    uint64_t high;
    uint64_t low;

    if (!read_unit(text, at, &high))
        return 0;
    if (high < 0xd800 || high > 0xdfff) {
        *out_character = (ucs4_t)high;
        return ESCAPE_SIZE;
    }
    if (high > 0xdbff || !read_unit(text, at + ESCAPE_SIZE, &low) || low < 0xdc00 ||
        low > 0xdfff)
        return 0;
    *out_character = (ucs4_t)(0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00));
    return 2 * ESCAPE_SIZE;
}

size_t spelling_read(struct slice spelling, uint8_t *out_cell, struct spelling_keys *out_keys)
{
    size_t size = 0;

    if (slice_equal(spelling, slice_of_text("\"\"")))
        spelling.size = 0;
    for (size_t at = 0; at < spelling.size;) {
        ucs4_t character = 0;
        const size_t taken = read_escape(spelling, at, &character);

        if (taken == 0)
            out_cell[size++] = spelling.data[at++];
        else
            size += (size_t)u8_uctomb(out_cell + size, character, ESCAPE_SIZE);
        at += taken;
    }
    *out_keys = spelling_keys_of(slice_of(out_cell, size));
    if (read_cut(spelling, &out_keys->exact))
        out_keys->loose = out_keys->exact;
    return size;
}

/* --- writing ------------------------------------------------------------------------------ */

static bool is_break(uint8_t byte)
{
    return byte == '\n' || byte == '\r' || byte == '\t';
}

/* Write characters while they fit. */
static void write_escaped(struct slice rest, char *out, size_t out_size)
{
    size_t size = 0;

    out[0] = '\0';
    while (rest.size > 0) {
        const uint8_t first = rest.data[0];
        char shown[WORDS_SHOWN_SIZE];
        size_t step = words_show(&rest, shown);

        if (first == '\\') {
            memcpy(shown, "\\u005c", step = ESCAPE_SIZE);
        } else if (is_break(first)) {
            shown[0] = ' ';
            step = size > 0 && out[size - 1] != ' ';
        }
        if (size + step >= out_size)
            return;
        memcpy(out + size, shown, step);
        out[size += step] = '\0';
    }
}

/* Check that a spelling is read back as a cell with this key. */
static bool stands_for(const char *spelling, uint64_t key)
{
    uint8_t cell[SPELLING_SIZE];
    struct spelling_keys keys;

    (void)spelling_read(text_trim(slice_of_text(spelling)), cell, &keys);
    return keys.exact == key;
}

void spelling_write_hash(struct slice cell, char *out)
{
    (void)snprintf(out, CUT_SIZE + 1, CUT_MARK "%016" PRIx64, spelling_exact_key(cell));
}

void spelling_write(struct slice cell, char out[SPELLING_SIZE])
{
    write_escaped(text_trim(cell), out, SPELLING_SIZE);
    if (text_trim(slice_of_text(out)).size == 0)
        (void)snprintf(out, SPELLING_SIZE, "\"\"");
    if (!stands_for(out, spelling_exact_key(cell))) {
        write_escaped(text_trim(cell), out, CUT_KEPT);
        spelling_write_hash(cell, out + strlen(out));
    }
}

struct spelling_keys spelling_keys_of(struct slice text)
{
    const struct date_year year = date_find_year(text);

    return (struct spelling_keys){
        spelling_exact_key(text), spelling_loose_key(text),
        year.last == 0 ? 0
                       : (spelling_loose_key(year.before) + spelling_loose_key(year.after)) | 1
    };
}
