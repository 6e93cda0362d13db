/* SPDX-License-Identifier: MPL-2.0 */
/* hq_keys.h - HQ's signing keys: a chain of successions from the genesis on. */
#ifndef CHAPTERD_TRUST_HQ_KEYS_H
#define CHAPTERD_TRUST_HQ_KEYS_H

#include "proto/succession.h"

struct link;
struct node;

struct hq_keys {
    struct signed_succession chain[SUCCESSIONS_MAX];
    struct succession read[SUCCESSIONS_MAX];
    bool recovered[SUCCESSIONS_MAX]; /* signed by the recovery key */
    size_t count;
};

#define KEYS_SIZE_MAX (5 + SUCCESSIONS_MAX * (SUCCESSION_SIZE_MAX + 3)) /* of META_HQ_KEYS */

/* The key of HQ for a head at (epoch, seq). */
const uint8_t *hq_keys_at(const struct node *node, uint64_t epoch, uint64_t seq);
/* Sends the whole chain, before each hello. */
void hq_keys_greet(struct node *node, const struct link *link);
struct slice hq_keys_bytes(const struct signed_succession *succession);
const uint8_t *hq_keys_newest(const struct node *node);
/* Is or was it HQ's? */
bool hq_keys_have(const struct node *node, const uint8_t key[KEY_SIZE]);
enum status hq_keys_store(struct node *node) MUST_CHECK;
bool hq_keys_know(const struct hq_keys *hq_keys, struct slice bytes);
/* Takes a succession into the chain, in memory; false if it has no place there. */
bool hq_keys_extend(struct node *node, struct slice bytes, const struct succession *succession);
void hq_keys_send(struct node *node, const struct link *link, struct slice bytes);

#endif
