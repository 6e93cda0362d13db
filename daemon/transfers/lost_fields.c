/* SPDX-License-Identifier: MPL-2.0 */
/* lost_fields.c - Find members who have lost their fields, and send such fields again. */
#include "daemon/transfers/lost_fields.h"
#include "daemon/gate/trail.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/records/member_scan.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#define SLICE_READS 4096 /* rows or history entries */
#define SLICE_MEMBERS 128

static bool is_outdated(const struct node *node, const struct lost_fields *state)
{
    return !feed_basis_equal(state->basis, feed_basis_own(node)) ||
           state->reissued != node->turn->counters.reissued;
}

static struct lost_fields *current_state(struct node *node)
{
    struct lost_fields *state = &node->transfers->lost_fields;

    if (is_outdated(node, state))
        *state = (struct lost_fields){ .basis = feed_basis_own(node),
                                       .reissued = node->turn->counters.reissued };
    return state;
}

/* Find the transfer that led from one membership to the next.  Its records may be gone. */
static bool find_transfer(struct node *node, const struct trail_stop *former,
                          const struct trail_stop *later, struct transfer_view *out_view)
{
    struct transfer transfer = { .seq = 0 };
    uint8_t member[ID_SIZE];

    memcpy(transfer.from, former->chapter, CODE_SIZE);
    memcpy(transfer.to, later->chapter, CODE_SIZE);
    memcpy(transfer.member, former->member, ID_SIZE);
    for (uint8_t attempt = 0; attempt < TRANSFER_ATTEMPTS; attempt++) {
        transfer_derive_id(&transfer, attempt);
        transfer_new_member(&transfer, member);
        if (memcmp(member, later->member, ID_SIZE) == 0) {
            transfer_view_take(node, &transfer, out_view);
            return true;
        }
    }
    return false;
}

/* --- at the chapter that has recovered ---------------------------------------------------- */

static void examine(struct node *node, struct lost_fields *state, const uint8_t member[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, member);
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    struct transfer_view view;
    struct trail_stop former;
    struct slice fields;

    if (transfer_view_of_member(node, member, &view) &&
        transfer_view_lacks_fields(node, member, view.old.id) &&
        transfer_reopen(&view.old, node->self->federation, node->self->identity.curve_secret,
                        buffer, &fields) &&
        transfers_refill(node, member, fields) == OK)
        return;
    if (trail_follow(node, RECORD_ARRIVAL, &here, &former) == OK &&
        find_transfer(node, &former, &here, &view) && view.lacks_fields &&
        view.new.state != TRANSFER_TAKEN)
        (void)transfers_step(node, &view, STEP_ANSWER);
    /* The member may have come back after a removal, which left their fields in the history. */
    if (transfer_view_lacks_fields(node, member, member))
        state->history_before = UINT64_MAX;
}

/* List the next members without a name in tier hq.  Returns true if rows are left. */
static bool list_members(struct node *node, struct lost_fields *state,
                         uint8_t out_ids[SLICE_MEMBERS][ID_SIZE], size_t *count)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);

    member_scan_limit(&scan, &state->seen_seq, UINT64_MAX, SLICE_READS);
    while (*count < SLICE_MEMBERS && member_scan_next(&scan))
        if (!value_is_removal(scan.row.value[TIER_FEDERATION]) &&
            mp_map_get(scan.row.value[TIER_HQ], "name").size == 0)
            memcpy(out_ids[(*count)++], scan.row.id, ID_SIZE);
    if (member_scan_result(&scan) == AGAIN)
        return true;
    if (state->seen_seq < feeds_own_mark(node)->seq)
        state->seen_seq = feeds_own_mark(node)->seq;
    return false;
}

/* --- at the old chapter ------------------------------------------------------------------- */

/* Check whether the departure's new chapter is waiting for a box.  out_view->old is then the
 * transfer to repeat. */
static bool is_requested(struct node *node, const struct change *departure,
                         struct transfer_view *out_view)
{
    struct trail_stop here = trail_here(node, departure->id);
    struct trail_stop later;
    struct mp_reader reader;
    bool is_member = false;

    mp_reader_init(&reader, mp_map_get(departure->value[TIER_FEDERATION], "without"));
    const struct slice without =
        mp_read_bin(&reader, TRANSFER_WITHOUT_MAX * TRANSFER_NAME_HASH_SIZE);

    if (reader.status != OK || !trail_read_departure(departure, here.member, &later) ||
        feeds_find(node, later.chapter) == NO_PEER ||
        feeds_mark(node, feeds_find(node, later.chapter), TIER_FEDERATION)->epoch <= 1 ||
        !find_transfer(node, &here, &later, out_view))
        return false;
    memcpy(out_view->old.member, here.member, ID_SIZE);
    out_view->old.without = without;
    return out_view->old.state == TRANSFER_NONE && out_view->new.state == TRANSFER_TAKEN &&
           out_view->is_at_new && !out_view->other_revoked &&
           trail_is_member(node, &here, &is_member) == OK && !is_member;
}

void lost_fields_note_departure(struct node *node, const struct change *departure)
{
    struct lost_fields *state = current_state(node);
    struct transfer_view view;

    if (!is_requested(node, departure, &view))
        return;
    uint64_t *asked_seq = &state->asked_seq[feeds_find(node, view.old.to)];

    if (view.new.seq > *asked_seq) {
        *asked_seq = view.new.seq;
        state->history_before = UINT64_MAX;
    }
}

/* --- the history -------------------------------------------------------------------------- */

/* A page of the history's removals, newest first. */
struct removal_page {
    uint64_t numbers[SLICE_MEMBERS];
    size_t count, reads;
    uint64_t before; /* where the next page begins; 0: this is the last */
};

static enum status collect(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct removal_page *page = context;
    struct history_entry entry;

    (void)time_s;
    if (history_read_head(value, &entry) && history_is_removal(&entry) &&
        history_read(value, &entry) && history_holds_member(&entry))
        page->numbers[page->count++] = number;
    if (++page->reads < SLICE_READS && page->count < SLICE_MEMBERS)
        return OK;
    page->before = number;
    return AGAIN;
}

static enum status resend(struct node *node, const struct history_entry *entry)
{
    uint8_t fields[TRANSFER_FIELDS_MAX];
    uint8_t id[ID_SIZE];
    struct transfer_view view;
    struct change departure;
    struct mp_writer writer;

    erased_record_id(RECORD_DEPARTURE, entry->id, id);
    mp_writer_init(&writer, fields, sizeof fields);
    if (!typed_records_get(node, node->feeds->own, RECORD_DEPARTURE, id, &departure) ||
        !is_requested(node, &departure, &view) || history_fields(entry->before, &writer) != OK)
        return OK;
    return transfers_resend(node, &view.old, mp_writer_bytes(&writer));
}

static enum status refill(struct node *node, struct history_entry *entry)
{
    uint8_t fields[TRANSFER_FIELDS_MAX];
    struct mp_writer writer;
    enum status status = OK;

    entry->before[TIER_FEDERATION] = SLICE_NONE; /* the feed has a later version of this tier */
    mp_writer_init(&writer, fields, sizeof fields);
    if (history_fields(entry->before, &writer) == OK)
        status = transfers_refill(node, entry->id, mp_writer_bytes(&writer));
    return status == REFUSED ? OK : status;
}

/* Pass a removed member's fields to the chapter that lacks them, which may be this one. */
static enum status pass_on(struct node *node, uint64_t number)
{
    struct store_history_entry stored;
    struct history_entry entry;

    if (store_next_history(&node->turn->txn, number - 1, &stored) != OK ||
        !history_read(stored.value, &entry))
        return OK;
    if (transfer_view_lacks_fields(node, entry.id, entry.id))
        return refill(node, &entry);
    return history_may_be_release(&entry) ? resend(node, &entry) : OK;
}

/* One search serves all requests, because the history has no index by member. */
static void search_history(struct node *node, struct lost_fields *state)
{
    struct removal_page page = { .count = 0 };
    enum status status =
        store_scan_history(&node->turn->txn, state->history_before, collect, &page);

    for (size_t i = 0; i < page.count && status == OK; i++)
        if ((status = transfers_make_room(node)) == OK)
            status = pass_on(node, page.numbers[i]);
    state->history_before = status == OK ? page.before : 0;
    if (status == TOO_LARGE) /* try again when the feed has room */
        memset(state->asked_seq, 0, sizeof state->asked_seq);
}

/* --- the turn ----------------------------------------------------------------------------- */

bool lost_fields_pending(const struct node *node)
{
    const struct lost_fields *state = &node->transfers->lost_fields;
    const struct feed_mark *mark = feeds_own_mark(node);

    return state->history_before != 0 ||
           (mark->epoch > 1 && (is_outdated(node, state) || state->seen_seq < mark->seq));
}

bool lost_fields_slice(struct node *node)
{
    struct lost_fields *state = current_state(node);
    uint8_t ids[SLICE_MEMBERS][ID_SIZE];
    size_t count = 0;
    bool more = false;

    if (turn_read(node) == NULL)
        return false;
    if (state->basis.epoch > 1)
        more = list_members(node, state, ids, &count);
    for (size_t i = 0; i < count && !node->turn->failed && transfers_make_room(node) == OK; i++)
        examine(node, state, ids[i]);
    if (state->history_before != 0 && !node->turn->failed)
        search_history(node, state);
    return more;
}
