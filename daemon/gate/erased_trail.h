/* SPDX-License-Identifier: MPL-2.0 */
/* erased_trail.h - Decide whether an erasure covers a membership, by following the trail.
 *
 * An erasure reaches the person's earlier memberships (R24.14).  It reaches later ones only if
 * they began because the erasure was forgotten (R24.21).  erasure/ acts on these answers, and
 * transfers/ asks before it takes a member in.  An unreadable record counts as absent. */
#ifndef CHAPTERD_GATE_ERASED_TRAIL_H
#define CHAPTERD_GATE_ERASED_TRAIL_H

#include "daemon/gate/trail.h"

/* Check whether the membership is erased.  A revoked chapter cannot pass an erasure on, so for
 * such a chapter the later memberships count too. */
bool erased_trail_covers(struct node *node, const struct trail_stop *stop);
/* Check whether the membership `stop` stems from one whose erasure was forgotten. */
bool erased_trail_was_forgotten(struct node *node, const struct trail_stop *stop);
/* Keep a reminder for each former chapter of a member whom this node erases, in case that
 * chapter is revoked before it has passed the erasure on. */
enum status erased_trail_remind(struct node *node, const uint8_t member[ID_SIZE]) MUST_CHECK;

#endif
