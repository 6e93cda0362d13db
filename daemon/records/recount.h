/* SPDX-License-Identifier: MPL-2.0 */
/* recount.h - do the rows of one snapshot add up to its sums, heads, index and census? */
#ifndef CHAPTERD_RECORDS_RECOUNT_H
#define CHAPTERD_RECORDS_RECOUNT_H

#include "proto/record.h"

struct node;
struct recount;
struct store;

/* How each tier stands. */
struct recount_verdict {
    unsigned held;  /* tiers that have a head */
    unsigned wrong; /* of those */
    uint32_t generation[TIERS_PUBLISHED];
    uint8_t expected[TIERS_PUBLISHED][HASH_SIZE];
    uint8_t actual[TIERS_PUBLISHED][HASH_SIZE];
    const char *reason; /* of the first wrong tier; static */
    uint64_t members;
};

enum recount_depth {
    RECOUNT_STORED, /* the stored sums against the heads */
    RECOUNT_ROWS,   /* sums from the rows, too */
    RECOUNT_ALL     /* and the index of ids and the census */
};

/* Do the rows lead to my head, as they are stored at this moment?  Rows that were damaged since
 * the last recount prove nothing against the origin (R13.12). */
bool recount_rows_clean(struct node *node, uint32_t feed, unsigned tiers);
/* Opens a snapshot of the origin's feed; with next, of the first feed after it.  NOT_FOUND:
 * there is none. */
enum status recount_open(struct store *store, const char *origin, bool next, unsigned tiers,
                         enum recount_depth depth, struct recount **out) MUST_CHECK;
void recount_close(struct recount **recount);
const char *recount_origin(const struct recount *recount);
/* Goes on by up to max rows; *out_done when there are none left. */
enum status recount_slice(struct recount *recount, size_t max, bool *out_done) MUST_CHECK;
/* How many rows have been counted. */
uint64_t recount_rows(const struct recount *recount);
enum status recount_judge(struct recount *recount, struct recount_verdict *out) MUST_CHECK;

#endif
