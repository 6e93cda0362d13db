/* SPDX-License-Identifier: MPL-2.0 */
/* intake.c - Ask HQ, and turn each entry of its answer into a member or a row for review. */
#include "daemon/applications/intake.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/mirror_mark.h"
#include "daemon/members/reviews.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/person.h"

#include <sodium.h>
#include <stdio.h>

#define ASK_SPACING_MS 500
#define PAUSE_MS_MAX 60000

/* An entry, with the texts that the member gets from it. */
struct arrival {
    struct applicant entry;
    char hq_id[UUID_TEXT_SIZE];
    char version[24];
    bool active; /* HQ's record is */
};

void intake_done(struct intake *intake)
{
    mp_writer_done(&intake->answer);
    id_table_done(&intake->dropped);
    *intake = (struct intake){ .epoch = 0 };
}

static const struct feed_mark *hq_mark(const struct node *node)
{
    return feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
}

bool intake_is_current(const struct node *node)
{
    return node->intake->epoch == hq_mark(node)->epoch &&
           node->intake->since >= hq_mark(node)->seq;
}

uint64_t intake_dropped(const struct node *node, const uint8_t member[ID_SIZE])
{
    const struct id_entry *latest = id_table_next(&node->intake->dropped, member, NULL);
    uint64_t version = 0;

    if (latest != NULL)
        memcpy(&version, latest->id, sizeof version);
    return version;
}

/* --- one entry ---------------------------------------------------------------------------- */

static enum status write_fields(struct node *node, const struct arrival *arrival,
                                const struct linked_member *member, enum hq_link link,
                                enum member_status status)
{
    CLEANUP(mp_writer_done) struct mp_writer shared = { 0 };
    struct slice values[TIERS_ALL];
    /* The chapter's tool has the dates and the class, and would only change them back. */
    const bool mirrored = typed_records_get_member(node, member->id, values) &&
                          history_text(values, mirror_mark_field(node)).size != 0;

    mp_writer_init_heap(&shared, APPLICANT_SIZE_MAX);
    applicant_copy_fields(&shared, arrival->entry.fields,
                          applicant_shares(member->matched || mirrored));
    if (shared.status != OK)
        return shared.status;
    return link_write(node, member->id,
                      (struct write_op){ .source = FROM_HQ,
                                         .again = arrival->entry.rejoined,
                                         .fields = mp_writer_bytes(&shared) },
                      (struct link_field[]){ { HQ_ID_FIELD, arrival->hq_id },
                                             { HQ_LINK_FIELD, hq_link_name(link) },
                                             { HQ_VERSION_FIELD, arrival->version },
                                             { "status", member_status_name(status) },
                                             { 0 } });
}

/* Find a member with the applicant's address, unless it is somebody else in the household who
 * has applied too.  A restore can leave a link without its "hq_id". */
static enum status find_address(struct node *node, struct slice fields, uint8_t out[ID_SIZE])
{
    const struct slice name = history_text((struct slice[TIERS_ALL]){ fields }, "name");
    struct member_search search;
    struct member_facts facts;

    member_index_search(node, BY_ADDRESS, fields, &search);
    while (member_index_next(&search)) {
        member_facts_of(search.values[TIER_FEDERATION], &facts);
        if (!hq_link_is_linked(facts.hq_link) ||
            history_text(search.values, HQ_ID_FIELD).size == 0 ||
            person_same_name(history_text(search.values, "name"), name)) {
            memcpy(out, search.member.id, ID_SIZE);
            return OK;
        }
    }
    return search.status;
}

static enum status add(struct node *node, const struct arrival *arrival)
{
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };
    struct linked_member made = { .matched = false };
    struct review review = { .has_member = true,
                             .reason = slice_of_text(
                                 "applied at headquarters with a member's e-mail address") };
    enum erased_how erased = ERASED_NOT;
    enum status status;

    application_member_id(arrival->entry.hq_id, node->self->code, made.id);
    if ((status = erased_find(node, ERASED_ID, slice_of(made.id, ID_SIZE), &erased)) != OK ||
        erased != ERASED_NOT)
        return status;
    if ((status = find_address(node, arrival->entry.fields, review.member)) == NOT_FOUND)
        return (status = write_fields(node, arrival, &made, HQ_LINK_EXTRA, MEMBER_PENDING)) ==
                       OK
                   ? reviews_forget(node, made.id, NULL)
                   : status;
    if (status != OK ||
        (status = link_fields((struct link_field[]){ { HQ_ID_FIELD, arrival->hq_id },
                                                     { HQ_LINK_FIELD, "extra" },
                                                     { HQ_VERSION_FIELD, arrival->version },
                                                     { "status", "pending" },
                                                     { 0 } },
                              arrival->entry.fields, &fields)) != OK ||
        (status = hq_links_add(node, node->feeds->own, made.id, arrival->entry.hq_id)) != OK)
        return status;
    review.fields = mp_writer_bytes(&fields);
    return reviews_add_as(node, &review, made.id);
}

/* Return the status to write with new fields, or NONE.  Lapses are left to endings.h, so an
 * active member stays active here even if the new end date has passed. */
static enum member_status status_with(const struct linked_member *member, bool active_at_hq)
{
    if (member->matched)
        return MEMBER_NONE;
    return member->status == MEMBER_ACTIVE || (member->status == MEMBER_LAPSED && active_at_hq)
               ? MEMBER_ACTIVE
               : MEMBER_NONE;
}

/* Set `*out_declined` if this chapter should be the home, but HQ has not seen the member's
 * present state (R29.8). */
static enum status take(struct node *node, const struct arrival *arrival, bool *out_declined)
{
    const struct applicant *entry = &arrival->entry;
    const bool named = entry->fields.size != 0;
    struct linked_member member;
    uint8_t version[ID_SIZE] = { 0 };

    if (!hq_links_find(node, node->feeds->own, entry->hq_id, &member))
        return named && arrival->active ? add(node, arrival) : OK;
    if (member.link == HQ_LINK_ENDED)
        return named && arrival->active && entry->version >= member.version
                   ? write_fields(node, arrival, &member, HQ_LINK_EXTRA,
                                  status_with(&member, true))
                   : OK;
    /* A restore loses a count that is not signed yet, and the chapter then counts again. */
    const bool owes_tally = node->day_start->last < calendar_of(node)->newest;
    const bool is_home =
        entry->home && (member.link == HQ_LINK_HOME ||
                        (member.status == MEMBER_ACTIVE &&
                         member.seq <= node->intake->asked.own_seq && !owes_tally));
    const enum hq_link link = is_home ? HQ_LINK_HOME : HQ_LINK_EXTRA;

    *out_declined |= entry->home && !is_home;
    if (named && entry->version > member.version)
        return write_fields(node, arrival, &member, link,
                            status_with(&member, arrival->active));
    if (!named && entry->version > intake_dropped(node, member.id)) {
        memcpy(version, &entry->version, sizeof entry->version);
        node->linked->changed = true;
        if (id_table_add(&node->intake->dropped, member.id, version) != OK)
            return NO_MEMORY;
    }
    return link == member.link
               ? OK
               : link_write(
                     node, member.id, (struct write_op){ .source = FROM_LINK },
                     (struct link_field[]){ { HQ_LINK_FIELD, hq_link_name(link) }, { 0 } });
}

/* --- the exchange ------------------------------------------------------------------------- */

void intake_on_answer(struct node *node, struct link *link, struct slice message)
{
    struct intake *intake = node->intake;
    struct applicants_message answer;

    if (applicants_read(message, WIRE_APPLICANTS, &answer) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (!links_is_to_hq(node, link) || intake->asked.request == 0 || intake->answer.size != 0 ||
        answer.range.request != intake->asked.request ||
        answer.range.until > intake->asked.until ||
        strcmp(answer.range.code, node->self->code) != 0 ||
        !roster_signed(node, "hq", intake->epoch, SEQ_MAX, answer.envelope, applicants_verify))
        return;
    mp_writer_init_heap(&intake->answer, message.size);
    mp_write_raw(&intake->answer, message);
}

/* Writing the same answer again changes nothing, so an interrupted one starts over. */
static enum status write_answer(struct node *node)
{
    struct intake *intake = node->intake;
    struct applicants_message answer;
    struct arrival arrival;
    bool declined = false;
    enum status status =
        applicants_read(mp_writer_bytes(&intake->answer), WIRE_APPLICANTS, &answer);

    while (status == OK && applicant_next(&answer.entries, &arrival.entry)) {
        const struct linked_person person = linked_person_of(node, arrival.entry.hq_id);

        uuid_format(arrival.entry.hq_id, arrival.hq_id);
        (void)snprintf(arrival.version, sizeof arrival.version, "%llu",
                       (unsigned long long)arrival.entry.version);
        arrival.active = person.status == MEMBER_ACTIVE;
        if (!person.erased)
            status = take(node, &arrival, &declined);
    }
    if (status != OK)
        return status;
    if (!declined)
        intake->since = answer.range.until;
    intake->at_ms = turn_now(node) +
                    (!declined && intake->since < intake->asked.until ? 0 : ASK_SPACING_MS);
    intake->asked.request = 0;
    mp_writer_done(&intake->answer);
    intake->answer = (struct mp_writer){ .size = 0 };
    return OK;
}

/* A restarted HQ has forgotten the last request, which it needs in order to name a home. */
static bool is_new_link(const struct node *node, const struct link *link)
{
    return link->since_ms != node->intake->link_ms;
}

int64_t intake_next_ms(const struct node *node)
{
    const struct link *link = links_to_hq(node);

    if (link == NULL || node->intake->answer.size != 0)
        return INT64_MAX;
    if (is_new_link(node, link))
        return 0;
    return node->intake->asked.request != 0 || !intake_is_current(node) ? node->intake->at_ms
                                                                        : INT64_MAX;
}

/* A request is repeated unchanged, because its answer may just be slow. */
static enum status ask(struct node *node)
{
    const struct link *link = links_to_hq(node);
    struct intake *intake = node->intake;
    struct mp_writer *writer;
    const char *error;
    const char *remedy;

    if (signing_ready(node, &error, &remedy) != OK ||
        turn_check(node, batch_seal(node)) != OK || feeds_own_mark(node)->epoch == 0)
        return REFUSED;
    if (intake->asked.request == 0 || is_new_link(node, link)) {
        intake->asked = (struct applicants_range){ .epoch = intake->epoch,
                                                   .since = intake->since,
                                                   .until = hq_mark(node)->seq,
                                                   .own_epoch = feeds_own_mark(node)->epoch,
                                                   .own_seq = feeds_own_mark(node)->seq };
        memcpy(intake->asked.federation, node->self->federation, HASH_SIZE);
        memcpy(intake->asked.code, node->self->code, CODE_SIZE);
        randombytes_buf(&intake->asked.request, sizeof intake->asked.request);
        intake->asked.request |= 1;
        intake->link_ms = link->since_ms;
        intake->pause_ms = WANT_TIMEOUT_MS;
    } else if (intake->pause_ms < PAUSE_MS_MAX) {
        intake->pause_ms += WANT_TIMEOUT_MS;
    }
    intake->at_ms = turn_now(node) + intake->pause_ms;
    writer = turn_writer(node);
    applicants_write(writer, WIRE_APPLICANTS_REQUEST, &intake->asked, 0, SLICE_NONE,
                     &node->self->identity.sign);
    if (writer->status == OK)
        turn_send(node, link->handle, mp_writer_bytes(writer));
    return writer->status;
}

enum status intake_turn(struct node *node)
{
    struct intake *intake = node->intake;
    enum status status = OK;

    if (intake->epoch != hq_mark(node)->epoch || node->linked->ask_again) {
        intake_done(intake);
        intake->epoch = hq_mark(node)->epoch;
        node->linked->ask_again = false;
    }
    if (intake->answer.size != 0)
        status = write_answer(node);
    return status == OK && turn_now(node) >= intake_next_ms(node) ? ask(node) : status;
}
