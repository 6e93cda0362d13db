/* SPDX-License-Identifier: MPL-2.0 */
/* linked.c - Apply the daemon's rule (link_rule.h) to a member from "members.list". */
#include "client/import/plan/linked.h"

#include "client/csv/write.h"
#include "proto/members/application.h"
#include "proto/members/life.h"

void linked_derive(const struct import *import, const struct import_member *member,
                   const struct plan *plan, struct layers *out_layers)
{
    const struct slice terms = mp_map_get(member->fields, FIELD_INTERNAL_PREFIX "terms");
    struct link_state state = link_state_of(member->fields);
    uint64_t at_hq = 0, fee = 0, ended_before = 0;

    (void)mp_map_get_uint(terms, "at_hq", &at_hq);
    (void)mp_map_get_uint(terms, "ended_before", &ended_before);
    (void)mp_map_get_uint(terms, "fee", &fee);
    layers_read((struct slice[TIERS_ALL]){ member->fields }, out_layers);
    if (plan != NULL && plan->enters && import->columns.status == COLUMN_NONE)
        layers_edit(out_layers, "status")->own = slice_of_text("active");
    for (size_t i = 0; plan != NULL && i < plan->change_count; i++) {
        const char *name = import->columns.column[plan->changes[i].column].name;

        layers_edit(out_layers, name)->own = plan->changes[i].column == import->columns.expires
                                                 ? life_expires(plan->changes[i].text)
                                                 : plan->changes[i].text;
    }
    if (plan != NULL && plan_change_of(plan, import->columns.status) != NULL)
        state.applied_s = 0; /* the new answer is later than any application */
    (void)link_derive(out_layers, state,
                      &(struct link_terms){ (enum member_status)at_hq, (enum fee)fee,
                                            (int32_t)ended_before, import->classes.count > 0 });
}

bool linked_is_active(const struct import *import, const struct import_member *member)
{
    return member->layered
               ? slice_is_text(layers_get(&import->before, "status").shown, "active")
               : member->active;
}

/* Check whether a cell of an export may show what HQ's record said before it changed. */
static bool may_be_outdated(const struct import *import, const struct csv_row *row, size_t at)
{
    const struct import_columns *columns = &import->columns;

    if (at != columns->status && at != columns->expires && at != columns->name)
        return false;
    const struct slice version = columns_cell(row, columns_place(columns, HQ_VERSION_FIELD));
    const struct slice link = columns_cell(row, columns_place(columns, HQ_LINK_FIELD));
    const struct layer_field field = layers_get(&import->before, columns->column[at].name);
    const struct slice cell = columns_cell(row, at);

    if (version.size == 0 ||
        slice_equal(version, layers_get(&import->before, HQ_VERSION_FIELD).shown))
        return false;
    if (at == columns->status)
        return member_status_of(cell) ==
               (hq_link_of(link) == HQ_LINK_ENDED ? MEMBER_LEFT : MEMBER_LAPSED);
    return field.is_hqs && (at == columns->name || slice_compare(cell, field.shown) < 0);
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
                           may_be_outdated(import, row, i) ||
                           (from < import->file_row->count &&
                            slice_equal(csv_restore(import->file_row->cells[from]), shown));
    }
    if (plan->for_life) /* its cell looks empty */
        plan->repeats[columns->expires] = false;
    plan->enters = existing_is_waiting(member) && columns_cell(row, columns->name).size > 0 &&
                   !plan->repeats[columns->name];
    if (plan->enters && columns->status != COLUMN_NONE) /* "pending" must be sent */
        plan->repeats[columns->status] = false;
}
