/* SPDX-License-Identifier: MPL-2.0 */
/* agreements.c - Spool the operations of "import.agreed", and send them in batches. */
#include "client/import/apply/agreements.h"

#include "client/import/plan/stale.h"

#define BATCH_SIZE ((size_t)64 * 1024)

static bool may_agree(const struct import *import)
{
    return !import->suspended && import->mode != PLAN_MIRROR;
}

/* A source only checks a list that is unchanged, but unlike a dry run it holds the lock. */
static enum status add(struct import *import, const struct import_member *member,
                       const char *field, struct slice value, bool overruled)
{
    uint8_t bytes[UUID_TEXT_SIZE + FIELD_NAME_MAX + RECORD_SIZE_MAX + 16];
    char id[UUID_TEXT_SIZE];
    struct mp_writer item;

    import->counts.agreed++;
    if (import->lock->plan == 0)
        return OK;
    uuid_format(member->id, id);
    mp_writer_init(&item, bytes, sizeof bytes);
    mp_write_array(&item, 4);
    mp_write_text(&item, id);
    mp_write_text(&item, field);
    mp_write_str(&item, value);
    mp_write_bool(&item, overruled);
    return item.status == OK ? spool_add_item(&import->agreements, mp_writer_bytes(&item))
                             : item.status;
}

/* Check whether the field has an edit that this list has not agreed with, or is about to get
 * one from a dated export. */
static bool is_open(const struct import *import, size_t column, bool changes)
{
    const struct import_columns *columns = &import->columns;

    if (stale_cell_is(import, column, STALE_UNEDITED))
        return changes && import->plan.from_export && import->edits.copy == COPY_CURRENT &&
               (column == columns->status || column == columns->expires);
    return !stale_cell_is(import, column, STALE_SKIPPED) &&
           !stale_cell_is(import, column, STALE_KEPT);
}

enum status agreements_add_row(struct import *import, const struct csv_row *row,
                               const struct import_member *member)
{
    enum status status = OK;

    if ((!member->edited && !import->plan.from_export) || !may_agree(import) ||
        import->plan.action == PLAN_REJECT)
        return OK;
    for (size_t i = 0; i < import->columns.count && status == OK; i++) {
        const struct plan_change *change = plan_change_of(&import->plan, i);
        const char *field = import->columns.column[i].name;

        if (!is_open(import, i, change != NULL))
            continue;
        if (change != NULL)
            status = add(import, member, field, change->text,
                         !stale_cell_is(import, i, STALE_INHERITED));
        else if (stale_cell_is(import, i, STALE_INHERITED) ||
                 slice_equal(stale_value(import, row, i), import->values[i]))
            status = add(import, member, field, import->values[i], false);
    }
    return status;
}

static enum status add_dropped(struct import *import, const struct import_member *member)
{
    struct replaced note;

    if (!member->edited || member->active || member->outdated || member->line != 0 ||
        member->mentioned)
        return OK;
    const struct slice status = existing_text(member, "status");

    existing_note(member, &note);
    return replaced_find(&note, slice_of_text(import->edits.list), slice_of_text("status"),
                         status, status) == CELL_UNEDITED
               ? OK
               : add(import, member, "status", status, false);
}

enum exit_code agreements_add_dropped(struct import *import)
{
    struct import_member member;
    enum status status = OK;
    uint64_t number = 0;

    /* The check of a source may yet refuse the list as incomplete. */
    if (!may_agree(import) || (!import->apply && import->lock->plan != 0) ||
        import->unknown_rejects > 0 ||
        !stale_limit_row_dropped(&import->edits.file, import->counts.dropped))
        return EXIT_OK;
    while (status == OK && (status = existing_next(&import->members, &number, &member)) == OK)
        status = add_dropped(import, &member);
    return status == NOT_FOUND ? EXIT_OK : state_spool_failed(import, status);
}

static enum exit_code send_batch(struct import *import, const struct mp_writer *items,
                                 size_t count)
{
    CLEANUP(mp_writer_done) struct mp_writer args = { 0 };
    struct slice reply = SLICE_NONE;
    enum exit_code exit_code;

    mp_writer_init_heap(&args, CONTROL_SIZE_MAX);
    mp_write_map(&args, 2);
    mp_write_key_text(&args, "kind", import->edits.list);
    mp_write_text(&args, "ops");
    mp_write_array(&args, count);
    mp_write_part(&args, items);
    if (args.status != OK)
        return state_no_memory(import);
    exit_code = session_send_raw(import->session, "import.agreed", mp_writer_bytes(&args));
    return exit_code == EXIT_OK ? session_receive_raw(import->session, &reply) : exit_code;
}

enum exit_code agreements_send(struct import *import)
{
    CLEANUP(mp_writer_done) struct mp_writer items = { 0 };
    enum exit_code exit_code = EXIT_OK;
    size_t count = 0;

    mp_writer_init_heap(&items, CONTROL_SIZE_MAX);
    for (uint64_t at = 0; at < import->agreements.size && exit_code == EXIT_OK;) {
        struct slice item;
        const enum status status = spool_next_item(&import->agreements, &at, &item);

        if (status != OK)
            return state_spool_failed(import, status);
        mp_write_raw(&items, item);
        if (++count < CONTROL_RENEWALS_MAX && items.size < BATCH_SIZE &&
            at < import->agreements.size)
            continue;
        exit_code = send_batch(import, &items, count);
        mp_writer_reset(&items);
        count = 0;
    }
    return exit_code;
}
