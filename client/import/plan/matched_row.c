/* SPDX-License-Identifier: MPL-2.0 */
/* matched_row.c - Choose the stored values with which a row is compared, and plan it. */
#include "client/import/plan/matched_row.h"

#include <string.h>

#include "client/csv/write.h"
#include "client/import/plan/cells.h"
#include "client/import/plan/deaths.h"
#include "client/import/plan/life.h"
#include "client/import/plan/linked.h"
#include "client/import/plan/outdated.h"
#include "client/import/plan/rejected_before.h"
#include "client/import/plan/unpaid.h"
#include "proto/base/words.h"
#include "proto/members/application.h"
#include "proto/members/person.h"

/* Keep exported values unchanged when they are imported again, even if they look like something
 * to fix. */
static void keep_exported(struct import *import, const struct csv_row *row)
{
    const struct csv_row *file = import->file_row;

    if (!values_exported(import->row_values) || import->mode == PLAN_MIRROR)
        return;
    values_keep_unedited(import->row_values, file, import->values);
    for (size_t i = 0; i < import->columns.count && i < row->count; i++) {
        const size_t from = values_source(import->row_values, i);

        if (from < file->count && import->values[i].size > 0 &&
            slice_equal(csv_restore(file->cells[from]), import->values[i]))
            import->values[i] = csv_restore(row->cells[i]);
    }
    if (import->mode == PLAN_UPDATE)
        values_renew_typed(import->row_values, import->values);
}

/* Check whether the row is an exported one that cannot be compared with its member, so that
 * nothing shows which cells were typed.  A mirror reads each row like a new one. */
static bool is_from_elsewhere(const struct import *import, const struct csv_row *row,
                              bool known)
{
    return values_exported(import->row_values) &&
           columns_cell(row, import->columns.id).size > 0 &&
           (!known || import->mode == PLAN_MIRROR);
}

/* Plan no change to the fields that the daemon sets for an application, even if an export has
 * older values. */
static void keep_application(struct import *import, const struct csv_row *row,
                             const struct import_member *member)
{
    const struct import_columns *columns = &import->columns;
    const bool at_hq = strcmp(import->code, "hq") == 0;
    const char *mark = at_hq ? HQ_VERSION_FIELD : HQ_LINK_FIELD;
    const char *daemons = at_hq ? ANSWERS_FIELD " " HOME_FIELD " " HQ_VERSION_FIELD
                                : HQ_ID_FIELD " " HQ_LINK_FIELD " " HQ_VERSION_FIELD;
    struct applies_to list;

    if (!at_hq && import->chapters.unused)
        return;
    for (size_t i = 0; i < columns->count && i < row->count; i++) {
        const struct import_column *column = &columns->column[i];

        if (column->rule == NULL && words_contain(daemons, column->name) &&
            existing_text(member, mark).size > 0)
            import->values[i] = csv_restore(row->cells[i]);
        /* An earlier version has stored the codes as a custom field, which applies nowhere. */
        else if (column->chapters != NULL && existing_text(member, mark).size == 0 &&
                 applies_to_parse(import->values[i], &list) == OK && list.count != 0)
            import->values[i] = SLICE_NONE;
    }
}

/* CiviCRM has neither affiliates nor suspensions.  An export for it says "Organization" and
 * "Cancelled" instead, which must not change those members when they come back. */
static void allow_for_civicrm(struct import *import)
{
    const struct import_columns *columns = &import->columns;

    import->plan.may_be_affiliate = columns->from_civicrm;
    import->plan.may_be_suspended =
        columns->from_civicrm && columns->status != COLUMN_NONE &&
        slice_is_text(
            columns_cell(import->file_row, values_source(import->row_values, columns->status)),
            "Cancelled");
}

/* Check whether the stored name is spelled as this list had it last time. */
static bool gave_name(const struct import *import, const struct import_member *member)
{
    const struct base_cell *cell =
        three_way_base(&import->cells.note, &import->cells.row, slice_of_text("name"));

    return cell != NULL && cell->said == base_hash(cell->salt, existing_text(member, "name"));
}

enum status matched_row_plan(struct import *import, const struct repeat *repeat, bool literal,
                             const struct match_verdict *verdict, struct import_member *member)
{
    const struct csv_row *row = repeat->row;
    const bool known = verdict->number != 0;
    const char *doubt = rejected_before_reason(import, row, verdict);
    enum status status;

    if (verdict->result == MATCH_REJECT || doubt != NULL) {
        plan_reject(&import->plan, doubt != NULL ? doubt : verdict->reason);
        return OK;
    }
    if (known) {
        if ((status = existing_get(&import->members, verdict->number, member)) != OK)
            return status;
        existing_values(member, &import->columns, import->values);
        import->plan.stored = existing_term(member);
        life_prepare(import, row, member);
        if (!literal)
            cells_prepare(import, row, member);
        outdated_find(import, row, repeat->kind == REPEAT_LATEST, member);
        keep_exported(import, row);
        keep_application(import, row, member);
        allow_for_civicrm(import);
        linked_prepare(import, row, member,
                       values_exported(import->row_values) ||
                           (verdict->number_is_id && import->mode != PLAN_MIRROR));
        unpaid_keep_term(import, row, member);
        deaths_prepare(import, row, member);
    }
    if (is_from_elsewhere(import, row, known))
        values_ignore_consent_copies(import->row_values, import->file_row);
    /* A member who was matched by name keeps the stored spelling of the name.  A name that an
     * edit has replaced, or that this list corrects, is left to cells_judge(). */
    if (known && verdict->by_name && import->columns.name < row->count &&
        !existing_had(member, "name", columns_cell(row, import->columns.name)) &&
        !gave_name(import, member) &&
        (!member->layered || person_same_name(existing_text(member, "name"),
                                              columns_cell(row, import->columns.name))))
        import->values[import->columns.name] = csv_restore(row->cells[import->columns.name]);
    if (known && verdict->number_is_id)
        import->values[import->columns.external_id] =
            csv_restore(row->cells[import->columns.external_id]);
    plan_row(&import->columns, import->mode, row, known ? import->values : NULL, &import->plan);
    if (known && !literal) {
        life_keep(import, row);
        cells_judge(import, row);
    }
    return OK;
}
