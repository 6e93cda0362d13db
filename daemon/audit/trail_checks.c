/* SPDX-License-Identifier: MPL-2.0 */
/* trail_checks.c - Find second records and erasures on a trail, and stuck transfers. */
#include "daemon/audit/trail_checks.h"
#include "daemon/audit/items.h"
#include "daemon/audit/member_checks.h"
#include "daemon/gate/merges.h"
#include "daemon/records/erased.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define RELEASED_STUCK_S 600        /* the member is in no chapter meanwhile */
#define WAITING_STUCK_S (7 * 86400) /* a chapter's computer may be off for days */

/* The memberships that records connect with the first. */
struct person {
    struct trail_stop stops[TRAIL_STOPS_MAX];
    size_t count;
    bool erased;
};

static struct trail_stop stop_in(const struct node *node, uint32_t feed,
                                 const uint8_t id[ID_SIZE])
{
    return trail_at(node->feeds->list[feed]->replica.feed.origin, id);
}

static bool is_revoked(const struct node *node, uint32_t feed)
{
    return feed == NO_PEER || node->feeds->list[feed]->replica.revoked;
}

static bool involves_this_node(const struct node *node, const struct audit_item *item)
{
    return node->self->is_hq || item->feed == node->feeds->own ||
           item->other_feed == node->feeds->own;
}

static bool has_record(struct node *node, enum record_type type, const struct trail_stop *stop)
{
    struct trail_stop other;
    struct slice value;

    node->audit->pass.work++;
    return type == RECORD_ERASURE ? erased_record(node, feeds_find(node, stop->chapter),
                                                  stop->member, &value) == OK
                                  : trail_follow(node, type, stop, &other) == OK;
}

/* A chapter that erases its data about a member who has moved on does not end the membership at
 * the new chapter (R24.14). */
static bool ends_in_erasure(struct node *node, const struct trail_stop *stop)
{
    return has_record(node, RECORD_ERASURE, stop) && !has_record(node, RECORD_DEPARTURE, stop);
}

static size_t collect_merged(struct node *node, struct trail_stop keep,
                             struct merged_records *out)
{
    out->count = 0;
    return merges_collect(node, &keep, out) == OK ? out->count : 0;
}

/* --- suspects ----------------------------------------------------------------------------- */

bool trail_checks_apply(struct node *node, uint32_t feed)
{
    if (is_revoked(node, feed))
        return node->self->is_hq;
    return !typed_records_none(node, feed, RECORD_ARRIVAL) ||
           ((node->self->is_hq || feed == node->feeds->own) &&
            !(typed_records_none(node, feed, RECORD_DEPARTURE) &&
              typed_records_none(node, feed, RECORD_ERASURE)));
}

/* A chapter may have imported a revoked chapter's member under the same id, and then erased
 * them.  HQ's own erasures are left out, because it acts on them by itself (R25.5). */
static bool is_erased_by_a_chapter(struct node *node, const uint8_t id[ID_SIZE])
{
    uint8_t erasure[ID_SIZE];
    struct change record;

    erased_record_id(RECORD_ERASURE, id, erasure);
    node->audit->pass.work += node->feeds->replica.feed_count;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        const struct trail_stop stop = stop_in(node, feed, id);

        if (feed != node->feeds->own &&
            typed_records_get(node, feed, RECORD_ERASURE, erasure, &record) &&
            ends_in_erasure(node, &stop))
            return true;
    }
    return false;
}

void trail_checks_scan(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE])
{
    static const enum record_type types[] = { RECORD_ARRIVAL, RECORD_DEPARTURE,
                                              RECORD_ERASURE };
    uint8_t record_id[ID_SIZE];
    struct merged_records merged;
    struct change record;

    if (is_revoked(node, feed)) {
        if (is_erased_by_a_chapter(node, id))
            items_suspect(node->audit, items_make(AUDIT_ERASED_PRESENT, feed, id));
        return;
    }
    erased_record_id(RECORD_ARRIVAL, id, record_id); /* the three ids differ only in the mark */
    for (size_t i = 0; i < COUNT_OF(types); i++) {
        typed_records_mark_id(types[i], record_id);
        if (typed_records_get(node, feed, types[i], record_id, &record)) {
            items_suspect(node->audit, items_make(AUDIT_MEMBER_TWICE, feed, id));
            return;
        }
    }
    if (collect_merged(node, stop_in(node, feed, id), &merged) != 0)
        items_suspect(node->audit, items_make(AUDIT_MEMBER_TWICE, feed, id));
}

/* --- transfers ---------------------------------------------------------------------------- */

/* Return for how long the transfer may stay as it is, or 0 if it is not the audit's concern.
 * control/diagnosis/notices.c reports unanswered offers, and a member in no chapter if this
 * node has a record of the transfer. */
static uint64_t patience_s(const struct transfer_view *view, bool has_own_record)
{
    if (view->damaged || transfer_has_arrived(view))
        return 0;
    if (view->old.state == TRANSFER_OFFERED)
        return view->new.state == TRANSFER_TAKEN ? WAITING_STUCK_S : 0;
    if (view->old.state != TRANSFER_RELEASED)
        return 0;
    if (view->old.dissolved[0] != '\0')
        return transfer_waits(view) ? WAITING_STUCK_S : 0;
    return has_own_record ? 0 : RELEASED_STUCK_S;
}

void trail_checks_transfer(struct node *node, uint32_t feed, const struct change *record)
{
    struct audit_item item = items_make(AUDIT_TRANSFER_STUCK, feed, record->id);
    const char *code = node->feeds->list[feed]->replica.feed.origin;
    struct transfer_view view;
    struct transfer transfer;
    struct change own;

    if (is_revoked(node, feed) || !transfer_read(record, code, &transfer) ||
        strcmp(transfer.from, code) != 0 ||
        (item.other_feed = feeds_find(node, transfer.to)) == NO_PEER ||
        !involves_this_node(node, &item))
        return;
    transfer_view_take(node, &transfer, &view);
    const bool has_own_record =
        typed_records_get(node, node->feeds->own, RECORD_TRANSFER, transfer.id, &own);
    const uint64_t patience = patience_s(&view, has_own_record);
    const uint64_t since = view.old.since > view.new.since ? view.old.since : view.new.since;

    /* The old chapter will release the member, or the alarm counted-twice applies. */
    if ((transfer_has_arrived(&view) && transfer.state == TRANSFER_OFFERED) ||
        (has_own_record && transfer_is_twice(&view)))
        items_index(node->audit, &node->audit->pass.moving, transfer.member, transfer.id);
    if (patience == 0)
        return;
    if (view.now_ms / 1000 < since + patience) {
        items_postpone(node, RELEASED_STUCK_S * 1000);
        return;
    }
    if (transfer.dissolved[0] != '\0') {
        item = items_make(AUDIT_HANDOVER_STUCK, item.other_feed, transfer.id);
        item.other_feed = feed;
    }
    /* HQ counts a dissolved chapter's members meanwhile (R23.39). */
    item.miscounted = transfer.state == TRANSFER_RELEASED && transfer.dissolved[0] == '\0';
    items_report(node->audit, item);
}

/* --- one person's memberships ------------------------------------------------------------- */

static bool has_stop(const struct person *person, const struct trail_stop *stop)
{
    for (size_t i = 0; i < person->count; i++)
        if (memcmp(person->stops[i].member, stop->member, ID_SIZE) == 0 &&
            strcmp(person->stops[i].chapter, stop->chapter) == 0)
            return true;
    return false;
}

static void add_stop(struct person *person, struct trail_stop stop)
{
    if (person->count < TRAIL_STOPS_MAX && !has_stop(person, &stop))
        person->stops[person->count++] = stop;
}

static void trace(struct node *node, struct trail_stop first, struct person *person)
{
    person->stops[0] = first;
    person->count = 1;
    person->erased = has_record(node, RECORD_ERASURE, &first);
    for (size_t i = 0; i < person->count; i++) {
        const struct trail_stop *stop = &person->stops[i];
        const struct trail_stop at_hq = trail_at("hq", stop->member);
        struct merged_records merged;
        struct trail_stop other;

        person->erased |= ends_in_erasure(node, stop);
        for (size_t left = collect_merged(node, *stop, &merged); left > 0; left--)
            add_stop(person, merged.list[left - 1]);
        if (trail_follow(node, RECORD_DEPARTURE, stop, &other) == OK)
            add_stop(person, other);
        if (trail_follow(node, RECORD_ARRIVAL, stop, &other) == OK) {
            const struct trail_stop named = other;

            add_stop(person, named);
            /* The person was never HQ's member, so HQ's erasure is meant for all chapters. */
            if (trail_find_dissolved(node, stop, &other)) {
                add_stop(person, other);
                person->erased |= has_record(node, RECORD_ERASURE, &named);
            }
        }
        /* R25.11: HQ continues the trail of a dissolved chapter. */
        if (is_revoked(node, feeds_find(node, stop->chapter)) &&
            has_record(node, RECORD_ARRIVAL, &at_hq))
            add_stop(person, at_hq);
    }
}

/* --- findings ----------------------------------------------------------------------------- */

static bool is_current(struct node *node, uint32_t feed)
{
    const struct replica_feed *replica = &node->feeds->list[feed]->replica;

    return !replica->feed.recovering &&
           freshness_state(replica, &node->feeds->hq_beats, node->self->is_hq,
                           turn_now(node)) == STATE_CURRENT;
}

static bool has_stayed_after_arrival(struct node *node, const struct trail_stop *stop)
{
    return has_record(node, RECORD_ARRIVAL, stop) && !has_record(node, RECORD_DEPARTURE, stop);
}

/* Each of the two records may lead to the other, so put the pair into a fixed order.  The
 * remedy removes the first, which is the one that the person has left, if that is known. */
static void report_pair(struct node *node, const struct trail_stop *one,
                        const struct trail_stop *two)
{
    const int by_move =
        has_stayed_after_arrival(node, one) - has_stayed_after_arrival(node, two);
    const int order = by_move != 0 ? by_move : strcmp(one->chapter, two->chapter);
    const bool one_leads = (order != 0 ? order : memcmp(one->member, two->member, ID_SIZE)) < 0;
    const struct trail_stop *first = one_leads ? one : two;
    const struct trail_stop *second = one_leads ? two : one;
    struct audit_item item =
        items_make(AUDIT_MEMBER_TWICE, feeds_find(node, first->chapter), first->member);

    item.other_feed = feeds_find(node, second->chapter);
    memcpy(item.other, second->member, ID_SIZE);
    item.miscounted = member_checks_is_active(node, item.feed, item.id) &&
                      member_checks_is_active(node, item.other_feed, item.other);
    /* A linked member is there because the person has applied, and is counted at HQ. */
    if (involves_this_node(node, &item) && !member_checks_is_linked(node, item.feed, item.id) &&
        !member_checks_is_linked(node, item.other_feed, item.other))
        items_report(node->audit, item);
}

/* Report another present member on the trail. */
static void judge_stop(struct node *node, const struct trail_stop *here,
                       const struct trail_stop *stop)
{
    const uint32_t feed = feeds_find(node, stop->chapter);
    struct change member;

    if (is_revoked(node, feed) ||
        !typed_records_get(node, feed, RECORD_MEMBER, stop->member, &member) ||
        id_table_next(&node->audit->pass.moving, stop->member, NULL) != NULL)
        return;
    struct person other;

    /* If only one side knows of the move, this node may merely lack the other's removal. */
    trace(node, *stop, &other);
    if (has_stop(&other, here) || is_current(node, feed))
        report_pair(node, here, stop);
    else
        items_postpone(node, AUDIT_RETRY_MS);
}

/* Report an earlier suspect whose trail meets this one, although neither leads to the other. */
static void judge_branch(struct node *node, const struct person *person,
                         const struct audit_item *earlier)
{
    const struct trail_stop there = stop_in(node, earlier->feed, earlier->id);
    struct person other;

    if (has_stop(person, &there))
        return;
    trace(node, there, &other);
    if (!has_stop(&other, &person->stops[0]))
        report_pair(node, &person->stops[0], &there);
}

static void judge_relisted(struct node *node, const struct audit_item *suspect)
{
    const struct trail_stop here = trail_here(node, suspect->id);
    struct person mover;
    bool is_member = false;

    trace(node, trail_here(node, suspect->other), &mover);
    for (size_t i = 1; i < mover.count; i++)
        if (!has_stop(&mover, &here) &&
            !is_revoked(node, feeds_find(node, mover.stops[i].chapter)) &&
            trail_is_member(node, &mover.stops[i], &is_member) == OK && is_member)
            report_pair(node, &here, &mover.stops[i]);
}

void trail_checks_judge(struct node *node, uint32_t feed, size_t index)
{
    struct audit *audit = node->audit;
    const struct audit_item *suspect = &audit->suspects[feed].items[index];
    struct audit_item erased = items_make(AUDIT_ERASED_PRESENT, feed, suspect->id);
    struct person person;

    if (is_revoked(node, feed)) {
        if (suspect->rule == AUDIT_ERASED_PRESENT)
            items_report(audit, erased);
        return;
    }
    if (suspect->relisted) {
        judge_relisted(node, suspect);
        return;
    }
    trace(node, stop_in(node, feed, suspect->id), &person);
    if (person.erased && involves_this_node(node, &erased)) {
        erased.miscounted = member_checks_is_active(node, feed, erased.id);
        items_report(audit, erased);
    }
    for (size_t i = 1; i < person.count; i++) {
        const uint8_t *id = person.stops[i].member;
        const struct audit_item *earlier = items_find(audit, &audit->pass.people, id);

        judge_stop(node, &person.stops[0], &person.stops[i]);
        if (earlier != NULL)
            judge_branch(node, &person, earlier);
        else
            items_index(audit, &audit->pass.people, id,
                        &(struct audit_position){ feed, index });
    }
}
