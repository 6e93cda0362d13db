/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_offers.h - Find out what became of a bulk transfer's offers, or withdraw them.
 *
 * "bulk.list" and "bulk.undo" call this module.  A member whom this chapter has already
 * released stays with the new chapter, because taking them back could count them twice. */
#ifndef CHAPTERD_CONTROL_TRANSFERS_BULK_OFFERS_H
#define CHAPTERD_CONTROL_TRANSFERS_BULK_OFFERS_H

#include "daemon/members/undo.h"

struct bulk_offers {
    uint64_t accepted; /* members who have gone to the new chapter */
    bool any_open;     /* an undo would withdraw something */
};

/* Count the offers by their fate. */
enum status bulk_offers_count(struct node *node, const struct import *bulk,
                              struct bulk_offers *out_offers) MUST_CHECK;
/* Withdraw a page of offers, and count them in undo->by.changed.  Count those that the other
 * chapter had accepted in `*accepted` too.  Returns AGAIN if more may remain, and NOT_FOUND
 * after the last one. */
enum status bulk_offers_withdraw(struct node *node, struct undo *undo,
                                 uint64_t *accepted) MUST_CHECK;

#endif
