/* SPDX-License-Identifier: MPL-2.0 */
/* trail.h - Record where transferred members came from and where they went.
 *
 * The records of a transfer are removed when it ends.  Each of the two chapters then keeps one
 * small record, an arrival or a departure (R24.12), so that an erasure can follow the person.
 * transfers.c writes them, and erasure/ reads them. */
#ifndef CHAPTERD_GATE_TRAIL_H
#define CHAPTERD_GATE_TRAIL_H

#include "proto/record.h"

/* The most transfers to follow, because a faulty chapter's records may form a loop. */
#define TRAIL_STOPS_MAX 64

struct node;
struct transfer;

/* One membership of a person. */
struct trail_stop {
    char chapter[CODE_SIZE];
    uint8_t member[ID_SIZE];
};

/* Write the arrival or departure of one of this chapter's members.  `other` is the membership
 * before or after.  A full feed is no error: the transfer then goes without a record. */
enum status trail_put(struct node *node, enum record_type type, const uint8_t member[ID_SIZE],
                      const struct trail_stop *other) MUST_CHECK;
/* Write the departure of a member who is merged into `keep`.  `facts` is its value in tier hq,
 * and may be empty.  Returns TOO_LARGE if the feed is full. */
enum status trail_put_merge(struct node *node, const uint8_t member[ID_SIZE],
                            const struct trail_stop *keep, struct slice facts) MUST_CHECK;
/* Write a departure at the end of a transfer, and note whether the arrival is there
 * (R24.15). */
enum status trail_depart(struct node *node, const struct transfer *transfer) MUST_CHECK;
/* Note in a departure that the arrival is gone, and that the member cannot be taken back. */
enum status trail_give_up(struct node *node, const uint8_t member[ID_SIZE],
                          const struct trail_stop *later) MUST_CHECK;
/* Get the membership before (RECORD_ARRIVAL) or after (RECORD_DEPARTURE) the given one.
 * Returns NOT_FOUND if that chapter has no such record. */
enum status trail_follow(struct node *node, enum record_type type,
                         const struct trail_stop *stop,
                         struct trail_stop *out_other) MUST_CHECK;
/* Get the sequence number of a membership's arrival.  Returns NOT_FOUND if it has none. */
enum status trail_arrival_seq(struct node *node, const struct trail_stop *stop,
                              uint64_t *out_seq) MUST_CHECK;
/* Check whether HQ has recorded that a revoked chapter's member has a new chapter (R25.11). */
enum status trail_has_moved(struct node *node, const struct trail_stop *here,
                            bool *out_moved) MUST_CHECK;
/* Read a departure.  Returns false if its member has been erased. */
bool trail_read_departure(const struct change *record, uint8_t out_member[ID_SIZE],
                          struct trail_stop *out_later);
/* Take an erased member's id out of their departure, if there is one. */
enum status trail_forget(struct node *node, const uint8_t member[ID_SIZE]) MUST_CHECK;
/* Check whether the chapter has a departure of the member from which it has taken the id. */
bool trail_is_forgotten(struct node *node, const struct trail_stop *stop);
/* Check whether the chapter has the member in its list, in any status. */
enum status trail_is_member(struct node *node, const struct trail_stop *stop,
                            bool *out_is_member) MUST_CHECK;

struct trail_stop trail_at(const char *chapter, const uint8_t member[ID_SIZE]);
/* Return a membership in this node's chapter. */
struct trail_stop trail_here(const struct node *node, const uint8_t member[ID_SIZE]);
/* Return the membership that results from a transfer. */
struct trail_stop trail_after(const struct transfer *transfer);
/* Return the membership that would result from a chapter's first transfer of a member (R24.4),
 * or from HQ's offer after a dissolution (R25.9).  Neither needs a record. */
struct trail_stop trail_after_transfer(const struct trail_stop *former, const char *to);
struct trail_stop trail_after_offer(const struct trail_stop *former, const char *to);
/* Replace HQ in `former` by the dissolved chapter, if `stop` results from one of HQ's
 * offers. */
bool trail_find_dissolved(const struct node *node, const struct trail_stop *stop,
                          struct trail_stop *former);
/* Go to the previous membership, also in a dissolved chapter.  Return false if there is
 * none. */
bool trail_go_back(struct node *node, struct trail_stop *stop);

#endif
