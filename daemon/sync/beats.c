/* SPDX-License-Identifier: MPL-2.0 */
/* beats.c - Sign and send this node's heartbeats, and verify and forward those of other
 * nodes. */
#include "daemon/sync/beats.h"
#include "daemon/core/freshness.h"
#include "daemon/records/day_start.h"
#include "daemon/sync/broadcast_tree.h"
#include "daemon/sync/evidence.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/sync/quiet.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

#define ANSWER_HQ_AFTER_MS 5000 /* R15.9: minimum interval before answering HQ's heartbeat */
#define OWN_BEAT_SPACING_MS 1000
/* A published heartbeat states no age, so only one as young as this is published. */
#define PUBLISHED_AGE_MS_MAX 5000
#define NEWS_AFTER_MS 250 /* lets feeds that become current together share a summary */
#define EPOCH_SHIFT 32    /* the epoch's position in `boot` */
#define STARTS_MAX (UINT64_C(1) << 31)

/* --- this node's heartbeats --------------------------------------------------------------- */

/* R15.3: Publish a heartbeat. Chapters choose by their subscriptions what they get from each
 * other. At HQ they subscribe to every origin, so HQ has to choose for them. */
static void publish(struct node *node, const char *origin, struct slice message, bool to_all)
{
    if (!node->self->is_hq)
        turn_publish(node, origin, message);
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (!link->greeted || !(node->self->is_hq || link->one_port))
            continue;
        if (to_all || quiet_peer_needs_beats(link))
            turn_send(node, link->handle, message);
    }
}

/* Check whether this node's heartbeat goes over the link as a message of its own. */
static bool needs_own_beat(const struct node *node, const struct link *link)
{
    if (!link->greeted || quiet_is_round_link(node, link))
        return false;
    /* A peer that has not lost HQ subscribes to nothing, but passes the heartbeat on to HQ. */
    return link->dialled ? node->quiet->hq_lost || quiet_peer_needs_beats(link)
                         : node->quiet->hq_lost && !quiet_peer_needs_beats(link);
}

static void spread_own(struct node *node, struct slice envelope)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_beat(writer, envelope);
    /* R15.14: While this chapter hears HQ, those that have lost HQ request its heartbeat. */
    if (!node->self->is_hq && !(node->quiet->hears_hq && node->quiet->is_polled))
        publish(node, node->self->code, mp_writer_bytes(writer), false);
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (needs_own_beat(node, link))
            turn_send(node, link->handle, mp_writer_bytes(writer));
        link->beat_due = false;
    }
    node->beats->greet_at_ms = 0;
}

/* Include the epoch, because copies of a directory have the same count of starts but begin
 * different epochs. */
static uint64_t boot_of(uint64_t epoch, uint64_t starts)
{
    return (epoch << EPOCH_SHIFT) + starts;
}

/* R15.1, R23.5 */
static bool may_beat(struct node *node)
{
    if (feeds_own_mark(node)->seq == 0 || !node->self->boot_counted ||
        node->signing->recovering || feeds_own(node)->replica.feed.freeze != FREEZE_NONE)
        return false;
    return !day_start_is_due(node) || !day_start_vouches(node) || BUG(BEAT_BEFORE_OPENING);
}

/* Sign a heartbeat into beats->newest. At HQ it begins a round, unless it is a greeting. */
static struct beat sign_own(struct node *node, bool greeting)
{
    const struct feed_mark *mark = feeds_own_mark(node);
    struct beat beat = { .epoch = mark->epoch, .seq = mark->seq };

    memcpy(beat.federation, node->self->federation, HASH_SIZE);
    memcpy(beat.origin, node->self->code, CODE_SIZE);
    memcpy(beat.head_hash, mark->hash, HASH_SIZE);
    beat.boot = boot_of(mark->epoch, node->self->boot);
    beat.counter = ++node->beats->counter;
    if (node->self->is_hq)
        freshness_note_hq(&node->feeds->hq_beats, beat.boot, beat.counter, turn_now(node));
    if (node->self->is_hq && !greeting) {
        node->beats->hq_seen_boot = beat.boot;
        node->beats->hq_seen_counter = beat.counter;
    }
    beat.hq_boot = BUG(NO_ECHO) ? 0 : node->beats->hq_seen_boot;
    beat.hq_counter = BUG(NO_ECHO) ? 0 : node->beats->hq_seen_counter;
    beat_sign(&beat, &node->self->identity.sign, &node->beats->newest);
    return beat;
}

void beats_send_own(struct node *node)
{
    struct node_feed *own = feeds_own(node);
    const int64_t now = turn_now(node);
    const bool has_beat = may_beat(node);

    node->pending_work->beat_at_ms = quiet_next_beat_ms(node);
    /* Do not wait for a whole interval of an outage to try again. */
    if (!has_beat && node->pending_work->beat_at_ms > now + 2 * BEAT_INTERVAL_MS)
        node->pending_work->beat_at_ms = now + BEAT_INTERVAL_MS;
    node->pending_work->last_beat_ms = now;
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!quiet_is_round_link(node, link))
            continue;
        link->summary.due = true; /* a sign of life, even without a heartbeat */
        link->summary.with_beat = has_beat;
    }
    if (!has_beat)
        return;
    own->replica.beat = sign_own(node, false);
    own->beat = node->beats->newest;
    own->replica.beat_at_ms = now;
    spread_own(node, slice_of(own->beat.bytes, own->beat.size));
}

/* R15.9 */
void beats_greet(struct node *node, struct link *link)
{
    const int64_t soonest = node->beats->greeted_ms + OWN_BEAT_SPACING_MS;

    link->beat_due = true;
    if (BUG(HELLO_BEGINS_ROUND))
        pending_work_beat(node, OWN_BEAT_SPACING_MS);
    else
        node->beats->greet_at_ms = soonest > turn_now(node) ? soonest : turn_now(node);
}

/* Sign a new heartbeat, because the round's would seem newer than it is (R15.8, R23.7). */
void beats_send_greeting(struct node *node)
{
    const struct replica_feed *own = &feeds_own(node)->replica;

    node->beats->greet_at_ms = 0;
    node->beats->greeted_ms = turn_now(node);
    if (!may_beat(node))
        return;
    if (own->beat.boot == 0 || turn_now(node) - own->beat_at_ms > BEAT_INTERVAL_MS) {
        pending_work_beat(node, 0); /* there is no recent round that a greeting could name */
        return;
    }
    (void)sign_own(node, true);
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!link->beat_due || !link->greeted)
            continue;
        link->beat_due = false;
        link->summary.due = true;
        link->summary.with_beat = true;
    }
}

/* --- other nodes' heartbeats -------------------------------------------------------------- */

/* R15.9: A greeting names the round before it. Only one chapter may have seen it, and could
 * hold it back. It therefore counts only if it comes from HQ, and is not passed on. */
static bool is_greeting(const struct beat *beat)
{
    return strcmp(beat->origin, "hq") == 0 && beat->hq_boot != 0 &&
           (beat->hq_boot != beat->boot || beat->hq_counter != beat->counter);
}

/* R15.2: Compare the epoch first, because a restored directory has counted fewer starts. */
static bool beat_is_newer(const struct beat *beat, const struct beat *than)
{
    if (beat->epoch != than->epoch)
        return beat->epoch > than->epoch;
    return beat->boot != than->boot ? beat->boot > than->boot : beat->counter > than->counter;
}

/* R15.6: Handle a heartbeat of this node's feed that this node did not send. Either the
 * directory was rolled back, or a copy of it ran. Raise the count of starts, because peers
 * accept only heartbeats that are newer than that one. */
static void outnumber_other_copy(struct node *node, const struct beat *beat)
{
    const uint64_t starts = beat->boot - boot_of(beat->epoch, 0);

    if (starts >= STARTS_MAX || turn_write(node) == NULL ||
        turn_check(node, store_put_meta_uint(&node->turn->txn, META_BOOT, starts + 1)) != OK)
        return;
    node->self->boot = starts + 1;
    log_event(LOG_WARNING,
              "event=beats_set_back boot=%llu remedy=\"No action is needed if this machine was "
              "rolled back to an earlier state. Otherwise, make sure that no other daemon is "
              "running with the same keys.\"",
              (unsigned long long)node->self->boot);
    pending_work_beat(node, OWN_BEAT_SPACING_MS);
}

static void note_own_beat(struct node *node, const struct beat *beat)
{
    const struct feed_mark *mine = feeds_own_mark(node);

    if (feed_compare(beat->epoch, beat->seq, mine->epoch, mine->seq) > 0)
        signing_note_proof(node, beat->epoch, beat->seq);
    else
        outnumber_other_copy(node, beat);
}

/* Check whether a heartbeat of this node's feed names a head that this node lacks, or was not
 * sent by this node. */
static bool is_news_of_me(const struct node *node, const struct beat *beat)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    const struct beat last = { .epoch = mine->epoch,
                               .boot = boot_of(mine->epoch, node->self->boot),
                               .counter = node->beats->counter };

    if (feed_compare(beat->epoch, beat->seq, mine->epoch, mine->seq) <= 0)
        return beat_is_newer(beat, &last);
    /* Every hello repeats that heartbeat, but it needs to be verified only once. */
    return feed_compare(beat->epoch, beat->seq, node->signing->proven_epoch,
                        node->signing->proven_seq) > 0;
}

/* R15.9 */
static void note_hq_beat(struct node *node, const struct beat *beat, int64_t at_ms)
{
    const bool restarted = beat->boot != node->beats->hq_seen_boot;

    node->beats->hq_seen_boot = beat->boot;
    node->beats->hq_seen_counter = beat->counter;
    if (is_greeting(beat))
        freshness_note_hq(&node->feeds->hq_beats, beat->hq_boot, beat->hq_counter,
                          at_ms - BEAT_INTERVAL_MS);
    else
        freshness_note_hq(&node->feeds->hq_beats, beat->boot, beat->counter, at_ms);
    pending_work_beat(node, restarted ? OWN_BEAT_SPACING_MS : ANSWER_HQ_AFTER_MS);
}

/* A forged heartbeat is charged to the peer that delivered it, not to the origin. */
static bool check_signature(struct node *node, uint32_t peer, struct node_feed *feed,
                            const struct beat *beat, struct slice envelope)
{
    if (!peer_limits_allow_beat(node, feed) || !peer_limits_allow_signature(node, peer))
        return false;
    node->turn->counters.signatures_checked++;
    if (!roster_signed(node, beat->origin, beat->epoch, beat->seq, envelope, beat_verify) &&
        !BUG(BEAT_NOT_VERIFIED)) {
        feed->refused++;
        peer_limits_note_bad_signature(node, peer);
        return false;
    }
    peer_limits_note_beat(node, feed);
    return true;
}

static void keep(struct node_feed *feed, uint32_t peer, const struct beat *beat,
                 struct slice envelope, int64_t at_ms)
{
    freshness_note_beat(&feed->replica, beat, at_ms);
    feed->beat_peer = peer;
    memcpy(feed->beat.bytes, envelope.data, envelope.size);
    feed->beat.size = (uint16_t)envelope.size;
}

/* --- deferred heartbeats (R15.10) --------------------------------------------------------- */

/* Check whether the heartbeat says only that its origin is still alive at the head that this
 * node has. */
static bool only_repeats(const struct node_feed *feed, const struct beat *beat)
{
    const struct beat *held = &feed->replica.beat;
    const struct feed_mark *mark = &feed->replica.feed.tier[TIER_FEDERATION];

    return feed->beat.size != 0 && beat->boot == held->boot && beat->counter > held->counter &&
           beat->epoch == held->epoch && beat->seq == held->seq && beat->epoch == mark->epoch &&
           beat->seq == mark->seq && memcmp(beat->head_hash, mark->hash, HASH_SIZE) == 0 &&
           memcmp(beat->federation, held->federation, HASH_SIZE) == 0;
}

/* Defer the signature check until the heartbeat is needed. Every node would otherwise verify
 * two signatures per chapter per minute, mostly in vain. Defer only heartbeats from HQ's link,
 * because a forged one would displace a valid one. */
static bool let_wait(struct node *node, const struct link *link, uint32_t index,
                     const struct beat *beat, struct slice envelope)
{
    struct waiting_beat *waiting = &node->beats->waiting[index];

    if (!links_is_to_hq(node, link) || index == node->feeds->own ||
        strcmp(beat->origin, "hq") == 0 || envelope.size > SIGNED_BEAT_SIZE_MAX ||
        !only_repeats(node->feeds->list[index], beat) ||
        (waiting->envelope.size != 0 && beat->counter <= waiting->counter) ||
        links_have_subscriber(node, beat->origin))
        return false;
    memcpy(waiting->envelope.bytes, envelope.data, envelope.size);
    waiting->envelope.size = (uint16_t)envelope.size;
    waiting->counter = beat->counter;
    waiting->at_ms = turn_now(node);
    broadcast_tree_note_beat(node, link, index, waiting->at_ms);
    return true;
}

void beats_take_waiting(struct node *node, uint32_t index)
{
    struct waiting_beat *waiting = &node->beats->waiting[index];
    const struct slice envelope = slice_of(waiting->envelope.bytes, waiting->envelope.size);
    struct node_feed *feed = node->feeds->list[index];
    struct beat beat;
    uint32_t hq;

    if (envelope.size == 0)
        return;
    waiting->envelope.size = 0;
    hq = feeds_find_peer(node, "hq");
    if (beat_read(envelope, &beat) == OK && check_signature(node, hq, feed, &beat, envelope))
        keep(feed, hq, &beat, envelope, waiting->at_ms);
    else
        broadcast_tree_graft(node, index);
}

void beats_take_all_waiting(struct node *node)
{
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        beats_take_waiting(node, i);
}

/* --- heartbeats that are verified at once ------------------------------------------------- */

bool beats_is_ahead(const struct node_feed *feed)
{
    const struct replica_claim named = { feed->replica.beat.epoch, feed->replica.beat.seq };

    return replica_claim_newer(&named, &feed->replica.feed.tier[TIER_FEDERATION]);
}

struct slice beats_newest(struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];

    beats_take_waiting(node, index);
    if (feed->beat.size == 0 || is_greeting(&feed->replica.beat))
        return SLICE_NONE;
    return slice_of(feed->beat.bytes, feed->beat.size);
}

struct slice beats_recent(struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];
    const struct slice envelope = beats_newest(node, index);

    return turn_now(node) - feed->replica.beat_at_ms < BEAT_FRESH_MS || beats_is_ahead(feed)
               ? envelope
               : SLICE_NONE;
}

/* Check whether the feed stays current until the next round. */
static bool lasts_a_round(const struct node *node, const struct node_feed *feed)
{
    bool proven;

    return freshness_left_ms(&feed->replica, &node->feeds->hq_beats, node->self->is_hq,
                             turn_now(node), &proven) > BEAT_INTERVAL_MS + ANSWER_HQ_AFTER_MS;
}

/* Keep a verified heartbeat of another node, and pass it on. */
static void accept_beat(struct node *node, uint32_t peer, uint32_t index,
                        const struct beat *beat, struct slice envelope, int64_t at_ms)
{
    struct node_feed *feed = node->feeds->list[index];
    const bool repeats =
        beat->epoch == feed->replica.beat.epoch && beat->seq == feed->replica.beat.seq;
    const bool was_fading = !lasts_a_round(node, feed);
    const int64_t age_ms = turn_now(node) - at_ms;
    struct mp_writer *writer;

    keep(feed, peer, beat, envelope, at_ms);
    feed->replica.beat_arrived_ms = turn_now(node);
    if (node->self->is_hq && was_fading && lasts_a_round(node, feed)) {
        node->pending_work->freshness_changed = true;
        pending_work_vector(node, NEWS_AFTER_MS);
    }
    if (!repeats || beats_is_ahead(feed))
        feeds_tell(node, &(struct replica_input){ .kind = INPUT_HEARD,
                                                  .feed = index,
                                                  .tiers = TIERS_FEDERATION,
                                                  .epoch = beat->epoch,
                                                  .seq = beat->seq });
    if (strcmp(beat->origin, "hq") == 0)
        note_hq_beat(node, beat, at_ms);
    if (is_greeting(beat) || BUG(BEAT_NOT_FLOODED))
        return;
    writer = turn_writer(node);
    wire_write_beat(writer, envelope);
    /* A summary cannot prove that a head exists which even HQ lacks. */
    const bool proves_head = !repeats && beats_is_ahead(feed);

    /* R15.3: Chapters that poll get the other heartbeats when they need them. */
    if (node->self->is_hq || strcmp(beat->origin, "hq") == 0 ||
        ((proves_head || was_fading) && age_ms < PUBLISHED_AGE_MS_MAX))
        publish(node, beat->origin, mp_writer_bytes(writer), proves_head);
}

/* R15.2 */
static void check_beat(struct node *node, uint32_t peer, const struct beat *beat,
                       struct slice envelope, int64_t at_ms)
{
    const uint32_t index = feeds_find(node, beat->origin);
    struct node_feed *feed;
    struct feed_term term;

    if (index == NO_PEER || envelope.size > SIGNED_BEAT_SIZE_MAX ||
        memcmp(beat->federation, node->self->federation, HASH_SIZE) != 0)
        return;
    beats_take_waiting(node, index);
    feed = node->feeds->list[index];
    if (is_greeting(beat) && !feed->replica.own && peer != feeds_find_peer(node, "hq"))
        return;
    roster_term_of(node, beat->origin, &term);
    if (feed_leaps(&feed->replica.feed.tier[TIER_FEDERATION], &term, beat->seq) ||
        feed_epoch_leaps(&feed->replica.feed.tier[TIER_FEDERATION], &term, beat->epoch))
        return;
    if (!(feed->replica.own ? is_news_of_me(node, beat)
                            : beat_is_newer(beat, &feed->replica.beat)))
        return;
    if (!check_signature(node, peer, feed, beat, envelope))
        return;
    if (feed->replica.own)
        note_own_beat(node, beat);
    else
        accept_beat(node, peer, index, beat, envelope, at_ms);
}

/* R15.15: The heartbeat's age is unknown, so backdate it to count for at most 90 s, even in an
 * outage. */
void beats_note(struct node *node, uint32_t peer, const struct beat *beat,
                struct slice envelope)
{
    const bool may_last =
        !node->self->is_hq && !node->quiet->hears_hq && strcmp(beat->origin, "hq") != 0;
    const int64_t age_ms =
        may_last ? freshness_outage_window_ms(node->feeds->replica.feed_count) - BEAT_FRESH_MS
                 : 0;

    check_beat(node, peer, beat, envelope, turn_now(node) - age_ms);
}

void beats_show(struct node *node, const struct link *link, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct mp_writer *writer;

    if (feed->beat.size == 0)
        return;
    writer = turn_writer(node);
    wire_write_beat(writer, slice_of(feed->beat.bytes, feed->beat.size));
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

/* R15.5: If the origin itself sends an older heartbeat than the one held here, send it the
 * newer one. The origin has lost that heartbeat, and perhaps also the head that it names. */
static void show_newer(struct node *node, const struct link *link, uint32_t index,
                       const struct beat *beat)
{
    const struct replica_feed *feed = &node->feeds->list[index]->replica;

    if (!feed->own && strcmp(node->feeds->peers[link->peer]->code, beat->origin) == 0 &&
        beat_is_newer(&feed->beat, beat))
        beats_show(node, link, index);
}

/* R11.1: An origin does not subscribe to its own topic, and two daemons may be running as that
 * origin. */
static void show_on_other_links(struct node *node, const struct link *link, uint32_t index)
{
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *other = &node->links->list[i];

        if (other != link && other->peer == link->peer && other->greeted)
            beats_show(node, other, index);
    }
}

static bool is_newest(const struct node_feed *feed, struct slice envelope)
{
    return slice_equal(envelope, slice_of(feed->beat.bytes, feed->beat.size));
}

/* R15.15: One relay must not make a feed stale by overstating the age, so a repeated heartbeat
 * may correct it. It is never fresher than when it first arrived. */
static void correct_age(struct replica_feed *feed, int64_t at_ms)
{
    if (at_ms > feed->beat_arrived_ms)
        at_ms = feed->beat_arrived_ms;
    if (at_ms > feed->beat_at_ms)
        feed->beat_at_ms = at_ms;
}

bool beats_take_polled(struct node *node, uint32_t peer, struct slice envelope, int64_t at_ms)
{
    struct beat beat;
    uint32_t index;

    if (beat_read(envelope, &beat) != OK) {
        node->turn->counters.messages_malformed++;
        return false;
    }
    if ((index = feeds_find(node, beat.origin)) == NO_PEER)
        return false;
    if (is_newest(node->feeds->list[index], envelope)) {
        correct_age(&node->feeds->list[index]->replica, at_ms);
        return false;
    }
    check_beat(node, peer, &beat, envelope, at_ms);
    return is_newest(node->feeds->list[index], envelope);
}

/* R15.13: The other chapters learn of a chapter that has lost HQ through HQ's summary. */
static void show_hq(struct node *node, const struct link *link, uint32_t index)
{
    const struct link *hq = node->quiet->hears_hq ? links_to_hq(node) : NULL;

    if (hq != NULL && hq != link &&
        (quiet_peer_needs_beats(link) || !node->broadcast_tree->of[index].pruned))
        beats_show(node, hq, index);
}

void beats_take(struct node *node, struct link *link, struct slice envelope, int64_t at_ms)
{
    struct beat beat;
    const struct feed_mark *other;
    uint32_t index;

    if (beat_read(envelope, &beat) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    index = feeds_find(node, beat.origin);
    if (index == NO_PEER || let_wait(node, link, index, &beat, envelope))
        return;
    check_beat(node, link->peer, &beat, envelope, at_ms);
    show_newer(node, link, index, &beat);
    if (is_newest(node->feeds->list[index], envelope)) {
        broadcast_tree_note_beat(node, link, index,
                                 node->feeds->list[index]->replica.beat_at_ms);
        if (strcmp(node->feeds->peers[link->peer]->code, beat.origin) == 0)
            (node->self->is_hq ? show_on_other_links : show_hq)(node, link, index);
        /* R23.7: Use only direct heartbeats. One that is forwarded or in a hello may be of any
         * age. */
        if (link->greeted && strcmp(beat.origin, "hq") == 0 && links_is_to_hq(node, link))
            day_start_note_beat(node, &beat, turn_now(node) - at_ms);
    }
    /* R14.5: Send this node's head, so that the holder of the other head detects the fork. */
    if ((other = feed_beat_conflict(&node->feeds->list[index]->replica.feed, &beat)) != NULL)
        evidence_show_head(node, link, index, other);
}

void beats_on_message(struct node *node, struct link *link, struct slice message)
{
    struct wire_beat wire;

    if (wire_read_beat(message, &wire) == OK)
        beats_take(node, link, wire.beat, turn_now(node));
    else
        node->turn->counters.messages_malformed++;
}
