/* SPDX-License-Identifier: MPL-2.0 */
/* handover.c - Write HQ's offers of a dissolved chapter's members, and act on the answers. */
#include "daemon/dissolution/handover.h"
#include "daemon/gate/gate.h"
#include "daemon/hq/custody.h"
#include "daemon/io/clock.h"
#include "daemon/members/lapse.h"
#include "daemon/members/merge.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/day_start.h"
#include "daemon/records/feed_end.h"
#include "daemon/records/rows.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/transfers/transfers.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/custody.h"

#include <string.h>

enum status handover_find(struct node *node, const struct trail_stop *here,
                          struct transfer *out_offer)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct transfer any;
    struct change record;
    uint8_t id[ID_SIZE];
    enum status status;

    custody_offer(here->chapter, here->member, "", &any);
    memset(any.id + CUSTODY_OFFER_PREFIX_SIZE, 0, ID_SIZE - CUSTODY_OFFER_PREFIX_SIZE);
    while ((status = store_next_id(&node->turn->txn, generation, any.id, id)) == OK &&
           memcmp(id, any.id, CUSTODY_OFFER_PREFIX_SIZE) == 0) {
        status = typed_records_read(node, node->feeds->own, RECORD_TRANSFER, id, &record);
        if (status == OK ? transfer_read(&record, "hq", out_offer) : status != NOT_FOUND)
            return status;
        memcpy(any.id, id, ID_SIZE);
    }
    return status == OK ? NOT_FOUND : status;
}

/* --- writing offers ----------------------------------------------------------------------- */

/* Get the fields that go to the receiver.  Returns NOT_FOUND if the feed lacks the member, and
 * REFUSED if the fields are too large. */
static enum status get_fields(struct node *node, const struct transfer *offer,
                              uint8_t buffer[TRANSFER_PLAIN_MAX], struct slice *out_fields)
{
    uint8_t all[TRANSFER_FIELDS_MAX];
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    struct mp_writer merged;
    struct mp_writer sent;
    struct change member;
    const enum status status = typed_records_read(node, feeds_find(node, offer->dissolved),
                                                  RECORD_MEMBER, offer->member, &member);

    if (status != OK)
        return status;
    memcpy(values, member.value, sizeof member.value);
    if (history_text(values, "name").size == 0) /* no chapter takes a member without a name */
        values[TIER_CHAPTER] = slice_of_text("\x81\xa4name\xae(name unknown)");
    mp_writer_init(&merged, all, sizeof all);
    if (history_fields(values, &merged) != OK)
        return REFUSED;
    mp_writer_init(&sent, buffer, TRANSFER_PLAIN_MAX);
    transfer_write_fields(&sent, offer, mp_writer_bytes(&merged));
    *out_fields = mp_writer_bytes(&sent);
    return OK;
}

static enum status put(struct node *node, struct transfer offer, enum transfer_state state,
                       enum transfer_why why)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    struct mp_writer writer;

    if (offer.state != state)
        offer.since = clock_wall_s();
    offer.state = state;
    offer.why = why;
    mp_writer_init(&writer, bytes, sizeof bytes);
    transfer_write(&writer, &offer, "hq");
    ASSERT(writer.status == OK);
    return typed_records_put(node, RECORD_TRANSFER, offer.id, mp_writer_bytes(&writer),
                             SLICE_NONE);
}

static enum status put_sealed(struct node *node, struct transfer offer,
                              enum handover_state *out_state)
{
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    uint8_t box[TRANSFER_SEALED_MAX];
    struct slice fields;
    const enum status status = get_fields(node, &offer, buffer, &fields);

    if (status != OK && status != REFUSED && status != NOT_FOUND)
        return status;
    memcpy(offer.key, roster_find(node, offer.to)->entry.curve_key, KEY_SIZE);
    *out_state = HANDOVER_OFFERED;
    if (status == OK && transfer_seal(&offer, node->self->federation, fields, box) == OK)
        return put(node, offer, TRANSFER_RELEASED, WHY_NONE);
    *out_state = HANDOVER_REFUSED;
    return put(node, offer, TRANSFER_REFUSED, WHY_UNFIT);
}

static enum status withdraw(struct node *node, const struct transfer *offer,
                            enum handover_state *out_state)
{
    const enum status status = typed_records_remove(node, RECORD_TRANSFER, offer->id);

    *out_state = HANDOVER_OVER;
    return status == OK ? transfers_box_removed(node, offer) : status;
}

/* --- following answers -------------------------------------------------------------------- */

/* Record the move if the member has a new chapter.  Returns like whereabouts_check(). */
static enum status settle(struct node *node, const struct receivers *receivers,
                          const struct trail_stop *here, const struct transfer *offer)
{
    struct trail_stop there;
    bool is_over = false;
    enum status status = whereabouts_is_erased(node, here->member, &is_over);

    if (status != OK || is_over || (status = trail_has_moved(node, here, &is_over)) != OK ||
        is_over)
        return status;
    status = NOT_FOUND;
    if (offer != NULL) {
        there = trail_after(offer);
        status = BUG(PURGED_BEFORE_MOVE) ? OK : whereabouts_check(node, &there);
    }
    if (status == NOT_FOUND)
        status = whereabouts_search(node, receivers, here, offer == NULL, &there);
    return status == OK ? whereabouts_note_move(node, here, &there) : status;
}

/* Check whether the receiver took the member in before its roster entry last changed, and has
 * neither name nor address in tier hq.  It may then have lost them in a recovery.  *out_since
 * gets the sequence number of that change. */
static bool may_have_lost(struct node *node, const struct transfer *offer, uint64_t *out_since)
{
    const struct trail_stop there = trail_after(offer);
    const uint32_t feed = feeds_find(node, offer->to);
    struct transfer answer;
    struct change record;
    uint8_t id[ID_SIZE];

    if (offer->state != TRANSFER_RELEASED || BUG(LOST_FIELDS_PURGED) ||
        !typed_records_get(node, feed, RECORD_MEMBER, there.member, &record) ||
        node->feeds->list[feed]->replica.revoked || !(record.tiers & TIERS_HQ) ||
        !transfer_view_lacks_details(record.value[TIER_HQ]) ||
        whereabouts_answer(node, offer, &answer) != OK || answer.state != TRANSFER_ARRIVED)
        return false;
    roster_id_of(node->self->federation, offer->to, id);
    if (!typed_records_get(node, node->feeds->own, RECORD_CHAPTER, id, &record))
        return false;
    *out_since = record.seq;
    return answer.answers < record.seq;
}

/* R25.10 */
enum status handover_follow(struct node *node, const struct roster_entry *chapter,
                            const struct handover *handover, const struct transfer *offer,
                            enum handover_state *out_state)
{
    const struct trail_stop here = trail_at(chapter->code, offer->member);
    const struct roster_node *receiver = roster_find(node, offer->to);
    struct transfer answer;
    uint64_t since = 0;
    bool is_member = false;
    enum status status;

    *out_state = HANDOVER_OFFERED;
    if (chapter->into[0] != '\0' && may_have_lost(node, offer, &since))
        return offer->seq < since ? put_sealed(node, *offer, out_state) : OK;
    status = settle(node, &handover->receivers, &here, offer);
    if (status == OK || ((status == NOT_FOUND || status == AGAIN) && chapter->into[0] == '\0'))
        return withdraw(node, offer, out_state);
    if (status != NOT_FOUND || (status = whereabouts_answer(node, offer, &answer)) != OK)
        return status == AGAIN ? OK : status;
    /* R24.18: a restore of HQ has lost the member, and a refusal has no box. */
    if (offer->state != TRANSFER_RELEASED && trail_is_member(node, &here, &is_member) == OK &&
        !is_member) {
        const struct trail_stop there = trail_after(offer);

        status = trail_give_up(node, offer->member, &there);
        return status == OK ? withdraw(node, offer, out_state) : status;
    }
    if (offer->state != TRANSFER_RELEASED ||
        (strcmp(offer->to, chapter->into) != 0 && BUG(OFFERED_TWICE))) {
        *out_state = HANDOVER_REFUSED;
        return handover->again || strcmp(offer->to, chapter->into) != 0
                   ? withdraw(node, offer, out_state)
                   : OK;
    }
    if (answer.state == TRANSFER_REFUSED ||
        (feed_end_is_final(node, offer->to) && !BUG(REVOKED_RECEIVER_AWAITED))) {
        *out_state = HANDOVER_REFUSED;
        status = put(node, *offer, TRANSFER_REFUSED, answer.why);
        return status == OK ? transfers_box_removed(node, offer) : status;
    }
    return receiver != NULL && !BUG(OFFER_NOT_SEALED_AGAIN) &&
                   memcmp(receiver->entry.curve_key, offer->key, KEY_SIZE) != 0
               ? put_sealed(node, *offer, out_state)
               : OK;
}

/* Check whether HQ has a link to the chapter, and all that the chapter is known to have
 * written. */
static bool is_heard(struct node *node, const char *code)
{
    const uint32_t feed = feeds_find(node, code);
    const struct link *link = links_to_chapter(node, code);

    return feed == NO_PEER || feed == node->feeds->own ||
           (link != NULL && link->greeted &&
            !replica_lacks(&node->feeds->list[feed]->replica, TIER_FEDERATION));
}

enum status handover_follow_own(struct node *node, const struct transfer *transfer,
                                bool *out_holds)
{
    const struct trail_stop here = trail_at(transfer->from, transfer->member);
    const struct trail_stop there = trail_after(transfer);
    struct transfer answer;
    bool is_member = false;
    bool moved = false;
    enum status status;

    *out_holds = false;
    if ((status = trail_is_member(node, &here, &is_member)) != OK || !is_member ||
        (status = trail_has_moved(node, &here, &moved)) != OK || moved)
        return status;
    if ((status = whereabouts_check(node, &there)) == OK)
        return whereabouts_note_move(node, &here, &there);
    *out_holds = status == AGAIN;
    if (status != NOT_FOUND)
        return status == AGAIN ? OK : status;
    status = whereabouts_answer(node, transfer, &answer);
    *out_holds = !feed_end_is_final(node, transfer->to) &&
                 (answer.state == TRANSFER_TAKEN ||
                  (answer.state == TRANSFER_NONE && transfer->state == TRANSFER_OFFERED &&
                   !is_heard(node, transfer->to)));
    return status;
}

enum status handover_give_up(struct node *node, const struct transfer *transfer)
{
    const struct trail_stop here = trail_at(transfer->from, transfer->member);
    const struct trail_stop at_hq = trail_here(node, transfer->member);
    const struct trail_stop there = trail_after(transfer);
    struct trail_stop other;
    bool is_over = false;
    enum status status = whereabouts_is_erased(node, transfer->member, &is_over);

    if (status != OK || is_over || (status = trail_has_moved(node, &here, &is_over)) != OK ||
        is_over || transfer->state != TRANSFER_RELEASED ||
        whereabouts_check(node, &there) != NOT_FOUND ||
        trail_follow(node, RECORD_DEPARTURE, &at_hq, &other) != NOT_FOUND)
        return status;
    return trail_give_up(node, transfer->member, &there);
}

/* --- beginning ---------------------------------------------------------------------------- */

static enum status take_in(struct node *node, struct handover *handover,
                           const struct transfer *offer, enum handover_state *out_state)
{
    const struct trail_stop here = trail_at(offer->dissolved, offer->member);
    struct write_op op = write_op_put(FROM_TRANSFER, offer->member, SLICE_NONE);
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    const struct companions companions = { offer->dissolved, handover->since };
    uint8_t same[ID_SIZE];
    struct write_result result;
    enum status status = get_fields(node, offer, buffer, &op.fields);

    if (status != OK)
        return status == REFUSED ? OK : status;
    if (day_start_holds(node) || day_start_awaits_opening(node) || lapse_holds(node))
        return AGAIN;
    const bool merges =
        handover->merges && addresses_find(node, BY_PERSON, op.fields, companions, same) == OK;

    /* The member is already here if a full feed kept HQ from recording the move. */
    if (!handover->again && !merges &&
        (status = addresses_find(node, BY_ADDRESS, op.fields, companions, same)) != NOT_FOUND &&
        (status != OK || memcmp(same, offer->member, ID_SIZE) != 0))
        return status;
    op.again = handover->again;
    if ((status = gate_apply(node, &op, HISTORY_BY_TRANSFER, &result)) != OK)
        return status;
    if (result.status != OK)
        return result.status == TOO_LARGE ? TOO_LARGE : OK;
    *out_state = HANDOVER_OVER;
    if ((status = whereabouts_note_move(node, &here, NULL)) != OK)
        return status;
    return merges ? merge_arrival(node, same, offer->member)
                  : merge_second_arrival(node, offer->member);
}

enum status handover_begin(struct node *node, const struct roster_entry *chapter,
                           struct handover *handover, const uint8_t member[ID_SIZE],
                           enum handover_state *out_state)
{
    const struct trail_stop here = trail_at(chapter->code, member);
    const struct roster_node *receiver = roster_find(node, chapter->into);
    struct transfer offer;
    struct transfer answer;
    enum status status = settle(node, &handover->receivers, &here, NULL);

    *out_state = status == OK ? HANDOVER_OVER : HANDOVER_OFFERED;
    if (status != NOT_FOUND)
        return status == AGAIN ? OK : status;
    *out_state = HANDOVER_REFUSED;
    if (receiver == NULL || receiver->entry.state == CHAPTER_REVOKED)
        return OK;
    custody_offer(chapter->code, member, chapter->into, &offer);
    if (BUG(OFFER_NOT_REPEATABLE))
        offer.id[CUSTODY_OFFER_PREFIX_SIZE - 1] ^= feeds_own_mark(node)->epoch > 1;
    if (strcmp(chapter->into, "hq") == 0)
        return take_in(node, handover, &offer, out_state);
    /* A refusal is final, so a repeated offer waits until the receiver has removed it. */
    *out_state = HANDOVER_OFFERED;
    if ((status = whereabouts_answer(node, &offer, &answer)) != OK ||
        answer.state == TRANSFER_REFUSED)
        return status;
    return put_sealed(node, offer, out_state);
}

/* No other node holds tier hq of HQ's own members.  The member has the same id at HQ, unless
 * the chapter had transferred them itself. */
static enum status refill(struct node *node, const char *chapter, const struct change *row)
{
    const struct slice values[TIERS_ALL] = { SLICE_NONE, row->value[TIER_HQ], SLICE_NONE };
    struct trail_stop stop = trail_at(chapter, row->id);
    uint8_t all[RECORD_SIZE_MAX];
    uint8_t sent[RECORD_SIZE_MAX];
    struct mp_writer merged;
    struct mp_writer writer;
    struct change member;
    enum status status;

    if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, stop.member, &member))
        stop = trail_after_transfer(&stop, "hq");
    mp_writer_init(&merged, all, sizeof all);
    if (value_is_removal(row->value[TIER_HQ]) || history_fields(values, &merged) != OK ||
        !typed_records_get(node, node->feeds->own, RECORD_MEMBER, stop.member, &member) ||
        !transfer_view_lacks_details(member.value[TIER_HQ]))
        return OK;
    mp_writer_init(&writer, sent, sizeof sent);
    transfer_write_fields(&writer, &(struct transfer){ .seq = 0 }, mp_writer_bytes(&merged));
    status = transfers_refill(node, stop.member, mp_writer_bytes(&writer));
    return status == REFUSED ? OK : status;
}

enum status handover_refill(struct node *node, const struct roster_entry *chapter)
{
    const struct node_feed *feed = node->feeds->list[feeds_find(node, chapter->code)];
    const uint32_t generation = feed->stored.tier[TIER_HQ].generation;
    CLEANUP(rows_close) struct rows *rows = NULL;
    struct change row;
    enum status status = OK;

    if (generation == 0 || feed->replica.tier[TIER_HQ].damaged || BUG(TAKEN_IN_NOT_REFILLED) ||
        feeds_own_mark(node)->epoch <= 1)
        return OK;
    if (day_start_holds(node))
        return AGAIN;
    if ((rows = rows_open(node, generation, TIERS_HQ, 0)) == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &row))
        if (row.type == RECORD_MEMBER)
            status = refill(node, chapter->code, &row);
    return status == OK ? rows_status(rows) : status;
}
