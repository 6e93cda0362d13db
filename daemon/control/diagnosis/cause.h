/* SPDX-License-Identifier: MPL-2.0 */
/* cause.h - why a chapter's feed is as it is here. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_H
#define CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_H

#include "chapterd/status.h"
#include <stdint.h>

struct finding;
struct node;

/* The cause, its text and the remedy ("" if there is nothing to do). */
enum status cause_find(struct node *node, uint32_t index, struct finding *out) MUST_CHECK;

#endif
