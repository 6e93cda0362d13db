/* SPDX-License-Identifier: MPL-2.0 */
/* plain.c - Copy a text character by character, dropping or replacing some. */
#include "client/import/interpret/plain.h"

#include <stdlib.h>
#include <string.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#include "client/import/text.h"

#define NON_JOINER 0x200c
#define JOINER 0x200d

static bool is_space(ucs4_t character)
{
    return character == ' ' || (character >= '\t' && character <= '\r') ||
           (character >= 0x80 && uc_is_property_white_space(character));
}

static bool is_unseen(ucs4_t character)
{
    return character >= 0xad && uc_is_property_default_ignorable_code_point(character);
}

/* Check whether an invisible character changes the shape of the letters beside it.  At the end
 * of a word, a joiner does so only after a virama, as in Malayalam. */
static bool shapes(ucs4_t before, ucs4_t character, struct slice after)
{
    if (before < 0x600)
        return false;
    if (character == JOINER || character == NON_JOINER)
        return uc_combining_class(before) == UC_CCC_VR ||
               (after.size > 0 && after.data[0] >= 0x80);
    return uc_is_property_variation_selector(character) || character == 0x180e;
}

/* Compose the combining accents that macOS writes. */
static size_t compose(uint8_t buffer[PLAIN_SIZE], size_t size)
{
    uint8_t other[PLAIN_SIZE];
    size_t composed = size;
    uint8_t *text = u8_normalize(UNINORM_NFC, buffer, size, other, &composed);

    if (text != other) {
        free(text); /* the composed text is longer, so keep the original */
        return size;
    }
    memcpy(buffer, other, composed);
    return composed;
}

/* Check whether a byte belongs to a character that is never changed: visible ASCII, or a Latin,
 * Greek, Cyrillic, Armenian, Hebrew or Chinese one.  In UTF-8, the first byte decides that. */
static bool stays(uint8_t byte)
{
    return (byte > ' ' && byte < 0xc0) || (byte >= 0xc3 && byte <= 0xcb) ||
           (byte >= 0xce && byte <= 0xd7) || (byte >= 0xe5 && byte <= 0xe9);
}

static bool is_visible_ascii(const uint8_t bytes[8])
{
    uint64_t word;

    memcpy(&word, bytes, sizeof word);
    return ((word | (word - 0x2121212121212121u)) & 0x8080808080808080u) == 0;
}

bool plain_already(struct slice text)
{
    size_t at = 0;

    while (at + 8 <= text.size && is_visible_ascii(text.data + at))
        at += 8;
    for (; at < text.size; at++)
        if (!stays(text.data[at]) && (text.data[at] != ' ' || at == 0 || at + 1 == text.size ||
                                      text.data[at - 1] == ' '))
            return false;
    return true;
}

struct slice plain_name(struct slice text, uint8_t buffer[PLAIN_SIZE])
{
    ucs4_t before = 0;
    bool loose = false;
    bool gap = false;
    size_t size = 0;

    for (size_t at = 0; at < text.size;) {
        ucs4_t character = text.data[at];
        size_t step = 1;

        if (character > ' ' && character < 0x80 && !gap) {
            before = buffer[size++] = text.data[at++];
            continue;
        }
        if (character >= 0x80)
            step = (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        if (is_space(character)) {
            gap = size > 0;
            before = ' ';
        } else if (!is_unseen(character) ||
                   shapes(before, character,
                          slice_of(text.data + at + step, text.size - at - step))) {
            if (gap)
                buffer[size++] = ' ';
            gap = false;
            loose |= character >= 0x300 && character < 0x370;
            memcpy(buffer + size, text.data + at, step);
            size += step;
            before = character;
        }
        at += step;
    }
    return slice_of(buffer, loose ? compose(buffer, size) : size);
}

/* Return the ASCII character that another one stands for, or 0. */
static int narrow(ucs4_t character, enum plain_kind kind)
{
    if (character >= 0xff01 && character <= 0xff5e)
        return (int)character - 0xfee0;
    if (character == 0x3002 || character == 0xff61)
        return '.';
    if (character == 0x2010 || character == 0x2011 || character == 0x2212 ||
        (character == 0x30fc && kind == PLAIN_DIGITS))
        return '-';
    if (kind == PLAIN_DIGITS && uc_decimal_value(character) >= 0)
        return '0' + uc_decimal_value(character);
    return is_space(character) ? ' ' : 0;
}

struct slice plain_code(struct slice text, enum plain_kind kind, uint8_t *buffer)
{
    size_t size = 0;

    while (size < text.size && text.data[size] < 0x80)
        size++;
    if (size == text.size)
        return text;
    memcpy(buffer, text.data, size);
    for (size_t at = size, step; at < text.size; at += step) {
        ucs4_t character;
        int ascii;

        step = (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        if ((ascii = character < 0x80 ? 0 : narrow(character, kind)) != 0)
            buffer[size++] = (uint8_t)ascii;
        else if (!is_unseen(character)) {
            memcpy(buffer + size, text.data + at, step);
            size += step;
        }
    }
    return text_trim(slice_of(buffer, size));
}

bool plain_lost_letters(struct slice text)
{
    const uint8_t *mark = text.size == 0 ? NULL : memchr(text.data, '?', text.size);
    const size_t rest = mark == NULL ? 0 : text.size - (size_t)(mark - text.data);

    if (mark == NULL)
        return false;
    if (mark == text.data || memchr(mark + 1, '?', rest - 1) != NULL)
        return true;
    return !(mark[-1] == ' ' && rest == 1) && !(mark[-1] == '(' && rest > 1 && mark[1] == ')');
}

/* --- escapes ------------------------------------------------------------------------------ */

/* Return the character that HTML writes as &name;, or 0. */
static ucs4_t entity_of(const char *name)
{
    static const struct {
        const char *name;
        ucs4_t character; /* an accent follows the name of its letter */
    } entities[] = { { "amp", '&' },      { "apos", '\'' },    { "quot", '"' },
                     { "lt", '<' },       { "gt", '>' },       { "nbsp", ' ' },
                     { "lsquo", 0x2018 }, { "rsquo", 0x2019 }, { "ndash", 0x2013 },
                     { "szlig", 0xdf },   { "aelig", 0xe6 },   { "AElig", 0xc6 },
                     { "oelig", 0x153 },  { "OElig", 0x152 },  { "oslash", 0xf8 },
                     { "Oslash", 0xd8 },  { "eth", 0xf0 },     { "thorn", 0xfe },
                     { "THORN", 0xde },   { "grave", 0x300 },  { "acute", 0x301 },
                     { "circ", 0x302 },   { "tilde", 0x303 },  { "uml", 0x308 },
                     { "ring", 0x30a },   { "caron", 0x30c },  { "cedil", 0x327 } };

    if (name[0] == '#') {
        const bool hex = name[1] == 'x' || name[1] == 'X';
        char *end;
        const unsigned long number = strtoul(name + 1 + hex, &end, hex ? 16 : 10);

        return *end == '\0' && number < 0x110000 && uc_is_print((ucs4_t)number) ? (ucs4_t)number
                                                                                : 0;
    }
    for (size_t i = 0; i < COUNT_OF(entities) && name[0] != '\0'; i++) {
        const ucs4_t character = entities[i].character;
        const bool accent = character >= 0x300 && character < 0x370;

        if (strcmp(name + accent, entities[i].name) == 0)
            return accent ? uc_composition((uint8_t)name[0], character) : character;
    }
    return 0;
}

struct slice plain_unescape(struct slice text, uint8_t buffer[PLAIN_SIZE])
{
    size_t start = SIZE_MAX; /* of the last & in buffer, which may itself come from &amp; */
    size_t size = 0;

    if (text.size == 0 || (memchr(text.data, ';', text.size) == NULL &&
                           memchr(text.data, '\\', text.size) == NULL))
        return text;
    for (size_t i = 0; i < text.size; i++) {
        char name[12];
        ucs4_t character;

        if (text.data[i] == '\'' && size > 0 && buffer[size - 1] == '\\')
            size--;
        if (text.data[i] == '&')
            start = size;
        if (text.data[i] != ';' || start >= size ||
            !slice_copy_text(slice_of(buffer + start + 1, size - start - 1), name,
                             sizeof name) ||
            (character = entity_of(name)) == 0) {
            buffer[size++] = text.data[i];
            continue;
        }
        size = start + (size_t)u8_uctomb(buffer + start, character, 4);
        start = character == '&' ? start : SIZE_MAX;
    }
    return size == text.size ? text : slice_of(buffer, size);
}
