/* SPDX-License-Identifier: MPL-2.0 */
/* counted.h - Decide where a feed's members are counted today (PROTOCOL.md, section 5).
 *
 * The roster decides.  The commands that show counts and HQ's table of distinct persons ask
 * here.  A count date has its own lists of chapters and interest groups. */
#ifndef CHAPTERD_TRUST_COUNTED_H
#define CHAPTERD_TRUST_COUNTED_H

#include <stdint.h>

struct node;

enum counted_as { COUNTED_IN_TOTAL, COUNTED_AS_GROUP, COUNTED_AS_REVOKED };

enum counted_as counted_as(const struct node *node, uint32_t feed);
/* Return the feed that is billed for the members of a dissolved chapter until they have moved.
 * That is HQ's own if the receiver has gone too.  Return NO_PEER if the members go nowhere. */
uint32_t counted_receiver(const struct node *node, uint32_t feed);
/* Return "group" or "revoked", or NULL for COUNTED_IN_TOTAL. */
const char *counted_as_name(enum counted_as as);
/* Return the name of the feed's region, or NULL if it has none. */
const char *counted_region(const struct node *node, uint32_t feed);
/* Store for each feed the first feed of its region, which stands for that region.  The feeds
 * without a region are treated as one region. */
void counted_regions(const struct node *node, uint32_t *out_first);
/* Return the number of revoked chapters, including dissolved ones. */
uint32_t counted_revoked_chapters(const struct node *node);

#endif
