/* SPDX-License-Identifier: MPL-2.0 */
/* erase.c - Erase a member, purge their history, and remember enough to notice if they
 * return. */
#include "daemon/erasure/erase.h"
#include "daemon/days/rolls.h"
#include "daemon/dissolution/dissolution.h"
#include "daemon/erasure/files.h"
#include "daemon/erasure/purge.h"
#include "daemon/gate/erased_trail.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/merges.h"
#include "daemon/gate/trail.h"
#include "daemon/members/borrowed.h"
#include "daemon/members/reviews.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/horizon.h"
#include "daemon/records/erased.h"
#include "daemon/records/gone.h"
#include "daemon/records/reminders.h"
#include "daemon/records/removals.h"
#include "daemon/records/restored.h"
#include "daemon/transfers/departures.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/transfers/transfers.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/application.h"
#include "proto/members/governance.h"

#include <stdio.h>
#include <string.h>

#define PURGE_ROWS 1024 /* history entries, or rows to review, per turn */

/* --- loading ------------------------------------------------------------------------------ */

static enum status furthest(void *context, struct slice value)
{
    struct node *node = context;
    struct mp_reader reader;
    uint64_t seq;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    (void)mp_read_uint(&reader, UINT64_MAX);
    (void)mp_read_str(&reader, SIZE_MAX);
    seq = mp_read_uint(&reader, UINT64_MAX);
    if (mp_reader_finish(&reader) != OK)
        return STORE_DAMAGED;
    node->erased->any = true;
    if (seq > node->horizon->wish)
        node->horizon->wish = seq;
    return OK;
}

enum status erase_load(struct node *node, struct store_txn *txn)
{
    struct erased *erased = node->erased;
    struct horizon *horizon = node->horizon;
    struct slice value;
    enum status status;

    erased->any = false;
    erased->has_key = false;
    memset(&erased->pass, 0, sizeof erased->pass);
    if ((status = store_get_meta(txn, META_ERASE_KEY, &value)) == OK) {
        if (value.size != KEY_SIZE)
            return STORE_DAMAGED;
        memcpy(erased->key, value.data, KEY_SIZE);
        erased->has_key = true;
    } else if (status != NOT_FOUND) {
        return status;
    }
    if ((status = store_get_meta_uint(txn, META_WITHDRAWN, &horizon->withdrawn)) != OK)
        return status;
    if (horizon->withdrawn > horizon->wish)
        horizon->wish = horizon->withdrawn;
    if ((status = store_get_meta_uint(txn, META_PURGE_FROM, &erased->purge_from)) != OK ||
        (status = store_scan_erased(txn, ERASED_ID, furthest, node)) != OK)
        return status;
    /* The daemon may have stopped before the compaction that purge_slice() asked for. */
    if (erased->any && horizon->wish > feeds_own_mark(node)->horizon)
        pending_work_compact(node);
    return purge_load(node, txn);
}

/* --- links between HQ's record and a chapter's member ------------------------------------- */

static const char *link_fact(const uint8_t id[ID_SIZE], const char *code,
                             char out[META_NAME_SIZE])
{
    char fact[sizeof FACT_LINK + CODE_SIZE];
    uint8_t record[ID_SIZE];

    erased_record_id(RECORD_ERASURE, id, record);
    (void)snprintf(fact, sizeof fact, FACT_LINK "%.15s", code);
    return erased_fact(record, fact, out);
}

/* The other id may be erased later, so only someone who knows `id` can read it. */
static void mask_link(const uint8_t id[ID_SIZE], const uint8_t other[ID_SIZE],
                      uint8_t out[ID_SIZE])
{
    application_member_id(id, "", out);
    for (size_t i = 0; i < ID_SIZE; i++)
        out[i] ^= other[i];
}

enum status erase_note_link(struct node *node, const uint8_t id[ID_SIZE],
                            const struct trail_stop *other)
{
    char key[META_NAME_SIZE];
    uint8_t masked[ID_SIZE];

    mask_link(id, other->member, masked);
    return store_put_meta(&node->turn->txn, link_fact(id, other->chapter, key),
                          slice_of(masked, ID_SIZE));
}

bool erase_get_link(struct node *node, const uint8_t id[ID_SIZE], struct trail_stop *other)
{
    char key[META_NAME_SIZE];
    struct slice masked;

    if (store_get_meta(&node->turn->txn, link_fact(id, other->chapter, key), &masked) != OK ||
        masked.size != ID_SIZE)
        return false;
    mask_link(id, masked.data, other->member);
    return true;
}

/* --- the history -------------------------------------------------------------------------- */

/* The report about the kept member must also find offices under a merged record's name. */
static enum status note_name_for_kept(struct node *node, const uint8_t id[ID_SIZE],
                                      const char *name, const char *who)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    uint8_t keep[ID_SIZE];
    struct mp_writer writer;
    enum status status;

    memcpy(keep, id, ID_SIZE);
    if ((status = merges_resolve(node, keep)) != OK || memcmp(keep, id, ID_SIZE) == 0)
        return status;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, "name", name);
    return erased_note_traits(node, keep, (struct slice[TIERS_ALL]){ mp_writer_bytes(&writer) },
                              who);
}

/* Keep hashes of the e-mail address, external id and name in one version of a member.  The
 * values may point into the store. */
static enum status note_values(struct node *node, const uint8_t id[ID_SIZE],
                               const struct slice values[TIERS_ALL], const char *who)
{
    char name[RECORD_SIZE_MAX] = "";
    struct trail_stop at_hq = { .chapter = "hq" };
    const bool has_link = application_takes_part(values) &&
                          uuid_parse(history_text(values, HQ_ID_FIELD), at_hq.member);
    struct slice text;
    enum status status;

    for (int tier = 0; tier < TIERS_ALL; tier++)
        if (mp_map_get_text(values[tier], "name", &text))
            (void)slice_copy_text(text, name, sizeof name);
    /* Someone who did not ask to be erased may simply rejoin, so only lists are checked. */
    status = strcmp(who, ERASED_BY_RULE) == 0 ? gone_note(node, id, values, false)
                                              : erased_note_traits(node, id, values, who);
    if (status == OK && has_link && (status = erase_note_link(node, id, &at_hq)) == OK)
        status = borrowed_follow_erasure(&node->turn->txn, at_hq.member);
    if (status != OK || name[0] == '\0')
        return status;
    status = strcmp(who, ERASED_BY_RULE) == 0 ? OK : note_name_for_kept(node, id, name, who);
    return status == OK ? files_forget_name(node, name) : status;
}

/* The chapter's list may have a linked member under another address than HQ has. */
static enum status note_version(struct node *node, const uint8_t id[ID_SIZE],
                                const struct slice values[TIERS_ALL], const char *who)
{
    struct chapter_view room;
    const struct slice *own = history_chapter_view(values, &room);
    const enum status status = note_values(node, id, values, who);

    return status == OK && own != values && !history_is_nameless(own)
               ? note_values(node, id, own, who)
               : status;
}

/* Older versions write no arrivals and departures, so only the history shows their transfers.
 * A transfer that adds a member who had left has brought them back. */
static enum status note_transfer(struct node *node, const uint8_t id[ID_SIZE], bool leaves)
{
    struct store_txn *txn = &node->turn->txn;
    uint8_t record[ID_SIZE];
    char key[META_NAME_SIZE];
    uint64_t had_left = 0;
    enum status status;

    erased_record_id(RECORD_ERASURE, id, record);
    if ((status = store_get_meta_uint(txn, erased_fact(record, FACT_LEFT, key), &had_left)) !=
            OK ||
        (status = store_put_meta_uint(txn, key, leaves)) != OK || leaves || had_left != 0)
        return status;
    return store_put_meta_uint(txn, erased_fact(record, FACT_ARRIVED, key), 1);
}

/* A recovery under an older version also wrote history entries for records that name a person
 * but are not members.  Nothing can be undone with those entries. */
static bool is_of_other_record(const uint8_t id[ID_SIZE])
{
    static const enum record_type types[] = { RECORD_OFFICE, RECORD_INCOME, RECORD_TRANSFER,
                                              RECORD_DEPARTURE };

    for (size_t i = 0; i < COUNT_OF(types); i++) {
        uint8_t marked[ID_SIZE];

        memcpy(marked, id, ID_SIZE);
        typed_records_mark_id(types[i], marked);
        if (memcmp(marked, id, ID_SIZE) == 0)
            return true;
    }
    return false;
}

/* Return true if a history entry must be deleted.  Hashes of an erased member's entry are kept,
 * so that the person is also recognized under an older e-mail address. */
static bool is_of_erased(void *context, struct slice value)
{
    struct history_entry entry;
    struct node *node = context;
    enum erased_how erased = ERASED_NOT;
    bool by_transfer;
    bool removes;
    enum status status;

    if (!history_read(value, &entry))
        return false;
    if (is_of_other_record(entry.id))
        return true;
    if (erased_find(node, ERASED_ID, slice_of(entry.id, ID_SIZE), &erased) != OK ||
        erased == ERASED_NOT || BUG(ERASED_HISTORY_KEPT))
        return false;
    by_transfer = slice_is_text(entry.who, HISTORY_BY_TRANSFER);
    removes = slice_is_text(entry.op, "remove");
    status = note_version(node, entry.id, entry.before,
                          erased == ERASED_PRESUMED           ? ERASED_BY_RECOVERY
                          : erased_is_by_rule(node, entry.id) ? ERASED_BY_RULE
                                                              : "");
    if (status == OK) /* a recovery notes the ids that it writes again (R21.26) */
        status = store_delete_offered(&node->turn->txn, entry.id);
    if (status == OK && by_transfer)
        status = note_transfer(node, entry.id, removes);
    return turn_check(node, status) == OK;
}

/* Do a slice of the current pass.  Returns AGAIN if work remains. */
static enum status continue_pass(struct node *node)
{
    struct erased *erased = node->erased;
    uint64_t next = 0;
    /* This comes first, because is_of_erased() would note the other person's values. */
    enum status status = borrowed_forget_erased(node, PURGE_ROWS);

    if (status != OK)
        return status;
    if (!erased->pass.past_history)
        status = store_purge_history(&node->turn->txn, erased->purge_from, PURGE_ROWS,
                                     is_of_erased, node, &next);
    if (status == OK && next != 0) {
        erased->purge_from = next;
        return AGAIN;
    }
    erased->pass.past_history = true;
    /* Call this again, because a removed member's link to HQ is found only in the history. */
    if (status != OK || (status = borrowed_forget_erased(node, PURGE_ROWS)) != OK ||
        (status = rolls_forget_erased(node, erased->pass.roll)) != OK)
        return status;
    return reviews_forget_erased(node, PURGE_ROWS, erased->pass.review);
}

static bool purge_slice(struct node *node, struct job *job)
{
    struct erased *erased = node->erased;
    struct erased_pass *pass = &erased->pass;
    enum status status;

    (void)job;
    if (erased->purge_from == 0)
        return true;
    if (turn_write(node) == NULL)
        return false;
    if (erased->purge_from == 1 && !pass->past_history) {
        pass->below_seq = node->horizon->wish + 1; /* just above the newest erasure */
        pass->again = false;
    }
    if ((status = continue_pass(node)) == OK) {
        erased->purge_from = pass->again ? 1 : 0;
        *pass = (struct erased_pass){ .done_below_seq = pass->below_seq };
        /* R4.5: the horizon may be unable to move for a long time. */
        pending_work_compact(node);
    }
    if (status == OK || status == AGAIN)
        status = store_put_meta_uint(&node->turn->txn, META_PURGE_FROM,
                                     pass->again ? 1 : erased->purge_from);
    return turn_check(node, status) == OK && !node->turn->failed && erased->purge_from == 0;
}

/* There is nothing to undo, because load_node() has reloaded the job's progress. */
static void purge_undo(struct node *node, struct job *job)
{
    (void)node;
    (void)job;
}

static const struct job_kind job_purge = { .slice = purge_slice,
                                           .undo = purge_undo,
                                           .release = jobs_release };

void erase_plan(struct node *node)
{
    if (node->erased->purge_from != 0)
        (void)jobs_once(node, &job_purge, sizeof(struct job));
}

static enum status begin_erasure(struct node *node)
{
    node->erased->any = true;
    return erased_make_key(node);
}

static enum status begin_purge(struct node *node)
{
    const enum status status = begin_erasure(node);

    return status == OK ? erased_ask_pass(node, 0) : status;
}

/* --- erasure records ---------------------------------------------------------------------- */

struct erasure_state erase_read_state(struct slice value)
{
    struct erasure_state state = { .office = mp_map_get(value, "office").size != 0,
                                   .nameless = mp_map_get(value, "nameless").size != 0,
                                   .earlier = mp_map_get(value, "earlier").size != 0,
                                   .by_rule = erased_says_rule(value),
                                   .is_last = mp_map_get(value, "proof").size != 0 };

    (void)mp_map_get_uint(value, "purge", &state.purge);
    return state;
}

enum status erase_put_state(struct node *node, const uint8_t record[ID_SIZE],
                            const struct erasure_state *state)
{
    uint8_t bytes[64 + SIGNATURE_SIZE];
    uint8_t proof[SIGNATURE_SIZE];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    const size_t map = mp_map_begin(&writer);
    if (state->earlier)
        mp_write_key_bool(&writer, "earlier", true);
    if (state->nameless)
        mp_write_key_bool(&writer, "nameless", true);
    if (state->office)
        mp_write_key_bool(&writer, "office", true);
    if (state->is_last) {
        reminders_sign(node, record, proof);
        mp_write_text(&writer, "proof");
        mp_write_bin(&writer, proof, sizeof proof);
    }
    if (state->purge != 0)
        mp_write_key_uint(&writer, "purge", state->purge);
    if (state->by_rule)
        mp_write_key_bool(&writer, "rule", true);
    mp_map_end(&writer, map);
    ASSERT(writer.status == OK);
    return typed_records_put(node, RECORD_ERASURE, record, mp_writer_bytes(&writer),
                             SLICE_NONE);
}

/* Write the member's erasure record, and let the horizon pass it.  `is_awaited` says that
 * another chapter may want to know when the purge is complete. */
static enum status write_erasure_record(struct node *node, const uint8_t id[ID_SIZE],
                                        const char *who, bool is_awaited)
{
    const struct trail_stop here = trail_here(node, id);
    struct trail_stop later;
    uint8_t record[ID_SIZE];
    char key[META_NAME_SIZE];
    enum status status = batch_open(node);
    const struct erasure_state state = {
        .purge = status == OK && is_awaited ? node->batch->seq + 1 : 0,
        .by_rule = strcmp(who, ERASED_BY_RULE) == 0,
        /* HQ must not turn another node's claim into a proof. */
        .is_last = strcmp(who, ERASED_BY_REMINDER) != 0 &&
                   trail_follow(node, RECORD_DEPARTURE, &here, &later) == NOT_FOUND,
    };

    erased_record_id(RECORD_ERASURE, id, record);
    if (status != OK || (status = erase_put_state(node, record, &state)) != OK ||
        (status = store_put_meta_uint(&node->turn->txn, erased_fact(record, FACT_SEQ, key),
                                      node->batch->seq)) != OK ||
        (status = erased_note_time(node, record)) != OK ||
        (status = typed_records_wipe(node)) != OK)
        return status;
    return store_put_meta_uint(&node->turn->txn, erased_fact(record, FACT_EPOCH, key),
                               feeds_own_mark(node)->epoch);
}

/* --- erasing ------------------------------------------------------------------------------ */

static enum status refuse(struct write_result *result, enum status status, const char *error)
{
    result->status = status;
    result->error = error;
    return OK;
}

enum status erase_purge_again(struct node *node)
{
    const enum status status = begin_purge(node);

    return status == OK ? erased_withdraw_confirmation(node, node->self->code) : status;
}

enum status erase_prepare_office(struct node *node, const uint8_t id[ID_SIZE])
{
    char names[2][HOLDER_TEXT_MAX + SEAT_TEXT_MAX] = { "", "" };
    struct change record;
    struct office office;
    enum status status;

    if ((status = batch_open(node)) != OK ||
        !typed_records_get(node, node->feeds->own, RECORD_OFFICE, id, &record))
        return turn_check(node, status);
    /* Copy the names, because a write invalidates what points into the store. */
    if (office_read(&record, &office)) {
        (void)slice_copy_text(office.holder, names[0], sizeof names[0]);
        (void)slice_copy_text(office.appointed_by, names[1], sizeof names[1]);
    }
    status = begin_purge(node);
    for (size_t i = 0; i < 2 && status == OK; i++)
        status = erased_note_office(node, slice_of_text(names[i]), node->batch->seq + 1);
    return turn_check(node, status);
}

static enum status remove_it(struct node *node, const uint8_t id[ID_SIZE], bool by_rule,
                             uint64_t *out_seq)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct write_op op = write_op_remove(FROM_ERASURE, id);
    struct write_result result;
    enum status status;

    *out_seq = scratch->old_seq;
    if (scratch->removed)
        return OK;
    /* The tombstone has expired on all nodes, and the member remains only in the history. */
    if (!scratch->exists) {
        *out_seq = feeds_own(node)->stored.tier[TIER_FEDERATION].horizon;
        return erased_withdraw_confirmation(node, node->self->code);
    }
    removals_pause(node, by_rule);
    status = gate_apply(node, &op, "", &result);
    removals_pause(node, false);
    *out_seq = result.seq;
    return status;
}

/* R25.5: the erasure record makes HQ rewrite the revoked feeds that have the member. */
static enum status note_revoked_feeds(struct node *node, const uint8_t id[ID_SIZE])
{
    enum status status = OK;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && status == OK; feed++) {
        struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
        struct change member;

        if (!dissolution_holds(node, feed, id))
            continue;
        if (typed_records_get(node, feed, RECORD_MEMBER, id, &member))
            memcpy(values, member.value, sizeof member.value);
        if ((status = note_version(node, id, values, "")) == OK &&
            (status = erased_note_feed(node, id, node->feeds->list[feed]->stored.origin)) == OK)
            status = dissolution_forget(node, feed, id);
    }
    return status;
}

/* Someone who left early must not return with the rest of that term (gate/returns.c). */
static enum status note_term(struct node *node, const uint8_t id[ID_SIZE])
{
    const int32_t end = history_date(node->batch->scratch.old, "expires", 0);
    uint8_t record[ID_SIZE];
    char key[META_NAME_SIZE];

    erased_record_id(RECORD_ERASURE, id, record);
    return end < membership_dates(node).ended_before
               ? OK
               : store_put_meta_uint(&node->turn->txn, erased_fact(record, FACT_TERM, key),
                                     (uint64_t)end);
}

static enum status erase(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         uint64_t *out_seq)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct trail_stop here = trail_here(node, id);
    struct horizon *horizon = node->horizon;
    struct transfer_view view;
    struct trail_stop later;
    const bool by_rule = strcmp(who, ERASED_BY_RULE) == 0;
    const bool is_awaited = !scratch->exists || scratch->removed ||
                            strcmp(who, HISTORY_BY_HQ) == 0 ||
                            (by_rule && history_text(scratch->old, HQ_ID_FIELD).size != 0) ||
                            transfer_view_of_member(node, id, &view) ||
                            trail_follow(node, RECORD_DEPARTURE, &here, &later) == OK;
    enum status status;

    if ((status = begin_erasure(node)) != OK ||
        (status = note_version(node, id, scratch->old, by_rule ? who : "")) != OK ||
        (by_rule && (status = note_term(node, id)) != OK) ||
        (status = store_delete_private(&node->turn->txn, id)) != OK ||
        (status = store_delete_offered(&node->turn->txn, id)) != OK ||
        (status = remove_it(node, id, by_rule, out_seq)) != OK ||
        (status = note_revoked_feeds(node, id)) != OK ||
        (status = erased_trail_remind(node, id)) != OK ||
        (status = transfers_forget(node, id)) != OK || (status = trail_forget(node, id)) != OK)
        return status;
    /* A full feed must not prevent the erasure.  The report says that the record is missing. */
    if ((status = write_erasure_record(node, id, who, is_awaited)) == TOO_LARGE)
        status = node->batch->changes == 0 ? OK : typed_records_wipe(node);
    if (status != OK)
        return status;
    /* Wait for all of these changes, and not only for the tombstone. */
    if (horizon->withdrawn > *out_seq)
        *out_seq = horizon->withdrawn;
    if (*out_seq > horizon->wish)
        horizon->wish = *out_seq;
    status = erased_ask_pass(node, *out_seq);
    return status == OK ? erased_note_id(node, id, who, *out_seq) : status;
}

/* Add the erasure record that an older version or a full feed left out. */
static enum status complete(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                            uint64_t *out_seq)
{
    enum status status = write_erasure_record(node, id, who, true);

    if (status != OK)
        return status == TOO_LARGE ? OK : status;
    return (status = write_load(node, id)) == OK ? erase(node, id, who, out_seq) : status;
}

static enum status find_entry(void *context, uint64_t number, uint64_t time_s,
                              struct slice value)
{
    struct slice *id = context; /* set to size 0 when found */
    struct history_entry entry;

    (void)number;
    (void)time_s;
    if (memmem(value.data, value.size, id->data, id->size) == NULL) /* faster than decoding */
        return OK;
    if (!history_read(value, &entry) || !slice_equal(slice_of(entry.id, ID_SIZE), *id))
        return OK;
    *id = SLICE_NONE;
    return AGAIN;
}

/* Check whether a member remains only in the history or in a departure, because their tombstone
 * has expired.  At HQ, a revoked chapter's member counts too, unless a chapter has imported
 * them. */
static enum status was_member(struct node *node, const uint8_t id[ID_SIZE], bool *out_found)
{
    const struct trail_stop here = trail_here(node, id);
    struct slice wanted = slice_of(id, ID_SIZE);
    struct trail_stop later;
    enum status status = trail_follow(node, RECORD_DEPARTURE, &here, &later);

    *out_found = status == OK;
    if (status != NOT_FOUND)
        return status;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && !*out_found; feed++)
        *out_found = (dissolution_holds(node, feed, id) ||
                      (node->self->is_hq && departures_is_lost(node, feed, id))) &&
                     !write_held_by_current(node, id);
    if (*out_found || feeds_own(node)->stored.tier[TIER_FEDERATION].horizon == 0)
        return OK;
    status = store_scan_history(&node->turn->txn, UINT64_MAX, find_entry, &wanted);
    *out_found = wanted.size == 0;
    return status;
}

static enum status erase_record(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                                struct write_result *out_result)
{
    const struct write_scratch *scratch;
    enum erased_how erased = ERASED_NOT;
    struct slice record;
    bool found = false;
    enum status status;

    memset(out_result, 0, sizeof *out_result);
    memcpy(out_result->id, id, ID_SIZE);
    if ((status = batch_open(node)) != OK || (status = write_load(node, id)) != OK ||
        (status = erased_find(node, ERASED_ID, slice_of(id, ID_SIZE), &erased)) != OK)
        return turn_check(node, status);
    scratch = &node->batch->scratch;
    if (erased == ERASED_HERE &&
        (strcmp(who, ERASED_BY_RULE) == 0 || strcmp(who, ERASED_BY_RECOVERY) == 0))
        who = erased_is_by_rule(node, id) ? ERASED_BY_RULE
                                          : ERASED_BY_RECOVERY; /* the cause stays */
    if (erased != ERASED_NOT) {
        if ((status = erased_record(node, node->feeds->own, id, &record)) == NOT_FOUND)
            return turn_check(node, complete(node, id, who, &out_result->seq));
        return turn_check(node, status == OK ? erase(node, id, who, &out_result->seq) : status);
    }
    if (!scratch->exists && (status = was_member(node, id, &found)) != OK)
        return turn_check(node, status);
    if (!scratch->exists && !found)
        return write_belongs_elsewhere(node, id)
                   ? refuse(out_result, REFUSED,
                            write_held_by_current(node, id)
                                ? "that member belongs to another chapter and can only be "
                                  "erased there"
                                : "that member belongs to a revoked chapter and can only be "
                                  "erased at HQ")
                   : refuse(out_result, NOT_FOUND, "this chapter has no member with that id");
    if (scratch->exists && scratch->type != RECORD_MEMBER)
        return refuse(out_result, REFUSED, "that id does not belong to a member");
    return turn_check(node, erase(node, id, who, &out_result->seq));
}

/* The records that were merged into the member go first, so that the member's purge covers
 * them. */
enum status erase_member(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result)
{
    const struct trail_stop here = trail_here(node, id);
    struct merged_records merged = { .count = 0 };
    enum status status = turn_check(node, merges_collect(node, &here, &merged));

    while (status == OK && merged.count != 0)
        status = erase_record(node, merged.list[--merged.count].member, who, out_result);
    return status == OK ? erase_record(node, id, who, out_result) : status;
}
