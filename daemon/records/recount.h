/* SPDX-License-Identifier: MPL-2.0 */
/* recount.h - Check the stored records of one chapter for damage.
 *
 * A recount reads a snapshot of the store and recomputes the checksums of the chapter's rows.
 * It compares them with the stored checksums and with those that the chapter signed. It can
 * also check the id index and the member counters. records/verify.c runs recounts in the
 * background, and sync/staging.c runs one before it blames a chapter for a mismatch. */
#ifndef CHAPTERD_RECORDS_RECOUNT_H
#define CHAPTERD_RECORDS_RECOUNT_H

#include "proto/record.h"

struct node;
struct recount;
struct store;

/* The result for each tier. */
struct recount_verdict {
    unsigned held;  /* tiers that have a head */
    unsigned wrong; /* those of `held` that failed the check */
    uint32_t generation[TIERS_PUBLISHED];
    uint8_t expected[TIERS_PUBLISHED][HASH_SIZE];
    uint8_t actual[TIERS_PUBLISHED][HASH_SIZE];
    const char *reason; /* a static message about the first failure */
    uint64_t members;
};

enum recount_depth {
    RECOUNT_STORED, /* compare the stored sums with the heads */
    RECOUNT_ROWS,   /* also recompute the sums from the rows */
    RECOUNT_ALL     /* also check the id index and the member counters */
};

/* Recount a feed at once, and return true if its rows match its head. Rows that were damaged
 * since the last recount are no evidence against the origin (R13.12). */
bool recount_rows_clean(struct node *node, uint32_t feed, unsigned tiers);
/* Open a snapshot of the origin's feed or, if `next` is true, of the first feed after it.
 * Return NOT_FOUND if there is no such feed. */
enum status recount_open(struct store *store, const char *origin, bool next, unsigned tiers,
                         enum recount_depth depth, struct recount **out) MUST_CHECK;
void recount_close(struct recount **recount);
const char *recount_origin(const struct recount *recount);
/* Process up to `max` more rows. Set *out_done when none are left. */
enum status recount_slice(struct recount *recount, size_t max, bool *out_done) MUST_CHECK;
/* Return the number of rows processed so far. */
uint64_t recount_rows(const struct recount *recount);
enum status recount_judge(struct recount *recount, struct recount_verdict *out) MUST_CHECK;

#endif
