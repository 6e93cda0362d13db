/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.h - Transfer members from one chapter to another.
 *
 * The control commands call this module when an operator offers, accepts, refuses or withdraws
 * a transfer.  schedule.c calls it to carry out the remaining steps
 * automatically.  core/transfer.h decides which step comes next. */
#ifndef CHAPTERD_TRANSFERS_TRANSFERS_H
#define CHAPTERD_TRANSFERS_TRANSFERS_H

#include "daemon/transfers/addresses.h"
#include "daemon/transfers/state.h"

struct node;
struct write_result;

/* An offer to one chapter, of any number of members. */
struct transfer_offer {
    char to[CODE_SIZE];
    struct slice without[TRANSFER_WITHOUT_MAX]; /* the names of the fields that stay behind */
    size_t without_count;
};

/* How to accept members. */
struct transfer_acceptance {
    bool again;    /* also a person who was erased here, or whose e-mail address is in use */
    bool families; /* members from one chapter may share an address if their names differ */
    const uint8_t *into; /* the member with whom to merge the person, or NULL */
};

/* Call this after removing a transfer's box.  Its bytes wait for each node's daily purge,
 * unless a recovery had brought back the box of an erased person (R24.9). */
enum status transfers_box_removed(struct node *node,
                                  const struct transfer *transfer) MUST_CHECK;

/* Check whether any member of this chapter has been transferred, or a transfer is under way. */
bool transfers_ever(struct node *node);
/* Get the chapter to which a former member was transferred.  Returns NOT_FOUND for any other
 * id, including that of a member who is back or has been erased. */
enum status transfers_destination(struct node *node, const uint8_t member[ID_SIZE],
                                  char out_chapter[CODE_SIZE]) MUST_CHECK;

/* Count the members who are on their way here.  Call this before a series of acceptances. */
void transfers_count_awaited(struct node *node);
/* Return the members who may share an address with the offered one. */
struct companions transfers_companions(const struct node *node, const struct transfer *offer,
                                       const struct transfer_acceptance *how);

/* Return why a member with these values cannot be transferred because of an application to a
 * chapter (R24.23), or NULL. */
const char *transfers_link_objection(const struct slice values[TIERS_ALL]);
/* Check whether a transfer may leave the field out. */
bool transfers_may_leave_out(struct slice field);
/* Hash the names of the offer's left-out fields, and point transfer->without into `hashes`. */
void transfers_leave_out(struct transfer *transfer, const struct transfer_offer *offer,
                         uint8_t hashes[TRANSFER_WITHOUT_MAX][TRANSFER_NAME_HASH_SIZE]);

/* The node must be ready to sign before the functions below are called.  They return TOO_LARGE
 * if the feed is full, or REFUSED with the reason in `*result`.  Any other error fails the
 * turn. */

/* Offer a member to another chapter.  Sets `result->id` to the id of the transfer. */
enum status transfers_offer(struct node *node, const uint8_t member[ID_SIZE],
                            const struct transfer_offer *offer,
                            struct write_result *result) MUST_CHECK;
/* Accept an offered member.  Unless `again` is set, a person who was erased here is refused,
 * and a member with the same e-mail address causes EXISTS, with that member's id in
 * `result->id`. */
enum status transfers_accept(struct node *node, const struct transfer_view *view,
                             const struct transfer_acceptance *how,
                             struct write_result *result) MUST_CHECK;
/* Sign a half-full batch early, before a transfer is read.  A full batch is signed at once,
 * which could split the changes of a step between two heads. */
enum status transfers_make_room(struct node *node) MUST_CHECK;
/* Carry out an automatic step. */
enum status transfers_step(struct node *node, struct transfer_view *view,
                           enum transfer_step step);
enum status transfers_refuse(struct node *node, const struct transfer_view *view) MUST_CHECK;
/* Add those of the fields that one of this chapter's members lacks. */
enum status transfers_refill(struct node *node, const uint8_t member[ID_SIZE],
                             struct slice offered) MUST_CHECK;
/* Write a finished transfer as released again, with these fields (R24.16). */
enum status transfers_resend(struct node *node, const struct transfer *transfer,
                             struct slice fields) MUST_CHECK;
/* Return true if the member was released and will never arrive, and this node has lost the
 * member's fields together with the key to its box. */
bool transfers_is_lost(struct node *node, const struct transfer_view *view);
/* Withdraw a transfer.  A member who was already released is put back, unless they are lost. */
enum status transfers_withdraw(struct node *node, const struct transfer_view *view,
                               struct write_result *result) MUST_CHECK;
/* End a member's transfer, whatever its state, because the member is being erased. */
enum status transfers_forget(struct node *node, const uint8_t member[ID_SIZE]) MUST_CHECK;

#endif
