/* SPDX-License-Identifier: MPL-2.0 */
/* numbers.h - Give each member number (external_id) to at most one present member.
 *
 * An undo or a review also must not add a second member with the same name and e-mail address.
 *
 * This is the gate's rule "one record" (gate.h). */
#ifndef CHAPTERD_GATE_NUMBERS_H
#define CHAPTERD_GATE_NUMBERS_H

#include "daemon/gate/member_index.h"

/* The rule searches by these kinds of key before it lets a removed member come back. */
#define NUMBERS_KEYS (MEMBER_KEY(BY_NUMBER) | MEMBER_KEY(BY_PERSON))

/* Find a present member other than `except`, which may be NULL, who has the number in this map
 * of fields.  Return NOT_FOUND if there is none. */
enum status numbers_find(struct node *node, struct slice fields, const uint8_t *except,
                         uint8_t out_id[ID_SIZE]) MUST_CHECK;
/* Apply the rule to the merged fields in the scratch area.  A refusal is left in the result. */
enum status numbers_check(struct node *node, const struct write_op *op,
                          struct write_result *result) MUST_CHECK;

/* Decide whether a record describes the member who has its number, or someone else. */
enum numbers_claim { CLAIM_HOLDER, CLAIM_DOUBTFUL, CLAIM_NEWCOMER };
enum status numbers_judge(struct node *node, const uint8_t holder[ID_SIZE], struct slice fields,
                          enum numbers_claim *out_claim) MUST_CHECK;

#endif
