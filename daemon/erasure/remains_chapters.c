/* SPDX-License-Identifier: MPL-2.0 */
/* remains_chapters.c - Follow an erased person's trail, and say what each chapter has done. */
#include "daemon/erasure/remains_chapters.h"
#include "daemon/dissolution/whereabouts.h"
#include "daemon/gate/erased_trail.h"
#include "daemon/gate/merges.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"
#include "proto/members/link_rule.h"
#include "proto/members/transfer.h"

#include <string.h>

static void add_unknown_chapter(const struct remains_search *search, const char *kind,
                                const char *text)
{
    remains_add(search,
                (struct remain){ .kind = kind,
                                 .in_nodes = true,
                                 .remedy = "Ask that chapter to erase the person too." },
                "%s No transfer is on record, so this node cannot name that chapter.", text);
}

static void add_own_computer(const struct remains_search *search, const char *kind,
                             const struct trail_stop *revoked)
{
    remains_add(
        search,
        (struct remain){ .kind = kind,
                         .chapter = revoked->chapter,
                         .id = revoked->member,
                         .in_nodes = true,
                         .remedy = "Ask that chapter's former officers to delete the person." },
        "The %s chapter %s may have this person on its own computer.",
        roster_is_dissolved(search->node, revoked->chapter) ? "dissolved" : "revoked",
        revoked->chapter);
}

/* Go to the next membership.  HQ records where a dissolved chapter's members went (R25.11). */
static enum status follow_later(struct node *node, struct trail_stop *stop)
{
    const struct trail_stop at_hq = trail_at("hq", stop->member);
    struct trail_stop former;
    enum status status = trail_follow(node, RECORD_DEPARTURE, stop, stop);

    if (status != NOT_FOUND || !roster_is_dissolved(node, stop->chapter))
        return status;
    if ((status = trail_follow(node, RECORD_ARRIVAL, &at_hq, &former)) == OK)
        *stop = at_hq;
    return status;
}

/* Only HQ can erase the person from a revoked chapter's data. */
static void add_later(const struct remains_search *search, const struct trail_stop *later,
                      bool holds)
{
    const struct trail_stop at_hq = trail_at("hq", later->member);
    const bool revoked = remains_is_revoked(search->node, later->chapter);
    char remedy[REMAINS_COMMAND_SIZE];

    if (!holds && roster_is_dissolved(search->node, later->chapter))
        add_own_computer(search, "later_chapter", later);
    else if (strcmp(later->chapter, search->here.chapter) == 0 &&
             merges_kept(search->node, search->here.member, (uint8_t[ID_SIZE]){ 0 }) == OK)
        remains_add(
            search, remains_at_chapter(search, "merged", later, "", remedy),
            "This record was merged into another one, which still has the person's data.");
    else
        remains_add(
            search,
            remains_at_chapter(search, "later_chapter", revoked ? &at_hq : later, "", remedy),
            holds ? "This person was transferred to %s, and is still a member there."
                  : "This person was transferred to %s, which may still have their data.",
            later->chapter);
}

/* Name the last chapter that has not erased the person.  An erasure there covers all earlier
 * chapters. */
enum status remains_find_later_chapter(const struct remains_search *search)
{
    struct node *node = search->node;
    struct trail_stop stop = search->here;
    struct trail_stop last = { .chapter = "" };
    struct slice value;
    bool holds = false;
    size_t count = 0;
    enum status status = OK;

    while (count < TRAIL_STOPS_MAX && (status = follow_later(node, &stop)) == OK) {
        count++;
        if (erased_record(node, feeds_find(node, stop.chapter), stop.member, &value) != OK)
            last = stop;
    }
    if (status != OK && status != NOT_FOUND)
        return status;
    if (count == 0 &&
        (status = remains_get_fact(node, search->record, FACT_LEFT, &holds)) != OK)
        return status;
    if (holds)
        add_unknown_chapter(
            search, "later_chapter",
            "This person was transferred to another chapter, and may still be a member there.");
    if (last.chapter[0] == '\0')
        return OK;
    if ((status = trail_is_member(node, &last, &holds)) == OK)
        add_later(search, &last, holds);
    return status;
}

/* A chapter may have accepted HQ's offer of the member before it learned of the erasure. */
enum status remains_find_receiver(const struct remains_search *search)
{
    struct node *node = search->node;
    struct receivers receivers;
    struct trail_stop there;
    char remedy[REMAINS_COMMAND_SIZE];
    struct slice value;

    if (trail_follow(node, RECORD_DEPARTURE, &search->here, &there) != NOT_FOUND)
        return OK;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        const struct trail_stop revoked =
            trail_at(node->feeds->list[feed]->stored.origin, search->here.member);
        const struct roster_node *place = roster_find(node, revoked.chapter);
        enum status status;

        /* A restored HQ may not remember which dissolved chapter had the member. */
        if (search->report->revoked[feed] == 0 &&
            !(node->self->is_hq && place != NULL && place->entry.dissolved != 0))
            continue;
        whereabouts_list_receivers(node, &receivers);
        status = whereabouts_search(node, &receivers, &revoked, true, &there);
        if (status != OK && status != AGAIN && status != NOT_FOUND)
            return status;
        if (status != NOT_FOUND &&
            erased_record(node, feeds_find(node, there.chapter), there.member, &value) != OK) {
            remains_add(search, remains_at_chapter(search, "later_chapter", &there, "", remedy),
                        "%s has taken this person in, and may still have their data.",
                        there.chapter);
            break;
        }
    }
    return OK;
}

/* Check whether a former chapter has recorded the transfer, or has yet to finish it. */
static bool knows_transfer(struct node *node, const struct trail_stop *former)
{
    const uint32_t feed = feeds_find(node, former->chapter);
    struct typed_records records = typed_records_of(node, feed, RECORD_TRANSFER);
    struct transfer transfer;
    struct trail_stop later;
    struct change record;

    while (typed_records_next(&records, &record))
        if (transfer_read(&record, former->chapter, &transfer) &&
            memcmp(transfer.member, former->member, ID_SIZE) == 0)
            return true;
    return trail_follow(node, RECORD_DEPARTURE, former, &later) == OK;
}

static bool is_enrolled(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return place != NULL && place->entry.state == CHAPTER_ENROLLED;
}

/* How far the erasure has got at the chapter that received the person from a former one. */
enum reach {
    REACH_RECORDED, /* its feed has the erasure record, on which the former chapter acts */
    REACH_AWAITED,  /* it will write that record by itself */
    REACH_STOPPED   /* it will not, until an operator acts */
};

/* Await only what happens by itself.  Report anything else as an exception. */
static enum reach add_unerased(const struct remains_search *search,
                               const struct trail_stop *former, enum reach later)
{
    const char *code = former->chapter;
    char remedy[REMAINS_COMMAND_SIZE];
    struct remain remain = remains_at_chapter(search, "former_chapter", former, "", remedy);

    if (!is_enrolled(search->node, code)) {
        remain.remedy = "Ask that chapter to delete the person's data.";
        remains_add(search, remain,
                    "The former chapter %s is suspended, so it cannot erase this person "
                    "from its history.",
                    code);
    } else if (trail_is_forgotten(search->node, former)) {
        remain.remedy = remains_command(search, "members erase", former->member, code,
                                        " once it is below its size limit", remedy);
        remains_add(
            search, remain,
            "The former chapter %s has erased this person, but cannot confirm that because it "
            "has reached its size limit.",
            code);
    } else if (!knows_transfer(search->node, former)) {
        remains_add(
            search, remain,
            "The former chapter %s does not erase this person automatically. It has no record "
            "of the transfer, because it ran an older version of chapterd or had reached its "
            "size limit. This item stays until the command has run there under this version.",
            code);
    } else if (later == REACH_STOPPED) {
        remains_add(
            search, remain,
            "The former chapter %s has not erased this person, because the chapter to which it "
            "transferred them has not recorded an erasure.",
            code);
    } else {
        remain.awaited = true;
        remain.remedy = remains_command(search, "members erase", former->member, code,
                                        " if it does not happen by itself", remedy);
        remains_add(search, remain,
                    "The former chapter %s has not erased this person yet. It does so %s.",
                    code,
                    later == REACH_RECORDED ? "when it is online" : "after the later chapters");
    }
    return remain.awaited ? REACH_AWAITED : REACH_STOPPED;
}

/* HQ acts for a revoked chapter (R24.21), and the chapters before it do not wait for it. */
static void add_revoked(const struct remains_search *search, const struct trail_stop *former,
                        bool is_member, enum reach later)
{
    const struct trail_stop at_hq = trail_at("hq", former->member);
    char remedy[REMAINS_COMMAND_SIZE];
    struct remain remain = remains_at_chapter(search, "former_chapter", &at_hq, "", remedy);

    remain.chapter = former->chapter;
    remain.awaited = later != REACH_STOPPED;
    if (is_member)
        remains_add(search, remain, "The data of the revoked chapter %s still has this person.",
                    former->chapter);
    add_own_computer(search, is_member ? "files" : "former_chapter", former);
}

static void add_erased(const struct remains_search *search, const struct trail_stop *former,
                       struct erasure_state state)
{
    const char *code = former->chapter;
    char remedy[REMAINS_COMMAND_SIZE];
    struct remain remain =
        remains_at_chapter(search, "former_chapter", former, " to see the details", remedy);

    remain.awaited = state.purge != 0 && is_enrolled(search->node, code);
    if (state.purge != 0)
        remains_add(
            search, remain,
            "The former chapter %s has erased this person, but not all nodes have confirmed "
            "that yet.",
            code);
    if (state.office) {
        remain.kind = "former_office";
        remains_add(search, remain,
                    "The former chapter %s has an office that names this person.", code);
    }
    /* If the person came back, this node has checked its offices under the later name. */
    if (strcmp(code, search->here.chapter) == 0)
        return;
    if (state.nameless)
        remains_add_nameless(search, code);
    remains_add(search,
                (struct remain){ .kind = "files",
                                 .chapter = code,
                                 .remedy = "Ask that chapter to delete the person from them." },
                "The former chapter %s may have this person in its spreadsheets and backups.",
                code);
}

/* An older version's erasure left no trace of a transfer.  Only the id gives a hint, because a
 * transferred member gets a UUIDv8.  So does a member who is added from a reviewed row. */
static enum status find_untraced_chapter(const struct remains_search *search)
{
    bool knows = false;
    const enum status status = remains_knows_name(search->node, search->record, &knows);

    if (!knows && search->report->history_purged && search->here.member[6] >> 4 == 8)
        add_unknown_chapter(search, "former_chapter",
                            "This person may have come from another chapter, which would still "
                            "have them in its history.");
    return status;
}

enum status remains_find_former_chapters(const struct remains_search *search)
{
    struct node *node = search->node;
    struct trail_stop stop = search->here;
    char remedy[REMAINS_COMMAND_SIZE];
    enum reach later = search->report->recorded ? REACH_RECORDED : REACH_STOPPED;
    bool has_earlier = false;
    size_t count = 0;
    enum status status = remains_get_fact(node, search->record, FACT_ARRIVED, &has_earlier);

    for (; status == OK && (status = trail_follow(node, RECORD_ARRIVAL, &stop, &stop)) == OK;
         count++) {
        struct slice value;
        bool is_member = false;

        has_earlier = count == TRAIL_STOPS_MAX;
        if (has_earlier || (status = trail_is_member(node, &stop, &is_member)) != OK)
            break;
        if (remains_is_revoked(node, stop.chapter)) {
            add_revoked(search, &stop, is_member, later);
            continue;
        }
        if (is_member) {
            remains_add(search, remains_at_chapter(search, "former_chapter", &stop, "", remedy),
                        "This person is also a member of the former chapter %s.", stop.chapter);
            break;
        }
        if (erased_record(node, feeds_find(node, stop.chapter), stop.member, &value) == OK) {
            has_earlier = erase_read_state(value).earlier;
            add_erased(search, &stop, erase_read_state(value));
            later = REACH_RECORDED;
        } else {
            later = add_unerased(search, &stop, later);
        }
    }
    if (has_earlier)
        add_unknown_chapter(
            search, "former_chapter",
            "This person came from another chapter, which may still have them in its history.");
    else if (count == 0 && status == NOT_FOUND)
        return find_untraced_chapter(search);
    return status == NOT_FOUND ? OK : status;
}

enum status remains_find_merged_chapters(const struct remains_search *search)
{
    struct merged_records merged = { .count = 0 };
    enum status status = merges_collect_earlier(search->node, &search->here, &merged);

    for (size_t i = 0; i < merged.count && status == OK; i++) {
        struct remains_search branch = *search;
        struct trail_stop former;

        branch.here = merged.list[i];
        erased_record_id(RECORD_ERASURE, branch.here.member, branch.record);
        if (trail_follow(search->node, RECORD_ARRIVAL, &branch.here, &former) == OK)
            status = remains_find_former_chapters(&branch);
    }
    return status;
}

/* --- linked records ----------------------------------------------------------------------- */

/* Report a record that the erasure leaves in place, unless it has been erased too. */
static void add_kept(const struct remains_search *search, const struct trail_stop *kept)
{
    const struct trail_stop at_hq = trail_at("hq", kept->member);
    const bool revoked = remains_is_revoked(search->node, kept->chapter);
    char remedy[REMAINS_COMMAND_SIZE];
    struct remain remain =
        remains_at_chapter(search, "linked", revoked ? &at_hq : kept, "", remedy);

    remain.chapter = kept->chapter;
    if (erased_trail_covers(search->node, kept))
        return;
    if (strcmp(kept->chapter, "hq") == 0)
        remains_add(search, remain, "This person has a record at HQ, which stays.");
    else
        remains_add(
            search, remain,
            "%s has this person as a member of its own, who is not erased automatically.",
            kept->chapter);
}

/* Check whether HQ's copy of a chapter has the member, and whether the chapter has entered
 * them. */
static bool is_present(struct node *node, const struct trail_stop *stop, bool *out_listed)
{
    struct change row;

    if (!typed_records_get(node, feeds_find(node, stop->chapter), RECORD_MEMBER, stop->member,
                           &row))
        return false;
    const struct slice values[TIERS_ALL] = { row.value[TIER_FEDERATION], row.value[TIER_HQ] };

    *out_listed = (row.tiers & TIERS_HQ) && link_is_listed(stop->chapter, stop->member, values);
    return true;
}

/* After a merge at HQ, the member whom an application made may have become someone else's. */
static bool is_someone_elses(struct node *node, const struct trail_stop *made)
{
    enum erased_how erased = ERASED_NOT;
    uint8_t hq_id[ID_SIZE];
    struct change row;

    return typed_records_get(node, feeds_find(node, made->chapter), RECORD_MEMBER, made->member,
                             &row) &&
           uuid_parse(mp_map_text(row.value[TIER_HQ], HQ_ID_FIELD), hq_id) &&
           erased_find(node, ERASED_ID, slice_of(hq_id, ID_SIZE), &erased) == OK &&
           erased == ERASED_NOT;
}

/* Report how far a chapter has got with the member whom an application made (R29.10). */
static void add_applicant(const struct remains_search *search, uint32_t feed,
                          const struct trail_stop *made, bool has_matched)
{
    struct node *node = search->node;
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    char remedy[REMAINS_COMMAND_SIZE];
    struct trail_stop last = *made;
    struct member_facts facts;
    struct store_row row;
    struct slice value;
    size_t stops = 0;
    bool is_listed = false;

    if (is_someone_elses(node, made))
        return;
    if (is_present(node, made, &is_listed) && is_listed) {
        add_kept(search, made);
        return;
    }
    /* After the link had ended, the member may have been transferred or merged. */
    while (stops < TRAIL_STOPS_MAX && follow_later(node, &last) == OK)
        stops++;
    if (stops != 0 && !(has_matched && strcmp(last.chapter, made->chapter) == 0))
        add_kept(search, &last);
    if (erased_record(node, feed, made->member, &value) == OK) {
        add_erased(search, made, erase_read_state(value));
        return;
    }
    if (generation == 0 || (stops != 0 && strcmp(last.chapter, made->chapter) == 0) ||
        store_get_row(&node->turn->txn, generation, made->member, &row) != OK)
        return;
    member_facts_of(row.value[TIER_FEDERATION], &facts);
    struct remain remain = remains_at_chapter(search, "former_chapter", made,
                                              " if it does not happen by itself", remedy);

    remain.awaited = is_enrolled(node, made->chapter);
    if (remains_is_revoked(node, made->chapter))
        add_revoked(search, made, facts.status != MEMBER_NONE, REACH_RECORDED);

    else
        remains_add(
            search, remain,
            "%s received this person as an applicant, and has not erased them yet. It may "
            "be offline or suspended, need an upgrade, or need to run chapterctl members lapse "
            "--confirm.",
            made->chapter);
}

enum status remains_find_linked(const struct remains_search *search)
{
    struct node *node = search->node;
    struct merged_records records = { .count = 1, .list = { search->here } };
    const enum status status = merges_collect(node, &search->here, &records);

    for (size_t i = 0; i < records.count && status == OK; i++)
        for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
            const uint8_t *id = records.list[i].member;
            struct trail_stop other = trail_at(node->feeds->list[feed]->stored.origin, id);
            const bool is_noted = erase_get_link(node, id, &other);

            if (is_noted && node->self->is_hq && is_present(node, &other, &(bool){ false }))
                add_applicant(search, feed, &other, false);
            else if (is_noted)
                add_kept(search, &other);
            application_member_id(id, other.chapter, other.member);
            if (node->self->is_hq)
                add_applicant(search, feed, &other, is_noted);
        }
    return status;
}
