/* SPDX-License-Identifier: MPL-2.0 */
/* paid_entries.c - Find the column of the line "has_paid", and judge its cells. */
#include "client/import/interpret/paid_entries.h"

#include <stdio.h>
#include <unictype.h>
#include <unistr.h>

#include "client/base/language.h"
#include "client/import/interpret/cell.h"
#include "client/import/interpret/claims.h"
#include "client/import/interpret/columns.h"
#include "client/import/languages/choices.h"
#include "client/import/languages/vocabulary.h"
#include "client/import/text.h"
#include "proto/base/date.h"

#define AMOUNT_SIZE_MAX 20 /* a longer cell is a remark, which may contain an amount */
#define MINUS_SIGN 0x2212
#define PHRASE_SIZE (CLAIMS_LABEL_SIZE + 16)

enum amount { AMOUNT_NONE, AMOUNT_NOTHING, AMOUNT_POSITIVE };

/* A negative balance is a credit, and a negative payment is a refund.  A hyphen after a letter
 * is part of a number such as R-101.  In a remark, a minus sign must touch the number. */
static enum amount amount_of(struct slice cell)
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
            has_sign && (cell.size <= AMOUNT_SIZE_MAX || (previous != '(' && digit >= 0));
        if (digit > 0)
            return is_negative ? AMOUNT_NOTHING : AMOUNT_POSITIVE;
        if (digit == 0)
            amount = AMOUNT_NOTHING;
        has_sign = amount == AMOUNT_NONE && !uc_is_alpha(previous) &&
                   (character == '-' || character == MINUS_SIGN || character == '(');
    }
    return amount;
}

void paid_entries_look(struct survey_column *column, struct slice cell)
{
    if ((column->holds == HOLDS_OWN || column->holds == HOLDS_PAID) &&
        cell.size <= AMOUNT_SIZE_MAX && column->profile.shapes[SHAPE_NO_LETTERS] > 0)
        column->amounts += amount_of(cell) == AMOUNT_POSITIVE;
}

static struct slice phrase_of(const struct survey *survey, struct paid_entries entries,
                              char out[PHRASE_SIZE])
{
    char label[CLAIMS_LABEL_SIZE];

    (void)claims_label(survey, entries.at, label);
    (void)snprintf(out, PHRASE_SIZE, "%sentry in %s", entries.is_debt ? "no " : "", label);
    return slice_of_text(out);
}

struct paid_entries paid_entries_find(const struct survey *survey)
{
    const struct slice line = map_setting(survey->map, MAP_HAS_PAID);
    char phrase[PHRASE_SIZE];

    for (size_t i = 0; i < 2 * survey->count && line.size > 0; i++) {
        const struct paid_entries entries = { .at = i / 2, .is_debt = i % 2 != 0 };

        if (spelling_exact_key(phrase_of(survey, entries, phrase)) == spelling_exact_key(line))
            return entries;
    }
    const bool only_undated = slice_is_text(line, PAID_UNDATED);

    return (struct paid_entries){ .at = COLUMN_NONE,
                                  .only_undated = only_undated,
                                  .is_missing = line.size > 0 && !only_undated &&
                                                !slice_is_text(line, "all") };
}

bool paid_entries_is_qualified(struct slice text)
{
    size_t letters = 0;
    bool digits = false;

    for (size_t i = 0; i < text.size; i++) {
        letters += text.data[i] >= 'a' && text.data[i] <= 'z';
        digits |= text_is_digit(text.data[i]);
    }
    return digits && date_look(text) == DATE_NONE &&
           (text.data[0] == '(' || (letters > 1 && !vocabulary_within("currency", text)));
}

enum paid_entry paid_entries_read(const struct survey_column *column, struct slice cell)
{
    if (cell.size == 0 || cell_loss(cell) == CELL_NOTHING)
        return ENTRY_NONE;
    const enum member_status status =
        choice_answer(cell) == ANSWER_UNKNOWN ? choice_status(cell) : MEMBER_NONE;

    if (status > MEMBER_ACTIVE || vocabulary_within("arrears", cell))
        return ENTRY_UNPAID;
    if (status == MEMBER_ACTIVE || choice_is_exempt(cell))
        return ENTRY_PAID;
    const enum amount amount = amount_of(cell);
    const bool is_among_amounts = column->amounts * 2 > column->filled;

    if (amount == AMOUNT_POSITIVE && is_among_amounts && paid_entries_is_qualified(cell))
        return ENTRY_TEXT;
    if (amount != AMOUNT_NONE)
        return amount == AMOUNT_POSITIVE && !date_is_null(cell) ? ENTRY_SOME : ENTRY_NONE;
    if (choice_answer(cell) != ANSWER_UNKNOWN)
        return choice_answer(cell) == ANSWER_YES ? ENTRY_SOME : ENTRY_NONE;
    if (choice_is_nothing(cell))
        return ENTRY_NONE;
    return is_among_amounts ? ENTRY_REMARK : ENTRY_TEXT;
}

bool paid_entries_mean_paid(enum paid_entry entry, bool is_debt)
{
    if (entry == ENTRY_PAID || entry == ENTRY_UNPAID)
        return entry == ENTRY_PAID;
    return (entry == ENTRY_SOME || entry == ENTRY_TEXT) != is_debt;
}

bool paid_entries_is_unclear(const struct survey_column *column, enum paid_entry entry,
                             bool is_debt)
{
    return entry == ENTRY_REMARK || (entry == ENTRY_TEXT && (is_debt || column->amounts > 0));
}

bool paid_entries_are_amounts(const struct survey_column *column)
{
    return profile_mostly(&column->profile, SHAPE_NO_LETTERS) &&
           !profile_mostly(&column->profile, SHAPE_DATE) &&
           !profile_only(&column->profile, SHAPE_ANSWER);
}

void paid_entries_offer(const struct survey *survey, struct paid_entries entries, uint64_t paid,
                        uint64_t rows)
{
    char label[CLAIMS_LABEL_SIZE];
    char phrase[PHRASE_SIZE];

    (void)claims_label(survey, entries.at, label);
    questions_choice(survey->questions, MAP_HAS_PAID, phrase_of(survey, entries, phrase),
                     entries.is_debt
                         ? N_("An amount in \"%s\" is still owed: %llu of %llu have "
                              "paid")
                     : paid_entries_are_amounts(&survey->column[entries.at])
                         ? N_("An amount in \"%s\" means paid: %llu of %llu")
                         : N_("An entry in \"%s\" means paid: %llu of %llu"),
                     label, (unsigned long long)paid, (unsigned long long)rows);
}
