/* SPDX-License-Identifier: MPL-2.0 */
/* search_order.c - Sort one page of matches with a quicksort that skips the other pages. */
#include "daemon/control/search/search_order.h"
#include "daemon/control/request.h"
#include "daemon/turn/feeds.h"
#include "proto/base/array.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 1024
#define HITS_AHEAD 16 /* prefetch distance, since sorting mostly waits for memory */
#define RANKS_MAX 1000
#define UNRANKED SIZE_MAX

struct search_rank {
    struct search_key key;
    size_t rank;
};

/* --- the arguments ------------------------------------------------------------------------ */

static int compare_ranks(const void *a, const void *b)
{
    const struct search_rank *left = a;
    const struct search_rank *right = b;
    const int order = strcmp(left->key.text, right->key.text);

    return order != 0 ? order : (left->rank > right->rank) - (left->rank < right->rank);
}

/* A value that cannot occur keeps its empty key, which is never looked up. */
static void make_key(const struct search_order *order, struct slice value,
                     struct search_key *key)
{
    if (order->by_chapter)
        (void)slice_copy_text(value, key->text, sizeof key->text);
    else if (order->field.rule != NULL)
        search_key_of_text(value, key);
    else
        search_key_of_own(value, key);
}

static enum status read_ranks(struct request *request, struct search_order *order)
{
    struct mp_reader reader;

    mp_reader_init(&reader, ARGUMENT(request, order)->text);
    const size_t count = mp_read_array(&reader, RANKS_MAX);

    if ((order->ranks = calloc(count + 1, sizeof *order->ranks)) == NULL)
        return request_error(request, NO_MEMORY, "try again", "the daemon is out of memory");
    for (size_t i = 0; i < count; i++) {
        make_key(order, mp_read_str(&reader, RECORD_SIZE_MAX), &order->ranks[i].key);
        order->ranks[i].rank = i;
    }
    if (mp_reader_finish(&reader) != OK)
        return request_error(request, USAGE, "list the values of the field to sort by",
                             "\"order\" must be a list of at most %d texts", RANKS_MAX);
    qsort(order->ranks, count, sizeof *order->ranks, compare_ranks);
    order->rank_count = count;
    return OK;
}

enum status search_order_read(struct request *request, const char *otherwise,
                              struct search_order *order)
{
    const struct argument *sort = ARGUMENT(request, sort);
    struct slice name = sort->given ? sort->text : slice_of_text(otherwise);
    char quote[CONTROL_QUOTE_SIZE];

    order->descending = slice_begins(name, slice_of_text("-"));
    if (order->descending)
        name = slice_of(name.data + 1, name.size - 1);
    if (name.size == 0 || name.size > FIELD_NAME_MAX || slice_is_text(name, "id") ||
        slice_is_text(name, "seq"))
        return request_error(request, USAGE, "use a field's name, such as name or -expires",
                             "members cannot be sorted by \"%s\"",
                             request_quote(sort->text, quote));
    order->by_last_name = ARGUMENT(request, by)->given;
    if (order->by_last_name && !slice_is_text(ARGUMENT(request, by)->text, "last_name"))
        return request_error(request, USAGE, "omit it to sort by the field alone",
                             "\"by\" must be \"last_name\"");
    order->by_chapter = slice_is_text(name, "chapter");
    if ((order->field.rule = field_rule_of(name)) == NULL)
        order->field.name = name;
    return ARGUMENT(request, order)->given ? read_ranks(request, order) : OK;
}

/* --- collecting --------------------------------------------------------------------------- */

/* Decide how a chapter writes dates such as 01/02/2027 in a field.  All its members are
 * considered, so that a filter does not change the order. */
static bool writes_month_first(const struct search_table *table,
                               const struct search_field *field)
{
    struct search_value value;
    int64_t lead = 0;

    for (size_t i = 0; i < table->count; i++)
        if (search_entry_value(search_table_at(table, i), field, &value))
            lead += (value.date_order == SEARCH_MONTH_FIRST) -
                    (value.date_order == SEARCH_DAY_FIRST);
    return lead > 0;
}

/* Find the first place of a key in the argument "order". */
static size_t rank_of(const struct search_order *order, const char *key)
{
    size_t low = 0;
    size_t high = order->rank_count;

    while (low < high) {
        const size_t middle = (low + high) / 2;

        if (strcmp(order->ranks[middle].key.text, key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low < order->rank_count && key[0] != '\0' &&
                   strcmp(order->ranks[low].key.text, key) == 0
               ? order->ranks[low].rank
               : UNRANKED;
}

static const char *key_of(struct search_order *order, const struct search_table *table,
                          const struct search_value *value)
{
    if (value->date_order != SEARCH_EITHER_FIRST)
        return value->key;
    if (order->dates_of != table) {
        order->dates_of = table;
        order->month_first = writes_month_first(table, &order->field);
    }
    return order->month_first ? value->key + strlen(value->key) + 1 : value->key;
}

enum status search_order_add(struct search_order *order, const struct node_feed *feed,
                             const struct search_table *table, const struct search_entry *entry)
{
    struct search_value value = { .key = feed->replica.feed.origin };
    struct search_hit *hits =
        array_grow(order->hits, sizeof *hits, order->count, &order->capacity, CAPACITY_MIN);

    if (hits == NULL)
        return NO_MEMORY;
    order->hits = hits;
    if (!order->by_chapter && !search_entry_value(entry, &order->field, &value))
        value.key = "";
    if (order->by_last_name &&
        (value.key[0] == '\0' || value.key == search_entry_name_key(entry)))
        value.key = entry->text + entry->last_name_at;
    order->hits[order->count++] = (struct search_hit){ .rank = rank_of(order, value.key),
                                                       .key = key_of(order, table, &value),
                                                       .entry = entry,
                                                       .feed = feed };
    return OK;
}

void search_order_done(struct search_order *order)
{
    free(order->hits);
    free(order->ranks);
    memset(order, 0, sizeof *order);
}

/* --- sorting ------------------------------------------------------------------------------ */

/* An empty key comes last in both directions. */
static int compare_keys(const char *a, const char *b, bool descending)
{
    if (a[0] == '\0' || b[0] == '\0')
        return (a[0] == '\0') - (b[0] == '\0');
    return descending ? strcmp(b, a) : strcmp(a, b);
}

/* A value without a rank follows the ranked ones in both directions. */
static int compare_values(const struct search_hit *a, const struct search_hit *b,
                          bool descending)
{
    if (a->rank == b->rank)
        return a->rank == UNRANKED ? compare_keys(a->key, b->key, descending) : 0;
    if (a->rank == UNRANKED || b->rank == UNRANKED)
        return a->rank == UNRANKED ? 1 : -1;
    return (a->rank < b->rank) != descending ? -1 : 1;
}

static bool comes_before(const struct search_hit *a, const struct search_hit *b,
                         bool descending)
{
    int order = compare_values(a, b, descending);

    if (order == 0)
        order = compare_keys(search_entry_name_key(a->entry), search_entry_name_key(b->entry),
                             false);
    if (order == 0)
        order = memcmp(a->entry->id, b->entry->id, ID_SIZE);
    if (order == 0)
        order = strcmp(a->feed->replica.feed.origin, b->feed->replica.feed.origin);
    return order < 0;
}

static void swap(struct search_hit *a, struct search_hit *b)
{
    const struct search_hit held = *a;

    *a = *b;
    *b = held;
}

/* Split the hits from `low` up to `high` around one of them, and return its place.  That hit is
 * chosen at random, so that no list of members makes sorting slow. */
static size_t partition(struct search_order *order, size_t low, size_t high,
                        unsigned short chance[3])
{
    struct search_hit *hits = order->hits;
    struct search_hit *pivot = &hits[high - 1];
    size_t place = low;

    swap(&hits[low + (size_t)nrand48(chance) % (high - low)], pivot);
    for (size_t i = low; i < high - 1; i++) {
        if (i + HITS_AHEAD < high) {
            const struct search_entry *soon = hits[i + HITS_AHEAD / 2].entry;

            __builtin_prefetch(hits[i + HITS_AHEAD].key);
            __builtin_prefetch(hits[i + HITS_AHEAD].entry);
            __builtin_prefetch(soon->text + soon->values_at);
        }
        if (comes_before(&hits[i], pivot, order->descending))
            swap(&hits[i], &hits[place++]);
    }
    swap(&hits[place], pivot);
    return place;
}

void search_order_sort(struct search_order *order, size_t from, size_t to)
{
    /* The larger part of each split waits here, so the depth is at most log2 of the count. */
    struct part {
        size_t low;
        size_t high;
    } parts[8 * sizeof(size_t)] = { { 0, order->count } };
    size_t waiting = from < to;
    unsigned short chance[3];

    randombytes_buf(chance, sizeof chance);
    while (waiting != 0) {
        struct part part = parts[--waiting];

        while (part.high - part.low > 1 && part.low < to && part.high > from) {
            const size_t place = partition(order, part.low, part.high, chance);
            const struct part left = { part.low, place };
            const struct part right = { place + 1, part.high };
            const bool left_is_smaller = place - part.low < part.high - place;

            parts[waiting++] = left_is_smaller ? right : left;
            part = left_is_smaller ? left : right;
        }
    }
}
