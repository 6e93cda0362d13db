/* SPDX-License-Identifier: MPL-2.0 */
/* persons.c - Maintain HQ's table of distinct persons.
 *
 * A membership is normally matched to its person in the turn that stores it. After a generation
 * switch, or when a turn stores very many rows, that work is deferred. The table is ordered by
 * hash, so a few thousand updates would rewrite all its pages. Progress is stored, so a crash
 * loses no work. */
#include "daemon/records/persons.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unicase.h>
#include <uninorm.h>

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
    enum person_form form;
    uint8_t hash[PERSON_HASH_SIZE];
};

static enum status state(struct node *node, uint32_t index, const struct change *change,
                         struct statement *out)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct member_facts facts;
    struct slice value;
    struct slice email;
    enum status status;

    memset(out, 0, sizeof *out);
    memset(&facts, 0, sizeof facts);
    memcpy(out->id, change->id, ID_SIZE);
    if (node->persons->left_out[index])
        return OK;
    if ((status = value_of_tier(node, feed, TIER_FEDERATION, change, &value)) != OK)
        return status;
    if (value.size != 0)
        member_facts_of(value, &facts);
    if (facts.kind == KIND_INDIVIDUAL && facts.status == MEMBER_ACTIVE) {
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
    return store_set_person(&node->turn->txn, feed->replica.feed.origin, statement->id,
                            statement->form, statement->hash);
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

    return rows < PERSONS_SLICE ? rows : PERSONS_SLICE;
}

/* Removals are never deferred. Deferred rows are found later by their sequence numbers. */
static bool is_for_later(const struct node *node, const struct node_feed *feed,
                         const struct change *change)
{
    if (change->seq == 0 || is_removal(change))
        return false;
    return feed->persons_due ? change->seq > feed->persons_reached
                             : store_rows_put(&node->turn->txn) > turn_max(node);
}

enum status persons_state(struct node *node, uint32_t index, const struct change *change)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct statement statement;
    enum status status;

    if (is_for_later(node, feed, change))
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

    meta_name(META_REACHED, feed, name);
    feed->persons_due = reached_plus_one != 0;
    feed->persons_reached = reached_plus_one == 0 ? 0 : reached_plus_one - 1;
    node->persons->due |= feed->persons_due;
    return store_put_meta_uint(&node->turn->txn, name, reached_plus_one);
}

enum status persons_load(struct node *node, struct store_txn *txn)
{
    node->persons->due = false;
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

/* Work out the persons for the next rows of a tier. The caller writes them afterward, because
 * nothing may be written while the cursor is open. */
static enum status gather(struct node *node, uint32_t index, int tier,
                          struct statement out[PERSONS_SLICE], size_t *out_count,
                          uint64_t *out_reached)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const struct node_feed *feed = node->feeds->list[index];
    struct change change;
    enum status status;

    *out_count = 0;
    *out_reached = feed->persons_reached;
    if (feed->stored.tier[tier].generation == 0)
        return OK;
    status = store_cursor_open(&node->turn->txn, feed->stored.tier[tier].generation, 1u << tier,
                               feed->persons_reached, &cursor);
    while (status == OK && *out_count < slice_max(node) &&
           (status = store_cursor_next(&cursor, &change)) == OK) {
        *out_reached = change.seq;
        status = state(node, index, &change, &out[(*out_count)++]);
    }
    return status == NOT_FOUND ? OK : status;
}

static int compare_statements(const void *a, const void *b)
{
    return memcmp(((const struct statement *)a)->hash, ((const struct statement *)b)->hash,
                  PERSON_HASH_SIZE);
}

/* Scan the rows of both tiers. A person depends on both, and either may have been switched. */
static enum status refresh_slice(struct node *node, uint32_t index)
{
    struct node_feed *feed = node->feeds->list[index];
    struct statement statements[PERSONS_SLICE];
    uint64_t reached = 0;
    uint64_t furthest = UINT64_MAX;
    bool done = true;
    enum status status;

    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        size_t count = 0;

        if (tier == TIER_HQ &&
            feed->stored.tier[0].generation == feed->stored.tier[1].generation)
            continue; /* one row holds both */
        if ((status = gather(node, index, tier, statements, &count, &reached)) != OK)
            return status;
        qsort(statements, count, sizeof statements[0], compare_statements);
        for (size_t i = 0; i < count; i++)
            if ((status = put_statement(node, feed, &statements[i])) != OK)
                return status;
        if (count == slice_max(node)) {
            done = false;
            if (reached < furthest)
                furthest = reached;
        }
    }
    return persons_mark(node, index, done ? 0 : furthest + 1);
}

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

bool persons_slice(struct node *node)
{
    if (!node->persons->due)
        return false;
    if (store_rows_put(&node->turn->txn) > turn_max(node)) /* this turn is already busy */
        return true;
    node->persons->due = false;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const bool differs = differs_from_roster(node, i);

        if (!differs && !node->feeds->list[i]->persons_due)
            continue;
        if (turn_write(node) == NULL ||
            (differs && turn_check(node, follow_roster(node, i)) != OK) ||
            turn_check(node, refresh_slice(node, i)) != OK)
            return false;
        node->persons->due |= node->feeds->list[i]->persons_due;
    }
    return node->persons->due;
}
