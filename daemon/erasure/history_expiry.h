/* SPDX-License-Identifier: MPL-2.0 */
/* history_expiry.h - Delete the history that is older than the setting history_days.
 *
 * The history holds the members' former values.  It is deleted strictly from its oldest end, so
 * the entries that remain never have a gap.  An import is forgotten in the same transaction as
 * the first of its entries, so it is undone whole or not at all.  daily.c calls this module
 * after each start and then every hour. */
#ifndef CHAPTERD_ERASURE_HISTORY_EXPIRY_H
#define CHAPTERD_ERASURE_HISTORY_EXPIRY_H

#include <stdbool.h>
#include <stdint.h>

struct node;

/* Queue a job that deletes all history that has expired at `now_s`, which must be a trusted
 * time.  Does nothing if the job is queued already.  Returns false if it cannot be queued. */
bool history_expiry_prune(struct node *node, uint64_t now_s);

#endif
