/* SPDX-License-Identifier: MPL-2.0 */
/* feed.c - Copy one feed's changes into the database.
 *
 * The changes of both tiers are merged by sequence number, so that a member's row is written
 * only once.  The transaction commits only if the rows match the digests in the signed
 * heads. */
#include "client/pg/feed.h"

#include <inttypes.h>
#include <stdlib.h>

#include "client/base/time.h"
#include "client/pg/batch.h"
#include "client/pg/complete.h"
#include "client/pg/derived.h"
#include "client/pg/node.h"
#include "client/pg/row.h"
#include "client/pg/schema.h"
#include "client/pg/sql.h"
#include "client/pg/unsubscriptions.h"

#define PROGRESS_MS 10000

/* The list of changes that the `follow` command returns for one tier. */
struct list {
    char position[POSITION_SIZE];
    uint64_t messages;
    struct mp_writer
        bytes; /* a copy of the message, which the library frees at the next request */
    struct wire_changes message;
    struct change next; /* seq 0: the message has no more changes */
    bool ended;         /* this was the last message */
    struct place place; /* the database's position, until the list's head arrives */
    uint64_t old_horizon;
};

struct feed {
    const char *chapter;
    unsigned tiers;
    bool reload;
    bool shrinks; /* the database has a tier that the node lacks */
    struct list lists[TIERS_PUBLISHED];
    struct digest_sum sums[TIERS_PUBLISHED];
    struct batch_entry *entries; /* BATCH_MAX */
};

static void feed_done(struct feed *feed)
{
    FOR_TIERS (tier, TIERS_BOTH)
        mp_writer_done(&feed->lists[tier].bytes);
    free(feed->entries);
}

/* --- the lists ---------------------------------------------------------------------------- */

static void step(struct list *list)
{
    if (!wire_next_change(&list->message.changes, list->message.tiers, &list->next))
        list->next.seq = 0;
}

static bool fail_moved(struct pg *pg, const struct feed *feed)
{
    return pg_fail(pg, FAILURE_MOVED,
                   "wait for the node to finish. If this persists, run chapterctl status.",
                   "the node is replacing its own copy of %s", feed->chapter);
}

static bool fetch(struct pg *pg, struct feed *feed, enum tier tier)
{
    struct list *list = &feed->lists[tier];
    struct mp_reader reader;
    struct slice position;
    struct slice result;

    if (!node_ask(pg, "follow",
                  json_pack("{s:s, s:s, s:s}", "chapter", feed->chapter, "position",
                            list->position, "tier", tier_name(tier)),
                  &result))
        return false;
    mp_reader_init(&reader, mp_map_get(result, "changes"));
    list->ended = mp_take_nil(&reader);
    if (list->ended)
        return (list->messages == 0 && !feed->reload) || fail_moved(pg, feed);
    mp_writer_reset(&list->bytes);
    mp_write_raw(&list->bytes, mp_read_bin(&reader, SIZE_MAX));
    if (list->bytes.status != OK)
        return pg_no_memory(pg);
    if (wire_read_changes(mp_writer_bytes(&list->bytes), &list->message) != OK ||
        list->message.tiers != 1u << tier || !mp_map_get_text(result, "position", &position) ||
        !slice_copy_text(position, list->position, sizeof list->position))
        return node_malformed(pg);
    if (list->message.index != list->messages++)
        return fail_moved(pg, feed);
    list->ended = list->message.head.size != 0;
    step(list);
    return !list->ended || place_set(&list->place, list->message.head) || node_malformed(pg);
}

/* Return the lowest sequence number that is ready.  Returns 0 at the end, or if another message
 * must be fetched first. */
static uint64_t next_seq(const struct feed *feed)
{
    uint64_t seq = 0;

    FOR_TIERS (tier, feed->tiers) {
        const struct list *list = &feed->lists[tier];

        if (list->next.seq == 0 && !list->ended)
            return 0;
        if (list->next.seq != 0 && (seq == 0 || list->next.seq < seq))
            seq = list->next.seq;
    }
    return seq;
}

/* Up to its base, a list has each id once.  A record that changed during the transfer of the
 * list appears again after the base. */
static void take_entry(struct feed *feed, uint64_t seq, struct batch_entry *entry)
{
    bool empty = true;

    *entry = (struct batch_entry){ .is_new = feed->reload };
    FOR_TIERS (tier, feed->tiers) {
        struct list *list = &feed->lists[tier];
        const bool belongs =
            list->next.seq == seq && (empty || memcmp(entry->id, list->next.id, ID_SIZE) == 0);

        entry->is_new &= belongs && seq <= list->message.base;
        if (!belongs)
            continue;
        memcpy(entry->id, list->next.id, ID_SIZE);
        entry->tiers[tier] = list->next;
        empty = false;
        step(list);
    }
}

static bool write_lists(struct pg *pg, struct feed *feed)
{
    int64_t told_ms = time_monotonic_ms();

    for (bool more = true; more;) {
        size_t count = 0;

        for (uint64_t seq; (seq = next_seq(feed)) != 0; count++)
            take_entry(feed, seq, &feed->entries[count]);
        if (!batch_write(pg, feed->chapter, feed->entries, count, feed->sums))
            return false;
        more = false;
        FOR_TIERS (tier, feed->tiers) {
            const struct list *list = &feed->lists[tier];

            if (list->next.seq != 0 || list->ended)
                continue;
            if (!fetch(pg, feed, (enum tier)tier))
                return false;
            more = true;
            if (time_monotonic_ms() >= told_ms + PROGRESS_MS && list->next.seq != 0) {
                pg_log(pg, "loading %s: at change %" PRIu64 " of %" PRIu64, feed->chapter,
                       list->next.seq, list->message.base);
                told_ms = time_monotonic_ms();
            }
        }
    }
    return true;
}

/* --- beginning ---------------------------------------------------------------------------- */

static bool read_positions(struct pg *pg, struct feed *feed)
{
    CLEANUP(sql_clear)
    PGresult *rows =
        sql_query(pg, "SELECT " PLACE_COLUMNS ", sum FROM chapterd.position WHERE chapter = $1",
                  WITH(feed->chapter));
    unsigned held = 0;

    for (int row = 0; row < PQntuples(rows); row++) {
        const struct slice sum = sql_bytes(rows, row, 7);
        char hash[2 * HASH_SIZE + 1];
        struct place place;
        enum tier tier;

        if (!place_read(rows, row, &tier, &place) || sum.size != DIGEST_SUM_STORED_SIZE)
            continue;
        held |= 1u << tier;
        digest_sum_load(sum.data, &feed->sums[tier]);
        feed->lists[tier].place = place;
        feed->lists[tier].old_horizon = place.head.horizon;
        hex_format(place.head.hash, HASH_SIZE, hash);
        (void)snprintf(feed->lists[tier].position, POSITION_SIZE, "%" PRIu64 ".%" PRIu64 ".%s",
                       place.head.epoch, place.head.seq, hash);
    }
    feed->shrinks = (held & ~feed->tiers) != 0;
    feed->reload |= held != feed->tiers;
    return rows != NULL;
}

/* If either tier needs a full reload, reload both. */
static bool begin_lists(struct pg *pg, struct feed *feed)
{
    FOR_TIERS (tier, feed->tiers) {
        const struct list *list = &feed->lists[tier];

        if (!feed->reload && !fetch(pg, feed, (enum tier)tier))
            return false;
        feed->reload |= list->messages != 0 && list->message.since == 0;
    }
    if (!feed->reload)
        return true;
    FOR_TIERS (tier, feed->tiers) {
        feed->lists[tier].position[0] = '\0';
        feed->lists[tier].messages = 0;
        feed->lists[tier].old_horizon = 0;
        digest_sum_clear(&feed->sums[tier]);
        if (!fetch(pg, feed, (enum tier)tier))
            return false;
    }
    return unsubscriptions_keep(pg, feed->chapter) &&
           sql_do(pg, "DELETE FROM chapterd.record WHERE chapter = $1", WITH(feed->chapter)) &&
           derived_delete(pg, feed->chapter);
}

/* --- ending ------------------------------------------------------------------------------- */

static bool reach_head(struct pg *pg, struct feed *feed, enum tier tier)
{
    const struct list *list = &feed->lists[tier];
    const struct head *head = &list->place.head;
    uint8_t digest[HASH_SIZE];

    if (head->horizon > list->old_horizon &&
        !batch_forget(pg, feed->chapter, tier, head->horizon, &feed->sums[tier]))
        return false;
    digest_of(&feed->sums[tier], tier, digest);
    return memcmp(digest, head->digest[tier], HASH_SIZE) == 0 ||
           pg_fail(pg, FAILURE_DAMAGED, "chapterctl verify --deep",
                   "the records of %s do not match the digest that it signed", feed->chapter);
}

static bool write_positions(struct pg *pg, struct feed *feed)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };

    mp_writer_init_heap(&rows, ROWS_SIZE_MAX);
    FOR_TIERS (tier, feed->tiers) {
        uint8_t sum[DIGEST_SUM_STORED_SIZE];

        if (!reach_head(pg, feed, (enum tier)tier))
            return false;
        digest_sum_store(&feed->sums[tier], sum);
        place_write(&rows, (enum tier)tier, &feed->lists[tier].place, 1);
        row_bytes(&rows, slice_of(sum, sizeof sum));
    }
    return sql_do(pg, "DELETE FROM chapterd.position WHERE chapter = $1",
                  WITH(feed->chapter)) &&
           sql_copy(pg, "chapterd.position (" PLACE_COLUMNS ", sum)", &rows);
}

static bool write_completeness(struct pg *pg, const struct feed *feed, enum feed_mode mode)
{
    if (mode == FEED_LAST)
        return complete_set(pg, "");
    return !feed->shrinks || complete_set(pg, "Rows that the node lacks were deleted.");
}

static bool follow_once(struct pg *pg, const char *chapter, const struct feed_places *node,
                        enum feed_mode mode, bool reload)
{
    struct feed feed = { .chapter = chapter, .reload = reload };
    bool ok;

    FOR_TIERS (tier, TIERS_BOTH) {
        mp_writer_init_heap(&feed.lists[tier].bytes, CONTROL_SIZE_MAX);
        if (node->tier[tier].head.seq != 0)
            feed.tiers |= 1u << tier;
    }
    if ((feed.entries = malloc(BATCH_MAX * sizeof *feed.entries)) == NULL)
        return pg_no_memory(pg);
    ok = sql_end(pg, schema_begin(pg) && read_positions(pg, &feed) && begin_lists(pg, &feed) &&
                         write_lists(pg, &feed) && write_positions(pg, &feed) &&
                         unsubscriptions_prune(pg) && write_completeness(pg, &feed, mode));
    feed_done(&feed);
    return ok;
}

bool feed_follow(struct pg *pg, const char *chapter, const struct feed_places *node,
                 enum feed_mode mode)
{
    const bool reload = mode == FEED_RELOAD;

    if (follow_once(pg, chapter, node, mode, reload))
        return true;
    if (pg->failure == FAILURE_MOVED)
        return follow_once(pg, chapter, node, mode, reload);
    if (pg->failure != FAILURE_DAMAGED || reload)
        return false;
    pg_log(pg, "reloading %s: %s", chapter, pg->error);
    return follow_once(pg, chapter, node, mode, true);
}

bool feed_confirm(struct pg *pg, const struct heads *positions)
{
    json_t *horizons = json_object();
    struct slice result;

    for (size_t i = 0; i < positions->count; i++) {
        const struct feed_places *feed = &positions->feeds[i];
        uint64_t horizon = SEQ_MAX;

        FOR_TIERS (tier, TIERS_BOTH)
            if (feed->tier[tier].head.seq != 0 && feed->tier[tier].head.horizon < horizon)
                horizon = feed->tier[tier].head.horizon;
        if (horizon != 0)
            (void)json_object_set_new(horizons, feed->chapter,
                                      json_integer((json_int_t)horizon));
    }
    return node_ask(pg, "databases.confirm",
                    json_pack("{s:o, s:s, s:s}", "after", horizons, "address", pg->address,
                              "name", pg->name),
                    &result);
}
