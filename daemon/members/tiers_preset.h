/* SPDX-License-Identifier: MPL-2.0 */
/* tiers_preset.h - Share with other chapters only what counting needs (the preset "minimal").
 *
 * The preset is a limit on top of the chapter's choices of tiers, which it leaves unchanged.
 * It is stored in the directory and also published in the feed (R26.1).  Other nodes can
 * therefore say why they lack a field, and a recovery gets the preset back.  node_turn() calls
 * tiers_preset_turn() to keep both places the same. */
#ifndef CHAPTERD_MEMBERS_TIERS_PRESET_H
#define CHAPTERD_MEMBERS_TIERS_PRESET_H

#include "proto/record.h"

#define TIERS_PRESET_MINIMAL "minimal"
#define TIERS_PRESET_DEFAULT "default"

struct node;

/* Switch the preset on or off, and start rewriting the members.  The node must be able to
 * sign. */
enum status tiers_preset_set(struct node *node, bool minimal) MUST_CHECK;
void tiers_preset_turn(struct node *node);
bool tiers_preset_is_published(struct node *node, uint32_t feed);
/* Write the key "withholding" with the codes of the chapters that have the preset, unless there
 * are none.  `only` is the one feed to consider, or NO_PEER for all that are in the totals.  A
 * list of members (`in_list`) also has the interest groups, and lacks nothing of the chapters
 * whose tier hq this node receives. */
void tiers_preset_write_chapters(struct node *node, uint32_t only, bool in_list,
                                 struct mp_writer *writer);

#endif
