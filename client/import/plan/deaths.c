/* SPDX-License-Identifier: MPL-2.0 */
/* deaths.c - Compare a row's status and end date with the member's death. */
#include "client/import/plan/deaths.h"

#include "proto/base/date.h"
#include "proto/members/death.h"

bool deaths_has_died(const struct import_member *member)
{
    const struct slice status = existing_term(member).status;

    return member_status_of(status) == MEMBER_LEFT &&
           death_stands(status, existing_text(member, DEATH_FIELD));
}

static bool renews(const struct import *import, const struct csv_row *row)
{
    const struct slice stored = import->plan.stored.expires;

    return stored.size > 0 &&
           slice_compare(columns_cell(row, import->columns.expires), stored) > 0;
}

static void set_aside(struct plan *plan, size_t column)
{
    if (column != COLUMN_NONE)
        plan->repeats[column] = true;
}

void deaths_prepare(struct import *import, const struct csv_row *row,
                    const struct import_member *member)
{
    const struct import_columns *columns = &import->columns;
    struct plan *plan = &import->plan;
    int32_t date;

    if (!deaths_has_died(member)) {
        /* Filling keeps the status, which a death would end. */
        if (import->mode == PLAN_FILL && member_status_of(plan->stored.status) != MEMBER_LEFT)
            set_aside(plan, columns_of_field(columns, DEATH_FIELD));
        return;
    }
    const size_t field = columns_of_field(columns, DEATH_FIELD);

    if (!date_parse(columns_cell(row, field), &date))
        set_aside(plan, field);
    if (plan->for_life || plan->end_withdrawn || renews(import, row))
        set_aside(plan, columns->expires);
    set_aside(plan, columns->status);
    plan->status_as_new = plan->enters = false;
}

bool deaths_is_contradicted(const struct import *import, const struct csv_row *row,
                            const struct import_member *member)
{
    const enum member_status given =
        member_status_of(columns_cell(row, import->columns.status));

    return deaths_has_died(member) &&
           (given == MEMBER_ACTIVE || given == MEMBER_PENDING || renews(import, row));
}
