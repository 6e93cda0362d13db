/* SPDX-License-Identifier: MPL-2.0 */
/* retier.c - Rewrite members in the background so that they follow the current tier
 * settings. */
#include "daemon/members/retier.h"
#include "daemon/gate/gate.h"
#include "daemon/members/lapse.h"
#include "daemon/members/merge_facts.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/horizon.h"
#include "daemon/own/tiers.h"
#include "daemon/records/classes.h"
#include "daemon/records/day_start.h"
#include "daemon/records/member_scan.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

#define REPUTS_PER_SLICE 512

static enum status keep_reached(struct node *node, uint64_t reached_plus_one)
{
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    status = store_put_meta_uint(&node->turn->txn, META_TIERS_REACHED, reached_plus_one);
    if (turn_check(node, status) == OK)
        node->tier_config->reached_plus_one = reached_plus_one;
    return status;
}

/* Collect the members among the next rows, up to `tier_config->last`.  Sets `*out_reached` to
 * the sequence number of the last row read. */
static enum status next_members(struct node *node, uint8_t (*out_ids)[ID_SIZE],
                                size_t *out_count, uint64_t *out_reached, bool *out_more)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_own(node, TIERS_FEDERATION);

    *out_count = 0;
    *out_more = false;
    *out_reached = node->tier_config->reached_plus_one - 1;
    if (turn_read(node) == NULL)
        return node->turn->error;
    member_scan_limit(&scan, out_reached, node->tier_config->last, SIZE_MAX);
    while (*out_count < REPUTS_PER_SLICE && member_scan_next(&scan))
        if (!value_is_removal(scan.row.value[TIER_FEDERATION]))
            memcpy(out_ids[(*out_count)++], scan.row.id, ID_SIZE);
    *out_more = member_scan_result(&scan) == AGAIN;
    return *out_more ? OK : member_scan_result(&scan);
}

/* Write a record again without new fields, so that only their tiers change. */
static enum status put_anew(struct node *node, const uint8_t id[ID_SIZE])
{
    static const uint8_t no_fields[] = { 0x80 };
    const struct write_op op =
        write_op_put(FROM_UPKEEP, id, slice_of(no_fields, sizeof no_fields));
    struct write_result result;
    enum status status;

    if ((status = gate_apply(node, &op, "tiers", &result)) != OK)
        return status;
    if (result.status != OK) {
        node->tier_config->refused++;
        log_event(LOG_WARNING, "event=tiers_refused status=%s", status_name(result.status));
    } else if (result.seq > node->tier_config->last) {
        node->tier_config->changed++;
    }
    return OK;
}

/* Advance the horizon, because the withdrawn fields remain in the free pages of every node that
 * had them (R13.15). */
static enum status end_narrowing(struct node *node)
{
    enum status status;

    if (!node->tier_config->narrows)
        return OK;
    if ((status = merge_facts_narrow(node)) == OK &&
        (status = horizon_withdraw(node, batch_newest_seq(node))) == OK)
        status = store_put_meta_uint(&node->turn->txn, META_TIERS_NARROW, 0);
    if (turn_check(node, status) == OK)
        node->tier_config->narrows = false;
    return status;
}

static bool reput_slice(struct node *node, struct job *job)
{
    uint8_t ids[REPUTS_PER_SLICE][ID_SIZE];
    const char *error;
    const char *remedy;
    uint64_t reached = 0;
    size_t count = 0;
    bool more = false;

    if (node->tier_config->reached_plus_one == 0)
        return true;
    if (signing_ready(node, &error, &remedy) != OK) {
        job->resume_ms = turn_now(node) + JOB_PAUSE_MS;
        return false;
    }
    if (day_start_holds(node) || lapse_is_running(node)) {
        job->resume_ms = turn_now(node) + DAY_START_RETRY_MS;
        return false;
    }
    if (turn_check(node, next_members(node, ids, &count, &reached, &more)) != OK)
        return false;
    for (size_t i = 0; i < count; i++)
        if (put_anew(node, ids[i]) != OK)
            return false;
    if (keep_reached(node, more ? reached + 1 : 0) != OK || more || end_narrowing(node) != OK)
        return false;
    log_event(LOG_NOTICE, "event=tiers_in_force changed=%llu refused=%llu",
              (unsigned long long)node->tier_config->changed,
              (unsigned long long)node->tier_config->refused);
    return true;
}

/* There is nothing to undo, because load_node() has reloaded the job's progress. */
static void reput_undo(struct node *node, struct job *job)
{
    (void)node;
    (void)job;
}

static const struct job_kind job_reput = { .slice = reput_slice,
                                           .undo = reput_undo,
                                           .release = jobs_release };

/* A private value of member_class becomes a class when HQ declares that name (member_class.h).
 * It must not matter whether the value, the class or this version came first. */
static enum status follow_classes(struct node *node)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    struct slice followed = SLICE_NONE;
    struct mp_writer writer;
    struct classes classes;
    enum status status = classes_get(node, &classes);

    if (status != OK || classes.count == 0)
        return status;
    classes.applications = false; /* which moves no value */
    mp_writer_init(&writer, bytes, sizeof bytes);
    classes_write(&writer, &classes);
    status = store_get_meta(&node->turn->txn, META_TIERS_CLASSES, &followed);
    if (status != NOT_FOUND &&
        (status != OK || slice_equal(followed, mp_writer_bytes(&writer))))
        return status;
    if ((status = tiers_begin_classes(node)) != OK || (status = retier_begin(node)) != OK)
        return status;
    return turn_check(
        node, store_put_meta(&node->turn->txn, META_TIERS_CLASSES, mp_writer_bytes(&writer)));
}

void retier_plan(struct node *node)
{
    const uint32_t hq = feeds_find(node, "hq");
    const uint64_t seq = hq == NO_PEER ? 0 : feeds_mark(node, hq, TIER_FEDERATION)->seq;

    if (seq != node->tier_config->classes_checked && !node->turn->failed &&
        follow_classes(node) == OK)
        node->tier_config->classes_checked = seq;
    if (node->tier_config->reached_plus_one != 0)
        (void)jobs_once(node, &job_reput, sizeof(struct job));
}

enum status retier_begin(struct node *node)
{
    struct tier_config *tier_config = node->tier_config;
    enum status status;

    tier_config->last = feeds_own_mark(node)->seq;
    if (node->batch != NULL && node->batch->open)
        tier_config->last =
            node->batch->seq; /* include what this turn wrote under the old settings */
    tier_config->changed = 0;
    tier_config->refused = 0;
    if (turn_write(node) == NULL)
        return node->turn->error;
    status = store_put_meta_uint(&node->turn->txn, META_TIERS_LAST, tier_config->last);
    if (status == OK)
        status = store_put_meta_uint(&node->turn->txn, META_TIERS_NARROW, tier_config->narrows);
    if (turn_check(node, status) != OK)
        return status;
    return keep_reached(node, !BUG(TIERS_NOT_PUT_ANEW));
}
