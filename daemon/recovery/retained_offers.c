/* SPDX-License-Identifier: MPL-2.0 */
/* retained_offers.c - Fetch the state of a closed epoch that a peer has offered.
 *
 * The feed's origin reissues whatever its feed lacks of that state.  HQ fetches such a state
 * from a node that cannot reach the origin, and retains it for the origin.  One state is
 * fetched at a time, and it is verified against the digest in its head before it is used.  This
 * file writes the fetched rows directly, under their own generation, without going through
 * records/apply.c. */
#include "daemon/recovery/retained_offers.h"
#include "daemon/core/validate.h"
#include "daemon/records/erased.h"
#include "daemon/records/retained.h"
#include "daemon/recovery/reissue.h"
#include "daemon/recovery/surplus.h"
#include "daemon/sync/patience.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define PAUSE_MS 60000       /* ignore a peer's offers for this long after a failure */
#define PAUSE_MS_MAX 120000  /* the limit of that pause after repeated failures */
#define SLOW_AFTER_MS 60000  /* a fetch that takes longer than this ... */
#define SLOW_BYTES_PER_MS 1u /* ... is abandoned if it is slower than this (8 kbit/s) */

static bool was_settled(const struct retained_offers *offers, unsigned tiers,
                        const uint8_t hash[HASH_SIZE])
{
    for (size_t i = 0; i < offers->settled_count; i++)
        if (memcmp(offers->settled[i].hash, hash, HASH_SIZE) == 0 &&
            (tiers & ~offers->settled[i].tiers) == 0)
            return true;
    return false;
}

static void note_settled(struct retained_offers *offers, unsigned tiers,
                         const uint8_t hash[HASH_SIZE])
{
    memcpy(offers->settled[offers->settled_next].hash, hash, HASH_SIZE);
    offers->settled[offers->settled_next].tiers = tiers;
    offers->settled_next = (offers->settled_next + 1) % SETTLED_KEPT;
    if (offers->settled_count < SETTLED_KEPT)
        offers->settled_count++;
}

/* --- beginning and end -------------------------------------------------------------------- */

/* Check whether an offered state of the feed may have members whom this node has purged. */
static bool was_purged(const struct node *node, const char *origin)
{
    const uint32_t index = feeds_find(node, origin);

    return index != NO_PEER && feeds_mark(node, index, TIER_FEDERATION)->horizon != 0;
}

static enum status discard_staging(struct node *node, const char *origin, unsigned tiers)
{
    struct store_staging staging;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    status = store_get_staging(&node->turn->txn, origin, tiers | STAGING_OF_OFFER, &staging);
    if (status == OK)
        status = store_discard(&node->turn->txn, origin, staging.generation, TIERS_BOTH);
    if (status == OK)
        status = store_delete_staging(&node->turn->txn, origin, tiers | STAGING_OF_OFFER);
    if (status == OK && was_purged(node, origin))
        pending_work_compact(node);
    node->pending_work->sweep_more = true;
    return status == NOT_FOUND ? OK : status;
}

/* Ignore the offers of the last fetch's peer for at least that long. */
static void pause_offerer(struct node *node, int64_t pause_ms)
{
    struct retained_offers *offers = node->retained_offers;
    int64_t *not_before_ms = &offers->offerer[offers->fetch.peer].not_before_ms;

    if (*not_before_ms < turn_now(node) + pause_ms)
        *not_before_ms = turn_now(node) + pause_ms;
}

void retained_offers_forget(struct node *node)
{
    struct retained_offers *offers = node->retained_offers;

    offers->swept = false;
    offers->fetch.active = false;
    offers->settled_count = 0; /* the dropped turn may have settled a state */
    offers->settled_next = 0;
    if (offers->fetch.request != 0)
        pause_offerer(node, RETRY_MS_MIN);
}

static void drop_fetch(struct node *node)
{
    struct offer_fetch *fetch = &node->retained_offers->fetch;

    if (!fetch->active)
        return;
    fetch->active = false;
    (void)turn_check(node, discard_staging(node, node->feeds->list[fetch->feed]->stored.origin,
                                           fetch->tiers));
}

/* Only one state is fetched at a time, so a peer whose fetch failed must let others go first
 * for a while. */
static void fetch_failed(struct node *node, bool mismatch)
{
    const struct offer_fetch *fetch = &node->retained_offers->fetch;
    struct offerer *offerer = &node->retained_offers->offerer[fetch->peer];

    pause_offerer(node, RETRY_MS_MIN);
    if (mismatch || turn_now(node) - fetch->begun_ms >= WANT_TIMEOUT_MS) {
        offerer->pause_ms = offerer->pause_ms == 0 ? PAUSE_MS : 2 * offerer->pause_ms;
        if (offerer->pause_ms > PAUSE_MS_MAX)
            offerer->pause_ms = PAUSE_MS_MAX;
        pause_offerer(node, offerer->pause_ms);
    }
    drop_fetch(node);
}

static bool is_too_slow(const struct offer_fetch *fetch, int64_t now_ms)
{
    const int64_t late_ms = now_ms - fetch->begun_ms - SLOW_AFTER_MS;

    return late_ms > 0 && fetch->bytes < (uint64_t)late_ms * SLOW_BYTES_PER_MS;
}

/* The generation is recorded in the store from the start, so that a crash leaves no orphaned
 * rows. */
static enum status begin_fetch(struct node *node, const struct link *link, uint32_t index,
                               unsigned tiers, const struct head *head, struct slice envelope)
{
    struct offer_fetch *fetch = &node->retained_offers->fetch;
    struct store_staging staging = { .tiers = tiers | STAGING_OF_OFFER, .epoch = head->epoch };
    const char *origin = node->feeds->list[index]->stored.origin;
    enum status status = discard_staging(node, origin, tiers);

    if (status == OK && was_purged(node, origin)) { /* R13.19 */
        status = erased_withdraw_confirmation(node, origin);
        node->retained_offers->withdrew = true;
    }
    if (status != OK)
        return status;
    memcpy(staging.origin, origin, CODE_SIZE);
    memcpy(staging.peer, link->key, KEY_SIZE);
    if ((status = store_new_generation(&node->turn->txn, &staging.generation)) != OK ||
        (status = store_put_staging(&node->turn->txn, &staging)) != OK)
        return status;
    memset(fetch, 0, sizeof *fetch);
    if ((status = signed_head_set(&fetch->envelope, envelope)) != OK)
        return status;
    fetch->active = true;
    fetch->link = link->handle;
    fetch->peer = link->peer;
    fetch->feed = index;
    fetch->tiers = tiers;
    fetch->head = *head;
    fetch->generation = staging.generation;
    fetch->request = ++node->feeds->replica.next_request;
    fetch->begun_ms = turn_now(node);
    fetch->deadline_ms = fetch->begun_ms + patience_ms(node, link, WANT_TIMEOUT_MS);
    return OK;
}

static void send_want(struct node *node)
{
    const struct offer_fetch *fetch = &node->retained_offers->fetch;
    struct wire_want want = { .request = fetch->request,
                              .epoch = fetch->head.epoch,
                              .tiers = fetch->tiers,
                              .credit = WANT_CREDIT_MAX / 2 };
    struct mp_writer *writer = turn_writer(node);

    memcpy(want.origin, node->feeds->list[fetch->feed]->stored.origin, CODE_SIZE);
    memcpy(want.hash, fetch->head.hash, HASH_SIZE);
    wire_write_want(writer, &want);
    turn_send(node, fetch->link, mp_writer_bytes(writer));
}

/* --- an offer ----------------------------------------------------------------------------- */

/* R21.23: return true if the state may contain something new.  It cannot if its head is a known
 * ancestor of the closed head, or if the state is already retained.  The closed state itself
 * may have values of tier hq that never reached HQ. */
static bool is_worth_a_look(struct node *node, uint32_t index, unsigned tiers,
                            const struct head *head)
{
    const struct feed *feed = &node->feeds->list[index]->replica.feed;
    struct store_retained retained;
    struct feed_term term;

    roster_term_of(node, head->origin, &term);
    if ((tiers & TIERS_HQ ? head->seq < term.closed_seq : head->seq <= term.closed_seq) &&
        head->epoch + 1 == term.epoch && feed_remembers(feed, head))
        return false;
    return node->feeds->list[index]->replica.own ||
           !retained_find(node, head->origin, head->epoch, head->hash, &retained) ||
           (tiers & ~retained.tiers) != 0;
}

/* R21.22, R21.23 */
void retained_offers_on_message(struct node *node, struct link *link, struct slice message)
{
    struct wire_offer offer;
    struct head head;
    struct feed_term term;
    uint32_t index;

    if (wire_read_offer(message, &offer) != OK || head_read(offer.head, &head) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    index = feeds_find(node, head.origin);
    roster_term_of(node, head.origin, &term);
    if (index == NO_PEER || node->retained_offers->fetch.active ||
        memcmp(head.federation, node->self->federation, HASH_SIZE) != 0 ||
        head.epoch >= term.epoch)
        return;
    if (node->feeds->list[index]->replica.own
            ? node->signing->phase != EPOCH_SIGNING
            : !node->self->is_hq || node->feeds->list[index]->replica.revoked)
        return;
    if (!roster_head_proven(node, offer.head, &head))
        return;
    if (node->feeds->list[index]->replica.own)
        signing_note_used(node, &head);
    if (was_settled(node->retained_offers, offer.tiers, head.hash) ||
        !is_worth_a_look(node, index, offer.tiers, &head)) {
        surplus_settle(node, link, head.hash);
        return;
    }
    if (turn_now(node) < node->retained_offers->offerer[link->peer].not_before_ms)
        return;
    if (turn_check(node, begin_fetch(node, link, index, offer.tiers, &head, offer.head)) == OK)
        send_want(node);
}

/* --- its chunks --------------------------------------------------------------------------- */

static bool too_large(const struct node *node, const struct offer_fetch *fetch)
{
    const struct roster_node *place =
        roster_find(node, node->feeds->list[fetch->feed]->stored.origin);

    return place == NULL ||
           (place->entry.records_max != 0 && fetch->rows / 4 > place->entry.records_max) ||
           (place->entry.bytes_max != 0 && fetch->bytes / 2 > place->entry.bytes_max);
}

static enum status take_rows(struct node *node, const struct wire_changes *chunk)
{
    struct offer_fetch *fetch = &node->retained_offers->fetch;
    struct wire_list list = chunk->changes;
    struct change change;
    struct store_row known;

    while (wire_next_change(&list, chunk->tiers, &change)) {
        enum status status;

        if (change.seq <= fetch->last_seq || change.seq > fetch->head.seq)
            return REFUSED;
        status = store_get_row(&node->turn->txn, fetch->generation, change.id, &known);
        if (status == OK)
            return REFUSED; /* a frozen state contains each id only once */
        if (status != NOT_FOUND)
            return status;
        fetch->last_seq = change.seq;
        fetch->rows++;
        FOR_TIERS (tier, fetch->tiers)
            digest_add(&fetch->sum[tier], chunk->origin, (enum tier)tier, &change);
        if ((status = store_put_row(&node->turn->txn, fetch->generation, &change)) != OK)
            return status;
    }
    return OK;
}

static bool is_proven(const struct offer_fetch *fetch, const struct wire_changes *chunk)
{
    struct validation validation = { .tiers = fetch->tiers };

    memcpy(validation.sum, fetch->sum, sizeof validation.sum);
    return slice_equal(chunk->head, signed_head_bytes(&fetch->envelope)) &&
           validate_verdict(&validation, &fetch->head) == fetch->tiers;
}

/* Retain the fetched state.  HQ retains it for the origin, and the origin retains it until the
 * operator has decided. */
static enum status keep_for_origin(struct node *node)
{
    const struct offer_fetch *fetch = &node->retained_offers->fetch;
    const char *origin = node->feeds->list[fetch->feed]->stored.origin;
    struct store_retained former;
    struct store_retained retained = { .epoch = fetch->head.epoch,
                                       .generation = fetch->generation,
                                       .tiers = fetch->tiers,
                                       .head = fetch->envelope };
    enum status status;

    memcpy(retained.origin, origin, CODE_SIZE);
    memcpy(retained.hash, fetch->head.hash, HASH_SIZE);
    status =
        store_get_retained(&node->turn->txn, origin, retained.epoch, retained.hash, &former);
    if (status == OK) /* already retained, but with fewer tiers */
        status = retained_drop(node, &former);
    if (status != OK && status != NOT_FOUND)
        return status;
    if ((status = store_put_retained(&node->turn->txn, &retained)) != OK)
        return status;
    node->retained->any = true;
    return store_delete_staging(&node->turn->txn, origin, fetch->tiers | STAGING_OF_OFFER);
}

static enum status reissue(struct node *node)
{
    const struct offer_fetch *fetch = &node->retained_offers->fetch;
    bool manual = false;
    enum status status =
        reissue_state(node, fetch->generation, fetch->tiers, &fetch->head, &manual);

    if (status != OK || !manual)
        return status == OK ? discard_staging(node, node->self->code, fetch->tiers) : status;
    return keep_for_origin(node);
}

static void end_fetch(struct node *node)
{
    struct offer_fetch *fetch = &node->retained_offers->fetch;
    const bool own = node->feeds->list[fetch->feed]->replica.own;
    const struct link *link = links_find(node, fetch->link);

    if (turn_check(node, own ? reissue(node) : keep_for_origin(node)) != OK)
        return;
    fetch->active = false;
    node->retained_offers->offerer[fetch->peer].pause_ms = 0;
    note_settled(node->retained_offers, fetch->tiers, fetch->head.hash);
    if (link != NULL)
        surplus_settle(node, link, fetch->head.hash);
}

bool retained_offers_take(struct node *node, const struct link *link,
                          const struct wire_changes *chunk)
{
    struct offer_fetch *fetch = &node->retained_offers->fetch;
    const struct wire_credit credit = { chunk->request, 1 };
    struct mp_writer *writer;
    enum status status;

    if (!fetch->active || chunk->request != fetch->request)
        return false;
    if (link->handle != fetch->link || chunk->index != fetch->next_index ||
        chunk->tiers != fetch->tiers || chunk->since != 0 ||
        strcmp(chunk->origin, node->feeds->list[fetch->feed]->stored.origin) != 0)
        return true;
    if (node->feeds->list[fetch->feed]->replica.own && node->signing->phase != EPOCH_SIGNING) {
        drop_fetch(node);
        return true;
    }
    if (turn_write(node) == NULL)
        return true;
    fetch->next_index++;
    fetch->bytes += (size_t)(chunk->changes.reader.end - chunk->changes.reader.at);
    fetch->deadline_ms = turn_now(node) + patience_ms(node, link, WANT_TIMEOUT_MS);
    status = take_rows(node, chunk);
    if (status != OK && status != REFUSED) {
        (void)turn_check(node, status);
        return true;
    }
    if (status == REFUSED || too_large(node, fetch) ||
        (chunk->head.size != 0 && !is_proven(fetch, chunk))) {
        node->turn->counters.mismatches++;
        fetch_failed(node, true);
    } else if (chunk->head.size != 0) {
        end_fetch(node);
    } else {
        writer = turn_writer(node);
        wire_write_credit(writer, &credit);
        turn_send(node, link->handle, mp_writer_bytes(writer));
    }
    return true;
}

void retained_offers_refused(struct node *node, uint64_t request)
{
    if (node->retained_offers->fetch.active && node->retained_offers->fetch.request == request)
        fetch_failed(node, false);
}

bool retained_offers_fetch_under(const struct node *node, uint32_t generation)
{
    return node->retained_offers->fetch.active &&
           node->retained_offers->fetch.generation == generation;
}

/* Drop the remains of a fetch that a shutdown or a failed turn interrupted.  The peer will
 * offer the state again.  A new fetch may already have begun in this turn. */
static void sweep(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    struct store_staging staging = { .origin = "" };
    enum status status = OK;

    node->retained_offers->swept = true;
    if (txn == NULL)
        return;
    while ((status = store_next_staging(txn, staging.origin, staging.tiers, &staging)) == OK)
        if ((staging.tiers & STAGING_OF_OFFER) &&
            !retained_offers_fetch_under(node, staging.generation)) {
            status = discard_staging(node, staging.origin, staging.tiers & TIERS_BOTH);
            txn = &node->turn->txn;
            if (status != OK)
                break;
        }
    if (status != NOT_FOUND)
        (void)turn_check(node, status);
}

static void fetch_turn(struct node *node)
{
    const struct offer_fetch *fetch = &node->retained_offers->fetch;
    const struct link *link;

    if (!node->retained_offers->swept)
        sweep(node);
    if (!fetch->active)
        return;
    link = links_find(node, fetch->link);
    /* the peer repeats its offer when it reconnects */
    if (link == NULL || (link->dialled && !link->up))
        drop_fetch(node);
    else if (turn_now(node) >= fetch->deadline_ms || is_too_slow(fetch, turn_now(node)))
        fetch_failed(node, false);
}

void retained_offers_turn(struct node *node)
{
    const int64_t now = turn_now(node);

    fetch_turn(node);
    if (!node->retained->any)
        return;
    if (node->signing->phase == EPOCH_SIGNING && node->signing->own_epoch.wanted == 0)
        reissue_own(node);
    if (now < node->retained_offers->offer_at_ms)
        return;
    node->retained_offers->offer_at_ms = now + OFFER_INTERVAL_MS;
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].greeted && node->links->list[i].peer != NO_PEER)
            surplus_offer(node, &node->links->list[i]);
}
