/* SPDX-License-Identifier: MPL-2.0 */
/* hold.c - Compare a planned row with the open questions. */
#include "client/import/plan/hold.h"

#include "client/import/interpret/row_status.h"
#include "client/import/interpret/sections.h"

static void hold(struct plan *plan, const char *reason)
{
    plan_reject(plan, reason);
    plan->unknown_word = true;
}

void hold_row(struct import *import)
{
    hold(&import->plan,
         N_("on hold: the row waits for the answer to a question about this list"));
}

/* A heading gives its status only to a row that has none, and that has not left. */
static bool is_in_doubtful_place(const struct import *import)
{
    const struct survey *survey = values_reading(import->row_values)->survey;
    const struct csv_row *row = import->file_row;

    return questions_holds_line(&import->questions, row->line) ||
           sections_doubt_row(&survey->sections, row->line) ||
           (sections_doubt_heading(&survey->sections, row->line) &&
            columns_cell(row, survey_find(survey, HOLDS_STATUS)).size == 0 &&
            values_row_status(import->row_values)->status != MEMBER_LEFT);
}

static bool is_newcomer(const struct import *import, const struct import_member *member)
{
    return member == NULL ||
           (!member->active &&
            plan_status_after(&import->plan, &import->columns) == MEMBER_ACTIVE);
}

/* A remark beside the name hides the member, unless the row has another key. */
static bool may_hide_member(const struct import *import)
{
    const struct survey *survey = values_reading(import->row_values)->survey;

    return columns_cell(import->file_row, survey->email).size == 0 &&
           columns_cell(import->file_row, survey_find(survey, HOLDS_EXTERNAL_ID)).size == 0;
}

void hold_check(struct import *import, const struct import_member *member)
{
    const bool in_doubt = values_row_status(import->row_values)->in_doubt;

    if (import->plan.action == PLAN_REJECT)
        return;
    import->unknown_rejects += in_doubt && member == NULL && may_hide_member(import);
    if (is_in_doubtful_place(import) ||
        (import->questions.holds_newcomers && is_newcomer(import, member)))
        hold_row(import);
    else if (in_doubt)
        hold(&import->plan,
             N_("a cell is unclear. Answer the question about it, or correct the row"));
}

void hold_stop_if_all(struct import *import)
{
    if (import->counts.rows > 0 && import->counts.rejected == import->counts.rows &&
        requests_count(&import->requests, REQUEST_CHANGE) == 0)
        questions_stop(&import->questions);
}
