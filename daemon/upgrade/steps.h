/* SPDX-License-Identifier: MPL-2.0 */
/* steps.h - Declare the steps that convert a store from format 1 to format 2.
 *
 * upgrade.c calls them with a loaded node, in the write transaction node->turn->txn.  They sign
 * nothing, because the node may be a restored copy. */
#ifndef CHAPTERD_UPGRADE_STEPS_H
#define CHAPTERD_UPGRADE_STEPS_H

#include "chapterd/status.h"

struct node;

/* This comes before upgrade_edit_notes(). */
enum status upgrade_note_form(struct node *node) MUST_CHECK;

/* upgrade.c calls these only if the store lacks their result. */
enum status upgrade_counters(struct node *node) MUST_CHECK;
enum status upgrade_edit_notes(struct node *node) MUST_CHECK;
enum status upgrade_merge_notes(struct node *node) MUST_CHECK;
enum status upgrade_origins(struct node *node) MUST_CHECK;

/* These leave a value alone that already has today's form. */
enum status upgrade_backup_records(struct node *node) MUST_CHECK;
enum status upgrade_checksums(struct node *node) MUST_CHECK;
enum status upgrade_clock(struct node *node) MUST_CHECK;
enum status upgrade_invitations(struct node *node) MUST_CHECK;
enum status upgrade_last_change(struct node *node) MUST_CHECK;
enum status upgrade_mirror_name(struct node *node) MUST_CHECK;
enum status upgrade_recovery_report(struct node *node) MUST_CHECK;
enum status upgrade_time(struct node *node) MUST_CHECK;

#endif
