/* SPDX-License-Identifier: MPL-2.0 */
/* routing.c - Read a range of HQ's feed, and list what one chapter has yet to learn from it. */
#include "daemon/applications/routing.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/member_index.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/gone.h"
#include "daemon/sync/serve.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sys/param.h>

#define SLICES_PER_ANSWER 16
#define PARSE_COST 4 /* of a row, relative to skipping it */

/* An answer that is being written. */
struct reply {
    uint32_t feed;
    struct applicants_range range;
    struct mp_writer entries;
    size_t count;
};

void routing_on_request(struct node *node, struct link *link, struct slice message)
{
    const char *code = node->feeds->peers[link->peer]->code;
    const uint32_t feed = feeds_find(node, code);
    struct applicants_message request;

    if (applicants_read(message, WIRE_APPLICANTS_REQUEST, &request) != OK)
        node->turn->counters.messages_malformed++;
    else if (node->self->is_hq && feed != NO_PEER && strcmp(request.range.code, code) == 0 &&
             memcmp(request.range.federation, node->self->federation, HASH_SIZE) == 0 &&
             roster_signed(node, code, request.range.own_epoch, request.range.own_seq,
                           request.envelope, applicants_verify))
        node->routing->requests[feed] =
            (struct routing_request){ true, link->handle, request.range };
}

/* Check whether HQ holds all that the chapter had at its latest request. */
static bool is_ready(const struct node *node, uint32_t feed)
{
    const struct routing_request *request = &node->routing->requests[feed];
    const struct feed_mark *mine = feeds_own_mark(node);

    if (request->range.request == 0 || request->range.epoch != mine->epoch ||
        request->range.until > mine->seq || node->feeds->list[feed]->replica.ended)
        return false;
    FOR_TIERS (tier, TIERS_BOTH) {
        const struct feed_mark *copy = feeds_mark(node, feed, (enum tier)tier);

        if (copy->epoch != request->range.own_epoch || copy->seq < request->range.own_seq)
            return false;
    }
    return true;
}

/* --- answering ---------------------------------------------------------------------------- */

static enum status accept_same(void *context, const struct gone_note *note)
{
    (void)context;
    return note->match == FINGERPRINT_SAME ? OK : NOT_FOUND;
}

/* The retention rule keeps only such a note, but older chapters then erase in full. */
static bool was_here_before(struct node *node, const struct slice values[TIERS_ALL])
{
    return node->erased->any && gone_any(node) &&
           gone_find(node, values, accept_same, NULL) == OK;
}

/* Add an entry, with the state and the key or number among its fields unless they are NULL. */
static enum status add_entry(struct reply *reply, struct applicant entry, const char *key,
                             const char *state, const char *number)
{
    CLEANUP(mp_writer_done) struct mp_writer all = { 0 };
    const struct link_field fields[] = { { APPLICANT_KEY_FIELD, key },
                                         { LINK_STATE_FIELD, state },
                                         { HQ_NUMBER_FIELD, number },
                                         { 0 } };

    if ((state != NULL || entry.fields.size != 0) &&
        link_fields(fields, entry.fields, &all) != OK)
        return all.status;
    entry.fields = mp_writer_bytes(&all);
    reply->count++;
    applicant_write(&reply->entries, &entry);
    return reply->entries.status;
}

/* Let the chapter link a member whom it has, without telling it who the person is. */
static enum status add_key(struct reply *reply, const struct slice values[TIERS_ALL],
                           struct applicant entry, const char *state)
{
    char text[UUID_TEXT_SIZE];
    uint8_t key[ID_SIZE];

    if (!member_index_key(BY_HASH, values, key))
        return OK;
    uuid_format(key, text);
    return add_entry(reply, entry, text, state, NULL);
}

static enum status add_with_fields(struct node *node, struct reply *reply,
                                   const struct change *row, struct applicant entry,
                                   const char *state)
{
    CLEANUP(mp_writer_done) struct mp_writer all = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer shared = { 0 };
    char number[RECORD_SIZE_MAX];
    struct slice values[TIERS_ALL];
    enum erased_how erased = ERASED_NOT;
    enum status status = store_get_values(&node->turn->txn, row, values);

    if (status != OK)
        return status;
    const struct slice email = history_text(values, "email");

    if (email.size != 0 && node->erased->any &&
        (status = erased_find(node, ERASED_EMAIL, email, &erased)) != OK)
        return status;
    entry.rejoined = erased != ERASED_NOT || was_here_before(node, values);
    (void)slice_copy_text(history_text(values, "external_id"), number, sizeof number);
    values[TIER_CHAPTER] = SLICE_NONE;
    mp_writer_init_heap(&all, APPLICANT_SIZE_MAX);
    mp_writer_init_heap(&shared, APPLICANT_SIZE_MAX);
    if ((status = history_fields(values, &all)) != OK)
        return status;
    applicant_copy_fields(&shared, mp_writer_bytes(&all));
    if (shared.status != OK)
        return shared.status;
    entry.fields = mp_writer_bytes(&shared);
    return add_entry(reply, entry, NULL, state, number[0] != '\0' ? number : NULL);
}

static bool has_other_key(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                          const struct slice record[TIERS_ALL])
{
    struct slice values[TIERS_ALL] = { SLICE_NONE };
    uint8_t keys[2][ID_SIZE];
    struct change row;

    if (typed_records_get(node, feed, RECORD_MEMBER, id, &row))
        memcpy(values, row.value, sizeof row.value);
    return member_index_key(BY_HASH, record, keys[0]) &&
           member_index_key(BY_HASH, values, keys[1]) && memcmp(keys[0], keys[1], ID_SIZE) != 0;
}

/* R29.6: check whether a member lacks something that the record says. */
static bool is_behind(const struct linked_member *member, uint64_t version,
                      struct link_state state, bool applies)
{
    if (version == 0 || version < member->version)
        return false;
    if (!member->state.known && !hq_link_is_linked(member->link))
        return applies || state.applied_s != 0;
    return state.dropped != member->state.dropped ||
           (member->state.known && state.applied_s > member->state.applied_s) ||
           (!state.dropped && version > member->version);
}

static enum status consider(struct node *node, struct reply *reply, const struct change *row)
{
    const struct slice values[TIERS_ALL] = { row->value[TIER_FEDERATION], row->value[TIER_HQ] };
    const struct slice value = values[TIER_HQ];
    const char *code = reply->range.code;
    struct applicant entry = { .fields = SLICE_NONE };
    struct linked_member member;
    struct applies_to list;
    char text[LINK_STATE_SIZE];

    const bool has_list = link_facts_named(node, value, &list);
    const bool named = applies_to_has(&list, code) || (has_list && BUG(APPLICANT_TOLD_TO_ALL));
    struct link_state state = { .known = true, .dropped = !named };
    const bool has_applied = link_facts_applied(node, value, code, &state.applied_s) || named;
    const struct slice answer = application_answer(history_text(values, ANSWERS_FIELD), code);

    if (!has_applied && answer.size == 0)
        return OK;
    while (named && state.rank < list.count && strcmp(list.codes[state.rank], code) != 0)
        state.rank++;
    const enum member_status status = member_status_of(history_text(values, "status"));
    const bool applies = named && status == MEMBER_ACTIVE;
    const char *told = link_state_format(state, text);
    const bool may_link = has_applied && status != MEMBER_PENDING;

    memcpy(entry.hq_id, row->id, ID_SIZE);
    entry.version = has_list ? application_version(value) : 0;
    if (!hq_links_find(node, reply->feed, row->id, &member)) {
        if (applies && !slice_is_text(answer, ANSWER_REMOVED))
            return add_with_fields(node, reply, row, entry, told);
        return may_link ? add_key(reply, values, entry, told) : OK;
    }
    /* A dropped chapter does not learn a new name or address, but may have a row with them. */
    if (may_link && !named && entry.version >= member.version &&
        has_other_key(node, reply->feed, member.id, values) &&
        add_key(reply, values, entry, told) != OK)
        return NO_MEMORY;
    entry.home = hq_link_is_linked(member.link) && member.status == MEMBER_ACTIVE &&
                 slice_is_text(history_text(values, HOME_FIELD), code);
    /* A restore can pair an old version with newer values of tier federation (R24.15). */
    const bool is_refilled =
        named && member.state.known && member.version != 0 && entry.version == member.version &&
        entry.version < node->signing->epoch_first && row->seq >= node->signing->epoch_first;

    if (!is_refilled && !is_behind(&member, entry.version, state, applies)) {
        entry.version = 0;
        return entry.home == (member.link == HQ_LINK_HOME)
                   ? OK
                   : add_entry(reply, entry, NULL, NULL, NULL);
    }
    if (named)
        return add_with_fields(node, reply, row, entry, told);
    return add_entry(reply, entry, NULL, told, NULL);
}

static bool has_taken_over(const struct node *node, const char *code)
{
    for (size_t i = 0; i < node->roster->count; i++)
        if (strcmp(node->roster->list[i]->entry.into, code) == 0)
            return true;
    return false;
}

/* Each answer makes the chapter sign a head, which every node then fetches.  So send few. */
static enum status answer(struct node *node, uint32_t feed, size_t *rows_left)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct routing_request *request = &node->routing->requests[feed];
    struct reply reply = { .feed = feed, .range = request->range };
    const char *code = request->range.code;
    /* Otherwise a record concerns the chapter only if it contains the code. */
    const bool reads_all = has_taken_over(node, code) || BUG(APPLICANT_TOLD_TO_ALL);
    const size_t fill_size = serve_is_fast(node, feeds_find_peer(node, code))
                                 ? SERVE_FILL_SIZE
                                 : APPLICANTS_FILL_SIZE;
    uint64_t reached = request->range.since;
    struct change row;
    enum status status =
        store_cursor_open(&node->turn->txn, feeds_own(node)->stored.tier[TIER_HQ].generation,
                          TIERS_BOTH, reached, &cursor);

    request->open = false;
    mp_writer_init_heap(&reply.entries, fill_size + 2 * APPLICANT_SIZE_MAX);
    for (size_t rows = 0; status == OK && (status = store_cursor_next(&cursor, &row)) == OK &&
                          row.seq <= request->range.until;) {
        const struct slice value = row.value[TIER_HQ];
        const bool parses =
            row.type == RECORD_MEMBER && row.tiers == TIERS_BOTH &&
            (reads_all || memmem(value.data, value.size, code, strlen(code)) != NULL);
        const size_t cost = parses ? PARSE_COST : 1;

        if (rows >= SLICES_PER_ANSWER * (size_t)node->self->config.rows_per_slice ||
            reply.count + 2 > APPLICANTS_MAX || reply.entries.size >= fill_size) {
            reply.range.until = reached;
            break;
        }
        rows += cost;
        *rows_left -= MIN(*rows_left, cost);
        reached = row.seq;
        if (parses)
            status = consider(node, &reply, &row);
    }
    /* A later row may have left the range, so the chapter must not think that it knows all. */
    if (status == OK && row.seq > request->range.until && reply.range.until > reply.range.since)
        reply.range.until--;
    if (status == OK || status == NOT_FOUND) {
        struct mp_writer *writer = turn_writer(node);

        applicants_write(writer, WIRE_APPLICANTS, &reply.range, reply.count,
                         mp_writer_bytes(&reply.entries), &node->self->identity.sign);
        if ((status = writer->status) == OK)
            turn_send(node, request->link, mp_writer_bytes(writer));
    }
    mp_writer_done(&reply.entries);
    return status;
}

enum status routing_serve(struct node *node)
{
    const uint32_t count = (uint32_t)node->feeds->replica.feed_count;
    size_t rows_left = SLICES_PER_ANSWER * (size_t)node->self->config.rows_per_slice;
    struct routing *routing = node->routing;
    const char *error;
    const char *remedy;
    enum status status = OK;

    for (uint32_t i = 0; i < count && status == OK; i++) {
        if (routing->requests[routing->next].open && is_ready(node, routing->next)) {
            if (rows_left == 0)
                return AGAIN;
            if (signing_ready(node, &error, &remedy) != OK)
                return REFUSED;
            status = turn_read(node) == NULL ? node->turn->error
                                             : answer(node, routing->next, &rows_left);
        }
        routing->next = (routing->next + 1) % count;
    }
    return status;
}
