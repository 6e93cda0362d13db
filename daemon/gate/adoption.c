/* SPDX-License-Identifier: MPL-2.0 */
/* adoption.c - Look up an id among all feeds' members, erasures, departures and transfers. */
#include "daemon/gate/adoption.h"
#include "daemon/gate/outgoing.h"
#include "daemon/gate/trail.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/write.h"
#include "daemon/records/erased.h"
#include "daemon/records/reminders.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <string.h>

#define ARRIVAL_BYTES_MAX 128 /* of a feed's size limit, in either tier */

/* --- the feeds ---------------------------------------------------------------------------- */

static void load(struct node *node, struct adoption *adoption)
{
    const size_t count = node->feeds->replica.feed_count;

    adoption->loaded = true;
    for (size_t i = 0; i < count; i++)
        adoption->any_revoked |= node->feeds->list[i]->replica.revoked;
    for (uint32_t i = 0; adoption->any_revoked && i < count; i++)
        adoption->has_endings[i] = !typed_records_none(node, i, RECORD_ERASURE) ||
                                   !typed_records_none(node, i, RECORD_DEPARTURE);
}

/* --- one id ------------------------------------------------------------------------------- */

static enum status check_ending(struct node *node, uint32_t feed, const struct trail_stop *stop,
                                bool imported, struct adoption_verdict *verdict)
{
    struct trail_stop later;
    struct slice value;
    enum status status = reminders_find(node, stop->chapter, stop->member) == REMINDER_PROVEN
                             ? OK
                             : erased_record(node, feed, stop->member, &value);

    if (status == OK)
        (void)snprintf(verdict->refusal, sizeof verdict->refusal,
                       "this member was erased and is not added again. %sA person "
                       "who rejoins gets a new id",
                       imported ? "Delete the row. " : "");
    else if (status == NOT_FOUND &&
             (status = trail_follow(node, RECORD_DEPARTURE, stop, &later)) == OK &&
             (strcmp(later.chapter, node->self->code) != 0 ||
              memcmp(later.member, stop->member, ID_SIZE) != 0))
        (void)snprintf(verdict->refusal, sizeof verdict->refusal,
                       "this member was already transferred to chapter %s. %s", later.chapter,
                       imported
                           ? "Delete the row, or ask that chapter to transfer them to you"
                           : "Ask that chapter to make the change, or to transfer them to you");
    return status == NOT_FOUND ? OK : status;
}

/* Count the chapters that had the member before this one. */
static size_t count_arrivals(struct node *node, struct trail_stop stop)
{
    size_t count = 0;

    while (count < TRAIL_STOPS_MAX && trail_follow(node, RECORD_ARRIVAL, &stop, &stop) == OK)
        count++;
    return count;
}

/* If several revoked chapters have the member, the one that took the member in last is chosen.
 * Its arrival leads to the others. */
static enum status check_feed(struct node *node, const struct adoption *adoption, uint32_t feed,
                              const uint8_t id[ID_SIZE], bool imported,
                              struct adoption_verdict *verdict)
{
    const struct replica_feed *replica = &node->feeds->list[feed]->replica;
    struct trail_stop stop = trail_here(node, id);
    struct trail_stop chosen = stop;
    struct change member;
    const enum status status = replica->revoked
                                   ? typed_records_read(node, feed, RECORD_MEMBER, id, &member)
                                   : NOT_FOUND;

    memcpy(stop.chapter, replica->feed.origin, CODE_SIZE);
    memcpy(chosen.chapter, verdict->from, CODE_SIZE);
    if (status == OK &&
        (verdict->from[0] == '\0' || count_arrivals(node, stop) > count_arrivals(node, chosen)))
        memcpy(verdict->from, stop.chapter, CODE_SIZE);
    if (status != OK && status != NOT_FOUND)
        return status;
    return adoption->has_endings[feed] ? check_ending(node, feed, &stop, imported, verdict)
                                       : OK;
}

static enum status check_offers(struct node *node, const uint8_t id[ID_SIZE], bool imported,
                                struct adoption_verdict *verdict)
{
    uint8_t departure[ID_SIZE];

    erased_record_id(RECORD_DEPARTURE, id, departure);
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        struct outgoing_search search;
        const enum status status = outgoing_search(node, feed, departure, &search);

        if (status != OK)
            return status;
        while (outgoing_next(&search))
            if (search.transfer.state == TRANSFER_RELEASED)
                (void)snprintf(verdict->refusal, sizeof verdict->refusal,
                               "this member is being transferred to chapter %s, which has yet "
                               "to accept them. %s",
                               search.transfer.to,
                               imported ? "Delete the row"
                                        : "Ask that chapter to accept the transfer, and to "
                                          "make the change there");
    }
    return OK;
}

enum status adoption_check(struct node *node, struct adoption *adoption,
                           const uint8_t id[ID_SIZE], bool imported,
                           struct adoption_verdict *out_verdict)
{
    const struct trail_stop here = trail_here(node, id);
    struct adoption_verdict verdict = { .from = "" };
    bool is_member = false;
    enum status status = OK;

    if (!adoption->loaded)
        load(node, adoption);
    if (adoption->any_revoked)
        status = trail_is_member(node, &here, &is_member);
    if (status == OK && adoption->any_revoked && !is_member) {
        status = check_offers(node, id, imported, &verdict);
        for (uint32_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++)
            if (i != node->feeds->own)
                status = check_feed(node, adoption, i, id, imported, &verdict);
    }
    if (status != OK)
        return turn_check(node, status);
    if (!imported && verdict.from[0] != '\0' && verdict.refusal[0] == '\0' &&
        !write_held_by_current(node, id))
        (void)snprintf(
            verdict.refusal, sizeof verdict.refusal,
            "that member belongs to another chapter, %s, which HQ has revoked. To take "
            "its members in, import its export",
            verdict.from);
    *out_verdict = verdict;
    return OK;
}

enum status adoption_record(struct node *node, const uint8_t id[ID_SIZE], const char *from,
                            struct write_usage *trial)
{
    struct trail_stop former = trail_here(node, id);

    if (trial != NULL) {
        trial->records++;
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
            trial->bytes[tier] += ARRIVAL_BYTES_MAX;
        return OK;
    }
    (void)snprintf(former.chapter, sizeof former.chapter, "%s", from);
    return turn_check(node, trail_put(node, RECORD_ARRIVAL, id, &former));
}
