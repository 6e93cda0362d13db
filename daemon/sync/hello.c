/* SPDX-License-Identifier: MPL-2.0 */
/* hello.c - Exchange hellos and version vectors, and react to links that come up or go down. */
#include "daemon/sync/hello.h"
#include "chapterd/version.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/dial.h"
#include "daemon/sync/evidence.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/sync/ports.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/trouble.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OWN_BEAT_SPACING_MS 1000
#define DOUBT_AHEAD_MS 3000 /* a hello's lead over the heartbeat, which takes another path */
#define TROUBLE_LOG_MS 60000

/* --- links -------------------------------------------------------------------------------- */

void hello_on_link_up(struct node *node, const struct transport_message *message)
{
    struct link *link = links_find(node, message->link);

    if (link == NULL)
        return;
    link->up = true;
    link->denied = false;
    link->since_ms = turn_now(node);
    memset(link->trouble, 0, sizeof link->trouble);
    node->pending_work->dial_due = true;
    hq_keys_greet(node, link);
    hello_send(node, link);
}

void hello_on_link_down(struct node *node, const struct transport_message *message)
{
    struct link *link = links_find(node, message->link);

    if (link == NULL)
        return;
    if (link->up || link->denied != (message->kind == TRANSPORT_DENIED))
        link->since_ms = turn_now(node);
    link->up = false;
    link->greeted = false;
    link->denied = message->kind == TRANSPORT_DENIED;
    link->trouble[PORT_XPUB].kind = TROUBLE_NONE;
    node->pending_work->dial_due = true;
    links_peer_maybe_down(node, link->peer, link->denied ? LINKS_DENIED : LINKS_CLOSED);
}

/* Check whether a trouble is worth logging. Retries can report the same one for hours, or
 * alternate between two. */
static bool is_news(const struct node *node, const struct link_trouble *trouble)
{
    return trouble->kind != TROUBLE_NONE && trouble->kind != TROUBLE_REFUSED &&
           trouble->kind != trouble->logged &&
           (trouble->logged == TROUBLE_NONE ||
            turn_now(node) - trouble->logged_ms >= TROUBLE_LOG_MS);
}

static void log_trouble(const struct node *node, const struct link *link,
                        enum transport_port port)
{
    const struct link_trouble *trouble = &link->trouble[port];
    const struct trouble_place place = {
        .peer = link->peer != NO_PEER ? node->feeds->peers[link->peer]->code : "?",
        .address = link->address,
        .at = trouble->at,
        .second = port == PORT_XPUB,
    };
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    if (ports_trouble_is_expected(link, port, links_is_to_hq(node, link))) {
        log_event(LOG_NOTICE, "event=%s peer=%s address=%s trouble=%s",
                  place.second ? "one_port_used" : "link_not_allowed", place.peer,
                  link->address, trouble_word(trouble->kind));
        return;
    }
    trouble_explain(trouble->kind, &place, text, remedy);
    log_event(LOG_WARNING, "event=%s peer=%s address=%s trouble=%s error=\"%s\" remedy=\"%s\"",
              place.second ? "one_port_alone" : "unreachable", place.peer, link->address,
              trouble_word(trouble->kind), text, remedy);
}

void hello_on_trouble(struct node *node, const struct transport_message *message)
{
    struct link *link = links_find(node, message->link);
    struct link_trouble *trouble;
    bool same;

    if (link == NULL)
        return;
    trouble = &link->trouble[message->port];
    same = trouble->kind == message->trouble;
    trouble->kind = message->trouble;
    (void)snprintf(trouble->at, sizeof trouble->at, "%s",
                   message->from != NULL ? message->from : "");
    if (same)
        return;
    if (is_news(node, trouble) && !link->probe) { /* a probe reports to its requester */
        trouble->logged = trouble->kind;
        trouble->logged_ms = turn_now(node);
        log_trouble(node, link, message->port);
    }
    if (message->port == PORT_XPUB && link->up)
        hello_send(node, link); /* tell the peer whether this node can subscribe */
}

/* --- the version vector ------------------------------------------------------------------- */

/* List the indices of the feeds that have a head, sorted by origin. */
static size_t ordered_feeds(struct node *node, uint32_t out_order[ORIGINS_MAX])
{
    const size_t all = feeds_order(node, out_order);
    size_t count = 0;

    for (size_t i = 0; i < all; i++)
        if (node->feeds->list[out_order[i]]->replica.feed.tier[TIER_FEDERATION].seq != 0)
            out_order[count++] = out_order[i];
    return count;
}

static void entry_of(const struct node_feed *feed, struct wire_hello_entry *out_entry)
{
    const struct feed_mark *federation = &feed->replica.feed.tier[TIER_FEDERATION];
    const struct feed_mark *hq = &feed->replica.feed.tier[TIER_HQ];

    memset(out_entry, 0, sizeof *out_entry);
    memcpy(out_entry->origin, feed->replica.feed.origin, CODE_SIZE);
    out_entry->epoch = federation->epoch;
    out_entry->seq = federation->seq;
    memcpy(out_entry->hash, federation->hash, HASH_SIZE);
    out_entry->hq_epoch = hq->epoch;
    out_entry->hq_seq = hq->seq;
    out_entry->beat = slice_of(feed->beat.bytes, feed->beat.size);
    if (feed->beat.size == 0)
        out_entry->beat = SLICE_NONE;
}

static const uint8_t *vector_hash(struct node *node)
{
    if (!node->pending_work->vector_known) {
        static struct wire_hello_entry entries[ORIGINS_MAX];
        uint32_t order[ORIGINS_MAX];
        const size_t count = ordered_feeds(node, order);

        for (size_t i = 0; i < count; i++)
            entry_of(node->feeds->list[order[i]], &entries[i]);
        wire_vector_hash(entries, count, node->vector->hash);
        node->pending_work->vector_known = true;
    }
    return node->vector->hash;
}

static void send_hello(struct node *node, struct link *link, bool reply)
{
    struct mp_writer *writer = turn_writer(node);
    struct wire_hello hello = { .version = PROTOCOL_VERSION,
                                .capabilities = WIRE_TRIES | WIRE_DAYS | WIRE_HINTS,
                                .software = CHAPTERD_VERSION_NUMBER,
                                .reply = reply };
    uint32_t order[ORIGINS_MAX];
    const size_t count = ordered_feeds(node, order);

    memcpy(hello.federation, node->self->federation, HASH_SIZE);
    memcpy(hello.code, node->self->code, CODE_SIZE);
    hello.capabilities |= ports_capabilities(link);
    if (link->vouched)
        link->doubt_known_ms = turn_now(node) + DOUBT_AHEAD_MS;
    link->vouched = day_start_vouches(node);
    if (link->vouched)
        hello.capabilities |= WIRE_VOUCHES;
    if (node->self->config.packs)
        hello.capabilities |= WIRE_UNPACKS;
    hello.capabilities |= today_stated() << WIRE_CLOCK_SHIFT;
    beats_take_all_waiting(node);
    wire_write_hello_begin(writer, &hello, count);
    for (size_t i = 0; i < count; i++) {
        struct wire_hello_entry entry;

        entry_of(node->feeds->list[order[i]], &entry);
        wire_write_entry(writer, &entry);
    }
    turn_send(node, link->handle, mp_writer_bytes(writer));
    closure_send(node, link);
    link->hello_due_ms = 0;
    link->hello_sent_ms = turn_now(node);
}

void hello_send(struct node *node, struct link *link)
{
    send_hello(node, link, false);
}

static void send_vector(struct node *node)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_vector(writer, vector_hash(node));
    links_flood(node, "", mp_writer_bytes(writer), LINKS_DIALLED);
    /* Retry unanswered hellos. Equal version vectors would never trigger another one. */
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].dialled && node->links->list[i].up &&
            !node->links->list[i].greeted)
            hello_send(node, &node->links->list[i]);
    node->pending_work->vector_at_ms = turn_now(node) + VECTOR_INTERVAL_MS;
}

void hello_on_vector(struct node *node, struct link *link, struct slice message)
{
    struct wire_vector vector;
    const int64_t now = turn_now(node);

    if (wire_read_vector(message, &vector) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    memcpy(link->vector, vector.hash, HASH_SIZE);
    if (memcmp(vector.hash, vector_hash(node), HASH_SIZE) == 0) {
        for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
            const struct feed_mark *mark =
                &node->feeds->list[i]->replica.feed.tier[TIER_FEDERATION];

            node->feeds->peers[link->peer]->claim[i][TIER_FEDERATION] =
                (struct replica_claim){ mark->epoch, mark->seq };
        }
        link->hello_due_ms = 0;
    } else if (link->hello_due_ms == 0 && !BUG(VECTOR_IGNORED)) {
        link->hello_due_ms =
            now + GAP_WAIT_MS + (int64_t)(node->feeds->replica.random_state % 200);
        if (link->hello_due_ms < link->hello_sent_ms + HELLO_RETRY_MS)
            link->hello_due_ms = link->hello_sent_ms + HELLO_RETRY_MS;
    }
}

/* --- hello -------------------------------------------------------------------------------- */

static void on_own_entry(struct node *node, const struct link *link,
                         const struct wire_hello_entry *entry)
{
    struct node_feed *own = feeds_own(node);
    const struct feed_mark *other =
        feed_contradicts(&own->replica.feed, entry->epoch, entry->seq, entry->hash);

    node->feeds->peers[link->peer]->claim[node->feeds->own][TIER_FEDERATION] =
        (struct replica_claim){ entry->epoch, entry->seq };
    node->feeds->peers[link->peer]->claim[node->feeds->own][TIER_HQ] =
        (struct replica_claim){ entry->hq_epoch, entry->hq_seq };
    if (other != NULL)
        evidence_show_head(node, link, node->feeds->own, other);
    if (!node->signing->recovering)
        return;
    /* This node may fetch its feed back from that peer, but the hq tier only from HQ. */
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        feeds_tell(node, &(struct replica_input){
                             .kind = INPUT_CLAIM,
                             .peer = link->peer,
                             .feed = node->feeds->own,
                             .tiers = 1u << tier,
                             .epoch = tier == TIER_HQ ? entry->hq_epoch : entry->epoch,
                             .seq = tier == TIER_HQ ? entry->hq_seq : entry->seq });
}

/* R10.4: A chapter that does not know its own newest head has lost data. Send it the proof
 * before it reuses those sequence numbers. */
static void show_its_own_head(struct node *node, const struct link *link, uint32_t index,
                              const struct wire_hello_entry *entry)
{
    const struct feed_mark *marks = node->feeds->list[index]->replica.feed.tier;
    const struct feed_mark *mark = &marks[TIER_FEDERATION];
    const struct beat *beat = &node->feeds->list[index]->replica.beat;

    if (strcmp(node->feeds->peers[link->peer]->code, entry->origin) != 0)
        return;
    /* At HQ, the hq tier may be ahead of the federation tier. */
    if (feed_compare(marks[TIER_HQ].epoch, marks[TIER_HQ].seq, mark->epoch, mark->seq) > 0)
        mark = &marks[TIER_HQ];
    if (feed_compare(mark->epoch, mark->seq, entry->epoch, entry->seq) > 0)
        evidence_show_head(node, link, index, mark);
    if (feed_compare(beat->epoch, beat->seq, entry->epoch, entry->seq) > 0)
        beats_show(node, link, index);
}

/* R10.1 to R10.4 */
static void on_entry(struct node *node, const struct link *link,
                     const struct wire_hello_entry *entry, bool first)
{
    const uint32_t index = feeds_find(node, entry->origin);
    const struct feed_mark *other;
    struct replica_input claim = {
        .kind = INPUT_CLAIM, .peer = link->peer, .feed = index, .first = first
    };
    struct beat beat;

    if (index == NO_PEER)
        return;
    if (entry->beat.size != 0 && beat_read(entry->beat, &beat) == OK &&
        strcmp(beat.origin, entry->origin) == 0)
        beats_note(node, link->peer, &beat, entry->beat);
    if (node->feeds->list[index]->replica.own) {
        on_own_entry(node, link, entry);
        return;
    }
    other = feed_contradicts(&node->feeds->list[index]->replica.feed, entry->epoch, entry->seq,
                             entry->hash);
    if (other != NULL && entry->seq != 0)
        evidence_show_head(node, link, index, other);
    show_its_own_head(node, link, index, entry);
    claim.tiers = TIERS_FEDERATION;
    claim.epoch = entry->epoch;
    claim.seq = entry->seq;
    feeds_tell(node, &claim);
    if (node->self->is_hq && strcmp(node->feeds->peers[link->peer]->code, entry->origin) == 0) {
        claim.tiers = TIERS_HQ;
        claim.epoch = entry->hq_epoch;
        claim.seq = entry->hq_seq;
        feeds_tell(node, &claim);
    }
}

/* Check whether the peer claims a newer head of this node's feed. If so, this node signs
 * nothing until the proof arrives or SIGN_WAIT_MS has passed. */
static bool claims_more_of_me(const struct node *node, const struct link *link)
{
    const struct replica_claim *claim =
        &node->feeds->peers[link->peer]->claim[node->feeds->own][TIER_FEDERATION];
    const struct feed_mark *mine = feeds_own_mark(node);

    return feed_compare(claim->epoch, claim->seq, mine->epoch, mine->seq) > 0;
}

static bool read_hello(struct node *node, const struct link *link, struct slice message,
                       struct wire_hello *out_hello)
{
    if (!peer_limits_allow_hello(node, link->peer))
        return false;
    if (wire_read_hello(message, out_hello) != OK) {
        node->turn->counters.messages_malformed++;
        return false;
    }
    if (memcmp(out_hello->federation, node->self->federation, HASH_SIZE) != 0 ||
        strcmp(out_hello->code, node->feeds->peers[link->peer]->code) != 0) {
        node->turn->counters.peers_refused++;
        return false;
    }
    return true;
}

static void take_entries(struct node *node, const struct link *link, struct wire_hello *hello,
                         bool first)
{
    struct wire_hello_entry entry;
    uint32_t index;
    bool named_itself = false;

    while (wire_next_entry(&hello->entries, &entry)) {
        named_itself |= strcmp(entry.origin, hello->code) == 0;
        on_entry(node, link, &entry, first);
    }
    if (named_itself || (index = feeds_find(node, hello->code)) == NO_PEER)
        return;
    /* A hello with no entry for the peer's own feed means position (0, 0). */
    memset(&entry, 0, sizeof entry);
    memcpy(entry.origin, hello->code, CODE_SIZE);
    show_its_own_head(node, link, index, &entry);
}

bool hello_take(struct node *node, struct link *link, struct slice message, bool *out_first)
{
    struct wire_hello hello;

    if (!read_hello(node, link, message, &hello))
        return false;
    node->turn->counters.hellos++;
    *out_first = !link->greeted;
    link->greeted = true;
    link->unpacks = (hello.capabilities & WIRE_UNPACKS) != 0;
    link->hints = (hello.capabilities & WIRE_HINTS) != 0;
    ports_on_hello(node, link, hello.capabilities);
    node->links->contacts[link->peer].software = hello.software;
    node->links->contacts[link->peer].tries = (hello.capabilities & WIRE_TRIES) != 0;
    node->links->contacts[link->peer].knows_days = (hello.capabilities & WIRE_DAYS) != 0;
    node->links->contacts[link->peer].vouches = (hello.capabilities & WIRE_VOUCHES) != 0;
    today_note_peer(node, link->peer, hello.capabilities >> WIRE_CLOCK_SHIFT,
                    (hello.capabilities & WIRE_VOUCHES) != 0);
    /* Send HQ's keys before anything that they signed. Repeat them with each later hello,
     * because the first message may have been lost. */
    if (!*out_first || !link->dialled || !hello.reply)
        hq_keys_greet(node, link);
    take_entries(node, link, &hello, *out_first);
    if (!hello.reply || BUG(HELLO_ANSWERED_ALWAYS))
        send_hello(node, link, true);
    if (!claims_more_of_me(node, link))
        node->signing->hello_done = true;
    evidence_show(node, link);
    evidence_show_lone_heads(node, link);
    /* R15.9: A heartbeat from HQ makes all chapters send theirs, so the new peer soon has fresh
     * ones. */
    if (node->self->is_hq && !hello.reply) {
        link->beat_due = true;
        pending_work_beat(node, OWN_BEAT_SPACING_MS);
    }
    return true;
}

/* --- timers ------------------------------------------------------------------------------- */

/* R23.5: Before HQ sends a heartbeat, every peer must know whether HQ vouches for its clock.
 * While a count date is overdue, a heartbeat could wrongly deny it. Repeat the hello each time
 * in that case, since one may be lost. Return false if the heartbeat must wait. */
static bool tell_doubt(struct node *node)
{
    const bool vouches = day_start_vouches(node);
    const bool overdue = !vouches && day_start_coming(node) <= today_by_clock();
    bool known = true;

    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!link->greeted || (link->vouched == vouches && !overdue))
            continue;
        send_hello(node, link, true);
        known &= !overdue || turn_now(node) >= link->doubt_known_ms;
    }
    return known;
}

/* R18.8: The hello states this node's clock, and the answer states the peer's. */
static void compare_clocks(struct node *node)
{
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (link->greeted && today_is_unsettled(node, link->peer))
            hello_send(node, link);
    }
}

void hello_turn(struct node *node)
{
    const int64_t now = turn_now(node);

    if (node->pending_work->cut_at_ms != 0 && now >= node->pending_work->cut_at_ms)
        dial_cut(node);
    if (node->pending_work->dial_due)
        dial_follow(node);
    if (today_take_ask(node))
        compare_clocks(node);
    if (now >= node->pending_work->beat_at_ms && node->self->is_hq && !tell_doubt(node))
        node->pending_work->beat_at_ms = now + DOUBT_AHEAD_MS;
    if (now >= node->pending_work->beat_at_ms)
        beats_send_own(node);
    if (now >= node->pending_work->vector_at_ms) {
        send_vector(node);
        links_expire(node, now);
    }
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (node->pending_work->hellos_due && link->up && link->topics == TOPICS_WITHOUT_PARENT)
            hello_send(node, link);
        if (link->hello_due_ms == 0 || now < link->hello_due_ms)
            continue;
        link->hello_due_ms = 0;
        if (memcmp(link->vector, vector_hash(node), HASH_SIZE) != 0)
            send_hello(node, link, false);
    }
    node->pending_work->hellos_due = false;
}

int64_t hello_next_ms(const struct node *node)
{
    int64_t due = node->pending_work->beat_at_ms < node->pending_work->vector_at_ms
                      ? node->pending_work->beat_at_ms
                      : node->pending_work->vector_at_ms;

    if (node->pending_work->cut_at_ms != 0 && node->pending_work->cut_at_ms < due)
        due = node->pending_work->cut_at_ms;
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].hello_due_ms != 0 && node->links->list[i].hello_due_ms < due)
            due = node->links->list[i].hello_due_ms;
    if (!node->signing->hello_done && node->self->started_ms + SIGN_WAIT_MS < due &&
        turn_now(node) < node->self->started_ms + SIGN_WAIT_MS)
        due = node->self->started_ms + SIGN_WAIT_MS;
    return due;
}
