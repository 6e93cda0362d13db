/* SPDX-License-Identifier: MPL-2.0 */
/* epoch.c - Decide who may sign a feed, when HQ opens a new epoch, and which offered changes
 * are written again. */
#include "daemon/core/epoch.h"

#include "proto/bug.h"

const char *epoch_reason_name(enum epoch_reason reason)
{
    static const char *const names[EPOCH_REASON_COUNT] = {
        "sound", "copied", "behind", "forked", "diverged", "superseded", "forgotten",
    };

    return names[reason];
}

/* R21.4: A node that has signed nothing yet adopts the roster's instance. */
static bool is_mine(const struct epoch_own *own, const struct feed_term *term)
{
    return own->instance == 0 || term->instance == own->instance;
}

/* R21.2 h: Check whether the current epoch has a head that this directory signed and then lost,
 * for example in a restore. */
static bool was_begun(const struct epoch_own *own, const struct feed_term *term,
                      const struct feed *feed, uint64_t proven_epoch)
{
    const struct feed_mark *mine = &feed->tier[TIER_FEDERATION];
    /* Tier hq is fetched back beyond the closed head, so it may show that head first. */
    const bool holds_head =
        mine->epoch >= term->epoch || feed->tier[TIER_HQ].epoch == term->epoch;

    if (own->wanted != 0)
        return own->wanted == term->instance && (proven_epoch >= term->epoch || holds_head);
    return own->instance == 0 && mine->seq != 0 && holds_head;
}

static bool is_named(const struct epoch_own *own, const struct feed_term *term)
{
    return own->wanted != 0 ? own->wanted == term->instance : is_mine(own, term);
}

/* R21.2 f: Check whether HQ held nothing when it closed the previous epoch, although this node
 * has data. If the node asks again, HQ closes the epoch at this node's head. */
static bool was_closed_at_nothing(const struct epoch_own *own, const struct feed_term *term,
                                  const struct feed_mark *mine)
{
    return is_named(own, term) && term->closed_seq == 0 && mine->seq != 0 &&
           mine->epoch < term->epoch;
}

/* The letters refer to the cases of R21.2. */
enum epoch_reason epoch_recovery_reason(const struct epoch_own *own,
                                        const struct feed_term *term, const struct feed *feed,
                                        uint64_t proven_epoch, uint64_t proven_seq)
{
    const struct feed_mark *mine = &feed->tier[TIER_FEDERATION];

    if (was_begun(own, term, feed, proven_epoch))
        return EPOCH_BEHIND;
    if (was_closed_at_nothing(own, term, mine))
        return own->wanted != 0 ? own->reason : EPOCH_FORGOTTEN;
    if (own->wanted != 0)
        return EPOCH_SOUND;
    if (feed->freeze != FREEZE_NONE && feed->freeze_epoch >= term->epoch)
        return feed->freeze == FREEZE_FORKED ? EPOCH_FORKED : EPOCH_DIVERGED; /* c */
    if (term->epoch != 0 && term->epoch >= mine->epoch && !is_mine(own, term))
        return EPOCH_SUPERSEDED; /* d */
    if (term->epoch != 0 && term->epoch < mine->epoch)
        return EPOCH_FORGOTTEN; /* e */
    /* R21.3: While this node fetches its feed back, it is normal for peers to hold more. */
    if (mine->epoch < term->epoch && term->closed_seq != 0 && proven_epoch <= term->epoch &&
        proven_epoch != term->epoch)
        return EPOCH_SOUND;
    if (feed_compare(proven_epoch, proven_seq, mine->epoch, mine->seq) > 0)
        return EPOCH_BEHIND; /* b */
    return EPOCH_SOUND;
}

/* R21.6 */
enum epoch_phase epoch_phase_of(const struct epoch_own *own, const struct feed_term *term,
                                const struct feed *feed)
{
    const struct feed_mark *mine = &feed->tier[TIER_FEDERATION];

    /* Without a roster, the node may sign only in epoch 1. A later epoch may have been
     * closed. */
    if (own->wanted == 0 &&
        (term->epoch == mine->epoch || (term->epoch <= 1 && mine->epoch <= 1)))
        return EPOCH_SIGNING;
    if (!is_named(own, term) || term->epoch <= mine->epoch)
        return EPOCH_ASKING;
    if ((mine->seq == 0 && term->closed_seq == 0) ||
        feed_is_closed_head(term, mine->epoch, mine->seq, mine->hash))
        return EPOCH_BEGINNING;
    if (mine->seq >= term->closed_seq || feed->freeze != FREEZE_NONE || feed->replacing)
        return EPOCH_REPLACING;
    return EPOCH_FETCHING;
}

/* Check whether HQ can accept the requester's head, and so should wait for it. The head must be
 * in the current epoch, or in an earlier one without passing or contradicting the closed
 * head. */
static bool is_taken(const struct epoch_request *request, const struct feed_term *term)
{
    return request->head_hash != NULL && request->head_epoch <= term->epoch &&
           !feed_is_closed_off(term, request->head_epoch, request->head_seq,
                               request->head_hash);
}

/* R21.7 */
enum epoch_answer epoch_answer(const struct epoch_request *request,
                               const struct feed_term *term, const struct feed *feed)
{
    const struct feed_mark *held = &feed->tier[TIER_FEDERATION];

    if (request->instance == term->instance)
        return EPOCH_GRANTED;
    if (request->others != OTHERS_NONE)
        return request->others == OTHERS_ALIVE ? EPOCH_LOCKED_OUT : EPOCH_LATER;
    if (!feed_frozen(feed, term->epoch) && is_taken(request, term) &&
        feed_compare(request->head_epoch, request->head_seq, held->epoch, held->seq) > 0)
        return EPOCH_WAITS_FOR_HEAD;
    return EPOCH_GRANTED;
}

uint64_t epoch_to_open(uint64_t known, uint64_t hq_epoch)
{
    const uint64_t skipped = hq_epoch > 1 ? (hq_epoch - 1) * EPOCHS_PER_HQ_EPOCH : 0;

    if (skipped > known && skipped < EPOCH_MAX / 2 && !BUG(FORGOTTEN_EPOCH_REUSED))
        return skipped + 1;
    return known + 1;
}

/* Of two offers of the same version, the one with the hq tier ranks higher. HQ may offer a row
 * with that tier after a chapter offered it without. */
static bool is_higher(const struct epoch_surplus *surplus, const struct epoch_offered *offered)
{
    const int order = feed_compare(surplus->epoch, surplus->seq, offered->epoch, offered->seq);

    return order > 0 || (order == 0 && surplus->with_hq && !offered->with_hq);
}

/* Return the sequence number that the held version had in the closed state. R21.16 may have
 * rewritten it unchanged since then. */
static uint64_t seq_in_closed_state(const struct epoch_surplus *surplus)
{
    const struct epoch_offered *offered = &surplus->offered;
    const bool only_put_once_more =
        offered->epoch == 0 && offered->put_seq != 0 && surplus->held_seq == offered->put_seq;

    return only_put_once_more ? offered->seq : surplus->held_seq;
}

/* The letters refer to the cases of R21.24. The caller handles case a. */
enum epoch_verdict epoch_surplus(const struct epoch_surplus *surplus)
{
    const struct epoch_offered *offered = &surplus->offered;
    const bool was_offered = offered->epoch != 0;
    const bool in_epoch = surplus->held && surplus->held_seq >= surplus->first_seq;
    const uint64_t closed_version = seq_in_closed_state(surplus);

    if (surplus->seq <= surplus->horizon && surplus->seq <= surplus->closed_seq)
        return SURPLUS_NONE; /* b: its tombstone may have expired */
    if (surplus->held && surplus->seq <= closed_version &&
        closed_version <= surplus->closed_seq)
        return SURPLUS_NONE; /* c: the closed epochs have a later version */
    if (was_offered && !is_higher(surplus, offered))
        return SURPLUS_NONE; /* d */
    if (surplus->horizon >= surplus->first_seq)
        return SURPLUS_MANUAL; /* e */
    if (in_epoch && surplus->held_seq != offered->put_seq)
        return SURPLUS_NONE; /* f: a user changed it in this epoch */
    return surplus->same ? SURPLUS_NOTED : SURPLUS_REISSUE; /* g, h */
}
