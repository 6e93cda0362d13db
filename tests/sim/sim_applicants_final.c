/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applicants_final.c - Check that HQ and the chapters agree about each applicant once the
 * faults have stopped. */
#include <stdlib.h>
#include <string.h>

#include "daemon/applications/applications.h"
#include "daemon/erasure/erase.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "tests/sim/sim_applicants.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_residents.h"

static const struct roster_entry *entry_of(int index)
{
    return &roster_find(world.nodes[0].node, world.nodes[index].code)->entry;
}

static int receiver_of(const char *code)
{
    int index = sim_node_of(code);

    while (index > 0 && entry_of(index)->dissolved != 0)
        index = sim_node_of(entry_of(index)->into);
    return index;
}

/* Return when the record last began to name the chapter, or -1 if it never did. */
static int64_t applied_s(const struct sim_member *record, int index)
{
    struct slice text = slice_of_text(record->applied);
    char code[CODE_SIZE];
    uint64_t time_s;
    int64_t last_s = -1;

    while (application_next_time(&text, code, &time_s))
        if (receiver_of(code) == index && (int64_t)time_s > last_s)
            last_s = (int64_t)time_s;
    return last_s;
}

/* List the chapters that HQ's record names, with receivers in place of dissolved ones. */
static size_t list_named(const struct sim_member *record, int out[APPLIES_TO_MAX])
{
    struct applies_to list;
    size_t count = 0;

    if (applies_to_parse(slice_of_text(record->applies_to), &list) != OK)
        return 0;
    for (size_t i = 0; i < list.count; i++) {
        const int index = receiver_of(list.codes[i]);

        if (index > 0 && !sim_is_shut_out(index))
            out[count++] = index;
    }
    return count;
}

static bool is_linked(const struct sim_member *member)
{
    return member->present && hq_link_is_linked(member->link);
}

static bool qualifies(const struct sim_applicant *applicant, int index)
{
    return is_linked(&applicant->at[index]) && applicant->at[index].status == MEMBER_ACTIVE &&
           !entry_of(index)->is_group && !sim_is_shut_out(index);
}

static const char *unsettled_named(const struct sim_applicant *applicant, int index)
{
    const struct sim_member *record = &applicant->at[0];
    const struct sim_member *member = &applicant->at[index];
    const struct slice answer =
        application_answer(slice_of_text(record->answers), world.nodes[index].code);

    if (is_linked(member) || (member->present && member->has_hq_id)
            ? !slice_is_text(answer, member_status_name(member->status))
            : answer.size != 0 && !slice_is_text(answer, ANSWER_REMOVED))
        return "a chapter's answer";
    if (!(member->present && member->has_hq_id) && record->status == MEMBER_ACTIVE &&
        !(applicant->removed >> index & 1))
        return "the arrival of an applicant";
    if (is_linked(member) &&
        (strcmp(member->name, record->name) != 0 || strcmp(member->email, record->email) != 0))
        return "HQ's values at a chapter";
    return NULL;
}

static bool is_gone(const struct sim_member *record)
{
    return !record->present || record->status == MEMBER_PENDING;
}

/* Apply the table of R29.9, without the daemon's code. */
static enum member_status status_by_rule(const struct sim_applicant *applicant, int index,
                                         bool dropped)
{
    const struct sim_member *record = &applicant->at[0];
    const struct sim_member *member = &applicant->at[index];
    const int32_t grace_days = sim_days_grace() > 0 ? sim_days_grace() : 0;
    const bool overdue =
        member->has_term && today_begun(world.nodes[index].node) >= sim_dates[0] + grace_days;
    const enum member_status alone =
        member->answer == MEMBER_ACTIVE && overdue ? MEMBER_LAPSED : member->answer;

    if (is_gone(record))
        return member->listed ? alone : MEMBER_LEFT;
    if (record->status == MEMBER_LEFT || dropped)
        return MEMBER_LEFT;
    if (member->answer == MEMBER_LEFT &&
        applied_s(record, index) >= (int64_t)member->answered_s)
        return MEMBER_PENDING;
    if (member->answer != MEMBER_ACTIVE && member->answer != MEMBER_LAPSED)
        return member->answer;
    if (record->status != MEMBER_ACTIVE)
        return MEMBER_LAPSED;
    return record->has_term ? MEMBER_ACTIVE : alone;
}

/* The same name and address make a link, whichever side had the person first. */
static bool lacks_link(const struct sim_applicant *applicant, int index)
{
    const struct sim_member *record = &applicant->at[0];
    const struct sim_rows *rows = &applicant->rows[index];

    return !is_gone(record) && applied_s(record, index) >= 0 &&
           rows->count == rows->with_hq_id + 1 &&
           (rows->with_hq_id == 0 || !applicant->at[index].listed) &&
           strcmp(rows->unlinked.name, record->name) == 0 &&
           strcmp(rows->unlinked.email, record->email) == 0;
}

/* HQ's operator may name another receiver, or none. */
static bool has_other_receiver(const struct sim_applicant *applicant)
{
    return residents.receivers[applicant->offered_by] != 1u << applicant->receiver ||
           (residents.disbanded >> applicant->offered_by & 1);
}

static const char *unsettled_chapter(const struct sim_applicant *applicant, int index,
                                     bool dropped)
{
    const struct sim_member *record = &applicant->at[0];
    const struct sim_member *member = &applicant->at[index];

    if (index == applicant->receiver && !world.restored[0] && !applicant->erasure_asked &&
        !has_other_receiver(applicant) && !(applicant->removed >> index & 1) &&
        !sim_knows_erasure(0, 0, applicant->offered.id))
        return "the answer of a dissolved chapter";
    /* R29.12: no node can tell any longer whose row this was. */
    if (!member->present || (member->link == HQ_LINK_ENDED && sim_member_is_blank(member) &&
                             ((applicant->untraceable >> index & 1) ||
                              (world.losses > 1 && sim_reports_loss(index)))))
        return NULL;
    if ((((member->made && !member->listed) || member->has_hq_id) &&
         sim_knows_erasure(0, 0, applicant->id)) ||
        sim_knows_erasure(index, index, member->id))
        return "the erasure of an applicant";
    if (applicant->rows[index].with_hq_id > 1)
        return "the merge of two linked members";
    if (lacks_link(applicant, index))
        return "the link of a chapter's own member";
    if (!member->has_hq_id)
        return is_linked(member) ? "the end of a link without an id" : NULL;
    if (record->present && is_linked(member) &&
        (member->version > record->version || record->name[0] == '\0'))
        return "HQ's reading back of a person";
    if (is_linked(member) != !(is_gone(record) || record->status == MEMBER_LEFT || dropped))
        return is_linked(member) ? "the end of a link" : "the return of a link";
    return member->status != status_by_rule(applicant, index, dropped)
               ? "the status of a linked member"
               : NULL;
}

/* Several losses can take every copy of HQ's change, and leave only its effect at a chapter.
 * HQ must then have the alarm, unless nothing could show it that it was rolled back. */
static bool is_beyond_repair(const struct sim_applicant *applicant)
{
    const struct sim_member *record = &applicant->at[0];

    if (world.losses < 2 || !world.restored[0] || sim_knows_erasure(0, 0, applicant->id))
        return false;
    for (int i = 1; i < world.plan.nodes; i++)
        if (applicant->at[i].present &&
            (world.restored[i] || !record->present || record->applies_to[0] == '\0' ||
             applicant->at[i].version > record->version ||
             !world.nodes[0].node->applications->in_use))
            return sim_reports_loss(0) || (world.hq_gave_up && world.hits[FAULT_ROLLBACK] != 0);
    return false;
}

static const char *unsettled_person(const struct sim_applicant *applicant)
{
    const struct sim_member *record = &applicant->at[0];
    const bool applies = record->present && record->applies_to[0] != '\0';
    const char *problem = NULL;
    int list[APPLIES_TO_MAX];
    const size_t count = applies ? list_named(record, list) : 0;
    unsigned named = 0;
    int home = 0;

    if (applicant->erasure_asked && record->present)
        return "an erasure at HQ";
    if (is_beyond_repair(applicant))
        return NULL;
    for (size_t i = 0; i < count && problem == NULL; i++) {
        named |= 1u << list[i];
        problem = unsettled_named(applicant, list[i]);
        if (home == 0 && qualifies(applicant, list[i]))
            home = list[i];
    }
    for (int i = 1; i < world.plan.nodes && problem == NULL; i++) {
        const struct sim_member *member = &applicant->at[i];

        if (sim_is_shut_out(i))
            continue;
        problem = unsettled_chapter(applicant, i, applies && !(named >> i & 1));
        if (problem == NULL && (i == home) != (member->present && member->link == HQ_LINK_HOME))
            problem = "the home at a chapter";
    }
    if (problem == NULL && record->present &&
        strcmp(record->home, home != 0 ? world.nodes[home].code : "") != 0)
        problem = "the home at HQ";
    return problem;
}

static bool is_purged_for(struct node *node, const uint8_t id[ID_SIZE])
{
    static struct erase_report report;
    const enum status status = erase_report(node, id, &report);

    store_abort(&node->turn->txn);
    if (status == NOT_FOUND)
        return !sim_recalled_erasure_waits(node, id);
    return status == OK && report.waiting_count == 0;
}

/* Like HQ's report, wait for the purge of each chapter's member too. */
static bool is_purged(const struct sim_applicant *applicant)
{
    for (int i = 1; i < world.plan.nodes; i++) {
        uint8_t made[ID_SIZE];

        application_member_id(applicant->id, world.nodes[i].code, made);
        if (world.nodes[i].node != NULL && !sim_is_shut_out(i) &&
            !is_purged_for(world.nodes[i].node, made))
            return false;
    }
    return is_purged_for(world.nodes[0].node, applicant->id);
}

static void check_held_files(size_t k)
{
    char name[SIM_APPLICANT_TEXT_SIZE];

    (void)snprintf(name, sizeof name, SIM_APPLICANT_NAME, k);
    sim_held_check_gone(name);
}

const char *sim_applicants_unsettled(void)
{
    for (size_t k = 0; k < SIM_APPLICANTS_MAX && sim_has_applications(); k++) {
        const char *problem = applicants[k].signed_up ? unsettled_person(&applicants[k]) : NULL;

        if (problem != NULL)
            return problem;
        if (applicants[k].erasure_asked && !is_purged(&applicants[k]))
            return "the purge of an applicant";
        if (applicants[k].erasure_asked && world.losses == 0 &&
            sim_knows_erasure(0, 0, applicants[k].id))
            check_held_files(k);
    }
    return NULL;
}

/* A chapter that had the person as its own member keeps them, and so does HQ's copy of it. */
static void check_files(size_t k)
{
    const struct sim_applicant *applicant = &applicants[k];
    const bool erased = applicant->erasure_asked && sim_knows_erasure(0, 0, applicant->id);
    unsigned keepers = erased ? applicant->entered : sim_applicant_told(k);

    if (erased && keepers != 0)
        keepers |= world.hits[FAULT_DISSOLVE] != 0 ? sim_applicant_told(k) : 1;
    if (erased)
        check_held_files(k);
    world.hits[FAULT_EXPUNGE] += erased && applicant->had > 1;
    for (int i = 0; i < world.plan.nodes; i++) {
        if ((keepers >> i & 1) || sim_is_shut_out(i) || !sim_files_have_applicant(i, k))
            continue;
        if (erased)
            sim_fail("a file of %s has applicant %zu, who was erased", world.nodes[i].code, k);
        else
            sim_fail("a file of %s has applicant %zu, who never named it", world.nodes[i].code,
                     k);
    }
}

/* What a chapter holds of HQ's lost changes comes back as surplus, unless a horizon has dropped
 * its tombstone.  The answers that HQ has written meanwhile must not stand in its way. */
static void check_decision(size_t k)
{
    const struct sim_decision *decision = &applicants[k].decision;
    const struct sim_member *record = &applicants[k].at[0];

    if (world.forked[0] || world.hq_gave_up ||
        (feeds_own_mark(world.nodes[0].node)->horizon != 0 &&
         decision->status == MEMBER_NONE) ||
        applicants[k].erasure_asked ||
        decision->status == (record->present ? record->status : MEMBER_NONE))
        return;
    for (int i = 1; i < world.plan.nodes; i++)
        if ((decision->witnesses >> i & 1) && !world.restored[i] && !sim_is_shut_out(i))
            sim_fail("HQ has lost a change to applicant %zu that %s held", k,
                     world.nodes[i].code);
}

/* Only an erasure or a removal may cost a compaction. */
static void check_horizons(void)
{
    for (size_t i = 0; i < world.plan.action_count; i++) {
        const enum sim_action_kind kind = world.plan.actions[i].kind;

        if (kind == ACTION_EXPUNGE || kind == ACTION_FORGET || kind == ACTION_FORGE ||
            kind == ACTION_DISSOLVE || kind == ACTION_DISBAND || kind == ACTION_RESTORE ||
            kind == ACTION_ROLLBACK || kind == ACTION_REKEY || kind == ACTION_LOSE)
            return;
    }
    for (int i = 0; i < world.plan.nodes; i++)
        if (feeds_own_mark(world.nodes[i].node)->horizon != 0 ||
            world.nodes[i].compactions != 0)
            sim_fail("%s has moved its horizon or compacted, and nobody was erased",
                     world.nodes[i].code);
}

void sim_applicants_check_final(void)
{
    if (!sim_has_applications())
        return;
    for (size_t k = 0; k < SIM_APPLICANTS_MAX; k++)
        if (applicants[k].signed_up) {
            check_files(k);
            check_decision(k);
        }
    check_horizons();
    sim_applicants_check_days();
}
