/* SPDX-License-Identifier: MPL-2.0 */
/* member_list.c - Handle "members.list": filter the members and return them in pages.
 *
 * A feed is read in order of sequence number, or on request in order of id.  An edit does not
 * change the id, so in that order no member is repeated, and edits cannot keep a listing from
 * ending. */
#include "chapterd/control.h"
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/control/request.h"
#include "daemon/control/search/class_filter.h"
#include "daemon/control/search/expiry_filter.h"
#include "daemon/control/search/import_candidates.h"
#include "daemon/control/search/revoked_filter.h"
#include "daemon/control/search/search_index.h"
#include "daemon/control/search/search_query.h"
#include "daemon/control/search/undated_filter.h"
#include "daemon/gate/member_index.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/records/census.h"
#include "daemon/records/classes.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CLOCK_EVERY 512 /* rows between checks of the clock */
#define PAGE_MS_MAX 50  /* time after which a page ends, even if it is empty */
#define CURSOR_SIZE (CODE_SIZE + UUID_TEXT_SIZE)

/* The request's filter.  An empty slice or NONE matches anything. */
struct filter {
    enum member_kind kind;
    enum member_status status;
    bool by_country;
    char country[2];
    struct search_query search;
    struct class_filter classes;
    struct expiry_filter expiry;
    enum undated undated;
};

/* --- the shortlist from the search index -------------------------------------------------- */

/* The shortlist only saves work.  The whole feed is read if there is none, and the same
 * filters apply to each record either way. */

/* A search among more members does without the index, which would take too much memory. */
#define SEARCH_SHORTLIST_MEMBERS_MAX 500000
#define SEARCH_SHORTLIST_IDS_MAX 2000

/* A member's place in a list. */
struct list_place {
    uint64_t seq;
    uint8_t id[ID_SIZE];
};

struct search_shortlist {
    size_t count;
    size_t taken;
    struct list_place places[SEARCH_SHORTLIST_IDS_MAX];
};

/* Check whether the index can answer the query now, for one feed or for all (NO_PEER).  A
 * missing index is built in the background for the next search. */
static bool search_shortlist_prepare(struct node *node, uint32_t only,
                                     const struct search_query *query)
{
    uint64_t members = 0;

    if (query->word_count == 0) /* the index has no punctuation */
        return false;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (only == NO_PEER || only == i)
            members += census_members(node, node->feeds->list[i], MEMBER_NONE);
    return members <= SEARCH_SHORTLIST_MEMBERS_MAX && search_index_update(node, only) == OK;
}

static int compare_ids(const void *a, const void *b)
{
    return memcmp(((const struct list_place *)a)->id, ((const struct list_place *)b)->id,
                  ID_SIZE);
}

static int compare_seqs(const void *a, const void *b)
{
    const uint64_t left = ((const struct list_place *)a)->seq;
    const uint64_t right = ((const struct list_place *)b)->seq;

    return (left > right) - (left < right);
}

/* Collect a feed's matches after a place, in order of id or of sequence number.  Return false
 * if the feed has too many.  search_shortlist_prepare() must have returned true for this
 * request. */
static bool search_shortlist_make(struct node *node, uint32_t feed,
                                  const struct search_query *query, bool by_id,
                                  const struct list_place *after,
                                  struct search_shortlist *shortlist)
{
    int (*const compare)(const void *, const void *) = by_id ? compare_ids : compare_seqs;
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    const struct search_table *table = &node->search_index->feed_indexes[feed]->table;
    size_t matches = 0;

    shortlist->count = shortlist->taken = 0;
    for (size_t i = 0; i < table->count; i++) {
        const struct search_entry *entry = search_table_at(table, i);
        struct list_place *place = &shortlist->places[shortlist->count];
        struct store_row row;

        if (!search_query_matches_text(query, entry->text) &&
            !search_query_matches_id(query, entry->id))
            continue;
        /* Earlier pages count too, so that a broad search gives up early on each page. */
        if (++matches > SEARCH_SHORTLIST_IDS_MAX ||
            store_get_row(&node->turn->txn, generation, entry->id, &row) != OK)
            return false;
        place->seq = row.seq[TIER_FEDERATION];
        memcpy(place->id, entry->id, ID_SIZE);
        shortlist->count += compare(place, after) > 0;
    }
    qsort(shortlist->places, shortlist->count, sizeof shortlist->places[0], compare);
    return true;
}

/* Take the next id.  Return NOT_FOUND at the end. */
static enum status search_shortlist_next(struct search_shortlist *shortlist,
                                         uint8_t out_id[ID_SIZE])
{
    if (shortlist->taken == shortlist->count)
        return NOT_FOUND;
    memcpy(out_id, shortlist->places[shortlist->taken++].id, ID_SIZE);
    return OK;
}

/* --- the filter --------------------------------------------------------------------------- */

static enum status read_filter(struct request *request, struct filter *filter)
{
    enum status status;

    memset(filter, 0, sizeof *filter);
    if ((status = members_read_kind(request, &filter->kind)) != OK ||
        (status = members_read_status(request, &filter->status)) != OK ||
        (status = members_read_country(request, filter->country)) != OK)
        return status;
    filter->by_country = ARGUMENT(request, country)->given;
    expiry_filter_read(request, &filter->expiry);
    filter->undated = undated_filter_read(request);
    return search_query_read(request, &filter->search);
}

static enum status read_like(struct request *request, struct import_candidates **out_like)
{
    const struct argument *like = ARGUMENT(request, like);
    struct classes classes;
    enum status status;

    if (!like->given)
        return OK;
    if ((status = classes_get(request->node, &classes)) != OK)
        return request_store_error(request, status);
    status = import_candidates_new(like->text, &classes, out_like);
    if (status == INVALID)
        return request_error(
            request, USAGE, "omit it to list all members",
            "\"like\" accepts email, external_id, id, name, phone and spelling, each with up "
            "to %d strings of at most %d bytes",
            CONTROL_LIKE_MAX, CONTROL_LIKE_SIZE_MAX);
    return status == OK
               ? OK
               : request_error(request, status, "try again", "the daemon is out of memory");
}

static bool is_member(const struct change *change)
{
    return change->type == RECORD_MEMBER && (change->tiers & TIERS_FEDERATION) &&
           !value_is_removal(change->value[TIER_FEDERATION]);
}

/* Filter by the fields of the federation tier, which need no further lookup. */
static bool passes(const struct filter *filter, const struct change *change)
{
    struct member_facts facts;

    if (!is_member(change))
        return false;
    if (filter->kind == KIND_NONE && filter->status == MEMBER_NONE && !filter->by_country)
        return true;
    member_facts_of(change->value[TIER_FEDERATION], &facts);
    return (filter->kind == KIND_NONE || facts.kind == filter->kind) &&
           (filter->status == MEMBER_NONE || facts.status == filter->status) &&
           (!filter->by_country || facts.country[0] == '\0' ||
            memcmp(facts.country, filter->country, 2) == 0);
}

/* Filter by the country that the list shows, which a chapter may keep in a narrower tier. */
static bool is_in_country(const struct filter *filter, const struct record_view *view)
{
    struct slice country;

    if (!filter->by_country)
        return true;
    if (!record_view_text(view, "country", &country) || country.size != 2)
        return filter->country[0] == '\0';
    return memcmp(country.data, filter->country, 2) == 0;
}

/* --- a page ------------------------------------------------------------------------------- */

struct page {
    struct request *request;
    struct filter filter;
    struct import_candidates *like; /* NULL: no such filter */
    struct revoked_filter revoked;
    struct store_txn *txn;
    struct mp_writer *rows;
    uint64_t limit;
    uint64_t count;
    uint64_t visits;
    int64_t started_ms;
    bool by_id;
    struct list_place after; /* the last row examined; zero at the start of a feed */
    bool indexed;            /* the search index is up to date */
    bool incomplete;         /* changes are known to be missing */
    struct record_view view;
};

static bool page_full(const struct page *page)
{
    return page->count >= page->limit || page->rows->size >= CONTROL_PAGE_SIZE ||
           page->visits >= CONTROL_VISITS_MAX ||
           (page->visits % CLOCK_EVERY == CLOCK_EVERY - 1 &&
            turn_now(page->request->node) - page->started_ms > PAGE_MS_MAX);
}

static enum status take_row(struct page *page, const struct node_feed *feed,
                            const struct change *change)
{
    enum status status;

    if (!passes(&page->filter, change))
        return OK;
    status = record_view_init(&page->view, page->request->node, feed, page->txn, change, true);
    if (status != OK)
        return status;
    if (page->filter.classes.wanted &&
        classes_of_member(&page->filter.classes.declared, page->view.hq) !=
            page->filter.classes.chosen)
        return OK;
    if (!search_query_matches_member(&page->filter.search, &page->view) ||
        !expiry_filter_passes(&page->filter.expiry, &page->view))
        return OK;
    if (!is_in_country(&page->filter, &page->view) ||
        (page->filter.undated != UNDATED_NO &&
         !undated_filter_passes(page->request->node, page->filter.undated,
                                undated_filter_judge(&page->view), change->id)))
        return OK;
    if (page->like != NULL && !import_candidates_match(page->like, &page->view))
        return OK;
    if (!revoked_filter_passes(&page->revoked, page->request->node, feed, change->id))
        return OK;
    if (ARGUMENT(page->request, own)->flag)
        record_view_write_own(&page->view, page->rows);
    else
        record_view_write_member(&page->view, page->rows);
    page->count++;
    return page->rows->status;
}

/* Get the next row of the shortlist, or without one, the row with the next id. */
static enum status next_by_id(const struct page *page, uint32_t generation,
                              struct search_shortlist *shortlist, struct change *out_change)
{
    struct store_row row;
    uint8_t id[ID_SIZE];
    enum status status = shortlist != NULL
                             ? search_shortlist_next(shortlist, id)
                             : store_next_id(page->txn, generation, page->after.id, id);

    if (status != OK)
        return status;
    if ((status = store_get_row(page->txn, generation, id, &row)) == OK)
        members_row_as_change(&row, out_change);
    return status == NOT_FOUND ? STORE_DAMAGED : status;
}

/* Return the sketches if "like" is the only filter, so that it sees each member in turn. */
static struct sketches *sketches_for(const struct page *page, const struct node_feed *feed)
{
    const struct filter *filter = &page->filter;

    if (page->like == NULL || !feed->replica.own || page->by_id || filter->kind != KIND_NONE ||
        filter->status != MEMBER_NONE || filter->by_country || filter->classes.wanted ||
        filter->expiry.wanted || filter->undated != UNDATED_NO ||
        ARGUMENT(page->request, search)->given)
        return NULL;
    return member_index_sketches(page->request->node);
}

/* Move the cursor past the members whom "like" need not read. */
static enum status skip_rows(struct page *page, const struct sketches *sketches,
                             uint32_t generation, struct store_cursor *cursor)
{
    const uint64_t seq = import_candidates_skip(page->like, sketches, page->after.seq);

    if (seq == page->after.seq)
        return OK;
    page->after.seq = seq;
    store_cursor_close(cursor);
    return store_cursor_open(page->txn, generation, TIERS_BOTH, seq, cursor);
}

/* Read one feed's rows after page->after.  Sets *out_full if the page fills up first. */
static enum status walk_feed(struct page *page, uint32_t index, bool *out_full)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct node *node = page->request->node;
    const struct node_feed *feed = node->feeds->list[index];
    const uint32_t generation = feed->stored.tier[TIER_FEDERATION].generation;
    struct sketches *sketches = sketches_for(page, feed);
    struct search_shortlist shortlist;
    const bool narrowed =
        page->indexed && search_shortlist_make(node, index, &page->filter.search, page->by_id,
                                               &page->after, &shortlist);
    struct change change;
    enum status status = generation == 0 ? NOT_FOUND
                                         : store_cursor_open(page->txn, generation, TIERS_BOTH,
                                                             page->after.seq, &cursor);

    while (status == OK && !page_full(page)) {
        if (sketches != NULL && (status = skip_rows(page, sketches, generation, &cursor)) != OK)
            break;
        status = narrowed || page->by_id
                     ? next_by_id(page, generation, narrowed ? &shortlist : NULL, &change)
                     : store_cursor_next(&cursor, &change);
        if (status != OK)
            break;
        status = take_row(page, feed, &change);
        if (status == OK && sketches != NULL)
            sketches_add(sketches, page->after.seq, change.seq,
                         is_member(&change) ? import_candidates_sketch(page->like) : NULL);
        page->visits++;
        page->after.seq = change.seq;
        memcpy(page->after.id, change.id, ID_SIZE);
    }
    *out_full = status == OK;
    return status == NOT_FOUND ? OK : status;
}

/* The cursor "fr:1234" means: continue in the feed of fr, after sequence number 1234.  In order
 * of id, it has an id instead.  In both orders, "fr:0" is the start of that feed. */
static bool read_cursor(struct slice text, char out_code[CODE_SIZE], struct page *page)
{
    const uint8_t *colon = memchr(text.data, ':', text.size);
    char number[24];
    char *end;

    if (colon == NULL)
        return false;
    const struct slice code = slice_of(text.data, (size_t)(colon - text.data));
    const struct slice place = slice_of(colon + 1, text.size - code.size - 1);

    if (!slice_copy_text(code, out_code, CODE_SIZE))
        return false;
    if (page->by_id)
        return slice_is_text(place, "0") || uuid_parse(place, page->after.id);
    if (!slice_copy_text(place, number, sizeof number) || number[0] < '0' || number[0] > '9')
        return false;
    page->after.seq = strtoull(number, &end, 10);
    return *end == '\0';
}

static void write_cursor(const struct page *page, const char *code, char out[CURSOR_SIZE])
{
    char place[UUID_TEXT_SIZE];

    if (page->by_id && memcmp(page->after.id, (uint8_t[ID_SIZE]){ 0 }, ID_SIZE) != 0)
        uuid_format(page->after.id, place);
    else
        (void)snprintf(place, sizeof place, "%llu", (unsigned long long)page->after.seq);
    (void)snprintf(out, CURSOR_SIZE, "%s:%s", code, place);
}

/* Order feeds by code.  At a chapter its own feed comes first, because its operator mostly
 * looks for its own members. */
static int compare_places(const struct node *node, const char *a, const char *b)
{
    const int own_first =
        (strcmp(b, node->self->code) == 0) - (strcmp(a, node->self->code) == 0);

    return node->self->is_hq || own_first == 0 ? strcmp(a, b) : own_first;
}

static void put_own_first(const struct node *node, uint32_t *order, size_t count)
{
    size_t at = 0;

    while (at < count && order[at] != node->feeds->own)
        at++;
    if (node->self->is_hq || at == count)
        return;
    memmove(order + 1, order, at * sizeof *order);
    order[0] = node->feeds->own;
}

/* Walks the feeds from the cursor on; out_cursor is "" when all were walked. */
static enum status walk(struct page *page, uint32_t only, const char *from,
                        char out_cursor[CURSOR_SIZE])
{
    struct node *node = page->request->node;
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);

    put_own_first(node, order, count);
    out_cursor[0] = '\0';
    for (size_t i = 0; i < count; i++) {
        const struct node_feed *feed = node->feeds->list[order[i]];
        const char *origin = feed->replica.feed.origin;
        bool full = false;
        enum status status;

        if ((only != NO_PEER && order[i] != only) ||
            (from[0] != '\0' && compare_places(node, origin, from) < 0))
            continue;
        if (strcmp(origin, from) != 0)
            page->after = (struct list_place){ 0 };
        if ((status = walk_feed(page, order[i], &full)) != OK)
            return status;
        if (full) {
            write_cursor(page, origin, out_cursor);
            return OK;
        }
    }
    return OK;
}

static void write_page(struct mp_writer *writer, const struct page *page, uint32_t only,
                       const char *cursor)
{
    const size_t map = mp_map_begin(writer);
    if (cursor[0] != '\0')
        mp_write_key_text(writer, "cursor", cursor);
    expiry_filter_write(&page->filter.expiry, writer);
    if (page->incomplete)
        mp_write_key_bool(writer, "incomplete", true);
    mp_write_text(writer, "members");
    mp_write_array(writer, page->count);
    mp_write_part(writer, page->rows);
    if (page->like != NULL) {
        import_candidates_write_others(page->like, writer);
        mp_write_key_uint(writer, "reached", page->after.seq);
    }
    revoked_filter_write(&page->revoked, writer);
    if (page->filter.by_country && !ARGUMENT(page->request, cursor)->given)
        tiers_preset_write_chapters(page->request->node, only, true, writer);
    mp_map_end(writer, map);
}

enum status control_members_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    CLEANUP(import_candidates_free) struct import_candidates *like = NULL;
    const struct argument *cursor = ARGUMENT(request, cursor);
    struct page page = { .request = request, .rows = &rows };
    char from[CODE_SIZE] = "";
    char next[CURSOR_SIZE];
    uint32_t only;
    enum status status;

    if ((status = read_filter(request, &page.filter)) != OK ||
        (status = read_like(request, &like)) != OK ||
        (status = request_feed(request, ARGUMENT(request, chapter), &only)) != OK ||
        (status = class_filter_read(request, &page.filter.classes, &only)) != OK ||
        (status = request_limit(request, &page.limit)) != OK)
        return status;
    page.by_id = ARGUMENT(request, by)->given;
    if (page.by_id && !slice_is_text(ARGUMENT(request, by)->text, "id"))
        return request_error(request, USAGE, "omit it to list in the order of changes",
                             "\"by\" must be \"id\"");
    if (cursor->given && !read_cursor(cursor->text, from, &page))
        return request_error(request, USAGE, "start again without a cursor",
                             "the cursor is not valid for this command");
    if ((status = request_read(request, &page.txn)) != OK)
        return status;
    page.like = like;
    page.indexed = search_shortlist_prepare(request->node, only, &page.filter.search);
    page.revoked.named = only != NO_PEER;
    page.revoked.selects = page.filter.status != MEMBER_NONE || page.filter.expiry.wanted;
    page.incomplete = !cursor->given &&
                      (in_sync_is_incomplete(request->node, only) ||
                       class_filter_is_incomplete(&page.filter.classes, request->node, only));
    page.started_ms = turn_now(request->node);
    mp_writer_init_heap(&rows, CONTROL_SIZE_MAX);
    status = walk(&page, only, from, next);
    if (status != OK)
        return rows.status != OK ? OK : request_store_error(request, status);
    write_page(writer, &page, only, next);
    return OK;
}
