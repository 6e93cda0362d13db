/* SPDX-License-Identifier: MPL-2.0 */
/* outdated.c - Compare a row's dates with those behind the stored status and end date. */
#include "client/import/plan/outdated.h"

#include "client/import/interpret/row_status.h"
#include "proto/base/date.h"
#include "proto/members/mirrored.h"

/* Check whether the stored end date is a date of leaving that the row has replaced.  The member
 * has the earlier cell as a custom field.  left_on is a column of the file. */
static bool notice_changed(const struct import *import, size_t left_on)
{
    const size_t place = values_place(import->row_values, left_on);
    const struct date_rules rules =
        date_columns_rules(values_status_columns(import->row_values)->dates, left_on);
    int32_t expires;
    int32_t left;

    return place != COLUMN_NONE && date_parse(import->plan.stored.expires, &expires) &&
           date_days(import->values[place], &rules, &left) && left == expires;
}

static bool has_own_cell(const struct import *import, size_t place)
{
    return place != COLUMN_NONE &&
           columns_cell(import->file_row, values_source(import->row_values, place)).size > 0;
}

/* A suspension stays if the list has no way to state one. */
static void find_in_mirror(struct import *import, bool has_status,
                           const struct import_member *member)
{
    struct plan *plan = &import->plan;

    plan->may_get_mail =
        slice_is_text(existing_text(member, member->mirror_field), MIRRORED_NO_MAIL);
    plan->status_as_new =
        member_status_of(plan->stored.status) != MEMBER_SUSPENDED || has_status ||
        values_source(import->row_values, import->columns.status) != COLUMN_NONE;
}

static void find_in_update(struct import *import, bool has_status, bool several)
{
    const size_t left_on = values_find(import->row_values, HOLDS_LEFT_ON);
    const bool has_left_on = columns_cell(import->file_row, left_on).size > 0;
    struct plan *plan = &import->plan;
    const enum member_status was = member_status_of(plan->stored.status);
    const struct row_status *says = values_row_status(import->row_values);
    const bool has_paid = says->undated && says->paid_until == 0 &&
                          values_status_columns(import->row_values)->entries.at != COLUMN_NONE;

    plan->end_withdrawn = has_own_cell(import, import->columns.expires)
                              ? values_never_expires(import->row_values)
                              : has_left_on && !has_status && notice_changed(import, left_on);
    plan->end_withdrawn |= says->paid_until == DATE_MAX;
    if (has_status || import->columns.status == COLUMN_NONE)
        return;
    /* A date of leaving that has passed would have given the row a status. */
    plan->status_as_new =
        was == MEMBER_LEFT
            ? has_left_on || (several && left_on != COLUMN_NONE)
            : was == MEMBER_LAPSED && (import->lapse || plan->end_withdrawn || has_paid);
}

void outdated_find(struct import *import, const struct csv_row *row, bool several,
                   const struct import_member *member)
{
    const bool has_status = columns_cell(row, import->columns.status).size > 0;
    struct plan *plan = &import->plan;

    plan->may_get_mail = plan->end_withdrawn = plan->status_as_new = false;
    if (import->mode == PLAN_MIRROR)
        find_in_mirror(import, has_status, member);
    else if (import->mode == PLAN_UPDATE && !values_exported(import->row_values))
        find_in_update(import, has_status, several);
}
