/* SPDX-License-Identifier: MPL-2.0 */
/* handover.h - Pass the members of a dissolved chapter to the chapter that receives them.
 *
 * dissolution.c calls this module at headquarters (HQ) for each member and each offer.  A call
 * takes the next step of R25.9 to R25.11, if there is one, and says where the member stands.
 * HQ must be ready to sign.  TOO_LARGE means that HQ's feed is full, and does not fail the
 * turn. */
#ifndef CHAPTERD_DISSOLUTION_HANDOVER_H
#define CHAPTERD_DISSOLUTION_HANDOVER_H

#include "daemon/dissolution/whereabouts.h"

enum handover_state {
    HANDOVER_OVER,    /* the member has moved, is erased or is given up */
    HANDOVER_OFFERED, /* the receiver has not answered, or its answer has not fully arrived */
    HANDOVER_REFUSED, /* the receiver has refused the member, or cannot take them */
    HANDOVER_HELD,    /* the dissolved chapter had begun to transfer the member elsewhere */
    HANDOVER_STATES
};

/* What one walk through a dissolved chapter's members has prepared. */
struct handover {
    struct receivers receivers;
    uint64_t since; /* the sequence number of HQ's feed when the walk began */
    bool again;     /* the operator overrules refusals */
    bool merges;    /* HQ merges the people whom it already has */
};

/* Find HQ's offer of the member to any chapter.  Returns NOT_FOUND if there is none. */
enum status handover_find(struct node *node, const struct trail_stop *here,
                          struct transfer *out_offer) MUST_CHECK;
/* Act on the receiver's answer to an offer.  HANDOVER_OVER means that the offer is gone.  With
 * `again`, a refused offer is removed, so that it is made again. */
enum status handover_follow(struct node *node, const struct roster_entry *chapter,
                            const struct handover *handover, const struct transfer *offer,
                            enum handover_state *out_state) MUST_CHECK;
/* Act on a transfer that the dissolved chapter had begun.  *out_holds says that the member must
 * not be offered yet. */
enum status handover_follow_own(struct node *node, const struct transfer *transfer,
                                bool *out_holds) MUST_CHECK;
/* Record the loss if this transfer, which a rewrite will drop, holds a member who has not
 * arrived anywhere (R24.18). */
enum status handover_give_up(struct node *node, const struct transfer *transfer) MUST_CHECK;
/* Offer a member who has no offer, unless they have a new chapter already.  If the receiver is
 * HQ, take the member in.  Like any receiver, HQ refuses a person whom it has or has erased,
 * unless `again` is set.  Returns AGAIN if the call must be repeated in a later turn. */
enum status handover_begin(struct node *node, const struct roster_entry *chapter,
                           struct handover *handover, const uint8_t member[ID_SIZE],
                           enum handover_state *out_state) MUST_CHECK;
/* Give the members that HQ took in their fields back, if HQ lost them in a restore and the
 * restored copy of the chapter's feed has them.  Call this before that feed is rewritten. */
enum status handover_refill(struct node *node, const struct roster_entry *chapter) MUST_CHECK;

#endif
