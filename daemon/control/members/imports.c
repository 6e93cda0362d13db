/* SPDX-License-Identifier: MPL-2.0 */
/* imports.c - Handle "import.begin", "import.limits", "import.list", "import.undo" and
 * "members.restore". */
#include "daemon/members/imports.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/members/reviews.h"
#include "daemon/members/undo.h"
#include "daemon/own/write.h"
#include "daemon/records/erased.h"
#include "daemon/records/removals.h"
#include "daemon/transfers/transfers.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define UNDO_CHANGES_MAX 1024 /* per request */
#define LISTED_MAX 1000       /* only the latest imports are listed */

enum status control_import_begin(struct request *request, struct mp_writer *writer)
{
    struct import import;
    char who[IMPORT_WHO_SIZE];
    enum status status;

    /* The import may hold only unsubscriptions.  "members.apply" checks its changes. */
    if ((status = server_may_write_for(request, SIGNING_UNSUBSCRIPTION)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    status = imports_begin(request->node, who, ARGUMENT(request, file)->text, 0, &import);
    if (status != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "import", import.number);
    mp_map_end(writer, map);
    return OK;
}

static void write_limits(struct node *node, const struct write_usage *usage,
                         struct mp_writer *writer)
{
    const struct write_usage room = write_room(node, usage);
    size_t watched = 0;

    while (node->erased->any && write_erased_field(watched) != NULL)
        watched++;
    mp_write_key_uint(writer, "additions", room.records);
    mp_write_key_uint(writer, "bytes",
                      room.bytes[TIER_FEDERATION] < room.bytes[TIER_HQ]
                          ? room.bytes[TIER_FEDERATION]
                          : room.bytes[TIER_HQ]);
    /* Leave space for the fields that the daemon adds. */
    mp_write_key_uint(writer, "member_bytes", RECORD_SIZE_MAX - 256);
    mp_write_key_uint(writer, "member_fields", RECORD_FIELDS_MAX - 8);
    mp_write_key_bool(writer, "transfers", transfers_ever(node));
    mp_write_text(writer, "watched");
    mp_write_array(writer, watched);
    for (size_t i = 0; i < watched; i++)
        mp_write_text(writer, write_erased_field(i));
}

enum status control_import_limits(struct request *request, struct mp_writer *writer)
{
    struct write_usage usage;
    const char *error;
    const char *remedy;
    const enum status status = write_usage(request->node, &usage);

    if (status != OK)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    if (signing_ready(request->node, &error, &remedy) == OK)
        write_limits(request->node, &usage, writer);
    mp_map_end(writer, map);
    return OK;
}

/* --- listing ------------------------------------------------------------------------------ */

static void write_number(struct mp_writer *writer, const char *key, uint64_t number)
{
    mp_write_text(writer, key);
    if (number == 0)
        mp_write_nil(writer);
    else
        mp_write_uint(writer, number);
}

static void write_import(struct mp_writer *writer, const struct import *import)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "added", import->added);
    mp_write_key_uint(writer, "changed", import->changed);
    mp_write_key_text(writer, "file", import->file);
    mp_write_key_uint(writer, "import", import->number);
    mp_write_key_uint(writer, "removed", import->removed);
    mp_write_text(writer, "time");
    value_write_time(writer, import->time_s);
    write_number(writer, "undoes", import->undoes);
    write_number(writer, "undone_by", import->undone_by);
    mp_write_key_text(writer, "who", import->who);
    mp_map_end(writer, map);
}

enum status control_import_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer list = { 0 };
    struct import import = { .number = UINT64_MAX };
    struct store_txn *txn;
    size_t count = 0;
    enum status status;

    if ((status = request_read(request, &txn)) != OK)
        return status;
    mp_writer_init_heap(&list, CONTROL_SIZE_MAX);
    while (count < LISTED_MAX &&
           (status = imports_before(request->node, import.number, &import)) == OK) {
        write_import(&list, &import);
        count++;
    }
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "days", history_undo_days(request->node));
    mp_write_text(writer, "imports");
    mp_write_array(writer, count);
    mp_write_part(writer, &list);
    mp_map_end(writer, map);
    return list.status;
}

/* --- undoing ------------------------------------------------------------------------------ */

struct page {
    struct mp_writer left;
    size_t count;
};

static void write_raw_or_nil(struct mp_writer *writer, const char *key, struct slice raw)
{
    mp_write_text(writer, key);
    if (raw.size == 0)
        mp_write_nil(writer);
    else
        value_write(writer, raw);
}

static void note_left(void *context, const struct undo_left *left)
{
    struct page *page = context;
    struct mp_writer *writer = &page->left;

    page->count++;
    const size_t map = mp_map_begin(writer);
    write_raw_or_nil(writer, "before", left->before);
    mp_write_text(writer, "field");
    if (left->field.size == 0)
        mp_write_nil(writer);
    else
        mp_write_str(writer, left->field);
    mp_write_text(writer, "id");
    value_write_uuid(writer, left->id);
    write_raw_or_nil(writer, "name", left->name);
    write_raw_or_nil(writer, "now", left->now);
    mp_write_key_text(writer, "reason", left->reason);
    mp_map_end(writer, map);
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
        return request_error(request, NOT_FOUND, "chapterctl import list",
                             "there is no import %" PRIu64
                             " that can be undone. An import can be undone for %d days, and "
                             "only while its history is kept (history_days = %u).",
                             number, UNDO_DAYS, history_days(node));
    if (status == OK && undo->undone.undone_by != 0)
        return imports_get(&node->turn->txn, undo->undone.undone_by, &undo->by);
    if (status != OK)
        return status;
    memcpy(file, undo->undone.file, sizeof file);
    status = imports_begin(node, undo->who, slice_of_text(file), number, &undo->by);
    if (status != OK)
        return status;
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

static enum status undo_page(struct node *node, struct undo *undo, const struct page *page)
{
    enum status status = OK;

    for (size_t i = 0; i < UNDO_CHANGES_MAX && page->left.size < CONTROL_PAGE_SIZE; i++)
        if ((status = undo_next(node, undo)) != OK)
            return status;
    return AGAIN;
}

static enum status answer_undo(struct request *request, struct undo *undo, struct page *page,
                               struct mp_writer *writer)
{
    const struct import *by = &undo->by;
    struct node *node = request->node;
    const uint64_t made = by->added + by->changed + by->removed;
    const enum status done = undo_page(node, undo, page);
    char cursor[24];
    enum status status;

    if (done != AGAIN && done != NOT_FOUND)
        return done;
    if ((status = imports_put(node, by)) != OK)
        return status;
    if (done == NOT_FOUND && (status = reviews_forget_import(node, undo->undone.number)) != OK)
        return status;
    if (by->removed != 0)
        removals_confirmed(node);
    const size_t map = mp_map_begin(writer);
    if (done == AGAIN) {
        (void)snprintf(cursor, sizeof cursor, "%" PRIu64, undo->before);
        mp_write_key_text(writer, "cursor", cursor);
    }
    mp_write_key_uint(writer, "done", by->added + by->changed + by->removed - made);
    mp_write_key_uint(writer, "import", by->number);
    mp_write_text(writer, "left");
    mp_write_array(writer, page->count);
    mp_write_part(writer, &page->left);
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

enum status control_import_undo(struct request *request, struct mp_writer *writer)
{
    CLEANUP(undo_done) struct undo undo = { .visit = note_left };
    CLEANUP(page_done) struct page page = { .count = 0 };
    struct node *node = request->node;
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
    mp_writer_init_heap(&page.left, CONTROL_SIZE_MAX);
    if ((status = open_undo(request, &undo)) != OK)
        return status;
    if (undo.before > undo.undone.last)
        undo.before = undo.undone.last + 1;
    return answer_undo(request, &undo, &page, writer);
}

enum status control_members_restore(struct request *request, struct mp_writer *writer)
{
    struct write_result result;
    char who[IMPORT_WHO_SIZE];
    enum status status;

    if ((status = server_may_write(request)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    request->ops = 1;
    status = undo_removal(request->node, ARGUMENT(request, id)->id, who, &result);
    if (status != OK)
        return status;
    if (result.status != OK)
        return request_error(request, result.status,
                             result.status == NOT_FOUND
                                 ? "chapterctl members list --removed --search TEXT"
                                 : "chapterctl members list --search TEXT",
                             "%s", result.error);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "id");
    value_write_uuid(writer, result.id);
    mp_write_key_uint(writer, "seq", result.seq);
    mp_map_end(writer, map);
    return OK;
}
