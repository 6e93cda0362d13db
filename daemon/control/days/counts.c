/* SPDX-License-Identifier: MPL-2.0 */
/* counts.c - Handle "counts": count members, in total or broken down.
 *
 * Current totals come from stored counters (the census), so the cost depends on the number of
 * counters and not on the number of members.  Interest groups and revoked chapters are reported
 * apart from all totals.  A linked person is one member, but has several memberships. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/days/past.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/sources.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/core/census.h"
#include "daemon/core/freshness.h"
#include "daemon/dissolution/moved.h"
#include "daemon/io/clock.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/records/census.h"
#include "daemon/records/persons.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/array.h"
#include "proto/base/country.h"
#include "proto/members/application.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VALUE_SLOTS_MIN 256 /* a power of two; countries alone do not fill half of it */
/* With more members than this, reading their end dates would stall the daemon. */
#define SURVEY_MAX 500000

/* Numbers of members, by kind. */
struct kinds {
    uint64_t kind[KIND_COUNT];
    uint64_t linked[KIND_COUNT]; /* those of them for whom HQ's record counts too */
    uint64_t members[KINDS];     /* each person once; for a chapter or a region, by home */
    uint64_t expired;            /* among a chapter's members */
};

struct row {
    char key[REGION_SIZE];
    bool no_region; /* the last row of BY_REGION, which has no key */
    const char *name;
    uint64_t rank; /* rows are sorted by this figure */
    struct kinds kinds;
};

struct rows {
    struct row *list;
    size_t count;
    size_t capacity;
};

enum grouping { BY_NOTHING, BY_CHAPTER, BY_COUNTRY, BY_KIND, BY_STATUS, BY_MONTH, BY_REGION };

static const char *const grouping_names[] = { NULL,     "chapter", "country", "kind",
                                              "status", "month",   "region" };

static uint64_t sum_of(const uint64_t by_kind[KIND_COUNT])
{
    uint64_t sum = 0;

    for (int kind = 0; kind < KIND_COUNT; kind++)
        sum += by_kind[kind];
    return sum;
}

static uint64_t members_of(const struct kinds *kinds)
{
    return kinds->members[0] + kinds->members[1] + kinds->members[2];
}

static void kinds_add(struct kinds *kinds, int kind, uint64_t count, uint64_t linked)
{
    kinds->kind[kind] += count;
    kinds->linked[kind] += linked;
    if (kind != KIND_NONE)
        kinds->members[kind - 1] += count - linked;
}

/* --- the census --------------------------------------------------------------------------- */

/* The active members of one country or month.  value is encoded as in a census key. */
struct value_kinds {
    bool used;
    uint16_t value;
    struct kinds kinds;
};

/* The counters of one dimension: active members by value, and all members by status. */
struct dimension {
    bool by_value;              /* whether to fill `values` */
    bool subtracts;             /* whether the counters that are scanned next are taken away */
    struct value_kinds *values; /* open addressing */
    size_t slots;
    size_t used;
    struct kinds by_status[MEMBER_STATUS_COUNT];
};

static void dimension_done(struct dimension *dimension)
{
    free(dimension->values);
}

static struct value_kinds *find_value(const struct dimension *dimension, uint16_t value)
{
    size_t i = value * 40503u & (dimension->slots - 1);

    while (dimension->values[i].used && dimension->values[i].value != value)
        i = (i + 1) & (dimension->slots - 1);
    return &dimension->values[i];
}

/* Double the hash table, which is kept at most half full. */
static enum status grow_values(struct dimension *dimension)
{
    struct dimension grown = *dimension;

    grown.slots = dimension->slots == 0 ? VALUE_SLOTS_MIN : 2 * dimension->slots;
    if ((grown.values = calloc(grown.slots, sizeof *grown.values)) == NULL)
        return NO_MEMORY;
    for (size_t i = 0; i < dimension->slots; i++)
        if (dimension->values[i].used)
            *find_value(&grown, dimension->values[i].value) = dimension->values[i];
    free(dimension->values);
    *dimension = grown;
    return OK;
}

static enum status count_value(struct dimension *dimension, uint16_t value,
                               enum member_kind kind, uint64_t count, uint64_t linked)
{
    struct value_kinds *found;
    enum status status;

    if (2 * dimension->used >= dimension->slots && (status = grow_values(dimension)) != OK)
        return status;
    found = find_value(dimension, value);
    if (!found->used)
        dimension->used++;
    found->used = true;
    found->value = value;
    kinds_add(&found->kinds, kind, count, linked);
    return OK;
}

static enum status visit(void *context, const uint8_t key[CENSUS_KEY_SIZE], uint64_t count)
{
    struct dimension *dimension = context;
    struct census_group group;

    census_group_of(key, &group);
    if (group.kind <= KIND_NONE || group.kind >= KIND_COUNT || group.status <= MEMBER_NONE ||
        group.status >= MEMBER_STATUS_COUNT)
        return STORE_DAMAGED;
    if (dimension->subtracts)
        count = 0 - count; /* the unsigned sums wrap around */
    const uint64_t linked = group.linked ? count : 0;

    kinds_add(&dimension->by_status[group.status], group.kind, count, linked);
    if (!dimension->by_value || group.status != MEMBER_ACTIVE)
        return OK;
    return count_value(dimension, (uint16_t)(key[3] << 8 | key[4]), group.kind, count, linked);
}

static enum status scan(struct request *request, uint32_t generation, uint8_t letter,
                        struct dimension *out)
{
    const enum status status =
        store_census_scan(&request->node->turn->txn, generation, &letter, 1, visit, out);

    return status == OK || status == NO_MEMORY ? status : request_store_error(request, status);
}

static uint32_t generation_of(const struct node *node, uint32_t feed)
{
    return node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
}

/* Scan the federation's totals.  Generation 0 sums all feeds, so the few that are left out are
 * subtracted. */
static enum status scan_total(struct request *request, uint8_t letter, struct dimension *out)
{
    const struct node *node = request->node;
    enum status status = scan(request, 0, letter, out);

    out->subtracts = true;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++)
        if (generation_of(node, i) != 0 && counted_as(node, i) != COUNTED_IN_TOTAL)
            status = scan(request, generation_of(node, i), letter, out);
    return status;
}

/* --- rows --------------------------------------------------------------------------------- */

static bool has_members(const struct kinds *kinds)
{
    return sum_of(kinds->kind) != 0 || (int64_t)members_of(kinds) > 0;
}

/* A key of NULL stands for no region. */
static enum status add_row(struct rows *rows, const char *key, const char *name,
                           const struct kinds *kinds)
{
    struct row *row;
    struct row *grown = array_grow(rows->list, sizeof *grown, rows->count, &rows->capacity, 64);

    if (grown == NULL)
        return NO_MEMORY;
    rows->list = grown;
    row = &rows->list[rows->count++];
    memset(row, 0, sizeof *row);
    row->no_region = key == NULL;
    if (key != NULL)
        memcpy(row->key, key, strnlen(key, sizeof row->key - 1));
    row->name = name;
    row->kinds = *kinds;
    return OK;
}

static void rows_done(struct rows *rows)
{
    free(rows->list);
}

/* A feed's active members, today or on the requested date. */
struct feed_count {
    enum counted_as as;
    struct kinds kinds;
    bool is_known;    /* on a count date, the feed took part and this node has its figures */
    bool has_records; /* it has members of any status */
};

/* A chapter without members keeps its row, so that somebody notices.  An HQ that has never had
 * members of its own needs none. */
static bool has_row(const struct node *node, const struct feed_count *by_feed, size_t feed)
{
    const struct feed_count *count = &by_feed[feed];

    if (has_members(&count->kinds))
        return true;
    if (!count->is_known || count->as == COUNTED_AS_REVOKED)
        return false;
    return count->has_records || feed != feeds_find(node, "hq");
}

static enum status rows_by_chapter(const struct node *node, const struct feed_count *by_feed,
                                   enum counted_as as, struct rows *rows)
{
    enum status status = OK;

    for (size_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++) {
        const char *origin = node->feeds->list[i]->replica.feed.origin;

        if (by_feed[i].as == as && has_row(node, by_feed, i))
            status = add_row(rows, origin, roster_name_of(node, origin), &by_feed[i].kinds);
    }
    return status;
}

static enum status rows_by_region(const struct node *node, const struct feed_count *by_feed,
                                  struct rows *rows)
{
    struct kinds by_region[ORIGINS_MAX] = { 0 };
    bool is_shown[ORIGINS_MAX] = { false };
    uint32_t first[ORIGINS_MAX];
    enum status status = OK;

    counted_regions(node, first);
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        if (by_feed[i].as != COUNTED_IN_TOTAL)
            continue;
        is_shown[first[i]] |= has_row(node, by_feed, i);
        for (int kind = KIND_INDIVIDUAL; kind < KIND_COUNT; kind++) {
            by_region[first[i]].kind[kind] += by_feed[i].kinds.kind[kind];
            by_region[first[i]].linked[kind] += by_feed[i].kinds.linked[kind];
            by_region[first[i]].members[kind - 1] += by_feed[i].kinds.members[kind - 1];
        }
    }
    for (uint32_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++)
        if (is_shown[i])
            status =
                add_row(rows, counted_region(node, i), counted_region(node, i), &by_region[i]);
    return status;
}

static enum status rows_by_value(const struct dimension *dimension, bool month,
                                 struct rows *rows)
{
    enum status status = OK;

    for (size_t i = 0; i < dimension->slots && status == OK; i++) {
        const struct value_kinds *found = &dimension->values[i];
        const unsigned value = found->value;
        const char country[3] = { (char)(value >> 8), (char)(value & 0xff), '\0' };
        const char *name = NULL;
        char key[CODE_SIZE] = "";

        if (!found->used || !has_members(&found->kinds))
            continue;
        if (value != 0 && month)
            (void)snprintf(key, sizeof key, "%04u-%02u", value / 12, value % 12 + 1);
        else if (value != 0)
            memcpy(key, country, sizeof country);
        if (!month)
            name = country_name(country);
        status = add_row(rows, key, name, &found->kinds);
    }
    return status;
}

static enum status rows_by_kind(const struct kinds *active, struct rows *rows)
{
    enum status status = OK;

    for (int kind = 0; kind < KIND_COUNT && status == OK; kind++) {
        const char *name = member_kind_name((enum member_kind)kind);
        struct kinds kinds = { 0 };

        kinds_add(&kinds, kind, active->kind[kind], active->linked[kind]);
        if (name != NULL && has_members(&kinds))
            status = add_row(rows, name, name, &kinds);
    }
    return status;
}

/* This is the only grouping that includes inactive members. */
static enum status rows_by_status(const struct dimension *dimension, struct rows *rows)
{
    enum status status = OK;

    for (int i = 0; i < MEMBER_STATUS_COUNT && status == OK; i++) {
        const char *name = member_status_name((enum member_status)i);

        if (name != NULL && has_members(&dimension->by_status[i]))
            status = add_row(rows, name, name, &dimension->by_status[i]);
    }
    return status;
}

static int compare_rows(const void *a, const void *b)
{
    const struct row *left = a;
    const struct row *right = b;

    if (left->no_region != right->no_region)
        return left->no_region ? 1 : -1;
    if (left->rank != right->rank)
        return left->rank > right->rank ? -1 : 1;
    return strcmp(left->key, right->key);
}

/* A chapter's size includes its linked members.  A country's does not. */
static void rows_sort(struct rows *rows, bool with_linked)
{
    for (size_t i = 0; i < rows->count; i++)
        rows->list[i].rank =
            with_linked ? sum_of(rows->list[i].kinds.kind) : members_of(&rows->list[i].kinds);
    if (rows->count > 0)
        qsort(rows->list, rows->count, sizeof rows->list[0], compare_rows);
}

static uint64_t rows_sum(const struct rows *rows)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < rows->count; i++)
        sum += sum_of(rows->list[i].kinds.kind);
    return sum;
}

/* --- the answer --------------------------------------------------------------------------- */

struct counts {
    enum grouping by;
    struct dimension whole; /* by country */
    struct rows rows;
    struct rows groups;
    struct rows revoked;
    uint64_t countries;
    bool knows_expired; /* a chapter does not see the others' end dates */
    bool persons_known;
    uint64_t persons;
    uint64_t chapters_total;
    uint64_t chapters_current;
    uint64_t groups_total;
    uint64_t groups_current;
    bool incomplete;  /* today's figures lack changes that are known to exist */
    uint64_t missing; /* chapters that the figures of a past date leave out */
    bool undivided;   /* the members of the rows are not known, only their memberships */
    uint64_t as_of;
    const char *source;
    struct feed_count by_feed[ORIGINS_MAX];
};

static void counts_done(struct counts *counts)
{
    dimension_done(&counts->whole);
    rows_done(&counts->rows);
    rows_done(&counts->groups);
    rows_done(&counts->revoked);
}

/* A dissolved chapter is in no total and will be empty, so its feed may lag. */
static bool is_incomplete(const struct node *node)
{
    if (!roster_find(node, "hq")->present)
        return true;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct roster_node *found =
            roster_find(node, node->feeds->list[i]->replica.feed.origin);

        if ((found == NULL || found->entry.dissolved == 0) && in_sync_is_incomplete(node, i))
            return true;
    }
    return false;
}

static void count_chapters(const struct node *node, struct counts *counts)
{
    counts->incomplete = is_incomplete(node);
    for (size_t i = 0; i < node->roster->count; i++) {
        const char *code = node->roster->list[i]->entry.code;
        const uint32_t feed = feeds_find(node, code);
        const bool current = in_sync_state(node, node->feeds->list[feed]) == STATE_CURRENT;

        if (counted_as(node, feed) == COUNTED_AS_GROUP) {
            counts->groups_total++;
            counts->groups_current += current;
        } else if (counted_as(node, feed) == COUNTED_IN_TOTAL && strcmp(code, "hq") != 0) {
            counts->chapters_total++;
            counts->chapters_current += current;
        }
    }
}

static void move_home(const struct homes *homes, struct counts *counts)
{
    for (size_t feed = 0; feed < ORIGINS_MAX; feed++) {
        counts->by_feed[feed].kinds.expired += (uint64_t)homes->expired[feed];
        for (int kind = 0; kind < KINDS; kind++)
            counts->by_feed[feed].kinds.members[kind] += (uint64_t)homes->moved[feed][kind];
    }
}

/* An offline chapter's member can still be lapsed after HQ has renewed the person. */
static bool has_linked(const struct dimension *dimension)
{
    for (int status = 0; status < MEMBER_STATUS_COUNT; status++)
        if (sum_of(dimension->by_status[status].linked) != 0)
            return true;
    return false;
}

/* Scan the totals, and the counters of each feed that needs a figure of its own. */
static enum status gather(struct request *request, struct counts *counts)
{
    const bool every_feed = counts->by == BY_CHAPTER || counts->by == BY_REGION;
    struct node *node = request->node;
    enum status status;

    if ((status = scan_total(request, CENSUS_COUNTRY, &counts->whole)) != OK)
        return status;
    counts->knows_expired =
        node->self->is_hq && members_of(&counts->whole.by_status[MEMBER_ACTIVE]) <= SURVEY_MAX;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const enum counted_as as = counted_as(node, i);
        const struct moved moved = moved_from(node, i);
        struct dimension feed = { 0 };

        if (generation_of(node, i) != 0 && (every_feed || as != COUNTED_IN_TOTAL) &&
            (status = scan(request, generation_of(node, i), CENSUS_COUNTRY, &feed)) != OK)
            return status;
        for (int kind = 0; kind < KIND_COUNT; kind++)
            feed.by_status[MEMBER_ACTIVE].kind[kind] -= moved.active_by_kind[kind];
        counts->by_feed[i] =
            (struct feed_count){ as, feed.by_status[MEMBER_ACTIVE], true, false };
        for (int state = 0; state < MEMBER_STATUS_COUNT; state++)
            counts->by_feed[i].has_records |= sum_of(feed.by_status[state].kind) != 0;
        if (as == COUNTED_IN_TOTAL && counts->knows_expired)
            counts->by_feed[i].kinds.expired = homes_survey(node, i)->unlinked.expired;
    }
    if (every_feed && has_linked(&counts->whole)) {
        struct homes homes;

        homes_today(node, &homes);
        move_home(&homes, counts);
    }
    counts->as_of = clock_wall_s();
    counts->source = "now";
    counts->persons_known = node->self->is_hq && !node->persons->due;
    if (counts->persons_known && (status = persons_count(node, &counts->persons)) != OK)
        return request_store_error(request, status);
    count_chapters(node, counts);
    return OK;
}

static enum status visit_past(void *context, uint32_t feed, enum counted_as as,
                              const struct member_facts *facts, uint64_t count)
{
    const uint64_t linked = hq_link_is_linked(facts->hq_link) ? count : 0;
    struct counts *counts = context;

    counts->by_feed[feed].as = as;
    counts->by_feed[feed].has_records = true;
    if (facts->status == MEMBER_ACTIVE)
        kinds_add(&counts->by_feed[feed].kinds, facts->kind, count, linked);
    if (as != COUNTED_IN_TOTAL)
        return OK;
    kinds_add(&counts->whole.by_status[facts->status], facts->kind, count, linked);
    if (facts->status != MEMBER_ACTIVE)
        return OK;
    return count_value(&counts->whole, (uint16_t)(facts->country[0] << 8 | facts->country[1]),
                       facts->kind, count, linked);
}

/* Mark the feeds of a past date, because the walk passes over those without members. */
static enum status mark_known(struct request *request, bool estimated,
                              struct feed_count *by_feed)
{
    const int32_t date = (int32_t)ARGUMENT(request, date)->number;
    struct node *node = request->node;
    struct ledger_day held;
    enum status status = ledger_get_day(node, date, &held);

    for (uint32_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++) {
        const char *code = node->feeds->list[i]->replica.feed.origin;
        const size_t index = ledger_index_of(&held.day, code);
        struct ledger_entry entry;
        enum ledger_slot slot;

        if (estimated) {
            by_feed[i].as = counted_as(node, i);
        } else if (ledger_has_group(&held, code)) {
            by_feed[i].as = COUNTED_AS_GROUP;
            status = ledger_get_signed(node, date, code, &entry);
        } else {
            /* The members of an open merger are in the receiver's row. */
            status = index == held.day.result.count || day_is_merger(&held.day, index)
                         ? NOT_FOUND
                         : ledger_get_counting(node, &held.day, index, &entry, &slot);
        }
        by_feed[i].is_known = status == OK;
        status = status == NOT_FOUND ? OK : status;
    }
    return status == OK ? OK : request_store_error(request, status);
}

static enum status gather_past(struct request *request, struct counts *counts)
{
    struct past past;
    enum status status;

    if (counts->by == BY_MONTH)
        return request_error(
            request, USAGE, "count by chapter, region, country, kind or status",
            "the figures of a past date cannot be grouped by month of joining");
    if ((status = past_walk(request, visit_past, counts, &past)) != OK ||
        (status = mark_known(request, past.estimated, counts->by_feed)) != OK)
        return status;
    move_home(&past.homes, counts);
    for (size_t i = 0; i < counts->whole.slots && past.undivided; i++)
        memset(counts->whole.values[i].kinds.linked, 0,
               sizeof counts->whole.values[i].kinds.linked);
    for (size_t feed = 0; feed < ORIGINS_MAX; feed++)
        counts->by_feed[feed].kinds.expired += past.expired[feed];
    counts->knows_expired = !past.estimated;
    counts->undivided = past.undivided && (counts->by == BY_COUNTRY || counts->by == BY_STATUS);
    counts->as_of = past.as_of;
    counts->source = past.estimated ? "joined" : "tallies";
    counts->chapters_current = past.chapters_signed;
    counts->chapters_total = past.chapters;
    counts->groups_current = past.groups_signed;
    counts->groups_total = past.groups;
    counts->missing = past.missing;
    if (past.estimated)
        count_chapters(request->node, counts);
    return OK;
}

static enum status gather_rows(struct request *request, struct counts *counts)
{
    CLEANUP(dimension_done) struct dimension months = { .by_value = true };
    const struct node *node = request->node;
    enum status status = OK;

    for (size_t i = 0; i < counts->whole.slots; i++)
        counts->countries += counts->whole.values[i].value != 0 &&
                             counts->whole.values[i].kinds.kind[KIND_INDIVIDUAL] !=
                                 counts->whole.values[i].kinds.linked[KIND_INDIVIDUAL];
    switch (counts->by) {
    case BY_NOTHING:
        break;
    case BY_CHAPTER:
        status = rows_by_chapter(node, counts->by_feed, COUNTED_IN_TOTAL, &counts->rows);
        break;
    case BY_REGION:
        status = rows_by_region(node, counts->by_feed, &counts->rows);
        break;
    case BY_COUNTRY:
        status = rows_by_value(&counts->whole, false, &counts->rows);
        break;
    case BY_KIND:
        status = rows_by_kind(&counts->whole.by_status[MEMBER_ACTIVE], &counts->rows);
        break;
    case BY_STATUS:
        status = rows_by_status(&counts->whole, &counts->rows);
        break;
    case BY_MONTH:
        status = scan_total(request, CENSUS_MONTH, &months);
        if (status == OK)
            status = rows_by_value(&months, true, &counts->rows);
        break;
    }
    if (status == OK)
        status = rows_by_chapter(node, counts->by_feed, COUNTED_AS_GROUP, &counts->groups);
    if (status == OK)
        status = rows_by_chapter(node, counts->by_feed, COUNTED_AS_REVOKED, &counts->revoked);
    rows_sort(&counts->rows,
              counts->undivided || counts->by == BY_CHAPTER || counts->by == BY_REGION);
    rows_sort(&counts->groups, true);
    rows_sort(&counts->revoked, true);
    return status;
}

static void write_linked(struct mp_writer *writer, const struct kinds *kinds)
{
    mp_write_key_uint(writer, "linked", sum_of(kinds->linked));
    if (sum_of(kinds->linked) == 0)
        return;
    mp_write_key_uint(writer, "linked_affiliates", kinds->linked[KIND_AFFILIATE]);
    mp_write_key_uint(writer, "linked_individuals", kinds->linked[KIND_INDIVIDUAL]);
    mp_write_key_uint(writer, "linked_organizations", kinds->linked[KIND_ORGANIZATION]);
}

static void write_row(struct mp_writer *writer, const struct row *row, bool members,
                      bool expired)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "affiliates", row->kinds.kind[KIND_AFFILIATE]);
    if (expired)
        mp_write_key_uint(writer, "expired", row->kinds.expired);
    mp_write_key_uint(writer, "individuals", row->kinds.kind[KIND_INDIVIDUAL]);
    value_write_key_string(writer, "key", row->no_region ? NULL : row->key);
    write_linked(writer, &row->kinds);
    if (members)
        day_write_members(writer, row->kinds.members);
    mp_write_key_uint(writer, "memberships", sum_of(row->kinds.kind));
    value_write_key_string(writer, "name", row->name);
    mp_write_key_uint(writer, "organizations", row->kinds.kind[KIND_ORGANIZATION]);
    mp_map_end(writer, map);
}

static void write_rows(struct mp_writer *writer, const char *key, const struct counts *counts,
                       const struct rows *rows)
{
    const bool in_total = rows == &counts->rows;

    mp_write_text(writer, key);
    mp_write_array(writer, rows->count);
    for (size_t i = 0; i < rows->count; i++)
        write_row(writer, &rows->list[i],
                  in_total && (!counts->undivided || strcmp(rows->list[i].key, "active") == 0),
                  in_total && counts->knows_expired && counts->by == BY_CHAPTER);
}

static void write_stale(struct mp_writer *writer, struct node *node)
{
    CLEANUP(listing_done) struct listing codes = { 0 };

    listing_init(&codes);
    for (size_t i = 0; i < node->roster->count; i++) {
        const uint32_t feed = feeds_find(node, node->roster->list[i]->entry.code);

        if (counted_as(node, feed) == COUNTED_IN_TOTAL &&
            in_sync_state(node, node->feeds->list[feed]) != STATE_CURRENT)
            mp_write_text(listing_add(&codes), node->roster->list[i]->entry.code);
    }
    listing_write(writer, "stale_chapters", &codes);
    sources_write_stale(node, writer);
}

static void write_counts(struct mp_writer *writer, struct node *node,
                         const struct counts *counts)
{
    const struct feed_count *own = &counts->by_feed[node->feeds->own];
    const struct kinds *active = &counts->whole.by_status[MEMBER_ACTIVE];
    uint64_t expired = 0;

    for (size_t i = 0; i < ORIGINS_MAX; i++)
        if (counts->by_feed[i].as == COUNTED_IN_TOTAL)
            expired += counts->by_feed[i].kinds.expired;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "affiliates", active->kind[KIND_AFFILIATE]);
    mp_write_text(writer, "as_of");
    value_write_time(writer, counts->as_of);
    value_write_key_string(writer, "by", grouping_names[counts->by]);
    mp_write_key_uint(writer, "chapters_current", counts->chapters_current);
    mp_write_key_uint(writer, "chapters_revoked", counted_revoked_chapters(node));
    mp_write_key_uint(writer, "chapters_total", counts->chapters_total);
    mp_write_key_uint(writer, "countries", counts->countries);
    value_write_key_uint_if(writer, "expired", counts->knows_expired, expired);
    write_rows(writer, "group_rows", counts, &counts->groups);
    mp_write_key_uint(writer, "groups", rows_sum(&counts->groups));
    mp_write_key_uint(writer, "groups_current", counts->groups_current);
    mp_write_key_uint(writer, "groups_total", counts->groups_total);
    mp_write_key_bool(writer, "incomplete", counts->incomplete);
    mp_write_key_uint(writer, "individuals", active->kind[KIND_INDIVIDUAL]);
    write_linked(writer, active);
    day_write_members(writer, active->members);
    mp_write_key_uint(writer, "memberships", sum_of(active->kind));
    mp_write_key_uint(writer, "missing", counts->missing);
    mp_write_key_uint(writer, "organizations", active->kind[KIND_ORGANIZATION]);
    value_write_key_uint_if(writer, "own_group", own->as == COUNTED_AS_GROUP,
                            sum_of(own->kinds.kind));
    value_write_key_uint_if(writer, "persons", counts->persons_known, counts->persons);
    mp_write_key_uint(writer, "revoked", rows_sum(&counts->revoked));
    write_rows(writer, "revoked_rows", counts, &counts->revoked);
    write_rows(writer, "rows", counts, &counts->rows);
    mp_write_key_text(writer, "source", counts->source);
    if (strcmp(counts->source, "now") == 0)
        write_stale(writer, node);
    tiers_preset_write_chapters(node, NO_PEER, false, writer);
    mp_map_end(writer, map);
}

static enum status read_grouping(struct request *request, enum grouping *out_by)
{
    const struct argument *by = ARGUMENT(request, by);
    char quote[CONTROL_QUOTE_SIZE];

    *out_by = BY_NOTHING;
    if (!by->given)
        return OK;
    for (size_t i = 1; i < COUNT_OF(grouping_names); i++)
        if (slice_is_text(by->text, grouping_names[i])) {
            *out_by = (enum grouping)i;
            return OK;
        }
    return request_error(request, USAGE,
                         "count by chapter, region, country, kind, status or month",
                         "members cannot be counted by \"%s\"", request_quote(by->text, quote));
}

enum status control_counts(struct request *request, struct mp_writer *writer)
{
    CLEANUP(counts_done) struct counts counts = { .whole.by_value = true };
    struct node *node = request->node;
    struct store_txn *txn;
    enum status status;

    if ((status = read_grouping(request, &counts.by)) != OK)
        return status;
    persons_check_roster(node);
    if (node->persons->due && node->turn->full_since_ms == 0 &&
        turn_now(node) < request->arrived_ms + PERSONS_WAIT_MS) {
        request->due_ms = request->arrived_ms + PERSONS_WAIT_MS;
        return AGAIN;
    }
    if ((status = request_read(request, &txn)) != OK)
        return status;
    /* The counters do not include this turn's changes until they are flushed. */
    if (txn->writing && turn_check(node, census_flush(node)) != OK)
        return node->turn->error;
    status = ARGUMENT(request, date)->given ? gather_past(request, &counts)
                                            : gather(request, &counts);
    if (status != OK || (status = gather_rows(request, &counts)) != OK)
        return status;
    write_counts(writer, node, &counts);
    return OK;
}
