/* SPDX-License-Identifier: MPL-2.0 */
/* borrowed.c - Keep a note for each such part of the history, and delete that part.
 *
 *   "borrowed.MEMBER.LAST" -> [member, other, first entry, last entry]
 *
 * Either person may be erased, so a note has only the ids of their erasure records. */
#include "daemon/members/borrowed.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_add.h"

#include <inttypes.h>
#include <string.h>

#define NOTE_SIZE_MAX (2 * ID_SIZE + 24)

struct note {
    uint8_t member[ID_SIZE];
    uint8_t other[ID_SIZE];
    uint64_t first, last;
};

static bool decode(struct slice value, struct note *note)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 4);
    mp_read_bin_exact(&reader, note->member, ID_SIZE);
    mp_read_bin_exact(&reader, note->other, ID_SIZE);
    note->first = mp_read_uint(&reader, UINT64_MAX);
    note->last = mp_read_uint(&reader, UINT64_MAX);
    return mp_reader_finish(&reader) == OK;
}

static enum status put(struct store_txn *txn, const char *name, const struct note *note)
{
    uint8_t bytes[NOTE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 4);
    mp_write_bin(&writer, note->member, ID_SIZE);
    mp_write_bin(&writer, note->other, ID_SIZE);
    mp_write_uint(&writer, note->first);
    mp_write_uint(&writer, note->last);
    ASSERT(writer.status == OK);
    return store_put_meta(txn, name, mp_writer_bytes(&writer));
}

enum status borrowed_note(struct node *node, const uint8_t member[ID_SIZE],
                          const uint8_t other[ID_SIZE], uint64_t first)
{
    struct store_txn *txn = turn_write(node);
    struct note note = { .first = first };
    char name[META_NAME_SIZE];
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = store_last_history(txn, &note.last)) != OK)
        return status;
    erased_record_id(RECORD_ERASURE, member, note.member);
    erased_record_id(RECORD_ERASURE, other, note.other);
    hex_format(note.member, ID_SIZE, stpcpy(name, META_BORROWED));
    text_add(name, sizeof name, ".%" PRIu64, note.last);
    return put(txn, name, &note);
}

static bool is_erased_at(struct node *node, uint32_t feed, const uint8_t record[ID_SIZE])
{
    struct store_row row;

    return rows_get(node, feed, TIER_FEDERATION, RECORD_ERASURE, record, &row) == OK;
}

/* Advance `name` to the next note whose other person has been erased. */
static enum status next_due(struct node *node, char name[META_NAME_SIZE], struct note *note)
{
    struct slice value;
    enum status status;

    while ((status = store_next_meta(&node->turn->txn, META_BORROWED, name, name, &value)) ==
           OK)
        if (decode(value, note) && (is_erased_at(node, node->feeds->own, note->other) ||
                                    is_erased_at(node, feeds_find(node, "hq"), note->other)))
            break;
    return status;
}

bool borrowed_is_due(struct node *node)
{
    char name[META_NAME_SIZE] = "";
    struct note note;

    return turn_read(node) != NULL && next_due(node, name, &note) == OK;
}

static bool is_of_member(void *context, struct slice value)
{
    const struct note *note = context;
    struct history_entry entry;
    uint8_t record[ID_SIZE];

    if (!history_read_head(value, &entry))
        return false;
    erased_record_id(RECORD_ERASURE, entry.id, record);
    return memcmp(record, note->member, ID_SIZE) == 0;
}

/* Return AGAIN, with `first` at the next entry, if *left has run out. */
static enum status purge(struct store_txn *txn, struct note *note, size_t *left)
{
    struct store_history_entry stored;
    enum status status;

    while ((status = store_next_history(txn, note->first - 1, &stored)) == OK &&
           stored.number <= note->last) {
        if (*left == 0)
            return AGAIN;
        (*left)--;
        if ((status = store_purge_history(txn, stored.number, 1, is_of_member, note,
                                          &note->first)) != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status borrowed_forget_erased(struct node *node, size_t max)
{
    struct store_txn *txn = &node->turn->txn;
    char name[META_NAME_SIZE] = "";
    struct note note;
    enum status status;

    while ((status = next_due(node, name, &note)) == OK) {
        if ((status = purge(txn, &note, &max)) == AGAIN)
            return (status = put(txn, name, &note)) == OK ? AGAIN : status;
        if (status != OK || (status = store_delete_meta(txn, name)) != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}
