/* SPDX-License-Identifier: MPL-2.0 */
/* progress.h - Report which nodes and databases have confirmed an erasure.
 *
 * The commands that erase a member or dissolve a chapter call this module, and so does
 * follow_up.h.  It only reads the confirmations that purge.h has collected. */
#ifndef CHAPTERD_ERASURE_PROGRESS_H
#define CHAPTERD_ERASURE_PROGRESS_H

#include "daemon/erasure/databases.h"

struct node;

#define ERASE_NOT_YET UINT64_MAX

struct erase_report {
    uint64_t seq; /* the last change that every node must purge */
    /* At HQ, by feed: the horizon that every node must also confirm of a revoked feed.  It is
     * ERASE_NOT_YET until HQ has rewritten that feed, and 0 if the feed is not concerned. */
    uint64_t revoked[ORIGINS_MAX];
    bool any_custody;    /* a restored HQ may have forgotten which feed had the member */
    bool recorded;       /* the feed has the erasure record */
    bool history_purged; /* the member's history entries are deleted */
    bool purged_here;    /* this node's store has also been compacted since */
    bool forgotten;      /* this node's horizon has passed the tombstone */
    bool hq_stated;      /* HQ has confirmed the removal, which must come first (R13.16) */
    bool held;           /* a held backup that has the member is yet to be replaced */
    char confirmed[ORIGINS_MAX][CODE_SIZE]; /* nodes that have purged the member */
    size_t confirmed_count;
    char waiting[ORIGINS_MAX][CODE_SIZE]; /* nodes that have not confirmed yet */
    size_t waiting_count;
    char shut_out[ORIGINS_MAX][CODE_SIZE]; /* suspended or revoked, so they cannot be forced */
    size_t shut_out_count;
    struct erase_database {
        const char *node;
        char name[DATABASE_NAME_SIZE];
    } databases[DATABASES_MAX + 1]; /* still to confirm: this node's, and one of HQ's */
    size_t database_count;
};

/* Report the progress of an erasure.  Returns NOT_FOUND if `id` was not erased on this node. */
enum status erase_report(struct node *node, const uint8_t id[ID_SIZE],
                         struct erase_report *out_report) MUST_CHECK;
/* Report how far the nodes have purged this node's feed up to `seq`. */
enum status erase_progress(struct node *node, uint64_t seq,
                           struct erase_report *out_report) MUST_CHECK;
/* Like erase_progress(), for a purge that also covers a revoked feed up to `horizon`. */
enum status erase_progress_with(struct node *node, uint64_t seq, uint32_t feed,
                                uint64_t horizon, struct erase_report *out_report) MUST_CHECK;
/* Describe the first unfinished step of the purge, or return NULL if it is complete. */
const char *erase_waits_for(const struct erase_report *report);

#endif
