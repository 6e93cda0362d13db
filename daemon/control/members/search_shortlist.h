/* SPDX-License-Identifier: MPL-2.0 */
/* search_shortlist.h - Ask the search index which members "members.list" needs to read.
 *
 * The shortlist only saves work.  member_list.c reads the whole feed if there is none, and
 * applies the same filters to each record either way. */
#ifndef CHAPTERD_CONTROL_MEMBERS_SEARCH_SHORTLIST_H
#define CHAPTERD_CONTROL_MEMBERS_SEARCH_SHORTLIST_H

#include "daemon/control/members/search_query.h"

/* A search among more members does without the index, which would take too much memory. */
#define SEARCH_SHORTLIST_MEMBERS_MAX 500000
#define SEARCH_SHORTLIST_IDS_MAX 2000

struct node;

struct search_shortlist {
    size_t count;
    size_t taken;
    uint8_t ids[SEARCH_SHORTLIST_IDS_MAX][ID_SIZE];
};

/* Check whether the index can answer the query now, for one feed or for all (NO_PEER).  A
 * missing index is built in the background for the next search. */
bool search_shortlist_prepare(struct node *node, uint32_t only,
                              const struct search_query *query);
/* Collect a feed's matching ids above `after`.  Return false if the feed has too many matches.
 * search_shortlist_prepare() must have returned true for this request. */
bool search_shortlist_make(const struct node *node, uint32_t feed,
                           const struct search_query *query, const uint8_t after[ID_SIZE],
                           struct search_shortlist *shortlist);
/* Take the next id in ascending order.  Return NOT_FOUND at the end. */
enum status search_shortlist_next(struct search_shortlist *shortlist,
                                  uint8_t out_id[ID_SIZE]) MUST_CHECK;

#endif
