/* SPDX-License-Identifier: MPL-2.0 */
/* stand_in.c - Build a tally from this node's copy of another chapter's members. */
#include "daemon/days/stand_in.h"
#include "daemon/days/compare.h"
#include "daemon/days/ledger.h"
#include "daemon/gate/trail.h"
#include "daemon/io/clock.h"
#include "daemon/own/history.h"
#include "daemon/own/join_dates.h"
#include "daemon/records/calendar.h"
#include "daemon/records/restored.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"

struct stand_in stand_in_of(struct node *node, int32_t date, uint32_t feed, const char *into)
{
    const bool is_merger = into[0] != '\0';
    const uint32_t named = feeds_find(node, into);
    const uint32_t receiver = named != NO_PEER ? named : feed;

    return (struct stand_in){ .node = node,
                              .code = node->feeds->list[feed]->stored.origin,
                              .rule = { date, year_of_feed(node, receiver) },
                              .is_merger = is_merger,
                              .receiver = receiver,
                              .takes_moved = is_merger && node->self->is_hq &&
                                             receiver != node->feeds->own &&
                                             calendar_is_opened(calendar_of(node), date) &&
                                             restored_get(node).went_back_s >=
                                                 (uint64_t)date_midnight(date) };
}

enum status stand_in_includes(const struct stand_in *stand_in,
                              const struct counted_member *member)
{
    int32_t expires;
    bool has_moved = false;

    /* HQ's record decides for a linked member. */
    if (!member->counts)
        return stand_in->is_merger ? NOT_FOUND : OK;
    if (date_parse(history_text(member->values, "expires"), &expires) &&
        lapse_rule_judge(stand_in->rule, expires) == LAPSE_DUE)
        return NOT_FOUND;
    if (join_dates_of(member->values) > stand_in->rule.date)
        return NOT_FOUND;
    if (!stand_in->is_merger || stand_in->takes_moved)
        return OK;
    const struct trail_stop here = trail_at(stand_in->code, member->id);
    const enum status status = trail_has_moved(stand_in->node, &here, &has_moved);

    return has_moved ? NOT_FOUND : status;
}

struct moved_walk {
    const struct stand_in *stand_in;
    counting_visit *visit;
    void *context;
};

/* Visit a member of the receiver under their former id, if the dissolved chapter's feed has
 * lost them. */
static enum status visit_moved(void *context, const struct counted_member *member)
{
    const struct moved_walk *walk = context;
    struct node *node = walk->stand_in->node;
    struct trail_stop stop =
        trail_at(node->feeds->list[walk->stand_in->receiver]->stored.origin, member->id);
    struct counted_member former = *member;
    bool is_member = false;

    if (!trail_go_back(node, &stop) || strcmp(stop.chapter, walk->stand_in->code) != 0)
        return OK;
    const enum status status = trail_is_member(node, &stop, &is_member);

    former.id = stop.member;
    former.seq = 0;
    return status != OK || is_member ? status : walk->visit(walk->context, &former);
}

enum status stand_in_walk(const struct stand_in *stand_in, const struct counting *counting,
                          counting_visit *visit, void *context)
{
    const enum status status = counting_walk(stand_in->node, counting, visit, context);
    struct counting at_receiver = *counting;

    if (status != OK || !stand_in->takes_moved)
        return status;
    at_receiver.feed = stand_in->receiver;
    return counting_walk(stand_in->node, &at_receiver, visit_moved,
                         &(struct moved_walk){ stand_in, visit, context });
}

struct adding {
    struct stand_in stand_in;
    struct tally_record *record;
};

/* A merger's figures start empty.  Those of any other chapter start with all its rows. */
static enum status add_member(void *context, const struct counted_member *member)
{
    const struct adding *adding = context;
    struct tally_record *record = adding->record;
    const enum status status = stand_in_includes(&adding->stand_in, member);
    struct member_facts facts;

    if (status != OK && status != NOT_FOUND)
        return status;
    member_facts_of(member->values[TIER_FEDERATION], &facts);
    if (status == OK)
        counting_add(&record->claimed, member);
    struct member_facts on_date = facts;

    on_date.status = status == OK ? MEMBER_ACTIVE : MEMBER_LAPSED;
    if (join_dates_of(member->values) > adding->stand_in.rule.date && status != OK)
        on_date.status = MEMBER_PENDING;
    if (adding->stand_in.is_merger) {
        figures_add(&record->figures, &on_date, status == OK);
    } else if (on_date.status != facts.status) {
        figures_add(&record->figures, &facts, -1);
        figures_add(&record->figures, &on_date, 1);
        record->tally.epoch = 0;
    }
    return OK;
}

enum status stand_in_count(struct node *node, const struct day_terms *terms, uint32_t feed,
                           const char *into, struct tally_record *out)
{
    struct adding adding = { stand_in_of(node, terms->date, feed, into), out };
    struct counting counting;
    enum status status;

    if ((status = counting_init(node, feed, terms, &counting)) != OK ||
        (status = compare_count(node, feed, terms->date, out)) != OK)
        return status;
    if (adding.stand_in.is_merger) {
        out->figures = out->linked = (struct figures){ 0 };
        out->stale_list = false;
        out->tally.epoch = 0;
        (void)slice_copy_text(slice_of_text(into), out->tally.into, CODE_SIZE);
    }
    out->claimed.known = true;
    return stand_in_walk(&adding.stand_in, &counting, add_member, &adding);
}

enum status stand_in_put(struct node *node, struct tally_record *record)
{
    uint8_t value[RECORD_SIZE_MAX];
    struct mp_writer writer;

    record->waiting = breakdown_expired(&record->claimed);
    record->has_past_grace = record->waiting != 0; /* none of them is past it */
    mp_writer_init(&writer, value, sizeof value);
    tally_record_write(&writer, record, NULL);
    ASSERT(writer.status == OK);
    return ledger_put(node, record->tally.date, record->tally.code, LEDGER_HQ_DRAFT,
                      mp_writer_bytes(&writer),
                      &(struct comparison){ .verdict = VERDICT_NOT_HELD });
}

/* An HQ that has been restored since the opening counts as soon as it can. */
enum status stand_in_make(struct node *node, const struct day *day, size_t index,
                          uint64_t *work)
{
    const struct day_terms *terms = &day->result.terms;
    const char *code = day->tallies[index].code;
    const uint32_t feed = feeds_find(node, code);
    struct ledger_entry entry;
    enum status status = ledger_get(node, terms->date, code, LEDGER_HQ_DRAFT, &entry);

    if (status != NOT_FOUND)
        return status;
    if (feed == NO_PEER || node->signing->recovering)
        return OK;
    if ((status = stand_in_count(node, terms, feed, day->tallies[index].into, &entry.record)) !=
        OK)
        return status;
    for (int kind = 0; kind < KINDS; kind++)
        for (int state = 0; state < STATUSES; state++)
            *work += entry.record.figures.by_status[kind][state];
    entry.record.tally.at = clock_wall_s();
    return stand_in_put(node, &entry.record);
}
