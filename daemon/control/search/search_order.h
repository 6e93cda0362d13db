/* SPDX-License-Identifier: MPL-2.0 */
/* search_order.h - Collect the matches of a search, and put one page of them in order.
 *
 * No sorted list is kept between requests, so an edit has nothing to update.  A request sorts
 * only its own page, which takes time in proportion to the number of matches, wherever the page
 * is.  The order is total: by the chosen field, then by name, id and chapter. */
#ifndef CHAPTERD_CONTROL_SEARCH_SEARCH_ORDER_H
#define CHAPTERD_CONTROL_SEARCH_SEARCH_ORDER_H

#include "daemon/control/search/search_table.h"

struct node_feed;
struct request;
struct search_rank;

/* A match.  It points into the index, and is valid until the index is updated. */
struct search_hit {
    size_t rank; /* the place of its value in the argument "order"; SIZE_MAX if it has none */
    const char *key;
    const struct search_entry *entry;
    const struct node_feed *feed;
};

/* Start with a zeroed struct. */
struct search_order {
    bool by_chapter;
    struct search_field field; /* unless by_chapter */
    bool by_last_name;         /* it stands in for the name, or for a missing value */
    bool descending;
    struct search_rank *ranks; /* the argument "order", sorted by key */
    size_t rank_count;
    const struct search_table *dates_of; /* the table that month_first describes, or NULL */
    bool month_first;
    struct search_hit *hits;
    size_t count;
    size_t capacity;
};

/* Read the request's arguments "sort", "by" and "order".  Without "sort", use the field
 * `otherwise`.  Fails with USAGE or NO_MEMORY, and sets the request's error. */
enum status search_order_read(struct request *request, const char *otherwise,
                              struct search_order *order) MUST_CHECK;
/* Add an entry of a feed's table.  Call this feed by feed.  Returns OK or NO_MEMORY. */
enum status search_order_add(struct search_order *order, const struct node_feed *feed,
                             const struct search_table *table,
                             const struct search_entry *entry) MUST_CHECK;
/* Give hits[from] to hits[to - 1] the places that they would have if all hits were sorted. */
void search_order_sort(struct search_order *order, size_t from, size_t to);
void search_order_done(struct search_order *order);

#endif
