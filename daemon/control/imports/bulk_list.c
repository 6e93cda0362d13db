/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_list.c - Handle "bulk.begin", "bulk.limits" and "bulk.list". */
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/listing.h"
#include "daemon/control/newest_first.h"
#include "daemon/control/server.h"
#include "daemon/control/transfers/bulk_offers.h"
#include "daemon/control/values.h"
#include "daemon/gate/merges.h"
#include "daemon/io/store.h"
#include "daemon/members/imports.h"
#include "daemon/members/merge.h"
#include "daemon/records/erased.h"
#include "daemon/records/removals.h"
#include "proto/base/mp_fields.h"
#include "proto/base/text_key.h"

enum status control_bulk_begin(struct request *request, struct mp_writer *writer)
{
    const struct slice subject = text_trim(ARGUMENT(request, name)->text);
    enum bulk_action action = BULK_RENEW;
    char who[IMPORT_WHO_SIZE];
    struct import record;
    enum status status;

    while (action < BULK_ACTION_COUNT &&
           !slice_is_text(ARGUMENT(request, kind)->text, bulk_action_name(action)))
        action++;
    if (action >= BULK_MERGE && action != BULK_EDIT)
        return form_wrong(request, "kind",
                          "must be renew, tag, untag, remove, transfer or edit");
    if (subject.size >= IMPORT_FILE_SIZE ||
        (subject.size != 0 && memchr(subject.data, '\0', subject.size) != NULL))
        return form_wrong(request, "name", "must be a short text");
    if ((status = server_may_write(request)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    if ((status = imports_begin_bulk(request->node, who, action, subject, &record)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "bulk", record.number);
    value_write_key_time(writer, "time", record.time_s);
    mp_map_end(writer, map);
    return OK;
}

enum status control_bulk_limits(struct request *request, struct mp_writer *writer)
{
    const uint64_t count = ARGUMENT(request, count)->number;

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "days", history_undo_days(request->node));
    mp_write_key_bool(writer, "needs_confirm",
                      count > UINT32_MAX ||
                          (count != 0 && removals_need_confirm(request->node, count)));
    mp_map_end(writer, map);
    return OK;
}

/* --- the list ----------------------------------------------------------------------------- */

struct list {
    struct node *node;
    struct store_txn *txn;
    struct newest_first page;
    struct later_removals removals;
    struct listing listing;
};

static void list_done(struct list *list)
{
    later_removals_done(&list->removals);
    listing_done(&list->listing);
}

/* A removal's own entry comes just before its mark. */
static void look_back_to(struct list *list, const struct import *record)
{
    list->removals.after = record->first < 2 ? 0 : record->first - 2;
}

static bool is_full(const struct list *list)
{
    return list->listing.count == list->page.limit ||
           list->listing.items.size >= CONTROL_PAGE_SIZE;
}

/* Get the name of a current or former member.  Returns NOT_FOUND after an erasure. */
static enum status name_of(struct list *list, const uint8_t id[ID_SIZE], struct slice *out_name)
{
    enum erased_how erased = ERASED_NOT;
    struct history_entry entry;
    enum status status = erased_find(list->node, ERASED_ID, slice_of(id, ID_SIZE), &erased);

    if (status != OK || erased != ERASED_NOT)
        return status == OK ? NOT_FOUND : status;
    if ((status = bulk_last_version(list->node, list->txn, &list->removals, id, &entry)) == OK)
        *out_name = history_text(entry.before, "name");
    return status;
}

/* The only member of a bulk change, and the fields that it has set. */
struct subject {
    struct slice name;
    struct slice fields;
};

static enum status read_subject(struct list *list, const struct import *record,
                                struct subject *subject)
{
    struct store_history_entry stored;
    struct history_entry entry;
    struct import_mark mark;
    enum status status = store_next_history(list->txn, record->first - 1, &stored);

    look_back_to(list, record);
    if (status == OK && stored.number == record->first && history_read(stored.value, &entry) &&
        import_mark_read(&entry, &mark) &&
        (status = name_of(list, mark.id, &subject->name)) == OK)
        subject->fields = mark.fields;
    return status == NOT_FOUND ? OK : status;
}

static void write_field_names(struct mp_writer *writer, struct slice fields)
{
    struct mp_fields field = mp_fields_of(fields, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    CLEANUP(listing_done) struct listing names = { 0 };

    listing_init(&names);
    while (mp_fields_next(&field))
        if (!layers_is_hidden(field.name))
            mp_write_str(listing_add(&names), field.name);
    listing_write(writer, "fields", &names);
}

static enum status write_bulk(struct list *list, const struct import *record)
{
    struct node *node = list->node;
    struct store_txn *txn = list->txn;
    const bool is_merge = record->action == BULK_MERGE;
    const uint64_t members = is_merge ? 1 : record->changed + record->removed;
    struct history_entry other;
    uint8_t keep[ID_SIZE];
    const bool linked = is_merge && record->undone_from == 0 &&
                        merge_removal(txn, record, &other) == OK &&
                        merges_kept(node, other.id, keep) == OK;
    struct bulk_offers offers = { .any_open = true };
    struct subject subject = { SLICE_NONE, SLICE_NONE };
    const char *state = "";
    enum status status;

    if ((status = imports_state(txn, record, &state)) != OK ||
        (members == 1 && (status = read_subject(list, record, &subject)) != OK) ||
        (record->action == BULK_TRANSFER && strcmp(state, "undone") != 0 &&
         (status = bulk_offers_count(node, record, &offers)) != OK))
        return status;
    struct mp_writer *writer = listing_add(&list->listing);
    const size_t map = mp_map_begin(writer);
    if (record->action == BULK_TRANSFER)
        mp_write_key_uint(writer, "accepted", offers.accepted);
    mp_write_key_uint(writer, "bulk", record->number);
    if (record->action == BULK_EDIT)
        write_field_names(writer, subject.fields);
    if (linked)
        value_write_key_uuid(writer, "keep", keep);
    mp_write_key_text(writer, "kind", bulk_action_name(record->action));
    value_write_key_text(writer, "member_name", subject.name);
    mp_write_key_uint(writer, "members", members);
    value_write_key_text(writer, "name", slice_of_text(record->file));
    if (linked)
        value_write_key_uuid(writer, "other", other.id);
    mp_write_key_text(writer, "state", state);
    value_write_key_time(writer, "time", record->time_s);
    mp_write_key_bool(writer, "undoable",
                      record->undone_from != BULK_UNDONE && offers.any_open);
    mp_write_key_text(writer, "who", record->who);
    mp_map_end(writer, map);
    return OK;
}

static enum status list_changes(struct list *list)
{
    struct import record;
    enum status status;

    while ((status = imports_bulk_before(list->node, list->page.before, &record)) == OK) {
        const bool listed = record.action != BULK_UNDO && record.first != 0;

        if (listed && is_full(list))
            return AGAIN;
        list->page.before = record.number;
        if (listed && (status = write_bulk(list, &record)) != OK)
            break;
    }
    return status;
}

static enum status list_member(void *context, const struct import_mark *mark)
{
    struct list *list = context;
    struct slice name = SLICE_NONE;
    const enum status status = is_full(list) ? AGAIN : name_of(list, mark->id, &name);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    struct mp_writer *writer = listing_add(&list->listing);

    mp_write_map(writer, 2);
    value_write_key_uuid(writer, "id", mark->id);
    value_write_key_text(writer, "name", name);
    return OK;
}

enum status control_bulk_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(list_done) struct list list = { .node = request->node };
    const bool of_one = ARGUMENT(request, bulk)->given;
    struct import record;
    enum status status;

    if ((status = newest_first_read(request, &list.page)) != OK ||
        (status = request_read(request, &list.txn)) != OK ||
        (of_one && (status = bulk_get(request, &record)) != OK))
        return status;
    listing_init(&list.listing);
    if (of_one)
        look_back_to(&list, &record);
    status = of_one ? imports_scan_marks(list.txn, &record, CONTROL_VISITS_MAX,
                                         &list.page.before, list_member, &list)
                    : list_changes(&list);
    if (status != AGAIN && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    if (!of_one)
        listing_write(writer, "changes", &list.listing);
    if (status == AGAIN)
        newest_first_write_cursor(writer, &list.page);
    mp_write_key_uint(writer, "days", history_undo_days(request->node));
    if (of_one)
        listing_write(writer, "members", &list.listing);
    mp_map_end(writer, map);
    return OK;
}
