/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_offers.h - Undo a bulk transfer by withdrawing its offers.
 *
 * "bulk.undo" calls this module.  A member whom this chapter has already released stays with
 * the new chapter, because taking them back could count them twice. */
#ifndef CHAPTERD_CONTROL_TRANSFERS_BULK_OFFERS_H
#define CHAPTERD_CONTROL_TRANSFERS_BULK_OFFERS_H

#include "daemon/members/undo.h"

/* Withdraw a page of offers, and count them in undo->by.changed.  Count those that the other
 * chapter had accepted in `*accepted` too.  Returns AGAIN if more may remain, and NOT_FOUND
 * after the last one. */
enum status bulk_offers_withdraw(struct node *node, struct undo *undo,
                                 uint64_t *accepted) MUST_CHECK;

#endif
