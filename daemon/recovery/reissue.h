/* SPDX-License-Identifier: MPL-2.0 */
/* reissue.h - Write again the changes that this chapter lost in a recovery.
 *
 * A recovery, for example from a backup, can leave out changes that survive in an older copy of
 * the data, here or at a peer.  retained_offers.c calls this module to re-apply them from
 * there. Unclear cases wait for the operator, who decides them with `chapterctl surplus`. */
#ifndef CHAPTERD_RECOVERY_REISSUE_H
#define CHAPTERD_RECOVERY_REISSUE_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

struct change;
struct head;
struct node;

/* what this node's feed has for the id */
enum surplus_here { SURPLUS_GONE, SURPLUS_REMOVED, SURPLUS_OTHER };

struct surplus_item {
    const struct change *row; /* from the old state; has at least tier federation */
    uint64_t epoch;
    enum surplus_here here;
};

typedef enum status reissue_visit(void *context, const struct surplus_item *item);

/* Return true if any change awaits the operator's decision. */
bool reissue_waits(struct node *node);
/* Visit each change that awaits a decision.  Stops at the first status other than OK that
 * `visit` returns, and returns that status. */
enum status reissue_list(struct node *node, reissue_visit *visit, void *context) MUST_CHECK;
/* Decide for one id, or for all if `id` is NULL.  With `adopt`, the record is written again as
 * it was in the old state.  Otherwise the current record stays, and the local-only data of
 * members who are gone is deleted. */
enum status reissue_decide(struct node *node, const uint8_t *id, bool adopt, uint64_t *out_done,
                           uint64_t *out_left) MUST_CHECK;
/* Reissue the changes that this node's feed lacks from a state that a peer offered.  The
 * state's rows are in `generation`, and `head` is its head in a closed epoch.  Sets
 * `*out_manual` if the operator has to decide. */
enum status reissue_state(struct node *node, uint32_t generation, unsigned tiers,
                          const struct head *head, bool *out_manual) MUST_CHECK;
/* Do the same for a state that this directory itself held before a recovery, or that is ahead
 * of or forked from the closed head. */
void reissue_own(struct node *node);

#endif
