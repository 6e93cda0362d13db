/* SPDX-License-Identifier: MPL-2.0 */
/* find.c - Handle "members.find", which returns one page of the web UI's member table.
 *
 * Each request scans the in-memory search index.  search_query.h defines which texts match, and
 * search_order.h defines the order. */
#include "chapterd/control.h"
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/listing.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/control/search/class_filter.h"
#include "daemon/control/search/expiry_filter.h"
#include "daemon/control/search/revoked_filter.h"
#include "daemon/control/search/search_index.h"
#include "daemon/control/search/search_order.h"
#include "daemon/control/search/search_query.h"
#include "daemon/control/search/undated_filter.h"
#include "daemon/control/values.h"
#include "daemon/hq/region.h"
#include "daemon/members/tags.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/records/today.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_key.h"
#include "proto/members/application.h"

#include <sodium.h>
#include <string.h>

#define LIMIT_DEFAULT 50

struct search {
    struct request *request;
    /* The filters. */
    uint32_t only; /* a feed, or NO_PEER for all */
    uint32_t hq;   /* HQ's feed, or NO_PEER if the search does not select it */
    bool by_home;  /* a person who joined at HQ belongs to their home chapter */
    bool by_region;
    char region[REGION_SIZE];
    struct search_query query;
    enum member_status status; /* NONE: any */
    enum member_kind kind;     /* NONE: any */
    bool by_country;
    char country[2];
    bool by_tag;
    uint64_t tag;
    struct search_field field; /* a custom field, or one without a name for any */
    struct slice choice;       /* its value; empty for the members who have none */
    uint64_t days;             /* only memberships that expire within this many days; 0: any */
    int32_t today;
    int32_t expires_from; /* both apply if expiry.wanted */
    int32_t expires_to;
    struct class_filter classes;
    struct expiry_filter expiry;
    enum undated undated;
    struct revoked_filter revoked;
    /* The page. */
    bool brief;
    uint64_t offset;
    size_t limit;
    /* The result. */
    bool complete;
    uint64_t found;
    uint64_t active;  /* active members among those found */
    uint64_t joining; /* those found who are pending only until their join date */
    uint64_t counted; /* those of them who are members by the rule of "counts" */
    uint64_t overdue; /* those of the counted whose end date has passed */
    struct search_order order;
};

/* --- the arguments ------------------------------------------------------------------------ */

static bool is_in_region(const struct node *node, uint32_t feed, const char *region)
{
    const char *actual = counted_region(node, feed);

    return strcmp(actual != NULL ? actual : "", region) == 0;
}

static enum status read_region(struct request *request, struct search *search)
{
    const struct argument *region = ARGUMENT(request, region);
    const struct node *node = request->node;
    char quote[CONTROL_QUOTE_SIZE];

    search->by_region = region->given;
    if (region->text.size == 0)
        return OK;
    if (region_problem(region->text) == NULL) {
        region_spell(node, "", region->text, search->region);
        for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
            if (is_in_region(node, i, search->region))
                return OK;
    }
    return request_error(request, NOT_FOUND, "chapterctl chapters list",
                         "no chapter is in the region \"%s\"",
                         request_quote(region->text, quote));
}

static enum status read_tag(struct request *request, struct search *search)
{
    const struct argument *tag = ARGUMENT(request, tag);
    char quote[CONTROL_QUOTE_SIZE];

    search->by_tag = tag->given;
    if (tag->given && !tags_valid(tag->text))
        return request_error(request, USAGE, "give one tag, without commas or semicolons",
                             "\"%s\" is not a tag", request_quote(tag->text, quote));
    if (tag->given && !tags_hash(tag->text, &search->tag))
        return request_error(request, NO_MEMORY, "try again", "the daemon is out of memory");
    return OK;
}

static enum status read_field(struct request *request, struct search *search)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;

    if (!ARGUMENT(request, fields)->given)
        return OK;
    mp_reader_init(&reader, ARGUMENT(request, fields)->text);
    (void)mp_read_map(&reader, 1);
    search->field.name = mp_read_key(&reader, &last);
    search->choice = text_trim(mp_read_str(&reader, SEARCH_CHOICE_MAX));
    if (mp_reader_finish(&reader) != OK || search->field.name.size == 0 ||
        field_rule_of(search->field.name) != NULL)
        return request_error(request, USAGE, "members.facets lists the fields and their values",
                             "\"fields\" must have one custom field, with a text of at most %d "
                             "bytes",
                             SEARCH_CHOICE_MAX);
    return OK;
}

static enum status read_dates(struct request *request, struct search *search)
{
    const struct argument *from = ARGUMENT(request, expires_from);
    const struct argument *to = ARGUMENT(request, expires_to);

    search->days = ARGUMENT(request, days)->number;
    search->today = today_by_clock();
    search->undated = undated_filter_read(request);
    search->expiry.wanted = from->given || to->given || ARGUMENT(request, overdue)->flag;
    search->expires_from = from->given ? (int32_t)from->number : INT32_MIN;
    search->expires_to = to->given ? (int32_t)to->number : SEARCH_NO_DATE - 1;
    if (search->expires_from > search->expires_to)
        return request_error(request, USAGE, "swap the two dates",
                             "\"expires_from\" is later than \"expires_to\"");
    if (ARGUMENT(request, overdue)->flag && search->expires_to >= search->today)
        search->expires_to = search->today - 1;
    return OK;
}

static void read_page(const struct request *request, struct search *search)
{
    const struct argument *limit = ARGUMENT(request, limit);

    search->brief = ARGUMENT(request, brief)->flag;
    search->offset = ARGUMENT(request, offset)->number;
    search->limit = search->brief ? CONTROL_FIND_IDS_MAX : CONTROL_PAGE_ROWS_MAX;
    if (limit->given && limit->number < search->limit)
        search->limit = (size_t)limit->number;
    if (!limit->given && !search->brief)
        search->limit = LIMIT_DEFAULT;
}

static enum status read_search(struct request *request, struct search *search)
{
    enum status status;

    search->by_home = ARGUMENT(request, by_home)->flag;
    if (search->by_home && !request->node->self->is_hq)
        return request_error(request, REFUSED, "run this command at HQ",
                             "only HQ has the records that name the home chapters");
    if ((status = search_query_read(request, &search->query)) != OK ||
        (status = members_read_status(request, &search->status)) != OK ||
        (status = members_read_kind(request, &search->kind)) != OK ||
        (status = members_read_country(request, search->country)) != OK ||
        (status = request_feed(request, ARGUMENT(request, chapter), &search->only)) != OK ||
        (status = class_filter_read(request, &search->classes, &search->only)) != OK ||
        (status = read_region(request, search)) != OK ||
        (status = read_tag(request, search)) != OK ||
        (status = read_field(request, search)) != OK ||
        (status = read_dates(request, search)) != OK)
        return status;
    read_page(request, search);
    search->by_country = ARGUMENT(request, country)->given;
    search->revoked.named = search->only != NO_PEER;
    search->revoked.selects =
        search->status != MEMBER_NONE || search->days != 0 || search->expiry.wanted;
    return search_order_read(request, search->days != 0 ? "expires" : "name", &search->order);
}

/* --- the scan ----------------------------------------------------------------------------- */

static bool selects(const struct search *search, uint32_t feed)
{
    return (search->only == NO_PEER || search->only == feed) &&
           (!search->by_region || is_in_region(search->request->node, feed, search->region));
}

/* Check whether the feed can have matches. */
static bool covers(const struct search *search, uint32_t feed)
{
    return selects(search, feed) ||
           (search->by_home && feed == search->request->node->feeds->own);
}

/* Find the feed in whose row of "counts" one of HQ's own records is. */
static uint32_t home_of(const struct node *node, const struct search_entry *entry)
{
    const struct search_field version = { .name = slice_of_text(HQ_VERSION_FIELD) };
    const struct search_field home = { .name = slice_of_text(HOME_FIELD) };
    struct search_value value;
    char code[CODE_SIZE];
    uint32_t feed = NO_PEER;

    if (search_entry_value(entry, &version, &value) &&
        search_entry_value(entry, &home, &value) &&
        slice_copy_text(value.choice, code, sizeof code))
        feed = feeds_find(node, code);
    return feed != NO_PEER && counted_as(node, feed) == COUNTED_IN_TOTAL ? feed
                                                                         : node->feeds->own;
}

/* Check whether a member of a covered feed belongs to the selected chapters. */
static bool belongs(const struct search *search, uint32_t feed,
                    const struct search_entry *entry)
{
    const struct node *node = search->request->node;

    if (!search->by_home)
        return true;
    return feed == node->feeds->own ? selects(search, home_of(node, entry))
                                    : !hq_link_is_linked(entry->hq_link);
}

static bool expires_soon(const struct search *search, const struct search_entry *entry)
{
    return entry->status == MEMBER_ACTIVE && entry->expires != SEARCH_NO_DATE &&
           entry->expires >= search->today &&
           (uint64_t)(entry->expires - search->today) <= search->days;
}

static bool has_choice(const struct search *search, const struct search_entry *entry)
{
    struct search_value value;

    if (!search_entry_value(entry, &search->field, &value))
        return search->choice.size == 0;
    return search->choice.size != 0 && tags_compare(value.choice, search->choice) == 0;
}

static bool matches(const struct search *search, const struct search_entry *entry)
{
    return (search->status == MEMBER_NONE || entry->status == search->status) &&
           (search->kind == KIND_NONE || entry->kind == search->kind) &&
           (!search->by_country ||
            memcmp(entry->country, search->country, sizeof entry->country) == 0) &&
           (!search->classes.wanted ||
            classes_find(&search->classes.declared, slice_of_text(entry->class_name)) ==
                search->classes.chosen) &&
           (entry->link_note != LINK_NOTE_RENEWS_AT_HQ ||
            !ARGUMENT(search->request, renews_here)->flag) &&
           undated_filter_passes(search->request->node, search->undated, entry->undated,
                                 entry->id) &&
           (search->days == 0 || expires_soon(search, entry)) &&
           (!search->by_tag || search_entry_has_tag(entry, search->tag)) &&
           (search->field.name.size == 0 || has_choice(search, entry)) &&
           search_query_matches_text(&search->query, entry->text);
}

static bool is_in_range(const struct search *search, const struct search_entry *entry)
{
    return !search->expiry.wanted ||
           (entry->expires >= search->expires_from && entry->expires <= search->expires_to);
}

/* Check whether HQ's record stands for this one.  It must match too, or else a filter would
 * miss an applicant, and a chapter would miss a name that HQ does not publish. */
static bool is_listed_at_hq(const struct search *search, const struct search_entry *entry)
{
    const struct search_field field = { .name = slice_of_text(HQ_ID_FIELD) };
    struct search_value value;
    uint8_t id[ID_SIZE];

    if (entry->hq_link == HQ_LINK_NONE || search->hq == NO_PEER ||
        !ARGUMENT(search->request, once)->flag ||
        application_is_kept(entry->hq_link, entry->status))
        return false;
    if (!search_entry_value(entry, &field, &value) || !uuid_parse(value.choice, id))
        return hq_link_is_linked(entry->hq_link) && search->query.word_count == 0;
    entry = search_table_get(
        &search->request->node->search_index->feed_indexes[search->hq]->table, id);
    return entry != NULL && matches(search, entry) && is_in_range(search, entry);
}

/* In a region without HQ, a linked person counts at their home chapter. */
static bool is_counted(const struct search *search, enum counted_as as, enum hq_link link)
{
    if (search->only != NO_PEER)
        return as != COUNTED_AS_REVOKED;
    return as == COUNTED_IN_TOTAL &&
           (!hq_link_is_linked(link) || (link == HQ_LINK_HOME && search->hq == NO_PEER));
}

static enum status scan_feed(struct search *search, uint32_t index)
{
    const struct node *node = search->request->node;
    const struct node_feed *feed = node->feeds->list[index];
    const struct search_table *table = &node->search_index->feed_indexes[index]->table;
    const enum counted_as as = counted_as(node, index);

    for (size_t i = 0; i < table->count; i++) {
        const struct search_entry *entry = search_table_at(table, i);

        if (!matches(search, entry) || !belongs(search, index, entry) ||
            (!feed->replica.revoked && is_listed_at_hq(search, entry)))
            continue;
        if (search->expiry.wanted)
            expiry_filter_count(&search->expiry, feed, entry->expires != SEARCH_NO_DATE);
        if (!is_in_range(search, entry) ||
            !revoked_filter_passes(&search->revoked, search->request->node, feed, entry->id))
            continue;
        search->found++;
        search->joining += entry->joins_later;
        search->active +=
            entry->status == MEMBER_ACTIVE && (search->revoked.named || !feed->replica.revoked);
        if (entry->status == MEMBER_ACTIVE && is_counted(search, as, entry->hq_link)) {
            search->counted++;
            search->overdue += entry->expires < search->today;
        }
        if (search->limit != 0 && search_order_add(&search->order, feed, table, entry) != OK)
            return NO_MEMORY;
    }
    return OK;
}

/* --- the reply ---------------------------------------------------------------------------- */

/* Read the member from the store, because an outdated index entry may name a removed member. */
static enum status list_member(struct node *node, struct store_txn *txn,
                               const struct search_hit *hit, struct listing *page,
                               struct listing *notes)
{
    struct record_view view;
    struct store_row row;
    struct change change;
    enum status status = store_get_row(txn, hit->feed->stored.tier[TIER_FEDERATION].generation,
                                       hit->entry->id, &row);

    if (status != OK || !(row.tiers & TIERS_FEDERATION) ||
        value_is_removal(row.value[TIER_FEDERATION]))
        return status == NOT_FOUND ? OK : status;
    members_row_as_change(&row, &change);
    if ((status = record_view_init(&view, node, hit->feed, txn, &change, true)) != OK)
        return status;
    record_view_write_member(&view, listing_add(page));
    mp_write_text(listing_add(notes), link_note_name(record_view_link_note(&view)));
    return OK;
}

/* List the ids or the members of the page.  Sets `*out_cut` if not all of them fit. */
static enum status list_page(struct search *search, struct listing *page, struct listing *notes,
                             bool *out_cut)
{
    const size_t count = search->order.count;
    size_t at = search->offset < count ? (size_t)search->offset : count;
    const size_t to = search->limit < count - at ? at + search->limit : count;
    struct store_txn *txn = NULL;
    enum status status = request_read(search->request, &txn);

    if (status != OK)
        return status;
    search_order_sort(&search->order, at, to);
    for (; at < to && page->items.size < CONTROL_PAGE_SIZE && status == OK; at++)
        if (search->brief)
            value_write_uuid(listing_add(page), search->order.hits[at].entry->id);
        else
            status =
                list_member(search->request->node, txn, &search->order.hits[at], page, notes);
    *out_cut = at < to;
    return status == OK ? OK : request_store_error(search->request, status);
}

/* Hash everything besides the arguments that the list of ids depends on. */
static void write_position(const struct search *search, struct mp_writer *writer)
{
    const struct node *node = search->request->node;
    uint8_t hash[crypto_generichash_BYTES_MIN];
    crypto_generichash_state state;

    (void)crypto_generichash_init(&state, NULL, 0, sizeof hash);
    (void)crypto_generichash_update(&state, (const uint8_t *)search->classes.declared.list,
                                    search->classes.declared.count *
                                        sizeof(struct member_class));
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        if (!covers(search, i))
            continue;
        const uint64_t facts[] = { node->search_index->feed_indexes[i]->version,
                                   node->feeds->list[i]->replica.revoked,
                                   (uint64_t)search->today };

        (void)crypto_generichash_update(&state, (const uint8_t *)facts, sizeof facts);
    }
    (void)crypto_generichash_final(&state, hash, sizeof hash);
    value_write_key_hex(writer, "position", hash, sizeof hash);
}

static bool lacks_changes(const struct search *search)
{
    const struct node *node = search->request->node;

    if (class_filter_is_incomplete(&search->classes, node, search->only))
        return true;
    if (!search->by_region)
        return in_sync_is_incomplete(node, search->only);
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (covers(search, i) && in_sync_is_incomplete(node, i))
            return true;
    return false;
}

static enum status write_answer(struct search *search, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing page = { 0 };
    CLEANUP(listing_done) struct listing notes = { 0 };
    bool cut = false;
    enum status status;

    listing_init(&page);
    listing_init(&notes);
    if ((status = list_page(search, &page, &notes, &cut)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "active", search->active);
    mp_write_key_bool(writer, "complete", search->complete);
    mp_write_key_uint(writer, "counted", search->counted);
    if (cut)
        mp_write_key_bool(writer, "cut", true);
    expiry_filter_write(&search->expiry, writer);
    mp_write_key_uint(writer, "found", search->found);
    if (search->brief)
        listing_write(writer, "ids", &page);
    if (lacks_changes(search))
        mp_write_key_bool(writer, "incomplete", true);
    if (search->joining != 0)
        mp_write_key_uint(writer, "joining", search->joining);
    if (notes.count != 0)
        listing_write(writer, "link_notes", &notes);
    if (!search->brief)
        listing_write(writer, "members", &page);
    mp_write_key_uint(writer, "overdue", search->overdue);
    if (search->brief && search->complete)
        write_position(search, writer);
    revoked_filter_write(&search->revoked, writer);
    value_write_key_date(writer, "today", search->today);
    if (search->by_country)
        tiers_preset_write_chapters(search->request->node, search->only, true, writer);
    mp_map_end(writer, map);
    return OK;
}

static enum status answer(struct search *search, struct mp_writer *writer)
{
    struct request *request = search->request;
    enum status status;

    if ((status = read_search(request, search)) != OK ||
        (status = search_index_await(request, search->by_home ? NO_PEER : search->only,
                                     &search->complete)) != OK)
        return status;
    const uint32_t hq = feeds_find(request->node, "hq");
    search->hq = hq != NO_PEER && selects(search, hq) ? hq : NO_PEER;
    /* Clients act on the ids, so they never get a part that could pass for the whole. */
    if (search->brief && !search->complete)
        search->limit = 0;
    for (uint32_t i = 0; i < request->node->feeds->replica.feed_count; i++)
        if (covers(search, i) && (status = scan_feed(search, i)) != OK)
            return request_error(request, status, "try again", "the daemon is out of memory");
    return write_answer(search, writer);
}

enum status control_members_find(struct request *request, struct mp_writer *writer)
{
    struct search search = { .request = request, .only = NO_PEER };
    const enum status status = answer(&search, writer);

    search_order_done(&search.order);
    return status;
}
