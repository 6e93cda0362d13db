/* SPDX-License-Identifier: MPL-2.0 */
/* member_checks.h - Check the fields of one chapter's members: the number, name and status.
 *
 * audit.c calls this module for this chapter's members and, at HQ, for every chapter's.  A
 * field that this node cannot see breaks no rule. */
#ifndef CHAPTERD_AUDIT_MEMBER_CHECKS_H
#define CHAPTERD_AUDIT_MEMBER_CHECKS_H

#include "daemon/audit/state.h"

struct store_history_entry;

/* Make the member a suspect for each rule that they may break. */
void member_checks_scan(struct node *node, uint32_t feed, const struct change *member);
/* Learn who lapsed this chapter's suspects.  Entries must come in ascending order. */
void member_checks_read_history(struct node *node, const struct store_history_entry *stored);
/* Report the suspect if their current record breaks the rule. */
void member_checks_judge(struct node *node, struct audit_item suspect,
                         const struct change *member);
bool member_checks_is_active(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE]);
bool member_checks_is_linked(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE]);

#endif
