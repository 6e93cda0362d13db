/* SPDX-License-Identifier: MPL-2.0 */
/* amounts.c - Look at the digits and the letters of a cell. */
#include "client/import/interpret/amounts.h"

#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/interpret/dates.h"
#include "client/import/languages/vocabulary.h"
#include "client/import/questions/spelling.h"
#include "client/import/text.h"
#include "proto/base/currency.h"

#define MINUS_SIGN 0x2212
#define UNIT_LETTERS_MAX 3
#define RATES_MAX 4

/* A negative balance is a credit, and a negative payment is a refund.  A hyphen after a letter
 * is part of a number such as R-101.  In a remark, a minus sign must touch the number. */
enum amount amounts_read(struct slice cell)
{
    enum amount amount = AMOUNT_NONE;
    bool is_negative = false;
    bool has_sign = false;
    ucs4_t previous = ' ';
    ucs4_t character;

    for (size_t at = 0; at < cell.size; previous = character) {
        at += (size_t)u8_mbtouc(&character, cell.data + at, cell.size - at);
        const int digit = character < '0' || (character > '9' && character < 0x80)
                              ? -1
                              : uc_decimal_value(character);

        is_negative |=
            has_sign && (cell.size <= AMOUNTS_SIZE_MAX || (previous != '(' && digit >= 0));
        if (digit > 0)
            return is_negative ? AMOUNT_NOTHING : AMOUNT_POSITIVE;
        if (digit == 0)
            amount = AMOUNT_NOTHING;
        has_sign = amount == AMOUNT_NONE && !uc_is_alpha(previous) &&
                   (character == '-' || character == MINUS_SIGN || character == '(');
    }
    return amount;
}

struct letters {
    struct slice text; /* from the first letter to the last */
    size_t count;
    bool has_sign; /* of a currency */
};

static struct letters letters_of(struct slice cell)
{
    struct letters letters = { .count = 0 };
    size_t first = 0;

    for (size_t at = 0, step; at < cell.size; at += step) {
        ucs4_t character;

        step = (size_t)u8_mbtouc(&character, cell.data + at, cell.size - at);
        letters.has_sign |= uc_is_general_category(character, UC_CURRENCY_SYMBOL);
        if (!uc_is_alpha(character) || uc_decimal_value(character) >= 0)
            continue;
        first = letters.count++ == 0 ? at : first;
        letters.text = slice_of(cell.data + first, at + step - first);
    }
    return letters;
}

/* A single letter is a currency's, or begins a receipt number. */
static bool is_currency(struct letters letters)
{
    return letters.count <= 1 || currency_valid(letters.text) ||
           vocabulary_has("currency", letters.text);
}

/* Beside plain amounts, any word is a remark, however many cells have it. */
uint64_t amounts_unit(const struct distinct *values)
{
    uint64_t keys[DISTINCT_MAX] = { 0 };
    uint64_t numbers = 0;

    for (size_t i = 0; i < values->count; i++) {
        const struct slice text = distinct_text(values, i);
        const struct letters letters = letters_of(text);

        if (amounts_read(text) != AMOUNT_POSITIVE)
            continue;
        if (is_currency(letters))
            return 0;
        numbers += values->rows[i];
        if (letters.count <= UNIT_LETTERS_MAX || letters.text.data == text.data)
            keys[i] = spelling_exact_key(letters.text);
    }
    for (size_t i = 0; i < values->count; i++) {
        uint64_t rows = 0;

        for (size_t k = 0; k < values->count && keys[i] != 0; k++)
            rows += keys[k] == keys[i] ? values->rows[k] : 0;
        if (rows > 1 && rows * 2 > numbers)
            return keys[i];
    }
    return 0;
}

bool amounts_has_remark(struct slice cell, uint64_t unit)
{
    const struct letters letters = letters_of(cell);

    if (amounts_read(cell) == AMOUNT_NONE)
        return false;
    if (memchr(cell.data, '?', cell.size) != NULL)
        return true;
    return !is_currency(letters) && spelling_exact_key(letters.text) != unit &&
           date_look(cell) == DATE_NONE;
}

/* A fee has a currency or cents, is a round number, or is one of a few rates. */
static bool seems_fee(struct slice cell, bool has_few_rates)
{
    const struct letters letters = letters_of(cell);
    size_t digits = 0;

    if (amounts_read(cell) == AMOUNT_NONE || date_look(cell) != DATE_NONE)
        return false;
    if (letters.has_sign || (letters.count > 1 && is_currency(letters)))
        return true;
    while (digits < cell.size && text_is_digit(cell.data[digits]))
        digits++;
    if (digits == 0)
        return false;
    if (digits + 3 == cell.size && memchr(".,", cell.data[digits], 2) != NULL)
        return true;
    if (digits < cell.size && (letters.count == 0 || letters.count > UNIT_LETTERS_MAX))
        return false;
    if (digits > 3)
        return cell.data[0] != '0' && memcmp(cell.data + digits - 2, "00", 2) == 0;
    return cell.data[digits - 1] == '0' || cell.data[digits - 1] == '5' ||
           (has_few_rates && digits > 1);
}

bool amounts_seem_fees(const struct distinct *values)
{
    uint64_t rows = 0;
    uint64_t fees = 0;

    for (size_t i = 0; i < values->count; i++)
        rows += values->rows[i];
    const bool has_few_rates = values->count <= RATES_MAX && rows >= 3 * values->count;

    for (size_t i = 0; i < values->count; i++)
        fees += seems_fee(distinct_text(values, i), has_few_rates) ? values->rows[i] : 0;
    return fees * 2 > rows;
}
