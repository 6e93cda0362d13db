/* SPDX-License-Identifier: MPL-2.0 */
/* feed_end.h - Decide when a node may act on what a revoked chapter's feed lacks. */
#ifndef CHAPTERD_RECORDS_FEED_END_H
#define CHAPTERD_RECORDS_FEED_END_H

#include <stdbool.h>

struct node;

/* Check whether the chapter is revoked and this node has the end of its feed.  A restore of HQ
 * may have lost the only copy of that, so HQ waits for it only for a minute (R25.1). */
bool feed_end_is_final(struct node *node, const char *chapter);

#endif
