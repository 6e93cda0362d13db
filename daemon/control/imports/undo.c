/* SPDX-License-Identifier: MPL-2.0 */
/* undo.c - Handle "import.undo" and "bulk.undo", one page of changes at a time. */
#include "daemon/members/undo.h"
#include "daemon/control/commands.h"
#include "daemon/control/history/history_index.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/server.h"
#include "daemon/control/transfers/bulk_offers.h"
#include "daemon/control/values.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/numbers.h"
#include "daemon/members/maps.h"
#include "daemon/members/merge.h"
#include "daemon/members/reviews.h"
#include "daemon/own/write.h"
#include "daemon/records/removals.h"
#include "daemon/sync/list_reports.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define UNDO_CHANGES_MAX 1024 /* per request */

struct page {
    struct mp_writer left;
    size_t count;
};

static void note_left(void *context, const struct undo_left *left)
{
    struct page *page = context;
    struct mp_writer *writer = &page->left;

    page->count++;
    const size_t map = mp_map_begin(writer);
    value_write_key(writer, "before", left->before);
    mp_write_key_text(writer, "code", left->code);
    value_write_key_text(writer, "field", left->field);
    value_write_key_uuid(writer, "id", left->id);
    value_write_key(writer, "name", left->name);
    value_write_key(writer, "now", left->now);
    mp_write_key_text(writer, "reason", left->reason);
    mp_map_end(writer, map);
}

/* Removed members come back only if nobody has taken their place. */
static enum status await_index(struct request *request, const struct import *undone)
{
    return undone->removed == 0
               ? OK
               : server_await_members(request, NUMBERS_KEYS | MEMBER_KEY(BY_NAME));
}

/* Load the import to undo, and the import under which the undo is recorded.  The second is new,
 * unless an earlier undo was started and is still in effect. */
static enum status open_undo(struct request *request, struct undo *undo)
{
    const uint64_t number = ARGUMENT(request, import)->number;
    struct node *node = request->node;
    struct import undone_too;
    char file[IMPORT_FILE_SIZE];
    enum status status = imports_get(&node->turn->txn, number, &undo->undone);

    if (status == NOT_FOUND || (status == OK && import_is_too_old(node, &undo->undone)))
        return request_refuse(request, REFUSAL("too-old"), NOT_FOUND, "chapterctl import list",
                              "there is no import %" PRIu64
                              " that can be undone. An import can be undone for %d days, and "
                              "only while its history is kept (history_days = %u).",
                              number, UNDO_DAYS, history_days(node));
    if (status != OK || (status = bulk_check_time(request, &undo->undone)) != OK ||
        (status = await_index(request, &undo->undone)) != OK)
        return status;
    if (undo->trial != NULL)
        return write_usage(node, undo->trial);
    if (undo->undone.undone_by != 0)
        return imports_get(&node->turn->txn, undo->undone.undone_by, &undo->by);
    memcpy(file, undo->undone.file, sizeof file);
    status = imports_begin(node, undo->who, slice_of_text(file), number, &undo->by);
    if (status != OK)
        return status;
    if (strcmp(undo->undone.who, SOURCE_AUTHOR) == 0) {
        if ((status = list_source_note_undo(node)) != OK)
            return status;
        list_reports_send(node);
    }
    undo->undone.undone_by = undo->by.number;
    if ((status = imports_put(node, &undo->undone)) != OK || undo->undone.undoes == 0)
        return status;
    /* Undoing an undo puts the original import back in effect, so it can be undone again. */
    status = imports_get(&node->turn->txn, undo->undone.undoes, &undone_too);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    undone_too.undone_by = 0;
    return imports_put(node, &undone_too);
}

/* A dry run cannot build on its earlier pages, so its pages are longer. */
static enum status undo_page(struct node *node, struct undo *undo, const struct page *page)
{
    const size_t limit = undo->trial != NULL ? CONTROL_VISITS_MAX : UNDO_CHANGES_MAX;
    enum status status = OK;

    for (size_t i = 0; i < limit && page->left.size < CONTROL_PAGE_SIZE &&
                       undo->reverted.versions.size < REVERTED_SIZE_MAX;
         i++)
        if ((status = undo_next(node, undo)) != OK)
            return status;
    return AGAIN;
}

static enum status store_undo(struct node *node, const struct undo *undo, bool finished)
{
    enum status status = imports_put(node, &undo->by);

    if (undo->by.removed != 0)
        removals_confirmed(node);
    if (status == OK && finished)
        status = reviews_forget_import(node, undo->undone.number);
    return status == OK && finished ? maps_follow_undo(node) : status;
}

static enum status answer_undo(struct request *request, struct undo *undo, struct page *page,
                               struct mp_writer *writer)
{
    const uint64_t *members = undo->reverted.members;
    struct node *node = request->node;
    const enum status done = undo_page(node, undo, page);
    char cursor[24];
    enum status status;

    if (done != AGAIN && done != NOT_FOUND)
        return done;
    if (undo->trial == NULL && (status = store_undo(node, undo, done == NOT_FOUND)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "added", members[REVERTED_ADDED]);
    if (done == AGAIN) {
        (void)snprintf(cursor, sizeof cursor, "%" PRIu64, undo->before);
        mp_write_key_text(writer, "cursor", cursor);
    }
    mp_write_key_uint(writer, "done",
                      members[REVERTED_ADDED] + members[REVERTED_CHANGED] +
                          members[REVERTED_REMOVED]);
    value_write_key_uint_if(writer, "import", undo->trial == NULL, undo->by.number);
    mp_write_text(writer, "left");
    mp_write_array(writer, page->count);
    mp_write_part(writer, &page->left);
    mp_write_key_uint(writer, "removed", members[REVERTED_REMOVED]);
    mp_map_end(writer, map);
    return page->left.status;
}

static bool read_cursor(struct request *request, uint64_t *out_before)
{
    const struct argument *cursor = ARGUMENT(request, cursor);
    char text[24];
    char *end;

    *out_before = UINT64_MAX;
    if (!cursor->given)
        return true;
    if (!slice_copy_text(cursor->text, text, sizeof text) || text[0] < '0' || text[0] > '9')
        return false;
    *out_before = strtoull(text, &end, 10);
    return *end == '\0';
}

static void page_done(struct page *page)
{
    mp_writer_done(&page->left);
}

struct editors {
    bool answers;
    bool others;
};

static enum status note_editor(void *context, uint64_t number, uint64_t time_s,
                               struct slice value)
{
    struct editors *editors = context;
    struct history_entry entry;

    (void)number;
    (void)time_s;
    if (history_read_head(value, &entry) && slice_is_text(entry.who, HISTORY_BY_ANSWER))
        editors->answers = true;
    else
        editors->others = true;
    return OK;
}

static bool has_only_answers(struct node *node, const uint8_t id[ID_SIZE], uint64_t since_s)
{
    struct editors editors = { .answers = false };

    return node->self->is_hq &&
           history_index_edits(node, id, since_s, note_editor, &editors) == OK &&
           editors.answers && !editors.others;
}

enum status control_import_undo(struct request *request, struct mp_writer *writer)
{
    CLEANUP(undo_done)
    struct undo undo = { .visit = note_left, .has_only_answers = has_only_answers };
    CLEANUP(page_done) struct page page = { .count = 0 };
    struct node *node = request->node;
    struct write_usage usage;
    char who[IMPORT_WHO_SIZE];
    enum status status;

    if (!read_cursor(request, &undo.before))
        return request_error(request, USAGE, "start again without a cursor",
                             "the cursor is not valid for this command");
    if ((status = server_may_write(request)) != OK)
        return status;
    if (turn_write(node) == NULL)
        return node->turn->error;
    request_name_writer(request, who, sizeof who);
    request->ops = UNDO_CHANGES_MAX;
    undo.who = who;
    undo.context = &page;
    undo.trial = ARGUMENT(request, dry_run)->flag ? &usage : NULL;
    mp_writer_init_heap(&page.left, CONTROL_SIZE_MAX);
    if ((status = open_undo(request, &undo)) != OK)
        return status;
    if (undo.before > undo.undone.last)
        undo.before = undo.undone.last + 1;
    return answer_undo(request, &undo, &page, writer);
}

/* --- bulk changes ------------------------------------------------------------------------- */

/* Load the bulk change, and continue where an earlier request stopped. */
static enum status open_bulk_undo(struct request *request, struct undo *undo)
{
    struct import *undone = &undo->undone;
    enum status status = bulk_get(request, undone);

    if (status != OK || (status = await_index(request, undone)) != OK)
        return status;
    undo->before = undone->undone_from != 0 ? undone->undone_from : undone->last + 1;
    if (undone->undone_by != 0)
        return imports_get_bulk(&request->node->turn->txn, undone->undone_by, &undo->by);
    status = imports_begin_bulk(request->node, undo->who, BULK_UNDO, SLICE_NONE, &undo->by);
    undone->undone_by = undo->by.number;
    return status;
}

static enum status answer_bulk_undo(struct node *node, struct undo *undo, struct page *page,
                                    struct mp_writer *writer)
{
    const struct import *by = &undo->by;
    const uint64_t made = undo->undone.undone_from == 0 ? 0 : by->added + by->changed;
    const bool repeated = undo->undone.undone_from == BULK_UNDONE;
    uint64_t accepted = 0;
    const enum status done = undo->undone.action == BULK_TRANSFER
                                 ? bulk_offers_withdraw(node, undo, &accepted)
                                 : undo_page(node, undo, page);
    enum status status;

    if (done != AGAIN && done != NOT_FOUND)
        return done;
    undo->undone.undone_from = done == AGAIN ? undo->before : BULK_UNDONE;
    /* Nothing was undone.  The undo can succeed once the changes in its way are undone. */
    if (done != AGAIN && by->added + by->changed == 0)
        undo->undone.undone_from = 0;
    if ((status = imports_put(node, by)) != OK ||
        (status = imports_put(node, &undo->undone)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "accepted", accepted);
    mp_write_key_uint(writer, "done", by->added + by->changed - made);
    mp_write_text(writer, "left");
    mp_write_array(writer, page->count);
    mp_write_part(writer, &page->left);
    mp_write_key_bool(writer, "more", done == AGAIN);
    mp_write_key_bool(writer, "repeated", repeated);
    mp_map_end(writer, map);
    return page->left.status;
}

static enum status separate(struct request *request, struct undo *undo)
{
    struct write_result result;
    const enum status status =
        merge_separate(request->node, &undo->undone, &undo->by, undo->who, &result);

    if (status == OK && result.warnings & 1u << WARNING_NUMBER_DROPPED) {
        struct undo_left left = { .field = slice_of_text("external_id"),
                                  .reason = "now belongs to another member",
                                  .code = "changed" };

        memcpy(left.id, result.id, ID_SIZE);
        undo->visit(undo->context, &left);
    }
    if (status != OK || result.status == OK)
        return status;
    return request_refuse(request, fields_refusal(&result), result.status,
                          "chapterctl members list --removed",
                          "the merge was not undone: %s%s%s", result.field,
                          result.field[0] == '\0' ? "" : " ", result.error);
}

enum status control_bulk_undo(struct request *request, struct mp_writer *writer)
{
    CLEANUP(page_done) struct page page = { .count = 0 };
    char who[IMPORT_WHO_SIZE];
    CLEANUP(undo_done) struct undo undo = { .visit = note_left, .context = &page, .who = who };
    enum status status;

    if ((status = server_may_write(request)) != OK)
        return status;
    if (turn_write(request->node) == NULL)
        return request->node->turn->error;
    request_name_writer(request, who, sizeof who);
    request->ops = UNDO_CHANGES_MAX;
    mp_writer_init_heap(&page.left, CONTROL_SIZE_MAX);
    status = open_bulk_undo(request, &undo);
    if (status == OK && undo.undone.action == BULK_MERGE && undo.undone.undone_from == 0)
        status = separate(request, &undo);
    return status == OK ? answer_bulk_undo(request->node, &undo, &page, writer) : status;
}
