/* SPDX-License-Identifier: MPL-2.0 */
/* moved.h - Find the members of a dissolved chapter whom a new chapter has accepted.
 *
 * Such members stay in the old feed until HQ rewrites it, which HQ puts off while the receiver
 * is answering.  They already count at the new chapter, so the commands that report a revoked
 * chapter's members leave them out.  HQ's signed feed decides, so every node agrees. */
#ifndef CHAPTERD_DISSOLUTION_MOVED_H
#define CHAPTERD_DISSOLUTION_MOVED_H

#include "daemon/days/joined.h"
#include "daemon/dissolution/dissolution.h"

struct node_feed;

bool moved_has(struct node *node, const struct node_feed *feed, const uint8_t member[ID_SIZE]);
/* Visit each of the feed's members who has moved, with a count of 1. */
enum status moved_walk(struct node *node, uint32_t feed, joined_visit *visit,
                       void *context) MUST_CHECK;
struct moved moved_from(struct node *node, uint32_t feed);

#endif
