/* SPDX-License-Identifier: MPL-2.0 */
/* cards.c - a list to read through, and a hash table to find the card that is to go. */
#include "daemon/control/members/cards.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 64

static struct card **bucket_of(const struct cards *cards, const uint8_t id[ID_SIZE])
{
    uint64_t hash;

    (void)crypto_shorthash((uint8_t *)&hash, id, ID_SIZE, cards->key);
    return &cards->buckets[hash & (cards->capacity - 1)];
}

static void link_card(struct cards *cards, struct card *card)
{
    struct card **bucket = bucket_of(cards, card->id);

    card->next = *bucket;
    *bucket = card;
}

static void free_card(struct card *card)
{
    sodium_memzero(card, offsetof(struct card, text) + strlen(card->text));
    free(card);
}

static bool grow(struct cards *cards)
{
    const size_t capacity = cards->capacity == 0 ? CAPACITY_MIN : 2 * cards->capacity;
    struct card **list = reallocarray(cards->list, capacity, sizeof(struct card *));
    struct card **buckets;

    if (list == NULL)
        return false;
    cards->list = list;
    if ((buckets = calloc(capacity, sizeof(struct card *))) == NULL)
        return false;
    free(cards->buckets);
    cards->buckets = buckets;
    cards->capacity = capacity;
    crypto_shorthash_keygen(cards->key);
    for (size_t i = 0; i < cards->count; i++)
        link_card(cards, list[i]);
    return true;
}

struct card *cards_put(struct cards *cards, const uint8_t id[ID_SIZE], struct slice text)
{
    struct card *card;

    cards_remove(cards, id);
    if ((cards->count == cards->capacity && !grow(cards)) ||
        (card = calloc(1, sizeof *card + text.size + 1)) == NULL)
        return NULL;
    memcpy(card->id, id, ID_SIZE);
    memcpy(card->text, text.data, text.size);
    card->place = (uint32_t)cards->count;
    cards->list[cards->count++] = card;
    link_card(cards, card);
    return card;
}

void cards_remove(struct cards *cards, const uint8_t id[ID_SIZE])
{
    struct card **at;
    struct card *card;

    if (cards->count == 0)
        return;
    at = bucket_of(cards, id);
    while (*at != NULL && memcmp((*at)->id, id, ID_SIZE) != 0)
        at = &(*at)->next;
    if ((card = *at) == NULL)
        return;
    *at = card->next;
    cards->list[card->place] = cards->list[--cards->count];
    cards->list[card->place]->place = card->place;
    free_card(card);
}

void cards_done(struct cards *cards)
{
    for (size_t i = 0; i < cards->count; i++)
        free_card(cards->list[i]);
    free(cards->list);
    free(cards->buckets);
    memset(cards, 0, sizeof *cards);
}
