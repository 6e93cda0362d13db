/* SPDX-License-Identifier: MPL-2.0 */
/* status.c - Handle "status": report the state of this node, its feeds and its peers. */
#include "chapterd/version.h"
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/alarms.h"
#include "daemon/control/diagnosis/at_hq.h"
#include "daemon/control/diagnosis/backups.h"
#include "daemon/control/diagnosis/cause.h"
#include "daemon/control/diagnosis/fetch_report.h"
#include "daemon/control/diagnosis/held.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/losses.h"
#include "daemon/control/diagnosis/notices.h"
#include "daemon/control/diagnosis/sources.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/core/freshness.h"
#include "daemon/dissolution/moved.h"
#include "daemon/records/census.h"
#include "daemon/records/restored.h"
#include "daemon/sync/fetch_progress.h"
#include "daemon/sync/last_contact.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/log_queue.h"

#include <stdlib.h>
#include <string.h>

static bool is_wanted(const struct request *request, const char *code)
{
    const struct argument *chapter = ARGUMENT(request, chapter);

    return !chapter->given || strcmp(chapter->code, code) == 0;
}

/* --- this node ---------------------------------------------------------------------------- */

static bool is_quarantined(const struct node *node)
{
    const struct roster_node *place = roster_find(node, node->self->code);

    return node->signing->locked_out ||
           (place != NULL && place->entry.state != CHAPTER_ENROLLED);
}

static const char *node_state(const struct node *node)
{
    if (is_quarantined(node))
        return "quarantined";
    if (node->signing->recovering)
        return "recovering";
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (in_sync_is_catching_up(node, node->feeds->list[i], 0))
            return "catching-up";
    return in_sync_met_anybody(node) && links_any_up(node) ? "ok" : "alone";
}

/* Programs rely on the state "quarantined" for a suspended or revoked chapter. */
static const char *node_state_detail(const struct node *node)
{
    const struct roster_node *place = roster_find(node, node->self->code);

    if (place == NULL || place->entry.state == CHAPTER_ENROLLED)
        return node_state(node);
    return place->entry.state == CHAPTER_REVOKED ? "revoked" : "suspended";
}

/* Write the age of the oldest news on which the state "current" of another feed rests. */
static void write_heard(struct mp_writer *writer, const struct node *node)
{
    int64_t oldest_ms = -1;

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        const int64_t age_ms = turn_now(node) - freshness_heard_ms(&feed->replica);

        if (!feed->replica.own && age_ms > oldest_ms &&
            in_sync_state(node, feed) == STATE_CURRENT)
            oldest_ms = age_ms;
    }
    value_write_key_uint_if(writer, "heard_seconds", oldest_ms >= 0,
                            (uint64_t)oldest_ms / 1000);
}

static uint64_t federation_members(struct node *node)
{
    uint64_t members = 0;

    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (counted_as(node, i) == COUNTED_IN_TOTAL)
            members += census_members(node, node->feeds->list[i], MEMBER_ACTIVE) -
                       census_linked(node, node->feeds->list[i]);
    return members;
}

static void write_node(struct mp_writer *writer, struct node *node)
{
    const struct fetch_report fetches = fetch_report_of_all(node);
    const struct restored report = restored_get(node);

    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "at_hq");
    at_hq_write(writer, node);
    mp_write_text(writer, "backup");
    backups_write(node, writer);
    mp_write_key_text(writer, "chapter", node->self->code);
    mp_write_key_bool(writer, "erased_unknown",
                      report.forgotten && restored_is_recent(node, report.went_back_s));
    value_write_key_hex(writer, "federation", node->self->federation, HASH_SIZE);
    mp_write_key_text(writer, "federation_name", node->self->genesis.name);
    write_heard(writer, node);
    mp_write_text(writer, "held");
    held_write_status(node, writer);
    mp_write_key_text(writer, "name", roster_name_of(node, node->self->code));
    fetch_report_write(writer, node, &fetches);
    losses_write_doubts(node, writer);
    mp_write_key_text(writer, "role", node->self->is_hq ? "hq" : "chapter");
    mp_write_key_text(writer, "sandbox",
                      node->self->config.sandbox != NULL ? node->self->config.sandbox : "off");
    mp_write_key_text(writer, "state", node_state(node));
    mp_write_key_text(writer, "state_detail", node_state_detail(node));
    mp_write_key_uint(writer, "uptime_seconds",
                      (uint64_t)(turn_now(node) - node->self->started_ms) / 1000);
    mp_write_key_text(writer, "version", CHAPTERD_VERSION);
    mp_map_end(writer, map);
}

/* --- counters ----------------------------------------------------------------------------- */

struct counter {
    const char *name;
    uint64_t value;
};

static int compare_counters(const void *a, const void *b)
{
    return strcmp(((const struct counter *)a)->name, ((const struct counter *)b)->name);
}

static void write_counters(struct mp_writer *writer, const struct node *node)
{
    struct transport_counters traffic = { 0 };

    transport_counters(node->turn->transport, &traffic);
    node->turn->counters.log_lines_dropped = log_queue_dropped();
#define COUNTER_ROW(name, text) { #name, node->turn->counters.name },
#define TRAFFIC_ROW(name, text) { #name, traffic.name },
    struct counter rows[] = {
        COUNTER_TABLE(COUNTER_ROW) TRAFFIC_TABLE(TRAFFIC_ROW){
            "store_used_bytes", store_used_bytes(node->turn->store) },
    };
#undef COUNTER_ROW
#undef TRAFFIC_ROW
    const size_t count = COUNT_OF(rows);

    qsort(rows, count, sizeof rows[0], compare_counters);
    mp_write_map(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_key_uint(writer, rows[i].name, rows[i].value);
}

/* --- feeds -------------------------------------------------------------------------------- */

static const char *hold_reason(const struct node *node, const struct node_feed *feed)
{
    const struct roster_node *place = roster_find(node, feed->replica.feed.origin);

    if (feed->replica.feed.freeze == FREEZE_FORKED)
        return "forked";
    if (feed->replica.feed.freeze == FREEZE_DIVERGED)
        return "diverged";
    if (place != NULL && place->entry.state == CHAPTER_REVOKED)
        return "revoked";
    if (place != NULL && place->entry.state == CHAPTER_SUSPENDED)
        return "suspended";
    if (quota_is_exceeded(&feed->quota))
        return "over quota";
    if (feed->replica.tier[TIER_FEDERATION].damaged || feed->replica.tier[TIER_HQ].damaged)
        return "damaged";
    return NULL;
}

static void write_hash_or_empty(struct mp_writer *writer, const char *key, bool known,
                                const uint8_t hash[HASH_SIZE])
{
    mp_write_text(writer, key);
    if (known)
        value_write_hex(writer, hash, HASH_SIZE);
    else
        mp_write_text(writer, "");
}

static void write_feed(struct mp_writer *writer, struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];
    const struct fetch_report fetch = fetch_report_of_feed(node, index);
    const struct feed_mark *mine = feed->replica.feed.tier;
    const struct roster_node *place = roster_find(node, feed->replica.feed.origin);
    struct head head = { .seq = 0 };
    const bool known = feeds_head(feed, &head);
    const uint64_t records = known ? head.count[TIER_FEDERATION] : 0;
    const struct moved moved = moved_from(node, index);

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "active",
                      census_members(node, feed, MEMBER_ACTIVE) - moved.active);
    mp_write_key_bool(writer, "arriving", fetch_progress_is_arriving(node, index));
    in_sync_write_behind(writer, node, feed);
    mp_write_key_text(writer, "chapter", feed->replica.feed.origin);
    mp_write_key_bool(writer, "custody", place != NULL && place->entry.custody);
    write_hash_or_empty(writer, "digest", known, head.digest[TIER_FEDERATION]);
    value_write_key_time(writer, "dissolved", place != NULL ? place->entry.dissolved : 0);
    mp_write_key_uint(writer, "epoch", mine[TIER_FEDERATION].epoch);
    mp_write_key_uint(writer, "epoch_records", records);
    mp_write_key_uint(writer, "fetched_bytes", feed->fetched_bytes);
    write_hash_or_empty(writer, "head_hash", known, mine[TIER_FEDERATION].hash);
    value_write_key_time(writer, "head_time", last_contact_s(node, feed));
    value_write_key_string(writer, "hold_reason", hold_reason(node, feed));
    mp_write_key_uint(writer, "hq_seq", mine[TIER_HQ].seq);
    value_write_key_string(writer, "left_out", counted_as_name(counted_as(node, index)));
    mp_write_key_uint(writer, "linked", census_linked(node, feed));
    mp_write_key_uint(writer, "members", census_members(node, feed, MEMBER_NONE));
    if (moved.members != 0)
        mp_write_key_uint(writer, "moved", moved.members);
    mp_write_key_text(writer, "name", roster_name_of(node, feed->replica.feed.origin));
    fetch_report_write(writer, node, &fetch);
    mp_write_key_uint(writer, "refused", feed->refused);
    mp_write_key_uint(writer, "seq", mine[TIER_FEDERATION].seq);
    value_write_key_time(writer, "silent_since",
                         cause_is_silent(node, index) ? last_contact_or_wait_s(node, feed) : 0);
    sources_write(node, index, writer);
    mp_write_key_text(writer, "state", freshness_state_name(in_sync_state(node, feed)));
    mp_map_end(writer, map);
}

/* An empty feed outside the roster is what remains of a forged chapter (R4.24). */
static bool is_listed(const struct request *request, const struct node_feed *feed)
{
    return is_wanted(request, feed->stored.origin) &&
           (feed->replica.feed.tier[TIER_FEDERATION].seq != 0 ||
            roster_find(request->node, feed->stored.origin) != NULL);
}

static void write_feeds(struct mp_writer *writer, const struct request *request)
{
    const struct node *node = request->node;
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);
    size_t wanted = 0;

    for (size_t i = 0; i < count; i++)
        wanted += is_listed(request, node->feeds->list[order[i]]);
    mp_write_array(writer, wanted);
    for (size_t i = 0; i < count; i++)
        if (is_listed(request, node->feeds->list[order[i]]))
            write_feed(writer, request->node, order[i]);
}

/* --- peers -------------------------------------------------------------------------------- */

/* All connections to one peer, summarized as one row. */
struct peer_view {
    const struct replica_peer *peer;
    uint32_t index;
    const char *state;
    bool dialled;
    const char *address;
    int64_t last_seen_ms;
    transport_link link;
    bool has_link;
};

static void view_peer(const struct node *node, uint32_t index, struct peer_view *out)
{
    const uint32_t feed = feeds_find(node, node->feeds->peers[index]->code);
    bool up = false;
    bool denied = false;

    memset(out, 0, sizeof *out);
    out->peer = node->feeds->peers[index];
    out->index = index;
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (link->peer != index)
            continue;
        if (link->dialled) {
            if (!out->dialled || link->up) /* HQ may have two addresses */
                out->address = link->address;
            out->dialled = true;
            denied |= link->denied;
        }
        up |= !link->dialled || link->up;
        if (!out->has_link || link->last_seen_ms >= out->last_seen_ms) {
            out->has_link = true;
            out->link = link->handle;
            out->last_seen_ms = link->last_seen_ms;
        }
    }
    if (!out->has_link)
        out->last_seen_ms = node->links->contacts[index].seen_ms;
    if (out->last_seen_ms == 0 && feed != NO_PEER &&
        last_contact_s(node, node->feeds->list[feed]) != 0 &&
        freshness_heard_ms(&node->feeds->list[feed]->replica) == 0)
        out->last_seen_ms = turn_now(node) - in_sync_silence_ms(node, node->feeds->list[feed]);
    out->state = up && out->peer->up ? "up"
                 : denied            ? "denied"
                 : out->dialled      ? "connecting"
                                     : "down";
}

static void write_peer(struct mp_writer *writer, const struct node *node,
                       const struct peer_view *view)
{
    const uint64_t claimed = view->peer->claim[node->feeds->own][TIER_FEDERATION].seq;
    const uint64_t own = feeds_own(node)->replica.feed.tier[TIER_FEDERATION].seq;
    const bool up = strcmp(view->state, "up") == 0;
    char version[VERSION_TEXT_SIZE];

    const size_t map = mp_map_begin(writer);
    value_write_key_string(writer, "address", view->address);
    mp_write_key_text(writer, "chapter", view->peer->code);
    mp_write_key_bool(writer, "dialled", view->dialled);
    value_write_key_uint_if(writer, "last_seen_seconds", view->last_seen_ms != 0,
                            (uint64_t)(turn_now(node) - view->last_seen_ms) / 1000);
    value_write_key_uint_if(writer, "link", view->has_link, view->link);
    mp_write_key_uint(writer, "sent", up ? own : claimed);
    mp_write_key_bool(writer, "slow", progress_is_slow(node, view->index));
    mp_write_key_text(writer, "state", view->state);
    mp_write_key_uint(writer, "stored", claimed);
    mp_write_key_uint(writer, "verified", claimed);
    value_write_key_string(writer, "version",
                           value_version(node->links->contacts[view->index].software, version));
    mp_map_end(writer, map);
}

static int compare_views(const void *a, const void *b)
{
    return strcmp(((const struct peer_view *)a)->peer->code,
                  ((const struct peer_view *)b)->peer->code);
}

static enum status write_peers(struct mp_writer *writer, const struct request *request)
{
    const struct node *node = request->node;
    struct peer_view *views = calloc(ORIGINS_MAX, sizeof *views);
    size_t count = 0;

    if (views == NULL)
        return NO_MEMORY;
    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++)
        if (is_wanted(request, node->feeds->peers[i]->code) &&
            !roster_is_dissolved(node, node->feeds->peers[i]->code))
            view_peer(node, i, &views[count++]);
    qsort(views, count, sizeof *views, compare_views);
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        write_peer(writer, node, &views[i]);
    free(views);
    return OK;
}

enum status control_status(struct request *request, struct mp_writer *writer)
{
    uint32_t only;
    enum status status;

    if ((status = request_feed(request, ARGUMENT(request, chapter), &only)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "alarms");
    if ((status = alarms_write(request, writer)) != OK)
        return status;
    mp_write_text(writer, "counters");
    write_counters(writer, request->node);
    mp_write_text(writer, "feeds");
    write_feeds(writer, request);
    mp_write_key_uint(writer, "members", federation_members(request->node));
    mp_write_text(writer, "node");
    write_node(writer, request->node);
    if ((status = notices_write(request->node, writer)) != OK)
        return status;
    mp_write_text(writer, "peers");
    status = write_peers(writer, request);
    mp_map_end(writer, map);
    return status;
}
