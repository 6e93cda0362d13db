/* SPDX-License-Identifier: MPL-2.0 */
/* values_typed.c - Let a payment that was typed into an export renew its member.
 *
 * An export has the end date beside the custom fields from which it came.  Those are history,
 * unless the user changes one. */
#include "client/import/interpret/values_state.h"

#include "proto/base/date.h"

static size_t place_of(const struct values *values, enum column_holds holds)
{
    const size_t at = values_find(values, holds);

    return at == COLUMN_NONE ? COLUMN_NONE : values_place(values, at);
}

static bool is_unedited(const struct values *values, size_t place, const struct slice *stored)
{
    return slice_equal(columns_cell(&values->row, place), stored[place]);
}

void values_renew_typed(struct values *values, const struct slice *stored)
{
    const size_t expires = place_of(values, HOLDS_EXPIRES);
    const size_t status = place_of(values, HOLDS_STATUS);
    int32_t old_end = 0;

    if (expires == COLUMN_NONE || !is_unedited(values, expires, stored))
        return;
    const enum member_status was =
        status == COLUMN_NONE ? MEMBER_NONE : member_status_of(stored[status]);

    /* A payment gives no end to a membership that has none. */
    if (!date_parse(stored[expires], &old_end) &&
        (stored[expires].size > 0 || was <= MEMBER_ACTIVE))
        return;
    int32_t end = old_end;

    for (size_t i = 0; i < values->layout.count && i < values->row.count; i++) {
        const struct layout_column *column = &values->layout.column[i];

        if (column->holds == HOLDS_OWN && column->from != COLUMN_NONE &&
            !is_unedited(values, i, stored))
            end = payments_read_typed(&values->status_columns.payments, column->from,
                                      columns_cell(&values->row, i), end,
                                      &values->row_status.in_doubt);
    }
    if (end == old_end)
        return;
    values->row.cells[expires] = slice_of_text(date_format(end, values->typed_end));
    if (was == MEMBER_LEFT && end >= values->reading.node_today &&
        is_unedited(values, status, stored))
        values->row.cells[status] = slice_of_text(member_status_name(MEMBER_ACTIVE));
}
