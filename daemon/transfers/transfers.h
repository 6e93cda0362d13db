/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.h - Transfer members from one chapter to another.
 *
 * The control commands call this module when an operator offers, accepts, refuses or withdraws
 * a transfer.  node_turn() calls transfers_turn() to carry out the remaining steps
 * automatically.  core/transfer.h decides which step comes next. */
#ifndef CHAPTERD_TRANSFERS_TRANSFERS_H
#define CHAPTERD_TRANSFERS_TRANSFERS_H

#include "daemon/core/transfer.h"

struct node;
struct write_result;

struct transfers {
    bool any; /* this node's feed had a transfer record at the last check */
    int64_t looked_ms;
};

void transfers_turn(struct node *node);
int64_t transfers_next_ms(const struct node *node);

/* Purge the sealed box that was just removed from every node's files, once its batch is over. */
enum status transfers_wipe_later(struct node *node) MUST_CHECK;

/* Check whether any member of this chapter has been transferred, or a transfer is under way. */
bool transfers_ever(struct node *node);
/* Get the chapter to which a former member was transferred.  Returns NOT_FOUND for any other
 * id, including that of a member who is back or has been erased. */
enum status transfers_destination(struct node *node, const uint8_t member[ID_SIZE],
                                  char out_chapter[CODE_SIZE]) MUST_CHECK;

/* The node must be ready to sign before the functions below are called.  They return TOO_LARGE
 * if the feed is full, or REFUSED with the reason in `*result`.  Any other error fails the
 * turn. */

/* Offer a member to the chapter `to`.  Sets `result->id` to the id of the transfer. */
enum status transfers_offer(struct node *node, const uint8_t member[ID_SIZE], const char *to,
                            struct write_result *result) MUST_CHECK;
/* Accept an offered member.  Unless `again` is set, a person who was erased here is refused,
 * and a member with the same e-mail address causes EXISTS, with that member's id in
 * `result->id`. */
enum status transfers_accept(struct node *node, const struct transfer_view *view, bool again,
                             struct write_result *result) MUST_CHECK;
enum status transfers_refuse(struct node *node, const struct transfer_view *view) MUST_CHECK;
/* Return true if the member was released and will never arrive, and this node has lost the
 * member's fields in a restore. */
bool transfers_is_lost(struct node *node, const struct transfer_view *view);
/* Withdraw a transfer.  A member who was already released is put back, unless they are lost. */
enum status transfers_withdraw(struct node *node, const struct transfer_view *view,
                               struct write_result *result) MUST_CHECK;
/* End a member's transfer, whatever its state, because the member is being erased. */
enum status transfers_forget(struct node *node, const uint8_t member[ID_SIZE]) MUST_CHECK;

#endif
