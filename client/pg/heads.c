/* SPDX-License-Identifier: MPL-2.0 */
/* heads.c - Load and compare lists of signed heads. */
#include "client/pg/heads.h"

#include <stdlib.h>

#include "client/pg/node.h"
#include "client/pg/row.h"
#include "client/pg/sql.h"

bool place_set(struct place *place, struct slice bytes)
{
    return head_read(bytes, &place->head) == OK && signed_head_set(&place->bytes, bytes) == OK;
}

bool place_equal(const struct place *a, const struct place *b)
{
    return memcmp(a->head.hash, b->head.hash, HASH_SIZE) == 0;
}

bool place_read(const PGresult *result, int row, enum tier *out_tier, struct place *out)
{
    const enum tier tier =
        slice_is_text(sql_bytes(result, row, 1), "hq") ? TIER_HQ : TIER_FEDERATION;
    struct place place;

    if (!place_set(&place, sql_bytes(result, row, 6)) ||
        !slice_is_text(sql_bytes(result, row, 0), place.head.origin) ||
        sql_number(result, row, 2) != place.head.epoch ||
        sql_number(result, row, 3) != place.head.seq ||
        !slice_equal(sql_bytes(result, row, 4), slice_of(place.head.hash, HASH_SIZE)) ||
        sql_number(result, row, 5) != place.head.count[tier])
        return false;
    *out_tier = tier;
    *out = place;
    return true;
}

void place_write(struct mp_writer *rows, enum tier tier, const struct place *place, size_t more)
{
    row_begin(rows, 7 + more);
    row_text(rows, place->head.origin);
    row_text(rows, tier_name(tier));
    row_bigint(rows, (int64_t)place->head.epoch);
    row_bigint(rows, (int64_t)place->head.seq);
    row_bytes(rows, slice_of(place->head.hash, HASH_SIZE));
    row_bigint(rows, (int64_t)place->head.count[tier]);
    row_bytes(rows, signed_head_bytes(&place->bytes));
}

/* --- filling ------------------------------------------------------------------------------ */

void heads_done(struct heads *heads)
{
    free(heads->feeds);
    heads->feeds = NULL;
    heads->count = 0;
}

static bool make_room(struct heads *heads, size_t count)
{
    heads_done(heads);
    heads->feeds = calloc(count + 1, sizeof *heads->feeds);
    return heads->feeds != NULL;
}

/* Add a head.  The tiers of one feed must be added consecutively. */
static void add(struct heads *heads, enum tier tier, const struct place *place)
{
    if (heads->count == 0 ||
        strcmp(heads->feeds[heads->count - 1].chapter, place->head.origin) != 0)
        memcpy(heads->feeds[heads->count++].chapter, place->head.origin, CODE_SIZE);
    heads->feeds[heads->count - 1].tier[tier] = *place;
}

/* A feed begins with its chapter's code, so each argument may be a feed or a code. */
static int compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

static bool copy_text(struct slice map, const char *key, char *out, size_t size)
{
    struct slice text;

    return mp_map_get_text(map, key, &text) && slice_copy_text(text, out, size);
}

bool heads_of_node(struct pg *pg, int wait_ms, struct heads *heads)
{
    struct mp_reader reader;
    struct slice result;
    size_t count;

    if (!node_ask(pg, "heads",
                  json_pack("{s:s, s:i}", "position", heads->position, "wait_ms", wait_ms),
                  &result))
        return false;
    mp_reader_init(&reader, mp_map_get(result, "heads"));
    count = mp_read_array(&reader, TIERS_PUBLISHED * ORIGINS_MAX);
    if (!make_room(heads, count))
        return pg_no_memory(pg);
    for (size_t i = 0; i < count; i++) {
        struct place place;
        enum tier tier;

        mp_read_array_exact(&reader, 3);
        (void)mp_read_str(&reader, CODE_SIZE);
        tier = (enum tier)mp_read_uint(&reader, TIER_HQ);
        if (!place_set(&place, mp_read_bin(&reader, SIGNED_HEAD_SIZE_MAX)))
            return node_malformed(pg);
        add(heads, tier, &place);
    }
    qsort(heads->feeds, heads->count, sizeof *heads->feeds, compare);
    return (mp_reader_finish(&reader) == OK &&
            copy_text(result, "chapter", pg->node, sizeof pg->node) &&
            copy_text(result, "federation", pg->federation, sizeof pg->federation) &&
            copy_text(result, "position", heads->position, sizeof heads->position)) ||
           node_malformed(pg);
}

bool heads_of_table(struct pg *pg, const char *table, struct heads *heads)
{
    CLEANUP(sql_clear) PGresult *result = NULL;
    char statement[SQL_SIZE];
    int count;

    (void)snprintf(statement, sizeof statement,
                   "SELECT " PLACE_COLUMNS " FROM chapterd.%s ORDER BY chapter", table);
    if ((result = sql_query(pg, statement, NULL)) == NULL)
        return false;
    count = PQntuples(result);
    if (!make_room(heads, (size_t)count))
        return pg_no_memory(pg);
    for (int row = 0; row < count; row++) {
        struct place place;
        enum tier tier;

        if (place_read(result, row, &tier, &place))
            add(heads, tier, &place);
    }
    return true;
}

/* --- comparing ---------------------------------------------------------------------------- */

const struct feed_places *heads_find(const struct heads *heads, const char *chapter)
{
    static const struct feed_places none;
    const struct feed_places *found =
        bsearch(chapter, heads->feeds, heads->count, sizeof *heads->feeds, compare);

    return found != NULL ? found : &none;
}

static const char *next_of(const struct heads *heads, const char *after)
{
    for (size_t i = 0; i < heads->count; i++)
        if (strcmp(heads->feeds[i].chapter, after) > 0)
            return heads->feeds[i].chapter;
    return NULL;
}

const char *heads_next(const struct heads *a, const struct heads *b, const char *after)
{
    const char *left = next_of(a, after);
    const char *right = next_of(b, after);

    return left == NULL || (right != NULL && strcmp(right, left) < 0) ? right : left;
}

bool heads_equal(const struct feed_places *a, const struct feed_places *b)
{
    return place_equal(&a->tier[TIER_FEDERATION], &b->tier[TIER_FEDERATION]) &&
           place_equal(&a->tier[TIER_HQ], &b->tier[TIER_HQ]);
}

bool heads_ahead(const struct feed_places *mine, const struct feed_places *node)
{
    FOR_TIERS (tier, TIERS_BOTH) {
        const struct head *here = &mine->tier[tier].head;
        const struct head *there = &node->tier[tier].head;

        if (here->epoch != there->epoch ? here->epoch > there->epoch : here->seq > there->seq)
            return true;
    }
    return false;
}

uint64_t heads_behind(const struct feed_places *mine, const struct feed_places *node)
{
    uint64_t behind = !heads_equal(mine, node);

    FOR_TIERS (tier, TIERS_BOTH) {
        const struct head *here = &mine->tier[tier].head;
        const struct head *there = &node->tier[tier].head;
        const uint64_t records = here->count[tier] + there->count[tier];
        uint64_t changes = there->seq > here->seq ? there->seq - here->seq : 0;

        /* HQ skips millions of sequence numbers when it takes custody of a feed (R25.4). */
        if (here->seq != 0 && there->epoch > here->epoch && changes > records)
            changes = records;
        if (changes > behind)
            behind = changes;
    }
    return behind;
}
