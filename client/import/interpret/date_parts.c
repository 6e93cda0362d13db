/* SPDX-License-Identifier: MPL-2.0 */
/* date_parts.c - Scan a date from left to right, as numbers, words and separators. */
#include "client/import/interpret/date_parts.h"

#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/interpret/plain.h"
#include "client/import/languages/names.h"
#include "client/import/languages/vocabulary.h"

#define PHRASE_MAX 48 /* bytes of letters between two numbers that are looked up */
#define PHRASES_KEPT 128

/* What the words at the start of a phrase mean.  One word can have several meanings. */
struct word {
    size_t size; /* 0: the word is unknown */
    int month;
    int era; /* the Gregorian year before the era's first */
    bool first_year;
    bool year_mark;
    bool weekday;
    bool filler;
};

struct scan {
    struct slice rest;
    struct date_parts *parts;
    int era;
    bool month_or_weekday; /* the month may be a weekday, as "mar" is in Spanish */
    bool timed;
    bool dots;
    bool strokes;
};

static void skip(struct slice *text, size_t size)
{
    *text = slice_of(text->data + size, text->size - size);
}

static bool digit_at(struct slice text, size_t at)
{
    return at < text.size && text.data[at] >= '0' && text.data[at] <= '9';
}

/* Return the size of the letter at this offset, or 0 if there is none. */
static size_t letter_at(struct slice text, size_t at, ucs4_t *out_letter)
{
    size_t size;

    if (at >= text.size)
        return 0;
    size = (size_t)u8_mbtouc(out_letter, text.data + at, text.size - at);
    return uc_is_general_category_withtable(*out_letter,
                                            UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M)
               ? size
               : 0;
}

/* --- words -------------------------------------------------------------------------------- */

static struct word look_up(struct slice text)
{
    static const struct {
        const char *list;
        int before;
    } eras[] = { { "era_reiwa", 2018 },
                 { "era_heisei", 1988 },
                 { "era_showa", 1925 },
                 { "era_minguo", 1911 } };
    struct word word = { .month = names_month(text),
                         .first_year = vocabulary_has("first_year", text),
                         .year_mark = vocabulary_has("year_mark", text),
                         .weekday = vocabulary_has("weekday", text),
                         .filler = vocabulary_has("date_filler", text) };

    for (size_t i = 0; i < COUNT_OF(eras); i++)
        if (vocabulary_has(eras[i].list, text))
            word.era = eras[i].before;
    if (word.month != 0 || word.era != 0 || word.first_year || word.year_mark || word.weekday ||
        word.filler)
        word.size = text.size;
    return word;
}

/* Thai and East Asian words follow each other without spaces. */
static bool may_end_word(ucs4_t letter)
{
    return (letter >= 0xe00 && letter < 0xf00) || letter >= 0x2e80;
}

/* Find the longest known start of a phrase.  A name may contain spaces and dots. */
static struct word longest_word(struct slice phrase)
{
    struct word best = { 0 };

    for (size_t at = 0; at < phrase.size;) {
        ucs4_t letter;
        ucs4_t next;
        const size_t size = letter_at(phrase, at, &letter);

        at += size == 0 ? 1 : size;
        if (size > 0 && (may_end_word(letter) || letter_at(phrase, at, &next) == 0)) {
            const struct word word = look_up(slice_of(phrase.data, at));

            if (word.size > 0)
                best = word;
        }
    }
    return best;
}

/* The same few phrases occur in every row, so their meanings are cached. */
static struct word first_word(struct slice text)
{
    static struct {
        uint64_t languages;
        size_t size;
        uint8_t phrase[PHRASE_MAX];
        struct word word;
    } kept[PHRASES_KEPT];
    uint32_t hash = 0;
    size_t size = 0;

    while (size < text.size && size < PHRASE_MAX && !digit_at(text, size))
        hash = hash * 31 + text.data[size++];
    hash %= PHRASES_KEPT;
    if (kept[hash].languages != vocabulary_preferred() || kept[hash].size != size ||
        memcmp(kept[hash].phrase, text.data, size) != 0) {
        kept[hash].languages = vocabulary_preferred();
        kept[hash].size = size;
        memcpy(kept[hash].phrase, text.data, size);
        kept[hash].word = longest_word(slice_of(text.data, size));
    }
    return kept[hash].word;
}

/* --- numbers and times -------------------------------------------------------------------- */

static bool add_number(struct scan *scan, struct date_number number)
{
    struct date_parts *parts = scan->parts;

    if (parts->count == 2 && scan->month_or_weekday)
        parts->month = 0;
    if (date_parts_complete(parts))
        return false;
    if (parts->count == 0 && scan->era != 0 && number.digits < 4)
        number = (struct date_number){ scan->era + number.value, 4 };
    parts->year_first |= parts->count == 0 && number.digits > 2;
    parts->number[parts->count++] = number;
    return true;
}

static bool take_number(struct scan *scan)
{
    struct date_number number = { 0, 0 };

    for (; digit_at(scan->rest, 0); skip(&scan->rest, 1)) {
        if (++number.digits > 8)
            return false;
        number.value = 10 * number.value + scan->rest.data[0] - '0';
    }
    if (number.digits == 8 && scan->parts->count == 0 && number.value >= 13000000)
        return add_number(scan, (struct date_number){ number.value / 10000, 4 }) &&
               add_number(scan, (struct date_number){ number.value / 100 % 100, 2 }) &&
               add_number(scan, (struct date_number){ number.value % 100, 2 });
    return number.digits <= 4 && add_number(scan, number);
}

/* Recognize the start of a time, such as 9:12 or 10h30. */
static bool starts_time(struct slice text)
{
    const size_t at = digit_at(text, 1) ? 2 : 1;

    return digit_at(text, 0) && digit_at(text, at + 1) &&
           (text.data[at] == ':' || text.data[at] == 'h');
}

/* Check whether the rest of the text is a time with any words around it, as in "at 9:12 AM
 * (CET)".  A second date is not a time. */
static bool is_time(struct slice text)
{
    size_t dots = 0;

    while (text.size > 0 && !digit_at(text, 0))
        skip(&text, 1);
    for (size_t i = 0; i < text.size; i++) {
        if (digit_at(text, i + 1) &&
            (text.data[i] == '/' || (text.data[i] == '-' && digit_at(text, i + 2) &&
                                     i + 3 < text.size && text.data[i + 3] == '-')))
            return false;
        dots += text.data[i] == '.' && digit_at(text, i + 1);
    }
    return starts_time(text) && dots < 2;
}

/* Skip a time in the middle of a date, as in "Mar 14 10:20:30 +0100 2024". */
static void skip_time(struct scan *scan)
{
    const struct slice text = scan->rest;
    size_t at = 0;

    while (at < text.size &&
           (text.data[at] != ' ' ||
            (at + 1 < text.size && (text.data[at + 1] == '+' || text.data[at + 1] == '-'))))
        at++;
    skip(&scan->rest, at);
    scan->timed = true;
}

/* --- the whole date ----------------------------------------------------------------------- */

static bool take_word(struct scan *scan)
{
    struct date_parts *parts = scan->parts;
    const struct word word = first_word(scan->rest);
    const bool at_start = parts->count == 0;
    ucs4_t letter;

    if (word.size == 0) {
        for (size_t size; (size = letter_at(scan->rest, 0, &letter)) > 0;)
            skip(&scan->rest, size);
        parts->unknown_word = !scan->timed; /* a time may be followed by its zone */
        return scan->timed;
    }
    skip(&scan->rest, word.size);
    if (word.first_year)
        return scan->era != 0 && at_start && add_number(scan, (struct date_number){ 1, 1 });
    if (word.era != 0 && at_start && parts->month == 0) {
        scan->era = word.era;
        return true;
    }
    parts->year_first |= word.year_mark && parts->count == 1 && parts->month == 0;
    if (word.month == 0 || (word.filler && parts->month != 0))
        return word.year_mark || word.weekday || word.filler;
    if (parts->count == 3 || (parts->month != 0 && !scan->month_or_weekday))
        return word.weekday || word.filler;
    scan->month_or_weekday = word.weekday && at_start && parts->month == 0;
    parts->month = word.month;
    return true;
}

static bool take_separator(struct scan *scan)
{
    ucs4_t character;
    const int size = u8_mbtouc(&character, scan->rest.data, scan->rest.size);

    if (character < 0x80 ? character == 0 || strchr("/-. ,()'", (int)character) == NULL
                         : character != 0xb0 &&
                               !uc_is_general_category_withtable(character, UC_CATEGORY_MASK_P))
        return false;
    if (scan->parts->count > 0) {
        scan->dots |= character == '.';
        scan->strokes |= character == '/' || character == '-';
    }
    skip(&scan->rest, (size_t)size);
    return true;
}

/* Split a date that has only three numbers, as most dates do, without the general scan. */
static bool split_numbers(struct slice text, struct date_parts *parts)
{
    size_t dots = 0;
    size_t at = 0;

    for (int i = 0; i < 3; i++, at++) {
        struct date_number number = { 0, 0 };

        for (; digit_at(text, at) && number.digits < 4; number.digits++)
            number.value = 10 * number.value + text.data[at++] - '0';
        if (number.digits == 0 || (at == text.size) != (i == 2))
            return false;
        if (i < 2 && text.data[at] != '/' && text.data[at] != '-' && text.data[at] != '.')
            return false;
        dots += i < 2 && text.data[at] == '.';
        parts->number[i] = number;
    }
    parts->count = 3;
    parts->year_first = parts->number[0].digits > 2;
    parts->dotted = dots == 2;
    return true;
}

bool date_parts_split(struct slice text, struct date_parts *parts)
{
    uint8_t buffer[DATE_WRITTEN_MAX];
    struct scan scan = { .parts = parts };
    bool good = text.size <= DATE_WRITTEN_MAX;
    ucs4_t letter;

    memset(parts, 0, sizeof *parts);
    if (split_numbers(text, parts))
        return true;
    memset(parts, 0, sizeof *parts);
    if (good)
        scan.rest = plain_code(text, PLAIN_DIGITS, buffer);
    while (good && scan.rest.size > 0) {
        if (date_parts_complete(parts) && is_time(scan.rest))
            break;
        if (starts_time(scan.rest) && !date_parts_complete(parts))
            skip_time(&scan);
        else if (digit_at(scan.rest, 0))
            good = take_number(&scan);
        else if (scan.rest.data[0] >= 'A' && letter_at(scan.rest, 0, &letter) > 0)
            good = take_word(&scan);
        else
            good = take_separator(&scan);
    }
    parts->dotted = scan.dots && !scan.strokes;
    return good;
}

bool date_parts_complete(const struct date_parts *parts)
{
    return parts->count + (parts->month != 0) >= 3;
}

struct date_number date_parts_year(const struct date_parts *parts)
{
    return parts->number[parts->year_first ? 0 : parts->count - 1];
}
