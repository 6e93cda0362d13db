/* SPDX-License-Identifier: MPL-2.0 */
/* cause.h - Find out why this node's copy of a chapter's data is out of date.
 *
 * The module runs a series of checks and reports the first problem that it finds.  explain.c
 * calls it for every "explain" request. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_H
#define CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_H

#include "chapterd/status.h"
#include <stdbool.h>
#include <stdint.h>

struct finding;
struct node;

/* Diagnose the feed with that index.  *out receives the cause, its description and the remedy.
 * The remedy is empty if there is nothing to do. */
enum status cause_find(struct node *node, uint32_t index, struct finding *out) MUST_CHECK;
/* Return whether another node is neither connected nor heard from. */
bool cause_is_silent(struct node *node, uint32_t index);
/* Return the code of a connected peer that claims to have more of the feed, or NULL. */
const char *cause_who_has_more(const struct node *node, uint32_t index);

#endif
