/* SPDX-License-Identifier: MPL-2.0 */
/* whereabouts.h - Find out whether a revoked chapter's member has a new chapter.
 *
 * Only headquarters (HQ) calls these functions.  They read the signed records of all feeds, so
 * their answers survive a crash or a restore (R25.11).  `here` is always the membership at the
 * revoked chapter. */
#ifndef CHAPTERD_DISSOLUTION_WHEREABOUTS_H
#define CHAPTERD_DISSOLUTION_WHEREABOUTS_H

#include "daemon/gate/trail.h"
#include "proto/members/transfer.h"

/* The feeds that have received a member from any other chapter. */
struct receivers {
    uint32_t feeds[ORIGINS_MAX];
    size_t count;
};

/* Read the new chapter's answer to a transfer.  Its state is TRANSFER_NONE if there is none. */
enum status whereabouts_answer(struct node *node, const struct transfer *transfer,
                               struct transfer *out_answer) MUST_CHECK;

/* Get a member's value in tier hq from the revoked chapter that they came from.  Returns
 * NOT_FOUND unless HQ holds it there and lacks it at the new chapter. */
enum status whereabouts_former_fields(struct node *node, const struct trail_stop *there,
                                      struct slice *out_value) MUST_CHECK;

/* The next two functions return OK if a chapter has taken the member in, AGAIN if it has but HQ
 * still lacks the member's fields there, and NOT_FOUND if none has. */

enum status whereabouts_check(struct node *node, const struct trail_stop *there) MUST_CHECK;
/* Look for the member under the same id, as transferred by their chapter and, if `offers_too`,
 * under the ids of all offers. */
enum status whereabouts_search(struct node *node, const struct receivers *receivers,
                               const struct trail_stop *here, bool offers_too,
                               struct trail_stop *out_there) MUST_CHECK;
void whereabouts_list_receivers(struct node *node, struct receivers *out_receivers);

/* Record in HQ's feed that the member has moved.  `there` is NULL for a member of HQ itself.
 * Returns TOO_LARGE, without failing the turn, if HQ's feed is full.  Returns AGAIN while a
 * count date waits to be opened, because the move may be later than its start (R23.39). */
enum status whereabouts_note_move(struct node *node, const struct trail_stop *here,
                                  const struct trail_stop *there) MUST_CHECK;
/* Check whether HQ's record carries on all that `into` needs of a member (R25.14). */
bool whereabouts_stays_at_hq(const char *chapter, const char *into,
                             const struct change *member);
/* Check whether HQ has erased the member. */
enum status whereabouts_is_erased(struct node *node, const uint8_t member[ID_SIZE],
                                  bool *out_erased) MUST_CHECK;

#endif
