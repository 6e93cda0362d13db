/* SPDX-License-Identifier: MPL-2.0 */
/* search_shortlist.h - Ask the search index which members "members.list" needs to read.
 *
 * The shortlist only saves work.  member_list.c reads the whole feed if there is none, and
 * applies the same filters to each record either way. */
#ifndef CHAPTERD_CONTROL_SEARCH_SEARCH_SHORTLIST_H
#define CHAPTERD_CONTROL_SEARCH_SEARCH_SHORTLIST_H

#include "daemon/control/search/search_query.h"

/* A search among more members does without the index, which would take too much memory. */
#define SEARCH_SHORTLIST_MEMBERS_MAX 500000
#define SEARCH_SHORTLIST_IDS_MAX 2000

struct node;

/* A member's place in a list. */
struct list_place {
    uint64_t seq;
    uint8_t id[ID_SIZE];
};

struct search_shortlist {
    size_t count;
    size_t taken;
    struct list_place places[SEARCH_SHORTLIST_IDS_MAX];
};

/* Check whether the index can answer the query now, for one feed or for all (NO_PEER).  A
 * missing index is built in the background for the next search. */
bool search_shortlist_prepare(struct node *node, uint32_t only,
                              const struct search_query *query);
/* Collect a feed's matches after a place, in order of id or of sequence number.  Return false
 * if the feed has too many.  search_shortlist_prepare() must have returned true for this
 * request. */
bool search_shortlist_make(struct node *node, uint32_t feed, const struct search_query *query,
                           bool by_id, const struct list_place *after,
                           struct search_shortlist *shortlist);
/* Take the next id.  Return NOT_FOUND at the end. */
enum status search_shortlist_next(struct search_shortlist *shortlist,
                                  uint8_t out_id[ID_SIZE]) MUST_CHECK;

#endif
