/* SPDX-License-Identifier: MPL-2.0 */
/* last_change.h - Remember on which day a person or a list last changed a chapter's members.
 *
 * The gate notes this node's own date.  A chapter reports it in the flags of every summary to
 * HQ (R27.3), so it takes no sequence number and no message of its own.  HQ stores each
 * chapter's date.  "health" and the review of a count date show it. */
#ifndef CHAPTERD_RECORDS_LAST_CHANGE_H
#define CHAPTERD_RECORDS_LAST_CHANGE_H

#include "chapterd/status.h"

#include <stdint.h>

struct node;

/* Note that a person or a list has changed this node's members today. */
enum status last_change_note(struct node *node) MUST_CHECK;
/* Store a chapter's date. */
enum status last_change_put(struct node *node, const char *code, int32_t date) MUST_CHECK;
/* Return a chapter's date, or 0 if it is not known. */
int32_t last_change_of(struct node *node, const char *code);
/* Check whether this node can know a chapter's date.  Only HQ hears the others' reports. */
bool last_change_is_visible(const struct node *node, const char *code);

/* Return this node's date as bits of a summary's flags. */
uint64_t last_change_flags(struct node *node);
/* HQ: Store the date in the flags of a chapter's summary, if it is news. */
void last_change_take(struct node *node, const char *code, uint64_t flags);

#endif
