/* SPDX-License-Identifier: MPL-2.0 */
/* maps.c - Store the column mapping for each kind of import file:
 *
 *   "map.0a1b2c..." -> [time, map] */
#include "daemon/members/maps.h"
#include "daemon/io/clock.h"
#include "daemon/io/store.h"
#include "daemon/members/imports.h"
#include "daemon/records/list_source.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/mirrored.h"

#include <stdio.h>
#include <sys/param.h>

_Static_assert(sizeof META_MAP + MAP_KIND_SIZE_MAX <= META_NAME_SIZE, "META_NAME_SIZE");

static void name_of(struct slice kind, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_MAP "%.*s", (int)kind.size,
                   (const char *)kind.data);
}

static bool has_question(struct slice map)
{
    return memmem(map.data, map.size, LIST_OPEN_NOTE, strlen(LIST_OPEN_NOTE)) != NULL;
}

static enum status decode(struct slice value, uint64_t *out_time_s, struct slice *out_map)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 2);
    *out_time_s = mp_read_uint(&reader, UINT64_MAX);
    *out_map = mp_read_raw(&reader, MAP_SIZE_MAX);
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status maps_get(struct store_txn *txn, struct slice kind, struct slice *out_map)
{
    char name[META_NAME_SIZE];
    struct slice value;
    uint64_t time_s;
    enum status status;

    name_of(kind, name);
    status = store_get_meta(txn, name, &value);
    return status == OK ? decode(value, &time_s, out_map) : status;
}

enum status maps_list(struct store_txn *txn, struct maps_entry out_entries[MAPS_MAX],
                      size_t *out_count)
{
    char name[META_NAME_SIZE] = "";
    enum status status = OK;
    struct maps_entry entry;
    struct slice value;
    size_t count = 0;

    while (count < MAPS_MAX &&
           (status = store_next_meta(txn, META_MAP, name, name, &value)) == OK &&
           (status = decode(value, &entry.time_s, &value)) == OK) {
        size_t at = count++;

        (void)snprintf(entry.kind, sizeof entry.kind, "%.*s", MAP_KIND_SIZE_MAX,
                       name + strlen(META_MAP));
        entry.is_open = has_question(value);
        for (; at > 0 && out_entries[at - 1].time_s < entry.time_s; at--)
            out_entries[at] = out_entries[at - 1];
        out_entries[at] = entry;
    }
    *out_count = count;
    return status == NOT_FOUND ? OK : status;
}

/* --- open questions ----------------------------------------------------------------------- */

/* A list that has not been imported for a year is out of use, and nobody could answer. */
static bool any_is_open(struct store_txn *txn)
{
    struct maps_entry entries[MAPS_MAX];
    size_t count = 0;

    if (txn != NULL && maps_list(txn, entries, &count) == OK)
        for (size_t i = 0; i < count; i++)
            if (entries[i].is_open &&
                entries[i].time_s + 366ull * DATE_SECONDS > clock_wall_s())
                return true;
    return false;
}

bool maps_have_question(struct node *node)
{
    return any_is_open(turn_read(node)) || list_source_count(node, "questions") != 0;
}

/* While a question is open, the recorded import remains the first that may have raised one. */
enum status maps_note_import(struct node *node, uint64_t number)
{
    struct store_txn *txn = &node->turn->txn;

    return any_is_open(txn)
               ? OK
               : turn_check(node, store_put_meta_uint(txn, META_QUESTION_FIRST, number));
}

static enum status note_question(struct store_txn *txn)
{
    uint64_t newest = 0;
    const enum status status = store_get_meta_uint(txn, META_IMPORTS, &newest);

    return status == OK ? store_put_meta_uint(txn, META_QUESTION_LAST, newest) : status;
}

/* Check whether every import that may have left a question open has been undone in full.
 * The first is unknown, and stored as 0, if an older version raised the question. */
static bool questions_are_undone(struct store_txn *txn)
{
    uint64_t first = 0;
    uint64_t last = 0;

    if (store_get_meta_uint(txn, META_QUESTION_FIRST, &first) != OK ||
        store_get_meta_uint(txn, META_QUESTION_LAST, &last) != OK || first == 0 || last < first)
        return false;
    for (uint64_t number = first; number <= last; number++) {
        struct import import;
        const char *state = "";

        if (imports_get(txn, number, &import) != OK ||
            imports_state(txn, &import, &state) != OK)
            return false;
        if (import.undoes == 0 && strcmp(state, "undone") != 0)
            return false;
    }
    return true;
}

/* Store a mapping again without the line LIST_OPEN_NOTE. */
static enum status close_question(struct store_txn *txn, const struct maps_entry *entry)
{
    CLEANUP(mp_writer_done) struct mp_writer lines = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer value = { 0 };
    char name[META_NAME_SIZE];
    struct mp_reader reader;
    struct slice map;
    size_t count = 0;
    const enum status status = maps_get(txn, slice_of_text(entry->kind), &map);

    if (status != OK)
        return status;
    mp_reader_init(&reader, map);
    mp_writer_init_heap(&lines, MAP_SIZE_MAX);
    for (size_t left = mp_read_array(&reader, MAP_SIZE_MAX); left > 0; left--) {
        const struct slice line = mp_read_str(&reader, MAP_SIZE_MAX);

        if (!slice_is_text(line, LIST_OPEN_NOTE)) {
            mp_write_str(&lines, line);
            count++;
        }
    }
    if (mp_reader_finish(&reader) != OK)
        return STORE_DAMAGED;
    mp_writer_init_heap(&value, MAP_SIZE_MAX + 16);
    mp_write_array(&value, 2);
    mp_write_uint(&value, entry->time_s);
    mp_write_array(&value, count);
    mp_write_part(&value, &lines);
    name_of(slice_of_text(entry->kind), name);
    return value.status == OK ? store_put_meta(txn, name, mp_writer_bytes(&value))
                              : value.status;
}

enum status maps_follow_undo(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    struct maps_entry entries[MAPS_MAX];
    size_t count = 0;
    enum status status = questions_are_undone(txn) ? maps_list(txn, entries, &count) : OK;

    for (size_t i = 0; i < count && status == OK; i++)
        if (entries[i].is_open)
            status = close_question(txn, &entries[i]);
    return turn_check(node, status);
}

/* --- storing ------------------------------------------------------------------------------ */

enum status maps_put(struct node *node, struct slice kind, struct slice map)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    struct store_txn *txn = turn_write(node);
    struct maps_entry others[MAPS_MAX];
    char name[META_NAME_SIZE];
    size_t count = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    name_of(kind, name);
    if ((status = store_delete_meta(txn, name)) != OK ||
        (map.size == 1 && map.data[0] == 0xc0) ||
        (status = maps_list(txn, others, &count)) != OK)
        return turn_check(node, status);
    mp_writer_init_heap(&writer, MAP_SIZE_MAX + 16);
    mp_write_array(&writer, 2);
    /* The order must also hold within one second. */
    mp_write_uint(&writer, MAX(clock_wall_s(), count == 0 ? 0 : others[0].time_s + 1));
    mp_write_raw(&writer, map);
    if ((status = writer.status) == OK)
        status = store_put_meta(txn, name, mp_writer_bytes(&writer));
    if (status == OK && has_question(map))
        status = note_question(txn);
    if (status == OK && count == MAPS_MAX) {
        name_of(slice_of_text(others[count - 1].kind), name);
        status = store_delete_meta(txn, name);
    }
    return turn_check(node, status);
}
