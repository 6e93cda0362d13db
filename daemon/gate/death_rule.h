/* SPDX-License-Identifier: MPL-2.0 */
/* death_rule.h - Keep a member who has died "left", until a person corrects that (R29.18).
 *
 * Any change may record a death.  policy.h says which changes may take one back.  The gate
 * calls this module before membership.h, which has nothing to decide about such a member. */
#ifndef CHAPTERD_GATE_DEATH_RULE_H
#define CHAPTERD_GATE_DEATH_RULE_H

#include "daemon/own/fields.h"
#include "daemon/own/write.h"
#include "proto/members/death.h"

/* Room for the encoded values, which must outlive the write. */
struct death_room {
    uint8_t bytes[2 * DEATH_MARK_SIZE];
};

/* Apply the rule to the merged fields in the scratch area.  Return true if that has decided the
 * status, or has refused the change. */
bool death_rule_apply(struct node *node, const struct write_op *op, struct death_room *room,
                      struct write_result *result);
/* Check whether the change in the scratch area takes a death back. */
bool death_rule_corrects(struct write_scratch *scratch);

#endif
