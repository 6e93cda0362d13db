/* SPDX-License-Identifier: MPL-2.0 */
/* horizon_age.c - Keep two past sequence numbers of each feed.
 *
 * In meta, "reached.ORIGIN" is [epoch, old seq, recent seq, days until that is old]. */
#include "daemon/records/horizon_age.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>

/* A change becomes old after one or two periods, and so before its tombstone expires. Only
 * days on which the node runs count, so a jump of the clock makes nothing old. */

struct reached {
    uint64_t epoch;
    uint64_t old_seq;
    uint64_t recent_seq;
    uint64_t days_left;
};

static const char *key_of(const char *origin, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_HORIZON_AGE "%s", origin);
    return out;
}

/* Return zeros if nothing is known of that epoch. */
static struct reached get(struct store_txn *txn, const char *origin, uint64_t epoch)
{
    const struct reached nothing = { .epoch = epoch };
    char key[META_NAME_SIZE];
    struct mp_reader reader;
    struct reached reached;
    struct slice value;

    if (store_get_meta(txn, key_of(origin, key), &value) != OK)
        return nothing;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 4);
    reached.epoch = mp_read_uint(&reader, EPOCH_MAX);
    reached.old_seq = mp_read_uint(&reader, SEQ_MAX);
    reached.recent_seq = mp_read_uint(&reader, SEQ_MAX);
    reached.days_left = mp_read_uint(&reader, HORIZON_AGE_DAYS);
    return mp_reader_finish(&reader) == OK && reached.epoch == epoch ? reached : nothing;
}

static enum status put(struct store_txn *txn, const char *origin, const struct reached *reached)
{
    char key[META_NAME_SIZE];
    uint8_t bytes[64];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 4);
    mp_write_uint(&writer, reached->epoch);
    mp_write_uint(&writer, reached->old_seq);
    mp_write_uint(&writer, reached->recent_seq);
    mp_write_uint(&writer, reached->days_left);
    return store_put_meta(txn, key_of(origin, key), mp_writer_bytes(&writer));
}

enum status horizon_age_mark_day(struct node *node)
{
    enum status status = OK;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && status == OK; feed++) {
        const char *origin = node->feeds->list[feed]->replica.feed.origin;
        const struct feed_mark *mark = feeds_mark(node, feed, TIER_FEDERATION);
        struct reached reached = get(&node->turn->txn, origin, mark->epoch);

        if (reached.days_left > 1)
            reached.days_left--;
        else
            reached = (struct reached){ .epoch = mark->epoch,
                                        .old_seq = reached.recent_seq,
                                        .recent_seq = mark->seq,
                                        .days_left = HORIZON_AGE_DAYS };
        status = put(&node->turn->txn, origin, &reached);
    }
    return status;
}

bool horizon_age_is_old(struct store_txn *txn, const char *origin, uint64_t epoch,
                        uint64_t horizon)
{
    return horizon <= get(txn, origin, epoch).old_seq;
}
