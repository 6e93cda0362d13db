/* SPDX-License-Identifier: MPL-2.0 */
/* answer.h - an answer ended: what that means for what was asked. */
#ifndef CHAPTERD_SYNC_ANSWER_H
#define CHAPTERD_SYNC_ANSWER_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

struct head;
struct node;
struct store_staging;
struct wire_changes;

/* The tier whose head and rows stand for a set of tiers. */
int answer_leading_tier(unsigned tiers);
enum status answer_drop_staging(struct node *node, const struct store_staging *staging);
void answer_ends(struct node *node, uint64_t request);
void answer_fails(struct node *node, uint64_t request);
/* An answer of peer did not lead my rows to its head. */
void answer_mismatched(struct node *node, uint32_t peer, uint32_t index, unsigned tiers);
/* Is the final head of an answer good (R12.12, R13.1, R13.3, R13.4, R13.7)?  If not, that is a
 * mismatch.  *out_tiers: those that the answer may advance or, where my rows are damaged,
 * mend. */
bool answer_head_good(struct node *node, uint32_t index, const struct wire_changes *answer,
                      struct head *out_head, unsigned *out_tiers);
/* While I fetch my own feed back: HQ has nothing more of tier hq that I can take (R21.15). */
void answer_hq_has_no_more(struct node *node, uint32_t index);
/* What is fetched of those tiers is larger than the roster allows (R13.7). */
void answer_pauses(struct node *node, uint32_t index, unsigned tiers);

#endif
