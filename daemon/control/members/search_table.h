/* SPDX-License-Identifier: MPL-2.0 */
/* search_table.h - Hold the searchable text of one chapter's members in memory.
 *
 * The table has one entry per member.  search_index.c fills it, and find.c scans it for each
 * search.  A removed entry is overwritten so that no personal data stays in memory. */
#ifndef CHAPTERD_CONTROL_MEMBERS_SEARCH_TABLE_H
#define CHAPTERD_CONTROL_MEMBERS_SEARCH_TABLE_H

#include "proto/record.h"

#define SEARCH_NO_DATE INT32_MAX

struct search_entry {
    struct search_entry *next; /* in its bucket */
    uint8_t id[ID_SIZE];
    uint32_t place;  /* in the list */
    int32_t expires; /* days since 1970 */
    uint8_t status;  /* enum member_status */
    char text[];     /* folded fields with a space after each, the name first */
};

/* A zeroed table is empty. */
struct search_table {
    struct search_entry **list;    /* in no order */
    struct search_entry **buckets; /* by id */
    size_t count;
    size_t capacity; /* of list and buckets; a power of two */
    uint8_t key[16]; /* secret hash key, because other nodes choose the ids */
};

/* Add or replace the entry for an id.  The caller sets its status and expiry date.  Returns
 * NULL if memory runs out. */
struct search_entry *search_table_put(struct search_table *table, const uint8_t id[ID_SIZE],
                                      struct slice text);
void search_table_remove(struct search_table *table, const uint8_t id[ID_SIZE]);
void search_table_done(struct search_table *table);

#endif
