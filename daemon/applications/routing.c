/* SPDX-License-Identifier: MPL-2.0 */
/* routing.c - Read a range of HQ's feed, and list what one chapter has yet to learn from it. */
#include "daemon/applications/routing.h"
#include "daemon/applications/answers.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/records/gone.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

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

enum status routing_confirm(struct node *node)
{
    enum status status = OK;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && status == OK; feed++)
        if (is_ready(node, feed))
            status = answers_confirm(node, feed, node->routing->requests[feed].range.until);
    return status;
}

/* --- answering ---------------------------------------------------------------------------- */

static enum status accept_same(void *context, const struct gone_note *note)
{
    (void)context;
    return note->match == FINGERPRINT_SAME ? OK : NOT_FOUND;
}

/* The retention rule keeps only such a note, but the chapters follow it with a full erasure. */
static bool was_here_before(struct node *node, const struct slice values[TIERS_ALL])
{
    return node->erased->any && gone_any(node) &&
           gone_find(node, values, accept_same, NULL) == OK;
}

static enum status add_with_fields(struct node *node, struct reply *reply,
                                   const struct change *row, struct applicant entry)
{
    CLEANUP(mp_writer_done) struct mp_writer all = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer shared = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };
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
    applicant_copy_fields(&shared, mp_writer_bytes(&all), applicant_shares(false));
    if ((status = shared.status) != OK ||
        (status = link_fields(
             (struct link_field[]){ { HQ_NUMBER_FIELD, number[0] != '\0' ? number : NULL },
                                    { 0 } },
             mp_writer_bytes(&shared), &fields)) != OK)
        return status;
    entry.fields = mp_writer_bytes(&fields);
    applicant_write(&reply->entries, &entry);
    return reply->entries.status;
}

static enum status consider(struct node *node, struct reply *reply, const struct change *row)
{
    const struct slice value = row->value[TIER_HQ];
    const char *code = reply->range.code;
    struct slice text = SLICE_NONE;
    struct linked_member member = { .link = HQ_LINK_NONE };
    struct applicant entry = { .fields = SLICE_NONE };
    struct member_facts facts;
    struct applies_to list;

    const bool has_list = hq_links_named(node, value, &list);
    const bool named = applies_to_has(&list, code) || (has_list && BUG(APPLICANT_TOLD_TO_ALL));

    (void)mp_map_get_text(value, ANSWERS_FIELD, &text);
    const struct slice answer = application_answer(text, code);

    if (!named && answer.size == 0)
        return OK;
    (void)hq_links_find(node, reply->feed, row->id, &member);
    member_facts_of(row->value[TIER_FEDERATION], &facts);
    const bool is_linked = hq_link_is_linked(member.link);

    memcpy(entry.hq_id, row->id, ID_SIZE);
    entry.version = has_list ? application_version(value) : 0;
    entry.home = is_linked && member.status == MEMBER_ACTIVE &&
                 mp_map_get_text(value, HOME_FIELD, &text) && slice_is_text(text, code);
    const bool is_news = is_linked ? has_list && entry.version + !named > member.version
                                   : named && entry.version >= member.version &&
                                         facts.status == MEMBER_ACTIVE &&
                                         !slice_is_text(answer, ANSWER_REMOVED);

    if (!is_news && entry.home == (member.link == HQ_LINK_HOME))
        return OK;
    reply->count++;
    if (is_news && named)
        return add_with_fields(node, reply, row, entry);
    entry.version = is_news ? entry.version : 0;
    applicant_write(&reply->entries, &entry);
    return reply->entries.status;
}

static enum status answer(struct node *node, uint32_t feed, size_t *rows_left)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct routing_request *request = &node->routing->requests[feed];
    struct reply reply = { .feed = feed, .range = request->range };
    uint64_t reached = request->range.since;
    struct change row;
    enum status status =
        store_cursor_open(&node->turn->txn, feeds_own(node)->stored.tier[TIER_HQ].generation,
                          TIERS_BOTH, reached, &cursor);

    request->open = false;
    mp_writer_init_heap(&reply.entries, APPLICANTS_FILL_SIZE + 2 * APPLICANT_SIZE_MAX);
    for (size_t rows = 0; status == OK && (status = store_cursor_next(&cursor, &row)) == OK &&
                          row.seq <= request->range.until;
         rows++) {
        if (rows == 4 * (size_t)node->self->config.rows_per_slice ||
            reply.count == APPLICANTS_MAX || reply.entries.size >= APPLICANTS_FILL_SIZE) {
            reply.range.until = reached;
            break;
        }
        *rows_left -= *rows_left != 0;
        reached = row.seq;
        if (row.type == RECORD_MEMBER && row.tiers == TIERS_BOTH)
            status = consider(node, &reply, &row);
    }
    if (status == OK || status == NOT_FOUND) {
        struct mp_writer *writer = turn_writer(node);

        applicants_write(writer, WIRE_APPLICANTS, &reply.range, reply.count,
                         mp_writer_bytes(&reply.entries), &node->self->identity.sign);
        if ((status = writer->status) == OK)
            turn_send(node, request->link, mp_writer_bytes(writer));
    }
    mp_writer_done(&reply.entries);
    return status == STORE_DAMAGED ? OK : status; /* the chapter asks again */
}

enum status routing_serve(struct node *node)
{
    const uint32_t count = (uint32_t)node->feeds->replica.feed_count;
    size_t rows_left = 4 * (size_t)node->self->config.rows_per_slice;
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
