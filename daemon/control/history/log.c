/* SPDX-License-Identifier: MPL-2.0 */
/* log.c - Handle "log": list each feed's changes in order, from the client's position.  The
 * client can also wait for new changes. */
#include "daemon/control/commands.h"
#include "daemon/control/history/tombstone.h"
#include "daemon/control/members/record.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/members/authors.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define STEPS_MAX 64 /* rows without a timestamp that a search by time skips */

struct log {
    struct request *request;
    struct node *node;
    struct store_txn *txn;
    struct mp_writer changes;
    uint32_t only;  /* NO_PEER: all feeds */
    uint64_t limit; /* per reply, or per feed with `newest` */
    bool newest;
    uint64_t count;
    uint64_t visits;
    bool more;
    bool given[ORIGINS_MAX];     /* the client sent its position in that feed */
    uint64_t after[ORIGINS_MAX]; /* position in each feed, advanced during the walk */
    struct record_view view;
    struct tombstone_finder finder;
};

static bool is_full(const struct log *log)
{
    return log->count >= (log->newest ? CONTROL_PAGE_ROWS_MAX : log->limit) ||
           log->visits >= CONTROL_VISITS_MAX || log->changes.size >= CONTROL_PAGE_SIZE;
}

/* --- one change --------------------------------------------------------------------------- */

static void write_change(struct log *log, const struct node_feed *feed,
                         const struct change *change, const struct tombstone_facts *facts)
{
    struct mp_writer *writer = &log->changes;
    const struct slice value = change->value[TIER_FEDERATION];
    const bool removal = value_is_removal(value);
    struct slice who = facts->who;
    const bool named = who.size != 0 || (feed->replica.own &&
                                         authors_find(log->node, log->txn, change->seq, &who));
    uint64_t updated = facts->time_s;

    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", feed->replica.feed.origin);
    mp_write_key_uint(writer, "epoch", feed->replica.feed.tier[TIER_FEDERATION].epoch);
    mp_write_text(writer, "fields");
    record_view_write_fields(&log->view, writer);
    value_write_key_uuid(writer, "id", change->id);
    if (facts->name.size != 0)
        value_write_key_text(writer, "name", facts->name);
    mp_write_key_text(writer, "op", removal ? "remove" : "put");
    if (facts->received)
        mp_write_key_bool(writer, "received", true);
    mp_write_key_uint(writer, "seq", change->seq);
    mp_write_text(writer, "time");
    if (updated != 0 || mp_map_get_uint(value, "updated", &updated))
        value_write_time(writer, updated);
    else
        mp_write_nil(writer);
    record_type_write(writer, change->type);
    if (named) {
        mp_write_text(writer, "who");
        mp_write_str(writer, who);
    }
    mp_map_end(writer, map);
    log->count++;
}

/* --- where to begin ----------------------------------------------------------------------- */

/* Get the first timestamp after seq, or UINT64_MAX if none of the next rows has one. */
static enum status time_after(struct log *log, uint32_t generation, uint64_t seq,
                              uint64_t *out_time)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change change;
    enum status status =
        store_cursor_open(log->txn, generation, TIERS_FEDERATION, seq, &cursor);

    *out_time = UINT64_MAX;
    for (int i = 0; i < STEPS_MAX && status == OK; i++) {
        status = store_cursor_next(&cursor, &change);
        if (status == OK && mp_map_get_uint(change.value[TIER_FEDERATION], "updated", out_time))
            return OK;
    }
    return status == NOT_FOUND ? OK : status;
}

/* Find where `since` begins by binary search.  Timestamps rise with sequence numbers as long as
 * the origin's clock does. */
static enum status seek_since(struct log *log, uint32_t generation, uint64_t since,
                              uint64_t last, uint64_t *out_after)
{
    uint64_t low = 0;
    uint64_t high = last;

    while (low < high) {
        const uint64_t middle = low + (high - low) / 2;
        uint64_t time;
        const enum status status = time_after(log, generation, middle, &time);

        if (status != OK)
            return status;
        if (time < since)
            low = middle + 1;
        else
            high = middle;
    }
    *out_after = low;
    return OK;
}

/* Find the sequence number that precedes the last `limit` rows, by doubling a window until it
 * holds that many.  If `since` is 0, only members count. */
static enum status seek_newest(struct log *log, uint32_t generation, uint64_t last,
                               uint64_t *out_after)
{
    const struct argument *since = ARGUMENT(log->request, since);
    uint64_t seqs[CONTROL_PAGE_ROWS_MAX]; /* a ring of the last `limit` */
    struct change change;

    for (uint64_t span = log->limit;; span *= 2) {
        CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
        const uint64_t after = span < last ? last - span : 0;
        enum status status =
            store_cursor_open(log->txn, generation, TIERS_FEDERATION, after, &cursor);
        uint64_t count = 0;

        while (status == OK && (status = store_cursor_next(&cursor, &change)) == OK)
            if (!since->given || since->number != 0 || change.type == RECORD_MEMBER)
                seqs[count++ % log->limit] = change.seq;
        *out_after = count > log->limit ? seqs[count % log->limit] - 1 : after;
        if (status != NOT_FOUND || count >= log->limit || after == 0)
            return status == NOT_FOUND ? OK : status;
    }
}

static enum status find_start(struct log *log, uint32_t index)
{
    const struct node_feed *feed = log->node->feeds->list[index];
    const uint32_t generation = feed->stored.tier[TIER_FEDERATION].generation;
    const uint64_t last = feed->replica.feed.tier[TIER_FEDERATION].seq;
    const struct argument *since = ARGUMENT(log->request, since);

    if (log->given[index] || last == 0)
        return OK;
    if (log->newest)
        return seek_newest(log, generation, last, &log->after[index]);
    if (since->given)
        return seek_since(log, generation, since->number, last, &log->after[index]);
    return OK;
}

/* --- one feed ----------------------------------------------------------------------------- */

/* A tombstone of unknown time is treated as being as recent as the change before it.
 * Other changes without a timestamp are sent only to a client that gave a position in that
 * feed. */
static bool recent_enough(const struct log *log, uint32_t index, const struct change *change,
                          uint64_t removed_s, bool *recent)
{
    const struct argument *since = ARGUMENT(log->request, since);
    const struct slice value = change->value[TIER_FEDERATION];
    uint64_t updated = removed_s;

    if (!since->given)
        return true;
    if (updated != 0 || mp_map_get_uint(value, "updated", &updated))
        *recent = updated >= since->number;
    else if (!value_is_removal(value))
        return log->given[index];
    return *recent;
}

static enum status take(struct log *log, uint32_t index, const struct change *change,
                        bool *recent)
{
    const struct node_feed *feed = log->node->feeds->list[index];
    struct tombstone_facts facts = { .time_s = 0 };
    enum status status = OK;

    if (value_is_removal(change->value[TIER_FEDERATION]))
        status = tombstone_find(&log->finder, feed, change, &facts);
    if (status != OK || !recent_enough(log, index, change, facts.time_s, recent))
        return status;
    status = record_view_init(&log->view, log->node, feed, log->txn, change, false);
    if (status == OK)
        write_change(log, feed, change, &facts);
    return status;
}

static enum status walk_feed(struct log *log, uint32_t index)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const struct node_feed *feed = log->node->feeds->list[index];
    const struct feed_mark *mark = &feed->replica.feed.tier[TIER_FEDERATION];
    struct change change;
    bool recent = true;
    enum status status;

    status = store_cursor_open(log->txn, feed->stored.tier[TIER_FEDERATION].generation,
                               TIERS_BOTH, log->after[index], &cursor);
    while (status == OK) {
        if (is_full(log)) {
            log->more = true;
            return OK;
        }
        if ((status = store_cursor_next(&cursor, &change)) != OK)
            break;
        log->visits++;
        log->after[index] = change.seq;
        if ((change.tiers & TIERS_FEDERATION) && change.type != RECORD_LOCAL_SETTINGS &&
            change.type != RECORD_REVOCATION)
            status = take(log, index, &change, &recent);
    }
    if (status == NOT_FOUND && log->after[index] < mark->seq)
        log->after[index] = mark->seq;
    return status == NOT_FOUND ? OK : status;
}

/* Add the latest version of one record, unless the client already has it. */
static enum status take_member(struct log *log, uint32_t index)
{
    const struct node_feed *feed = log->node->feeds->list[index];
    struct change change = { 0 };
    struct store_row row;
    bool recent = true;
    enum status status;

    status = store_get_row(log->txn, feed->stored.tier[TIER_FEDERATION].generation,
                           ARGUMENT(log->request, member)->id, &row);
    if (status == OK && (row.tiers & TIERS_FEDERATION) &&
        row.seq[TIER_FEDERATION] > log->after[index]) {
        change.type = row.type;
        change.tiers = row.tiers;
        change.seq = row.seq[TIER_FEDERATION];
        memcpy(change.id, row.id, ID_SIZE);
        memcpy(change.value, row.value, sizeof change.value);
        status = take(log, index, &change, &recent);
    }
    if (feed->replica.feed.tier[TIER_FEDERATION].seq > log->after[index])
        log->after[index] = feed->replica.feed.tier[TIER_FEDERATION].seq;
    return status == NOT_FOUND ? OK : status;
}

/* --- all feeds ---------------------------------------------------------------------------- */

static enum status read_after(struct log *log)
{
    const struct argument *after = ARGUMENT(log->request, after);
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    size_t count;

    if (!after->given)
        return OK;
    mp_reader_init(&reader, after->text);
    count = mp_read_map(&reader, ORIGINS_MAX);
    for (size_t i = 0; i < count; i++) {
        const struct slice name = mp_read_key(&reader, &last);
        const uint64_t seq = mp_read_uint(&reader, UINT64_MAX);
        char code[CODE_SIZE];
        uint32_t index;

        if (reader.status != OK)
            break;
        if (!slice_copy_text(name, code, sizeof code) ||
            (index = feeds_find(log->node, code)) == NO_PEER)
            continue;
        log->given[index] = true;
        log->after[index] = seq;
    }
    if (mp_reader_finish(&reader) != OK)
        return request_error(log->request, USAGE, "send the value from the previous reply",
                             "\"after\" must be a map from chapter codes to sequence numbers");
    return OK;
}

static bool is_wanted(const struct log *log, uint32_t index)
{
    return (log->only == NO_PEER || log->only == index) &&
           log->node->feeds->list[index]->stored.tier[TIER_FEDERATION].generation != 0;
}

/* Check whether any feed has advanced beyond the client's position. */
static bool has_news(const struct log *log)
{
    for (uint32_t i = 0; i < log->node->feeds->replica.feed_count; i++)
        if (is_wanted(log, i) &&
            log->node->feeds->list[i]->replica.feed.tier[TIER_FEDERATION].seq > log->after[i])
            return true;
    return false;
}

static enum status walk(struct log *log)
{
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(log->node, order);
    enum status status = OK;

    /* Find all starting points first.  The reply lists them even if the page ends early. */
    for (size_t i = 0; i < count && status == OK; i++)
        if (is_wanted(log, order[i]))
            status = find_start(log, order[i]);
    for (size_t i = 0; i < count && status == OK; i++)
        if (is_wanted(log, order[i]))
            status = ARGUMENT(log->request, member)->given ? take_member(log, order[i])
                                                           : walk_feed(log, order[i]);
    return status;
}

static void write_answer(const struct log *log, struct mp_writer *writer)
{
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(log->node, order);
    size_t wanted = 0;

    for (size_t i = 0; i < count; i++)
        wanted += is_wanted(log, order[i]);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "after");
    mp_write_map(writer, wanted);
    for (size_t i = 0; i < count; i++)
        if (is_wanted(log, order[i]))
            mp_write_key_uint(writer, log->node->feeds->list[order[i]]->replica.feed.origin,
                              log->after[order[i]]);
    mp_write_text(writer, "changes");
    mp_write_array(writer, log->count);
    mp_write_part(writer, &log->changes);
    mp_write_key_bool(writer, "more", log->more);
    mp_map_end(writer, map);
}

static void log_done(struct log *log)
{
    mp_writer_done(&log->changes);
}

enum status control_log(struct request *request, struct mp_writer *writer)
{
    CLEANUP(log_done)
    struct log log = { .request = request, .node = request->node };
    enum status status;

    if ((status = read_after(&log)) != OK ||
        (status = request_feed(request, ARGUMENT(request, chapter), &log.only)) != OK ||
        (status = request_limit(request, &log.limit)) != OK)
        return status;
    log.newest = ARGUMENT(request, newest)->flag;
    if (!has_news(&log) && request_keeps_waiting(request))
        return AGAIN;
    if ((status = request_read(request, &log.txn)) != OK)
        return status;
    log.finder = (struct tombstone_finder){ .node = log.node, .txn = log.txn };
    mp_writer_init_heap(&log.changes, CONTROL_SIZE_MAX);
    if ((status = walk(&log)) == AGAIN)
        return request_continue_later(request);
    if (status != OK)
        return request_store_error(request, status);
    if (log.changes.status != OK)
        return request_error(request, log.changes.status, "request less data at a time",
                             "the daemon could not build its reply: %s",
                             status_text(log.changes.status));
    write_answer(&log, writer);
    return OK;
}
