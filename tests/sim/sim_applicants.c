/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applicants.c - Check applicants after each turn, in each message and on count dates. */
#include "tests/sim/sim_applicants.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/days/ledger.h"
#include "daemon/days/rolls.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/sync/compress.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_residents.h"

#define STATES_MAX 512

struct sim_applicant applicants[SIM_APPLICANTS_MAX];

/* Whom a chapter's feed bills at one of its heads. */
struct state {
    uint64_t epoch, seq;
    unsigned billed;
    uint32_t active[HQ_LINK_COUNT];
    unsigned own; /* the people who are the chapter's own members, and not linked */
};

static struct {
    struct chapter {
        struct feed_mark mark[TIERS_PUBLISHED]; /* at which it was last read */
        struct state states[STATES_MAX];
        size_t state_count;
        unsigned voters[SIM_DAYS]; /* the people who have been on its roll */
        unsigned homes;            /* the people whose home it was when it last could sign */
        unsigned settled;          /* the people whom it had when it last could sign */
    } nodes[SIM_APPLICATION_NODES_MAX];
    unsigned ever_revoked;
    unsigned rolled_back; /* the nodes that have yet to learn that they are old copies */
    int last_home[SIM_APPLICANTS_MAX];
} seen;

void sim_applicants_forget(void)
{
    memset(applicants, 0, sizeof applicants);
    memset(&seen, 0, sizeof seen);
}

static bool has_several(unsigned set)
{
    return (set & (set - 1)) != 0;
}

bool sim_knows_erasure(int index, int origin, const uint8_t id[ID_SIZE])
{
    struct node *node = world.nodes[index].node;
    const uint32_t feed = feeds_find(node, world.nodes[origin].code);
    struct slice value;
    const bool knows = feed != NO_PEER && erased_record(node, feed, id, &value) == OK;

    store_abort(&node->turn->txn);
    return knows;
}

/* --- private fields ----------------------------------------------------------------------- */

/* A dissolved chapter's code stands for its receiver. */
unsigned sim_applicant_told(size_t k)
{
    unsigned told = 1 | applicants[k].named | applicants[k].entered;

    for (int round = 0; round < world.plan.nodes; round++)
        for (int i = 1; i < world.plan.nodes; i++)
            told |= told >> i & 1 ? residents.receivers[i] : 0;
    return told;
}

static struct slice trait_of(size_t k, bool email, char out[SIM_APPLICANT_TEXT_SIZE])
{
    if (email)
        (void)snprintf(out, SIM_APPLICANT_TEXT_SIZE, SIM_APPLICANT_EMAIL, SIM_EMAILS + k);
    else
        (void)snprintf(out, SIM_APPLICANT_TEXT_SIZE, SIM_APPLICANT_NAME, k);
    return slice_of_text(out);
}

static bool tells_of(struct slice bytes, size_t k, bool email)
{
    char text[SIM_APPLICANT_TEXT_SIZE];
    const struct slice trait = trait_of(k, email, text);

    return bytes.size != 0 && memmem(bytes.data, bytes.size, trait.data, trait.size) != NULL;
}

bool sim_files_have_applicant(int index, size_t k)
{
    char text[SIM_APPLICANT_TEXT_SIZE];

    return sim_files_have(index, trait_of(k, false, text)) ||
           sim_files_have(index, trait_of(k, true, text));
}

void sim_applicants_check_sent(int from, int to, struct slice message)
{
    CLEANUP(compress_buffer_done) struct compress_buffer plain = { 0 };

    if (!sim_has_applications())
        return;
    if (compress_is_frame(message) && compress_expand(message, &plain) == OK)
        message = slice_of(plain.data, plain.size);
    if (memmem(message.data, message.size, "applicant", strlen("applicant")) == NULL)
        return;
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++)
        if ((to < 0 || !(sim_applicant_told(k) >> to & 1)) &&
            (tells_of(message, k, false) || tells_of(message, k, true)))
            sim_fail("%s tells %s of applicant %zu", world.nodes[from].code,
                     to < 0 ? "all" : world.nodes[to].code, k);
}

/* --- reading a node's own feed ------------------------------------------------------------ */

static void copy_field(const struct slice values[TIERS_ALL], const char *name, char *out,
                       size_t size)
{
    const struct slice text = history_text(values, name);

    if (text.size == 0 || !slice_copy_text(text, out, size))
        out[0] = '\0';
}

static void read_member(const struct change *row, const struct slice values[TIERS_ALL],
                        struct sim_member *out)
{
    char version[24];

    out->present = true;
    memcpy(out->id, row->id, ID_SIZE);
    out->has_hq_id = history_text(values, HQ_ID_FIELD).size != 0;
    out->status = member_status_of(history_text(values, "status"));
    out->link = hq_link_of(history_text(values, HQ_LINK_FIELD));
    copy_field(values, HQ_VERSION_FIELD, version, sizeof version);
    out->version = strtoull(version, NULL, 10);
    copy_field(values, "name", out->name, sizeof out->name);
    copy_field(values, "email", out->email, sizeof out->email);
    copy_field(values, APPLIES_TO_FIELD, out->applies_to, sizeof out->applies_to);
    copy_field(values, ANSWERS_FIELD, out->answers, sizeof out->answers);
    copy_field(values, HOME_FIELD, out->home, sizeof out->home);
}

/* A chapter's own member may meet the applicant through a handover or a recovery, which is no
 * fault of the application.  The linked one of the two is followed then. */
static void take_row(int index, size_t k, const struct sim_member *member, bool was_made)
{
    struct sim_applicant *applicant = &applicants[k];
    struct sim_member *other = &applicant->at[index];

    /* R29.12: a restore has left nothing by which the chapter could know one of the two. */
    if (other->present && world.restored[index] &&
        (sim_member_is_blank(member) || sim_member_is_blank(other))) {
        if (sim_member_is_blank(other))
            *other = *member;
        return;
    }
    if (other->present && hq_link_is_linked(other->link) && hq_link_is_linked(member->link))
        sim_fail("%s has two linked members for applicant %zu", world.nodes[index].code, k);
    if (other->present && !was_made && (other->made || member->made) &&
        applicant->entered == 1u << index && !world.restored[index])
        sim_fail("%s adds applicant %zu, who is its member", world.nodes[index].code, k);
    if (other->present && applicant->entered == 0)
        sim_fail("%s has two members for applicant %zu", world.nodes[index].code, k);
    if (!other->present || hq_link_is_linked(member->link) ||
        (member->made && !hq_link_is_linked(other->link)))
        *other = *member;
}

static void read_person(int index, struct store_txn *txn, size_t k, struct state *state)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = feeds_own(world.nodes[index].node)->stored.tier[0].generation;
    struct sim_applicant *applicant = &applicants[k];
    const bool was_made = applicant->at[index].made;
    struct slice values[TIERS_ALL];
    uint8_t made[ID_SIZE];
    struct change row;

    application_member_id(applicant->id, world.nodes[index].code, made);
    applicant->at[index].present = false;
    if (generation == 0 || store_cursor_open(txn, generation, TIERS_BOTH, 0, &cursor) != OK)
        return;
    while (store_cursor_next(&cursor, &row) == OK) {
        struct sim_member member = { .made = memcmp(row.id, made, ID_SIZE) == 0 };

        if (row.type != RECORD_MEMBER || !(row.tiers & TIERS_FEDERATION) ||
            value_is_removal(row.value[TIER_FEDERATION]) ||
            store_get_values(txn, &row, values) != OK)
            continue;
        if (index == 0 ? memcmp(row.id, applicant->id, ID_SIZE) != 0
                       : !member.made && !tells_of(history_text(values, "email"), k, true) &&
                             memcmp(row.id, applicant->at[index].id, ID_SIZE) != 0)
            continue;
        read_member(&row, values, &member);
        take_row(index, k, &member, was_made);
        if (!member.made && !hq_link_is_linked(member.link))
            state->own |= 1u << k;
        else if (member.status == MEMBER_ACTIVE && member.link != HQ_LINK_EXTRA)
            state->billed |= 1u << k;
        state->active[member.link] += member.status == MEMBER_ACTIVE;
    }
}

static void trace_member(int index, size_t k, const struct sim_member *member)
{
    if (!member->present)
        sim_trace("%s lacks applicant %zu", world.nodes[index].code, k);
    else
        sim_trace("%s has applicant %zu: %s, link %d, version %llu, %s (%s; %s; %s)%s",
                  world.nodes[index].code, k, member_status_name(member->status),
                  (int)member->link, (unsigned long long)member->version, member->name,
                  member->applies_to, member->answers, member->home,
                  member->made || index == 0 ? "" : ", its own");
}

static void read_feed(int index)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const struct node *node = world.nodes[index].node;
    struct chapter *chapter = &seen.nodes[index];
    struct state state = { .epoch = feeds_own_mark(node)->epoch,
                           .seq = feeds_own_mark(node)->seq };

    if (store_begin_read(node->turn->store, &txn) != OK)
        return;
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++) {
        struct sim_applicant *applicant = &applicants[k];
        const struct sim_member *member = &applicant->at[index];
        const struct sim_member before = *member;

        if (!applicant->signed_up && applicant->entered == 0)
            continue;
        read_person(index, &txn, k, &state);
        applicant->had |= (unsigned)member->present << index;
        world.hits[FAULT_APPLY] += member->present && member->made && !before.present;
        world.hits[FAULT_MATCH] += member->present && !member->made &&
                                   hq_link_is_linked(member->link) &&
                                   before.link == HQ_LINK_NONE;
        if (member->present != before.present || member->status != before.status ||
            member->link != before.link || member->version != before.version ||
            strcmp(member->answers, before.answers) != 0 ||
            strcmp(member->home, before.home) != 0)
            trace_member(index, k, member);
    }
    ASSERT(chapter->state_count < STATES_MAX);
    chapter->states[chapter->state_count++] = state;
}

/* --- after each turn ---------------------------------------------------------------------- */

static void check_erasures(int index, size_t k)
{
    struct sim_applicant *applicant = &applicants[k];
    const struct sim_member *member = &applicant->at[index];
    unsigned *settled = &seen.nodes[index].settled;
    const bool is_new = member->present && !(*settled >> k & 1);

    *settled = (*settled & ~(1u << k)) | (unsigned)member->present << k;
    if (is_new && applicant->erasure_asked && (index == 0 || member->made) &&
        !world.restored[index] && sim_knows_erasure(index, 0, applicant->id))
        sim_fail("applicant %zu, whom HQ has erased, returns to %s", k,
                 world.nodes[index].code);
    if (!(applicant->removed >> index & 1))
        return;
    if (sim_knows_erasure(index, index, member->id)) {
        applicant->erased |= 1u << index;
        if (member->present && !world.restored[index])
            sim_fail("%s has applicant %zu, whom it has erased", world.nodes[index].code, k);
    } else if (is_new && (applicant->erased >> index & 1) && !world.restored[index] &&
               hq_link_is_linked(member->link)) {
        sim_fail("%s adds applicant %zu, whom it has erased", world.nodes[index].code, k);
    }
}

static void note_decision(int index, struct sim_applicant *applicant)
{
    const struct sim_member *record = &applicant->at[0];
    const enum member_status status = record->present ? record->status : MEMBER_NONE;
    const struct feed_mark *held = &world.nodes[index].seen[0].mark[TIER_FEDERATION];
    struct sim_decision *decision = &applicant->decision;

    if (index == 0 && !world.restored[0] && (status != decision->status || decision->seq == 0))
        *decision = (struct sim_decision){ .status = status, .seq = held->seq };
    if (index != 0 && decision->seq != 0 && held->epoch == 1 && held->seq >= decision->seq)
        decision->witnesses |= 1u << index;
    if (decision->status == MEMBER_NONE && held->epoch == 1 && held->horizon >= decision->seq)
        decision->witnesses &= ~(1u << index); /* it has dropped the tombstone */
}

/* R29.8: a restored HQ cannot wait for a chapter whose approval it has lost altogether. */
static void note_forgotten(struct sim_applicant *applicant)
{
    struct node *hq = world.nodes[0].node;
    const int home = sim_node_of(applicant->at[0].home);

    for (int i = 1; i < world.plan.nodes && home > 0; i++) {
        const struct sim_member *member = &applicant->at[i];
        const uint32_t feed = feeds_find(hq, world.nodes[i].code);
        struct member_facts facts = { .status = MEMBER_NONE };
        struct change row;

        if (i == home || !member->present || !hq_link_is_linked(member->link))
            continue;
        if (feed != NO_PEER && typed_records_get(hq, feed, RECORD_MEMBER, member->id, &row) &&
            (member->made || mp_map_get(row.value[TIER_HQ], HQ_ID_FIELD).size != 0))
            member_facts_of(row.value[TIER_FEDERATION], &facts);
        if (member->link == HQ_LINK_HOME && facts.hq_link != HQ_LINK_HOME &&
            !(facts.hq_link == HQ_LINK_EXTRA && facts.status == MEMBER_ACTIVE))
            applicant->forgotten |= 1u << i;
    }
    store_abort(&hq->turn->txn);
}

/* A chapter recovers to the state that HQ holds.  If HQ was restored too, that can be from
 * before the chapter gave up being the home. */
static void note_home(int index, size_t k)
{
    const struct sim_member *member = &applicants[k].at[index];
    const bool is_home = member->present && member->link == HQ_LINK_HOME;
    unsigned *homes = &seen.nodes[index].homes;

    if (is_home && !(*homes >> k & 1) && world.nodes[index].was_recovering && world.restored[0])
        applicants[k].forgotten |= 1u << index;
    *homes = (*homes & ~(1u << k)) | (unsigned)is_home << k;
}

static void check_one_home(size_t k)
{
    unsigned homes = 0;

    for (int i = 1; i < world.plan.nodes; i++) {
        const struct node *node = world.nodes[i].node;

        if (node != NULL && !node->signing->recovering &&
            !((seen.ever_revoked | seen.rolled_back | applicants[k].forgotten) >> i & 1) &&
            applicants[k].at[i].present && applicants[k].at[i].link == HQ_LINK_HOME)
            homes |= 1u << i;
    }
    if (has_several(homes))
        sim_fail("applicant %zu has two homes", k);
    if (homes != 0) {
        world.hits[FAULT_REHOME] +=
            seen.last_home[k] != 0 && seen.last_home[k] != __builtin_ctz(homes);
        seen.last_home[k] = __builtin_ctz(homes);
    }
}

static const struct state *state_at(int index, const struct tally *tally)
{
    const struct chapter *chapter = &seen.nodes[index];
    const struct state *found = NULL;

    for (const struct state *state = chapter->states;
         state < chapter->states + chapter->state_count; state++)
        if (state->epoch == tally->epoch && state->seq <= tally->seq &&
            (found == NULL || state->seq >= found->seq))
            found = state;
    return found;
}

/* An erasure or a restore takes names off a roll, so it is read whenever the feed changes.
 * After a restore, a node may have a roll that its tally does not name. */
static void read_roll(int index, int day)
{
    static struct roll_block block;
    static struct roll_line line;
    struct node *node = world.nodes[index].node;
    struct ledger_entry entry;
    const struct state *state;

    if (ledger_get(node, sim_dates[day], world.nodes[index].code, LEDGER_FIRST, &entry) != OK ||
        (state = state_at(index, &entry.record.tally)) == NULL ||
        rolls_prove(node, &entry.record.tally, NULL, &line) != OK ||
        rolls_get_block(node, sim_dates[day], 0, &block) != OK)
        return;
    for (size_t i = 0; i < block.count; i++)
        for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++)
            if ((applicants[k].had >> index & 1) && (index == 0 || !(state->own >> k & 1)) &&
                roll_place_kind(&block.places[i]) != KIND_NONE &&
                memcmp(block.places[i].id, applicants[k].at[index].id, ID_SIZE) == 0)
                seen.nodes[index].voters[day] |= 1u << k;
}

void sim_applicants_check(int index)
{
    struct node *node = world.nodes[index].node;
    const struct feed_mark *marks = feeds_own(node)->replica.feed.tier;
    struct chapter *chapter;

    if (!sim_has_applications() || index == world.plan.nodes)
        return;
    chapter = &seen.nodes[index];
    for (int i = 1; i < world.plan.nodes && index == 0; i++)
        seen.ever_revoked |= (unsigned)sim_is_shut_out(i) << i;
    if (node->signing->recovering)
        seen.rolled_back &= ~(1u << index);
    else if (world.tainted[index] && marks[0].seq < chapter->mark[0].seq)
        seen.rolled_back |= 1u << index;
    if (memcmp(chapter->mark[0].hash, marks[0].hash, HASH_SIZE) != 0 ||
        memcmp(chapter->mark[1].hash, marks[1].hash, HASH_SIZE) != 0) {
        memcpy(chapter->mark, marks, sizeof chapter->mark);
        read_feed(index);
        for (size_t k = 0; k < SIM_APPLICANTS_MAX && !node->signing->recovering; k++)
            check_erasures(index, k);
        for (int day = 0; day < SIM_DAYS; day++)
            read_roll(index, day);
        store_abort(&node->turn->txn);
    }
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++) {
        if (!applicants[k].signed_up)
            continue;
        note_decision(index, &applicants[k]);
        if (index == 0 && world.restored[0] && !node->signing->recovering)
            note_forgotten(&applicants[k]);
        if (!node->signing->recovering && !(seen.rolled_back >> index & 1))
            note_home(index, k);
        check_one_home(k);
    }
}

/* --- count dates -------------------------------------------------------------------------- */

static void check_breakdown(const struct tally_record *record, const struct state *state)
{
    static struct breakdown breakdown;

    (void)tally_breakdown(record, &breakdown);
    for (enum hq_link link = HQ_LINK_HOME; link <= HQ_LINK_EXTRA; link++) {
        uint64_t count = 0;

        for (size_t i = 0; i < breakdown.count; i++)
            count += breakdown_line_count(&breakdown.lines[i], link);
        if (count != state->active[link])
            sim_fail(
                "the breakdown of %s has %llu members with the link %s, and its feed had %u",
                record->tally.code, (unsigned long long)count, hq_link_name(link),
                state->active[link]);
    }
}

/* Go by the tallies that count at HQ, which may be HQ's own counts of absent chapters. */
static void check_bills(int32_t date)
{
    static struct ledger_day held;
    struct node *hq = world.nodes[0].node;
    unsigned billed = 0;

    if (ledger_get_day(hq, date, &held) != OK || !held.opened)
        return;
    for (size_t i = 0; i < held.day.result.count; i++) {
        const int index = sim_node_of(held.day.tallies[i].code);
        const struct state *state;
        struct ledger_entry entry;
        enum ledger_slot slot;

        if (index <= 0 || ledger_get_counting(hq, &held.day, i, &entry, &slot) != OK ||
            (state = state_at(index, &entry.record.tally)) == NULL)
            continue;
        check_breakdown(&entry.record, state);
        /* A restore has lost HQ's first count of an absent chapter, so it has counted again. */
        if (ledger_is_hqs(slot) && world.restored[0] && entry.record.tally.at > held.opened_s)
            continue;
        sim_trace("%s counted the applicants %x at %llu:%llu", world.nodes[index].code,
                  state->billed, (unsigned long long)state->epoch,
                  (unsigned long long)state->seq);
        for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++) {
            if (!(state->billed >> k & 1) || (applicants[k].forgotten >> index & 1))
                continue;
            if (billed >> k & 1)
                sim_fail("applicant %zu is billed twice", k);
            billed |= 1u << k;
        }
    }
}

void sim_applicants_check_days(void)
{
    for (int day = 0; day < SIM_DAYS; day++) {
        unsigned voters = 0;

        check_bills(sim_dates[day]);
        for (int i = 0; i < world.plan.nodes; i++) {
            if (voters & seen.nodes[i].voters[day])
                sim_fail("applicant %d has two votes",
                         __builtin_ctz(voters & seen.nodes[i].voters[day]));
            voters |= seen.nodes[i].voters[day];
        }
    }
    store_abort(&world.nodes[0].node->turn->txn);
}
