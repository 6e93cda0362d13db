/* SPDX-License-Identifier: MPL-2.0 */
/* stranded.h - Take back a transferred member whose arrival a revocation has discarded.
 *
 * A transfer ends without HQ.  If HQ revokes the new chapter before it has the arrival, the
 * member is in no feed (R24.15).  erasure/follow_up.c calls this module for each departure. */
#ifndef CHAPTERD_TRANSFERS_STRANDED_H
#define CHAPTERD_TRANSFERS_STRANDED_H

#include "proto/record.h"

struct node;

/* Check whether the departure's member is stranded. */
bool stranded_is(struct node *node, const struct change *departure);
/* Restore the member from the history.  The node must be ready to sign.  Returns AGAIN if that
 * must wait for a count date's count. */
enum status stranded_take_back(struct node *node, const struct change *departure) MUST_CHECK;

#endif
