/* SPDX-License-Identifier: MPL-2.0 */
/* sim_final.c - what must hold once the faults have stopped: all agree, nothing was lost. */
#include <string.h>

#include "daemon/core/freshness.h"
#include "daemon/days/days.h"
#include "daemon/own/tiers.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/persons.h"
#include "daemon/records/restored.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/resume.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_applicants.h"
#include "tests/sim/sim_clocks.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_replacements.h"
#include "tests/sim/sim_residents.h"
#include "tests/sim/sim_transfers.h"

/* --- agreement ---------------------------------------------------------------------------- */

static const struct node_feed *feed_at(int index, int origin)
{
    const struct node *node = world.nodes[index].node;
    const uint32_t feed = feeds_find(node, world.nodes[origin].code);

    return feed != NO_PEER ? node->feeds->list[feed] : NULL;
}

static bool same(const struct node_feed *a, const struct node_feed *b)
{
    return a != NULL && b != NULL &&
           memcmp(a->replica.feed.tier[0].hash, b->replica.feed.tier[0].hash, HASH_SIZE) == 0;
}

static bool is_frozen(const struct node_feed *feed)
{
    return feed != NULL && feed->replica.feed.freeze != FREEZE_NONE;
}

static bool stands_at_its_end(int index, int origin)
{
    const struct roster_node *place =
        roster_find(world.nodes[0].node, world.nodes[origin].code);
    const struct node_feed *feed = feed_at(index, origin);

    return feed != NULL && feed->replica.feed.tier[0].epoch == place->entry.until_epoch &&
           feed->replica.feed.tier[0].seq == place->entry.until_seq;
}

static bool is_in_custody(int origin)
{
    const struct roster_node *place =
        roster_find(world.nodes[0].node, world.nodes[origin].code);

    return place != NULL && place->entry.custody;
}

/* An honest origin ends its fork by recovering. */
static bool may_stay_forked(int origin)
{
    return world.tainted[origin] && (sim_lies(origin) || sim_is_shut_out(origin));
}

/* Everybody holds what the origin has, which is no old copy any more; or everybody has seen
 * that it lied. */
static bool feed_settled(int origin)
{
    /* Of who was shut out all have what HQ has. */
    const bool ended = sim_is_shut_out(origin);
    const int writer = ended ? 0 : origin;
    const enum epoch_phase phase = world.nodes[writer].node->signing->phase;
    int nodes = 0;
    int frozen = 0;
    int different = 0;

    for (int i = 0; i < world.plan.nodes; i++) {
        if (sim_is_shut_out(i))
            continue;
        nodes++;
        frozen += is_frozen(feed_at(i, origin));
        different += !same(feed_at(i, origin), feed_at(writer, origin));
    }
    if (is_in_custody(origin))
        return frozen == 0 && different == 0 && stands_at_its_end(0, origin);
    /* Once HQ has named its instance, an origin comes back by itself, also after a fork. */
    if (may_stay_forked(origin) && frozen != 0)
        return ended || (frozen == nodes && phase != EPOCH_FETCHING &&
                         phase != EPOCH_REPLACING && phase != EPOCH_BEGINNING);
    if (ended)
        return different == 0 && stands_at_its_end(0, origin);
    return different == 0 && !world.nodes[origin].node->signing->recovering &&
           feed_at(origin, origin)->replica.feed.tier[0].seq != 0;
}

/* HQ holds tier hq of every origin at the same head as its federation tier. */
static bool tiers_meet(void)
{
    const struct node *hq = world.nodes[0].node;

    for (size_t i = 0; i < hq->feeds->replica.feed_count; i++) {
        const struct feed *feed = &hq->feeds->list[i]->replica.feed;

        if (!may_stay_forked(sim_node_of(feed->origin)) &&
            (!sim_is_shut_out(sim_node_of(feed->origin)) ||
             is_in_custody(sim_node_of(feed->origin))) &&
            memcmp(feed->tier[0].hash, feed->tier[1].hash, HASH_SIZE) != 0)
            return false;
    }
    return !hq->persons->due;
}

static bool all_current(int index)
{
    struct node *node = world.nodes[index].node;

    beats_take_all_waiting(node); /* as a request does */
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        const enum feed_state state = freshness_state(&feed->replica, &node->feeds->hq_beats,
                                                      node->self->is_hq, world.now_ms);

        const int origin = sim_node_of(feed->replica.feed.origin);

        if (state != (sim_is_shut_out(origin) ? STATE_REVOKED : STATE_CURRENT) &&
            !may_stay_forked(origin))
            return false;
    }
    return true;
}

/* A node signs its tally a minute after a recovery.  sim_days.c does not wait for the tally of
 * an origin that may have forked, but the federation is not at rest before it is signed. */
static bool is_about_to_sign(int index)
{
    struct node *node = world.nodes[index].node;
    const char *error;
    const char *remedy;
    bool waits;

    world.active = index;
    waits = (node->day_start->last < node->calendar->newest && restored_awaits_surplus(node)) ||
            (day_start_is_due(node) && signing_ready(node, &error, &remedy) == OK);
    store_abort(&node->turn->txn);
    return waits;
}

bool sim_fork_owes_tally(void)
{
    for (int i = 0; i < world.plan.nodes; i++)
        if (world.tainted[i] && world.nodes[i].node != NULL && !sim_is_shut_out(i) &&
            is_about_to_sign(i))
            return true;
    return false;
}

/* What is lacking; NULL: nothing. */
static const char *unsettled(void)
{
    for (int i = 0; i < world.plan.nodes; i++)
        if (world.nodes[i].node == NULL && !sim_is_shut_out(i))
            return "a node is down";
    for (size_t i = 0; i < SIM_REQUESTS_MAX; i++)
        if (world.requests[i].open)
            return "somebody waits for an answer";
    if (sim_replacements_unsettled() != NULL)
        return sim_replacements_unsettled();
    for (int i = 0; i < world.plan.nodes; i++) {
        if (!feed_settled(i))
            return world.nodes[i].code;
        if (!sim_is_shut_out(i) && !all_current(i))
            return "not all are current";
        if (!sim_is_shut_out(i) && is_about_to_sign(i))
            return "a tally after a recovery";
        if (sim_awaits_new_keys(i))
            return "new keys for a chapter";
    }
    if (!sim_transfers_settled())
        return "a member who moves";
    if (sim_dissolutions_unsettled() != NULL)
        return sim_dissolutions_unsettled();
    if (sim_applicants_unsettled() != NULL)
        return sim_applicants_unsettled();
    if (!sim_days_settled())
        return "a day";
    if (sim_clocks_unsettled() != NULL)
        return sim_clocks_unsettled();
    if (!tiers_meet())
        return "HQ's tiers of a feed, or its persons";
    return sim_rules_settled() ? sim_held_unsettled() : "what operators asked for";
}

bool sim_settled(void)
{
    return unsettled() == NULL;
}

static void explain_difference(void)
{
    for (int i = 0; i < world.plan.nodes; i++) {
        const struct node *node = world.nodes[i].node;

        if (node == NULL) {
            sim_trace("%s is down", world.nodes[i].code);
            continue;
        }
        for (size_t k = 0; k < node->feeds->replica.feed_count; k++) {
            const struct replica_feed *feed = &node->feeds->list[k]->replica;

            struct feed_term term;

            roster_term_of(node, feed->feed.origin, &term);
            sim_trace(
                "%s: %s at %llu:%llu / %llu:%llu, target %llu:%llu / %llu:%llu, pull %d %d,"
                " epoch %llu of %llx, closed at %llu, %s%s",
                node->self->code, feed->feed.origin,
                (unsigned long long)feed->feed.tier[0].epoch,
                (unsigned long long)feed->feed.tier[0].seq,
                (unsigned long long)feed->feed.tier[1].epoch,
                (unsigned long long)feed->feed.tier[1].seq,
                (unsigned long long)feed->tier[0].target.epoch,
                (unsigned long long)feed->tier[0].target.seq,
                (unsigned long long)feed->tier[1].target.epoch,
                (unsigned long long)feed->tier[1].target.seq, feed->pull[0].active,
                feed->pull[1].active, (unsigned long long)term.epoch,
                (unsigned long long)term.instance, (unsigned long long)term.closed_seq,
                freshness_state_name(freshness_state(feed, &node->feeds->hq_beats,
                                                     node->self->is_hq, world.now_ms)),
                feed->own && node->signing->recovering ? ", recovering" : "");
        }
    }
}

/* --- persons ------------------------------------------------------------------------------ */

#define ADDRESSES (SIM_EMAILS + SIM_APPLICANTS_MAX)
/* A chapter may keep addresses to itself.  A loss takes only those of which HQ had no copy. */
static bool may_lack_email(const struct node_feed *feed, const uint8_t id[ID_SIZE])
{
    const int origin = sim_node_of(feed->stored.origin);

    /* Without its settings, a chapter shares no new values until its operator confirms them. */
    if (world.settings_lost[origin] && world.nodes[origin].node->tier_config->unconfirmed)
        return true;
    for (const struct sim_op *op = world.ops; op < world.ops + world.op_count; op++)
        if (op->origin == origin && memcmp(op->id, id, ID_SIZE) == 0)
            return op->unsure || world.forked[origin] ||
                   world.choices[origin][FIELD_EMAIL].made ||
                   (world.losses > 1 && world.restored[origin]);
    /* Applicants and members who have moved have checks of their own. */
    return world.losses != 0 || world.hits[FAULT_DISSOLVE] != 0 ||
           world.choices[origin][FIELD_EMAIL].made;
}

static void count_persons(struct store_txn *txn, const struct node_feed *feed,
                          bool seen[ADDRESSES], uint64_t *anonymous)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change change;

    if (store_cursor_open(txn, feed->stored.tier[0].generation, TIERS_FEDERATION, 0, &cursor) !=
        OK)
        return;
    while (store_cursor_next(&cursor, &change) == OK) {
        struct member_facts facts;
        struct store_row row;
        struct slice email = SLICE_NONE;
        char text[64];
        unsigned number;
        bool found;

        if (change.type != RECORD_MEMBER || value_is_removal(change.value[0]))
            continue;
        member_facts_of(change.value[0], &facts);
        if (facts.status != MEMBER_ACTIVE || facts.kind != KIND_INDIVIDUAL ||
            facts.hq_link == HQ_LINK_HOME || facts.hq_link == HQ_LINK_EXTRA)
            continue;
        found = store_get_row(txn, feed->stored.tier[1].generation, change.id, &row) == OK;
        if (!mp_map_get_text(change.value[0], "email", &email) && found &&
            !mp_map_get_text(row.value[1], "email", &email) &&
            may_lack_email(feed, change.id)) {
            ++*anonymous;
            continue;
        }
        if (!found || !slice_copy_text(email, text, sizeof text) ||
            sscanf(text, "P%u@", &number) != 1 || number >= ADDRESSES) {
            sim_fail("a member at HQ without its tier hq");
            return;
        }
        seen[number] = true;
    }
}

static void check_persons(void)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const struct node *hq = world.nodes[0].node;
    bool seen[ADDRESSES] = { false };
    uint64_t expected = 0;
    uint64_t counted = 0;

    for (int i = 0; i < world.plan.nodes; i++)
        if (may_stay_forked(i) && !sim_is_shut_out(i))
            return; /* HQ's tiers of a liar's feed may stay apart permanently */
    if (store_begin_read(hq->turn->store, &txn) != OK)
        return;
    for (size_t i = 0; i < hq->feeds->replica.feed_count; i++)
        if (hq->feeds->list[i]->stored.tier[0].generation != 0 &&
            !sim_is_shut_out(sim_node_of(hq->feeds->list[i]->stored.origin)) &&
            !roster_find(hq, hq->feeds->list[i]->stored.origin)->entry.is_group)
            count_persons(&txn, hq->feeds->list[i], seen, &expected);
    for (int i = 0; i < ADDRESSES; i++)
        expected += seen[i];
    if (store_person_count(&txn, &counted) != OK || counted != expected)
        sim_fail("HQ counts %llu persons, the rows say %llu", (unsigned long long)counted,
                 (unsigned long long)expected);
}

/* --- disk --------------------------------------------------------------------------------- */

/* No rows are left but those of feeds and of transfers under way. */
static void check_leftovers(int index)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const struct node *node = world.nodes[index].node;
    uint32_t highest = 0;

    if (node->pending_work->sweep_more)
        sim_fail("%s does not delete what it discarded", node->self->code);
    if (store_begin_read(node->turn->store, &txn) != OK)
        return;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
            if (node->feeds->list[i]->stored.tier[tier].generation > highest)
                highest = node->feeds->list[i]->stored.tier[tier].generation;
    for (uint32_t generation = 1; generation < highest + 32; generation++) {
        struct store_retained retained = { .origin = "" };
        struct store_staging staging;
        uint64_t rows = 0;
        bool known = false;

        if (store_count_rows(&txn, generation, 0, 1, &rows) != OK || rows == 0)
            continue;
        for (size_t i = 0; i < node->feeds->replica.feed_count && !known; i++) {
            const struct node_feed *feed = node->feeds->list[i];

            known = feed->stored.tier[0].generation == generation ||
                    feed->stored.tier[1].generation == generation;
            for (unsigned tiers = 1; tiers <= TIERS_BOTH && !known; tiers++)
                known = store_get_staging(&txn, feed->stored.origin, tiers, &staging) == OK &&
                        staging.generation == generation;
        }
        for (size_t i = 0; i < node->feeds->replica.feed_count && !known; i++)
            known = store_get_staging(&txn, node->feeds->list[i]->stored.origin,
                                      TIERS_FEDERATION | STAGING_ASIDE, &staging) == OK &&
                    staging.generation == generation;
        while (!known && store_next_retained(&txn, &retained, &retained) == OK)
            known = retained.generation == generation; /* until its origin has taken it back */
        if (!known)
            sim_fail("%s keeps rows that belong to nothing", node->self->code);
    }
}

/* --- all of it ---------------------------------------------------------------------------- */

/* A chapter that may not sign after a fork must not announce an address (own/address.c). */
static bool must_announce_move(int index)
{
    const struct sim_node *sim = &world.nodes[index];

    return sim->moves != 0 && sim->node != NULL &&
           !(world.tainted[index] && sim->node->signing->recovering);
}

/* Whoever moved is dialled where it is now, and nowhere else, by all who still belong.  HQ's
 * roster alone tells them, so nothing is asked of an HQ that may not sign after a fork. */
static void check_addresses(int index)
{
    const struct node *node = world.nodes[index].node;
    const struct node *hq = world.nodes[0].node;
    const struct roster_node *place =
        hq != NULL ? roster_find(hq, world.nodes[index].code) : NULL;

    if (place == NULL || place->entry.state != CHAPTER_ENROLLED || hq->signing->recovering)
        return;
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        for (int k = 0; k < world.plan.nodes && link->dialled; k++)
            if (must_announce_move(k) && link->peer != NO_PEER &&
                strcmp(node->feeds->peers[link->peer]->code, world.nodes[k].code) == 0 &&
                strcmp(link->address, world.nodes[k].address) != 0)
                sim_fail("%s dials %s at %s, and not at %s", world.nodes[index].code,
                         world.nodes[k].code, link->address, world.nodes[k].address);
    }
}

void sim_check_final(bool at_rest)
{
    if (sim_failed())
        return;
    if (!sim_settled()) {
        sim_trace("unsettled: %s", unsettled());
        explain_difference();
        sim_explain_rules();
        sim_fail("no agreement after the faults stopped (%s)", unsettled());
        world.failure_kind = unsettled(); /* a smaller plan must leave the same unfinished */
        return;
    }
    for (int i = 0; i < world.plan.nodes && !sim_failed(); i++) {
        if (world.nodes[i].node == NULL)
            continue;
        sim_check_rows(i);
        sim_check_promises(i);
        if (at_rest)
            check_leftovers(i);
        if (at_rest)
            check_addresses(i);
    }
    if (!sim_failed())
        check_persons();
    if (!sim_failed() && at_rest)
        sim_check_rules_final();
    if (!sim_failed() && at_rest)
        sim_held_check_final();
    if (!sim_failed() && at_rest)
        sim_residents_check_final();
    if (!sim_failed() && at_rest)
        sim_applicants_check_final();
    if (!sim_failed() && at_rest)
        sim_days_check_final();
    if (!sim_failed() && at_rest)
        sim_clocks_check_final();
}
