/* SPDX-License-Identifier: MPL-2.0 */
/* settings.h - Keep a copy of this node's local settings in its feed (R26.6).
 *
 * The tiers, the retention rule, a chosen backup key and the source stay where their modules
 * keep them.  This module notices their changes, and dates each one.  Whenever two versions of
 * a setting meet, the later one wins, so their order of arrival does not matter. */
#ifndef CHAPTERD_RECOVERY_SETTINGS_H
#define CHAPTERD_RECOVERY_SETTINGS_H

#include "proto/base/mp.h"

struct node;
struct change;
struct tier_config;

/* Publish changed settings and new revocations. */
void settings_turn(struct node *node);
/* Apply the settings and revocations of a feed that has been fetched back. */
enum status settings_recover(struct node *node) MUST_CHECK;
/* Apply the later settings of a record that a peer has offered. */
enum status settings_merge(struct node *node, const struct change *record) MUST_CHECK;
/* At HQ, read the tiers that a chapter has chosen.  Return false if they are unknown. */
bool settings_tiers_of(struct node *node, uint32_t feed, struct tier_config *out);

#endif
