/* SPDX-License-Identifier: MPL-2.0 */
/* early.h - Find out whether the members were counted before their count date began (R23.7).
 *
 * draft.c notes here when it made a draft, and asks this module whether to keep the draft. */
#ifndef CHAPTERD_DAYS_EARLY_H
#define CHAPTERD_DAYS_EARLY_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

struct node;

/* Record when the members were counted for a date that is not known to have begun. */
enum status early_note_count(struct node *node, int32_t date) MUST_CHECK;
/* Delete that record, if there is one. */
enum status early_forget(struct node *node, int32_t date) MUST_CHECK;
/* Check whether the draft for the date was made too early. */
bool early_was_counted(struct node *node, int32_t date);

#endif
