/* SPDX-License-Identifier: MPL-2.0 */
/* reissue.h - what the own feed lacks of a kept state is written once more. */
#ifndef CHAPTERD_RECOVERY_REISSUE_H
#define CHAPTERD_RECOVERY_REISSUE_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

struct change;
struct head;
struct node;

enum surplus_here { SURPLUS_GONE, SURPLUS_REMOVED, SURPLUS_OTHER }; /* what the own feed has */

struct surplus_item {
    const struct change *row; /* as the former state has it; tier federation at least */
    uint64_t epoch;
    enum surplus_here here;
};

typedef enum status reissue_visit(void *context, const struct surplus_item *item);

/* Does anything wait for the operator's decision? */
bool reissue_waits(struct node *node);
/* Visits what waits for that.  Ends with what the visitor returns, unless that is OK. */
enum status reissue_list(struct node *node, reissue_visit *visit, void *context) MUST_CHECK;
/* Decides for one id, or with NULL for all.  adopt: the record is written again, as it was
 * then.  Else it stays as it is here, and what this node alone had of members that are gone is
 * deleted. */
enum status reissue_decide(struct node *node, const uint8_t *id, bool adopt, uint64_t *out_done,
                           uint64_t *out_left) MUST_CHECK;
/* Issues again what the rows of number, at that head of a closed epoch, have and the own feed
 * lacks.  It is what a replica offered.  *out_manual: the operator must decide. */
enum status reissue_state(struct node *node, uint32_t generation, unsigned tiers,
                          const struct head *head, bool *out_manual) MUST_CHECK;
/* What this directory itself held beyond or beside the closed head, or before a recovery. */
void reissue_own(struct node *node);

#endif
