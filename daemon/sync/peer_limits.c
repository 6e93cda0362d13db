/* SPDX-License-Identifier: MPL-2.0 */
/* peer_limits.c - Define and enforce the rate limits for each peer.
 *
 * Nodes that follow the protocol stay far below these limits. Excess messages are dropped, and
 * a peer that keeps sending malformed ones is disconnected for a while. All links of a peer
 * share its limits, because opening a new link is easy. */
#include "daemon/sync/peer_limits.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* A link normally carries at most one hello and its reply every 2 s. An origin sends at most
 * one new heartbeat every 500 ms. */
static const struct rate_limit hellos = { 16, 4 };

static const struct rate_limit beats = { 16, 4 };

/* Each hello may be followed by a few of these for each feed. */
static const struct rate_limit proofs = { 1024, 64 };

/* Honest peers also send some, signed with keys that are not yet in this node's roster. */
static const struct rate_limit unproven = { 256, 64 };

static const struct rate_limit malformed = { 32, 1 };

/* One token is refilled per second. Evidence that is not forwarded comes again with the next
 * hello. */
#define RELAY_COST 10

static const struct rate_limit relays = { 4 * RELAY_COST, 1 };

/* One token is refilled per second. A chapter needs a new roster entry only after an
 * incident. */
#define ENTRY_COST 30

static const struct rate_limit entries = { 16 * ENTRY_COST, 1 };

#define PAUSE_MS 60000

static bool within(struct node *node, bool is_within)
{
    node->turn->counters.messages_too_many += !is_within;
    return is_within;
}

bool peer_limits_allow_beat(struct node *node, struct node_feed *feed)
{
    return within(node, rate_has(&feed->beats, &beats, turn_now(node)));
}

void peer_limits_note_beat(struct node *node, struct node_feed *feed)
{
    rate_charge(&feed->beats, &beats, 1, turn_now(node));
}

bool peer_limits_allow_hello(struct node *node, uint32_t peer)
{
    return within(
        node, rate_take(&node->peer_limits->peers[peer].hellos, &hellos, 1, turn_now(node)));
}

bool peer_limits_allow_proof(struct node *node, uint32_t peer)
{
    return within(
        node, rate_take(&node->peer_limits->peers[peer].proofs, &proofs, 1, turn_now(node)));
}

bool peer_limits_allow_signature(struct node *node, uint32_t peer)
{
    return within(
        node, rate_has(&node->peer_limits->peers[peer].unproven, &unproven, turn_now(node)));
}

void peer_limits_note_bad_signature(struct node *node, uint32_t peer)
{
    rate_charge(&node->peer_limits->peers[peer].unproven, &unproven, 1, turn_now(node));
}

bool peer_limits_allow_entry(struct node *node, uint32_t peer)
{
    return within(node, rate_take(&node->peer_limits->peers[peer].entries, &entries, ENTRY_COST,
                                  turn_now(node)));
}

bool peer_limits_allow_relay(struct node *node, uint32_t peer)
{
    return rate_take(&node->peer_limits->peers[peer].relays, &relays, RELAY_COST,
                     turn_now(node));
}

static void cut(struct node *node, uint32_t peer, const char *reason)
{
    log_event(LOG_WARNING,
              "event=peer_cut peer=%s reason=%s pause_s=%d remedy=\"Contact the peer's "
              "operator. To block the peer, run this at HQ: chapterctl chapters suspend %s\"",
              node->feeds->peers[peer]->code, reason, PAUSE_MS / 1000,
              node->feeds->peers[peer]->code);
    links_drop_incoming(node, peer);
}

void peer_limits_note_malformed(struct node *node, uint32_t peer, const uint8_t key[KEY_SIZE])
{
    struct rate *rate = &node->peer_limits->peers[peer].malformed;

    if (rate_take(rate, &malformed, 1, turn_now(node)))
        return;
    transport_cut(node->turn->transport, key, PAUSE_MS);
    memset(rate, 0, sizeof *rate);
    cut(node, peer, "nonsense");
}

void peer_limits_note_flood(struct node *node, const uint8_t key[KEY_SIZE])
{
    const struct roster_node *place = roster_find_key(node, key);
    const uint32_t peer = place != NULL ? feeds_find_peer(node, place->entry.code) : NO_PEER;

    if (peer != NO_PEER) /* otherwise there is no link to drop */
        cut(node, peer, "subscriptions");
}
