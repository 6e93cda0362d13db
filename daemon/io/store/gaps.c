/* SPDX-License-Identifier: MPL-2.0 */
/* gaps.c - Answer a search from a known gap, or note the neighbors of a missing key. */
#include "daemon/io/store/gaps.h"

#include "daemon/io/store/state.h"

#include <string.h>

#define ID_AT (INDEX_KEY_SIZE - ID_SIZE)

static struct gap *pair_of(struct gaps *gaps, struct slice key)
{
    ASSERT(key.size == INDEX_KEY_SIZE);
    return gaps->pairs[key.data[ID_AT - 1] % GAPS_GENERATIONS];
}

static bool covers(const struct gap *gap, struct slice key)
{
    return memcmp(gap->generation, key.data, ID_AT) == 0 &&
           memcmp(gap->above, key.data + ID_AT, ID_SIZE) < 0 &&
           memcmp(gap->below, key.data + ID_AT, ID_SIZE) > 0;
}

/* Use a neighbor's id as a bound, if it is in the same generation. */
static void take_bound(const MDB_val *neighbor, struct slice key, uint8_t bound[ID_SIZE])
{
    if (neighbor->mv_size == key.size && memcmp(neighbor->mv_data, key.data, ID_AT) == 0)
        memcpy(bound, (const uint8_t *)neighbor->mv_data + ID_AT, ID_SIZE);
}

int gaps_get(struct gaps *gaps, MDB_cursor *cursor, struct slice key, MDB_val *out_value)
{
    struct gap *pair = pair_of(gaps, key);
    struct gap gap = pair[1];
    MDB_val found = { key.size, (void *)(uintptr_t)key.data };

    if (covers(&pair[0], key))
        return MDB_NOTFOUND;
    if (!covers(&gap, key)) {
        int code = mdb_cursor_get(cursor, &found, out_value, MDB_SET_RANGE);

        if (code == 0 ? slice_equal(slice_of(found.mv_data, found.mv_size), key)
                      : code != MDB_NOTFOUND)
            return code;
        memcpy(gap.generation, key.data, ID_AT);
        memset(gap.above, 0, ID_SIZE);
        memset(gap.below, 0xff, ID_SIZE);
        if (code == 0)
            take_bound(&found, key, gap.below);
        if ((code = mdb_cursor_get(cursor, &found, NULL, code == 0 ? MDB_PREV : MDB_LAST)) == 0)
            take_bound(&found, key, gap.above);
        else if (code != MDB_NOTFOUND)
            return code;
    }
    pair[1] = pair[0];
    pair[0] = gap;
    return MDB_NOTFOUND;
}

void gaps_note_put(struct gaps *gaps, struct slice key)
{
    struct gap *pair = pair_of(gaps, key);

    for (int i = 0; i < 2; i++)
        if (covers(&pair[i], key))
            memcpy(pair[i].above, key.data + ID_AT, ID_SIZE);
}
