/* SPDX-License-Identifier: MPL-2.0 */
/* rejoin.h - Finish a recovery so that the node can write again.
 *
 * epoch.c calls this module once the node has fetched its own changes back from its peers.  The
 * module merges the data that all nodes hold with the data that only headquarters holds, and
 * starts the new signing period (epoch). */
#ifndef CHAPTERD_RECOVERY_REJOIN_H
#define CHAPTERD_RECOVERY_REJOIN_H

#include "chapterd/status.h"

#include <stdint.h>

struct node;

/* Put both tiers under one generation, rewrite the records whose tier hq was lost, and sign the
 * epoch's first head.  This node's feed must be at the closed head.  `copy_s` is for the
 * report. */
enum status rejoin_begin(struct node *node, uint64_t copy_s) MUST_CHECK;

#endif
