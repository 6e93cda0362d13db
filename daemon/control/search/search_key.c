/* SPDX-License-Identifier: MPL-2.0 */
/* search_key.c - Encode words, numbers and dates so that their bytes are in sorting order. */
#include "daemon/control/search/search_key.h"
#include "proto/base/currency.h"
#include "proto/base/fold.h"
#include "proto/base/text_key.h"

#include <string.h>
#include <unictype.h>
#include <unistr.h>

/* The marks in a key.  All of them sort before the folded letters. */
enum mark {
    MARK_SYMBOLS = 0x01,  /* a value without letters or digits follows as it is */
    MARK_NEGATIVE = 0x02, /* a number follows, with each byte subtracted from MARK_MIRROR */
    MARK_FRACTION = 0x08,
    MARK_DIGITS = 0x10, /* plus the number of digits that follow */
    MARK_MIRROR = 0x7f
};

#define DIGITS_MAX 64
#define CURRENCY_CODE_SIZE 3
#define GROUP_SIZE 3 /* digits between two thousands separators */
#define MONTHS 12
#define DAYS_MAX 31

static bool is_digit(uint8_t byte)
{
    return byte >= '0' && byte <= '9';
}

static void skip(struct slice *text, size_t size)
{
    *text = slice_of(text->data + size, text->size - size);
}

/* Take the digits, or else the other characters, from the start of a text. */
static struct slice take_run(struct slice *text, bool digits)
{
    struct slice run = slice_of(text->data, 0);

    while (run.size < text->size && is_digit(text->data[run.size]) == digits)
        run.size++;
    skip(text, run.size);
    return run;
}

static bool take_text(struct slice *text, const char *prefix)
{
    if (!slice_begins(*text, slice_of_text(prefix)))
        return false;
    skip(text, strlen(prefix));
    return true;
}

/* --- writing a key ------------------------------------------------------------------------ */

static void put_byte(struct search_key *key, size_t byte)
{
    if (key->size < SEARCH_KEY_SIZE - 1)
        key->text[key->size++] = (char)byte;
}

static void put_bytes(struct search_key *key, struct slice bytes)
{
    for (size_t i = 0; i < bytes.size; i++)
        put_byte(key, bytes.data[i]);
}

static void put_digits(struct search_key *key, struct slice digits)
{
    while (digits.size != 0 && digits.data[0] == '0')
        skip(&digits, 1);
    put_byte(key, MARK_DIGITS + (digits.size < DIGITS_MAX ? digits.size : DIGITS_MAX));
    put_bytes(key, digits);
}

static void put_words(struct search_key *key, struct slice text)
{
    char folded[SEARCH_KEY_SIZE + FOLD_SIZE];

    while (text.size != 0 && key->size < SEARCH_KEY_SIZE - 1)
        if (is_digit(text.data[0]))
            put_digits(key, take_run(&text, true));
        else
            put_bytes(key, slice_of(folded, fold_for_search(take_run(&text, false), folded,
                                                            sizeof folded)));
}

static void begin_key(struct search_key *key)
{
    key->date_order = SEARCH_NOT_LOCAL_DATE;
    key->size = 0;
}

static void end_key(struct search_key *key)
{
    key->text[key->size++] = '\0';
}

void search_key_of_text(struct slice value, struct search_key *out_key)
{
    value = text_trim(value);
    begin_key(out_key);
    put_words(out_key, value);
    if (out_key->size == 0 && value.size != 0) {
        put_byte(out_key, MARK_SYMBOLS);
        put_bytes(out_key, value);
    }
    end_key(out_key);
}

/* --- amounts ------------------------------------------------------------------------------ */

/* Check for nothing, a currency's symbol or code, or a percent sign. */
static bool is_unit(struct slice text)
{
    ucs4_t character;

    text = text_trim(text);
    if (text.size == 0 || slice_is_text(text, "%"))
        return true;
    if ((size_t)u8_mbtouc(&character, text.data, text.size) == text.size)
        return uc_is_general_category_withtable(character, UC_CATEGORY_MASK_Sc);
    return text.size == CURRENCY_CODE_SIZE && currency_valid(text);
}

static bool take_minus(struct slice *text)
{
    return take_text(text, "-") || take_text(text, "\u2212");
}

/* Take the groups of three digits that follow the first digits, as in "1 200 000", and append
 * them to `digits`.  A lone point is a decimal point. */
static void take_groups(struct slice *text, uint8_t digits[DIGITS_MAX], size_t *size)
{
    static const char *const separators[] = { ",", ".", " ", "'", "\u00a0", "\u202f" };

    if (*size > GROUP_SIZE || digits[0] == '0')
        return;
    for (size_t i = 0; i < COUNT_OF(separators); i++) {
        const size_t first = *size;
        struct slice rest = *text;
        struct slice group;

        while (*size + GROUP_SIZE <= DIGITS_MAX && take_text(&rest, separators[i]) &&
               (group = take_run(&rest, true)).size == GROUP_SIZE) {
            if (separators[i][0] == '.' && *size == first && is_unit(rest))
                return;
            memcpy(digits + *size, group.data, GROUP_SIZE);
            *size += GROUP_SIZE;
            *text = rest;
        }
        if (*size != first)
            return;
    }
}

static void put_number(struct search_key *key, bool negative, struct slice whole,
                       struct slice fraction)
{
    while (fraction.size != 0 && fraction.data[fraction.size - 1] == '0')
        fraction.size--;
    if (negative)
        put_byte(key, MARK_NEGATIVE);
    put_digits(key, whole);
    if (fraction.size != 0) {
        put_byte(key, MARK_FRACTION);
        put_bytes(key, fraction);
    }
    if (!negative)
        return;
    for (size_t i = 1; i < key->size; i++)
        key->text[i] = (char)(MARK_MIRROR - key->text[i]);
    put_byte(key, MARK_MIRROR);
}

/* Write a value such as "-12.5", "$1,200.50" or "1 200,50 EUR".  Returns false, and writes
 * nothing, for any other value. */
static bool put_amount(struct search_key *key, struct slice text)
{
    uint8_t digits[DIGITS_MAX];
    struct slice fraction = SLICE_NONE;
    bool negative = take_minus(&text);
    struct slice unit = take_run(&text, false);
    const struct slice first = take_run(&text, true);
    size_t size = first.size;

    /* The sign may also follow the unit, but "USD-2" is more likely a member number. */
    if (!negative && unit.size > 1 && unit.data[unit.size - 1] == '-' &&
        (unit.data[unit.size - 2] < 'A' || unit.data[unit.size - 2] > 'Z')) {
        negative = true;
        unit.size--;
    }
    if (size == 0 || size > DIGITS_MAX || !is_unit(unit))
        return false;
    memcpy(digits, first.data, size);
    take_groups(&text, digits, &size);
    if (take_text(&text, ".") || take_text(&text, ","))
        fraction = take_run(&text, true);
    if (!is_unit(text))
        return false;
    put_number(key, negative, slice_of(digits, size), fraction);
    return true;
}

/* --- dates that end with the year --------------------------------------------------------- */

/* Return the value of a day or a month, or 0 if the digits cannot be one. */
static int day_or_month(struct slice digits)
{
    int number = 0;

    for (size_t i = 0; digits.size <= 2 && i < digits.size; i++)
        number = 10 * number + (digits.data[i] - '0');
    return number <= DAYS_MAX ? number : 0;
}

static void put_date(struct search_key *key, struct slice year, struct slice month,
                     struct slice day, struct slice time)
{
    put_digits(key, year);
    put_digits(key, month);
    put_digits(key, day);
    put_words(key, time);
}

/* Write a value such as "31/01/2027" or "1.2.2027 14:30" like the same date in ISO form.
 * Returns false, and writes nothing, for any other value. */
static bool put_local_date(struct search_key *key, struct slice text)
{
    const struct slice left = take_run(&text, true);
    const struct slice separator = take_run(&text, false);
    const struct slice right = take_run(&text, true);
    const bool repeated = slice_equal(take_run(&text, false), separator);
    const struct slice year = take_run(&text, true);
    const int first = day_or_month(left);
    const int second = day_or_month(right);

    if (first == 0 || second == 0 || (first > MONTHS && second > MONTHS) || !repeated ||
        separator.size != 1 || strchr("/.-", separator.data[0]) == NULL ||
        year.size != strlen("2027") || text.size > strlen(" 12:00:00 PM"))
        return false;
    key->date_order = first > MONTHS    ? SEARCH_DAY_FIRST
                      : second > MONTHS ? SEARCH_MONTH_FIRST
                                        : SEARCH_EITHER_FIRST;
    if (key->date_order != SEARCH_MONTH_FIRST)
        put_date(key, year, right, left, text);
    if (key->date_order == SEARCH_EITHER_FIRST)
        put_byte(key, '\0');
    if (key->date_order != SEARCH_DAY_FIRST)
        put_date(key, year, left, right, text);
    return true;
}

void search_key_of_own(struct slice value, struct search_key *out_key)
{
    value = text_trim(value);
    begin_key(out_key);
    if (value.size != 0 && (put_local_date(out_key, value) || put_amount(out_key, value)))
        end_key(out_key);
    else
        search_key_of_text(value, out_key);
}
