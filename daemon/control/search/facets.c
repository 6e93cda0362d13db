/* SPDX-License-Identifier: MPL-2.0 */
/* facets.c - Handle "members.facets", which counts custom fields, tags and countries in use.
 *
 * The web UI offers them as columns and filters.  They are counted from the search index for
 * each request, so nothing outlasts the last member who had it. */
#include "daemon/control/commands.h"
#include "daemon/control/listing.h"
#include "daemon/control/search/search_index.h"
#include "daemon/members/tags.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/text_key.h"

#include <stdlib.h>

#define CAPACITY_MIN 64
#define LISTED_MAX 1000              /* items of one list */
#define LISTED_SIZE_MAX (128 * 1024) /* bytes after which a list ends */

struct facet {
    uint64_t hash;
    struct slice text; /* points into the index */
    uint64_t count;    /* 0: the slot is free */
    const struct search_entry *last;
};

/* A hash table with open addressing that is at most half full. */
struct facet_table {
    struct facet *slots;
    size_t count;
    size_t capacity;
};

struct facets {
    struct facet_table countries;
    struct facet_table fields;
    struct facet_table tags;
    struct search_field
        chosen; /* the custom field whose values are counted, if it has a name */
    struct facet_table values;
};

/* --- counting ----------------------------------------------------------------------------- */

static struct facet *slot_of(const struct facet_table *table, uint64_t hash)
{
    size_t at = (size_t)hash & (table->capacity - 1);

    while (table->slots[at].count != 0 && table->slots[at].hash != hash)
        at = (at + 1) & (table->capacity - 1);
    return &table->slots[at];
}

static bool grow(struct facet_table *table)
{
    struct facet_table larger = *table;

    larger.capacity = table->capacity == 0 ? CAPACITY_MIN : 2 * table->capacity;
    if ((larger.slots = calloc(larger.capacity, sizeof *larger.slots)) == NULL)
        return false;
    for (size_t i = 0; i < table->capacity; i++)
        if (table->slots[i].count != 0)
            *slot_of(&larger, table->slots[i].hash) = table->slots[i];
    free(table->slots);
    *table = larger;
    return true;
}

/* Count a member once.  Of several spellings, keep the first in byte order, so that the result
 * does not depend on the order of the index.  Returns false if memory runs out. */
static bool count_facet(struct facet_table *table, uint64_t hash, struct slice text,
                        const struct search_entry *entry)
{
    if (2 * table->count >= table->capacity && !grow(table))
        return false;
    struct facet *facet = slot_of(table, hash);

    if (facet->count == 0 || slice_compare(text, facet->text) < 0)
        facet->text = text;
    table->count += facet->count == 0;
    facet->hash = hash;
    facet->count += facet->last != entry;
    facet->last = entry;
    return true;
}

static bool count_member(struct facets *facets, const struct search_entry *entry)
{
    const struct slice country = slice_of(entry->country, sizeof entry->country);
    struct search_value value;
    struct search_tag tag;
    uint64_t hash;

    if (facets->chosen.name.size != 0 && search_entry_value(entry, &facets->chosen, &value) &&
        value.choice.size != 0 &&
        (!tags_hash(value.choice, &hash) ||
         !count_facet(&facets->values, hash, value.choice, entry)))
        return false;
    for (size_t at = 0; search_entry_next_value(entry, &at, &value);)
        if (value.field.rule == NULL &&
            !count_facet(&facets->fields, text_key_of(value.field.name).low, value.field.name,
                         entry))
            return false;
    for (size_t at = 0; search_entry_next_tag(entry, &at, &tag);)
        if (!count_facet(&facets->tags, tag.hash, tag.text, entry))
            return false;
    return entry->country[0] == '\0' ||
           count_facet(&facets->countries, text_key_of(country).low, country, entry);
}

static bool count_members(struct facets *facets, const struct node *node, uint32_t only)
{
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        if (only != NO_PEER && only != feed)
            continue;
        const struct search_table *table = &node->search_index->feed_indexes[feed]->table;

        for (size_t i = 0; i < table->count; i++)
            if (!count_member(facets, search_table_at(table, i)))
                return false;
    }
    return true;
}

static void facets_done(struct facets *facets)
{
    free(facets->countries.slots);
    free(facets->fields.slots);
    free(facets->tags.slots);
    free(facets->values.slots);
}

/* --- the reply ---------------------------------------------------------------------------- */

static int compare_facets(const void *a, const void *b)
{
    const struct facet *left = a;
    const struct facet *right = b;

    if (left->count != right->count)
        return left->count > right->count ? -1 : 1;
    return slice_compare(left->text, right->text);
}

/* Write the most used facets under `key`, which ends the table's use as a hash table.  Returns
 * false if some were left out. */
static bool write_list(struct mp_writer *writer, const char *key, const char *item_key,
                       struct facet_table *table)
{
    CLEANUP(listing_done) struct listing listing = { 0 };
    size_t used = 0;

    listing_init(&listing);
    for (size_t i = 0; i < table->capacity; i++)
        if (table->slots[i].count != 0)
            table->slots[used++] = table->slots[i];
    if (used != 0)
        qsort(table->slots, used, sizeof *table->slots, compare_facets);
    for (size_t i = 0; i < used && i < LISTED_MAX && listing.items.size < LISTED_SIZE_MAX;
         i++) {
        struct mp_writer *item = listing_add(&listing);

        const size_t map = mp_map_begin(item);
        mp_write_key_uint(item, "count", table->slots[i].count);
        mp_write_text(item, item_key);
        mp_write_str(item, table->slots[i].text);
        mp_map_end(item, map);
    }
    listing_write(writer, key, &listing);
    return listing.count == used;
}

static void write_facets(struct mp_writer *writer, struct facets *facets, bool complete)
{
    const size_t map = mp_map_begin(writer);

    mp_write_key_bool(writer, "complete", complete);
    if (!write_list(writer, "countries", "country", &facets->countries))
        mp_write_key_bool(writer, "countries_cut", true);
    if (!write_list(writer, "fields", "field", &facets->fields))
        mp_write_key_bool(writer, "fields_cut", true);
    if (!write_list(writer, "tags", "tag", &facets->tags))
        mp_write_key_bool(writer, "tags_cut", true);
    if (facets->chosen.name.size != 0 &&
        !write_list(writer, "values", "value", &facets->values))
        mp_write_key_bool(writer, "values_cut", true);
    mp_map_end(writer, map);
}

enum status control_members_facets(struct request *request, struct mp_writer *writer)
{
    struct facets facets = { .chosen.name = ARGUMENT(request, name)->text };
    uint32_t only = NO_PEER;
    bool complete = false;
    enum status status;

    if ((status = request_feed(request, ARGUMENT(request, chapter), &only)) != OK ||
        (status = search_index_await(request, only, &complete)) != OK)
        return status;
    if (count_members(&facets, request->node, only))
        write_facets(writer, &facets, complete);
    else
        status = request_error(request, NO_MEMORY, "try again", "the daemon is out of memory");
    facets_done(&facets);
    return status;
}
