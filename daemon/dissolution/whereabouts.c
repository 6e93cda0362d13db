/* SPDX-License-Identifier: MPL-2.0 */
/* whereabouts.c - Search the feeds for a revoked chapter's member, and record where they
 * went. */
#include "daemon/dissolution/whereabouts.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/day_start.h"
#include "daemon/records/erased.h"
#include "daemon/records/feed_end.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "proto/bug.h"
#include "proto/members/application.h"
#include "proto/members/link_rule.h"

#include <string.h>

enum status whereabouts_answer(struct node *node, const struct transfer *transfer,
                               struct transfer *out_answer)
{
    struct change record;
    const enum status status = typed_records_read(node, feeds_find(node, transfer->to),
                                                  RECORD_TRANSFER, transfer->id, &record);

    if (status != OK || !transfer_read(&record, transfer->to, out_answer))
        *out_answer = (struct transfer){ .state = TRANSFER_NONE };
    return status == NOT_FOUND ? OK : status;
}

/* A recovery puts the empty map in the place of a value that it has lost (R21.16). */
static bool has_fields(const struct node *node, uint32_t feed, const struct change *member)
{
    return member->value[TIER_HQ].size >
           (feeds_mark(node, feed, TIER_FEDERATION)->epoch > 1 ? 1 : 0);
}

enum status whereabouts_former_fields(struct node *node, const struct trail_stop *there,
                                      struct slice *out_value)
{
    const uint32_t own = feeds_find(node, there->chapter);
    struct trail_stop former;
    struct change member;
    enum status status = typed_records_read(node, own, RECORD_MEMBER, there->member, &member);

    if (status != OK || has_fields(node, own, &member) || BUG(REVOKED_RECEIVER_NOT_FILLED))
        return status == OK ? NOT_FOUND : status;
    if ((status = trail_follow(node, RECORD_ARRIVAL, there, &former)) != OK)
        return status;
    /* The arrival from an offer names HQ instead of the dissolved chapter. */
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        if (feed == own || !node->feeds->list[feed]->replica.revoked)
            continue;
        status = typed_records_read(node, feed, RECORD_MEMBER, former.member, &member);
        if (status == OK && member.value[TIER_HQ].size > 1) {
            *out_value = member.value[TIER_HQ];
            return OK;
        }
        if (status != OK && status != NOT_FOUND)
            return status;
    }
    return NOT_FOUND;
}

/* The arrival stays when the new chapter removes or erases the member.  A full feed has only
 * the member. */
enum status whereabouts_check(struct node *node, const struct trail_stop *there)
{
    const uint32_t feed = feeds_find(node, there->chapter);
    uint8_t id[ID_SIZE];
    struct change record;
    struct slice fields;
    enum status status;

    erased_record_id(RECORD_ARRIVAL, there->member, id);
    if ((status = typed_records_read(node, feed, RECORD_ARRIVAL, id, &record)) == NOT_FOUND)
        status = typed_records_read(node, feed, RECORD_MEMBER, there->member, &record);
    if (status != OK)
        return status;
    /* If the new chapter lost its disk now, it could fetch tier hq back only from HQ. */
    if (!feed_end_is_final(node, there->chapter))
        return (record.tiers & TIERS_HQ) || BUG(MOVED_WITHOUT_TIER_HQ) ? OK : AGAIN;
    /* The rewrite of the revoked new chapter's feed has yet to copy the fields. */
    status = whereabouts_former_fields(node, there, &fields);
    return status == OK ? AGAIN : status == NOT_FOUND ? OK : status;
}

void whereabouts_list_receivers(struct node *node, struct receivers *out_receivers)
{
    out_receivers->count = 0;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        struct typed_records arrivals = typed_records_of(node, feed, RECORD_ARRIVAL);
        struct change arrival;

        if (feed != node->feeds->own && typed_records_next(&arrivals, &arrival))
            out_receivers->feeds[out_receivers->count++] = feed;
    }
}

/* Check whether a chapter has taken the member in and has not given them up.  An import that
 * was undone, or a transfer that was taken back, leaves only its arrival. */
static enum status check_kept(struct node *node, uint32_t feed, const struct trail_stop *here,
                              const struct trail_stop *there)
{
    struct trail_stop other;
    struct slice erasure;
    bool is_member = false;
    enum status status = trail_follow(node, RECORD_ARRIVAL, there, &other);

    if (status != OK)
        return status;
    /* A revoked chapter with this id may also be the one that the member came from. */
    if (node->feeds->list[feed]->replica.revoked && strcmp(other.chapter, here->chapter) != 0)
        return NOT_FOUND;
    if ((status = trail_is_member(node, there, &is_member)) != OK || is_member)
        return status == OK ? whereabouts_check(node, there) : status;
    status = erased_record(node, feed, there->member, &erasure);
    return status == NOT_FOUND ? trail_follow(node, RECORD_DEPARTURE, there, &other) : status;
}

/* R25.13: the feed still has a member whom HQ has taken in, if no node could supply its end. */
static bool was_rescued(struct node *node, const struct trail_stop *here,
                        struct trail_stop *out_there)
{
    struct trail_stop former = *here;
    struct change member;

    if (!trail_go_back(node, &former) || strcmp(former.chapter, "hq") == 0 ||
        !typed_records_get(node, node->feeds->own, RECORD_MEMBER, former.member, &member))
        return false;
    *out_there = trail_here(node, former.member);
    return true;
}

enum status whereabouts_search(struct node *node, const struct receivers *receivers,
                               const struct trail_stop *here, bool offers_too,
                               struct trail_stop *out_there)
{
    enum status status;

    if (was_rescued(node, here, out_there))
        return OK;
    /* A restored HQ may hold a copy of the feed from before a transfer to HQ itself. */
    *out_there = trail_after_transfer(here, "hq");
    status = check_kept(node, node->feeds->own, here, out_there);
    for (size_t i = 0; i < receivers->count && status == NOT_FOUND; i++) {
        const char *code = node->feeds->list[receivers->feeds[i]]->stored.origin;

        if (strcmp(code, here->chapter) == 0)
            continue;
        *out_there = trail_at(code, here->member);
        status = check_kept(node, receivers->feeds[i], here, out_there);
        if (status != NOT_FOUND)
            continue;
        *out_there = trail_after_transfer(here, code);
        status = check_kept(node, receivers->feeds[i], here, out_there);
        if (status != NOT_FOUND || !offers_too)
            continue;
        *out_there = trail_after_offer(here, code);
        status = whereabouts_check(node, out_there);
    }
    return status;
}

/* The arrival comes last, because it lets the member be purged. */
enum status whereabouts_note_move(struct node *node, const struct trail_stop *here,
                                  const struct trail_stop *there)
{
    bool moved = false;

    if (day_start_awaits_opening(node))
        return AGAIN;
    enum status status = there == NULL || strcmp(there->chapter, "hq") == 0
                             ? OK
                             : trail_put(node, RECORD_DEPARTURE, here->member, there);

    if (status != OK || (status = trail_put(node, RECORD_ARRIVAL, here->member, here)) != OK ||
        (status = trail_has_moved(node, here, &moved)) != OK)
        return status;
    return moved ? OK : TOO_LARGE;
}

static bool has_own_facts(const struct slice values[TIERS_ALL])
{
    struct layers layers;

    layers_read(values, &layers);
    if (layers_get(&layers, "mail").shown.size != 0) /* it goes along, even if it is HQ's */
        return true;
    for (size_t i = 0; i < layers.count; i++) {
        const struct layer_field *field = &layers.fields[i];

        if (field->own.size != 0 && !layers_is_link(field->name) &&
            !slice_is_text(field->name, "kind") && !slice_is_text(field->own, "pending"))
            return true;
    }
    return false;
}

bool whereabouts_stays_at_hq(const char *chapter, const char *into, const struct change *member)
{
    const struct slice values[TIERS_ALL] = { member->value[TIER_FEDERATION],
                                             member->value[TIER_HQ] };
    struct member_facts facts;

    member_facts_of(member->value[TIER_FEDERATION], &facts);
    if (facts.hq_link == HQ_LINK_NONE || application_is_kept(facts.hq_link, facts.status))
        return false;
    const bool is_linked = hq_link_is_linked(facts.hq_link);
    const bool has_receiver = into[0] != '\0' && strcmp(into, "hq") != 0;

    if (history_text(values, HQ_ID_FIELD).size == 0 || (is_linked && !has_receiver))
        return is_linked;
    const bool has_answer = link_state_of(values[TIER_HQ]).known
                                ? has_own_facts(values)
                                : is_linked && facts.status != MEMBER_PENDING;

    return !(has_receiver && has_answer) && !link_is_listed(chapter, member->id, values);
}

enum status whereabouts_is_erased(struct node *node, const uint8_t member[ID_SIZE],
                                  bool *out_erased)
{
    enum erased_how erased = ERASED_NOT;
    const enum status status = erased_find(node, ERASED_ID, slice_of(member, ID_SIZE), &erased);

    *out_erased = erased == ERASED_HERE;
    return status;
}
