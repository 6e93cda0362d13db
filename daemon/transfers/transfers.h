/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.h - members go to another chapter: what operators say, and the steps that follow by
 * themselves (core/transfer.h). */
#ifndef CHAPTERD_TRANSFERS_TRANSFERS_H
#define CHAPTERD_TRANSFERS_TRANSFERS_H

#include "daemon/core/transfer.h"

struct node;
struct write_result;

struct transfers {
    bool any; /* the own feed had a record of a move at the last look */
    int64_t looked_ms;
};

void transfers_turn(struct node *node);
int64_t transfers_next_ms(const struct node *node);

/* For these the node must be ready to sign.  They return TOO_LARGE where the feed is full, and
 * REFUSED with the reason in *result; after any other failure the turn has failed. */

/* result->id becomes the move's. */
enum status transfers_offer(struct node *node, const uint8_t member[ID_SIZE], const char *to,
                            struct write_result *result) MUST_CHECK;
/* again: even if it is somebody who was erased here, or has the e-mail of a member (else
 * EXISTS, and result->id is that member's). */
enum status transfers_accept(struct node *node, const struct transfer_view *view, bool again,
                             struct write_result *result) MUST_CHECK;
enum status transfers_refuse(struct node *node, const struct transfer_view *view) MUST_CHECK;
/* The member was let go and will never arrive, and a restore has cost their fields here. */
bool transfers_is_lost(struct node *node, const struct transfer_view *view);
/* A member who was let go is put back, unless lost. */
enum status transfers_withdraw(struct node *node, const struct transfer_view *view,
                               struct write_result *result) MUST_CHECK;
/* The member is being erased: their move ends, wherever it stands. */
enum status transfers_forget(struct node *node, const uint8_t member[ID_SIZE]) MUST_CHECK;

#endif
