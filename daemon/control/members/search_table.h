/* SPDX-License-Identifier: MPL-2.0 */
/* search_table.h - a card index in memory: a card for each member of a feed, with the words by which
 * people look for that member.  A card that goes is overwritten. */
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

/* A zeroed one is empty. */
struct search_table {
    struct search_entry **list;    /* in no order */
    struct search_entry **buckets; /* by id */
    size_t count;
    size_t capacity; /* of both: a power of two */
    uint8_t key[16]; /* of the hash: other nodes choose the ids */
};

/* Replaces the card of that id.  The caller fills in the rest.  NULL without memory. */
struct search_entry *search_table_put(struct search_table *table, const uint8_t id[ID_SIZE],
                                      struct slice text);
void search_table_remove(struct search_table *table, const uint8_t id[ID_SIZE]);
void search_table_done(struct search_table *table);

#endif
