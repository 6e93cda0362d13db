/* SPDX-License-Identifier: MPL-2.0 */
/* relinks.c - Store the notes in the meta table.
 *
 *   "relinked.ID.N" -> [former record, kept record, newest bulk change, newest history entry,
 *                       answer, applied, dropped, listed]
 *
 * N falls as this chapter's sequence number rises. */
#include "daemon/applications/relinks.h"
#include "daemon/applications/link_write.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_add.h"
#include "proto/members/application.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NOTE_SIZE_MAX (2 * ID_SIZE + 48)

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
    mp_read_array_exact(&reader, 8);
    mp_read_bin_exact(&reader, note->former, ID_SIZE);
    mp_read_bin_exact(&reader, note->kept, ID_SIZE);
    note->bulk = mp_read_uint(&reader, UINT64_MAX);
    note->history = mp_read_uint(&reader, UINT64_MAX);
    note->answer = (enum member_status)mp_read_uint(&reader, MEMBER_STATUS_COUNT - 1);
    note->applied_s = mp_read_uint(&reader, UINT64_MAX);
    note->dropped = mp_read_bool(&reader);
    note->listed = mp_read_bool(&reader);
    return mp_reader_finish(&reader) == OK;
}

static enum status put(struct store_txn *txn, const struct relink *note)
{
    uint8_t bytes[NOTE_SIZE_MAX];
    char name[META_NAME_SIZE];
    struct mp_writer writer;

    name_of(note, name);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 8);
    mp_write_bin(&writer, note->former, ID_SIZE);
    mp_write_bin(&writer, note->kept, ID_SIZE);
    mp_write_uint(&writer, note->bulk);
    mp_write_uint(&writer, note->history);
    mp_write_uint(&writer, note->answer);
    mp_write_uint(&writer, note->applied_s);
    mp_write_bool(&writer, note->dropped);
    mp_write_bool(&writer, note->listed);
    ASSERT(writer.status == OK);
    return store_put_meta(txn, name, mp_writer_bytes(&writer));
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
    enum status status = store_get_meta_uint(txn, META_BULKS, &note.bulk);

    if (status == OK)
        status = store_last_history(txn, &note.history);
    return status == OK ? put(txn, &note) : status;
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
