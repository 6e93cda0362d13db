/* SPDX-License-Identifier: MPL-2.0 */
/* hq_keys.h - Keep the history of the signing keys of headquarters (HQ).
 *
 * The first key is in the federation's founding document (the genesis). Each later key is
 * introduced by a statement (a succession) that is signed with the previous key or with the
 * federation's recovery key. trust/roster.c uses this chain to verify HQ's signatures,
 * own/keys.c extends it, and sync/hello.c sends it to peers. */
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

/* the largest value of META_HQ_KEYS */
#define KEYS_SIZE_MAX (5 + SUCCESSIONS_MAX * (SUCCESSION_SIZE_MAX + 3))

/* Return the key that HQ must have used for a head at (epoch, seq). */
const uint8_t *hq_keys_at(const struct node *node, uint64_t epoch, uint64_t seq);
/* Send the whole chain and the key notice. Call this before a hello. */
void hq_keys_greet(struct node *node, const struct link *link);
struct slice hq_keys_bytes(const struct signed_succession *succession);
const uint8_t *hq_keys_newest(const struct node *node);
/* Return the newest succession that the recovery key signed, or NULL. */
const struct succession *hq_keys_last_recovered(const struct hq_keys *hq_keys);
/* Check whether the key is a current or former key of HQ. */
bool hq_keys_have(const struct node *node, const uint8_t key[KEY_SIZE]);
enum status hq_keys_store(struct node *node) MUST_CHECK;
bool hq_keys_know(const struct hq_keys *hq_keys, struct slice bytes);
/* Add a succession to the chain in memory. Return false if it does not fit into the chain or is
 * not validly signed. */
bool hq_keys_extend(struct node *node, struct slice bytes, const struct succession *succession);
/* R4.21: A restored HQ may have replaced its key at the very head at which it did so before. If
 * this is the forgotten succession, which the chapters have, make room for it. */
void hq_keys_yield(struct node *node, struct slice bytes, const struct succession *forgotten);
void hq_keys_send(struct node *node, const struct link *link, struct slice bytes);

#endif
