/* SPDX-License-Identifier: MPL-2.0 */
/* answer.h - Check the outcome when this node has asked a peer for missing changes.
 *
 * The peer answers in chunks. The last chunk carries a summary of the data (the head), signed
 * by the chapter that made the changes. sync/pull.c and sync/staging.c check that head here.
 * They then report success, failure or a mismatch to the fetch planner (core/replica.h), which
 * decides what to request next. */
#ifndef CHAPTERD_SYNC_ANSWER_H
#define CHAPTERD_SYNC_ANSWER_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

struct head;
struct node;
struct store_staging;
struct wire_changes;

/* Return the tier whose head and rows represent a set of tiers. */
int answer_leading_tier(unsigned tiers);
enum status answer_drop_staging(struct node *node, const struct store_staging *staging);
void answer_ends(struct node *node, uint64_t request);
void answer_fails(struct node *node, uint64_t request);
/* Report that a peer's answer did not match its head when applied to the local rows. */
void answer_mismatched(struct node *node, uint32_t peer, uint32_t index, unsigned tiers);
/* Validate the final head of an answer (R12.12, R13.1, R13.3, R13.4, R13.7). False means a
 * mismatch. *out_tiers gets the tiers that the answer may advance, or repair if the local rows
 * are damaged. */
bool answer_head_good(struct node *node, uint32_t index, const struct wire_changes *answer,
                      struct head *out_head, unsigned *out_tiers);
/* Note, while this node fetches its feed back, that HQ has nothing more of the hq tier that it
 * can accept (R21.15). */
void answer_hq_has_no_more(struct node *node, uint32_t index);
/* Delay further fetches of those tiers, because they exceed the roster's limits (R13.7). */
void answer_pauses(struct node *node, uint32_t index, unsigned tiers);

#endif
