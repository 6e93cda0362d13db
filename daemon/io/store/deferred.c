/* SPDX-License-Identifier: MPL-2.0 */
/* deferred.c - Keep the list of deferred writes and its journal, and merge them.
 *
 * The journal is in the meta table. A key is "store.deferred." and the position 8 of its first
 * write. The value is a series of writes. Each is table 1, key 20, action 1, size 1, value 9,
 * with zeros as padding. This example deletes row 9 of generation 5:
 *
 *   02 0000000500000000000000090000000000000000 01 00 000000000000000000
 *
 * The last write to a key wins. Applying it twice does no harm, so a merge stores no progress.
 * It deletes its part of the journal in its last transaction. */
#include "daemon/io/store/deferred.h"

#include "daemon/io/store/meta.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/space.h"
#include "daemon/io/store/state.h"
#include "daemon/io/store/status.h"
#include "proto/bug.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

/* A burst begins with one write since the last checkpoint for each such part of the redo
 * log. */
#define LOG_BYTES_PER_WRITE 8192
/* A merge begins at one write for every two records, within these bounds. */
#define MERGE_AT_MIN 4096u
#define MERGE_AT_MAX (1u << 18)
#define LIST_MAX (2 * MERGE_AT_MAX - 65536) /* leaves space for deferred_settle() */
#define WRITES_PER_CHUNK 127                /* one page */
#define PAGES_PER_WRITE 8                   /* the most free space that a merged write needs */
#define GROUPS 256
#define PREFIX_SIZE (sizeof META_DEFERRED - 1)

enum action {
    ACTION_PUT,
    ACTION_DELETE,
    ACTION_NONE,   /* LMDB is up to date */
    ACTION_INSERT, /* a put of a key that LMDB may lack */
};

struct target {
    uint8_t table;
    uint8_t key[INDEX_KEY_SIZE];
};
struct write {
    struct target target;
    uint8_t action;
    uint8_t size;
    uint8_t value[9];
};
_Static_assert(sizeof(struct write) == 32, "this is the stored format");

struct deferred {
    unsigned users; /* only the store's own thread shares a list */
    uint64_t first; /* the position of writes[0] */
    struct write *writes;
    size_t count;
    size_t saved;    /* so many are in the committed journal */
    size_t capacity; /* a power of two */
    /* A hash table of 2 * capacity slots. Each is 0, or 1 + the index of a key's last write. */
    uint32_t *slots;
    uint8_t hash_key[crypto_shorthash_KEYBYTES]; /* secret, because peers choose the ids */
    uint64_t highest[GROUPS]; /* of position_of() in each group, which spares most searches */
    /* The indexes of the inserts among the first `sorted` writes, in key order. */
    uint32_t *inserts;
    size_t insert_count;
    size_t sorted;
};

/* --- the list ----------------------------------------------------------------------------- */

/* Return 0 for the tables whose writes are never deferred. */
static size_t key_size_of(unsigned table)
{
    if (table == TABLE_RECORDS)
        return ROW_KEY_SIZE;
    return table == TABLE_BY_ID ? INDEX_KEY_SIZE : 0;
}

static struct target target_of(unsigned table, struct slice key)
{
    struct target target = { .table = (uint8_t)table };

    ASSERT(key.size == key_size_of(table));
    memcpy(target.key, key.data, key.size);
    return target;
}

/* Return a number that stands for the table and the generation, with which every key begins. */
static size_t group_of(unsigned table, const uint8_t *key)
{
    return (2u * key[3] + (table == TABLE_BY_ID)) % GROUPS;
}

/* Return the sequence number or the start of the id, but never 0. */
static uint64_t position_of(const uint8_t *key)
{
    return unpack_u64(&(struct unpacker){ .at = key + 4, .end = key + ROW_KEY_SIZE }) | 1;
}

/* Find the target's slot, or the empty one that it would get. */
static uint32_t *slot_of(const struct deferred *list, const struct target *target)
{
    uint64_t hash;

    (void)crypto_shorthash((uint8_t *)&hash, (const uint8_t *)target, sizeof *target,
                           list->hash_key);
    for (;; hash++) {
        uint32_t *slot = &list->slots[hash & (2 * list->capacity - 1)];

        if (*slot == 0 || memcmp(&list->writes[*slot - 1].target, target, sizeof *target) == 0)
            return slot;
    }
}

/* Return NULL if LMDB is up to date for this key. */
static const struct write *find(const struct deferred *list, unsigned table, struct slice key)
{
    struct target target;
    uint32_t slot;

    if (list == NULL || list->count == 0 || key.size != key_size_of(table) ||
        position_of(key.data) > list->highest[group_of(table, key.data)])
        return NULL;
    target = target_of(table, key);
    slot = *slot_of(list, &target);
    return slot != 0 && list->writes[slot - 1].action != ACTION_NONE ? &list->writes[slot - 1]
                                                                     : NULL;
}

static bool grow(struct deferred *list)
{
    const size_t capacity = list->capacity != 0 ? 2 * list->capacity : 64;
    struct write *writes = reallocarray(list->writes, capacity, sizeof *writes);
    uint32_t *slots;

    if (writes == NULL)
        return false;
    list->writes = writes;
    /* Do not use libsodium's generator, whose sequence the simulator depends on. */
    if ((list->capacity == 0 && getentropy(list->hash_key, sizeof list->hash_key) != 0) ||
        (slots = calloc(2 * capacity, sizeof *slots)) == NULL)
        return false;
    free(list->slots);
    list->slots = slots;
    list->capacity = capacity;
    for (size_t i = 0; i < list->count; i++)
        *slot_of(list, &writes[i].target) = (uint32_t)i + 1;
    return true;
}

static int append(struct deferred *list, const struct write *write)
{
    uint64_t *highest = &list->highest[group_of(write->target.table, write->target.key)];

    if (list->count == list->capacity && !grow(list))
        return ENOMEM;
    *highest = MAX(*highest, position_of(write->target.key));
    list->writes[list->count++] = *write;
    *slot_of(list, &write->target) = (uint32_t)list->count;
    return 0;
}

void deferred_release(struct deferred **list)
{
    if (*list != NULL && --(*list)->users == 0) {
        free((*list)->writes);
        free((*list)->slots);
        free((*list)->inserts);
        free(*list);
    }
    *list = NULL;
}

void deferred_done(struct deferred_state *state)
{
    deferred_release(&state->list);
    free(state->order);
    memset(state, 0, sizeof *state);
}

/* --- reading and writing ------------------------------------------------------------------ */

enum status deferred_get(const struct deferred *list, unsigned table, struct slice key,
                         struct slice *out_value)
{
    const struct write *write = find(list, table, key);

    if (write == NULL)
        return AGAIN;
    if (write->action == ACTION_DELETE)
        return NOT_FOUND;
    *out_value = slice_of(write->value, write->size);
    return OK;
}

static int compare_targets(const void *a, const void *b, void *context)
{
    const struct write *writes = context;

    return memcmp(&writes[*(const uint32_t *)a].target, &writes[*(const uint32_t *)b].target,
                  sizeof writes->target);
}

/* Sort the inserts that were added since the last call, and merge them with the others. */
static bool sort_inserts(struct deferred *list)
{
    const size_t old_count = list->insert_count;
    size_t count = old_count;
    uint32_t *all;

    while (list->sorted < list->count && list->writes[list->sorted].action != ACTION_INSERT)
        list->sorted++;
    if (list->sorted == list->count)
        return true;
    if ((all = calloc(old_count + list->count - list->sorted, sizeof *all)) == NULL)
        return false;
    for (; list->sorted < list->count; list->sorted++)
        if (list->writes[list->sorted].action == ACTION_INSERT)
            all[count++] = (uint32_t)list->sorted;
    qsort_r(all + old_count, count - old_count, sizeof *all, compare_targets, list->writes);
    for (size_t to = 0, old = 0, added = old_count; old < old_count; to++)
        all[to] =
            added < count && compare_targets(&all[added], &list->inserts[old], list->writes) < 0
                ? all[added++]
                : list->inserts[old++];
    free(list->inserts);
    list->inserts = all;
    list->insert_count = count;
    return true;
}

static struct slice inserted_key(const struct deferred *list, size_t rank)
{
    return slice_of(list->writes[list->inserts[rank]].target.key, INDEX_KEY_SIZE);
}

enum status deferred_next_new(struct deferred *list, struct slice from, bool after,
                              struct slice *out_key)
{
    size_t low = 0;

    if (!sort_inserts(list))
        return NO_MEMORY;
    for (size_t high = list->insert_count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        const int order = slice_compare(inserted_key(list, middle), from);

        if (order < 0 || (order == 0 && after))
            low = middle + 1;
        else
            high = middle;
    }
    if (low == list->insert_count)
        return NOT_FOUND;
    *out_key = inserted_key(list, low);
    return OK;
}

/* The log is open only while there is plenty of space, so a full store defers nothing. */
static bool is_burst(const struct store *store)
{
    const struct redo *redo = &store->redo;

    return redo->state == REDO_OPEN &&
           (store->deferred.list->count > 0 ||
            redo->writes + store->writer.writes >= redo->file.size / LOG_BYTES_PER_WRITE);
}

bool deferred_add(struct store *store, unsigned table, struct slice key, struct slice value,
                  bool is_new)
{
    struct write write = { .target = target_of(table, key), .action = ACTION_DELETE };

    if (!is_burst(store) || store->deferred.list->count >= LIST_MAX ||
        value.size > sizeof write.value)
        return false;
    if (value.size > 0) {
        /* A merge skips the write that this one replaces. */
        const struct write *last = is_new ? NULL : find(store->deferred.list, table, key);

        is_new = is_new || (last != NULL && last->action == ACTION_INSERT);
        write.action = is_new ? ACTION_INSERT : ACTION_PUT;
        write.size = (uint8_t)value.size;
        memcpy(write.value, value.data, value.size);
    }
    return append(store->deferred.list, &write) == 0;
}

static int apply(const struct store *store, MDB_txn *txn, struct write write)
{
    const MDB_dbi table = store->tables[write.target.table];
    MDB_val key = { key_size_of(write.target.table), write.target.key };
    int code = 0;

    if (write.action == ACTION_PUT || write.action == ACTION_INSERT)
        code = mdb_put(txn, table, &key, &(MDB_val){ write.size, write.value }, 0);
    else if (write.action == ACTION_DELETE)
        code = mdb_del(txn, table, &key, NULL);
    return code == MDB_NOTFOUND ? 0 : code;
}

int deferred_settle(struct store *store, MDB_txn *txn, unsigned table, struct slice key)
{
    const struct write *write = find(store->deferred.list, table, key);
    int code;

    if (write == NULL || BUG(DEFERRED_NOT_SETTLED))
        return 0;
    if ((code = apply(store, txn, *write)) != 0)
        return code;
    return append(store->deferred.list,
                  &(struct write){ .target = write->target, .action = ACTION_NONE });
}

/* --- the journal -------------------------------------------------------------------------- */

static MDB_val chunk_key(uint8_t buffer[PREFIX_SIZE + 8], uint64_t position)
{
    struct packer packer = { buffer };

    pack_bytes(&packer, META_DEFERRED, PREFIX_SIZE);
    pack_u64(&packer, position);
    return (MDB_val){ PREFIX_SIZE + 8, buffer };
}

/* Get the first chunk at or after *position, and set that to the chunk's own. */
static int seek_chunk(MDB_cursor *cursor, uint64_t *position, MDB_val *out_chunk)
{
    uint8_t buffer[PREFIX_SIZE + 8];
    MDB_val key = chunk_key(buffer, *position);
    struct unpacker unpacker;
    const int code = mdb_cursor_get(cursor, &key, out_chunk, MDB_SET_RANGE);

    if (code != 0)
        return code;
    if (key.mv_size != sizeof buffer || memcmp(key.mv_data, buffer, PREFIX_SIZE) != 0)
        return MDB_NOTFOUND;
    unpacker = unpacker_of(slice_of((const uint8_t *)key.mv_data + PREFIX_SIZE, 8));
    *position = unpack_u64(&unpacker);
    return 0;
}

static int load_chunk(struct deferred *list, uint64_t position, const MDB_val *chunk)
{
    const struct write *writes = chunk->mv_data;
    int code = 0;

    if (list->count == 0)
        list->first = position;
    if (position != list->first + list->count || position > INT64_MAX || chunk->mv_size == 0 ||
        chunk->mv_size % sizeof *writes != 0)
        return MDB_CORRUPTED;
    for (size_t i = 0; i < chunk->mv_size / sizeof *writes && code == 0; i++) {
        if (key_size_of(writes[i].target.table) == 0 ||
            writes[i].action >
                (writes[i].target.table == TABLE_BY_ID ? ACTION_INSERT : ACTION_NONE) ||
            writes[i].size > sizeof writes[i].value)
            return MDB_CORRUPTED;
        code = append(list, &writes[i]);
    }
    return code;
}

static int load(const struct store *store, MDB_txn *txn, struct deferred **out_list)
{
    struct deferred *list = calloc(1, sizeof *list);
    MDB_cursor *cursor = NULL;
    MDB_val chunk;
    int code;

    if (list == NULL)
        return ENOMEM;
    list->users = 1;
    code = mdb_cursor_open(txn, store->tables[TABLE_META], &cursor);
    for (uint64_t position = 0;
         code == 0 && (code = seek_chunk(cursor, &position, &chunk)) == 0; position++)
        code = load_chunk(list, position, &chunk);
    if (cursor != NULL)
        mdb_cursor_close(cursor);
    if (code != MDB_NOTFOUND) {
        deferred_release(&list);
        return code;
    }
    list->saved = list->count;
    *out_list = list;
    return 0;
}

int deferred_refresh(struct store *store, MDB_txn *txn, bool writing)
{
    struct deferred **list = &store->deferred.list;
    int code;

    /* Unsaved writes are from a transaction that was aborted. */
    if (*list != NULL && (((*list)->count != (*list)->saved && !BUG(DEFERRED_ABORT_KEPT)) ||
                          (writing && (*list)->users > 1)))
        deferred_release(list);
    code = *list != NULL ? 0 : load(store, txn, list);
    ASSERT(code != 0 || *list != NULL);
    return code;
}

int deferred_for_snapshot(struct store *store, MDB_txn *txn, bool may_share,
                          struct deferred **out_list)
{
    int code;

    if (!may_share)
        return load(store, txn, out_list);
    if ((code = deferred_refresh(store, txn, false)) != 0)
        return code;
    *out_list = store->deferred.list;
    (*out_list)->users++;
    return 0;
}

static int save(struct store *store, MDB_txn *txn)
{
    const struct deferred *list = store->deferred.list;
    MDB_stat index = { 0 };
    int code = mdb_stat(txn, store->tables[TABLE_BY_ID], &index);

    store->deferred.is_long =
        list->count >= MERGE_AT_MAX ||
        (list->count >= MERGE_AT_MIN && list->count >= index.ms_entries / 2);
    for (size_t i = list->saved; i < list->count && code == 0; i += WRITES_PER_CHUNK) {
        const size_t count =
            list->count - i < WRITES_PER_CHUNK ? list->count - i : WRITES_PER_CHUNK;
        uint8_t buffer[PREFIX_SIZE + 8];
        MDB_val key = chunk_key(buffer, list->first + i);
        MDB_val chunk = { count * sizeof *list->writes, &list->writes[i] };

        code = mdb_put(txn, store->tables[TABLE_META], &key, &chunk, 0);
    }
    return code;
}

/* Commit if `code`, the result of the previous steps, is 0. Otherwise abort. */
static int finish(MDB_txn *txn, int code)
{
    if (code == 0)
        return mdb_txn_commit(txn);
    mdb_txn_abort(txn);
    return code;
}

int deferred_commit(struct store *store, MDB_txn *txn)
{
    struct deferred *list = store->deferred.list;
    const int code =
        finish(txn, list->count > 0 && !BUG(DEFERRED_NOT_SAVED) ? save(store, txn) : 0);

    if (code == 0)
        list->saved = list->count;
    return code;
}

/* --- merging ------------------------------------------------------------------------------ */

static int begin_merge(struct deferred_state *state)
{
    if ((state->order = calloc(state->list->count + 1, sizeof *state->order)) == NULL)
        return ENOMEM;
    state->count = state->list->count;
    for (size_t i = 0; i < state->count; i++)
        state->order[i] = (uint32_t)i;
    qsort_r(state->order, state->count, sizeof *state->order, compare_targets,
            state->list->writes);
    return 0;
}

/* Delete the chunks that the merge has covered. */
static int shorten_journal(const struct store *store, MDB_txn *txn)
{
    const struct deferred_state *state = &store->deferred;
    MDB_cursor *cursor = NULL; /* freed with the transaction */
    MDB_val chunk;
    uint64_t position = 0;
    int code = mdb_cursor_open(txn, store->tables[TABLE_META], &cursor);

    while (code == 0 && (code = seek_chunk(cursor, &position, &chunk)) == 0 &&
           position < state->list->first + state->count)
        code = mdb_cursor_del(cursor, 0);
    return code == MDB_NOTFOUND ? 0 : code;
}

static int merge_slice(struct store *store, MDB_txn *txn, size_t max)
{
    struct deferred_state *state = &store->deferred;
    size_t at = state->merged;
    int code = deferred_refresh(store, txn, false);

    if (code == 0 && state->list->count < state->count) /* the journal has lost a part */
        code = MDB_CORRUPTED;
    if (code == 0 && state->order == NULL)
        code = begin_merge(state);
    for (; code == 0 && at < state->count && at - state->merged < max; at++) {
        const struct write *write = &state->list->writes[state->order[at]];

        if (*slot_of(state->list, &write->target) == state->order[at] + 1)
            code = apply(store, txn, *write);
    }
    if (code == 0 && at == state->count)
        code = shorten_journal(store, txn);
    if ((code = finish(txn, code)) == 0)
        state->merged = at;
    return code;
}

/* Load the writes that were deferred during the merge. */
static int end_merge(struct store *store)
{
    MDB_txn *txn = NULL;
    const int code = mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn);

    deferred_done(&store->deferred);
    return code != 0 ? code : finish(txn, deferred_refresh(store, txn, false));
}

enum status deferred_merge(struct store *store, size_t max)
{
    MDB_txn *txn = NULL;
    uint64_t space = 0;
    const enum status status = space_left(store, &space);
    int code;

    if (status != OK)
        return status;
    if (max > space / PAGES_PER_WRITE)
        max = (size_t)(space / PAGES_PER_WRITE) + 1;
    if ((code = mdb_txn_begin(store->env, NULL, 0, &txn)) == 0 &&
        (code = merge_slice(store, txn, max)) == 0 &&
        store->deferred.merged == store->deferred.count)
        code = end_merge(store);
    return status_of_write(store, code);
}

size_t store_deferred_count(const struct store *store)
{
    return store->deferred.list != NULL ? store->deferred.list->count : 0;
}

bool store_merge_is_due(const struct store *store)
{
    return store->deferred.is_long || store->deferred.order != NULL;
}
