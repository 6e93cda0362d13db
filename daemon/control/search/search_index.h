/* SPDX-License-Identifier: MPL-2.0 */
/* search_index.h - Keep an in-memory index for searching members.
 *
 * The index is never written to disk, so no file holds a second copy of a name.  It is built at
 * the first search, so a node on which nobody searches does not pay for it.  From then on the
 * event loop calls search_index_turn() to follow the feeds in batches.  Removed and erased
 * members therefore leave the index even if nobody searches again. */
#ifndef CHAPTERD_CONTROL_SEARCH_SEARCH_INDEX_H
#define CHAPTERD_CONTROL_SEARCH_SEARCH_INDEX_H

#include "daemon/control/search/search_table.h"
#include "daemon/turn/feed_basis.h"

struct node;
struct request;

#define SEARCH_INDEX_IDLE_MS 3600000 /* the index is freed this long after the last search */
/* A chapter seldom searches the other chapters, and a host would hold that index once for each
 * of its nodes.  So it is freed early if it takes only a moment to build.  An open table in the
 * web UI asks often enough to keep it. */
#define SEARCH_INDEX_OTHERS_IDLE_MS 10000
#define SEARCH_INDEX_OTHERS_MEMBERS_MAX 50000

/* The index of one feed, and the state of the feed that it reflects. */
struct feed_index {
    struct search_table table;
    struct indexed_tier {
        struct feed_basis basis;
        uint64_t horizon;
        uint64_t reached; /* last sequence number indexed */
    } tier[TIERS_PUBLISHED];
    uint64_t history; /* this node's feed only: last history entry indexed */
    uint64_t version; /* starts at random, and grows with each change of the table */
    bool wanted;      /* an update has work left */
};

struct search_index {
    struct feed_index *feed_indexes[ORIGINS_MAX]; /* by feed index; NULL if not indexed */
    int64_t asked_ms;                             /* time of the last search; 0: none yet */
    int64_t others_until_ms; /* when to free other chapters' indexes early; 0: never */
};

/* Update the index of one feed, or of all feeds if `only` is NO_PEER.  Returns AGAIN if the
 * work exceeds one batch and continues in later turns.  Fails with NO_MEMORY or a store
 * error. */
enum status search_index_update(struct node *node, uint32_t only) MUST_CHECK;
/* Do the same for a request.  Returns AGAIN, to park the request, until the index is up to date
 * or the argument "wait_ms" has run out.  A failure sets the request's error. */
enum status search_index_await(struct request *request, uint32_t only,
                               bool *out_complete) MUST_CHECK;
/* Continue pending updates and free unused indexes.  Returns true if more work is ready. */
bool search_index_turn(struct node *node);
int64_t search_index_next_ms(const struct node *node);
void search_index_drop_all(struct node *node);

#endif
