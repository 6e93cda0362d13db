/* SPDX-License-Identifier: MPL-2.0 */
/* hq_merges.c - Judge the notes of relinks.h, and revert those whose merge HQ has undone.
 *
 * Reverting may separate more members than necessary.  The next pass then follows those merges
 * again that still hold. */
#include "daemon/applications/hq_merges.h"
#include "daemon/applications/hand_over.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/applications/lost_merges.h"
#include "daemon/applications/relinks.h"
#include "daemon/applications/unpublished_merges.h"
#include "daemon/erasure/erase.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/merges.h"
#include "daemon/members/borrowed.h"
#include "daemon/members/merge.h"
#include "daemon/members/undo_from_facts.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define SEPARATIONS_PER_TURN 32

enum status hq_merges_follow(struct node *node, const uint8_t kept[ID_SIZE])
{
    const struct trail_stop record = trail_at("hq", kept);
    struct merged_records merged; /* large, so only its count is set */
    struct linked_member member;
    char hq_id[UUID_TEXT_SIZE];
    enum status status;

    merged.count = 0;
    status = merges_collect(node, &record, &merged);
    for (size_t i = 0; i < merged.count && status == OK; i++) {
        if (!hq_links_find(node, node->feeds->own, merged.list[i].member, &member) ||
            !member.state.known || member.state.held)
            continue;
        uuid_format(kept, hq_id);
        if ((status = relinks_note(node, member.id, kept)) == OK &&
            (status = LINK_UPDATE(node, member.id, { HQ_ID_FIELD, hq_id },
                                  { HQ_VERSION_FIELD, "" })) == OK)
            status = hq_links_add(node, node->feeds->own, member.id, kept);
    }
    return status;
}

/* --- reverting ---------------------------------------------------------------------------- */

/* A record that is merely missing from the copy of HQ's feed may still be merged. */
static bool is_undone(struct node *node, const struct relink *note)
{
    const struct linked_person former = link_facts_person(node, note->former);
    const struct linked_person kept = link_facts_person(node, note->kept);

    return memcmp(former.id, kept.id, ID_SIZE) != 0 &&
           (former.status != MEMBER_NONE || former.removed || former.erased);
}

/* Check whether the member is removed, but may yet be restored with both people's details. */
static bool may_come_back(struct node *node, const uint8_t id[ID_SIZE],
                          const struct relink *note)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    enum erased_how erased = ERASED_NOT;
    struct store_row row;

    return store_get_row(&node->turn->txn, generation, id, &row) == OK &&
           value_is_removal(row.value[TIER_FEDERATION]) &&
           erased_find(node, ERASED_ID, slice_of(id, ID_SIZE), &erased) == OK &&
           erased == ERASED_NOT && !link_facts_person(node, note->former).erased &&
           !link_facts_person(node, note->kept).erased;
}

/* The history may lack the merge, as after a restore. */
static enum status separate_from_facts(struct node *node, const uint8_t keep[ID_SIZE],
                                       const struct relink *note)
{
    struct merge_facts facts;
    uint8_t other[ID_SIZE];
    enum status status;

    if ((status = merges_latest(node, keep, other)) != OK ||
        (status = merge_facts_read(node, other, &facts)) != OK)
        return status;
    const struct trail_stop gone = trail_here(node, other);

    status = merges_seq(node, &gone) > note->seq ? undo_from_facts(node, &facts) : NOT_FOUND;
    return status == OK ? relinks_add_standing(node, &facts) : status;
}

/* Undo the last merge that has followed from HQ's.  Return NOT_FOUND if there is none, or if
 * the operator has merged the member since. */
static enum status separate(struct node *node, const struct relink *note)
{
    uint8_t present[ID_SIZE];
    enum status status;

    memcpy(present, note->member, ID_SIZE);
    if ((status = transfers_make_room(node)) != OK ||
        (status = merges_resolve(node, present)) != OK)
        return status;
    status = merge_undo_last(node, present, note->bulk, HISTORY_BY_HQ);
    return status == NOT_FOUND ? separate_from_facts(node, present, note) : status;
}

/* An applicant has been shown with the kept record's details, so answers and edits are about
 * that record.  But a row that the chapter has entered stays the person whom it named. */
static bool was_applicant(const struct relink *note)
{
    return !note->listed && (note->answer == MEMBER_PENDING || note->answer == MEMBER_LEFT);
}

static bool find_entry(const struct hq_merges_answer *answer, const uint8_t hq_id[ID_SIZE],
                       struct applicant *out)
{
    if (answer == NULL)
        return false;
    for (struct applicants_message rest = *answer->message; applicant_next(&rest.entries, out);)
        if (out->version != 0 && memcmp(out->hq_id, hq_id, ID_SIZE) == 0)
            return true;
    return false;
}

/* If the kept record lost its only member, HQ would take the person for removed (R29.7).  So
 * that member waits for HQ's entry, from which intake.c adds an applicant if it names this
 * chapter. */
static bool awaits_entry(struct node *node, const uint8_t id[ID_SIZE],
                         const struct relink_row *row, const struct hq_merges_answer *answer)
{
    const struct linked_person kept = link_facts_person(node, row->hq_id);
    struct applicant entry;
    uint8_t other[ID_SIZE];

    return kept.status == MEMBER_ACTIVE && memcmp(kept.id, row->hq_id, ID_SIZE) == 0 &&
           !row->state.dropped && !hq_links_find_other(node, row->hq_id, id, other) &&
           !find_entry(answer, row->hq_id, &entry);
}

/* HQ sends its entry for a member without a version. */
static enum status ask_for_entry(struct node *node, const uint8_t id[ID_SIZE],
                                 const struct relink_row *row)
{
    node->linked->ask_again |= row->version != 0;
    return row->version != 0 ? LINK_UPDATE(node, id, { HQ_VERSION_FIELD, "" }) : OK;
}

/* Get a recovered member with the former standing, or with the present one if there is none.
 * The member shows no details from HQ until the former record's entry has come. */
static bool rebuild_former(struct node *node, const struct relink *note,
                           struct chapter_view *out)
{
    struct slice values[TIERS_ALL];
    struct mp_writer writer;
    struct layers layers;

    if (!typed_records_get_member(node, note->member, values))
        return false;
    if (note->standing_size != 0)
        merge_facts_apply(node, slice_of(note->standing, note->standing_size), values, &layers);
    else
        layers_read(values, &layers);
    layers_edit(&layers, "status")->own = slice_of_text(member_status_name(note->answer));
    if (note->has_kept_layer)
        merge_facts_hide_person(&layers);
    layers_show_own(&layers);
    mp_writer_init(&writer, out->bytes, sizeof out->bytes);
    layers_write(&layers, &writer);
    out->values[TIER_FEDERATION] = mp_writer_bytes(&writer);
    out->values[TIER_HQ] = out->values[TIER_CHAPTER] = SLICE_NONE;
    return writer.status == OK;
}

/* Get the member as they were before the link followed. */
static bool read_former(struct node *node, const struct relink *note, struct chapter_view *out)
{
    struct store_history_entry stored;
    struct history_entry entry;

    if (note->is_recovered)
        return rebuild_former(node, note, out);
    if (store_next_history(&node->turn->txn, note->history, &stored) != OK ||
        stored.number != note->history + 1 || !history_read(stored.value, &entry) ||
        memcmp(entry.id, note->member, ID_SIZE) != 0)
        return false;
    memcpy(out->values, entry.before, sizeof out->values);
    return true;
}

/* Declining a reopened application changes only the date of the answer. */
static bool is_answered_since(struct node *node, const struct relink *note,
                              const struct relink_row *row, const struct chapter_view *former)
{
    struct slice values[TIERS_ALL];

    return row->answer != note->answer ||
           (typed_records_get_member(node, note->member, values) &&
            !slice_equal(history_text(values, ANSWERED_FIELD),
                         history_text(former->values, ANSWERED_FIELD)));
}

/* Give the answer, and all edits since the link followed, to the kept record's own member.
 * Return NOT_FOUND if that is impossible. */
static enum status hand_over(struct node *node, const uint8_t id[ID_SIZE],
                             const struct relink *note, const struct relink_row *row,
                             const struct hq_merges_answer *answer)
{
    struct chapter_view former;
    struct applicant entry;
    uint8_t other[ID_SIZE];
    enum status status;

    if (!hq_links_find_other(node, note->kept, id, other) &&
        find_entry(answer, note->kept, &entry) && read_former(node, note, &former) &&
        (status = answer->add_applicant(node, entry)) != OK)
        return status;
    if (!hq_links_find_other(node, note->kept, id, other) || !read_former(node, note, &former))
        return NOT_FOUND;
    return hand_over_edits(node, id, former.values, other,
                           is_answered_since(node, note, row, &former));
}

/* Take HQ's former layer from the history, if that still has it.  HQ does not send one to a
 * chapter that the record no longer names. */
static void write_former_layer(struct node *node, const struct relink *note,
                               struct mp_writer *writer)
{
    struct chapter_view former;
    struct layers layers;

    if (!read_former(node, note, &former))
        return;
    layers_read(former.values, &layers);
    for (size_t i = 0; i < layers.count; i++)
        layers.fields[i] =
            (struct layer_field){ .name = layers.fields[i].name, .shown = layers.fields[i].hq };
    layers_write(&layers, writer);
}

static enum status relink(struct node *node, const uint8_t id[ID_SIZE],
                          const struct relink *note, struct link_state state)
{
    CLEANUP(mp_writer_done) struct mp_writer layer = { 0 };
    char state_text[LINK_STATE_SIZE];
    char hq_id[UUID_TEXT_SIZE];

    mp_writer_init_heap(&layer, LAYERS_SIZE_MAX);
    write_former_layer(node, note, &layer);
    if (layer.status != OK)
        return layer.status;
    state.applied_s = note->applied_s;
    state.dropped = note->dropped;
    uuid_format(note->former, hq_id);
    node->linked->ask_again = true;
    const enum status status = link_write(
        node, id,
        (struct write_op){
            .source = FROM_LINK, .follows_hq = true, .hq_layer = mp_writer_bytes(&layer) },
        (struct link_field[]){ { LINK_STATE_FIELD, link_state_format(state, state_text) },
                               { HQ_ID_FIELD, hq_id },
                               { HQ_VERSION_FIELD, "" },
                               { 0 } });

    return status == OK ? hq_links_add(node, node->feeds->own, id, note->former) : status;
}

/* The other person's application may have reopened the answer for the kept record.  HQ then
 * sends that record's own time. */
static enum status forget_application(struct node *node, const struct relink *note)
{
    char state_text[LINK_STATE_SIZE];
    struct linked_member kept;

    if (!hq_links_find(node, node->feeds->own, note->kept, &kept) || !kept.state.known)
        return OK;
    kept.state.applied_s = 0;
    return LINK_UPDATE(node, kept.id,
                       { LINK_STATE_FIELD, link_state_format(kept.state, state_text) },
                       { HQ_VERSION_FIELD, "" });
}

/* The entry that followed the merge has the member's own values, but a restore loses it. */
static enum status note_borrowed(struct node *node, const struct relink *note)
{
    return borrowed_note(node, note->member, note->kept,
                         note->history + (note->is_recovered ? 1 : 2));
}

/* What has become of a note. */
enum outcome { NOTE_HOLDS, NOTE_DEFERRED, NOTE_SEPARATED, NOTE_WAITS, NOTE_DONE };

/* Take the next step for a member whose merge is undone. */
static enum status revert(struct node *node, const uint8_t id[ID_SIZE],
                          const struct relink *note, const struct hq_merges_answer *answer,
                          enum outcome *out)
{
    enum status status = link_may_write(node) ? separate(node, note) : REFUSED;
    struct relink_row row;

    *out = NOTE_SEPARATED;
    if (status != NOT_FOUND)
        return status;
    *out = NOTE_DONE;
    if (!relinks_read_row(node, id, &row) || memcmp(row.hq_id, note->kept, ID_SIZE) != 0)
        return OK;
    if (awaits_entry(node, id, &row, answer)) {
        *out = NOTE_WAITS;
        return ask_for_entry(node, id, &row);
    }
    status = was_applicant(note) ? hand_over(node, id, note, &row, answer) : OK;
    if (status != OK && status != NOT_FOUND)
        return status;
    if (status == NOT_FOUND && row.answer != note->answer) {
        /* The member began as the other person's, who now needs a new applicant. */
        node->linked->ask_again = true;
        return borrowed_note(node, id, note->former, 1);
    }
    if ((status = relink(node, id, note, row.state)) != OK ||
        (status = note_borrowed(node, note)) != OK)
        return status;
    return forget_application(node, note);
}

/* The member who has absorbed this one may have followed a later merge, which HQ has also
 * undone.  That comes first, or the separation would look like an edit to hand over. */
static bool is_behind_later_move(struct node *node, const struct relink *note,
                                 const uint8_t present[ID_SIZE])
{
    struct relink later;

    return relinks_newest(node, present, &later) && later.seq > note->seq &&
           is_undone(node, &later);
}

/* HQ has erased a record that is merged away, so it cannot undo that merge any more. */
static enum status forget_facts(struct node *node, const uint8_t id[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, id);
    struct merged_records merged = { .count = 1, .list = { here } };
    enum status status = merges_collect(node, &here, &merged);

    for (size_t i = 0; i < merged.count && status == OK; i++)
        if (merge_facts_exist(node, merged.list[i].member))
            status = link_may_write(node) ? merge_facts_forget(node, merged.list[i].member)
                                          : REFUSED;
    return status;
}

/* Judge a note by the member, or by the one whom they are merged into. */
static enum status follow_note(struct node *node, const uint8_t id[ID_SIZE],
                               const struct relink *note, const struct hq_merges_answer *answer,
                               enum outcome *out)
{
    uint8_t present[ID_SIZE];
    struct relink_row row;

    memcpy(present, id, ID_SIZE);
    *out = NOTE_HOLDS;
    if (merges_resolve(node, present) != OK)
        return OK;
    if (!relinks_read_row(node, present, &row)) {
        *out = may_come_back(node, present, note) ? NOTE_HOLDS : NOTE_DONE;
        return OK;
    }
    if (!is_undone(node, note))
        return link_facts_person(node, note->former).erased ? forget_facts(node, id) : OK;
    /* A recovery has fetched the undo back, or the former record's applicant has got the id of
     * a removed member. */
    if (memcmp(present, id, ID_SIZE) == 0 && memcmp(row.hq_id, note->former, ID_SIZE) == 0) {
        *out = NOTE_DONE;
        return note_borrowed(node, note);
    }
    if (is_behind_later_move(node, note, present)) {
        *out = NOTE_DEFERRED;
        return OK;
    }
    const enum status status = revert(node, id, note, answer, out);

    return status == OK && *out == NOTE_DONE ? relinks_withdraw(node, note) : status;
}

static enum status judge(struct node *node, const char *name, struct slice value,
                         const struct hq_merges_answer *answer, enum outcome *out)
{
    enum status status = OK;
    struct relink note;

    *out = NOTE_DONE;
    if (relinks_decode(name, value, &note))
        status = follow_note(node, note.member, &note, answer, out);
    if (status != OK || *out != NOTE_DONE)
        return status;
    return turn_write(node) == NULL ? node->turn->error
                                    : store_delete_meta(&node->turn->txn, name);
}

/* Return AGAIN if a member has come back, whom the index must read first. */
static enum status revert_all(struct node *node, const struct hq_merges_answer *answer)
{
    char name[META_NAME_SIZE] = "";
    char newer[META_NAME_SIZE] = ""; /* a note that stays, and covers the member's older ones */
    unsigned separated = 0;
    bool waits = false;
    bool deferred = false;
    bool finished = false;
    struct slice value;
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    while ((status = store_next_meta(&node->turn->txn, META_RELINKED, name, name, &value)) ==
           OK) {
        enum outcome outcome;

        if (strncmp(name, newer, RELINK_PREFIX_LENGTH) == 0)
            continue;
        if ((status = judge(node, name, value, answer, &outcome)) != OK)
            return status;
        if (outcome == NOTE_SEPARATED && ++separated == SEPARATIONS_PER_TURN)
            return AGAIN;
        if (outcome != NOTE_DONE)
            memcpy(newer, name, sizeof newer);
        waits |= outcome == NOTE_WAITS;
        deferred |= outcome == NOTE_DEFERRED;
        finished |= outcome == NOTE_DONE;
    }
    if (status != NOT_FOUND)
        return status;
    node->hq_links->merges_wait = waits;
    return separated != 0 || (deferred && finished) ? AGAIN : OK;
}

/* HQ may erase someone who has no member here, so that no other erasure would start a pass. */
static enum status purge_borrowed(struct node *node)
{
    if (node->erased->purge_from != 0 || !borrowed_is_due(node))
        return OK;
    return turn_write(node) == NULL ? node->turn->error : erase_purge_again(node);
}

enum status hq_merges_note_layer(struct node *node, const uint8_t id[ID_SIZE],
                                 const uint8_t hq_id[ID_SIZE])
{
    bool ended = false;
    const enum status status = borrowed_follow_hq(node, id, hq_id, &ended);

    /* The other person may be erased already, so let the next pass look at the notes. */
    if (ended) {
        node->hq_links->merges_seq = 0;
        node->linked->changed = true;
    }
    return status;
}

enum status hq_merges_revert(struct node *node)
{
    const struct feed_mark *hq = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
    struct hq_links *links = node->hq_links;
    enum status status = OK;

    if ((links->merges_epoch != hq->epoch || links->merges_seq != hq->seq) &&
        (status = lost_merges_recover(node)) == OK && (status = revert_all(node, NULL)) == OK &&
        (status = purge_borrowed(node)) == OK) {
        links->merges_epoch = hq->epoch;
        links->merges_seq = hq->seq;
    }
    if (status != OK || links->merges_published)
        return status;
    status = unpublished_merges_publish(node);
    links->merges_published = status == OK;
    return status == REFUSED ? OK : status; /* a count must not wait for this */
}

enum status hq_merges_release(struct node *node, const struct hq_merges_answer *answer)
{
    return node->hq_links->merges_wait ? revert_all(node, answer) : OK;
}

bool hq_merges_will_return(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    uint8_t id[ID_SIZE];

    if (!node->hq_links->merges_wait)
        return false;
    application_member_id(hq_id, node->self->code, id);
    return relinks_followed_at(node, id) != 0;
}
