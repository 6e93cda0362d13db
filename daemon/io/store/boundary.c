/* SPDX-License-Identifier: MPL-2.0 */
/* boundary.c - Find entries that follow many new keys, and begin a page with each. */
#include "daemon/io/store/boundary.h"
#include "proto/base/fnv.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define PUTS_PER_SAMPLE 16
#define SAMPLES_MIN 8 /* a boundary may waste a page, so wait for about a page of small keys */
#define SPACERS 2

/* Subtract one from a big-endian number. */
static void decrement(uint8_t *number, size_t size)
{
    while (size > 0 && number[--size]-- == 0)
        continue;
}

/* LMDB has no call that splits a page. So put two spacers directly in front of the entry, and
 * give all three a value of over a third of a page. They cannot share one. The entry gets its
 * value back last, because deleting from a nearly empty page would join it to its neighbor. */
static int split_before(MDB_txn *txn, MDB_dbi table, MDB_val key, MDB_val value,
                        size_t page_size)
{
    const size_t padding_size = page_size / 3;
    uint8_t *const memory = calloc(1, 2 * key.mv_size + 1 + value.mv_size + padding_size);
    int code;

    if (memory == NULL)
        return ENOMEM;
    uint8_t *const suffix = memory + key.mv_size;
    MDB_val spacer = { key.mv_size + 1, memcpy(memory, key.mv_data, key.mv_size) };
    MDB_val padding = { padding_size, suffix + 1 + key.mv_size + value.mv_size };

    key.mv_data = memcpy(suffix + 1, key.mv_data, key.mv_size);
    value.mv_data = memcpy(suffix + 1 + key.mv_size, value.mv_data, value.mv_size);
    decrement(memory, key.mv_size);
    code = mdb_put(txn, table, &key, &padding, 0);
    for (*suffix = 0; *suffix < SPACERS && code == 0; ++*suffix)
        code = mdb_put(txn, table, &spacer, &padding, 0);
    for (*suffix = 0; *suffix < SPACERS && code == 0; ++*suffix)
        code = mdb_del(txn, table, &spacer, NULL);
    if (code == 0)
        code = mdb_put(txn, table, &key, &value, 0);
    free(memory);
    return code;
}

int boundary_note_put(struct boundaries *boundaries, MDB_cursor *cursor)
{
    MDB_stat stat;
    MDB_val key;
    MDB_val value;
    int code;

    if (++boundaries->puts % PUTS_PER_SAMPLE != 0)
        return 0;
    if ((code = mdb_cursor_get(cursor, &key, &value, MDB_NEXT)) != 0)
        return code == MDB_NOTFOUND ? 0 : code;
    const uint32_t hash = fnv_fold(fnv_add(FNV_START, key.mv_data, key.mv_size));
    struct boundary_candidate *candidate = &boundaries->candidates[hash % BOUNDARY_CANDIDATES];

    if (candidate->hash != hash >> 16)
        *candidate = (struct boundary_candidate){ .hash = (uint16_t)(hash >> 16) };
    if (++candidate->samples != SAMPLES_MIN)
        return 0;
    if ((code = mdb_stat(mdb_cursor_txn(cursor), mdb_cursor_dbi(cursor), &stat)) != 0)
        return code;
    return split_before(mdb_cursor_txn(cursor), mdb_cursor_dbi(cursor), key, value,
                        stat.ms_psize);
}
