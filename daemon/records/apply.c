/* SPDX-License-Identifier: MPL-2.0 */
/* apply.c - Validate a list of changes from a peer, store it, and advance the feed. */
#include "daemon/records/apply.h"
#include "daemon/core/census.h"
#include "daemon/core/quota.h"
#include "daemon/core/validate.h"
#include "daemon/records/calendar.h"
#include "daemon/records/census.h"
#include "daemon/records/horizon_age.h"
#include "daemon/records/missed_removal.h"
#include "daemon/records/persons.h"
#include "daemon/records/presumption.h"
#include "daemon/records/reminders.h"
#include "daemon/records/removal_times.h"
#include "daemon/records/removals.h"
#include "daemon/records/removed_dead.h"
#include "daemon/records/retained.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/damage.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/id_set.h"

#include <string.h>

static void version_of(const struct store_row *row, struct row_version *out_version)
{
    out_version->type = row->type;
    out_version->tiers = row->tiers;
    memcpy(out_version->seq, row->seq, sizeof out_version->seq);
    memcpy(out_version->salt, row->salt, SALT_SIZE);
    memcpy(out_version->value, row->value, sizeof out_version->value);
}

/* --- validating --------------------------------------------------------------------------- */

enum status apply_get_version(struct store_txn *txn, uint32_t generation,
                              const uint8_t id[ID_SIZE], struct row_version *out_version)
{
    struct store_row row;
    enum status status;

    memset(out_version, 0, sizeof *out_version);
    if (generation == 0)
        return OK;
    status = store_get_row(txn, generation, id, &row);
    if (status == NOT_FOUND)
        return OK;
    if (status == OK)
        version_of(&row, out_version);
    return status;
}

/* Get a record's version in both tiers, which may be in different generations. */
static enum status get_versions(struct node *node, const struct node_feed *feed,
                                const uint8_t id[ID_SIZE], struct row_version *out_version)
{
    const uint32_t federation = feed->stored.tier[TIER_FEDERATION].generation;
    const uint32_t hq = feed->stored.tier[TIER_HQ].generation;
    struct row_version other;
    enum status status;

    status =
        apply_get_version(&node->turn->txn, federation != 0 ? federation : hq, id, out_version);
    if (status != OK || federation == 0 || hq == 0 || federation == hq)
        return status;
    out_version->tiers &= TIERS_FEDERATION;
    if ((status = apply_get_version(&node->turn->txn, hq, id, &other)) != OK)
        return status;
    if (other.tiers & TIERS_HQ) {
        if (out_version->tiers == 0)
            out_version->type = other.type;
        out_version->tiers |= TIERS_HQ;
        out_version->seq[TIER_HQ] = other.seq[TIER_HQ];
        memcpy(out_version->salt, other.salt, SALT_SIZE);
        out_version->value[TIER_HQ] = other.value[TIER_HQ];
    }
    return OK;
}

static bool list_has(struct node *node, const struct change_source *source,
                     const uint8_t id[ID_SIZE])
{
    return source->has != NULL ? source->has(source->context, id)
                               : id_set_has(node->turn->id_set, id);
}

/* R13.8, step 5: Subtract the tombstones that the head's horizon has passed, unless the list
 * replaces them. */
static enum status validate_horizon(struct node *node, const struct node_feed *feed, int tier,
                                    const struct head *head, const struct change_source *source,
                                    struct validation *validation)
{
    const struct store_feed_tier *held = &feed->stored.tier[tier];
    uint8_t ids[HORIZON_BATCH][ID_SIZE];
    uint64_t after = held->horizon;
    size_t count = HORIZON_BATCH;

    if (held->generation == 0)
        return OK;
    while (count == HORIZON_BATCH && after < head->horizon) {
        enum status status =
            store_list_removals(&node->turn->txn, held->generation, 1u << tier, after,
                                head->horizon, ids, HORIZON_BATCH, &count);

        if (status != OK)
            return status;
        for (size_t i = 0; i < count; i++) {
            struct row_version old;

            if ((status =
                     apply_get_version(&node->turn->txn, held->generation, ids[i], &old)) != OK)
                return status;
            after = old.seq[tier];
            if (!list_has(node, source, ids[i]))
                validate_drop(validation, 1u << tier, ids[i], &old);
        }
    }
    return OK;
}

static bool tiers_apart(const struct node_feed *feed)
{
    return feed->stored.tier[0].generation != 0 &&
           feed->stored.tier[0].generation == feed->stored.tier[1].generation &&
           feed->replica.feed.tier[0].seq != feed->replica.feed.tier[1].seq;
}

/* Check whether the tiers are in different generations. They shared one until a tier was
 * switched, and garbage collection may not have deleted all of that tier's old rows yet. */
static bool generations_apart(const struct node_feed *feed)
{
    return feed->stored.tier[0].generation != 0 && feed->stored.tier[1].generation != 0 &&
           feed->stored.tier[0].generation != feed->stored.tier[1].generation;
}

/* Check whether another record is stored at the change's sequence number. */
static enum status is_taken(struct node *node, uint32_t generation, const struct change *change,
                            bool *out_taken)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change there;
    enum status status =
        store_cursor_open(&node->turn->txn, generation, TIERS_BOTH, change->seq - 1, &cursor);

    if (status == OK)
        status = store_cursor_next(&cursor, &there);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    *out_taken = there.seq == change->seq &&
                 (there.type != change->type || memcmp(there.id, change->id, ID_SIZE) != 0);
    return OK;
}

/* R13.8, step 1. The tiers share their rows. An origin that signs two records with one sequence
 * number therefore contradicts itself, even if they are in different tiers. */
static enum status seq_is_taken(struct node *node, const struct node_feed *feed,
                                const struct validation *validation,
                                const struct change *change, bool *out_taken)
{
    enum status status = OK;

    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK && !*out_taken; tier++)
        if ((validation->tiers & change->tiers & (1u << tier)) &&
            change->seq > validation->from[tier] && feed->stored.tier[tier].generation != 0)
            status = is_taken(node, feed->stored.tier[tier].generation, change, out_taken);
    return status;
}

/* When the head is in another epoch, a tier may still have rows from another history. */
static bool crosses_epochs(const struct node_feed *feed, const struct head *head)
{
    const struct feed_mark *marks = feed->replica.feed.tier;

    return (marks[0].seq != 0 && marks[0].epoch != head->epoch) ||
           (marks[1].seq != 0 && marks[1].epoch != head->epoch);
}

/* R13.9: Check for a tombstone that the head's horizon has passed. It is not part of the head's
 * state. */
static bool is_forgotten(const struct change *change, const struct head *head)
{
    const enum tier tier = change->tiers & TIERS_FEDERATION ? TIER_FEDERATION : TIER_HQ;

    return change->seq <= head->horizon && value_is_removal(change->value[tier]);
}

enum status apply_begin(struct node *node, uint32_t index, unsigned tiers,
                        const struct head *head, struct validation *out_validation)
{
    const struct node_feed *feed = node->feeds->list[index];
    uint64_t from[TIERS_PUBLISHED];
    enum status status = OK;

    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        from[tier] = feed->replica.feed.tier[tier].seq;
        if (feed->replica.tier[tier].damaged) /* R13.11: only a generation switch repairs it */
            tiers &= ~(1u << tier);
    }
    validate_init(out_validation, feed->replica.feed.origin, tiers, from, head->seq);
    if (tiers != 0 && turn_write(node) == NULL)
        return node->turn->error;
    FOR_TIERS (tier, tiers)
        if (status == OK)
            status = store_get_sum(&node->turn->txn, feed->stored.tier[tier].generation,
                                   (enum tier)tier, &out_validation->sum[tier]);
    return status;
}

/* R13.8 */
enum status apply_validate(struct node *node, uint32_t index, const struct head *head,
                           struct change_source *source, struct validation *validation)
{
    struct node_feed *feed = node->feeds->list[index];
    const bool other_history = crosses_epochs(feed, head) || generations_apart(feed);
    struct change change;
    size_t count = 0;
    bool taken = false;
    enum status status;

    if (validation->tiers == 0 || validation->contradiction)
        return OK;
    id_set_clear(node->turn->id_set);
    feed->met_other_history = false;
    while (source->next(source->context, &change)) {
        struct row_version old;

        /* Reject duplicate ids in a message. The index already makes staged rows unique. */
        if (count++ < EVENT_CHANGES_MAX && !id_set_add(node->turn->id_set, change.id)) {
            validation->contradiction = true;
            return OK;
        }
        if (is_forgotten(&change, head))
            continue;
        if ((status = get_versions(node, feed, change.id, &old)) != OK)
            return status;
        if ((tiers_apart(feed) || other_history) &&
            (status = seq_is_taken(node, feed, validation, &change, &taken)) != OK)
            return status;
        if (taken) {
            validation->contradiction = true;
            feed->met_other_history = other_history;
            return OK;
        }
        validate_change(validation, &change, &old);
    }
    return OK;
}

/* --- storing ------------------------------------------------------------------------------ */

/* Return the tiers in which the change is newer than the stored version. */
static unsigned news_of(const struct validation *validation, unsigned tiers,
                        const struct change *change, const struct row_version *old)
{
    unsigned news = 0;

    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const unsigned bit = 1u << tier;

        if ((tiers & change->tiers & bit) && change->seq > validation->from[tier] &&
            !((old->tiers & bit) && old->seq[tier] >= change->seq))
            news |= bit;
    }
    return news;
}

static enum status put_tiers(struct node *node, const struct node_feed *feed, unsigned news,
                             const struct change *change)
{
    const uint32_t federation = feed->stored.tier[TIER_FEDERATION].generation;
    const uint32_t hq = feed->stored.tier[TIER_HQ].generation;
    struct change part = *change;
    enum status status = OK;

    if (BUG(HQ_TIER_NOT_PUT))
        news &= TIERS_FEDERATION;
    if (news == TIERS_BOTH && federation == hq) {
        part.tiers = TIERS_BOTH;
        return store_put_row(&node->turn->txn, federation, &part);
    }
    if (news & TIERS_FEDERATION) {
        part.tiers = TIERS_FEDERATION;
        status = store_put_row(&node->turn->txn, federation, &part);
    }
    if (status == OK && (news & TIERS_HQ)) {
        part.tiers = TIERS_HQ;
        status = store_put_row(&node->turn->txn, hq, &part);
    }
    return status;
}

/* Return the value that the census counts. Only members have one. */
static struct slice counted(enum record_type type, bool held, struct slice federation_value)
{
    return held && type == RECORD_MEMBER ? federation_value : SLICE_NONE;
}

/* While this node fetches its feed back, note each member who was removed after the copy was
 * made, and delete the private fields.  Either tier's removal may come first, and only the
 * first finds the member whole. */
static enum status follow_removal(struct node *node, const struct node_feed *feed,
                                  unsigned news, const struct change *change)
{
    struct store_txn *txn = &node->turn->txn;
    struct change old = { .type = change->type };
    bool whole = true;
    enum status status = OK;

    if (!feed->replica.own || news == 0 ||
        !value_is_removal(change->value[news & TIERS_FEDERATION ? TIER_FEDERATION : TIER_HQ]))
        return OK;
    memcpy(old.id, change->id, ID_SIZE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        struct store_row row;

        if (feed->stored.tier[tier].generation == 0 ||
            store_get_row(txn, feed->stored.tier[tier].generation, old.id, &row) != OK ||
            !(row.tiers & 1u << tier))
            continue;
        old.tiers |= 1u << tier;
        old.value[tier] = row.value[tier];
        whole = whole && !value_is_removal(row.value[tier]);
    }
    if (whole && old.tiers != 0)
        status = missed_removal_note(node, &old);
    return status == OK && (news & TIERS_FEDERATION) ? store_delete_private(txn, old.id)
                                                     : status;
}

static enum status put_change(struct node *node, uint32_t index, unsigned news,
                              const struct change *change, const struct row_version *old)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    struct change put = *change;
    size_t count = 0;
    enum status status;

    put.tiers = news;
    /* Compare first, because the write invalidates the old values. */
    const bool whole =
        old->type == RECORD_MEMBER && old->tiers == TIERS_BOTH && old->seq[0] == old->seq[1];
    const bool new_person = persons_affected(node, index, whole ? old->value : NULL, &put);

    if (news & TIERS_FEDERATION)
        count = census_deltas(counted(old->type, old->tiers & TIERS_FEDERATION, old->value[0]),
                              counted(change->type, true, change->value[0]), deltas);
    if ((status = removed_dead_follow(node, feed->stored.origin, old->value, &put)) != OK ||
        (status = follow_removal(node, feed, news, change)) != OK ||
        (status = put_tiers(node, feed, news, change)) != OK)
        return status;
    for (size_t i = BUG(CENSUS_DELTA_LOST); i < count; i++) {
        status = census_add(node, feed->stored.tier[TIER_FEDERATION].generation, &deltas[i]);
        if (status == OK && !BUG(CENSUS_OF_ALL_LOST))
            status = census_add(node, 0, &deltas[i]);
        if (status != OK)
            return status;
    }
    node->turn->counters.changes_applied++;
    node->pending_work->member_rows[index] += change->type == RECORD_MEMBER;
    calendar_note(node, index, change->type);
    reminders_note(node, change->type);
    return new_person && !BUG(PERSON_LOST) ? persons_state(node, index, &put) : OK;
}

/* R13.20: While this node fetches its feed back, the horizon may pass the tombstone of a member
 * that the copy still had. Presume that this member was erased. */
static enum status follow_horizon(struct node *node, const struct node_feed *feed, int tier,
                                  struct presumption *presumption, const uint8_t id[ID_SIZE])
{
    struct change member = { .type = RECORD_MEMBER };
    struct store_row row;
    enum status status;

    if (!feed->replica.own || tier != TIER_FEDERATION)
        return OK;
    status = store_get_row(&node->turn->txn, feed->stored.tier[tier].generation, id, &row);
    if (status != OK || row.type != RECORD_MEMBER ||
        row.seq[TIER_FEDERATION] <= node->signing->own_epoch.from_seq)
        return status;
    memcpy(member.id, id, ID_SIZE);
    return presumption_apply(node, presumption, &member);
}

/* R13.9 */
static enum status drop_behind_horizon(struct node *node, const struct node_feed *feed,
                                       unsigned tiers, const struct head *head)
{
    CLEANUP(presumption_done) struct presumption presumption = { 0 };

    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const struct store_feed_tier *held = &feed->stored.tier[tier];
        uint8_t ids[HORIZON_BATCH][ID_SIZE];
        size_t count = HORIZON_BATCH;
        size_t dropped = 0;

        while ((tiers & (1u << tier)) && count == HORIZON_BATCH && !BUG(FORGOTTEN_KEPT)) {
            enum status status =
                store_list_removals(&node->turn->txn, held->generation, 1u << tier,
                                    held->horizon, head->horizon, ids, HORIZON_BATCH, &count);

            for (size_t i = 0; status == OK && i < count; i++)
                if ((status = follow_horizon(node, feed, tier, &presumption, ids[i])) == OK)
                    status =
                        store_drop_row(&node->turn->txn, held->generation, 1u << tier, ids[i]);
            if (status != OK)
                return status;
            dropped += count;
        }
        node->pending_work->horizon_goes_on |= dropped >= HORIZON_REMOVALS_MAX;
    }
    return OK;
}

/* Give a generation to each tier that has none. Tiers in the same epoch share one. */
static enum status give_generations(struct node *node, struct node_feed *feed, unsigned tiers,
                                    const struct head *head)
{
    uint32_t generation = 0;
    enum status status;

    FOR_TIERS (tier, tiers) {
        if (feed->stored.tier[tier].generation != 0)
            continue;
        if (generation == 0 && feed->replica.feed.tier[1 - tier].epoch == head->epoch)
            generation = feed->stored.tier[1 - tier].generation;
        if (generation == 0 &&
            (status = store_new_generation(&node->turn->txn, &generation)) != OK)
            return status;
        feed->stored.tier[tier].generation = generation;
    }
    return OK;
}

static enum status put_list(struct node *node, uint32_t index, unsigned tiers,
                            const struct head *head, struct change_source *source,
                            const struct validation *validation)
{
    struct node_feed *feed = node->feeds->list[index];
    struct change change;
    bool removes = false;
    int64_t removed = 0;
    enum status status;

    if ((status = give_generations(node, feed, tiers, head)) != OK)
        return status;
    source->rewind(source->context);
    while (source->next(source->context, &change)) {
        struct row_version old;
        unsigned news;

        if (is_forgotten(&change, head))
            continue;
        if ((status = get_versions(node, feed, change.id, &old)) != OK)
            return status;
        if ((news = news_of(validation, tiers, &change, &old)) == 0)
            continue;
        if (news & TIERS_FEDERATION)
            removed += removals_of_change(
                change.type,
                old.tiers & TIERS_FEDERATION ? old.value[TIER_FEDERATION] : SLICE_NONE,
                change.value[TIER_FEDERATION]);
        if ((status = put_change(node, index, news, &change, &old)) != OK)
            return status;
        removes |= (news & TIERS_FEDERATION) && value_is_removal(change.value[TIER_FEDERATION]);
    }
    if (removed != 0)
        removals_note(node, index, removed);
    if (removes && (status = removal_times_note(&node->turn->txn, head,
                                                validation->from[TIER_FEDERATION])) != OK)
        return status;
    if ((status = drop_behind_horizon(node, feed, tiers, head)) != OK)
        return status;
    FOR_TIERS (tier, tiers)
        if (!BUG(SUM_NOT_STORED)) {
            status = store_put_sum(&node->turn->txn, feed->stored.tier[tier].generation,
                                   (enum tier)tier, &validation->sum[tier]);
            if (status != OK)
                return status;
        }
    return OK;
}

/* Check whether the head changes nothing but members, in a chapter that is not revoked. */
static bool only_changes_members(const struct node *node, uint32_t index, unsigned tiers,
                                 const struct head *head)
{
    const uint64_t rows = node->pending_work->member_rows[index];

    FOR_TIERS (tier, tiers) {
        const struct feed_mark *mark = feeds_mark(node, index, (enum tier)tier);

        if (head->epoch != mark->epoch || head->horizon != mark->horizon ||
            head->seq != mark->seq + rows)
            return false;
    }
    return rows != 0 && !node->feeds->list[index]->replica.revoked;
}

enum status apply_advance(struct node *node, uint32_t index, unsigned tiers,
                          const struct head *head, struct slice envelope)
{
    struct node_feed *feed = node->feeds->list[index];
    /* An edit must not make HQ read all members of the revoked chapters. */
    const bool custody_known =
        node->pending_work->custody_known && only_changes_members(node, index, tiers, head);
    bool moves_horizon = false;
    enum status status;

    if (!only_changes_members(node, index, tiers, head))
        pending_work_audit(node, index);
    node->pending_work->member_rows[index] = 0;
    FOR_TIERS (tier, tiers) {
        status = signed_head_set(&feed->stored.tier[tier].head, envelope);
        ASSERT(status == OK); /* head_read() accepted it, so it fits */
        /* R13.19: a confirmation counts only for its own epoch. */
        moves_horizon |=
            head->horizon > feed->stored.tier[tier].horizon ||
            (head->horizon != 0 && head->epoch > feed->replica.feed.tier[tier].epoch);
        feed->stored.tier[tier].horizon = head->horizon;
    }
    /* R13.19: a recovered chapter may have lost the link of a removed applicant.  It then does
     * not follow HQ's erasure of the person with a horizon of its own. */
    if ((tiers & TIERS_HQ) && head->epoch > 1 &&
        head->epoch > feed->replica.feed.tier[TIER_HQ].epoch &&
        feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION)->horizon != 0)
        pending_work_compact(node);
    if (moves_horizon &&
        !horizon_age_is_old(&node->turn->txn, head->origin, head->epoch, head->horizon))
        pending_work_compact(node);
    else if (moves_horizon) /* purge_daily() will schedule the compaction */
        node->pending_work->horizon_goes_on = false;
    feed_advance(&feed->replica.feed, tiers, head);
    if (feed->replica.feed.freeze == FREEZE_NONE)
        feed->stored.hold = FEED_OK;
    if (BUG(HEAD_NOT_STORED))
        return OK;
    if ((status = store_put_feed(&node->turn->txn, &feed->stored)) != OK ||
        (status = store_put_head(&node->turn->txn, head, envelope)) != OK)
        return status;
    feeds_tell(
        node, &(struct replica_input){ .kind = INPUT_ADVANCED, .feed = index, .tiers = tiers });
    if (strcmp(feed->replica.feed.origin, "hq") == 0)
        node->pending_work->roster_changed = true;
    feeds_advanced(node, index);
    node->pending_work->custody_known = custody_known;
    return OK;
}

enum status apply_finish(struct node *node, uint32_t index, const struct head *head,
                         struct slice envelope, struct change_source *source,
                         struct validation *validation, unsigned *out_applied,
                         unsigned *out_paused)
{
    struct node_feed *feed = node->feeds->list[index];
    const unsigned tiers = validation->tiers;
    unsigned good;
    enum status status;

    FOR_TIERS (tier, tiers)
        if (!validation->contradiction &&
            (status = validate_horizon(node, feed, tier, head, source, validation)) != OK)
            return turn_check(node, status);
    good = BUG(DIGEST_NOT_COMPARED) ? tiers : validate_verdict(validation, head);
    if (BUG(LOWER_HEAD_TAKEN) && head->seq < validation->from[TIER_FEDERATION])
        good = tiers;
    *out_paused = quota_over_bytes(&feed->quota, good, validation->sum);
    good &= ~*out_paused;
    if (good != 0) {
        if ((status = put_list(node, index, good, head, source, validation)) != OK ||
            (status = apply_advance(node, index, good, head, envelope)) != OK)
            return turn_check(node, status);
    }
    *out_applied = good;
    return OK;
}

enum status apply_list(struct node *node, uint32_t index, unsigned tiers,
                       const struct head *head, struct slice envelope,
                       struct change_source *source, unsigned *out_applied,
                       unsigned *out_paused)
{
    struct validation validation;
    enum status status;

    *out_paused = 0;
    source->rewind(source->context);
    if ((status = apply_begin(node, index, tiers, head, &validation)) != OK ||
        (status = apply_validate(node, index, head, source, &validation)) != OK)
        return turn_check(node, status);
    return apply_finish(node, index, head, envelope, source, &validation, out_applied,
                        out_paused);
}

/* --- switching generations ---------------------------------------------------------------- */

/* A snapshot does not say which members were removed. The drop in the count is a lower
 * bound. */
static void note_shrinking(struct node *node, uint32_t index, uint64_t before)
{
    const uint64_t now = removals_accounted_for(node, index);

    if (before > now)
        removals_note(node, index, (int64_t)(before - now));
}

static enum status switch_tier_generation(struct node *node, uint32_t index, int tier,
                                          uint32_t generation, const struct head *head)
{
    struct node_feed *feed = node->feeds->list[index];
    const uint32_t former = feed->stored.tier[tier].generation;
    bool retained = false;
    enum status status = OK;

    if (former != 0 && tier == TIER_FEDERATION && !BUG(SWITCH_COUNTS_TWICE))
        status = store_census_merge(&node->turn->txn, former, -1);
    if (former != 0 && status == OK)
        status = retained_add(node, index, tier, head, &retained);
    if (former != 0 && status == OK && !retained && !BUG(SWITCH_LEAVES_ROWS))
        status = store_discard(&node->turn->txn, feed->replica.feed.origin, former, 1u << tier);
    if (status == OK && tier == TIER_FEDERATION)
        status = store_census_merge(&node->turn->txn, generation, 1);
    feed->stored.tier[tier].generation = generation;
    return status;
}

enum status apply_switch_generation(struct node *node, uint32_t index, unsigned tiers,
                                    uint32_t generation, const struct head *head,
                                    struct slice envelope)
{
    struct node_feed *feed = node->feeds->list[index];
    const struct feed_mark was = feed->replica.feed.tier[TIER_FEDERATION];
    const uint32_t former = feed->stored.tier[TIER_FEDERATION].generation;
    uint64_t members;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = census_flush(node)) != OK)
        return turn_check(node, status);
    members = removals_accounted_for(node, index);
    if (node->self->is_hq && damage_in_copy(node, index)) /* HQ's own count of it has waited */
        calendar_note(node, node->feeds->own, RECORD_TALLY);
    if (tiers & TIERS_FEDERATION)
        status = reminders_save(node, index, generation, head->epoch);
    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK; tier++)
        if (tiers & (1u << tier))
            status = switch_tier_generation(node, index, tier, generation, head);
    if (status == OK && (tiers & TIERS_FEDERATION) && former != 0)
        note_shrinking(node, index, members);
    if (status == OK && (tiers & TIERS_FEDERATION))
        status =
            removal_times_note(&node->turn->txn, head, was.epoch == head->epoch ? was.seq : 0);
    /* If the hq tier came in the same list, it has already been replaced. */
    if (status == OK && feed->replica.feed.replacing && tiers == TIERS_FEDERATION)
        status = retained_leave_hq(node, index, head);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        if (feed_compare(head->epoch, head->seq, feed->replica.feed.tier[tier].epoch,
                         feed->replica.feed.tier[tier].seq) < 0)
            feed_go_back(&feed->replica.feed, tiers & (1u << tier));
    if (status == OK)
        status = apply_advance(node, index, tiers, head, envelope);
    if (status == OK && (tiers & TIERS_FEDERATION) && former != 0)
        status = retained_review(node, index, former, &was);
    if (status == OK && node->self->is_hq && !BUG(SWITCH_FORGETS_PERSONS))
        status = persons_mark(node, index, 1);
    node->pending_work->sweep_more = true;
    node->turn->counters.snapshots_applied++;
    calendar_note(node, index, RECORD_TALLY);
    reminders_note(node, RECORD_ERASURE);
    return turn_check(node, status);
}
