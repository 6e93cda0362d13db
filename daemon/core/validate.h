/* SPDX-License-Identifier: MPL-2.0 */
/* validate.h - Validate a list of changes against the checksum that their author signed.
 *
 * records/apply.c, sync/staging.c and recovery/retained_offers.c call this before they accept
 * changes from a peer. The checksum of a chapter's records is a sum of one hash per record
 * (proto/digest.h). The caller supplies the current sum for each group of fields with the same
 * visibility (tier), and the stored version of each changed record. This module subtracts the
 * old versions, adds the new ones and compares the result with the signed checksum (R13.8). The
 * functions are pure and write nothing.
 *
 * A match proves that the changes are authentic, regardless of which peer delivered them (Lewi
 * et al. 2019). */
#ifndef CHAPTERD_VALIDATE_H
#define CHAPTERD_VALIDATE_H

#include "proto/digest.h"
#include "proto/head.h"

/* The stored version of a record. Its tiers may be at different sequence numbers. */
struct row_version {
    enum record_type type;
    unsigned tiers; /* 0 if the record is not stored */
    uint64_t seq[TIERS_PUBLISHED];
    uint8_t salt[SALT_SIZE];
    struct slice value[TIERS_PUBLISHED];
};

struct validation {
    const char *origin;
    unsigned tiers; /* the tiers to validate */
    /* The current sequence number of each tier. Changes up to it are skipped. */
    uint64_t from[TIERS_PUBLISHED];
    uint64_t up_to; /* the head's sequence number; a later change is a contradiction */
    bool contradiction;
    struct digest_sum sum[TIERS_PUBLISHED];
};

/* Start a validation. The caller must fill in sum[] for the tiers before the first change. */
void validate_init(struct validation *validation, const char *origin, unsigned tiers,
                   const uint64_t from[TIERS_PUBLISHED], uint64_t up_to);
/* Add one change to the sums. Return the tiers in which it is newer than the stored version.
 * The caller stores it in those tiers if the verdict is good. */
unsigned validate_change(struct validation *validation, const struct change *change,
                         const struct row_version *old);
/* Subtract a tombstone that has expired because the head's horizon passed it (R13.8, step
 * 5). */
void validate_drop(struct validation *validation, unsigned tiers, const uint8_t id[ID_SIZE],
                   const struct row_version *old);
/* Return the tiers whose digest and record count match the head. */
unsigned validate_verdict(const struct validation *validation, const struct head *head);

#endif
