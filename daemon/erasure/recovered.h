/* SPDX-License-Identifier: MPL-2.0 */
/* recovered.h - Remove erased members from the report of the last recovery.
 *
 * That report (recovery/rejoin.c) lists the ids of members whose fields may be outdated.
 * erase.c calls this module when it has purged the history. */
#ifndef CHAPTERD_ERASURE_RECOVERED_H
#define CHAPTERD_ERASURE_RECOVERED_H

#include "chapterd/status.h"

struct node;

/* The turn must have a write transaction. */
enum status recovered_forget_erased(struct node *node) MUST_CHECK;

#endif
