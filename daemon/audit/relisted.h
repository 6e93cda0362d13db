/* SPDX-License-Identifier: MPL-2.0 */
/* relisted.h - Find transferred members whom an import has added again under a new id.
 *
 * Versions before 0.3 allowed that.  Only this chapter's history links the two records, and
 * shows that no person chose to enter the second one.  audit.c passes it the entries, oldest
 * first. */
#ifndef CHAPTERD_AUDIT_RELISTED_H
#define CHAPTERD_AUDIT_RELISTED_H

#include "daemon/audit/state.h"

struct store_history_entry;

void relisted_read_history(struct node *node, const struct store_history_entry *stored);

#endif
