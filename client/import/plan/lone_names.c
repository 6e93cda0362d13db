/* SPDX-License-Identifier: MPL-2.0 */
/* lone_names.c - Hold the new rows that sections.c could not tell from headings. */
#include "client/import/plan/lone_names.h"

#include <inttypes.h>
#include <sys/param.h>

#include "client/import/interpret/amounts.h"
#include "client/import/interpret/claims.h"
#include "client/import/interpret/sections.h"
#include "client/import/plan/hold.h"

/* In a list of only names and payments, a row with only a name is someone who has not paid. */
static bool has_only_payments(const struct reading *reading)
{
    const struct survey *survey = reading->survey;

    for (size_t at = 0; at < survey->count; at++) {
        const enum column_holds holds = survey->column[at].holds;

        if (survey->column[at].filled == 0 || header_is_name(holds) || holds == HOLDS_PAID ||
            holds == HOLDS_PAID_ON)
            continue;
        if (holds != HOLDS_OWN ||
            (!amounts_seem_fees(&reading->values[at]) && !claims_mention(survey, at, "dues") &&
             !claims_mention(survey, at, "column.paid")))
            return false;
    }
    return true;
}

void lone_names_check(struct lone_names *names, struct import *import, uint64_t line)
{
    const struct sections *sections = &values_reading(import->row_values)->survey->sections;
    const struct section *section = survey_find_section(sections, line);

    if (import->plan.action != PLAN_ADD || section->line != line || !section->lone ||
        has_only_payments(values_reading(import->row_values)))
        return;
    /* A row that nobody follows is no heading, unless the list has such headings. */
    if (line > sections->last_full && names->held == 0)
        return;
    if (names->held < QUESTION_SAMPLES_MAX)
        names->samples[names->held] = section->text;
    names->held++;
    hold_row(import);
}

void lone_names_ask(const struct lone_names *names, struct import *import)
{
    struct questions *questions = &import->questions;
    char buffer[SECTIONS_LONE_SIZE];

    if (names->held == 0)
        return;
    const struct slice all =
        sections_lone_names(&values_reading(import->row_values)->survey->sections, buffer);

    questions_add(questions, "section-heading", SLICE_NONE,
                  "Some rows (%" PRIu64 ") have only a name, while the others have more. If "
                  "they are partly members and partly headings, first fill in another cell for "
                  "each member. What are these rows?",
                  names->held);
    for (size_t i = 0; i < MIN(names->held, QUESTION_SAMPLES_MAX); i++)
        questions_sample(questions, slice_of_text(names->samples[i]));
    questions_choice(questions, "individual", all, "Members");
    questions_choice(questions, "empty", all, "Headings, such as towns. Skip these rows");
    questions_only_rejects(questions);
}
