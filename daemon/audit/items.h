/* SPDX-License-Identifier: MPL-2.0 */
/* items.h - Collect the suspects and the findings of a pass.
 *
 * If memory runs out, these functions mark the pass as failed, and audit.c repeats it. */
#ifndef CHAPTERD_AUDIT_ITEMS_H
#define CHAPTERD_AUDIT_ITEMS_H

#include "daemon/audit/state.h"

#define AUDIT_RETRY_MS 2000

/* The value in a table that refers to a suspect. */
struct audit_position {
    uint64_t feed, index;
};

struct audit_item items_make(enum audit_rule rule, uint32_t feed, const uint8_t id[ID_SIZE]);
void items_done(struct audit_list *list);
void items_suspect(struct audit *audit, struct audit_item suspect);
/* Add a finding, unless the pass already has it. */
void items_report(struct audit *audit, struct audit_item finding);
/* Add an entry to a table of the pass.  `value` is an id or a struct audit_position. */
void items_index(struct audit *audit, struct id_table *table, const uint8_t key[ID_SIZE],
                 const void *value);
/* Return the suspect whose position the table has under the key, or NULL. */
struct audit_item *items_find(struct audit *audit, const struct id_table *table,
                              const uint8_t key[ID_SIZE]);
/* Ask for another pass, because a suspect cannot be judged yet. */
void items_postpone(struct node *node, int64_t after_ms);

#endif
