/* SPDX-License-Identifier: MPL-2.0 */
/* removals.h - Guard against accidental mass removal of members.
 *
 * This module counts each chapter's removals over a window of one day. When there are too many,
 * the commands that remove members ask the operator to confirm, and headquarters (HQ) raises an
 * alarm. own/write.c and records/apply.c report each removal. */
#ifndef CHAPTERD_RECORDS_REMOVALS_H
#define CHAPTERD_RECORDS_REMOVALS_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"
#include "proto/record.h"

struct node;
struct store_txn;

/* The removals in one window, the number of members at its start, and HQ's last alarm. */
struct removal_window {
    uint64_t began_s; /* wall-clock start of the window; 0: none */
    uint64_t records;
    uint64_t removed;
    uint64_t told_s; /* when HQ last raised the alarm; 0: it has not */
    uint64_t told_records;
    uint64_t told_removed;
    bool dirty;
};

struct removals {
    struct removal_window windows[ORIGINS_MAX]; /* by feed; a chapter uses only its own */
    uint64_t refused; /* removals refused since startup for lack of confirmation */
    bool paused;
};

/* Check whether removing `more` further members needs the operator's confirmation. */
bool removals_need_confirm(struct node *node, uint64_t more);
/* Record the operator's confirmation and restart the count. */
void removals_confirmed(struct node *node);
/* Count members of the feed that this turn removed. A negative number counts restored
 * members. */
void removals_note(struct node *node, uint32_t index, int64_t removed);
/* Stop or resume counting.  Transfers and the retention rule make no removals. */
void removals_pause(struct node *node, bool paused);
/* Return what a received change of tier federation adds to the count.  A transfer's changes
 * cancel each other out, so add up a whole list before calling removals_note(). */
int removals_of_change(enum record_type type, struct slice before, struct slice after);
/* Count the feed's members and those that it has transferred, to compare two snapshots.
 * Returns 0 if this node does not count the feed's removals. */
uint64_t removals_accounted_for(struct node *node, uint32_t index);
/* HQ: Check whether the feed has a recent alarm, and get its figures. */
bool removals_told(const struct node *node, uint32_t index, uint64_t *out_removed,
                   uint64_t *out_records);
enum status removals_flush(struct node *node) MUST_CHECK; /* call before the commit */
enum status removals_load(struct node *node, struct store_txn *txn) MUST_CHECK;

#endif
