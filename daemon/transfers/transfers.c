/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.c - Carry out the steps of transferring a member to another chapter.
 *
 * Between release and arrival, the member is in no feed.  The box leaves some fields out, so
 * during that time the old chapter keeps them all in tier chapter, under the transfer's id. */
#include "daemon/transfers/transfers.h"
#include "daemon/gate/erased_trail.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/trail.h"
#include "daemon/io/clock.h"
#include "daemon/members/merge.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/tiers.h"
#include "daemon/records/erased.h"
#include "daemon/records/last_change.h"
#include "daemon/records/removals.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/bug.h"
#include "proto/members/application.h"
#include "proto/members/death.h"

#include <sodium.h>

/* An erasure follows a person through TRAIL_STOPS_MAX moves.  This limit is lower, because a
 * dissolution must be able to move the person again. */
#define TRANSFERS_MAX 50
_Static_assert(TRANSFERS_MAX < TRAIL_STOPS_MAX, "an erasure can follow every transfer");
#define LOG_LINES_MAX 100 /* in each period */
#define LOG_PERIOD_MS 60000
#define RECORDS_PER_ARRIVAL 2 /* the member and the arrival */
#define BYTES_PER_ARRIVAL 512 /* a generous estimate for one tier */

/* A batch must not push everything else out of the log. */
static void log_state(struct node *node, const struct transfer *transfer)
{
    struct transfers *transfers = node->transfers;

    if (turn_now(node) >= transfers->logged_ms + LOG_PERIOD_MS) {
        transfers->logged_ms = turn_now(node);
        transfers->logged = 0;
    }
    if (++transfers->logged < LOG_LINES_MAX)
        log_event(LOG_NOTICE, "event=transfer from=%s to=%s state=%s", transfer->from,
                  transfer->to, transfer_state_name(transfer->state));
    else if (transfers->logged == LOG_LINES_MAX)
        log_event(LOG_NOTICE,
                  "event=many_transfers remedy=\"The rest of this minute's transfers are not "
                  "logged. Run chapterctl members transfers to list them.\"");
}

/* Have the transfers examined soon, because this node has changed one. */
static void wake(struct node *node)
{
    struct schedule *schedule = &node->transfers->schedule;

    schedule->any = schedule->found = schedule->news = true;
}

static enum status refuse(struct write_result *result, const char *error)
{
    result->error = error;
    return REFUSED;
}

static enum status write_member(struct node *node, struct write_op op,
                                const uint8_t id[ID_SIZE], struct write_result *result)
{
    enum status status;

    op.has_id = true;
    memcpy(op.id, id, ID_SIZE);
    removals_pause(node, true);
    status = gate_apply(node, &op, HISTORY_BY_TRANSFER, result);
    removals_pause(node, false);
    return status == OK && result->status != OK ? REFUSED : status;
}

static enum status put(struct node *node, struct transfer transfer, enum transfer_state state)
{
    const bool is_news = transfer.state != state;
    uint8_t bytes[RECORD_SIZE_MAX];
    struct mp_writer writer;
    enum status status;

    if (is_news)
        transfer.since = clock_wall_s();
    transfer.state = state;
    mp_writer_init(&writer, bytes, sizeof bytes);
    transfer_write(&writer, &transfer, node->self->code);
    ASSERT(writer.status == OK);
    status = typed_records_put(node, RECORD_TRANSFER, transfer.id, mp_writer_bytes(&writer),
                               SLICE_NONE);
    if (status == OK && is_news)
        log_state(node, &transfer);
    if (status == OK)
        wake(node);
    return status;
}

/* --- the old chapter ---------------------------------------------------------------------- */

const char *transfers_link_objection(const struct slice values[TIERS_ALL])
{
    const struct slice field = slice_of_text(APPLIES_TO_FIELD);
    struct applies_to chapters;

    if (application_takes_part(values) &&
        hq_link_is_linked(hq_link_of(history_text(values, HQ_LINK_FIELD))))
        return "that member is linked to a record at HQ, and cannot be transferred";
    return transfer_is_link_field(values, field) &&
                   applies_to_parse(history_text(values, APPLIES_TO_FIELD), &chapters) == OK &&
                   chapters.count != 0
               ? "that member has applied to chapters, and cannot be transferred"
               : NULL;
}

bool transfers_may_leave_out(struct slice field)
{
    /* Without `mail`, a member who has unsubscribed would get mail again.  Without the death, a
     * list could make the member active. */
    static const char *const needed[] = { DEATH_FIELD, "expires", "joined", "mail", "name" };

    for (size_t i = 0; i < COUNT_OF(needed); i++)
        if (slice_is_text(field, needed[i]))
            return false;
    return !tiers_is_fixed(field);
}

void transfers_leave_out(struct transfer *transfer, const struct transfer_offer *offer,
                         uint8_t hashes[TRANSFER_WITHOUT_MAX][TRANSFER_NAME_HASH_SIZE])
{
    for (size_t i = 0; i < offer->without_count; i++)
        transfer_hash_name(transfer, offer->without[i], hashes[i]);
    transfer->without = slice_of(hashes, offer->without_count * sizeof hashes[0]);
}

/* Write the transfer record, with the fields sealed for the current key. */
static enum status put_box(struct node *node, struct transfer transfer, struct slice fields,
                           enum transfer_state state, struct write_result *result)
{
    const struct roster_node *place = roster_find(node, transfer.to);
    uint8_t sent[TRANSFER_PLAIN_MAX];
    uint8_t box[TRANSFER_SEALED_MAX];
    struct mp_writer writer;
    enum status status;

    if (place == NULL)
        return refuse(result, "that chapter is not in the federation's roster");
    memcpy(transfer.key, place->entry.curve_key, KEY_SIZE);
    mp_writer_init(&writer, sent, sizeof sent);
    if (BUG(WITHOUT_FORGOTTEN) && transfer.state != TRANSFER_NONE)
        transfer.without = SLICE_NONE;
    transfer_write_fields(&writer, &transfer, fields);
    if (BUG(LEFT_OUT_NOT_KEPT))
        fields = mp_writer_bytes(&writer);
    if (transfer_seal_reopenable(&transfer, node->self->federation,
                                 node->self->identity.curve_secret, mp_writer_bytes(&writer),
                                 box) != OK)
        return refuse(result, "the member's data cannot be encrypted with that chapter's key");
    if ((status = put(node, transfer, state)) != OK || state != TRANSFER_RELEASED)
        return status;
    return turn_check(node, store_put_private(&node->turn->txn, transfer.id, fields));
}

/* Do the same with the member's current fields. */
static enum status put_sealed(struct node *node, const struct transfer_view *view,
                              enum transfer_state state, struct write_result *result)
{
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    struct slice fields;

    if (!transfer_view_fields(node, view, buffer, &fields))
        return refuse(
            result,
            "the member's fields are too large to transfer (more than 15 KiB in total)");
    /* Neither chapter could put such a member into its list after the release. */
    if (mp_map_get(fields, "name").size == 0 && !transfer_has_arrived(view))
        return refuse(result, "the member's name was lost in a recovery. Enter it with "
                              "chapterctl members edit, and then transfer the member");
    /* The link may have begun after the offer. */
    const char *objection = transfers_link_objection((struct slice[TIERS_ALL]){ fields });

    if (objection != NULL && !transfer_has_arrived(view))
        return refuse(result, objection);
    return put_box(node, view->old, fields, state, result);
}

enum status transfers_resend(struct node *node, const struct transfer *transfer,
                             struct slice fields)
{
    struct write_result result;

    return put_box(node, *transfer, fields, TRANSFER_RELEASED, &result);
}

enum status transfers_box_removed(struct node *node, const struct transfer *transfer)
{
    struct slice value;

    wake(node);
    if (erased_record(node, node->feeds->own, transfer->member, &value) == OK ||
        BUG(TRANSFER_MOVES_HORIZON))
        return typed_records_wipe(node);
    return node->turn->failed ? node->turn->error : OK;
}

/* Write the transfer record without its sealed box, or remove it for TRANSFER_NONE. */
static enum status put_unsealed(struct node *node, const struct transfer *transfer,
                                enum transfer_state state)
{
    enum status status = state == TRANSFER_NONE
                             ? typed_records_remove(node, RECORD_TRANSFER, transfer->id)
                             : put(node, *transfer, state);

    if (status != OK || transfer->sealed.size == 0)
        return status;
    status = turn_check(node, store_put_private(&node->turn->txn, transfer->id, SLICE_NONE));
    return status == OK ? transfers_box_removed(node, transfer) : status;
}

static bool was_released(const struct transfer_view *view)
{
    return view->old.state == TRANSFER_RELEASED || view->old.state == TRANSFER_WITHDRAWN;
}

static bool has_arrived(const struct transfer_view *view)
{
    return was_released(view) && transfer_has_arrived(view);
}

/* Remove the transfer record, and record the departure if the member has left. */
static enum status end_at_old(struct node *node, const struct transfer_view *view,
                              bool has_left)
{
    uint8_t without[TRANSFER_WITHOUT_MAX * TRANSFER_NAME_HASH_SIZE];
    struct transfer ended = view->old;
    enum status status;

    if (ended.without.size != 0) /* it points into the store */
        ended.without.data = memcpy(without, ended.without.data, ended.without.size);
    status = put_unsealed(node, &ended, TRANSFER_NONE);
    return status == OK && has_left ? trail_depart(node, &ended) : status;
}

static enum status release(struct node *node, const struct transfer_view *view,
                           struct write_result *result)
{
    const enum status status = put_sealed(node, view, TRANSFER_RELEASED, result);

    if (status != OK)
        return status;
    return turn_check(
        node, write_member(node, (struct write_op){ .source = FROM_TRANSFER, .remove = true },
                           view->old.member, result));
}

static enum status take_back(struct node *node, const struct transfer_view *view,
                             enum transfer_state state, enum transfer_why why,
                             struct write_result *result)
{
    struct write_op op = { .source = FROM_TRANSFER, .again = true };
    struct transfer transfer = view->old;
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    enum status status = OK;

    if (!view->is_at_old)
        status =
            transfer_view_fields(node, view, buffer, &op.fields)
                ? write_member(node, op, transfer.member, result)
                : refuse(result, "this node lost the member's fields when it was restored, so "
                                 "the new chapter must either complete or refuse the transfer");
    transfer.why = why;
    return status == OK ? put_unsealed(node, &transfer, state) : status;
}

/* Check whether an earlier transfer with this id is over.  If only a restore has made this node
 * forget one, the same id continues it, and the member cannot arrive twice. */
static bool is_spent(struct node *node, const struct transfer *transfer)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct transfer_view view;
    struct store_row row;

    transfer_view_take(node, transfer, &view);
    return !view.is_at_new &&
           (transfer_has_arrived(&view) || view.new.state == TRANSFER_REFUSED ||
            store_get_row(&node->turn->txn, generation, transfer->id, &row) == OK);
}

static void choose_id(struct node *node, struct transfer *transfer)
{
    for (uint8_t attempt = 0; attempt < TRANSFER_ATTEMPTS; attempt++) {
        transfer_derive_id(transfer, attempt);
        if (!is_spent(node, transfer))
            return;
    }
    randombytes_buf(transfer->id, ID_SIZE);
    transfer_mark_id(transfer);
}

static bool has_moved_too_often(struct node *node, const uint8_t member[ID_SIZE])
{
    struct trail_stop stop = trail_here(node, member);
    int moves = 0;

    while (moves < TRANSFERS_MAX && trail_go_back(node, &stop))
        moves++;
    return moves == TRANSFERS_MAX;
}

enum status transfers_offer(struct node *node, const uint8_t member[ID_SIZE],
                            const struct transfer_offer *offer, struct write_result *result)
{
    uint8_t without[TRANSFER_WITHOUT_MAX][TRANSFER_NAME_HASH_SIZE];
    struct transfer_view view;
    enum status status;

    if (has_moved_too_often(node, member))
        return refuse(result, "that member has reached the limit on transfers. "
                              "Remove the member, and let the new chapter add them");
    if (transfer_view_of_member(node, member, &view)) {
        if (view.old.state != TRANSFER_REFUSED)
            return refuse(result, "that member's previous transfer has not finished yet");
        if ((status = put_unsealed(node, &view.old, TRANSFER_NONE)) != OK)
            return status;
    }
    memset(&view, 0, sizeof view);
    memcpy(view.old.from, node->self->code, CODE_SIZE);
    memcpy(view.old.to, offer->to, CODE_SIZE);
    memcpy(view.old.member, member, ID_SIZE);
    choose_id(node, &view.old);
    transfers_leave_out(&view.old, offer, without);
    memcpy(result->id, view.old.id, ID_SIZE);
    status = put_sealed(node, &view, TRANSFER_OFFERED, result);
    return status == OK ? last_change_note(node) : status;
}

bool transfers_is_lost(struct node *node, const struct transfer_view *view)
{
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    struct slice fields;

    return view->old.state == TRANSFER_RELEASED && !view->is_at_old &&
           transfer_next_at_old(view) == STEP_NOTE_REFUSAL &&
           !transfer_view_fields(node, view, buffer, &fields);
}

enum status transfers_withdraw(struct node *node, const struct transfer_view *view,
                               struct write_result *result)
{
    return view->old.state == TRANSFER_RELEASED && !transfers_is_lost(node, view)
               ? take_back(node, view, TRANSFER_WITHDRAWN, WHY_NONE, result)
               : put_unsealed(node, &view->old, TRANSFER_NONE);
}

enum status transfers_forget(struct node *node, const uint8_t member[ID_SIZE])
{
    struct transfer_view view;
    enum status status = OK;

    /* A released member may have arrived without this node knowing it yet. */
    while (status == OK && transfer_view_of_member(node, member, &view))
        status = end_at_old(node, &view,
                            has_arrived(&view) ||
                                (was_released(&view) && view.new.state == TRANSFER_TAKEN));
    return status;
}

bool transfers_ever(struct node *node)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_DEPARTURE);
    struct typed_records transfers = typed_records_of(node, node->feeds->own, RECORD_TRANSFER);
    struct change record;

    return typed_records_next(&records, &record) || typed_records_next(&transfers, &record);
}

enum status transfers_destination(struct node *node, const uint8_t member[ID_SIZE],
                                  char out_chapter[CODE_SIZE])
{
    const struct trail_stop here = trail_here(node, member);
    enum erased_how erased = ERASED_NOT;
    struct transfer_view view;
    struct trail_stop later;
    bool is_member;
    enum status status = trail_is_member(node, &here, &is_member);

    if (status != OK || is_member)
        return status == OK ? NOT_FOUND : status;
    /* The departure is written only once the member has arrived. */
    if (transfer_view_of_member(node, member, &view) && view.old.state == TRANSFER_RELEASED)
        memcpy(later.chapter, view.old.to, CODE_SIZE);
    else if ((status = trail_follow(node, RECORD_DEPARTURE, &here, &later)) != OK)
        return status;
    if ((status = erased_find(node, ERASED_ID, slice_of(member, ID_SIZE), &erased)) != OK ||
        erased != ERASED_NOT)
        return status == OK ? NOT_FOUND : status;
    memcpy(out_chapter, later.chapter, CODE_SIZE);
    return OK;
}

/* --- the new chapter ---------------------------------------------------------------------- */

static enum status answer(struct node *node, const struct transfer_view *view,
                          enum transfer_state state, enum transfer_why why)
{
    struct transfer transfer = view->new;

    transfer.answers = view->old.seq;
    transfer.why = why;
    return put(node, transfer, state);
}

enum status transfers_refill(struct node *node, const uint8_t member[ID_SIZE],
                             struct slice offered)
{
    uint8_t missing[RECORD_SIZE_MAX];
    struct mp_fields field = mp_fields_of_validated(offered, SIZE_MAX, RECORD_SIZE_MAX);
    struct write_result result;
    struct mp_writer writer;
    enum status status;

    if ((status = batch_open(node)) != OK || (status = write_load(node, member)) != OK)
        return turn_check(node, status);
    mp_writer_init(&writer, missing, sizeof missing);
    const size_t map = mp_map_begin(&writer);
    while (mp_fields_next(&field))
        if (history_field(node->batch->scratch.old, field.name).size == 0) {
            mp_write_str(&writer, field.name);
            mp_write_raw(&writer, field.raw);
        }
    mp_map_end(&writer, map);
    return write_member(node,
                        (struct write_op){ .source = FROM_REFILL,
                                           .again = true,
                                           .fields = mp_writer_bytes(&writer) },
                        member, &result);
}

void transfers_count_awaited(struct node *node)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_TRANSFER);
    struct transfer transfer;
    struct change record;

    node->transfers->awaited = 0;
    while (typed_records_next(&records, &record))
        node->transfers->awaited += transfer_read(&record, node->self->code, &transfer) &&
                                    transfer.state == TRANSFER_TAKEN;
}

static const char *former_chapter(const struct transfer *offer)
{
    return offer->dissolved[0] != '\0' ? offer->dissolved : offer->from;
}

struct companions transfers_companions(const struct node *node, const struct transfer *offer,
                                       const struct transfer_acceptance *how)
{
    return (struct companions){ how->families ? former_chapter(offer) : NULL,
                                node->transfers->batch_seq };
}

/* R24.21 */
static bool was_erased(struct node *node, const struct transfer *offer)
{
    const struct trail_stop here = trail_after(offer);
    struct trail_stop former = trail_at(offer->from, offer->member);

    (void)trail_find_dissolved(node, &here, &former);
    return erased_trail_was_forgotten(node, &here) || erased_trail_was_forgotten(node, &former);
}

/* R24.22: find the member to merge with.  A list or another chapter may have brought the person
 * since the acceptance. */
static bool find_known(struct node *node, const struct transfer_view *view, struct slice fields,
                       uint8_t out_member[ID_SIZE])
{
    const struct companions companions = { .from = former_chapter(&view->old) };

    if (view->new.merges) {
        memcpy(out_member, view->new.into, ID_SIZE);
        return true;
    }
    if (view->new.apart || view->is_at_new)
        return false;
    return addresses_find(node, BY_PERSON, fields, companions, out_member) == OK;
}

static enum status take_in(struct node *node, const struct transfer_view *view,
                           struct write_result *result)
{
    /* The operator confirmed `again` when accepting. */
    struct write_op op = { .source = FROM_TRANSFER, .again = true };
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    uint8_t member[ID_SIZE];
    struct slice values[TIERS_ALL];
    const struct trail_stop former = trail_at(view->old.from, view->old.member);
    uint8_t keep[ID_SIZE];
    enum status status = OK;

    if (!transfer_view_fields(node, view, buffer, &op.fields) ||
        (view->has_arrival && !view->is_at_new))
        return transfer_has_arrived(view)
                   ? answer(node, view, TRANSFER_ARRIVED, WHY_NONE)
                   : answer(node, view, TRANSFER_REFUSED, WHY_UNREADABLE);
    if (view->new.merges && merge_is_erased(node, view->new.into))
        return answer(node, view, TRANSFER_REFUSED, WHY_DECLINED);
    const bool merges = find_known(node, view, op.fields, keep);

    transfer_new_member(&view->old, member);
    if (view->lacks_fields || (typed_records_get_member(node, member, values) &&
                               transfer_view_lacks_details(values[TIER_HQ])))
        status = transfers_refill(node, member, op.fields);
    else if (!view->is_at_new && (status = write_member(node, op, member, result)) == REFUSED)
        return answer(node, view, TRANSFER_REFUSED, WHY_UNFIT);
    if (status != OK || (status = answer(node, view, TRANSFER_ARRIVED, WHY_NONE)) != OK)
        return status;
    /* The member may arrive while the rest of the batch is being accepted. */
    node->transfers->awaited -= node->transfers->awaited != 0;
    if ((status = trail_put(node, RECORD_ARRIVAL, member, &former)) != OK)
        return status;
    return merges ? merge_arrival(node, keep, member) : merge_second_arrival(node, member);
}

/* Get the size of this node's feed once the accepted members have arrived, except for the
 * member record that is being tried. */
static enum status usage_after(struct node *node, uint64_t awaited,
                               struct write_usage *out_usage)
{
    const enum status status = write_usage(node, out_usage);

    out_usage->records += RECORDS_PER_ARRIVAL * awaited;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        out_usage->bytes[tier] += BYTES_PER_ARRIVAL * awaited;
    return turn_check(node, status);
}

enum status transfers_accept(struct node *node, const struct transfer_view *view,
                             const struct transfer_acceptance *how, struct write_result *result)
{
    struct write_usage usage = { .records = 0 };
    struct write_op op = {
        .source = FROM_TRANSFER, .again = how->again, .trial = true, .usage = &usage
    };
    struct transfer_view taken = *view;
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    uint8_t member[ID_SIZE];
    enum status status;

    if (!transfer_view_fields(node, view, buffer, &op.fields))
        return refuse(result,
                      view->key_fits
                          ? "the member's encrypted data cannot be decrypted"
                          : "the member's data is encrypted with this chapter's previous key; "
                            "try again when the old chapter is online and has resent it");
    if (was_erased(node, &view->old))
        return refuse(result, "this person was erased, and the offer comes from older data; it "
                              "will be withdrawn");
    transfer_new_member(&view->old, member);
    if ((status = usage_after(node, node->transfers->awaited, &usage)) != OK ||
        (status = write_member(node, op, member, result)) != OK)
        return status;
    /* A linked member is combined with the person's other row by itself (R29.14). */
    const bool is_linked = transfer_is_link_field((struct slice[TIERS_ALL]){ op.fields },
                                                  slice_of_text(HQ_LINK_FIELD));

    taken.new.apart = how->again;
    taken.new.merges = how->into != NULL;
    if (taken.new.merges)
        memcpy(taken.new.into, how->into, ID_SIZE);
    else if (!how->again && !is_linked &&
             (status = addresses_find(node, BY_ADDRESS, op.fields,
                                      transfers_companions(node, &view->old, how),
                                      result->id)) != NOT_FOUND)
        return status == OK ? EXISTS : turn_check(node, status);
    if ((status = answer(node, &taken, TRANSFER_TAKEN, WHY_NONE)) != OK)
        return status;
    node->transfers->awaited++;
    return last_change_note(node);
}

enum status transfers_refuse(struct node *node, const struct transfer_view *view)
{
    return answer(node, view, TRANSFER_REFUSED, WHY_DECLINED);
}

/* --- automatic steps ---------------------------------------------------------------------- */

/* R24.18: no enrolled node can open the box. */
static enum status give_up(struct node *node, const struct transfer *transfer)
{
    const struct trail_stop later = trail_after(transfer);
    const enum status status = trail_give_up(node, transfer->member, &later);

    return status == OK ? put_unsealed(node, transfer, TRANSFER_NONE) : status;
}

enum status transfers_step(struct node *node, struct transfer_view *view,
                           enum transfer_step step)
{
    struct write_result result;
    enum status status = OK;

    switch (step) {
    case STEP_WAIT:
        break;
    case STEP_END:
        return transfer_view_is_incoming(node, view)
                   ? put_unsealed(node, &view->new, TRANSFER_NONE)
                   : end_at_old(node, view, has_arrived(view) && !view->is_at_old);
    case STEP_NOTE_REFUSAL:
        if (view->other_revoked && transfers_is_lost(node, view))
            return give_up(node, &view->old);
        return take_back(node, view, TRANSFER_REFUSED, view->new.why, &result);
    case STEP_NOTE_RETURN:
        return put_unsealed(node, &view->old, TRANSFER_WITHDRAWN);
    case STEP_ANSWER:
        return answer(node, view, TRANSFER_TAKEN, WHY_NONE);
    case STEP_TAKE_IN:
        return take_in(node, view, &result);
    case STEP_ASK:
    case STEP_SEAL_ANEW:
        view->old.asked_ms = step == STEP_ASK ? view->now_ms : 0;
        status = put_sealed(node, view, view->old.state, &result);
        break;
    case STEP_RELEASE:
        status = release(node, view, &result);
        break;
    }
    /* The member's fields have grown too large, been lost or been linked since the offer. */
    if (status != OK && !node->turn->failed && view->is_at_old)
        return take_back(node, view, TRANSFER_REFUSED, WHY_UNFIT, &result);
    return status;
}

enum status transfers_make_room(struct node *node)
{
    const struct own_batch *batch = node->batch;

    return batch_is_open(node) &&
                   (batch->changes > TURN_WRITES_MAX / 2 || batch->bytes > EVENT_FILL_SIZE / 2)
               ? turn_check(node, batch_seal(node))
               : OK;
}
