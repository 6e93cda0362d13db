/* SPDX-License-Identifier: MPL-2.0 */
/* rescue.h - Keep the members whom HQ has handed over to a chapter that it had already revoked.
 *
 * A restored HQ may forget a revocation, and go on using that chapter as a receiver.  When the
 * revocation comes back as surplus, it discards those members, whose dissolved chapter has been
 * purged.  reissue.c calls this module first, and HQ takes them in itself (R25.13). */
#ifndef CHAPTERD_RECOVERY_RESCUE_H
#define CHAPTERD_RECOVERY_RESCUE_H

#include "proto/record.h"

struct node;

/* Take in the members that this roster entry is about to discard, if there are any. */
enum status rescue_members(struct node *node, struct slice roster_entry) MUST_CHECK;

#endif
