/* SPDX-License-Identifier: MPL-2.0 */
/* borrowed.c - Keep a note for each such part of the history, and delete that part.
 *
 *   "borrowed.MEMBER.N.OTHER" -> [member, other, first entry, last entry]
 *   "lender.OTHER"            -> 1, from the erasure of that record's member until the purge
 *
 * N was the newest history entry when the note was made, and its OTHER is shortened.  Either
 * person may be erased, so a note has only the ids of their erasure records. */
#include "daemon/members/borrowed.h"
#include "daemon/gate/merges.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/horizon.h"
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
#define OTHER_BYTES 4           /* in a note's name */
#define STILL_MERGED UINT64_MAX /* as the last entry */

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

static void prefix_of(const uint8_t member[ID_SIZE], char out[META_NAME_SIZE])
{
    hex_format(member, ID_SIZE, stpcpy(out, META_BORROWED));
}

static enum status add(struct store_txn *txn, const struct note *note, uint64_t newest)
{
    char name[META_NAME_SIZE];

    prefix_of(note->member, name);
    text_add(name, sizeof name, ".%" PRIu64 ".", newest);
    hex_format(note->other, OTHER_BYTES, name + strlen(name));
    return put(txn, name, note);
}

enum status borrowed_note(struct node *node, const uint8_t member[ID_SIZE],
                          const uint8_t other[ID_SIZE], uint64_t first)
{
    struct store_txn *txn = turn_write(node);
    struct note note = { .first = first };
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = store_last_history(txn, &note.last)) != OK)
        return status;
    erased_record_id(RECORD_ERASURE, member, note.member);
    erased_record_id(RECORD_ERASURE, other, note.other);
    return add(txn, &note, note.last);
}

/* Take a note's other person out of the list.  Return false if they were not in it. */
static bool take_other(struct merged_records *merged, const struct note *note)
{
    uint8_t other[ID_SIZE];

    for (size_t i = 0; i < merged->count; i++) {
        erased_record_id(RECORD_ERASURE, merged->list[i].member, other);
        if (memcmp(other, note->other, ID_SIZE) == 0) {
            merged->list[i] = merged->list[--merged->count];
            return true;
        }
    }
    return false;
}

/* End the member's notes about undone merges, and leave in `merged` those without a note. */
static enum status end_undone(struct store_txn *txn, const uint8_t member[ID_SIZE],
                              struct merged_records *merged, uint64_t newest, bool *out_ended)
{
    char prefix[META_NAME_SIZE];
    char name[META_NAME_SIZE] = "";
    struct slice value;
    struct note note;
    enum status status;

    prefix_of(member, prefix);
    while ((status = store_next_meta(txn, prefix, name, name, &value)) == OK) {
        if (!decode(value, &note) || note.last != STILL_MERGED || take_other(merged, &note))
            continue;
        note.last = newest;
        *out_ended = true;
        if ((status = put(txn, name, &note)) != OK)
            break;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status borrowed_follow_hq(struct node *node, const uint8_t member[ID_SIZE],
                               const uint8_t hq_id[ID_SIZE], bool *out_ended)
{
    const struct trail_stop record = trail_at("hq", hq_id);
    struct store_txn *txn = turn_write(node);
    struct merged_records merged; /* large, so only its count is set */
    struct note note = { .last = STILL_MERGED };
    uint64_t newest = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    merged.count = 0;
    erased_record_id(RECORD_ERASURE, member, note.member);
    if ((status = merges_collect(node, &record, &merged)) != OK ||
        (status = store_last_history(txn, &newest)) != OK ||
        (status = end_undone(txn, note.member, &merged, newest, out_ended)) != OK)
        return status;
    note.first = newest + 1;
    for (size_t i = 0; i < merged.count && status == OK; i++) {
        erased_record_id(RECORD_ERASURE, merged.list[i].member, note.other);
        status = add(txn, &note, newest);
    }
    return status;
}

/* Add a note about a merge that holds.  If there is one, keep the earlier `first` entry. */
static enum status extend(struct store_txn *txn, const struct note *wanted)
{
    char prefix[META_NAME_SIZE];
    char name[META_NAME_SIZE] = "";
    struct slice value;
    struct note note;
    enum status status;

    prefix_of(wanted->member, prefix);
    while ((status = store_next_meta(txn, prefix, name, name, &value)) == OK)
        if (decode(value, &note) && note.last == STILL_MERGED &&
            memcmp(note.other, wanted->other, ID_SIZE) == 0)
            return wanted->first < note.first ? put(txn, name, wanted) : OK;
    return status == NOT_FOUND ? add(txn, wanted, wanted->first - 1) : status;
}

/* Make a note for each record that HQ had merged when it sent this version of its layer. */
static enum status note_merged(struct node *node, const uint8_t member[ID_SIZE],
                               const struct merged_records *merged, uint64_t version,
                               uint64_t first)
{
    struct note note = { .first = first, .last = STILL_MERGED };
    enum status status = OK;

    for (size_t i = 0; i < merged->count && status == OK; i++) {
        if (version < merges_seq(node, &merged->list[i]))
            continue;
        erased_record_id(RECORD_ERASURE, member, note.member);
        erased_record_id(RECORD_ERASURE, merged->list[i].member, note.other);
        status = extend(&node->turn->txn, &note);
    }
    return status;
}

enum status borrowed_note_earlier(struct node *node, const uint8_t member[ID_SIZE],
                                  const uint8_t hq_id[ID_SIZE], uint64_t version,
                                  uint64_t number)
{
    const struct trail_stop record = trail_at("hq", hq_id);
    struct merged_records merged; /* large, so only its count is set */

    merged.count = 0;
    const enum status status = merges_collect(node, &record, &merged);

    return status == OK ? note_merged(node, member, &merged, version, number) : status;
}

enum status borrowed_note_recovered(struct node *node, const uint8_t member[ID_SIZE],
                                    const uint8_t hq_id[ID_SIZE])
{
    const struct trail_stop record = trail_at("hq", hq_id);
    struct merged_records merged; /* large, so only its count is set */
    uint64_t newest = 0;
    enum status status;

    merged.count = 0;
    if ((status = merges_collect_ever(node, &record, &merged)) != OK || merged.count == 0 ||
        (status = store_last_history(&node->turn->txn, &newest)) != OK)
        return status;
    return note_merged(node, member, &merged, UINT64_MAX, newest + 1);
}

bool borrowed_covers(struct store_txn *txn, const uint8_t member[ID_SIZE], uint64_t number)
{
    char prefix[META_NAME_SIZE];
    char name[META_NAME_SIZE] = "";
    uint8_t record[ID_SIZE];
    struct slice value;
    struct note note;

    erased_record_id(RECORD_ERASURE, member, record);
    prefix_of(record, prefix);
    while (store_next_meta(txn, prefix, name, name, &value) == OK)
        if (decode(value, &note) && note.last != STILL_MERGED && note.first <= number &&
            number <= note.last)
            return true;
    return false;
}

static const char *lender_of(const uint8_t other[ID_SIZE], char out[META_NAME_SIZE])
{
    hex_format(other, ID_SIZE, stpcpy(out, META_LENDER));
    return out;
}

enum status borrowed_follow_erasure(struct store_txn *txn, const uint8_t hq_id[ID_SIZE])
{
    char name[META_NAME_SIZE];
    uint8_t other[ID_SIZE];
    struct slice value;
    const enum status status = store_next_meta(txn, META_BORROWED, "", name, &value);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    erased_record_id(RECORD_ERASURE, hq_id, other);
    return store_put_meta_uint(txn, lender_of(other, name), 1);
}

static enum status forget_lenders(struct store_txn *txn)
{
    char name[META_NAME_SIZE];
    struct slice value;
    enum status status;

    while ((status = store_next_meta(txn, META_LENDER, "", name, &value)) == OK &&
           (status = store_delete_meta(txn, name)) == OK)
        continue;
    return status == NOT_FOUND ? OK : status;
}

static bool is_erased_at(struct node *node, uint32_t feed, const uint8_t record[ID_SIZE])
{
    struct store_row row;

    return rows_get(node, feed, TIER_FEDERATION, RECORD_ERASURE, record, &row) == OK;
}

static bool is_due(struct node *node, const struct note *note)
{
    char name[META_NAME_SIZE];
    struct slice value;

    return is_erased_at(node, node->feeds->own, note->member) ||
           (note->last != STILL_MERGED &&
            (is_erased_at(node, node->feeds->own, note->other) ||
             is_erased_at(node, feeds_find(node, "hq"), note->other) ||
             store_get_meta(&node->turn->txn, lender_of(note->other, name), &value) == OK));
}

/* Advance `name` to the next note of which one person has been erased. */
static enum status next_due(struct node *node, char name[META_NAME_SIZE], struct note *note)
{
    struct slice value;
    enum status status;

    while ((status = store_next_meta(&node->turn->txn, META_BORROWED, name, name, &value)) ==
           OK)
        if (decode(value, note) && is_due(node, note))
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
        /* While a merge holds, the values are the member's own. */
        if (note.last != STILL_MERGED && (status = purge(txn, &note, &max)) == AGAIN)
            return (status = put(txn, name, &note)) == OK ? AGAIN : status;
        /* R13.15: HQ may have compacted while its copy of the row still had those values. */
        if (status == OK && note.last != STILL_MERGED)
            status = horizon_withdraw(node, batch_newest_seq(node));
        if (status != OK || (status = store_delete_meta(txn, name)) != OK)
            return status;
    }
    return status == NOT_FOUND ? forget_lenders(txn) : status;
}
