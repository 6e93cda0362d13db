/* SPDX-License-Identifier: MPL-2.0 */
/* sim_residents.c - Follow members through dissolutions and HQ's erasures. */
#include "tests/sim/sim_residents.h"
#include "tests/sim/sim_held.h"

#include <string.h>

#include "daemon/own/tiers.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "proto/members/transfer.h"

#define JOINED "2011-05-17"
#define SETTLE_MS 30000

struct sim_residents residents;

/* --- adding them -------------------------------------------------------------------------- */

static bool is_organization(size_t k)
{
    return k % 3 == 0;
}

static void add_resident(int index)
{
    const int number = (int)residents.count++;
    struct sim_resident *resident = &residents.list[number];
    uint64_t dice = sim_mix(world.plan.seed, 5300 + (uint64_t)number);
    struct sim_request *request = sim_open_request(index);
    struct mp_writer writer;
    char id[UUID_TEXT_SIZE];

    ASSERT(request != NULL);
    (void)snprintf(resident->name, sizeof resident->name, "resident %02d name", number % 100);
    (void)snprintf(resident->email, sizeof resident->email, "resident%02d@example.org",
                   number % 100);
    (void)snprintf(resident->expires, sizeof resident->expires, "20%02d-12-30",
                   (60 + number) % 100);
    sim_draw_id(&dice, resident->ids[index]);
    uuid_format(resident->ids[index], id);
    resident->homes = 1u << index;
    sim_begin_request(&writer, "members.apply", 1);
    mp_write_text(&writer, "ops");
    mp_write_array(&writer, 1);
    mp_write_map(&writer, 3);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 5);
    mp_write_key_text(&writer, "email", resident->email);
    mp_write_key_text(&writer, "expires", resident->expires);
    mp_write_key_text(&writer, "joined", JOINED);
    mp_write_key_text(&writer, "kind",
                      is_organization((size_t)number) ? "organization" : "affiliate");
    mp_write_key_text(&writer, "name", resident->name);
    mp_write_key_text(&writer, "id", id);
    mp_write_key_text(&writer, "op", "put");
    request->asked = ASKED_OTHER;
    sim_trace("%s is %s at %s", resident->name, id, world.nodes[index].code);
    sim_deliver_control(index, request->link, mp_writer_bytes(&writer));
}

static bool all_have_them(void)
{
    for (size_t k = 0; k < residents.count; k++) {
        for (int i = 0; i < world.plan.nodes; i++)
            if (world.nodes[i].node != NULL && residents.views[i].feeds_with[k] == 0)
                return false;
        if (residents.views[0].named[k] == 0)
            return false;
    }
    return true;
}

void sim_residents_settle(void)
{
    const int64_t until_ms = world.now_ms + SETTLE_MS;

    if (!sim_has_dissolutions())
        return;
    sim_run_until(world.now_ms + 500);
    for (int i = 0; i < world.plan.nodes; i++) {
        const uint64_t count = sim_mix(world.plan.seed, 5200 + (uint64_t)i) % 16;

        for (uint64_t k = 0; world.nodes[i].node != NULL && 4 * k < count; k++)
            add_resident(i);
    }
    while (!all_have_them() && world.now_ms < until_ms && sim_step(until_ms))
        ;
    if (!all_have_them())
        sim_fail("the residents do not reach every node");
}

struct sim_resident *sim_resident_of(const uint8_t id[ID_SIZE])
{
    for (size_t k = 0; k < residents.count; k++)
        for (int i = 0; i < world.plan.nodes; i++)
            if (memcmp(residents.list[k].ids[i], id, ID_SIZE) == 0)
                return &residents.list[k];
    return NULL;
}

/* --- reading a store ---------------------------------------------------------------------- */

static bool has_text(struct slice map, const char *key, const char *wanted)
{
    struct slice text;

    return mp_map_get_text(map, key, &text) && slice_is_text(text, wanted);
}

/* A chapter, or its recovery, may move a field into a tier that fewer nodes hold. */
static void note_restrictions(int index)
{
    const struct tier_config *config = world.nodes[index].node->tier_config;

    if (tiers_of_value(config, slice_of_text("email"), SLICE_NONE, false) != TIER_HQ)
        residents.hide_email |= 1u << index;
    if (tiers_of_value(config, slice_of_text("joined"), SLICE_NONE, false) != TIER_FEDERATION)
        residents.hide_joined |= 1u << index;
}

static bool is_named(struct store_txn *txn, const struct node_feed *held,
                     const struct change *row, const struct sim_resident *resident)
{
    const uint32_t generation = held->stored.tier[TIER_HQ].generation;
    struct store_row wider;

    return generation != 0 && store_get_row(txn, generation, row->id, &wider) == OK &&
           (wider.tiers & TIERS_HQ) &&
           (has_text(row->value[TIER_FEDERATION], "name", resident->name) ||
            has_text(wider.value[TIER_HQ], "name", resident->name)) &&
           (has_text(wider.value[TIER_HQ], "email", resident->email) ||
            ((resident->homes | 1u << sim_node_of(held->stored.origin)) &
             residents.hide_email));
}

/* If the origin hides the expiry date, other nodes go by the id that its store has shown. */
static bool is_row_of(struct store_txn *txn, const struct node_feed *held,
                      const struct change *row, const struct sim_resident *resident)
{
    return has_text(row->value[TIER_FEDERATION], "expires", resident->expires) ||
           memcmp(resident->ids[sim_node_of(held->stored.origin)], row->id, ID_SIZE) == 0 ||
           (held->replica.own && is_named(txn, held, row, resident));
}

static void read_member(int index, struct store_txn *txn, const struct node_feed *held,
                        const struct change *row)
{
    const int origin = sim_node_of(held->stored.origin);
    const struct slice value = row->value[TIER_FEDERATION];
    struct sim_view *view = &residents.views[index];

    view->members[origin]++;
    for (size_t k = 0; k < residents.count; k++) {
        struct sim_resident *resident = &residents.list[k];

        if (!is_row_of(txn, held, row, resident))
            continue;
        if (view->feeds_with[k] >> origin & 1)
            sim_fail("%s is twice in the feed of %s", resident->name, held->stored.origin);
        if (!(resident->homes >> origin & 1))
            sim_trace("%s arrives at %s", resident->name, held->stored.origin);
        resident->homes |= 1u << origin;
        memcpy(resident->ids[origin], row->id, ID_SIZE);
        view->feeds_with[k] |= 1u << origin;
        view->named[k] |= (unsigned)is_named(txn, held, row, resident) << origin;
        if (!has_text(value, "status", "active") ||
            !(has_text(value, "joined", JOINED) || (resident->homes & residents.hide_joined)))
            sim_fail("%s has lost the status or the join date at %s", resident->name,
                     held->stored.origin);
    }
}

static void read_transfer(struct sim_view *view, const char *origin, const struct change *row)
{
    struct transfer transfer;
    struct sim_resident *resident;

    if (!transfer_read(row, origin, &transfer))
        return;
    if (strcmp(transfer.from, origin) == 0 && (resident = sim_resident_of(transfer.member))) {
        if (transfer.dissolved[0] != '\0')
            view->offered[resident - residents.list] = true;
        else
            memcpy(resident->transfer, transfer.id, ID_SIZE);
    }
    for (size_t k = 0; k < residents.count; k++)
        if (memcmp(residents.list[k].transfer, row->id, ID_SIZE) == 0)
            *(strcmp(transfer.from, origin) == 0 ? &view->relocating[k] : &view->answered[k]) =
                true;
}

static void read_feed(int index, struct store_txn *txn, const struct node_feed *held)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = held->stored.tier[TIER_FEDERATION].generation;
    struct change row;

    if (generation == 0 ||
        store_cursor_open(txn, generation, TIERS_FEDERATION, 0, &cursor) != OK)
        return;
    while (store_cursor_next(&cursor, &row) == OK)
        if (row.type == RECORD_MEMBER && !value_is_removal(row.value[TIER_FEDERATION]))
            read_member(index, txn, held, &row);
        else if (row.type == RECORD_TRANSFER)
            read_transfer(&residents.views[index], held->stored.origin, &row);
}

static void read_view(int index)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const struct node *node = world.nodes[index].node;
    struct sim_view *view = &residents.views[index];

    if (store_begin_read(node->turn->store, &txn) != OK)
        return;
    memset(view, 0, sizeof *view);
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *held = node->feeds->list[i];
        const struct roster_node *place = roster_find(node, held->stored.origin);
        const int origin = sim_node_of(held->stored.origin);

        read_feed(index, &txn, held);
        if (place == NULL)
            continue;
        view->revoked |= (unsigned)(place->entry.state == CHAPTER_REVOKED) << origin;
        view->dissolved |= (unsigned)(place->entry.dissolved != 0) << origin;
        view->custody |= (unsigned)place->entry.custody << origin;
        memcpy(view->into[origin], place->entry.into, CODE_SIZE);
    }
}

/* --- after each turn ---------------------------------------------------------------------- */

static bool has_several(unsigned set)
{
    return (set & (set - 1)) != 0;
}

static unsigned restored_nodes(void)
{
    unsigned set = 0;

    for (int i = 0; i < world.plan.nodes; i++)
        set |= (unsigned)world.restored[i] << i;
    return set;
}

/* Two chapters can complete a transfer while HQ hears neither.  An HQ that must be able to
 * dissolve a chapter whose machine is gone cannot wait for what that chapter may have done. */
static void note_handover(size_t k)
{
    struct sim_resident *resident = &residents.list[k];
    const struct sim_view *view = &residents.views[0];

    if (resident->handed_over)
        return;
    resident->handed_over =
        view->offered[k] || ((view->feeds_with[k] & 1) && (resident->homes & view->dissolved));
    if (!resident->handed_over)
        resident->transfer_heard |=
            view->relocating[k] && (view->answered[k] || has_several(view->feeds_with[k]) ||
                                    !(world.plan.faults & FAULTS_OF_PACKETS));
}

static bool is_transfer_unheard(const struct sim_resident *resident)
{
    return resident->relocated && resident->handed_over && !resident->transfer_heard;
}

/* Copies of feeds may lag, so go by what each chapter has in its own feed. */
static void check_counted_once(size_t k)
{
    unsigned own = 0;

    for (int i = 0; i < world.plan.nodes; i++)
        own |= residents.views[i].feeds_with[k] & 1u << i;
    if (!world.restored[0] && !world.thief_signed && !is_transfer_unheard(&residents.list[k]) &&
        has_several(own & ~residents.views[0].revoked & ~restored_nodes()))
        sim_fail("%s is in two chapters", residents.list[k].name);
}

/* R25.1: HQ signs the head at which a feed in custody ends. */
static void note_rewrite(const struct node *hq, const struct node_feed *held)
{
    const struct roster_node *place = roster_find(hq, held->stored.origin);
    const struct feed_mark *mark = &held->replica.feed.tier[TIER_FEDERATION];

    if (place != NULL && place->entry.custody && mark->epoch == place->entry.until_epoch &&
        mark->seq == place->entry.until_seq)
        sim_note_signed(sim_node_of(held->stored.origin), mark);
}

static bool has_news(const struct sim_node *sim)
{
    for (size_t i = 0; i < sim->node->feeds->replica.feed_count; i++) {
        const struct feed *feed = &sim->node->feeds->list[i]->replica.feed;
        const struct sim_seen *seen = &sim->seen[sim_node_of(feed->origin)];

        for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
            if (memcmp(seen->mark[tier].hash, feed->tier[tier].hash, HASH_SIZE) != 0)
                return true;
    }
    return false;
}

void sim_residents_check(int index)
{
    const struct node *node = world.nodes[index].node;

    for (size_t i = 0; node->self->is_hq && i < node->feeds->replica.feed_count; i++)
        note_rewrite(node, node->feeds->list[i]);
    if (!sim_has_dissolutions() || index == world.plan.nodes || !has_news(&world.nodes[index]))
        return;
    note_restrictions(index);
    read_view(index);
    residents.ever_revoked |= residents.views[0].revoked;
    for (size_t k = 0; k < residents.count; k++) {
        if (index == 0 && node->signing->recovering)
            residents.list[k].named_at_hq = 0;
        residents.list[k].named_at_hq |= residents.views[0].named[k];
        note_handover(k);
        check_counted_once(k);
    }
}

/* --- files -------------------------------------------------------------------------------- */

static bool files_have_text(int index, const char *text)
{
    return sim_files_have(index, slice_of_text(text));
}

/* A transfer leaves the person's name in the history of the old chapter. */
void sim_check_resident_purged(int index, const struct sim_resident *resident, int feed)
{
    if (has_several(resident->homes))
        return;
    /* A suspended chapter confirms its own purge, but must keep the tombstone for the
     * others. */
    if ((index != feed || resident->erasure.done) &&
        sim_files_have(index, slice_of(resident->ids[feed], ID_SIZE)))
        sim_fail("a file of %s has the id of %s, who was purged from %s",
                 world.nodes[index].code, resident->name, world.nodes[feed].code);
    if (files_have_text(index, resident->name) || files_have_text(index, resident->email))
        sim_fail("a file of %s names %s, who was purged from %s", world.nodes[index].code,
                 resident->name, world.nodes[feed].code);
}

void sim_check_chapter_purged(int index, int chapter)
{
    for (size_t k = 0; k < residents.count; k++)
        if (residents.list[k].homes >> chapter & 1)
            sim_check_resident_purged(index, &residents.list[k], chapter);
    for (size_t i = 0; i < world.op_count && residents.receivers[chapter] == 0; i++)
        if (world.ops[i].origin == chapter && sim_files_tell(index, &world.ops[i]))
            sim_fail("a file of %s has a member of %s, which was dissolved",
                     world.nodes[index].code, world.nodes[chapter].code);
}

/* --- at the end --------------------------------------------------------------------------- */

bool sim_has_alarm(int index, enum audit_rule rule, const uint8_t member[ID_SIZE])
{
    const struct node *node = world.nodes[index].node;

    for (size_t i = 0; node != NULL && i < node->audit->findings.count; i++) {
        const struct audit_item *item = &node->audit->findings.items[i];

        if (item->rule == rule &&
            (memcmp(item->id, member, ID_SIZE) == 0 ||
             (rule == AUDIT_MEMBER_TWICE && memcmp(item->other, member, ID_SIZE) == 0)))
            return true;
    }
    return false;
}

/* Where no node could know better, each chapter that has the resident must say so.  An
 * organization's name is public, and cannot be lost. */
static void check_alarms(size_t k)
{
    const struct sim_resident *resident = &residents.list[k];
    const struct sim_view *view = &residents.views[0];
    const unsigned feeds = view->feeds_with[k] & ~view->revoked;

    for (int i = 0; i < world.plan.nodes; i++) {
        if (feeds != 0 && sim_has_alarm(0, AUDIT_MEMBER_LOST, resident->ids[i]))
            sim_fail("%s is wrongly reported as lost", resident->name);
        if (!(feeds >> i & 1))
            continue;
        if (has_several(feeds) && !(sim_has_alarm(i, AUDIT_MEMBER_TWICE, resident->ids[i]) &&
                                    sim_has_alarm(0, AUDIT_MEMBER_TWICE, resident->ids[i])))
            sim_fail("%s is counted twice without an alarm", resident->name);
        if (view->named[k] == 0 && !is_organization(k) &&
            !sim_has_alarm(i, AUDIT_NAMELESS, resident->ids[i]))
            sim_fail("%s has lost the name without an alarm", resident->name);
    }
}

/* A restored HQ cannot know of an offer that only an absent receiver has seen, and no HQ of
 * one that a thief has made. */
static bool may_be_twice(const struct sim_resident *resident)
{
    for (int i = 0; i < world.plan.nodes && (world.restored[0] || world.thief_signed); i++)
        if ((resident->homes >> i & 1) &&
            (has_several(residents.receivers[i]) ||
             (residents.receivers[i] != 0 && resident->relocated)))
            return true;
    return is_transfer_unheard(resident);
}

/* Only HQ and the origin hold tier hq.  HQ's copy has it for a member who moved only to HQ. */
static bool may_be_nameless(const struct sim_resident *resident)
{
    const unsigned lacking = restored_nodes() | residents.views[0].revoked;

    /* Neither chapter has the fields, and HQ's copy went with the transfer or a purge. */
    if ((resident->relocated || (resident->homes & residents.disbanded)) &&
        has_several(resident->homes & lacking) &&
        (resident->homes & lacking & ~resident->named_at_hq))
        return true;
    /* A transfer between chapters may end before HQ has tier hq of the new chapter. */
    if (resident->relocated &&
        (resident->homes & residents.views[0].revoked & ~resident->named_at_hq))
        return true;
    return world.restored[0] && (has_several(resident->homes & ~1u) || resident->relocated) &&
           has_several(resident->homes & lacking);
}

/* No node may have the member if both chapters were revoked or restored, or if the old one was
 * dissolved after the release. */
static bool is_reported_lost(const struct sim_resident *resident)
{
    for (int i = 0; i < world.plan.nodes; i++)
        if (sim_has_alarm(0, AUDIT_MEMBER_LOST, resident->ids[i]))
            return (resident->relocated && (resident->homes & residents.views[0].dissolved)) ||
                   has_several((resident->homes | resident->destination) &
                               (restored_nodes() | residents.views[0].revoked));
    /* HQ's new keys may have voided the arrival, like any other change that it lacked. */
    return world.hq_gave_up && (resident->destination & 1) && sim_reports_loss(0);
}

static void check_erased(const struct sim_resident *resident, unsigned feeds)
{
    const struct sim_erasure_wish *erasure = &resident->erasure;

    if ((feeds >> erasure->feed & 1) && erasure->done)
        sim_fail("%s was erased, and is back at %s", resident->name,
                 world.nodes[erasure->feed].code);
    if (feeds != 0 && erasure->clean)
        sim_fail("the erasure of %s is reported as clean, and a feed has the member",
                 resident->name);
    /* If no node could remember the erasure, the member may have moved before it was
     * repeated. */
    for (int i = 0; i < world.plan.nodes && erasure->repeated; i++)
        if (sim_has_alarm(0, AUDIT_ERASED_PRESENT, resident->ids[i]) &&
            sim_has_alarm(i, AUDIT_ERASED_PRESENT, resident->ids[i]))
            feeds &= ~(1u << i);
    if (feeds != 0 && erasure->done && !erasure->in_transit)
        sim_fail("%s was erased, and is in another feed", resident->name);
    for (int i = 0; i < world.plan.nodes && erasure->done; i++) {
        if (sim_is_shut_out(i))
            continue;
        sim_check_resident_purged(i, resident, erasure->feed);
        if (erasure->clean &&
            (files_have_text(i, resident->name) || files_have_text(i, resident->email)))
            sim_fail("the erasure of %s is reported as clean, and a file of %s has the name",
                     resident->name, world.nodes[i].code);
    }
    if (erasure->clean)
        sim_held_check_gone(resident->name);
}

static void check_resident(size_t k)
{
    const struct sim_resident *resident = &residents.list[k];
    const struct sim_view *view = &residents.views[0];
    const unsigned feeds = view->feeds_with[k];

    if (has_several(feeds & ~view->revoked) && !may_be_twice(resident))
        sim_fail("%s is counted twice", resident->name);
    if (resident->erasure.asked)
        check_erased(resident, feeds);
    else if (feeds == 0 && !(resident->homes & residents.disbanded) &&
             !is_reported_lost(resident))
        sim_fail("%s is lost", resident->name);
    else if (feeds != 0 && view->named[k] == 0 && !may_be_nameless(resident))
        sim_fail("%s has lost the name or the e-mail address", resident->name);
    check_alarms(k);
}

static void check_dissolved(int index, int chapter)
{
    const struct sim_view *view = &residents.views[index];

    if (!(view->dissolved >> chapter & 1) || view->members[chapter] != 0)
        sim_fail("%s still has %s, which was dissolved", world.nodes[index].code,
                 world.nodes[chapter].code);
    if (residents.disbanded >> chapter & 1)
        sim_check_chapter_purged(index, chapter);
}

void sim_residents_check_final(void)
{
    if (!sim_has_dissolutions())
        return;
    for (int i = 0; i < world.plan.nodes; i++)
        if (!sim_is_shut_out(i))
            read_view(i);
    for (size_t k = 0; k < residents.count; k++)
        check_resident(k);
    for (int chapter = 1; chapter < world.plan.nodes; chapter++)
        for (int i = 0; i < world.plan.nodes; i++)
            if ((residents.views[0].dissolved >> chapter & 1) && !sim_is_shut_out(i))
                check_dissolved(i, chapter);
}
