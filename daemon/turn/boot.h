/* SPDX-License-Identifier: MPL-2.0 */
/* boot.h - the number of this start, which beats name. */
#ifndef CHAPTERD_TURN_BOOT_H
#define CHAPTERD_TURN_BOOT_H

#include "chapterd/status.h"
#include "daemon/turn/state.h"

/* Counts this start.  Without room members can be looked at all the same: then it is OK, and to
 * be called again (self->boot_counted); until it is counted there are no beats. */
enum status boot_count(struct node *node) MUST_CHECK;

#endif
