/* SPDX-License-Identifier: MPL-2.0 */
/* import_lock.c - Hand out the import lock, and collect the keys of concurrent changes. */
#include "daemon/gate/import_lock.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/spelling.h"
#include "proto/base/text_key.h"

#include <sodium.h>
#include <string.h>

#define CHANGED_MAX (1u << 20) /* a plan that is this far behind is given up */
#define KEYS_MAX 4

void import_lock_done(struct import_lock *lock)
{
    id_table_done(&lock->changed);
    lock->plan = 0;
}

static bool is_held(struct node *node)
{
    struct import_lock *lock = node->import_lock;

    if (lock->plan != 0 && transport_is_gone(node->turn->transport, lock->link))
        import_lock_done(lock);
    return lock->plan != 0;
}

uint64_t import_lock_take(struct node *node, transport_link link)
{
    struct import_lock *lock = node->import_lock;

    if (is_held(node) && lock->link != link &&
        turn_now(node) < lock->used_ms + IMPORT_LOCK_IDLE_MS)
        return 0;
    import_lock_done(lock);
    lock->plan = (uint64_t)randombytes_random() + 1;
    lock->link = link;
    lock->epoch = feeds_own_mark(node)->epoch;
    lock->used_ms = turn_now(node);
    return lock->plan;
}

bool import_lock_use(struct node *node, uint64_t plan)
{
    struct import_lock *lock = node->import_lock;

    /* A recovery replaces the members by the peers' copy.  Epoch 0 had no members. */
    if (plan == 0 || plan != lock->plan ||
        (lock->epoch != feeds_own_mark(node)->epoch && feeds_own_mark(node)->epoch > 1))
        return false;
    lock->used_ms = turn_now(node);
    return true;
}

/* List the keys by which an importer can match a row with this change.  `id` may be NULL. */
static size_t keys_of(const struct write_op *op, const uint8_t *id,
                      uint8_t out[KEYS_MAX][ID_SIZE])
{
    static const char *const fields[KEYS_MAX - 1] = { "name", "email", "external_id" };
    size_t count = 0;

    if (id != NULL)
        memcpy(out[count++], id, ID_SIZE);
    for (size_t i = 0; i < KEYS_MAX - 1 && op->fields.size != 0; i++) {
        uint64_t key[2] = { i, 0 };
        struct slice text;

        if (!mp_map_get_text(op->fields, fields[i], &text) || text.size == 0)
            continue;
        if (i == 0 || !text_key_normalised(text, &key[1]))
            key[1] = spelling_name_key(text);
        memcpy(out[count++], key, ID_SIZE);
    }
    return count;
}

bool import_lock_is_stale(const struct node *node, const struct write_op *op)
{
    const struct id_table *changed = &node->import_lock->changed;
    uint8_t keys[KEYS_MAX][ID_SIZE];

    /* A change with `expect` names its own condition. */
    if (op->plan == 0 || changed->count == 0 || op->expect.size != 0)
        return false;
    for (size_t left = keys_of(op, op->has_id ? op->id : NULL, keys); left > 0; left--)
        if (id_table_next(changed, keys[left - 1], NULL) != NULL)
            return true;
    return false;
}

void import_lock_note(struct node *node, const struct write_op *op, const uint8_t id[ID_SIZE])
{
    struct import_lock *lock = node->import_lock;
    uint8_t keys[KEYS_MAX][ID_SIZE];

    if (op->plan != 0 || !is_held(node))
        return;
    /* The details of a recovered member are not in op->fields. */
    bool noted = op->recovered == NULL && lock->changed.count < CHANGED_MAX;
    for (size_t left = keys_of(op, id, keys); left > 0 && noted; left--)
        noted = id_table_next(&lock->changed, keys[left - 1], NULL) != NULL ||
                id_table_add(&lock->changed, keys[left - 1], id) == OK;
    if (!noted)
        import_lock_done(lock);
}
