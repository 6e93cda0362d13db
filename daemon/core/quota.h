/* SPDX-License-Identifier: MPL-2.0 */
/* quota.h - Enforce the limits on the number and size of a chapter's records (R13.7).
 *
 * Headquarters sets the limits for each chapter. sync/ and records/apply.c check them before
 * they store that chapter's changes. A failed check is remembered, and `status` reports it,
 * until the same tier passes the same check or HQ changes what the chapter may send. */
#ifndef CHAPTERD_QUOTA_H
#define CHAPTERD_QUOTA_H

#include "proto/digest.h"
#include "proto/record.h"

struct head;

struct quota {
    unsigned too_many;  /* the tiers that were refused for the number of records */
    unsigned too_large; /* the tiers that were refused for their size */
    /* Copied from the roster entry in force. */
    uint64_t records_max, bytes_max, epoch, until_seq;
    enum chapter_state state;
};

bool quota_is_exceeded(const struct quota *quota);
/* Take the limits from a roster entry. Return true if refused changes should be tried again. */
bool quota_update(struct quota *quota, const struct roster_entry *entry);
/* Check the record count of a head that is new for the given tiers. */
bool quota_allows(struct quota *quota, unsigned tiers, const struct head *head);
/* Return those of the given tiers that exceed the byte limit. */
unsigned quota_over_bytes(struct quota *quota, unsigned tiers,
                          const struct digest_sum sums[TIERS_PUBLISHED]);
/* Check the size of an answer whose signed head has not arrived yet. */
bool quota_allows_unverified(struct quota *quota, unsigned tiers, uint64_t rows,
                             uint64_t bytes);

#endif
