/* SPDX-License-Identifier: MPL-2.0 */
/* epochs.c - Answer a recovering chapter's request for a new epoch.
 *
 * HQ closes the current epoch at the head that it holds and opens the next, unless another
 * daemon with the same keys is running.  The rules are in core/epoch.h. */
#include "daemon/hq/epochs.h"
#include "daemon/own/write.h"
#include "daemon/sync/evidence.h"
#include "daemon/sync/hello.h"
#include "daemon/sync/patience.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define PROBE_MS 3000 /* a running node answers a hello within this time, on a fast link */
#define PROBE_VALID_MS (PROBE_MS + PATIENCE_EXTRA_MS_MAX + 7000)

/* R21.7: check whether another node with the requester's key is running.  A node that is itself
 * asking for an epoch does not count, because it signs nothing. */
static enum epoch_others others_of(struct node *node, const struct link *asker,
                                   uint64_t instance)
{
    const int64_t now = turn_now(node);
    int64_t *probed_at_ms = &node->grants->probed_at_ms[asker->peer];
    const bool probing = *probed_at_ms != 0 && now < *probed_at_ms + PROBE_VALID_MS;
    int64_t wait_ms = 0; /* for the slowest of the other links; 0 if there is none */

    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (link == asker || link->peer != asker->peer ||
            (link->asks_as != 0 && link->asks_as != instance))
            continue;
        if (probing && link->last_seen_ms >= *probed_at_ms) {
            *probed_at_ms = 0; /* it may be gone when the requester asks again */
            return OTHERS_ALIVE;
        }
        const int64_t link_ms = patience_ms(node, link, PROBE_MS);

        wait_ms = link_ms > wait_ms ? link_ms : wait_ms;
        if (!probing)
            hello_send(node, link);
    }
    if (wait_ms == 0 || (probing && now >= *probed_at_ms + wait_ms))
        return OTHERS_NONE;
    if (!probing)
        *probed_at_ms = now;
    return OTHERS_UNKNOWN;
}

bool epochs_is_moving(const struct node *node, const char *code)
{
    const uint32_t index = feeds_find(node, code);

    return index != NO_PEER && node->feeds->list[index]->building;
}

/* R21.9: name the head of HQ's copy of tier hq.  That copy may be the only one, and the key
 * that signed its head may no longer be in the roster.  HQ verified the head when it accepted
 * it, so only a head that has since turned out to be past the end of its key is left out. */
static void name_tier_hq(const struct node *node, uint32_t index, struct roster_entry *entry)
{
    const struct feed_mark *held = feeds_mark(node, index, TIER_HQ);
    const uint8_t *former_key = roster_find(node, entry->code)->entry.former_key;
    struct slice envelope;

    memset(entry->closed_hq_hash, 0, HASH_SIZE);
    if (held->seq == 0 || memcmp(held->hash, entry->closed_hash, HASH_SIZE) == 0)
        return;
    envelope = signed_head_bytes(&node->feeds->list[index]->stored.tier[TIER_HQ].head);
    if (head_verify(envelope, former_key) != OK ||
        roster_signed(node, entry->code, held->epoch, held->seq, envelope, head_verify))
        memcpy(entry->closed_hq_hash, held->hash, HASH_SIZE);
}

/* R21.9 */
void epochs_close(const struct node *node, struct roster_entry *entry, uint64_t instance)
{
    const uint32_t index = feeds_find(node, entry->code);
    const struct feed_mark *held = feeds_mark(node, index, TIER_FEDERATION);

    /* R21.10: keep this epoch's former key, because offers from the epoch may be signed with
     * it. */
    if (entry->former_epoch != entry->epoch) {
        memset(entry->former_key, 0, KEY_SIZE);
        entry->former_epoch = entry->former_seq = 0;
    } else if (entry->former_seq == 0) {
        entry->former_epoch = 0;
    }
    if (held->epoch > entry->epoch) /* a restored HQ may have forgotten epochs that it opened */
        entry->epoch = held->epoch;
    entry->epoch = epoch_to_open(entry->epoch, feeds_own_mark(node)->epoch);
    entry->instance = instance;
    entry->closed_seq = held->seq;
    memcpy(entry->closed_hash, held->hash, HASH_SIZE);
    name_tier_hq(node, index, entry);
}

/* Return true if the head of HQ's copy is lost.  A damaged copy is not served, and a frozen one
 * cannot be repaired. */
static bool cannot_be_mended(const struct node *node, const char *code)
{
    const struct replica_feed *feed = &node->feeds->list[feeds_find(node, code)]->replica;

    return feed->tier[TIER_FEDERATION].damaged && feed->feed.freeze != FREEZE_NONE;
}

/* R21.9.  A turn closes one epoch at most. */
static enum epoch_answer close_epoch(struct node *node, const struct roster_entry *old,
                                     uint64_t instance, const struct head *head)
{
    struct roster_entry entry = *old;
    const char *error;
    const char *remedy;

    if (epochs_is_moving(node, old->code) || node->grants->closing_turn == node->turn->number ||
        signing_ready(node, &error, &remedy) != OK ||
        !peer_limits_allow_entry(node, feeds_find_peer(node, old->code)))
        return EPOCH_LATER;
    node->grants->closing_turn = node->turn->number;
    /* A restored HQ may have forgotten epochs that it opened. */
    if (head != NULL && head->epoch > entry.epoch &&
        head->epoch - entry.epoch <= EPOCH_LEAP_MAX)
        entry.epoch = head->epoch;
    epochs_close(node, &entry, instance);
    /* If HQ holds nothing that it could serve, close the feed at the requester's head. */
    if (head != NULL && ((entry.closed_seq == 0 && head->epoch < entry.epoch) ||
                         (head->epoch == old->epoch && cannot_be_mended(node, old->code)))) {
        entry.closed_seq = head->seq;
        memcpy(entry.closed_hash, head->hash, HASH_SIZE);
    }
    if (write_entry(node, &entry) != OK)
        return EPOCH_LATER;
    log_event(LOG_NOTICE, "event=epoch_opened chapter=%s epoch=%llu closed_seq=%llu",
              entry.code, (unsigned long long)entry.epoch,
              (unsigned long long)entry.closed_seq);
    return EPOCH_GRANTED;
}

/* R21.8: check that the head belongs to the requester's own feed and has a valid signature. */
static bool head_is_good(struct node *node, const char *code, struct slice envelope,
                         struct head *out_head)
{
    if (head_read(envelope, out_head) != OK ||
        memcmp(out_head->federation, node->self->federation, HASH_SIZE) != 0 ||
        strcmp(out_head->origin, code) != 0)
        return false;
    return roster_head_proven(node, envelope, out_head);
}

/* R21.7 */
static enum epoch_answer judge(struct node *node, const struct link *link,
                               const struct wire_epoch_request *wire, const struct head *head)
{
    const struct roster_node *place = roster_find(node, node->feeds->peers[link->peer]->code);
    const uint32_t index = feeds_find(node, place->entry.code);
    struct feed *feed = &node->feeds->list[index]->replica.feed;
    const struct feed_mark *other;
    struct epoch_request request = { .instance = wire->instance };
    struct feed_term term;
    enum epoch_answer answer;

    roster_term_of(node, place->entry.code, &term);
    if (wire->instance == term.instance)
        return EPOCH_GRANTED;
    if (head != NULL && head->epoch == term.epoch && head->instance == term.instance &&
        (other = feed_conflict(feed, head)) != NULL)
        evidence_on_fork(node, index, wire->head, other);
    if (head != NULL) {
        request.head_epoch = head->epoch;
        request.head_seq = head->seq;
        request.head_hash = head->hash;
    }
    request.others = others_of(node, link, term.instance);
    answer = epoch_answer(&request, &term, feed);
    if (answer == EPOCH_GRANTED)
        answer = close_epoch(node, &place->entry, wire->instance, head);
    if (answer == EPOCH_WAITS_FOR_HEAD && head != NULL)
        feeds_tell(node, &(struct replica_input){ .kind = INPUT_CLAIM,
                                                  .peer = link->peer,
                                                  .feed = index,
                                                  .tiers = TIERS_BOTH,
                                                  .epoch = head->epoch,
                                                  .seq = head->seq });
    return answer;
}

void epochs_on_request(struct node *node, struct link *link, struct slice message)
{
    struct wire_epoch_request request;
    struct wire_epoch_reply reply;
    struct mp_writer *writer;
    struct head head;
    const char *code = node->feeds->peers[link->peer]->code;

    if (!node->self->is_hq || feeds_find(node, code) == NO_PEER)
        return;
    if (wire_read_epoch_request(message, &request) != OK ||
        (request.head.size != 0 && !head_is_good(node, code, request.head, &head))) {
        node->turn->counters.messages_malformed++;
        return;
    }
    link->asks_as = request.instance;
    reply.instance = request.instance;
    reply.answer = judge(node, link, &request, request.head.size != 0 ? &head : NULL);
    writer = turn_writer(node);
    wire_write_epoch_reply(writer, &reply);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}
