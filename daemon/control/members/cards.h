/* SPDX-License-Identifier: MPL-2.0 */
/* cards.h - a card index in memory: a card for each member of a feed, with the words by which
 * people look for that member.  A card that goes is overwritten. */
#ifndef CHAPTERD_CONTROL_MEMBERS_CARDS_H
#define CHAPTERD_CONTROL_MEMBERS_CARDS_H

#include "proto/record.h"

#define CARD_NO_DATE INT32_MAX

struct card {
    struct card *next; /* in its bucket */
    uint8_t id[ID_SIZE];
    uint32_t place;  /* in the list */
    int32_t expires; /* days since 1970 */
    uint8_t status;  /* enum member_status */
    char text[];     /* folded fields with a space after each, the name first */
};

/* A zeroed one is empty. */
struct cards {
    struct card **list;    /* in no order */
    struct card **buckets; /* by id */
    size_t count;
    size_t capacity; /* of both: a power of two */
    uint8_t key[16]; /* of the hash: other nodes choose the ids */
};

/* Replaces the card of that id.  The caller fills in the rest.  NULL without memory. */
struct card *cards_put(struct cards *cards, const uint8_t id[ID_SIZE], struct slice text);
void cards_remove(struct cards *cards, const uint8_t id[ID_SIZE]);
void cards_done(struct cards *cards);

#endif
