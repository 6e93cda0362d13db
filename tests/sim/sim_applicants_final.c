/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applicants_final.c - Check that HQ and the chapters agree about each applicant once the
 * faults have stopped. */
#include <string.h>

#include "daemon/applications/applications.h"
#include "daemon/erasure/erase.h"
#include "daemon/gate/linked.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "tests/sim/sim_applicants.h"

static const struct roster_entry *entry_of(int index)
{
    return &roster_find(world.nodes[0].node, world.nodes[index].code)->entry;
}

/* List the chapters that HQ's record names, with receivers in place of dissolved ones. */
static size_t list_named(const struct sim_member *record, int out[APPLIES_TO_MAX])
{
    struct applies_to list;
    size_t count = 0;

    if (applies_to_parse(slice_of_text(record->applies_to), &list) != OK)
        return 0;
    for (size_t i = 0; i < list.count; i++) {
        int index = sim_node_of(list.codes[i]);

        while (index > 0 && entry_of(index)->dissolved != 0)
            index = sim_node_of(entry_of(index)->into);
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

/* The older values of a restored HQ replace nothing. */
static bool is_ahead(const struct sim_member *member, const struct sim_member *record)
{
    return world.restored[0] && member->present && member->version > record->version;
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
    if (is_ahead(member, record))
        return NULL;
    if (!is_linked(member) && record->status == MEMBER_ACTIVE &&
        ((member->present && member->has_hq_id) || !(applicant->removed >> index & 1)))
        return "the arrival of an applicant";
    if (is_linked(member) && ((member->made && strcmp(member->name, record->name) != 0) ||
                              strcmp(member->email, record->email) != 0))
        return "HQ's values at a chapter";
    return NULL;
}

static const char *unsettled_chapter(const struct sim_applicant *applicant, int index,
                                     bool dropped)
{
    const struct sim_member *record = &applicant->at[0];
    const struct sim_member *member = &applicant->at[index];

    /* R29.12: nothing says any longer whose row this was. */
    if (!member->present ||
        (world.restored[index] && member->link == HQ_LINK_ENDED && sim_member_is_blank(member)))
        return NULL;
    if ((member->made && sim_knows_erasure(0, 0, applicant->id)) ||
        sim_knows_erasure(index, index, member->id))
        return "the erasure of an applicant";
    if (is_linked(member) && (!record->present || record->status == MEMBER_LEFT))
        return "the end of a link whose record is gone";
    if (is_linked(member) && dropped && !is_ahead(member, record))
        return "the end of a link to a chapter that was dropped";
    if (member->made && member->status == MEMBER_ACTIVE &&
        (!is_linked(member) || record->status == MEMBER_LAPSED ||
         record->status == MEMBER_SUSPENDED))
        return "the lapse of a member";
    return NULL;
}

/* R29.9: a chapter cannot tell a removal that has left no trace from a record that a
 * restored HQ will get back. */
static bool is_lost(const struct sim_applicant *applicant)
{
    struct node *hq = world.nodes[0].node;
    const struct linked_person person = linked_person_of(hq, applicant->id);

    store_abort(&hq->turn->txn);
    if (world.restored[0] && !hq->applications->in_use)
        return true;
    if (!world.restored[0] || person.status != MEMBER_NONE || person.removed || person.erased)
        return false;
    for (int i = 1; i < world.plan.nodes; i++)
        if (is_linked(&applicant->at[i]) &&
            applicant->at[i].version >= feeds_own_mark(hq)->horizon)
            return true;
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
    if (is_lost(applicant))
        return NULL;
    for (size_t i = 0; i < count && problem == NULL; i++) {
        named |= 1u << list[i];
        problem = unsettled_named(applicant, list[i]);
        if (home == 0 && qualifies(applicant, list[i]))
            home = list[i];
    }
    /* A restored HQ may have forgotten that the person named a chapter. */
    for (int i = 1; i < world.plan.nodes; i++)
        if (qualifies(applicant, i) &&
            (home == 0 || (!(named >> home & 1) && sim_node_of(record->home) == i)))
            home = i;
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
    return status == NOT_FOUND || (status == OK && report.waiting_count == 0);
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

const char *sim_applicants_unsettled(void)
{
    for (size_t k = 0; k < SIM_APPLICANTS_MAX && sim_has_applications(); k++) {
        const char *problem = applicants[k].signed_up ? unsettled_person(&applicants[k]) : NULL;

        if (problem != NULL)
            return problem;
        if (applicants[k].erasure_asked && !is_purged(&applicants[k]))
            return "the purge of an applicant";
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

/* What a chapter holds of HQ's lost changes comes back as surplus, unless a horizon leaves that
 * to the operator.  The answers that HQ has written meanwhile must not stand in its way. */
static void check_decision(size_t k)
{
    const struct sim_decision *decision = &applicants[k].decision;
    const struct sim_member *record = &applicants[k].at[0];

    if (world.tainted[0] || feeds_own_mark(world.nodes[0].node)->horizon != 0 ||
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

        if (kind == ACTION_EXPUNGE || kind == ACTION_DISSOLVE || kind == ACTION_DISBAND ||
            kind == ACTION_RESTORE || kind == ACTION_ROLLBACK || kind == ACTION_REKEY)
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
