/* SPDX-License-Identifier: MPL-2.0 */
/* sim_days_model.c - Compute a tally from the rule in client/doc/days.md, without the daemon's
 * code for lapses. */
#include "daemon/gate/link_facts.h"
#include "daemon/io/store.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/year.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"
#include "tests/sim/sim_days.h"

#include <stdlib.h>
#include <string.h>

#include "tests/sim/sim.h"

#define MEMBERS_MAX (2 * SIM_OPS_MAX) /* a transfer gives a member a second id */

/* The active members. */
static struct member {
    uint8_t id[ID_SIZE];
    struct member_facts facts;
    int32_t expires;
} members[MEMBERS_MAX];
static size_t member_count;

int32_t sim_days_grace(void)
{
    const int32_t choice = (int32_t)(sim_mix(world.plan.seed, 238) % 6);

    return choice < 4 ? YEAR_NO_GRACE : choice - 4;
}

static void add_active(const struct member_facts *facts, const struct change *row)
{
    struct member *member = &members[member_count++];
    struct slice text;

    ASSERT(member_count <= MEMBERS_MAX);
    *member = (struct member){ .facts = *facts, .expires = DATE_MAX };
    memcpy(member->id, row->id, ID_SIZE);
    if (mp_map_get_text(row->value[0], "expires", &text) && !date_parse(text, &member->expires))
        sim_fail("a member has a malformed expiry date");
}

static void read_members(struct node *node, struct figures *inactive)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = feeds_own(node)->stored.tier[0].generation;
    struct member_facts facts;
    struct change change;

    member_count = 0;
    if (generation == 0 ||
        store_cursor_open(turn_read(node), generation, TIERS_FEDERATION, 0, &cursor) != OK)
        return;
    while (store_cursor_next(&cursor, &change) == OK) {
        member_facts_of(change.value[0], &facts);
        if (change.type != RECORD_MEMBER || facts.kind == KIND_NONE)
            continue;
        if (facts.status == MEMBER_ACTIVE)
            add_active(&facts, &change);
        else
            figures_add(inactive, &facts, 1);
    }
}

void sim_days_count(struct node *node, int32_t date, struct sim_truth *out)
{
    const int32_t grace = sim_days_grace() == YEAR_NO_GRACE ? 0 : sim_days_grace();

    memset(out, 0, sizeof *out);
    read_members(node, &out->figures);
    for (size_t i = 0; i < member_count; i++) {
        struct member *member = &members[i];

        if (member->expires + grace < date)
            member->facts.status = MEMBER_LAPSED;
        else
            out->expired += member->expires < date;
        out->linked_lapses +=
            member->facts.status == MEMBER_LAPSED && member->facts.hq_link != HQ_LINK_NONE;
        figures_add(&out->figures, &member->facts, 1);
        if (member->facts.status == MEMBER_ACTIVE && hq_link_is_linked(member->facts.hq_link)) {
            ASSERT(out->follower_count < SIM_FOLLOWERS_MAX);
            struct sim_follower *follower = &out->followers[out->follower_count++];

            memcpy(follower->id, member->id, ID_SIZE);
            follower->facts = member->facts;
            follower->expired = member->expires < date;
        }
    }
}

void sim_days_follow(struct node *node, int32_t date, struct sim_truth *truth)
{
    for (size_t i = 0; i < truth->follower_count; i++) {
        struct sim_follower *follower = &truth->followers[i];
        uint64_t updated_s = UINT64_MAX;
        uint8_t hq_id[ID_SIZE];
        struct change row;
        int32_t end;

        if (follower->seq != 0 ||
            !typed_records_get(node, node->feeds->own, RECORD_MEMBER, follower->id, &row) ||
            !uuid_parse(mp_map_text(row.value[TIER_HQ], HQ_ID_FIELD), hq_id))
            continue;
        const struct linked_person person = link_facts_person(node, hq_id);

        (void)mp_map_get_uint(person.published, "updated", &updated_s);
        follower->status = member_status_of(mp_map_text(row.value[0], "status"));
        if (follower->status != MEMBER_ACTIVE && person.status != MEMBER_ACTIVE &&
            (updated_s < (uint64_t)date_midnight(date) ||
             (date_parse(mp_map_text(person.published, "expires"), &end) && end < date)))
            follower->seq = row.seq;
    }
}
