/* SPDX-License-Identifier: MPL-2.0 */
/* bases.c - Spool the operations of "import.base", and send them in batches. */
#include "client/import/apply/bases.h"

#include "client/import/apply/batch.h"
#include "client/import/apply/lock.h"
#include "client/import/plan/cells.h"
#include "proto/members/list_row.h"

static struct mp_writer *begin_item(struct import *import, const struct import_member *member)
{
    struct mp_writer *writer = &import->cells.writer;
    char id[UUID_TEXT_SIZE];

    if (writer->size_max == 0)
        mp_writer_init_heap(writer, SPOOL_PIECE_MAX);
    mp_writer_reset(writer);
    if (member != NULL) {
        uuid_format(member->id, id);
        mp_write_array(writer, 2);
        mp_write_text(writer, id);
    }
    return writer;
}

enum status bases_note_row(struct import *import, const struct csv_row *row,
                           const struct import_member *member)
{
    struct import_cells *cells = &import->cells;
    struct plan *plan = &import->plan;

    if (!cells_are_judged(import) || import->suspended || plan->action == PLAN_REJECT ||
        (member == NULL && import->lock->plan == 0)) {
        cells->row.count = 0;
        return OK;
    }
    if (member == NULL)
        cells_read_new(import, row);
    for (size_t i = 0; i < cells->row.count; i++) {
        const struct plan_change *change = plan_change_of(plan, cells->columns[i]);

        cells->row.fields[i].after =
            change != NULL ? change->text : cells->row.fields[i].stored;
    }
    struct mp_writer *writer = begin_item(import, plan->action == PLAN_SAME ? member : NULL);

    if (!list_row_write(&cells->note, &cells->row, writer) || writer->status != OK)
        return writer->status;
    import->counts.agreed += plan->action == PLAN_SAME;
    if (plan->action != PLAN_SAME)
        plan->base = import->apply ? mp_writer_bytes(writer) : SLICE_NONE;
    else if (import->lock->plan != 0)
        return spool_add_item(&cells->unchanged, mp_writer_bytes(writer));
    return OK;
}

static enum status forget(struct import *import, const struct import_member *member)
{
    struct import_cells *cells = &import->cells;

    if (member->outdated || member->line != 0 || member->mentioned)
        return OK;
    existing_note(member, &cells->note);
    if (!base_has_list(&cells->note, cells->row.list))
        return OK;
    struct mp_writer *writer = begin_item(import, member);

    list_row_write_absent(cells->row.list, writer);
    return spool_add_item(&cells->unchanged, mp_writer_bytes(writer));
}

enum exit_code bases_forget_absent(struct import *import)
{
    struct import_member member;
    enum status status = OK;
    uint64_t number = 0;

    if (!cells_are_judged(import) || !import->apply || import->suspended ||
        import->cells.row.is_short || import->unknown_rejects > 0)
        return EXIT_OK;
    while (status == OK && (status = existing_next(&import->members, &number, &member)) == OK)
        status = forget(import, &member);
    return status == NOT_FOUND ? EXIT_OK : state_spool_failed(import, status);
}

enum exit_code bases_send(struct import *import)
{
    CLEANUP(batch_done)
    struct batch batch = { .import = import,
                           .command = "import.base",
                           .count_max = CONTROL_RENEWALS_MAX };
    const struct import_counts *counts = &import->counts;
    struct spool *spool = &import->cells.unchanged;
    enum exit_code exit_code = EXIT_OK;

    /* A source only checks a list that is unchanged, and may yet refuse any other. */
    if (!import->apply && counts->added + counts->changed + counts->waiting > 0)
        return EXIT_OK;
    if (import->apply && values_exported(import->row_values) &&
        columns_place(&import->columns, "updated") == COLUMN_NONE) {
        struct slice reply;

        exit_code = session_ask_raw(import->session, "export.imported", &reply);
    }
    for (uint64_t at = 0; at < spool->size && exit_code == EXIT_OK;) {
        struct slice item;
        const enum status status = spool_next_item(spool, &at, &item);

        if (status != OK)
            return state_spool_failed(import, status);
        exit_code = batch_add(&batch, item);
    }
    return exit_code == EXIT_OK ? batch_send(&batch) : exit_code;
}
