/* SPDX-License-Identifier: MPL-2.0 */
/* wait.c - wait: answered once this node is in step with all who can be heard. */
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/request.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* What stands between this node and being in step. */
struct outlook {
    bool in_sync;
    uint32_t away[ORIGINS_MAX]; /* feeds of those that are silent, by code */
    size_t away_count;
    int64_t next_ms; /* when silence alone may change it */
};

/* A feed without a place among the chapters holds nobody up. */
static bool counts_here(const struct node *node, const struct node_feed *feed)
{
    const struct roster_node *place = roster_find(node, feed->replica.feed.origin);

    return feed->replica.own || strcmp(feed->replica.feed.origin, "hq") == 0 ||
           (place != NULL && place->entry.state != CHAPTER_REVOKED);
}

/* As `counts` has it, and no change that is known of is missing, of any tier; but for lag. */
static bool is_reached(const struct node *node, const struct node_feed *feed, uint64_t lag)
{
    const enum feed_state state = in_sync_state(node, feed);

    return in_sync_is(node, feed, lag) &&
           (state == STATE_CURRENT || (lag != 0 && state == STATE_BEHIND));
}

static void look(const struct request *request, uint32_t only, struct outlook *out)
{
    const struct node *node = request->node;
    const uint64_t lag = ARGUMENT(request, lag)->number;
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);

    out->in_sync = in_sync_met_anybody(node) && links_any_up(node);
    out->away_count = 0;
    out->next_ms = INT64_MAX;
    for (size_t i = 0; i < count; i++) {
        const struct node_feed *feed = node->feeds->list[order[i]];
        const int64_t silent_ms = in_sync_heard_ms(node, feed) + BEAT_QUIET_MS;

        if ((only != NO_PEER && only != order[i]) || !counts_here(node, feed))
            continue;
        if (!feed->replica.own && turn_now(node) >= silent_ms) {
            out->away[out->away_count++] = order[i];
        } else if (!is_reached(node, feed, lag)) {
            out->in_sync = false;
            if (!feed->replica.own && silent_ms < out->next_ms)
                out->next_ms = silent_ms;
        }
    }
}

static void write_outlook(const struct request *request, const struct outlook *outlook,
                          struct mp_writer *writer)
{
    const struct node *node = request->node;

    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "away");
    mp_write_array(writer, outlook->away_count);
    for (size_t i = 0; i < outlook->away_count; i++)
        mp_write_text(writer, node->feeds->list[outlook->away[i]]->replica.feed.origin);
    mp_write_key_bool(writer, "in_step", outlook->in_sync);
    mp_write_key_uint(writer, "seconds",
                      (uint64_t)(turn_now(node) - request->arrived_ms) / 1000);
    mp_map_end(writer, map);
}

enum status control_wait_in_step(struct request *request, struct mp_writer *writer)
{
    const uint64_t timeout = ARGUMENT(request, timeout_ms)->number;
    const int64_t end_ms =
        request->arrived_ms +
        (int64_t)(timeout < CONTROL_TIME_MAX_MS ? timeout : CONTROL_TIME_MAX_MS);
    struct outlook outlook;
    uint32_t only;
    enum status status = request_feed(request, ARGUMENT(request, chapter), &only);

    /* HQ's roster may be about to tell of that chapter. */
    look(request, status == OK ? only : feeds_find(request->node, "hq"), &outlook);
    if (outlook.in_sync || turn_now(request->node) >= end_ms) {
        if (status == OK)
            write_outlook(request, &outlook, writer);
        return status;
    }
    request->due_ms = outlook.next_ms < end_ms ? outlook.next_ms : end_ms;
    return AGAIN;
}
