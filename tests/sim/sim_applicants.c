/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applicants.c - Check applicants after each turn, in each message and on count dates. */
#include "tests/sim/sim_applicants.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/days/ledger.h"
#include "daemon/days/rolls.h"
#include "daemon/days/shares.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/today.h"
#include "daemon/sync/compress.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_residents.h"

#define STATES_MAX 512
#define DERIVED_IDS 4 /* a chapter needs another one after an erasure or a merge */

struct sim_applicant applicants[SIM_APPLICANTS_MAX];
const char *const sim_applicant_classes[SIM_APPLICANTS_MAX + 1] = { "p0", "p1", "p2", "p3",
                                                                    "p4", "p5", "p6", "p7",
                                                                    "p8", "p9", "" };

/* What a node's feed has at one of its heads. */
struct state {
    uint8_t head[HASH_SIZE];
    uint64_t epoch, seq;
    unsigned changes[SIM_APPLICANTS_MAX]; /* seen.changes, or 0 if HQ lacked one */
    uint32_t active[HQ_LINK_COUNT];
    unsigned own; /* the people who are the chapter's own members, and not linked */
};

static struct {
    struct chapter {
        struct feed_mark mark[TIERS_PUBLISHED]; /* at which it was last read */
        struct state states[STATES_MAX];
        size_t state_count;
        uint64_t changed_seq[SIM_APPLICANTS_MAX]; /* of its last part in `changes` */
        unsigned voters[SIM_DAYS];                /* the people who have been on its roll */
        unsigned settled; /* the people whom it had when it last could sign */
    } nodes[SIM_APPLICATION_NODES_MAX];
    unsigned dissolved;
    unsigned
        changes[SIM_APPLICANTS_MAX]; /* how often a node has changed what decides the bill */
} seen;

void sim_applicants_forget(void)
{
    memset(applicants, 0, sizeof applicants);
    memset(&seen, 0, sizeof seen);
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

    /* sim_impostor.c checks that the thief hears only from chapters that it still deceives. */
    if (!sim_has_applications() || (to >= 0 && world.nodes[to].impostor))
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

/* Return a value of the chapter's layer (R29.4). */
static struct slice own_text(const struct slice values[TIERS_ALL], const char *name)
{
    char hidden[FIELD_NAME_MAX + 1];

    (void)snprintf(hidden, sizeof hidden, "chapterd:own:%s", name);
    return history_text(values,
                        history_field(values, slice_of_text(hidden)).size != 0 ? hidden : name);
}

static void read_member(const struct change *row, const struct slice values[TIERS_ALL],
                        struct sim_member *out)
{
    out->present = true;
    memcpy(out->id, row->id, ID_SIZE);
    out->listed = own_text(values, "name").size != 0;
    out->has_hq_id = history_text(values, HQ_ID_FIELD).size != 0;
    out->has_term = own_text(values, "expires").size != 0;
    out->unsubscribed = slice_is_text(history_text(values, "mail"), "no");
    out->status = member_status_of(history_text(values, "status"));
    out->answer = member_status_of(own_text(values, "status"));
    out->answered_s = application_number(history_text(values, ANSWERED_FIELD));
    out->link = hq_link_of(history_text(values, HQ_LINK_FIELD));
    out->version = application_number(history_text(values, HQ_VERSION_FIELD));
    copy_field(values, "name", out->name, sizeof out->name);
    copy_field(values, "email", out->email, sizeof out->email);
    copy_field(values, APPLIES_TO_FIELD, out->applies_to, sizeof out->applies_to);
    copy_field(values, APPLIED_FIELD, out->applied, sizeof out->applied);
    copy_field(values, ANSWERS_FIELD, out->answers, sizeof out->answers);
    copy_field(values, HOME_FIELD, out->home, sizeof out->home);
}

/* When two rows are combined, the answer with the higher rank stays. */
static int rank_of(enum member_status answer)
{
    static const int ranks[MEMBER_STATUS_COUNT] = { [MEMBER_PENDING] = 1,
                                                    [MEMBER_LEFT] = 2,
                                                    [MEMBER_LAPSED] = 3,
                                                    [MEMBER_ACTIVE] = 3,
                                                    [MEMBER_SUSPENDED] = 4 };

    return ranks[answer];
}

static int closeness(const struct sim_member *member)
{
    return 4 * member->has_hq_id + 2 * hq_link_is_linked(member->link) +
           !sim_member_is_blank(member);
}

/* Of several rows, follow the one that is tied most closely to HQ's record. */
static void take_row(int index, size_t k, const struct sim_member *member)
{
    struct sim_applicant *applicant = &applicants[k];
    struct sim_member *other = &applicant->at[index];
    struct sim_rows *rows = &applicant->rows[index];

    if (other->present && applicant->entered == 0 && seen.dissolved == 0 &&
        !world.restored[index])
        sim_fail("%s has two members for applicant %zu", world.nodes[index].code, k);
    if (!other->present || closeness(member) > closeness(other))
        *other = *member;
    rows->count++;
    rows->with_hq_id += member->has_hq_id;
    rows->has_term |= member->has_term;
    rows->unsubscribed |= member->unsubscribed;
    if (rank_of(member->answer) > rank_of(rows->answer))
        rows->answer = member->answer;
    if (!member->has_hq_id)
        rows->unlinked = *member;
}

static bool is_made(int index, size_t k, const uint8_t id[ID_SIZE])
{
    uint8_t made[ID_SIZE];

    memcpy(made, applicants[k].id, ID_SIZE);
    for (int i = 0; i < DERIVED_IDS; i++) {
        application_member_id(made, world.nodes[index].code, made);
        if (memcmp(made, id, ID_SIZE) == 0)
            return true;
    }
    return false;
}

bool sim_applicant_is_erased(const uint8_t member[ID_SIZE])
{
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++)
        for (int i = 1; i < world.plan.nodes && applicants[k].erasure_asked; i++)
            if (is_made(i, k, member))
                return true;
    return false;
}

static bool is_row_of(int index, size_t k, const uint8_t id[ID_SIZE],
                      const struct slice values[TIERS_ALL])
{
    uint8_t other[ID_SIZE];

    sim_applicant_id(k, index, other);
    if (index == 0 || memcmp(id, other, ID_SIZE) == 0)
        return memcmp(id, other, ID_SIZE) == 0;
    if (uuid_parse(history_text(values, HQ_ID_FIELD), other))
        return memcmp(other, applicants[k].id, ID_SIZE) == 0;
    return tells_of(history_text(values, "email"), k, true) ||
           memcmp(id, applicants[k].at[index].id, ID_SIZE) == 0 || is_made(index, k, id);
}

static void read_person(int index, struct store_txn *txn, size_t k, struct state *state)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = feeds_own(world.nodes[index].node)->stored.tier[0].generation;
    struct slice values[TIERS_ALL];
    struct change row;

    memset(state->active, 0, sizeof state->active);
    applicants[k].at[index].present = false;
    applicants[k].rows[index] = (struct sim_rows){ .count = 0 };
    if (generation == 0 || store_cursor_open(txn, generation, TIERS_BOTH, 0, &cursor) != OK)
        return;
    while (store_cursor_next(&cursor, &row) == OK) {
        if (row.type != RECORD_MEMBER || !(row.tiers & TIERS_FEDERATION) ||
            value_is_removal(row.value[TIER_FEDERATION]) ||
            store_get_values(txn, &row, values) != OK)
            continue;
        /* Count everybody, because a row without tier hq may not say whose it is. */
        state->active[hq_link_of(history_text(values, HQ_LINK_FIELD))] +=
            member_status_of(history_text(values, "status")) == MEMBER_ACTIVE;
        if (!is_row_of(index, k, row.id, values))
            continue;
        struct sim_member member = { .made = is_made(index, k, row.id) };

        read_member(&row, values, &member);
        take_row(index, k, &member);
        if ((member.listed || !member.made) && !hq_link_is_linked(member.link))
            state->own |= 1u << k;
    }
}

/* In a merger, a member who is active without an end date does not get one that has passed. */
static bool loses_term(int index, const struct sim_rows *rows, bool had_term)
{
    return had_term && !rows->has_term &&
           !(seen.dissolved != 0 && rows->answer == MEMBER_ACTIVE &&
             today_begun(world.nodes[index].node) >= sim_dates[0]);
}

/* Only the secretary, a dissolution or HQ's erasure changes what a chapter has entered. */
static void check_own_facts(int index, size_t k, const struct sim_rows *before)
{
    struct sim_applicant *applicant = &applicants[k];
    const struct sim_rows *rows = &applicant->rows[index];
    const struct sim_member *offered = &applicant->offered;
    const int rise = rank_of(rows->answer) - rank_of(before->answer);
    unsigned *asked = applicant->asked[index];

    if (index == applicant->receiver && rank_of(rows->answer) >= rank_of(offered->answer) &&
        !loses_term(index, rows, offered->has_term) &&
        rows->unsubscribed >= offered->unsubscribed)
        applicant->receiver = 0;
    if (index == 0 || world.restored[index] || (seen.dissolved >> index & 1) ||
        applicant->erasure_asked ||
        ((applicant->removed >> index & 1) && rows->count != before->count))
        return;
    if (loses_term(index, rows, before->has_term) || rows->unsubscribed < before->unsubscribed)
        sim_fail("%s loses the end date or the unsubscription of applicant %zu",
                 world.nodes[index].code, k);
    if (rows->answer == before->answer || (rise > 0 && rows->answer == MEMBER_PENDING) ||
        (rise >= 0 && seen.dissolved != 0) ||
        (rise == 0 && (rows->has_term || before->count > 1)))
        return;
    if (asked[rows->answer] != 0)
        asked[rows->answer]--;
    else if (rows->answer == MEMBER_LAPSED && rows->has_term && asked[MEMBER_ACTIVE] != 0)
        asked[MEMBER_ACTIVE]--;
    else if (rows->count < 2) /* otherwise an answer may have uncovered that of the other row */
        sim_fail("the answer of %s to applicant %zu changes by itself", world.nodes[index].code,
                 k);
}

static void trace_member(int index, size_t k, const struct sim_member *member)
{
    if (!member->present)
        sim_trace("%s lacks applicant %zu", world.nodes[index].code, k);
    else
        sim_trace("%s has applicant %zu in %u rows: %s, answer %s, link %d, version %llu, %s "
                  "(%s; %s; %s)%s",
                  world.nodes[index].code, k, applicants[k].rows[index].count,
                  member_status_name(member->status), member_status_name(member->answer),
                  (int)member->link, (unsigned long long)member->version, member->name,
                  member->applies_to, member->answers, member->home,
                  !member->listed || index == 0 ? "" : ", its own");
}

/* HQ bills by its copies, which lag while a chapter is cut off. */
static bool hq_has_heard(size_t k)
{
    for (int i = 1; i < world.plan.nodes; i++)
        if (sim_held_by_others(i) < seen.nodes[i].changed_seq[k])
            return false;
    return true;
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
        const struct sim_rows rows = applicant->rows[index];

        if (!applicant->signed_up && applicant->entered == 0)
            continue;
        read_person(index, &txn, k, &state);
        if (member->present && sim_member_is_blank(member) && hq_link_is_linked(member->link) &&
            applicant->erasure_asked)
            applicant->untraceable |= (unsigned)world.restored[index] << index;
        applicant->had |= (unsigned)member->present << index;
        world.hits[FAULT_APPLY] += member->present && member->made && !before.present;
        world.hits[FAULT_MATCH] += member->present && !member->made &&
                                   hq_link_is_linked(member->link) &&
                                   before.link == HQ_LINK_NONE;
        world.hits[FAULT_REHOME] += before.home[0] != '\0' && member->home[0] != '\0' &&
                                    strcmp(member->home, before.home) != 0;
        if (member->present != before.present || rows.count != applicant->rows[index].count ||
            member->answer != before.answer || member->status != before.status ||
            member->link != before.link || member->version != before.version ||
            strcmp(member->answers, before.answers) != 0 ||
            strcmp(member->home, before.home) != 0)
            trace_member(index, k, member);
        check_own_facts(index, k, &rows);
        /* Each edit at HQ gives a name that sorts later. */
        if (world.losses < 2 && !world.restored[index] && hq_link_is_linked(before.link) &&
            hq_link_is_linked(member->link) && member->made && !member->listed &&
            world.hits[FAULT_IMPOSTOR] == 0 && strcmp(member->name, before.name) < 0)
            sim_fail("an older name of applicant %zu replaces that at %s", k,
                     world.nodes[index].code);
        const bool changed =
            rows.count != applicant->rows[index].count || member->status != before.status ||
            member->version != before.version || member->has_term != before.has_term ||
            strcmp(member->answers, before.answers) != 0 ||
            strcmp(member->home, before.home) != 0;

        seen.changes[k] += changed;
        if (changed)
            chapter->changed_seq[k] = state.seq;
        state.changes[k] = hq_has_heard(k) ? seen.changes[k] : 0;
    }
    memcpy(state.head, chapter->mark[TIER_FEDERATION].hash, HASH_SIZE);
    ASSERT(chapter->state_count < STATES_MAX);
    /* No node sees the second history of a revoked chapter that was rolled back. */
    if (!world.tainted[index] || !sim_is_shut_out(index))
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
    if (is_new && applicant->erasure_asked && (index == 0 || !member->listed) &&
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
               member->made && !(applicant->reapplied >> index & 1) && seen.dissolved == 0) {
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

/* The receiver must get the answers that HQ holds when it dissolves a chapter. */
static void note_dissolution(int index)
{
    struct node *hq = world.nodes[0].node;
    const struct roster_node *place = roster_find(hq, world.nodes[index].code);
    struct change row;

    if ((seen.dissolved >> index & 1) || place == NULL || place->entry.dissolved == 0)
        return;
    seen.dissolved |= 1u << index;
    for (struct sim_applicant *applicant = applicants;
         applicant < applicants + SIM_APPLICANTS_MAX; applicant++) {
        struct sim_member *member = &applicant->offered;

        if (sim_node_of(place->entry.into) <= 0 ||
            !typed_records_get(hq, feeds_find(hq, place->entry.code), RECORD_MEMBER,
                               applicant->at[index].id, &row))
            continue;
        read_member(&row,
                    (struct slice[TIERS_ALL]){ row.value[TIER_FEDERATION], row.value[TIER_HQ] },
                    member);
        applicant->offered_by = index;
        applicant->receiver = 0;
        if (member->has_hq_id && (member->answer != MEMBER_PENDING || member->has_term))
            applicant->receiver = sim_node_of(place->entry.into);
    }
    store_abort(&hq->turn->txn);
}

static const struct state *state_at(int index, const struct tally *tally)
{
    const struct chapter *chapter = &seen.nodes[index];
    const struct state *found = NULL;

    /* R23.14: a count to which HQ has applied dates names no head. */
    if (tally->epoch == 0)
        return NULL;
    for (const struct state *state = chapter->states;
         state < chapter->states + chapter->state_count; state++) {
        /* After a rollback, two histories can have the same sequence number. */
        if (memcmp(state->head, tally->head, HASH_SIZE) == 0)
            return state;
        if (state->epoch == tally->epoch && state->seq <= tally->seq &&
            (found == NULL || state->seq >= found->seq))
            found = state;
    }
    return found;
}

/* An erasure or a restore takes names off a roll, so it is read whenever the feed changes.
 * After a restore, a node may have a roll that its tally does not name. */
static void read_roll(int index, int day)
{
    static struct roll_block block;
    static struct ledger_day held;
    struct node *node = world.nodes[index].node;
    struct ledger_entry entry;
    const struct state *state;

    if (ledger_get(node, sim_dates[day], world.nodes[index].code, LEDGER_FIRST, &entry) != OK ||
        (state = state_at(index, &entry.record.tally)) == NULL ||
        ledger_get_day(node, sim_dates[day], &held) != OK ||
        rolls_check(node, &entry.record, &held.day.result.terms) != OK ||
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
        note_dissolution(i);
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
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++)
        if (applicants[k].signed_up)
            note_decision(index, &applicants[k]);
}

/* --- count dates -------------------------------------------------------------------------- */

struct bill_basis {
    bool has_shares;
    const struct state *state; /* at the head that the tally names, or NULL */
    struct breakdown figures;
};

static uint64_t count_class(struct bill_basis *bill, size_t k, enum hq_link link)
{
    return breakdown_line_count(breakdown_line_of(&bill->figures, sim_applicant_classes[k]),
                                link);
}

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

/* Get the figures for which the node `viewer` bills a chapter, or those that HQ has counted.
 * They may come from HQ's count of an absent chapter. */
static bool read_bill(int viewer, int index, int32_t date, bool paid_up, struct bill_basis *out)
{
    static struct ledger_day held;
    struct node *node = world.nodes[viewer].node;
    const char *code = world.nodes[index].code;
    struct ledger_entry entry;
    enum ledger_slot slot;
    struct slice shares;
    const bool found = ledger_get_day(node, date, &held) == OK && held.opened &&
                       ledger_index_of(&held.day, code) < held.day.result.count &&
                       ledger_get_counting(node, &held.day, ledger_index_of(&held.day, code),
                                           &entry, &slot) == OK;

    if (found) {
        out->has_shares = held.day.result.shares.exists;
        out->state = state_at(index, &entry.record.tally);
        if (viewer == 0 && out->state != NULL)
            check_breakdown(&entry.record, out->state);
        (void)tally_breakdown(&entry.record, &out->figures);
        if (shares_get(node, &held.day.result.shares, &shares) != OK ||
            !share_apply(shares, code, paid_up, &out->figures))
            sim_fail("%s lacks the shares of a count date", world.nodes[viewer].code);
    }
    store_abort(&node->turn->txn);
    return found;
}

/* If nothing has changed since HQ counted, the bill goes to the home that the person ends with.
 * A chapter that has the person as an unlinked member may pay in its place. */
static void check_payer(size_t k, int payer, const struct bill_basis *at_hq)
{
    const struct sim_applicant *applicant = &applicants[k];
    const struct sim_member *record = &applicant->at[0];
    const int home = record->present && record->home[0] != '\0' ? sim_node_of(record->home) : 0;

    for (int i = 0; i < world.plan.nodes; i++)
        if (sim_is_shut_out(i))
            return;
    if (at_hq->state != NULL && at_hq->state->changes[k] == seen.changes[k] && payer != home &&
        (applicant->entered == 0 || payer != 0))
        sim_fail("applicant %zu is billed to %s instead of %s", k, world.nodes[payer].code,
                 world.nodes[home].code);
}

/* Add up the bills as HQ shows them, or as each chapter shows its own. */
static void check_bills(int32_t date, bool at_chapters, bool paid_up)
{
    static struct bill_basis at_hq;
    static struct bill_basis bill;
    uint64_t billed[SIM_APPLICANTS_MAX + 1] = { 0 };
    int payers[SIM_APPLICANTS_MAX + 1] = { 0 };
    const bool counted = read_bill(0, 0, date, paid_up, &at_hq) && at_hq.has_shares;

    for (int i = 1; i < world.plan.nodes; i++) {
        if (!read_bill(at_chapters && !sim_is_shut_out(i) ? i : 0, i, date, paid_up, &bill))
            continue;
        for (size_t k = 0; k <= SIM_APPLICANTS_MAX; k++) {
            billed[k] += count_class(&bill, k, HQ_LINK_HOME);
            payers[k] = count_class(&bill, k, HQ_LINK_HOME) != 0 ? i : payers[k];
        }
    }
    for (size_t k = 0; k <= SIM_APPLICANTS_MAX; k++) {
        if (k < SIM_APPLICANTS_MAX && billed[k] > 1)
            sim_fail("applicant %zu is billed twice", k);
        if (counted && billed[k] > count_class(&at_hq, k, HQ_LINK_NONE))
            sim_fail("more applicants are billed than HQ has counted");
        if (counted && !paid_up && k < SIM_APPLICANTS_MAX &&
            count_class(&at_hq, k, HQ_LINK_NONE) != 0)
            check_payer(k, payers[k], &at_hq);
    }
}

void sim_applicants_check_days(void)
{
    for (int day = 0; day < SIM_DAYS; day++) {
        unsigned voters = 0;

        for (int way = 0; way < 4; way++)
            check_bills(sim_dates[day], way / 2 != 0, way % 2 != 0);
        for (int i = 0; i < world.plan.nodes; i++) {
            if (voters & seen.nodes[i].voters[day])
                sim_fail("applicant %d has two votes",
                         __builtin_ctz(voters & seen.nodes[i].voters[day]));
            voters |= seen.nodes[i].voters[day];
        }
    }
    store_abort(&world.nodes[0].node->turn->txn);
}
