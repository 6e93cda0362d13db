/* SPDX-License-Identifier: MPL-2.0 */
/* intake.c - Ask HQ, and turn each entry of its answer into HQ's layer of a member. */
#include "daemon/applications/intake.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/hq_merges.h"
#include "daemon/applications/link_write.h"
#include "daemon/applications/matching.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/trail.h"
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

#include <sodium.h>
#include <stdio.h>

#define ASK_SPACING_MS 500
#define NEXT_PART_MS 5000
#define PAUSE_MS_MAX 60000

/* An entry, taken apart. */
struct arrival {
    struct applicant entry;
    struct link_state state; /* not known if HQ runs a version without layers */
    bool has_layer;
    bool has_key;
    uint8_t key[ID_SIZE];
};

void intake_done(struct intake *intake)
{
    mp_writer_done(&intake->answer);
    id_table_done(&intake->unmatched);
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

bool intake_expects(const struct node *node, uint64_t seq)
{
    return node->intake->since < seq && links_to_hq(node) != NULL &&
           node->intake->pause_ms <= WANT_TIMEOUT_MS;
}

bool intake_is_in_list(const struct node *node)
{
    return node->intake->asked.request != 0 ||
           node->intake->since + 1 < node->intake->asked.until;
}

/* --- one entry ---------------------------------------------------------------------------- */

static struct arrival arrival_of(struct applicant entry)
{
    struct arrival arrival = { .entry = entry,
                               .state = link_state_of(entry.fields),
                               .has_layer = mp_map_get(entry.fields, "kind").size != 0 };

    arrival.has_key = uuid_parse(mp_map_text(entry.fields, APPLICANT_KEY_FIELD), arrival.key);
    return arrival;
}

static struct link_state state_after(const struct node *node, const struct arrival *arrival,
                                     const struct linked_member *member)
{
    struct link_state state = member->state;

    state.dropped = arrival->state.dropped;
    state.rank = arrival->state.rank;
    /* R29.13: an upgrade by itself changes no member. */
    state.held = (!state.known || state.held) && member->status != MEMBER_NONE &&
                 member->status != MEMBER_LEFT &&
                 arrival->state.applied_s <= node->self->upgraded_s;
    if (state.applied_s < arrival->state.applied_s)
        state.applied_s = arrival->state.applied_s;
    return state;
}

/* Like the gate, compare the name only if there is no address. */
static bool was_erased_before(struct node *node, const struct arrival *arrival)
{
    const struct slice email = mp_map_text(arrival->entry.fields, "email");
    const struct slice name = mp_map_text(arrival->entry.fields, "name");

    return email.size != 0
               ? erased_was_before(node, ERASED_EMAIL, email, arrival->state.applied_s)
               : erased_was_before(node, ERASED_NAME, name, arrival->state.applied_s);
}

/* `member` has the status NONE if it is new, and the link NONE if it gets its link now. */
static enum status write_entry_to(struct node *node, const struct arrival *arrival,
                                  const struct linked_member *member, enum hq_link link)
{
    CLEANUP(mp_writer_done) struct mp_writer shared = { 0 };
    const struct applicant *entry = &arrival->entry;
    const struct link_state state = state_after(node, arrival, member);
    char state_text[LINK_STATE_SIZE];
    char hq_id[UUID_TEXT_SIZE];
    char version[24];

    mp_writer_init_heap(&shared, APPLICANT_SIZE_MAX);
    if (arrival->has_layer)
        applicant_copy_fields(&shared, entry->fields);
    if (shared.status != OK)
        return shared.status;
    const struct write_op op = { .source = FROM_HQ,
                                 .again = entry->rejoined || was_erased_before(node, arrival),
                                 .applied_s = arrival->state.applied_s,
                                 .hq_layer = mp_writer_bytes(&shared) };

    if (state.held && !hq_link_is_linked(member->link))
        link = HQ_LINK_ENDED; /* the member still counts here */
    uuid_format(entry->hq_id, hq_id);
    (void)snprintf(version, sizeof version, "%llu", (unsigned long long)entry->version);
    const enum status status = link_write(
        node, member->id, op,
        (struct link_field[]){ { LINK_STATE_FIELD, link_state_format(state, state_text) },
                               { HQ_ID_FIELD, hq_id },
                               { HQ_LINK_FIELD, hq_link_name(link) },
                               { HQ_VERSION_FIELD, arrival->has_key ? "" : version },
                               { "status", member->status == MEMBER_NONE ? "pending" : NULL },
                               { 0 } });

    return status == OK && arrival->has_layer
               ? hq_merges_note_layer(node, member->id, entry->hq_id)
               : status;
}

/* R29.3: find the first derived id that is not used up.  Return NOT_FOUND if the chapter has
 * erased the person since the application. */
static enum status choose_id(struct node *node, const struct arrival *arrival,
                             uint8_t id[ID_SIZE])
{
    memcpy(id, arrival->entry.hq_id, ID_SIZE);
    for (;;) {
        enum erased_how erased = ERASED_NOT;
        struct change member;

        application_member_id(id, node->self->code, id);
        struct trail_stop stop = trail_here(node, id);
        const enum status status = erased_find(node, ERASED_ID, slice_of(id, ID_SIZE), &erased);

        if (status != OK)
            return status;
        if (erased != ERASED_NOT && !erased_was_before(node, ERASED_ID, slice_of(id, ID_SIZE),
                                                       arrival->state.applied_s))
            return NOT_FOUND;
        if (erased == ERASED_NOT && trail_follow(node, RECORD_DEPARTURE, &stop, &stop) != OK &&
            !(typed_records_get(node, node->feeds->own, RECORD_MEMBER, id, &member) &&
              mp_map_get(member.value[TIER_HQ], HQ_ID_FIELD).size != 0))
            return OK;
    }
}

/* Link the member with this id, or add them.  Return NOT_FOUND if the gate refuses to add
 * them. */
static enum status link_member(struct node *node, const struct arrival *arrival,
                               const uint8_t id[ID_SIZE])
{
    struct linked_member member = { .link = HQ_LINK_NONE };
    struct slice values[TIERS_ALL];

    memcpy(member.id, id, ID_SIZE);
    if (typed_records_get_member(node, id, values))
        member.status = member_status_of(history_text(values, "status"));
    const enum status status = write_entry_to(node, arrival, &member, HQ_LINK_EXTRA);

    if (status != OK || !typed_records_get_member(node, id, values))
        return status == OK ? NOT_FOUND : status;
    /* The member may be removed before the index has read the row. */
    return hq_links_add(node, node->feeds->own, id, arrival->entry.hq_id);
}

/* Link the member who has the person's name and address, or add an applicant. */
static enum status take_unlinked(struct node *node, const struct arrival *arrival)
{
    const struct slice values[TIERS_ALL] = { arrival->entry.fields };
    struct member_search search;
    enum status status = NOT_FOUND;
    uint8_t key[ID_SIZE];
    uint8_t id[ID_SIZE];

    memcpy(key, arrival->key, ID_SIZE);
    if (!arrival->has_key) {
        member_index_search(node, BY_PERSON, arrival->entry.fields, &search);
        if ((status = matching_find(&search, true, id)) == NOT_FOUND)
            status = choose_id(node, arrival, id);
        if (status == OK)
            status = link_member(node, arrival, id);
    }
    /* The chapter may enter the person later, even one whom it has erased. */
    if (status == NOT_FOUND && (arrival->has_key || member_index_key(BY_HASH, values, key))) {
        member_index_search_hash(node, key, &search);
        if ((status = matching_find(&search, false, id)) == OK)
            status = link_member(node, arrival, id);
        else if (status == NOT_FOUND &&
                 id_table_next(&node->intake->unmatched, key, NULL) == NULL)
            status = id_table_add(&node->intake->unmatched, key, key);
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status add_applicant(struct node *node, struct applicant entry)
{
    const struct arrival arrival = arrival_of(entry);

    return arrival.has_layer && !arrival.state.dropped &&
                   link_facts_person(node, entry.hq_id).status == MEMBER_ACTIVE
               ? take_unlinked(node, &arrival)
               : OK;
}

/* Set `*out_declined` if this chapter should be the home, but HQ has not seen the member's
 * present state.  An HQ without shares bills by that label (R29.8). */
static enum status take(struct node *node, const struct arrival *arrival, bool *out_declined)
{
    const struct applicant *entry = &arrival->entry;
    const struct linked_person person = link_facts_person(node, entry->hq_id);
    struct linked_member member;

    if (person.erased)
        return OK;
    if (arrival->has_key)
        return take_unlinked(node, arrival);
    if (!hq_links_find(node, node->feeds->own, entry->hq_id, &member)) {
        if (!arrival->has_layer || person.status != MEMBER_ACTIVE ||
            hq_merges_will_return(node, entry->hq_id))
            return OK;
        const enum status status = hq_merges_follow(node, entry->hq_id);

        if (status != OK)
            return status;
        if (!hq_links_find(node, node->feeds->own, entry->hq_id, &member))
            return take_unlinked(node, arrival);
    }
    /* A restore loses a count that is not signed yet, and the chapter then counts again. */
    const bool owes_tally = node->day_start->last < calendar_of(node)->newest;
    const bool is_home =
        entry->home && (member.link == HQ_LINK_HOME ||
                        (member.status == MEMBER_ACTIVE &&
                         member.seq <= node->intake->asked.own_seq && !owes_tally));
    const enum hq_link link = is_home ? HQ_LINK_HOME : HQ_LINK_EXTRA;

    *out_declined |= entry->home && !is_home;
    if (entry->version != 0 && entry->version >= member.version)
        return write_entry_to(node, arrival, &member, link);
    return link == member.link || member.link == HQ_LINK_ENDED
               ? OK
               : LINK_UPDATE(node, member.id, { HQ_LINK_FIELD, hq_link_name(link) });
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

/* Index a slice of the members if the answer names a person who has no linked member yet. */
static enum status prepare_index(struct node *node, struct applicants_message answer)
{
    struct linked_member member;
    struct applicant entry;
    unsigned kinds = 0;

    while (applicant_next(&answer.entries, &entry)) {
        const struct arrival arrival = arrival_of(entry);

        if (arrival.has_key)
            kinds |= MEMBER_KEY(BY_HASH);
        else if (!hq_links_find(node, node->feeds->own, entry.hq_id, &member))
            kinds |= MATCHING_KEYS;
    }
    return member_index_prepare(node, kinds);
}

/* Writing the same answer again changes nothing, so an interrupted one starts over. */
static enum status write_answer(struct node *node)
{
    struct intake *intake = node->intake;
    struct applicants_message answer;
    struct applicant entry;
    bool declined = false;
    enum status status =
        applicants_read(mp_writer_bytes(&intake->answer), WIRE_APPLICANTS, &answer);

    const bool is_long = status == OK && answer.entries.count >= APPLICANTS_MAX / 4;

    if (status == OK)
        status = hq_merges_revert(node);
    if (status == OK)
        status = prepare_index(node, answer);
    if (status == OK)
        status = hq_merges_release(node, &(struct hq_merges_answer){ &answer, add_applicant });
    while (status == OK && applicant_next(&answer.entries, &entry)) {
        const struct arrival arrival = arrival_of(entry);

        status = take(node, &arrival, &declined);
    }
    if (status != OK)
        return status;
    if (declined && !intake->repeats) {
        intake->repeats = true;
        intake->repeat_since = intake->since;
    }
    intake->since = answer.range.until;

    const bool goes_on = intake->since + 1 < intake->asked.until;

    /* Go back only at the end, or HQ would read the same rows for each part of a long list. */
    if (!goes_on && intake->repeats) {
        intake->repeats = false;
        intake->since = intake->repeat_since;
    }
    intake->at_ms = turn_now(node) + (goes_on ? 0 : ASK_SPACING_MS);
    intake->busy_until_ms = goes_on || is_long ? turn_now(node) + NEXT_PART_MS : 0;
    intake->asked.request = 0;
    mp_writer_done(&intake->answer);
    intake->answer = (struct mp_writer){ .size = 0 };
    return OK;
}

/* A restarted HQ has forgotten the last request. */
static bool is_new_link(const struct node *node, const struct link *link)
{
    return link->since_ms != node->intake->link_ms;
}

int64_t intake_next_ms(const struct node *node)
{
    const struct link *link = links_to_hq(node);

    if (link == NULL || node->intake->answer.size != 0)
        return INT64_MAX;
    if (is_new_link(node, link) || node->linked->ask_again)
        return 0;
    /* One request covers all that is being fetched. */
    if (node->feeds->list[feeds_find(node, "hq")]->replica.pull[TIER_FEDERATION].active)
        return INT64_MAX;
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
        node->linked->ask_again = node->linked->may_be_home = node->linked->lacks_room = false;
    }
    if (intake->answer.size != 0)
        status = write_answer(node);
    return status == OK && turn_now(node) >= intake_next_ms(node) ? ask(node) : status;
}
