/* SPDX-License-Identifier: MPL-2.0 */
/* evidence.c - Store and forward the proof of forks, and act on single heads that peers send.
 *
 * A single head can show that this node is an old copy, or that a retired key was used. */
#include "daemon/sync/evidence.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

static enum status find_head(struct node *node, const struct node_feed *feed,
                             const uint8_t hash[HASH_SIZE], struct signed_head *out_head)
{
    struct signed_head heads[HEADS_KEPT];
    struct store_txn *txn = turn_read(node);
    size_t count = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    status = store_list_heads(txn, feed->stored.origin, heads, HEADS_KEPT, &count);
    if (status != OK)
        return status;
    for (size_t i = 0; i < count; i++) {
        struct head head;

        if (head_read(signed_head_bytes(&heads[i]), &head) == OK &&
            memcmp(head.hash, hash, HASH_SIZE) == 0) {
            *out_head = heads[i];
            return OK;
        }
    }
    return NOT_FOUND;
}

static void flood_evidence(struct node *node, const char *origin, struct slice a,
                           struct slice b)
{
    struct mp_writer *writer = turn_writer(node);

    if (BUG(FORK_NOT_TOLD))
        return;
    wire_write_evidence(writer, a, b);
    links_flood(node, origin, mp_writer_bytes(writer));
}

/* R14.2: Freeze the feed, because two valid heads of one origin and epoch conflict. A head of a
 * later epoch ends a freeze (R14.6), also if that head has arrived first. */
static void freeze(struct node *node, uint32_t index, struct slice a, struct slice b,
                   uint64_t epoch)
{
    struct node_feed *feed = node->feeds->list[index];
    enum status status;

    if (epoch < feeds_mark(node, index, TIER_FEDERATION)->epoch || turn_write(node) == NULL)
        return;
    status = store_put_evidence(&node->turn->txn, feed->stored.origin, a, b);
    if (status == EXISTS)
        status = OK;
    if (status == OK && feed->replica.feed.freeze == FREEZE_NONE) {
        feed->replica.feed.freeze = FREEZE_FORKED;
        feed->replica.feed.freeze_epoch = epoch;
        feed->stored.hold = FEED_FORKED;
        feed->stored.hold_epoch = epoch;
        status = store_put_feed(&node->turn->txn, &feed->stored);
        node->turn->counters.forks++;
        log_event(
            LOG_ERROR, "event=fork feed=%s epoch=%llu remedy=\"%s\"", feed->stored.origin,
            (unsigned long long)epoch,
            strcmp(feed->stored.origin, "hq") == 0
                ? "Two daemons are signing with HQ's keys. Stop one of them, then recover HQ "
                  "with the recovery key. Until then, the last valid list of chapters stays in "
                  "force."
                : "Two daemons are running with this chapter's keys. Stop one of them and do "
                  "not start it again. HQ then lets the other one resume automatically.");
        flood_evidence(node, feed->stored.origin, a, b);
    }
    (void)turn_check(node, status);
}

void evidence_on_fork(struct node *node, uint32_t index, struct slice envelope,
                      const struct feed_mark *other)
{
    struct signed_head mine;

    if (find_head(node, node->feeds->list[index], other->hash, &mine) == OK)
        freeze(node, index, signed_head_bytes(&mine), envelope, other->epoch);
}

static void pass_to_origin(struct node *node, uint32_t peer, const char *origin,
                           struct slice message)
{
    const struct link *link = links_to_chapter(node, origin);

    if (link != NULL && link->peer != peer && peer_limits_allow_relay(node, peer))
        turn_send(node, link->handle, message);
}

/* R14.9: HQ skipped over that head with a delta, so only the origin can tell whether the head
 * is part of its history. */
static bool must_be_asked_about(const struct node *node, const struct feed *feed,
                                const struct head *head)
{
    const struct feed_mark *mark = &feed->tier[TIER_FEDERATION];

    return node->self->is_hq && !feed_remembers(feed, head) &&
           feed_compare(head->epoch, head->seq, mark->epoch, mark->seq) < 0;
}

/* R14.4 */
static void on_single_head(struct node *node, uint32_t peer, struct slice message,
                           struct slice envelope, const struct head *head, uint32_t index)
{
    struct node_feed *feed = node->feeds->list[index];
    const struct feed_mark *other;
    struct feed_term term;

    roster_term_of(node, head->origin, &term);
    if (head->epoch != term.epoch)
        return;
    if ((other = feed_conflict(&feed->replica.feed, head)) != NULL)
        evidence_on_fork(node, index, envelope, other);
    else if (feed->replica.own)
        signing_note_proof(node, head->epoch, head->seq);
    else if (must_be_asked_about(node, &feed->replica.feed, head))
        pass_to_origin(node, peer, head->origin, message);
    else
        feeds_tell(node, &(struct replica_input){ .kind = INPUT_CLAIM,
                                                  .peer = peer,
                                                  .feed = index,
                                                  .tiers = TIERS_FEDERATION,
                                                  .epoch = head->epoch,
                                                  .seq = head->seq });
}

void evidence_note_begun_before(struct node *node, struct slice envelope)
{
    struct feed_term term;
    struct head head;
    uint32_t index;

    if (!node->self->is_hq || envelope.size == 0 || head_read(envelope, &head) != OK ||
        (index = feeds_find(node, head.origin)) == NO_PEER)
        return;
    roster_term_of(node, head.origin, &term);
    if (head.epoch == term.epoch && head.instance != term.instance)
        node->feeds->list[index]->begun_before = true;
}

/* Handle a head that no current key verifies. Its origin examines it (R14.10), and HQ forwards
 * it to the origin (R14.9). */
static void on_unproven(struct node *node, uint32_t peer, const struct wire_evidence *evidence,
                        struct slice message)
{
    const struct roster_node *place;
    struct head head;
    struct head other;

    if (head_read(evidence->head[0], &head) != OK ||
        memcmp(head.federation, node->self->federation, HASH_SIZE) != 0 ||
        (place = roster_find(node, head.origin)) == NULL || head.epoch != place->entry.epoch)
        return;
    if (strcmp(head.origin, node->self->code) == 0) {
        if (peer_limits_allow_signature(node, peer) &&
            !signing_on_former_heads(node, evidence->head[0], evidence->head[1]))
            peer_limits_note_bad_signature(node, peer);
        return;
    }
    evidence_note_begun_before(node, evidence->head[0]);
    evidence_note_begun_before(node, evidence->head[1]);
    if (!node->self->is_hq)
        return;
    if (place->entry.former_seq != 0 && place->entry.former_epoch == head.epoch)
        pass_to_origin(node, peer, head.origin, message);
    /* R21.13: restores may have lost the key of one of the fork's heads. */
    else if (head_read(evidence->head[1], &other) == OK && heads_conflict(&head, &other))
        node->feeds->list[feeds_find(node, head.origin)]->begun_before = true;
}

/* R14.3 */
void evidence_on_message(struct node *node, struct link *link, struct slice message)
{
    struct wire_evidence evidence;
    struct head heads[2];
    uint32_t index;
    uint32_t other = NO_PEER;
    struct feed_term term;

    if (wire_read_evidence(message, &evidence) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (!roster_read_head(node, evidence.head[0], &heads[0], &index) ||
        (evidence.head[1].size != 0 &&
         !roster_read_head(node, evidence.head[1], &heads[1], &other))) {
        on_unproven(node, link->peer, &evidence, message);
        return;
    }
    if (evidence.head[1].size == 0) {
        on_single_head(node, link->peer, message, evidence.head[0], &heads[0], index);
        return;
    }
    if (other != index || !(heads_conflict(&heads[0], &heads[1]) || BUG(EVIDENCE_NOT_CHECKED)))
        return;
    roster_term_of(node, heads[0].origin, &term);
    if (heads[0].epoch == term.epoch &&
        node->feeds->list[index]->replica.feed.freeze == FREEZE_NONE)
        freeze(node, index, evidence.head[0], evidence.head[1], heads[0].epoch);
}

static void send_head(struct node *node, const struct link *link,
                      const struct signed_head *head)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_evidence(writer, signed_head_bytes(head), SLICE_NONE);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

void evidence_show_head(struct node *node, const struct link *link, uint32_t index,
                        const struct feed_mark *mark)
{
    struct signed_head mine;

    if (find_head(node, node->feeds->list[index], mark->hash, &mine) == OK)
        send_head(node, link, &mine);
}

static bool find_evidence(struct store_txn *txn, const struct node_feed *feed,
                          struct signed_head out_pair[2])
{
    struct signed_head pairs[EVIDENCE_MAX][2];
    struct head head;
    size_t count = 0;

    if (store_list_evidence(txn, feed->stored.origin, pairs, EVIDENCE_MAX, &count) != OK)
        return false;
    /* Search from the newest pair. Older ones belong to epochs that HQ has closed. */
    while (count > 0)
        if (head_read(signed_head_bytes(&pairs[--count][0]), &head) == OK &&
            head.epoch == feed->replica.feed.freeze_epoch) {
            memcpy(out_pair, pairs[count], sizeof pairs[count]);
            return true;
        }
    return false;
}

/* Check whether this node is stuck at its head of a feed, and cannot tell why. Either no key
 * verifies the head any more, or undamaged rows do not lead to the origin's later heads. */
static bool stands_alone(const struct node *node, const struct node_feed *feed)
{
    const struct roster_node *place = roster_find(node, feed->stored.origin);
    const struct feed_mark *mark = &feed->replica.feed.tier[TIER_FEDERATION];

    if (place == NULL || feed->replica.own || mark->seq == 0)
        return false;
    if (feed->replica.feed.freeze == FREEZE_DIVERGED)
        return true;
    return place->entry.former_seq != 0 && mark->epoch == place->entry.former_epoch &&
           !roster_signed(node, feed->stored.origin, mark->epoch, mark->seq,
                          signed_head_bytes(&feed->stored.tier[TIER_FEDERATION].head),
                          head_verify);
}

void evidence_show_lone_heads(struct node *node, const struct link *link)
{
    const char *code = node->feeds->peers[link->peer]->code;

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        struct signed_head pair[2];
        struct store_txn *txn;

        if ((strcmp(code, "hq") != 0 && strcmp(code, feed->stored.origin) != 0) ||
            !stands_alone(node, feed))
            continue;
        send_head(node, link, &feed->stored.tier[TIER_FEDERATION].head);
        /* The origin may share this node's history, and have lost the other one. */
        if (feed->replica.feed.freeze == FREEZE_DIVERGED && (txn = turn_read(node)) != NULL &&
            find_evidence(txn, feed, pair))
            send_head(node, link, &pair[1]);
    }
}

void evidence_on_divergence(struct node *node, uint32_t index, struct slice envelope)
{
    const struct store_feed *feed = &node->feeds->list[index]->stored;
    const enum status status =
        store_put_evidence(&node->turn->txn, feed->origin,
                           signed_head_bytes(&feed->tier[TIER_FEDERATION].head), envelope);
    const struct link *link = links_to_chapter(node, feed->origin);

    if (status != EXISTS && turn_check(node, status) != OK)
        return;
    if (link != NULL || (link = links_to_chapter(node, "hq")) != NULL)
        evidence_show_lone_heads(node, link);
}

void evidence_show(struct node *node, const struct link *link)
{
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        struct signed_head pair[2];
        struct store_txn *txn;
        struct mp_writer *writer;

        if (feed->replica.feed.freeze != FREEZE_FORKED || BUG(FORK_NOT_TOLD) ||
            (txn = turn_read(node)) == NULL || !find_evidence(txn, feed, pair))
            continue;
        writer = turn_writer(node);
        wire_write_evidence(writer, signed_head_bytes(&pair[0]), signed_head_bytes(&pair[1]));
        turn_send(node, link->handle, mp_writer_bytes(writer));
    }
}
