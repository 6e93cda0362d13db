/* SPDX-License-Identifier: MPL-2.0 */
/* value_origin.c - Take the newest entry before which the field had another value. */
#include "daemon/control/history/value_origin.h"
#include "daemon/control/history/history_index.h"
#include "daemon/control/values.h"
#include "daemon/gate/base_notes.h"
#include "daemon/members/imports.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

struct search {
    struct slice field, value;
    uint64_t number; /* 0: none yet */
    uint64_t time_s;
    char who[IMPORT_WHO_SIZE];
};

static enum status visit(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct search *search = context;
    struct history_entry entry;
    struct chapter_view room;

    if (number < search->number || !history_read(value, &entry) ||
        slice_equal(base_notes_value(history_chapter_view(entry.before, &room), search->field),
                    search->value))
        return OK;
    search->number = number;
    search->time_s = time_s;
    if (!slice_copy_text(entry.who, search->who, sizeof search->who))
        search->who[0] = '\0';
    return OK;
}

/* Get the import whose mark follows an entry.  Only its number is known after its expiry. */
static enum status find_import(struct store_txn *txn, const uint8_t member[ID_SIZE],
                               uint64_t number, struct import *out)
{
    struct store_history_entry stored;
    struct history_entry entry;
    struct import_mark mark;
    enum status status = store_next_history(txn, number, &stored);

    if (status == OK && stored.number == number + 1 && history_read(stored.value, &entry) &&
        import_mark_read(&entry, &mark) && !mark.bulk &&
        memcmp(mark.id, member, ID_SIZE) == 0) {
        out->number = mark.import;
        status = imports_get(txn, mark.import, out);
    }
    return status == NOT_FOUND ? OK : status;
}

/* The history lacks the edits that a restored node has fetched back. */
static bool has_gap_since(struct node *node, const uint8_t member[ID_SIZE], uint64_t time_s)
{
    struct base base;

    base_notes_read(&node->turn->txn, member, &base);
    return base_has_gap_since(&base, time_s * 1000);
}

enum status value_origin_write(struct node *node, const uint8_t member[ID_SIZE],
                               struct slice field, struct slice value, struct mp_writer *writer)
{
    struct search search = { .field = field, .value = value };
    struct import import = {};
    enum status status = history_index_writes(node, member, visit, &search);

    if (status != OK || search.number == 0 || has_gap_since(node, member, search.time_s)) {
        mp_write_nil(writer);
        return status;
    }
    status = find_import(&node->turn->txn, member, search.number, &import);
    const size_t map = mp_map_begin(writer);

    value_write_key_text(writer, "file", slice_of_text(import.file));
    value_write_key_uint_if(writer, "import", import.number != 0, import.number);
    value_write_key_time(writer, "time", search.time_s);
    mp_write_key_text(writer, "who", search.who);
    mp_map_end(writer, map);
    return status;
}
