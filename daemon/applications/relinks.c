/* SPDX-License-Identifier: MPL-2.0 */
/* relinks.c - Store the notes in the meta table, and their copies in the feed.
 *
 *   "relinked.ID.N" -> [former record, kept record, newest bulk change, newest history entry,
 *                       answer, applied, dropped, listed]
 *
 * N falls as this chapter's sequence number rises.  A note that a recovery has made ends with
 * two more values: has the kept layer, standing. */
#include "daemon/applications/relinks.h"
#include "daemon/applications/link_write.h"
#include "daemon/gate/merges.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_add.h"
#include "proto/members/application.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NOTE_SIZE_MAX (2 * ID_SIZE + STANDING_SIZE_MAX + 48)
#define COPY_SIZE_MAX 128

static bool read_version(const struct node *node, const uint8_t id[ID_SIZE],
                         const struct slice values[TIERS_ALL], struct relink_row *row)
{
    struct chapter_view room;

    row->answer = member_status_of(history_text(history_chapter_view(values, &room), "status"));
    row->version = application_version(values[TIER_HQ]);
    row->state = link_state_of(values[TIER_HQ]);
    row->listed = link_is_listed(node->self->code, id, values);
    return uuid_parse(history_text(values, HQ_ID_FIELD), row->hq_id);
}

bool relinks_read_row(struct node *node, const uint8_t id[ID_SIZE], struct relink_row *row)
{
    struct slice values[TIERS_ALL];

    return typed_records_get_member(node, id, values) && read_version(node, id, values, row);
}

/* Write the part that the names of a member's notes share. */
static void prefix_of(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(id, text);
    (void)snprintf(out, META_NAME_SIZE, META_RELINKED "%s.", text);
}

static void name_of(const struct relink *note, char out[META_NAME_SIZE])
{
    prefix_of(note->member, out);
    text_add(out, META_NAME_SIZE, "%020" PRIu64, UINT64_MAX - note->seq);
}

bool relinks_decode(const char *name, struct slice value, struct relink *note)
{
    struct mp_reader reader;

    if (strlen(name) <= RELINK_PREFIX_LENGTH ||
        !uuid_parse(slice_of(name + strlen(META_RELINKED), UUID_TEXT_SIZE - 1), note->member))
        return false;
    note->seq = UINT64_MAX - strtoull(name + RELINK_PREFIX_LENGTH, NULL, 10);
    mp_reader_init(&reader, value);
    note->is_recovered = mp_read_array(&reader, 10) == 10;
    mp_read_bin_exact(&reader, note->former, ID_SIZE);
    mp_read_bin_exact(&reader, note->kept, ID_SIZE);
    note->bulk = mp_read_uint(&reader, UINT64_MAX);
    note->history = mp_read_uint(&reader, UINT64_MAX);
    note->answer = (enum member_status)mp_read_uint(&reader, MEMBER_STATUS_COUNT - 1);
    note->applied_s = mp_read_uint(&reader, UINT64_MAX);
    note->dropped = mp_read_bool(&reader);
    note->listed = mp_read_bool(&reader);
    note->has_kept_layer = note->is_recovered && mp_read_bool(&reader);
    const struct slice standing =
        note->is_recovered ? mp_read_bin(&reader, STANDING_SIZE_MAX) : SLICE_NONE;

    note->standing_size = standing.size;
    if (standing.size != 0)
        memcpy(note->standing, standing.data, standing.size);
    return mp_reader_finish(&reader) == OK;
}

static enum status put(struct store_txn *txn, const struct relink *note)
{
    uint8_t bytes[NOTE_SIZE_MAX];
    char name[META_NAME_SIZE];
    struct mp_writer writer;

    name_of(note, name);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, note->is_recovered ? 10 : 8);
    mp_write_bin(&writer, note->former, ID_SIZE);
    mp_write_bin(&writer, note->kept, ID_SIZE);
    mp_write_uint(&writer, note->bulk);
    mp_write_uint(&writer, note->history);
    mp_write_uint(&writer, note->answer);
    mp_write_uint(&writer, note->applied_s);
    mp_write_bool(&writer, note->dropped);
    mp_write_bool(&writer, note->listed);
    if (note->is_recovered) {
        mp_write_bool(&writer, note->has_kept_layer);
        mp_write_bin(&writer, note->standing, note->standing_size);
    }
    ASSERT(writer.status == OK);
    return store_put_meta(txn, name, mp_writer_bytes(&writer));
}

/* Store a note with the present numbers of the bulk changes and the history. */
static enum status put_now(struct store_txn *txn, struct relink *note)
{
    enum status status = store_get_meta_uint(txn, META_BULKS, &note->bulk);

    if (status == OK)
        status = store_last_history(txn, &note->history);
    return status == OK ? put(txn, note) : status;
}

/* --- the copies in the feed --------------------------------------------------------------- */

/* A copy is an arrival that is empty in tier federation, so other nodes ignore it. */
static void copy_id_of(const uint8_t id[ID_SIZE], const uint8_t kept[ID_SIZE],
                       uint8_t out[ID_SIZE])
{
    uint8_t input[16 + 2 * ID_SIZE] = "chapterd back 1";
    uint8_t slot[ID_SIZE];

    memcpy(input + 16, id, ID_SIZE);
    memcpy(input + 16 + ID_SIZE, kept, ID_SIZE);
    crypto_generichash(slot, sizeof slot, input, sizeof input, NULL, 0);
    erased_record_id(RECORD_ARRIVAL, slot, out);
}

/* A full feed must not keep the link from following. */
static enum status put_copy(struct node *node, const struct relink *note, struct slice value)
{
    uint8_t id[ID_SIZE];

    copy_id_of(note->member, note->kept, id);
    const enum status status =
        typed_records_put(node, RECORD_ARRIVAL, id, slice_of_text("\x80"), value);

    return status == TOO_LARGE ? OK : status;
}

enum status relinks_publish(struct node *node, const struct relink *note)
{
    uint8_t bytes[COPY_SIZE_MAX];
    uint8_t former[ID_SIZE];
    struct mp_writer writer;

    /* The id must not outlast HQ's erasure of the person. */
    erased_record_id(RECORD_ERASURE, note->former, former);
    mp_writer_init(&writer, bytes, sizeof bytes);
    const size_t map = mp_map_begin(&writer);
    mp_write_key_text(&writer, "answer", member_status_name(note->answer));
    mp_write_key_uint(&writer, "applied", note->applied_s);
    if (note->dropped)
        mp_write_key_bool(&writer, "dropped", true);
    mp_write_text(&writer, "former");
    mp_write_bin(&writer, former, ID_SIZE);
    if (note->listed)
        mp_write_key_bool(&writer, "listed", true);
    mp_write_key_uint(&writer, "seq", note->seq);
    mp_map_end(&writer, map);
    ASSERT(writer.status == OK);
    return put_copy(node, note, mp_writer_bytes(&writer));
}

bool relinks_is_published(struct node *node, const struct relink *note)
{
    uint8_t id[ID_SIZE];
    struct change copy;

    copy_id_of(note->member, note->kept, id);
    return typed_records_get(node, node->feeds->own, RECORD_ARRIVAL, id, &copy);
}

enum status relinks_withdraw(struct node *node, const struct relink *note)
{
    struct relink copy;
    const enum status status = relinks_read_published(node, note->member, note->kept, &copy);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    return put_copy(node, note, SLICE_NONE);
}

enum status relinks_read_published(struct node *node, const uint8_t id[ID_SIZE],
                                   const uint8_t kept[ID_SIZE], struct relink *note)
{
    uint8_t copy_id[ID_SIZE];
    uint8_t former[ID_SIZE];
    struct change copy;

    copy_id_of(id, kept, copy_id);
    if (!typed_records_get(node, node->feeds->own, RECORD_ARRIVAL, copy_id, &copy))
        return NOT_FOUND;
    const struct slice value = copy.value[TIER_HQ];

    *note = (struct relink){ .answer = member_status_of(mp_map_text(value, "answer")),
                             .dropped = mp_map_get(value, "dropped").size != 0,
                             .listed = mp_map_get(value, "listed").size != 0,
                             .is_recovered = true };
    if (!mp_map_get_uint(value, "applied", &note->applied_s) ||
        !mp_map_get_bin(value, "former", former, ID_SIZE) ||
        !mp_map_get_uint(value, "seq", &note->seq))
        return NOT_FOUND;
    memcpy(note->member, id, ID_SIZE);
    memcpy(note->kept, kept, ID_SIZE);
    return merges_find_at_hq(node, kept, former, note->former);
}

/* --- making notes ------------------------------------------------------------------------- */

enum status relinks_note_recovered(struct node *node, struct relink *note)
{
    char name[META_NAME_SIZE];
    struct slice value;

    name_of(note, name);
    const enum status status = store_get_meta(&node->turn->txn, name, &value);

    return status == NOT_FOUND ? put_now(&node->turn->txn, note) : status;
}

static struct relink note_of(const uint8_t id[ID_SIZE], uint64_t seq,
                             const struct relink_row *row, const uint8_t kept[ID_SIZE])
{
    struct relink note = { .seq = seq,
                           .answer = row->answer,
                           .applied_s = row->state.applied_s,
                           .dropped = row->state.dropped,
                           .listed = row->listed };

    memcpy(note.member, id, ID_SIZE);
    memcpy(note.former, row->hq_id, ID_SIZE);
    memcpy(note.kept, kept, ID_SIZE);
    return note;
}

enum status relinks_note(struct node *node, const uint8_t id[ID_SIZE],
                         const uint8_t kept[ID_SIZE])
{
    struct store_txn *txn;
    struct relink_row row;

    if (!link_may_write(node))
        return REFUSED;
    if ((txn = turn_write(node)) == NULL)
        return node->turn->error;
    if (!relinks_read_row(node, id, &row))
        return OK;
    struct relink note = note_of(id, feeds_own_mark(node)->seq, &row, kept);
    const enum status status = put_now(txn, &note);

    return status == OK ? relinks_publish(node, &note) : status;
}

static bool has_note(struct store_txn *txn, const uint8_t id[ID_SIZE], uint64_t history)
{
    char prefix[META_NAME_SIZE];
    char name[META_NAME_SIZE] = "";
    struct slice value;
    struct relink note;

    prefix_of(id, prefix);
    while (store_next_meta(txn, prefix, name, name, &value) == OK)
        if (relinks_decode(name, value, &note) && note.history == history)
            return true;
    return false;
}

enum status relinks_note_earlier(struct node *node, uint64_t number, uint64_t bulk,
                                 const uint8_t kept[ID_SIZE])
{
    struct store_txn *txn = &node->turn->txn;
    struct store_history_entry stored;
    struct history_entry entry;
    struct relink_row row;
    const enum status status = store_next_history(txn, number - 1, &stored);

    if (status != OK)
        return status;
    if (!history_read(stored.value, &entry) ||
        !read_version(node, entry.id, entry.before, &row))
        return STORE_DAMAGED;
    struct relink note = note_of(entry.id, entry.seq - 1, &row, kept);

    note.bulk = bulk;
    note.history = number - 1;
    return has_note(txn, entry.id, note.history) ? OK : put(txn, &note);
}

bool relinks_newest(struct node *node, const uint8_t id[ID_SIZE], struct relink *note)
{
    char prefix[META_NAME_SIZE];
    char name[META_NAME_SIZE];
    struct slice value;

    prefix_of(id, prefix);
    return turn_read(node) != NULL &&
           store_next_meta(&node->turn->txn, prefix, "", name, &value) == OK &&
           relinks_decode(name, value, note);
}

uint64_t relinks_followed_at(struct node *node, const uint8_t id[ID_SIZE])
{
    struct relink note;

    return relinks_newest(node, id, &note) ? note.seq : 0;
}

enum status relinks_add_standing(struct node *node, const struct merge_facts *facts)
{
    struct relink note;

    if (facts->kept.size == 0 || !relinks_newest(node, facts->keep, &note) ||
        !note.is_recovered || memcmp(note.kept, facts->hq_id, ID_SIZE) != 0)
        return OK;
    note.standing_size = facts->kept.size;
    memcpy(note.standing, facts->kept.data, facts->kept.size);
    return put(&node->turn->txn, &note);
}
