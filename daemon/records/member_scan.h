/* SPDX-License-Identifier: MPL-2.0 */
/* member_scan.h - Read the rows of a feed's members in the order of their sequence numbers.
 *
 * A scan skips other types of records, but returns tombstones.  Background work limits each
 * scan to a slice, and continues from the stored position in a later turn.  Declare a scan with
 * CLEANUP(member_scan_close). */
#ifndef CHAPTERD_RECORDS_MEMBER_SCAN_H
#define CHAPTERD_RECORDS_MEMBER_SCAN_H

#include "daemon/io/store.h"

struct node;

struct member_scan {
    struct change row;
    enum status status; /* the caller can end the scan by storing a failure here */
    size_t rows_left;   /* the budget, which counts rows of every type */
    bool looks_ahead;   /* once the budget is spent, read one more row to notice the end */
    uint64_t *position;
    uint64_t last;
    struct store_txn *txn;
    uint32_t generation;
    uint32_t hq_generation; /* if not 0: where to look up a missing tier hq */
    unsigned tiers;
    struct store_cursor cursor;
};

/* Prepare to scan all rows of a generation.  Generation 0 has none. */
struct member_scan member_scan_of(struct store_txn *txn, uint32_t generation, unsigned tiers);
/* Do the same for this node's feed.  The turn needs a transaction before the first row. */
struct member_scan member_scan_own(struct node *node, unsigned tiers);
/* Do the same for both tiers of any feed.  After a restore, HQ may hold them apart. */
struct member_scan member_scan_feed(struct node *node, uint32_t feed);
/* Limit a new scan to at most rows_max rows with *position < seq <= last.  The scan advances
 * *position with each row. */
void member_scan_limit(struct member_scan *scan, uint64_t *position, uint64_t last,
                       size_t rows_max);
/* Go to the next member.  Return false at the end, at a limit or after a failure. */
bool member_scan_next(struct member_scan *scan);
/* Return OK if the scan has reached its end, AGAIN if rows may be left, or the failure. */
enum status member_scan_result(const struct member_scan *scan) MUST_CHECK;
void member_scan_close(struct member_scan *scan);

#endif
