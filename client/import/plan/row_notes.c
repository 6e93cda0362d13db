/* SPDX-License-Identifier: MPL-2.0 */
/* row_notes.c - Count the rows of each note, and remember the first. */
#include "client/import/plan/row_notes.h"

#include <inttypes.h>

#include "client/base/language.h"
#include "client/import/interpret/chapter_column.h"
#include "client/import/interpret/reading.h"
#include "client/import/interpret/row_status.h"
#include "client/import/plan/deaths.h"
#include "proto/base/date.h"
#include "proto/members/person.h"

static void count_if(struct row_notes *notes, enum row_note note, bool holds,
                     const struct import *import)
{
    if (holds && notes->count[note]++ == 0)
        (void)full_name_label(values_reading(import->row_values)->survey, import->file_row,
                              notes->first[note]);
}

/* Check whether neither the row's own status cell nor the plan has a status for the member. */
static bool keeps_status(const struct import *import)
{
    const size_t status = import->columns.status;

    return status == COLUMN_NONE ||
           (plan_change_of(&import->plan, status) == NULL &&
            columns_cell(import->file_row, values_source(import->row_values, status)).size ==
                0);
}

/* Check whether the row's own end date says why the member is lapsed. */
static bool has_ended(const struct import *import, const struct csv_row *row)
{
    int32_t expires;

    return import->columns.expires != COLUMN_NONE &&
           date_parse(columns_cell(row, import->columns.expires), &expires) &&
           expires < import->plan.statuses.today;
}

bool row_notes_drops_chapter(const struct import *import)
{
    for (size_t i = 0; i < import->plan.change_count; i++) {
        const struct plan_change *change = &import->plan.changes[i];

        if (import->columns.column[change->column].chapters != NULL)
            return chapter_column_drops(&import->chapters, change->old, change->text);
    }
    return false;
}

void row_notes_count(struct row_notes *notes, const struct import *import,
                     const struct csv_row *row, const struct match_verdict *verdict,
                     const struct import_member *member)
{
    const struct import_columns *columns = &import->columns;
    const struct plan *plan = &import->plan;

    if (plan->action == PLAN_REJECT)
        return;
    count_if(notes, ROW_GUESSED, verdict->by_guess, import);
    count_if(notes, ROW_NAMESAKE, verdict->namesake && plan->action == PLAN_ADD, import);
    if (member == NULL)
        return;
    count_if(notes, ROW_WITHDRAWN, row_notes_drops_chapter(import), import);
    count_if(notes, ROW_DECEASED, deaths_is_contradicted(import, row, member), import);
    count_if(notes, ROW_UNSUBSCRIBED,
             columns->mail != COLUMN_NONE && mail_is_refused(import->values[columns->mail]) &&
                 !mail_is_refused(columns_cell(row, columns->mail)) &&
                 plan_change_of(plan, columns->mail) == NULL,
             import);
    if (member->active || plan->enters || import->mode == PLAN_MIRROR || !keeps_status(import))
        return;
    const enum member_status status = member_status_of(existing_term(member).status);

    count_if(notes, ROW_PENDING, status == MEMBER_PENDING, import);
    count_if(notes, ROW_LAPSED,
             status == MEMBER_LAPSED && plan_change_of(plan, columns->expires) == NULL &&
                 !has_ended(import, row) &&
                 values_status_columns(import->row_values)->payments.count == 0 &&
                 !values_row_status(import->row_values)->unpaid,
             import);
}

void row_notes_tell(const struct row_notes *notes, struct import *import)
{
    const uint64_t *count = notes->count;

    if (count[ROW_WITHDRAWN] > 0)
        notices_add(&import->notices, 0, NULL, "leaves-chapter",
                    ngettext("%" PRIu64 " person is taken out of a chapter, which ends the "
                             "membership or application there. See row %s",
                             "%" PRIu64 " people are taken out of a chapter, which ends their "
                             "memberships or applications there. The first is row %s",
                             count[ROW_WITHDRAWN]),
                    count[ROW_WITHDRAWN], notes->first[ROW_WITHDRAWN]);
    if (count[ROW_GUESSED] > 0)
        notices_add(&import->notices, 0, NULL, "matched-by-name",
                    ngettext("%" PRIu64 " row has no known e-mail address and was matched to a "
                             "member by name and other details. See row %s",
                             "%" PRIu64
                             " rows have no known e-mail address and were matched to members "
                             "by name and other details. The first is row %s",
                             count[ROW_GUESSED]),
                    count[ROW_GUESSED], notes->first[ROW_GUESSED]);
    if (count[ROW_LAPSED] > 0)
        notices_add(
            &import->notices, 0, NULL, "still-lapsed",
            ngettext(
                "%" PRIu64 " row matches a lapsed member, who stays lapsed. See row %s. To "
                "record a renewal, add an end date or a status to the list",
                "%" PRIu64 " rows match lapsed members, who stay lapsed. The first is row %s. "
                "To record renewals, add an end date or a status to the list",
                count[ROW_LAPSED]),
            count[ROW_LAPSED], notes->first[ROW_LAPSED]);
    if (count[ROW_NAMESAKE] > 0)
        notices_add(
            &import->notices, 0, NULL, "namesakes",
            ngettext(
                "%" PRIu64 " new member has the same name as an existing member, but there are "
                "too few details to compare them. See row %s. A column with the phone number, "
                "the join date or the city can show whether they are the same person",
                "%" PRIu64 " new members have the same names as existing members, but there "
                "are too few details to compare them. The first is row %s. A column with the "
                "phone number, the join date or the city can show whether they are the same "
                "people",
                count[ROW_NAMESAKE]),
            count[ROW_NAMESAKE], notes->first[ROW_NAMESAKE]);
    if (count[ROW_PENDING] > 0)
        notices_add(
            &import->notices, 0, NULL, "still-pending",
            ngettext("%" PRIu64 " row matches an applicant, who stays pending. See row "
                     "%s. To accept applicants, add a status to the list",
                     "%" PRIu64
                     " rows match applicants, who stay pending. The first is row %s. To "
                     "accept applicants, add a status to the list",
                     count[ROW_PENDING]),
            count[ROW_PENDING], notes->first[ROW_PENDING]);
    if (count[ROW_DECEASED] > 0)
        notices_add(
            &import->notices, 0, NULL, "still-deceased",
            ngettext("%" PRIu64 " row matches a member who has died, so the membership stays "
                     "ended. See row %s. If the death is a mistake, edit the member",
                     "%" PRIu64
                     " rows match members who have died, so the memberships stay ended. The "
                     "first is row %s. If a death is a mistake, edit the member",
                     count[ROW_DECEASED]),
            count[ROW_DECEASED], notes->first[ROW_DECEASED]);
    if (count[ROW_UNSUBSCRIBED] > 0)
        notices_add(
            &import->notices, 0, NULL, "still-unsubscribed",
            ngettext(
                "%" PRIu64
                " row accepts mail, but the member stays unsubscribed. See row %s. If they "
                "have subscribed again, edit the member to accept mailings",
                "%" PRIu64
                " rows accept mail, but the members stay unsubscribed. The first is row %s. "
                "If they have subscribed again, edit the member to accept mailings",
                count[ROW_UNSUBSCRIBED]),
            count[ROW_UNSUBSCRIBED], notes->first[ROW_UNSUBSCRIBED]);
}
