/* SPDX-License-Identifier: MPL-2.0 */
/* linked.c - Apply the daemon's rule (link_rule.h) to a member from "members.list". */
#include "client/import/plan/linked.h"

#include "client/csv/write.h"

void linked_derive(const struct import *import, const struct import_member *member,
                   const struct plan *plan, struct layers *out_layers)
{
    const struct slice terms = mp_map_get(member->fields, FIELD_INTERNAL_PREFIX "terms");
    uint64_t at_hq = 0, fee = 0, ended_before = 0;

    (void)mp_map_get_uint(terms, "at_hq", &at_hq);
    (void)mp_map_get_uint(terms, "ended_before", &ended_before);
    (void)mp_map_get_uint(terms, "fee", &fee);
    layers_read((struct slice[TIERS_ALL]){ member->fields }, out_layers);
    if (plan != NULL && plan->enters && import->columns.status == COLUMN_NONE)
        layers_edit(out_layers, "status")->own = slice_of_text("active");
    for (size_t i = 0; plan != NULL && i < plan->change_count; i++) {
        const char *name = import->columns.column[plan->changes[i].column].name;

        layers_edit(out_layers, name)->own = plan->changes[i].text;
    }
    (void)link_derive(out_layers, link_state_of(member->fields),
                      &(struct link_terms){ (enum member_status)at_hq, (enum fee)fee,
                                            (int32_t)ended_before, import->classes.count > 0 });
}

void linked_prepare(struct import *import, const struct csv_row *row,
                    const struct import_member *member, bool exported)
{
    const struct import_columns *columns = &import->columns;
    struct plan *plan = &import->plan;

    memset(plan->repeats, 0, columns->count * sizeof *plan->repeats);
    if (member->layered)
        linked_derive(import, member, NULL, &import->before);
    for (size_t i = 0; member->layered && exported && i < columns->count; i++) {
        const struct slice shown = layers_get(&import->before, columns->column[i].name).shown;
        const size_t from = values_source(import->row_values, i);

        plan->repeats[i] = slice_equal(columns_cell(row, i), shown) ||
                           (from < import->file_row->count &&
                            slice_equal(csv_restore(import->file_row->cells[from]), shown));
    }
    plan->enters = existing_is_waiting(member) && columns_cell(row, columns->name).size > 0 &&
                   !plan->repeats[columns->name];
    if (plan->enters && columns->status != COLUMN_NONE) /* "pending" must be sent */
        plan->repeats[columns->status] = false;
}
