/* SPDX-License-Identifier: MPL-2.0 */
/* wait.c - Handle "wait": reply once this node is in sync with every chapter that is online. */
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/cause.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/request.h"
#include "daemon/sync/fetch_progress.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define LOOK_AGAIN_MS 1000 /* a fetch can get stuck without any message */

/* What still keeps this node from being in sync. */
struct outlook {
    bool in_sync;
    uint32_t away[ORIGINS_MAX]; /* feeds of silent chapters, sorted by code */
    size_t away_count;
    int64_t next_ms; /* when a timeout could next change the result */
};

/* No heartbeat comes from a chapter that is revoked or not in the roster. */
static bool sends_beats(const struct node *node, const struct node_feed *feed)
{
    const struct roster_node *place = roster_find(node, feed->replica.feed.origin);

    return feed->replica.own || strcmp(feed->replica.feed.origin, "hq") == 0 ||
           (place != NULL && place->entry.state != CHAPTER_REVOKED);
}

/* A feed is up to date if it is current, as in "counts", and no known change of any tier is
 * missing.  Up to `lag` missing changes are tolerated. */
static bool is_reached(const struct node *node, const struct node_feed *feed, uint64_t lag)
{
    const enum feed_state state = in_sync_state(node, feed);

    return in_sync_is(node, feed, lag) &&
           (state == STATE_CURRENT || (lag != 0 && state == STATE_BEHIND));
}

/* A peer can deliver the changes of a chapter that is silent itself.  After the roster has
 * named a feed or its end, the peers need time to say what they have. */
static bool may_arrive(const struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];

    return feed->replica.pull[TIER_FEDERATION].active ||
           fetch_progress_is_arriving(node, index) ||
           (replica_lacks(&feed->replica, TIER_FEDERATION) &&
            cause_who_has_more(node, index) != NULL) ||
           (links_any_up(node) && turn_now(node) < feed->named_ms + BEAT_QUIET_MS);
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

        if (only != NO_PEER && only != order[i])
            continue;
        const bool lacks = in_sync_is_catching_up(node, feed, lag);

        if (lacks && may_arrive(node, order[i])) {
            out->in_sync = false;
            if (turn_now(node) + LOOK_AGAIN_MS < out->next_ms)
                out->next_ms = turn_now(node) + LOOK_AGAIN_MS;
        } else if (!sends_beats(node, feed)) {
            if (lacks)
                out->away[out->away_count++] = order[i];
        } else if (!feed->replica.own && turn_now(node) >= silent_ms) {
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

    /* An unknown chapter may be about to appear in HQ's roster, so wait for HQ's feed. */
    look(request, status == OK ? only : feeds_find(request->node, "hq"), &outlook);
    if (outlook.in_sync || turn_now(request->node) >= end_ms) {
        if (status == OK)
            write_outlook(request, &outlook, writer);
        return status;
    }
    request->due_ms = outlook.next_ms < end_ms ? outlook.next_ms : end_ms;
    return AGAIN;
}
