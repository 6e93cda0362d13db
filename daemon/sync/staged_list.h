/* SPDX-License-Identifier: MPL-2.0 */
/* staged_list.h - Apply a staged answer to the feed's present rows, as a list of changes.
 *
 * Readers must never see rows that match no head, so the list is stored in one turn.  The
 * validation takes as long as that, but writes nothing.  staging.c therefore has a long list
 * validated in slices first. */
#ifndef CHAPTERD_SYNC_STAGED_LIST_H
#define CHAPTERD_SYNC_STAGED_LIST_H

#include "daemon/core/validate.h"
#include "daemon/io/store.h"

struct node;

/* Validate the next slice in all staged tiers.  Return AGAIN if more remains.  The result holds
 * only for this turn. */
enum status staged_list_validate_slice(struct node *node, uint32_t index,
                                       const struct store_staging *staging,
                                       const struct head *head,
                                       struct validation *out_validation) MUST_CHECK;
/* Do the work of apply_list().  `validation` is the result of the slices, or NULL. */
enum status staged_list_apply(struct node *node, uint32_t index, unsigned tiers,
                              const struct store_staging *staging, const struct head *head,
                              struct validation *validation, unsigned *out_applied,
                              unsigned *out_paused) MUST_CHECK;

#endif
