/* SPDX-License-Identifier: MPL-2.0 */
/* hq_merges.c - Keep a note for each link that has followed a merge, and revert it.
 *
 *   "relinked.ID" -> [first record, kept record, newest bulk change, answer, applied, dropped]
 *
 * Reverting goes back to the state before the member's first merge.  The next pass then follows
 * those merges again that still hold. */
#include "daemon/applications/hq_merges.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/merges.h"
#include "daemon/members/merge.h"
#include "daemon/own/typed_records.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <string.h>

#define NOTE_SIZE_MAX (2 * ID_SIZE + 32)
#define SEPARATIONS_PER_TURN 32

/* All but `kept` describe the time before the member's first merge. */
struct note {
    uint8_t first[ID_SIZE]; /* HQ's record that the member was linked to */
    uint8_t kept[ID_SIZE];  /* the record that the link has followed to */
    uint64_t bulk;          /* the number of the chapter's newest bulk change */
    enum member_status answer;
    uint64_t applied_s;
    bool dropped;
};

/* What a member's row says now. */
struct row {
    uint8_t hq_id[ID_SIZE];
    enum member_status answer;
    uint64_t version;
    struct link_state state;
};

static bool read_row(struct node *node, const uint8_t id[ID_SIZE], struct row *row)
{
    struct slice values[TIERS_ALL];
    struct chapter_view room;

    if (!typed_records_get_member(node, id, values))
        return false;
    row->answer = member_status_of(history_text(history_chapter_view(values, &room), "status"));
    row->version = application_version(values[TIER_HQ]);
    row->state = link_state_of(values[TIER_HQ]);
    return uuid_parse(history_text(values, HQ_ID_FIELD), row->hq_id);
}

/* --- the notes ---------------------------------------------------------------------------- */

static void name_of(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(id, text);
    (void)snprintf(out, META_NAME_SIZE, META_RELINKED "%s", text);
}

static bool decode(struct slice value, struct note *note)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 6);
    mp_read_bin_exact(&reader, note->first, ID_SIZE);
    mp_read_bin_exact(&reader, note->kept, ID_SIZE);
    note->bulk = mp_read_uint(&reader, UINT64_MAX);
    note->answer = (enum member_status)mp_read_uint(&reader, MEMBER_STATUS_COUNT - 1);
    note->applied_s = mp_read_uint(&reader, UINT64_MAX);
    note->dropped = mp_read_bool(&reader);
    return mp_reader_finish(&reader) == OK;
}

static enum status put(struct store_txn *txn, const char *name, const struct note *note)
{
    uint8_t bytes[NOTE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 6);
    mp_write_bin(&writer, note->first, ID_SIZE);
    mp_write_bin(&writer, note->kept, ID_SIZE);
    mp_write_uint(&writer, note->bulk);
    mp_write_uint(&writer, note->answer);
    mp_write_uint(&writer, note->applied_s);
    mp_write_bool(&writer, note->dropped);
    ASSERT(writer.status == OK);
    return store_put_meta(txn, name, mp_writer_bytes(&writer));
}

static enum status forget(struct node *node, const uint8_t id[ID_SIZE])
{
    char name[META_NAME_SIZE];

    name_of(id, name);
    return turn_write(node) == NULL ? node->turn->error
                                    : store_delete_meta(&node->turn->txn, name);
}

enum status hq_merges_note(struct node *node, const uint8_t id[ID_SIZE],
                           const uint8_t kept[ID_SIZE])
{
    char name[META_NAME_SIZE];
    struct store_txn *txn;
    struct slice value;
    struct note note;
    struct row row;
    enum status status;

    if (!link_may_write(node))
        return REFUSED;
    if ((txn = turn_write(node)) == NULL)
        return node->turn->error;
    if (!read_row(node, id, &row))
        return OK;
    name_of(id, name);
    if ((status = store_get_meta(txn, name, &value)) != OK && status != NOT_FOUND)
        return status;
    if (status != OK || !decode(value, &note) || memcmp(note.kept, row.hq_id, ID_SIZE) != 0) {
        note = (struct note){ .answer = row.answer,
                              .applied_s = row.state.applied_s,
                              .dropped = row.state.dropped };
        memcpy(note.first, row.hq_id, ID_SIZE);
        if ((status = store_get_meta_uint(txn, META_BULKS, &note.bulk)) != OK)
            return status;
    }
    memcpy(note.kept, kept, ID_SIZE);
    return put(txn, name, &note);
}

bool hq_merges_has_followed(struct node *node, const uint8_t id[ID_SIZE])
{
    char name[META_NAME_SIZE];
    struct slice value;

    name_of(id, name);
    return turn_read(node) != NULL && store_get_meta(&node->turn->txn, name, &value) == OK;
}

/* --- reverting ---------------------------------------------------------------------------- */

/* A record that is merely missing from the copy of HQ's feed may still be merged. */
static bool is_undone(struct node *node, const struct note *note)
{
    const struct linked_person first = link_facts_person(node, note->first);
    const struct linked_person kept = link_facts_person(node, note->kept);

    return memcmp(first.id, kept.id, ID_SIZE) != 0 &&
           (first.status != MEMBER_NONE || first.removed || first.erased);
}

/* Check whether the member, or the one whom they are merged into, still has a link. */
static bool is_needed(struct node *node, const uint8_t id[ID_SIZE])
{
    uint8_t present[ID_SIZE];
    struct row row;

    memcpy(present, id, ID_SIZE);
    return merges_resolve(node, present) != OK || read_row(node, present, &row);
}

/* Undo the last merge that has followed from HQ's.  Return NOT_FOUND if there is none, or if
 * the operator has merged the member since. */
static enum status separate(struct node *node, const uint8_t id[ID_SIZE], uint64_t after_bulk)
{
    uint8_t present[ID_SIZE];
    enum status status;

    memcpy(present, id, ID_SIZE);
    if ((status = transfers_make_room(node)) != OK ||
        (status = merges_resolve(node, present)) != OK)
        return status;
    return merge_undo_last(node, present, after_bulk, HISTORY_BY_HQ);
}

/* An applicant has been shown with the kept record's details, so a new answer is about that
 * record. */
static bool is_answered_since(const struct note *note, const struct row *row)
{
    return (note->answer == MEMBER_PENDING || note->answer == MEMBER_LEFT) &&
           row->answer != note->answer;
}

static bool has_entry(const struct applicants_message *answer, const uint8_t hq_id[ID_SIZE])
{
    struct applicant entry;

    if (answer == NULL)
        return false;
    for (struct applicants_message rest = *answer; applicant_next(&rest.entries, &entry);)
        if (entry.version != 0 && memcmp(entry.hq_id, hq_id, ID_SIZE) == 0)
            return true;
    return false;
}

/* If the kept record lost its only member, HQ would take the person for removed (R29.7).  So
 * that member waits for HQ's entry, from which intake.c adds an applicant if it names this
 * chapter. */
static bool awaits_entry(struct node *node, const uint8_t id[ID_SIZE], const struct row *row,
                         const struct applicants_message *answer)
{
    const struct linked_person kept = link_facts_person(node, row->hq_id);

    return kept.status == MEMBER_ACTIVE && memcmp(kept.id, row->hq_id, ID_SIZE) == 0 &&
           !row->state.dropped && !hq_links_has_other(node, row->hq_id, id) &&
           !has_entry(answer, row->hq_id);
}

/* HQ sends its entry for a member without a version. */
static enum status ask_for_entry(struct node *node, const uint8_t id[ID_SIZE],
                                 const struct row *row)
{
    node->linked->ask_again |= row->version != 0;
    return row->version != 0 ? LINK_UPDATE(node, id, { HQ_VERSION_FIELD, "" }) : OK;
}

static enum status relink(struct node *node, const uint8_t id[ID_SIZE], const struct note *note,
                          struct link_state state)
{
    char state_text[LINK_STATE_SIZE];
    char hq_id[UUID_TEXT_SIZE];

    state.applied_s = note->applied_s;
    state.dropped = note->dropped;
    uuid_format(note->first, hq_id);
    node->linked->ask_again = true;
    const enum status status =
        LINK_UPDATE(node, id, { LINK_STATE_FIELD, link_state_format(state, state_text) },
                    { HQ_ID_FIELD, hq_id }, { HQ_VERSION_FIELD, "" });

    return status == OK ? hq_links_add(node, node->feeds->own, id, note->first) : status;
}

/* Take the next step for a member whose merge is undone.  Return AGAIN if a member has come
 * back, whom the index must read first. */
static enum status revert(struct node *node, const uint8_t id[ID_SIZE], const struct note *note,
                          const struct applicants_message *answer, bool *out_waits)
{
    enum status status = link_may_write(node) ? separate(node, id, note->bulk) : REFUSED;
    struct row row;

    if (status != NOT_FOUND)
        return status == OK ? AGAIN : status;
    if (!read_row(node, id, &row) || memcmp(row.hq_id, note->kept, ID_SIZE) != 0 ||
        is_answered_since(note, &row))
        return forget(node, id);
    if (awaits_entry(node, id, &row, answer)) {
        *out_waits = true;
        return ask_for_entry(node, id, &row);
    }
    status = relink(node, id, note, row.state);
    return status == OK ? forget(node, id) : status;
}

static enum status revert_all(struct node *node, const struct applicants_message *answer)
{
    char name[META_NAME_SIZE] = "";
    unsigned separated = 0;
    bool waits = false;
    struct slice value;
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    while ((status = store_next_meta(&node->turn->txn, META_RELINKED, name, name, &value)) ==
           OK) {
        uint8_t id[ID_SIZE];
        struct note note;

        if (!uuid_parse(slice_of_text(name + strlen(META_RELINKED)), id))
            continue;
        if (!decode(value, &note) || !is_needed(node, id))
            status = forget(node, id);
        else if (is_undone(node, &note))
            status = revert(node, id, &note, answer, &waits);
        if (status != OK && (status != AGAIN || ++separated == SEPARATIONS_PER_TURN))
            return status;
    }
    if (status != NOT_FOUND)
        return status;
    node->hq_links->merges_wait = waits;
    return separated != 0 ? AGAIN : OK;
}

enum status hq_merges_revert(struct node *node)
{
    const struct feed_mark *hq = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
    struct hq_links *links = node->hq_links;
    enum status status = OK;

    if ((links->merges_epoch != hq->epoch || links->merges_seq != hq->seq) &&
        (status = revert_all(node, NULL)) == OK) {
        links->merges_epoch = hq->epoch;
        links->merges_seq = hq->seq;
    }
    return status;
}

enum status hq_merges_release(struct node *node, const struct applicants_message *answer)
{
    return node->hq_links->merges_wait ? revert_all(node, answer) : OK;
}
