/* SPDX-License-Identifier: MPL-2.0 */
/* undo_removal.h - Bring back a removed member from the local history. */
#ifndef CHAPTERD_MEMBERS_UNDO_REMOVAL_H
#define CHAPTERD_MEMBERS_UNDO_REMOVAL_H

#include "daemon/own/fields.h"
#include "daemon/own/history.h"

/* Return true if a removal at that time is recent enough to be undone. */
bool undo_removal_is_recent(struct node *node, uint64_t time_s);
/* Copy the entry of such a removal into `buffer`, which has HISTORY_ENTRY_SIZE_MAX bytes, and
 * decode it.  Returns NOT_FOUND unless it has the member's newest version. */
enum status undo_find_removal(struct node *node, const uint8_t id[ID_SIZE], uint8_t *buffer,
                              struct history_entry *out) MUST_CHECK;
/* Restore a removed member from the history. */
enum status undo_removal(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result) MUST_CHECK;
/* Restore a member whom a transfer removed.  The caller knows that no other chapter has
 * them. */
enum status undo_transfer(struct node *node, const uint8_t id[ID_SIZE],
                          struct write_result *out_result) MUST_CHECK;

#endif
