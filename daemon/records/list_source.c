/* SPDX-License-Identifier: MPL-2.0 */
/* list_source.c - Store the source in the meta table, so that it is part of every backup:
 *
 *   "source" -> [location, every, set, tried, begun, read, stop, undone, options, notes] */
#include "daemon/records/list_source.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define ELEMENTS 10
#define EARLY_S (LIST_EVERY_MIN_S / 2) /* so that a run does not just miss its timer */
#define RETRY_S 1800
#define RUN_MAX_S 900
#define LATE_S 3600

static const uint8_t empty_map[] = { 0x80 };

static void copy_map(struct list_map *map, struct slice bytes)
{
    ASSERT(bytes.size <= sizeof map->bytes);
    map->size = bytes.size;
    if (bytes.size != 0)
        memcpy(map->bytes, bytes.data, bytes.size);
}

void list_message_set(struct list_message *message, struct slice bytes)
{
    ASSERT(bytes.size <= sizeof message->bytes);
    memset(message->bytes, 0, message->size);
    message->size = bytes.size;
    if (bytes.size != 0)
        memcpy(message->bytes, bytes.data, bytes.size);
}

void list_source_forget(struct node *node)
{
    list_message_set(&node->list_exchange->report, SLICE_NONE);
    list_message_set(&node->list_exchange->reply, SLICE_NONE);
}

enum status list_source_load(struct node *node, struct store_txn *txn)
{
    struct list_source *source = node->list_source;
    struct mp_reader reader;
    struct slice value;
    const enum status status = store_get_meta(txn, META_SOURCE, &value);

    source->every_s = 0;
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, ELEMENTS);
    mp_read_text(&reader, source->location, sizeof source->location);
    source->every_s = mp_read_uint(&reader, LIST_EVERY_MAX_S);
    source->set_s = mp_read_uint(&reader, INT64_MAX);
    source->tried_s = mp_read_uint(&reader, INT64_MAX);
    source->begun_s = mp_read_uint(&reader, INT64_MAX);
    source->read_s = mp_read_uint(&reader, INT64_MAX);
    if (!source_stop_find(mp_read_str(&reader, SIZE_MAX), &source->stop))
        source->stop = STOP_FAILED; /* a reason of a later version */
    source->undone = mp_read_bool(&reader);
    copy_map(&source->options, mp_read_raw(&reader, LIST_MAP_SIZE_MAX));
    copy_map(&source->notes, mp_read_raw(&reader, LIST_MAP_SIZE_MAX));
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

static enum status save(struct node *node)
{
    const struct list_source *source = node->list_source;
    struct store_txn *txn = turn_write(node);
    uint8_t bytes[sizeof *source + 64];
    struct mp_writer writer;

    if (txn == NULL)
        return node->turn->error;
    if (source->every_s == 0)
        return turn_check(node, store_delete_meta(txn, META_SOURCE));
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, ELEMENTS);
    mp_write_text(&writer, source->location);
    mp_write_uint(&writer, source->every_s);
    mp_write_uint(&writer, source->set_s);
    mp_write_uint(&writer, source->tried_s);
    mp_write_uint(&writer, source->begun_s);
    mp_write_uint(&writer, source->read_s);
    mp_write_text(&writer, source_stop_words(source->stop)->name);
    mp_write_bool(&writer, source->undone);
    mp_write_raw(&writer, slice_of(source->options.bytes, source->options.size));
    mp_write_raw(&writer, slice_of(source->notes.bytes, source->notes.size));
    ASSERT(writer.status == OK);
    return turn_check(node, store_put_meta(txn, META_SOURCE, mp_writer_bytes(&writer)));
}

enum status list_source_set(struct node *node, struct slice location, uint64_t every_s,
                            struct slice options)
{
    struct list_source *source = node->list_source;

    ASSERT(location.size < sizeof source->location);
    if (source->every_s == 0 || !slice_is_text(location, source->location)) {
        *source = (struct list_source){ .set_s = today_stamp_s(node) };
        memcpy(source->location, location.data, location.size);
        copy_map(&source->notes, slice_of(empty_map, sizeof empty_map));
    }
    list_source_forget(node);
    source->every_s = every_s;
    source->tried_s = 0;
    copy_map(&source->options, options);
    return save(node);
}

enum status list_source_remove(struct node *node)
{
    memset(node->list_source, 0, sizeof *node->list_source);
    list_source_forget(node);
    return save(node);
}

enum status list_source_begin(struct node *node, struct slice notes, bool settles_undo)
{
    struct list_source *source = node->list_source;

    if (source->begun_s == 0)
        source->begun_s = today_stamp_s(node);
    if (settles_undo)
        source->undone = false;
    copy_map(&source->notes, notes);
    return save(node);
}

enum status list_source_end(struct node *node, struct slice notes, enum source_stop stop)
{
    struct list_source *source = node->list_source;

    source->begun_s = 0;
    source->tried_s = today_stamp_s(node);
    source->stop = stop;
    if (stop == STOP_NONE)
        source->read_s = source->tried_s;
    if (stop == STOP_NONE && restored_trust_list(node) != OK)
        return node->turn->error;
    copy_map(&source->notes, notes);
    return save(node);
}

enum status list_source_note_undo(struct node *node)
{
    if (node->list_source->every_s == 0)
        return OK;
    node->list_source->undone = true;
    return save(node);
}

/* A start in the future comes from a wrong clock, and must not put off a run or an alarm. */
static bool has_passed(struct node *node, uint64_t start_s, uint64_t span_s)
{
    const uint64_t now_s = today_stamp_s(node);

    return now_s >= start_s + span_s || start_s > now_s + LATE_S;
}

bool list_source_is_due(struct node *node)
{
    const struct list_source *source = node->list_source;
    const bool retries = source->stop != STOP_NONE && source->every_s > RETRY_S;

    return source->begun_s != 0 || source->stop == STOP_UNFINISHED ||
           node->list_exchange->waiting ||
           has_passed(node, source->tried_s, (retries ? RETRY_S : source->every_s) - EARLY_S);
}

enum source_stop list_source_stop(struct node *node)
{
    const struct list_source *source = node->list_source;

    if (source->begun_s != 0 && has_passed(node, source->begun_s, RUN_MAX_S))
        return STOP_UNFINISHED;
    return source->stop == STOP_NONE && source->undone ? STOP_UNDONE : source->stop;
}

uint64_t list_source_count(const struct node *node, const char *name)
{
    const struct list_map *notes = &node->list_source->notes;
    uint64_t count = 0;

    if (node->list_source->every_s != 0)
        (void)mp_map_get_uint(slice_of(notes->bytes, notes->size), name, &count);
    return count;
}

bool list_source_lacks_members(const struct node *node)
{
    return list_source_count(node, "missing") > list_source_count(node, "missing_accepted");
}

bool list_source_is_overdue(struct node *node, uint64_t read_s, uint64_t every_s)
{
    return has_passed(node, read_s, every_s + LATE_S);
}

uint64_t list_source_age_s(struct node *node, uint64_t time_s)
{
    const uint64_t now_s = today_stamp_s(node);

    return now_s > time_s ? now_s - time_s : 0;
}

static enum list_state state_of(struct node *node)
{
    const struct list_source *source = node->list_source;

    if (source->every_s == 0)
        return LIST_NONE;
    if (list_source_stop(node) != STOP_NONE)
        return LIST_STOPPED;
    if (source->read_s == 0)
        return has_passed(node, source->set_s, LATE_S) ? LIST_OVERDUE : LIST_WAITING;
    if (list_source_is_overdue(node, source->read_s, source->every_s))
        return LIST_OVERDUE;
    return list_source_count(node, "rejected") != 0 ||
                   list_source_count(node, "questions") != 0 || list_source_lacks_members(node)
               ? LIST_INCOMPLETE
               : LIST_FRESH;
}

struct list_report list_source_report(struct node *node)
{
    return (struct list_report){ state_of(node), node->list_source->every_s,
                                 node->list_source->read_s };
}
