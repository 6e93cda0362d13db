/* SPDX-License-Identifier: MPL-2.0 */
/* persons.c - Maintain HQ's table of distinct persons.
 *
 * A membership is normally matched to its person in the turn that stores it. After a generation
 * switch, or when a turn stores very many rows, that work is deferred. Progress is stored, so
 * the work continues after a crash.
 *
 * The store orders memberships by id and persons by hash, so each single update writes a page
 * of its own. A large backlog therefore starts a rebuild (store.h). The memberships are then
 * written in long sorted runs, and the persons are counted once at the end. */
#include "daemon/records/persons.h"
#include "daemon/records/census.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/spelling.h"
#include "proto/members/application.h"

#include <endian.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <uninorm.h>

#define REBUILD_SHARE 16 /* rebuild if more than one membership in this many is deferred */
/* A run with random ids rewrites all pages of its feed, so runs must grow with the feed. */
#define RUNS_PER_FEED 8
#define RUN_SLICES_MIN 16
#define IMPORT_GAP_MS 10000 /* large turns within this time belong to one import */
#define IMPORT_WAIT_MS_MIN 200
#define IMPORT_WAIT_MS_MAX (PERSONS_WAIT_MS * 3 / 4) /* `counts` can still get its answer */

/* A fast path for NFC and lower case when the text is ASCII, as nearly all addresses are. */
static bool lower_ascii(struct slice text, uint8_t *out, size_t capacity)
{
    if (text.size > capacity)
        return false;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];

        if (byte >= 0x80)
            return false;
        out[i] = byte >= 'A' && byte <= 'Z' ? byte | 0x20 : byte;
    }
    return true;
}

/* The table holds only hashes, so it contains no readable addresses. */
bool persons_email_hash(struct slice email, uint8_t out_hash[PERSON_HASH_SIZE])
{
    uint8_t normal[1024];
    size_t size = sizeof normal;
    uint8_t *lower;

    while (email.size > 0 && (email.data[0] == ' ' || email.data[0] == '\t')) {
        email.data++;
        email.size--;
    }
    while (email.size > 0 &&
           (email.data[email.size - 1] == ' ' || email.data[email.size - 1] == '\t'))
        email.size--;
    if (email.size == 0)
        return false;
    if (lower_ascii(email, normal, sizeof normal)) {
        size = email.size;
    } else if ((lower = u8_tolower(email.data, email.size, NULL, UNINORM_NFC, normal, &size)) !=
               normal) {
        free(lower);
        return false; /* too long, or out of memory: count it as a separate person */
    }
    crypto_generichash(out_hash, PERSON_HASH_SIZE, normal, size, NULL, 0);
    return true;
}

/* A sum ignores the order of the words.  An "e" after a, o or u may stand for an umlaut. */
bool persons_name_hash(struct slice email, struct slice name, uint8_t out_key[ID_SIZE])
{
    uint8_t address[PERSON_HASH_SIZE];
    uint8_t hash[ID_SIZE];
    struct spelling spelling;
    uint32_t last = ' ';
    size_t size = 0;

    if (name.size == 0 || !persons_email_hash(email, address))
        return false;
    spelling_of(name, UMLAUTS_DROPPED, &spelling);
    memset(out_key, 0, ID_SIZE);
    for (size_t i = 0; i <= spelling.count; i++) {
        const uint32_t letter = i < spelling.count ? spelling.letters[i] : ' ';

        if (letter == ' ') {
            crypto_generichash(hash, sizeof hash, (const uint8_t *)spelling.letters,
                               size * sizeof letter, address, sizeof address);
            sodium_add(out_key, hash, ID_SIZE);
            size = 0;
        } else if (letter != 'e' || (last != 'a' && last != 'o' && last != 'u')) {
            spelling.letters[size++] = htole32(letter);
        }
        last = letter;
    }
    return true;
}

/* Get the member's value in that tier from the change, or else from the store. It is SLICE_NONE
 * if there is none. */
static enum status value_of_tier(struct node *node, const struct node_feed *feed, int tier,
                                 const struct change *change, struct slice *out_value)
{
    const uint32_t generation = feed->stored.tier[tier].generation;
    struct slice value = change->value[tier];
    enum record_type type = change->type;
    struct store_row row;
    enum status status = NOT_FOUND;

    *out_value = SLICE_NONE;
    if (!(change->tiers & (1u << tier))) {
        if (generation != 0)
            status = store_get_row(&node->turn->txn, generation, change->id, &row);
        if (status == NOT_FOUND || (status == OK && !(row.tiers & (1u << tier))))
            return OK;
        if (status != OK)
            return status;
        value = row.value[tier];
        type = row.type;
    }
    if ((type == RECORD_MEMBER || tier != TIER_FEDERATION) && !value_is_removal(value))
        *out_value = value;
    return OK;
}

/* How one membership is counted. */
struct statement {
    uint8_t id[ID_SIZE];
    uint8_t form; /* enum person_form */
    uint8_t hash[PERSON_HASH_SIZE];
};
_Static_assert(ID_SIZE == MIN_QUEUE_KEY_SIZE, "statements are sorted by id");

static bool counts_as_person(struct slice value)
{
    struct member_facts facts;

    if (value.size == 0)
        return false;
    member_facts_of(value, &facts);
    return facts.kind == KIND_INDIVIDUAL && facts.status == MEMBER_ACTIVE &&
           !hq_link_is_linked(facts.hq_link);
}

static enum status state(struct node *node, uint32_t index, const struct change *change,
                         struct statement *out)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct slice value;
    struct slice email;
    enum status status;

    memset(out, 0, sizeof *out);
    memcpy(out->id, change->id, ID_SIZE);
    if (node->persons->left_out[index])
        return OK;
    if ((status = value_of_tier(node, feed, TIER_FEDERATION, change, &value)) != OK)
        return status;
    if (counts_as_person(value)) {
        /* The chapter may share the address with everyone, only with HQ, or not at all. */
        const bool open =
            mp_map_get_text(value, "email", &email) && persons_email_hash(email, out->hash);

        if ((status = value_of_tier(node, feed, TIER_HQ, change, &value)) != OK)
            return status;
        if (value.size != 0) {
            out->form = PERSON_ANONYMOUS;
            if (open || (mp_map_get_text(value, "email", &email) &&
                         persons_email_hash(email, out->hash)))
                out->form = PERSON_HASHED;
        }
    }
    return OK;
}

static enum status put_statement(struct node *node, const struct node_feed *feed,
                                 const struct statement *statement)
{
    const char *origin = feed->replica.feed.origin;
    const enum person_form form = (enum person_form)statement->form;
    enum status status;

    households_note_change(&node->persons->households, node, origin, statement->id);
    status =
        node->persons->rebuild == NULL
            ? store_set_person(&node->turn->txn, origin, statement->id, form, statement->hash)
            : store_rebuild_set(&node->turn->txn, node->persons->rebuild, origin, statement->id,
                                form, statement->hash);
    households_note_change(&node->persons->households, node, origin, statement->id);
    return status;
}

static bool is_removal(const struct change *change)
{
    FOR_TIERS (tier, change->tiers)
        if (value_is_removal(change->value[tier]))
            return true;
    return false;
}

/* The simulator sets small slices, so that a few members are enough to exercise them. */
static size_t turn_max(const struct node *node)
{
    const size_t rows = node->self->config.rows_per_slice / 4;

    return rows < PERSONS_TURN_MAX ? rows : PERSONS_TURN_MAX;
}

static size_t slice_max(const struct node *node)
{
    const size_t rows = node->self->config.rows_per_slice;

    return rows < PERSONS_SLICE || node->persons->rebuild != NULL ? rows : PERSONS_SLICE;
}

static bool differs_in(const char *field, struct slice old, struct slice now)
{
    return !slice_equal(mp_map_get(old, field), mp_map_get(now, field));
}

bool persons_affected(const struct node *node, uint32_t index, const struct slice *old,
                      const struct change *change)
{
    if (!node->self->is_hq)
        return false;
    if (old == NULL || change->tiers != TIERS_BOTH || change->type != RECORD_MEMBER ||
        is_removal(change) || node->feeds->list[index]->persons_due)
        return true;
    FOR_TIERS (tier, TIERS_BOTH)
        if (value_is_removal(old[tier]) ||
            differs_in("email", old[tier], change->value[tier]) ||
            (node->persons->households.known &&
             (differs_in("name", old[tier], change->value[tier]) ||
              differs_in(ANSWERS_FIELD, old[tier], change->value[tier]))))
            return true;
    return counts_as_person(old[TIER_FEDERATION]) !=
           counts_as_person(change->value[TIER_FEDERATION]);
}

static bool has_run(const struct node *node, uint32_t index)
{
    return node->persons->run.phase != RUN_NONE && node->persons->run.feed == index;
}

static void end_run(struct persons_run *run)
{
    min_queue_done(&run->statements);
    run->phase = RUN_NONE;
}

/* Removals are never deferred. Deferred rows are found later by their sequence numbers. */
static bool is_for_later(const struct node *node, uint32_t index, const struct change *change)
{
    const struct node_feed *feed = node->feeds->list[index];

    if (change->seq == 0 || is_removal(change))
        return false;
    if (has_run(node, index))
        return change->seq > node->persons->run.reached;
    return feed->persons_due ? change->seq > feed->persons_reached
                             : store_rows_put(&node->turn->txn) > turn_max(node);
}

/* Check whether the feed has a row of the member that is already matched, or that is deferred
 * while no hash is stored that may have to go. */
static bool has_other_row(struct node *node, const struct node_feed *feed,
                          const uint8_t id[ID_SIZE])
{
    const uint32_t generation = feed->stored.tier[TIER_FEDERATION].generation;
    struct store_membership membership;
    struct store_row row;
    bool hashed = false;

    if (generation == 0 || store_get_row(&node->turn->txn, generation, id, &row) != OK ||
        !(row.tiers & TIERS_FEDERATION) || value_is_removal(row.value[TIER_FEDERATION]))
        return false;
    if (!feed->persons_due)
        return !feed->replica.own && row.tiers == TIERS_BOTH &&
               generation == feed->stored.tier[TIER_HQ].generation;
    memcpy(membership.origin, feed->replica.feed.origin, CODE_SIZE);
    memcpy(membership.id, id, ID_SIZE);
    return row.seq[TIER_FEDERATION] > feed->persons_reached &&
           store_get_membership(&node->turn->txn, &membership, &hashed) == OK && !hashed;
}

enum status persons_state(struct node *node, uint32_t index, const struct change *change)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct statement statement;
    enum status status;

    /* After a long fetch, garbage collection reports each of the fetched members. */
    if (change->tiers == 0 && has_other_row(node, feed, change->id))
        return OK;
    node->persons->run.outdated |= has_run(node, index);
    if (is_for_later(node, index, change))
        return feed->persons_due ? OK : persons_mark(node, index, change->seq);
    if ((status = state(node, index, change, &statement)) != OK)
        return status;
    return put_statement(node, feed, &statement);
}

/* The stored notes about a feed: how far it is matched, and whether it is left out. */
#define META_REACHED "persons/"
#define META_LEFT_OUT "persons-out/"

static void meta_name(const char *prefix, const struct node_feed *feed,
                      char out_name[CODE_SIZE + 16])
{
    (void)snprintf(out_name, CODE_SIZE + 16, "%s%s", prefix, feed->replica.feed.origin);
}

enum status persons_mark(struct node *node, uint32_t index, uint64_t reached_plus_one)
{
    struct node_feed *feed = node->feeds->list[index];
    char name[CODE_SIZE + 16];

    if (has_run(node, index))
        end_run(&node->persons->run);
    meta_name(META_REACHED, feed, name);
    feed->persons_due = reached_plus_one != 0;
    feed->persons_reached = reached_plus_one == 0 ? 0 : reached_plus_one - 1;
    node->persons->due |= feed->persons_due;
    node->persons->households.known = false;
    return store_put_meta_uint(&node->turn->txn, name, reached_plus_one);
}

static enum status begin_rebuild(struct persons *persons)
{
    persons->phase = REBUILD_CLEARING;
    persons->rebuild = store_rebuild_new();
    return persons->rebuild == NULL ? NO_MEMORY : OK;
}

void persons_done(struct persons *persons)
{
    end_run(&persons->run);
    store_rebuild_free(&persons->rebuild);
}

enum status persons_load(struct node *node, struct store_txn *txn)
{
    uint64_t count;

    persons_done(node->persons);
    node->persons->households.known = false;
    node->persons->due = store_person_count(txn, &count) == AGAIN;
    if (node->persons->due && begin_rebuild(node->persons) != OK)
        return NO_MEMORY;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct node_feed *feed = node->feeds->list[i];
        char name[CODE_SIZE + 16];
        uint64_t reached_plus_one = 0;
        uint64_t left_out = 0;
        enum status status;

        meta_name(META_LEFT_OUT, feed, name);
        if ((status = store_get_meta_uint(txn, name, &left_out)) != OK)
            return status;
        node->persons->left_out[i] = left_out != 0;
        meta_name(META_REACHED, feed, name);
        if ((status = store_get_meta_uint(txn, name, &reached_plus_one)) != OK)
            return status;
        feed->persons_due = reached_plus_one != 0;
        feed->persons_reached = reached_plus_one == 0 ? 0 : reached_plus_one - 1;
        node->persons->due |= feed->persons_due;
    }
    return OK;
}

enum status persons_count(struct node *node, uint64_t *out_count)
{
    uint64_t addresses = 0;
    uint64_t others = 0;
    enum status status = store_person_count(&node->turn->txn, &addresses);

    if (status == OK &&
        (status = households_count_others(&node->persons->households, node, &others)) == OK)
        *out_count = addresses + others;
    return status;
}

/* --- deferred rows ------------------------------------------------------------------------ */

/* Add a tier's next rows to the run. Return NOT_FOUND if the tier has no more. */
static enum status read_tier(struct node *node, struct persons_run *run, int tier,
                             uint64_t *reached)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = node->feeds->list[run->feed]->stored.tier[tier].generation;
    const bool shared =
        generation == node->feeds->list[run->feed]->stored.tier[1 - tier].generation;
    struct statement statement;
    struct change change;
    enum status status;

    if (generation == 0 || (tier == TIER_HQ && shared))
        return NOT_FOUND;
    status = store_cursor_open(&node->turn->txn, generation, shared ? TIERS_BOTH : 1u << tier,
                               *reached, &cursor);
    for (size_t i = 0; i < slice_max(node) && status == OK &&
                       (status = store_cursor_next(&cursor, &change)) == OK;
         i++) {
        *reached = change.seq;
        if ((status = state(node, run->feed, &change, &statement)) == OK)
            status = min_queue_add(&run->statements, &statement);
    }
    return status;
}

/* Scan the rows of both tiers. A person depends on both, and either may have been switched. */
static enum status read_run(struct node *node, struct persons_run *run)
{
    uint64_t unfinished = UINT64_MAX;
    uint64_t furthest = 0;

    FOR_TIERS (tier, TIERS_BOTH) {
        uint64_t reached = run->reached;
        const enum status status = read_tier(node, run, tier, &reached);

        if (status != OK && status != NOT_FOUND)
            return status;
        if (status == OK && reached < unfinished)
            unfinished = reached;
        if (reached > furthest)
            furthest = reached;
    }
    run->at_end = unfinished == UINT64_MAX;
    run->reached = run->at_end ? furthest : unfinished;
    if (run->at_end || run->statements.count >= run->size)
        run->phase = RUN_WRITING;
    return OK;
}

/* A run of one slice is written in the turn that reads it, so edits cannot keep a feed due. */
static enum status write_run(struct node *node, struct persons_run *run)
{
    for (size_t i = 0; i < TIERS_PUBLISHED * slice_max(node) && run->statements.count != 0;
         i++) {
        struct statement statement;
        enum status status = min_queue_peek(&run->statements, &statement);

        if (status == OK && run->outdated) {
            struct change stored = { .tiers = 0 };

            memcpy(stored.id, statement.id, ID_SIZE);
            status = state(node, run->feed, &stored, &statement);
        }
        if (status != OK ||
            (status = put_statement(node, node->feeds->list[run->feed], &statement)) != OK)
            return status;
        min_queue_pop(&run->statements);
    }
    if (run->statements.count != 0)
        return OK;
    return persons_mark(node, run->feed, run->at_end && !run->outdated ? 0 : run->reached + 1);
}

static uint32_t first_due_feed(const struct node *node)
{
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (node->feeds->list[i]->persons_due)
            return i;
    return NO_PEER;
}

static void begin_run(struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct persons_run *run = &node->persons->run;

    *run = (struct persons_run){ .phase = RUN_READING,
                                 .feed = index,
                                 .reached = feed->persons_reached,
                                 .statements.item_size = sizeof(struct statement) };
    if (node->persons->rebuild != NULL)
        run->size = RUN_SLICES_MIN * slice_max(node) +
                    census_members(node, feed, MEMBER_NONE) / RUNS_PER_FEED;
}

/* Match some deferred rows. Return NOT_FOUND if there are none. */
static enum status match_slice(struct node *node)
{
    struct persons_run *run = &node->persons->run;
    enum status status = OK;

    if (first_due_feed(node) == NO_PEER)
        return NOT_FOUND;
    if (run->phase == RUN_NONE)
        begin_run(node, first_due_feed(node));
    if (run->phase == RUN_READING)
        status = read_run(node, run);
    return status == OK && run->phase == RUN_WRITING ? write_run(node, run) : status;
}

static bool needs_rebuild(struct node *node)
{
    uint64_t backlog = 0;
    uint64_t members = 0;

    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        const uint64_t seq = feeds_mark(node, i, TIER_FEDERATION)->seq;
        const uint64_t count = census_members(node, feed, MEMBER_NONE);

        members += count;
        if (feed->persons_due && seq > feed->persons_reached)
            backlog +=
                seq - feed->persons_reached < count ? seq - feed->persons_reached : count;
    }
    return backlog > 2 * slice_max(node) && backlog > members / REBUILD_SHARE;
}

static enum status work_slice(struct node *node)
{
    struct persons *persons = node->persons;
    enum status status;

    if (persons->rebuild == NULL && needs_rebuild(node) && begin_rebuild(persons) != OK)
        return NO_MEMORY;
    if (persons->rebuild == NULL) {
        status = match_slice(node);
    } else if (persons->phase == REBUILD_CLEARING) {
        if ((status = store_rebuild_clear(&node->turn->txn, 2 * slice_max(node))) == OK)
            persons->phase = REBUILD_MATCHING;
    } else if (persons->phase == REBUILD_MATCHING) {
        if ((status = match_slice(node)) == NOT_FOUND)
            persons->phase = REBUILD_FILLING;
    } else {
        status = store_rebuild_fill(&node->turn->txn, persons->rebuild, 4 * slice_max(node));
        if (status == OK)
            store_rebuild_free(&persons->rebuild);
    }
    return status == AGAIN || status == NOT_FOUND ? OK : status;
}

/* --- the turn ----------------------------------------------------------------------------- */

static bool differs_from_roster(const struct node *node, uint32_t index)
{
    return node->persons->left_out[index] != (counted_as(node, index) != COUNTED_IN_TOTAL);
}

void persons_check_roster(struct node *node)
{
    for (uint32_t i = 0; node->self->is_hq && i < node->feeds->replica.feed_count; i++)
        node->persons->due |= differs_from_roster(node, i);
}

/* Match all rows of the feed again, because it has left the count or has come back. */
static enum status follow_roster(struct node *node, uint32_t index)
{
    bool *left_out = &node->persons->left_out[index];
    char name[CODE_SIZE + 16];
    enum status status;

    *left_out = !*left_out;
    meta_name(META_LEFT_OUT, node->feeds->list[index], name);
    if ((status = store_put_meta_uint(&node->turn->txn, name, *left_out)) != OK)
        return status;
    return persons_mark(node, index, 1);
}

/* Leave the processor to an import. It counts as finished after a pause that exceeds the
 * longest gap between its turns. A single large turn causes no wait. */
static void wait_for_import(struct persons *persons, int64_t now)
{
    const int64_t gap_ms = now - persons->large_turn_ms;
    const int64_t needed_ms = IMPORT_WAIT_MS_MIN + gap_ms;

    if (gap_ms >= IMPORT_GAP_MS)
        persons->wait_ms = 0;
    else if (needed_ms > persons->wait_ms)
        persons->wait_ms = needed_ms < IMPORT_WAIT_MS_MAX ? needed_ms : IMPORT_WAIT_MS_MAX;
    persons->large_turn_ms = now;
}

bool persons_slice(struct node *node)
{
    struct persons *persons = node->persons;

    if (!persons->due)
        return false;
    if (store_rows_put(&node->turn->txn) > turn_max(node)) { /* this turn is already busy */
        wait_for_import(persons, turn_now(node));
        return false;
    }
    if (turn_now(node) < persons_next_ms(node) || turn_write(node) == NULL)
        return false;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (differs_from_roster(node, i) && turn_check(node, follow_roster(node, i)) != OK)
            return false;
    if (turn_check(node, work_slice(node)) != OK)
        return false;
    persons->due = persons->rebuild != NULL || first_due_feed(node) != NO_PEER;
    return true; /* also after the last slice, because requests may wait for the count */
}

int64_t persons_next_ms(const struct node *node)
{
    return node->persons->due ? node->persons->large_turn_ms + node->persons->wait_ms
                              : INT64_MAX;
}
