/* SPDX-License-Identifier: MPL-2.0 */
/* hq_keys.c - Verify and store the chain of HQ's signing keys. */
#include "daemon/trust/hq_keys.h"
#include "daemon/core/feed.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

struct slice hq_keys_bytes(const struct signed_succession *succession)
{
    return slice_of(succession->bytes, succession->size);
}

/* R4.14 */
const uint8_t *hq_keys_at(const struct node *node, uint64_t epoch, uint64_t seq)
{
    const struct hq_keys *hq_keys = node->hq_keys;
    const uint8_t *key = node->self->genesis.sign_key;

    for (size_t i = 0; i < hq_keys->count; i++)
        if (feed_compare(epoch, seq, hq_keys->read[i].until_epoch, hq_keys->read[i].until_seq) >
            0)
            key = hq_keys->read[i].sign_key;
    return key;
}

const uint8_t *hq_keys_newest(const struct node *node)
{
    const struct hq_keys *hq_keys = node->hq_keys;

    return hq_keys->count == 0 ? node->self->genesis.sign_key
                               : hq_keys->read[hq_keys->count - 1].sign_key;
}

const struct succession *hq_keys_last_recovered(const struct hq_keys *hq_keys)
{
    size_t count = hq_keys->count;

    while (count > 0 && !hq_keys->recovered[count - 1])
        count--;
    return count > 0 ? &hq_keys->read[count - 1] : NULL;
}

bool hq_keys_have(const struct node *node, const uint8_t key[KEY_SIZE])
{
    for (size_t i = 0; i < node->hq_keys->count; i++)
        if (memcmp(node->hq_keys->read[i].sign_key, key, KEY_SIZE) == 0)
            return true;
    return memcmp(node->self->genesis.sign_key, key, KEY_SIZE) == 0;
}

/* R4.12, R4.13: Find the succession's position in the chain, or return false if it has none. A
 * succession that the recovery key signed replaces any that a thief may have made. */
static bool place_of(const struct node *node, struct slice bytes,
                     const struct succession *succession, size_t *out_place,
                     bool *out_recovered)
{
    const struct hq_keys *hq_keys = node->hq_keys;
    const bool recovered = succession_verify(bytes, node->self->genesis.recovery_key) == OK;
    size_t place = hq_keys->count;

    while (place > 0 && recovered && !hq_keys->recovered[place - 1] &&
           feed_compare(hq_keys->read[place - 1].until_epoch,
                        hq_keys->read[place - 1].until_seq, succession->until_epoch,
                        succession->until_seq) >= 0)
        place--;
    *out_place = place;
    *out_recovered = recovered;
    if (place > 0 &&
        feed_compare(hq_keys->read[place - 1].until_epoch, hq_keys->read[place - 1].until_seq,
                     succession->until_epoch, succession->until_seq) >= 0)
        return false;
    return recovered || succession_verify(bytes, hq_keys_newest(node)) == OK;
}

/* R4.12: Drop one succession from a full chain, and return the new length. The next one must be
 * by the recovery key, which needs no predecessor. `recovered` describes the one to be
 * added. */
static size_t make_room(struct hq_keys *hq_keys, bool recovered)
{
    const size_t last = SUCCESSIONS_MAX - 1;
    size_t at = 0;

    while (at < last && (hq_keys->recovered[at] || !hq_keys->recovered[at + 1]))
        at++;
    if (at == last && (hq_keys->recovered[last] || !recovered))
        return SUCCESSIONS_MAX;
    for (; at < last; at++) {
        hq_keys->chain[at] = hq_keys->chain[at + 1];
        hq_keys->read[at] = hq_keys->read[at + 1];
        hq_keys->recovered[at] = hq_keys->recovered[at + 1];
    }
    return last;
}

static void put_in_chain(struct hq_keys *hq_keys, size_t place, struct slice bytes,
                         const struct succession *succession, bool recovered)
{
    memcpy(hq_keys->chain[place].bytes, bytes.data, bytes.size);
    hq_keys->chain[place].size = (uint16_t)bytes.size;
    hq_keys->read[place] = *succession;
    hq_keys->recovered[place] = recovered;
    hq_keys->count = place + 1;
}

enum status hq_keys_store(struct node *node)
{
    const struct hq_keys *hq_keys = node->hq_keys;
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };

    if (turn_write(node) == NULL)
        return node->turn->error;
    mp_writer_init_heap(&writer, KEYS_SIZE_MAX);
    mp_write_array(&writer, hq_keys->count);
    for (size_t i = 0; i < hq_keys->count; i++)
        mp_write_bin(&writer, hq_keys->chain[i].bytes, hq_keys->chain[i].size);
    return writer.status == OK
               ? store_put_meta(&node->turn->txn, META_HQ_KEYS, mp_writer_bytes(&writer))
               : writer.status;
}

bool hq_keys_know(const struct hq_keys *hq_keys, struct slice bytes)
{
    for (size_t i = 0; i < hq_keys->count; i++)
        if (slice_equal(hq_keys_bytes(&hq_keys->chain[i]), bytes))
            return true;
    return false;
}

bool hq_keys_extend(struct node *node, struct slice bytes, const struct succession *succession)
{
    bool recovered = false;
    size_t place = 0;

    if (!place_of(node, bytes, succession, &place, &recovered))
        return false;
    if (place == SUCCESSIONS_MAX)
        place = make_room(node->hq_keys, recovered);
    if (place == SUCCESSIONS_MAX)
        return false;
    put_in_chain(node->hq_keys, place, bytes, succession, recovered);
    node->pending_work->hq_keys_changed = true;
    return true;
}

void hq_keys_yield(struct node *node, struct slice bytes, const struct succession *forgotten)
{
    struct hq_keys *hq_keys = node->hq_keys;

    if (hq_keys->count == 0)
        return;
    const struct succession *last = &hq_keys->read[hq_keys->count - 1];

    if (last->until_epoch == forgotten->until_epoch &&
        last->until_seq == forgotten->until_seq &&
        memcmp(last->sign_key, node->self->identity.sign.public_key, KEY_SIZE) == 0 &&
        succession_verify(bytes, node->self->genesis.recovery_key) == OK)
        hq_keys->count--;
}

void hq_keys_send(struct node *node, const struct link *link, struct slice bytes)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_key(writer, bytes);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

void hq_keys_greet(struct node *node, const struct link *link)
{
    if (BUG(NOTICE_BEFORE_SUCCESSION))
        hq_connection_send(node, link);
    for (size_t i = 0; i < node->hq_keys->count; i++)
        hq_keys_send(node, link, hq_keys_bytes(&node->hq_keys->chain[i]));
    hq_connection_send(node, link);
}
