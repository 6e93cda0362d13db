/* SPDX-License-Identifier: MPL-2.0 */
/* diff.c - Read, match and compare rows in the same way as an import.
 *
 * Each difference is reported when it is found, so memory use does not depend on their
 * number. */
#include "client/import/plan/diff.h"

#include <string.h>

#include "client/import/match/alike.h"
#include "client/import/match/own.h"
#include "client/import/plan/decide.h"
#include "client/import/read/rows.h"

static void tell(struct import *import, const struct difference *difference)
{
    import->counts.different[difference->kind]++;
    if (import->view.differs != NULL)
        import->view.differs(import->view.context, import, difference);
}

/* --- rows --------------------------------------------------------------------------------- */

static void tell_field(struct import *import, uint64_t line, const struct import_member *member,
                       size_t column, struct slice file, struct slice here)
{
    struct difference difference = { .kind = DIFFERS_FIELD,
                                     .line = line,
                                     .id = member->id,
                                     .name = existing_name(member),
                                     .field = import->columns.column[column].name,
                                     .file = file,
                                     .here = here };

    tell(import, &difference);
}

/* Check whether value is what a member gets when it is added without this field. */
static bool is_default(const char *field, struct slice value)
{
    return (strcmp(field, "kind") == 0 && slice_is_text(value, "individual")) ||
           (strcmp(field, "status") == 0 && slice_is_text(value, "active"));
}

/* Report empty cells whose field has a value.  An import would leave those fields unchanged. */
static void compare_empty(struct import *import, const struct csv_row *row,
                          const struct import_member *member)
{
    for (size_t i = 0; i < import->columns.count; i++) {
        const struct import_column *column = &import->columns.column[i];
        const struct slice here = import->values[i];

        if (column->role == COLUMN_FIELD && here.size > 0 && columns_cell(row, i).size == 0 &&
            !import->plan.repeats[i] && !is_default(column->name, here))
            tell_field(import, row->line, member, i, SLICE_NONE, here);
    }
}

/* Treat "77 123 45 02" and "771234502" as the same phone number. */
static bool is_same_phone(const struct import *import, const struct plan_change *change)
{
    return strcmp(import->columns.column[change->column].name, "phone") == 0 &&
           same_digits(change->old, change->text);
}

static enum exit_code compare_row(struct import *import, const struct csv_row *row,
                                  void *context)
{
    const struct plan *plan = &import->plan;
    struct import_member member = { 0 };
    enum status status;

    (void)context;
    if ((status = decide_row(import, &row, &member)) == NOT_FOUND)
        return EXIT_OK;
    if (status != OK)
        return state_spool_failed(import, status);
    import->counts.rows++;
    if (plan->action == PLAN_REJECT || plan->action == PLAN_ADD) {
        const bool add = plan->action == PLAN_ADD;

        tell(import, &(struct difference){ .kind = add ? DIFFERS_ONLY_IN_FILE : DIFFERS_UNCLEAR,
                                           .line = row->line,
                                           .name = columns_cell(row, import->columns.name),
                                           .reason = add ? NULL : plan->reason });
        return EXIT_OK;
    }
    for (size_t i = 0; i < plan->change_count; i++)
        if (!is_same_phone(import, &plan->changes[i]))
            tell_field(import, row->line, &member, plan->changes[i].column,
                       plan->changes[i].text, plan->changes[i].old);
    compare_empty(import, row, &member);
    return EXIT_OK;
}

/* --- members ------------------------------------------------------------------------------ */

/* Check whether a member is missing from the file.  Members who lapsed or left are not expected
 * there. */
static bool is_missed(const struct import_member *member)
{
    const enum member_status status = member_status_of(mp_map_text(member->fields, "status"));

    return !member->outdated && !member->mentioned && member->line == 0 &&
           status != MEMBER_LAPSED && status != MEMBER_LEFT;
}

static enum exit_code compare_members(struct import *import)
{
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    while ((status = existing_next(&import->members, &number, &member)) == OK) {
        struct difference difference = { .kind = DIFFERS_ONLY_HERE, .id = member.id };

        if (!is_missed(&member) || !existing_is_entered(&member, import->code))
            continue;
        (void)mp_map_get_text(member.fields, "name", &difference.name);
        tell(import, &difference);
    }
    return status == NOT_FOUND ? EXIT_OK : state_spool_failed(import, status);
}

enum exit_code diff_tell(struct import *import)
{
    const enum exit_code exit_code = rows_each(import, "comparing", compare_row, NULL);

    return exit_code == EXIT_OK ? compare_members(import) : exit_code;
}
