/* SPDX-License-Identifier: MPL-2.0 */
/* search_index.h - the index of folded names and addresses: cards that follow the rows of each feed.
 *
 * It is in memory alone, so no file holds a name twice.  It reads what has changed when
 * somebody searches, a slice a turn: writing costs what it costs without it.  The card of who
 * is erased goes when the horizon passes, whether anybody searches or not. */
#ifndef CHAPTERD_CONTROL_MEMBERS_SEARCH_INDEX_H
#define CHAPTERD_CONTROL_MEMBERS_SEARCH_INDEX_H

#include "daemon/control/members/search_table.h"

struct node;

#define SEARCH_INDEX_IDLE_MS 3600000 /* after the last search its memory is given back */

/* The cards of one feed, and the state that they were made of. */
struct feed_index {
    struct search_table table;
    struct indexed_tier {
        uint32_t generation;
        uint64_t epoch;
        uint64_t horizon;
        uint64_t reached; /* rows up to this seq were read */
    } tier[TIERS_PUBLISHED];
    uint64_t history; /* own feed: entries up to this one were read */
    uint64_t commits_failed;
    bool wanted; /* a search found it behind */
};

struct search_index {
    struct feed_index *feed_indexes[ORIGINS_MAX]; /* by index of the feed; NULL: none */
    int64_t asked_ms;                             /* 0: not lately */
};

/* Brings the cards of that feed (NO_PEER: of all) up to date.  AGAIN: that is more than a
 * slice, and goes on in the next turns.  NO_MEMORY, or a failure of the store. */
enum status search_index_update(struct node *node, uint32_t only) MUST_CHECK;
/* True if there is more to do at once. */
bool search_index_turn(struct node *node);
void search_index_drop_all(struct node *node);

#endif
