/* SPDX-License-Identifier: MPL-2.0 */
/* paid_entries.c - Find the column of the line "has_paid", and judge its cells. */
#include "client/import/interpret/paid_entries.h"

#include <stdio.h>
#include <string.h>

#include "client/base/language.h"
#include "client/import/interpret/amounts.h"
#include "client/import/interpret/cell.h"
#include "client/import/interpret/claims.h"
#include "client/import/interpret/columns.h"
#include "client/import/languages/choices.h"
#include "client/import/languages/vocabulary.h"

#define PHRASE_SIZE (CLAIMS_LABEL_SIZE + 16)

void paid_entries_look(struct survey_column *column, struct slice cell)
{
    if ((column->holds == HOLDS_OWN || column->holds == HOLDS_PAID) &&
        cell.size <= AMOUNTS_SIZE_MAX && column->profile.shapes[SHAPE_NO_LETTERS] > 0)
        column->amounts += amounts_read(cell) == AMOUNT_POSITIVE;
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

static bool is_plain_amount(const struct entry_column *column, struct slice cell)
{
    return amounts_read(cell) != AMOUNT_NONE && !amounts_has_remark(cell, column->kind.unit);
}

struct entry_column paid_entries_column(const struct reading *reading, size_t at)
{
    const struct distinct *values = &reading->values[at];
    struct entry_column column = { .kind = meaning_column_of(HOLDS_PAID,
                                                             columns_cell(reading->header, at),
                                                             reading->map, values),
                                   .has_plain = reading->survey->column[at].amounts > 0 };

    for (size_t i = 0; i < values->count; i++)
        column.has_plain |= is_plain_amount(&column, distinct_text(values, i)) ||
                            choice_answer(distinct_text(values, i)) == ANSWER_YES;
    return column;
}

/* Recognize "overdue" and "owes 25", but neither "no arrears" nor "0 owing". */
static bool says_owed(struct slice cell)
{
    static const char *const lists[] = { "arrears", "currency", "dues", NULL };

    return vocabulary_within("arrears", cell) && amounts_read(cell) != AMOUNT_NOTHING &&
           vocabulary_covers(lists, cell);
}

static enum paid_entry read_words(const struct entry_column *column, struct slice cell)
{
    const enum choice_answer answer = choice_answer(cell);
    const enum member_status status = choice_status(cell);

    if (memchr(cell.data, '?', cell.size) != NULL || cell_loss(cell) != CELL_WHOLE)
        return ENTRY_UNCLEAR;
    if (answer != ANSWER_UNKNOWN)
        return answer == ANSWER_YES ? ENTRY_SOME : ENTRY_NONE;
    if (status > MEMBER_ACTIVE || says_owed(cell))
        return ENTRY_UNPAID;
    if (status == MEMBER_ACTIVE || choice_is_exempt(cell))
        return ENTRY_PAID;
    if (choice_is_nothing(cell))
        return ENTRY_NONE;
    if (column->has_plain || amounts_read(cell) != AMOUNT_NONE ||
        vocabulary_within("arrears", cell))
        return ENTRY_UNCLEAR;
    return ENTRY_TEXT;
}

enum paid_entry paid_entries_read(const struct entry_column *column, struct slice cell)
{
    if (cell.size == 0 || cell_loss(cell) == CELL_NOTHING)
        return ENTRY_NONE;
    if (is_plain_amount(column, cell) && cell_loss(cell) == CELL_WHOLE)
        return amounts_read(cell) == AMOUNT_POSITIVE && !date_is_null(cell) ? ENTRY_SOME
                                                                            : ENTRY_NONE;
    const struct meaning given = meaning_in_map(&column->kind, cell);

    if (given.status != MEMBER_NONE)
        return given.status == MEMBER_ACTIVE ? ENTRY_PAID : ENTRY_UNPAID;
    if (given.understood)
        return given.answer == ANSWER_YES ? ENTRY_SOME : ENTRY_NONE;
    return read_words(column, cell);
}

bool paid_entries_is_unclear(enum paid_entry entry, bool is_debt)
{
    return entry == ENTRY_UNCLEAR || (entry == ENTRY_TEXT && is_debt);
}

bool paid_entries_mean_paid(enum paid_entry entry, bool is_debt)
{
    if (is_debt)
        return entry == ENTRY_PAID || entry == ENTRY_NONE;
    return entry == ENTRY_PAID || entry == ENTRY_SOME || entry == ENTRY_TEXT;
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
