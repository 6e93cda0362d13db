/* SPDX-License-Identifier: MPL-2.0 */
/* sending.h - Offer files to this node's holders, serve their pieces, and take the receipts.
 *
 * A node sends its own file.  HQ also sends those of its guests. */
#ifndef CHAPTERD_HELD_SENDING_H
#define CHAPTERD_HELD_SENDING_H

#include "daemon/held/state.h"

/* Check whether the holder at this place gets the owner's files. */
bool sending_goes_to(const struct node *node, const struct held_owner *owner, int holder);
/* Check whether the holder may still have an older file of the owner. */
bool sending_is_behind(const struct node *node, const struct held_owner *owner, int holder);
/* Check whether HQ has given a guest's newest file to another machine. */
bool sending_is_passed_on(const struct node *node, const struct held_owner *owner);
/* Read the owner's newest file once in each run, and drop it if it is damaged. */
void sending_check(struct node *node, struct held_owner *owner);
/* Report that the owner has a new file. */
void sending_restart(struct node *node, struct held_owner *owner);
/* Forget what the holder has, so that everything is offered again. */
void sending_ask_again(struct node *node, int holder);
void sending_turn(struct node *node);
void sending_on_want(struct node *node, struct link *link, struct slice message);
/* Return the owner that the receipt is about, or NULL if it was ignored. */
struct held_owner *sending_take_receipt(struct node *node, struct link *link,
                                        struct slice message);

#endif
