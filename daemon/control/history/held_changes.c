/* SPDX-License-Identifier: MPL-2.0 */
/* held_changes.c - List a member's changes, newest first, with the values that each replaced.
 *
 * A history entry holds the version before its change.  The version after the change is in the
 * member's next entry, or is the current one. */
#include "daemon/control/history/held.h"
#include "daemon/control/history/history_index.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/io/store.h"
#include "daemon/members/authors.h"
#include "daemon/members/imports.h"
#include "proto/base/mp_fields.h"

struct walk {
    struct held *held;
    struct history_skips *skips;
    struct slice after[TIERS_ALL];
    uint64_t import; /* from the mark that follows the next entry; 0: none */
    bool bulk;       /* `import` is the number of a bulk change */
    bool full;
};

/* --- comparing two versions --------------------------------------------------------------- */

/* List the fields of `values` that `other` lacks.  If `values` is the earlier version, also
 * list those that differ. */
static enum status list_fields(struct listing *listing, const struct slice values[TIERS_ALL],
                               const struct slice other[TIERS_ALL], bool is_earlier)
{
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };

    mp_writer_init_heap(&fields, CONTROL_SIZE_MAX);
    if (history_shown_fields(values, &fields) != OK)
        return fields.status;
    struct mp_fields field =
        mp_fields_of_validated(mp_writer_bytes(&fields), SIZE_MAX, SIZE_MAX);

    while (mp_fields_next(&field)) {
        const struct slice other_raw = history_field(other, field.name);
        struct mp_writer *writer;

        if (is_earlier ? slice_equal(field.raw, other_raw) : other_raw.size != 0)
            continue;
        writer = listing_add(listing);
        const size_t map = mp_map_begin(writer);
        value_write_key(writer, "after", is_earlier ? other_raw : field.raw);
        value_write_key(writer, "before", is_earlier ? field.raw : other_raw);
        value_write_key_text(writer, "field", field.name);
        mp_map_end(writer, map);
    }
    return field.reader.status;
}

/* A node that was restored from a backup has no entries for the changes made after the backup.
 * The next version that it knows is then younger than the entry, or there is none. */
static bool precedes_gap(const struct walk *walk, const struct history_entry *entry,
                         uint64_t time_s)
{
    uint64_t updated = 0;

    return !history_is_removal(entry) &&
           (walk->after[TIER_FEDERATION].size == 0 ||
            (mp_map_get_uint(walk->after[TIER_FEDERATION], "updated", &updated) &&
             updated > time_s));
}

/* --- one change --------------------------------------------------------------------------- */

static const char *op_of(const struct history_entry *entry)
{
    return history_is_removal(entry) ? "remove" : history_holds_member(entry) ? "edit" : "add";
}

static enum status list_change(struct walk *walk, const struct history_entry *entry,
                               uint64_t time_s)
{
    static const struct slice nothing[TIERS_ALL];
    CLEANUP(listing_done) struct listing fields = { 0 };
    const struct slice *after = history_is_removal(entry) ? nothing : walk->after;
    struct import import = { .number = 0 };
    struct mp_writer *writer;
    enum status status;

    listing_init(&fields);
    if (history_holds_member(entry) &&
        ((status = list_fields(&fields, entry->before, after, true)) != OK ||
         (status = list_fields(&fields, after, entry->before, false)) != OK))
        return status;
    status = walk->import == 0 ? OK
             : walk->bulk      ? imports_get_bulk(walk->held->txn, walk->import, &import)
                               : imports_get(walk->held->txn, walk->import, &import);
    if (status != OK && status != NOT_FOUND)
        return status;
    writer = held_add(walk->held, HELD_CHANGES);
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "automatic", authors_name_automatic(entry->who));
    if (import.action != BULK_NONE)
        mp_write_key_text(writer, "bulk", bulk_action_name(import.action));
    listing_write(writer, "fields", &fields);
    value_write_key_text(writer, "file", slice_of_text(walk->bulk ? "" : import.file));
    mp_write_key_bool(writer, "gap", precedes_gap(walk, entry, time_s));
    value_write_key_uint_if(writer, "import", walk->import != 0 && !walk->bulk, walk->import);
    mp_write_key_text(writer, "op", op_of(entry));
    mp_write_text(writer, "time");
    value_write_time(writer, time_s);
    value_write_key_text(writer, "who", entry->who);
    mp_map_end(writer, map);
    return OK;
}

/* --- the walk ----------------------------------------------------------------------------- */

static enum status visit(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct walk *walk = context;
    struct held_progress *progress = &walk->held->progress;
    struct history_entry entry;
    struct import_mark mark;
    enum status status;

    if (number + 1 != progress->position) /* a mark directly follows its change */
        walk->import = 0;
    /* A page must not end between a mark and its change. */
    walk->full = walk->import == 0 && held_page_is_full(walk->held);
    if (walk->full)
        return AGAIN;
    walk->held->visits++;
    progress->position = number;
    const bool readable = history_read_head(value, &entry);

    if (readable)
        history_skips_add_member(walk->skips, number, entry.id);
    if (!readable || memcmp(entry.id, walk->held->id, ID_SIZE) != 0) {
        walk->import = 0;
        return OK;
    }
    if (!history_read(value, &entry))
        return STORE_DAMAGED;
    if (import_mark_read(&entry, &mark)) {
        walk->import = mark.kind == MARK_OFFERED ? 0 : mark.import;
        walk->bulk = mark.bulk;
        return OK;
    }
    if (!history_tells_of_member(&entry))
        return OK;
    if (progress->newer == 0 && history_is_removal(&entry)) {
        progress->removed_s = time_s;
        progress->transferred = slice_is_text(entry.who, HISTORY_BY_TRANSFER);
    }
    if ((status = list_change(walk, &entry, time_s)) != OK)
        return status;
    progress->newer = number;
    memcpy(walk->after, entry.before, sizeof walk->after);
    walk->import = 0;
    return held_note_traits(walk->held, entry.before);
}

enum status held_changes(struct held *held)
{
    const struct held_progress *progress = &held->progress;
    struct walk walk = { .held = held,
                         .skips = history_index_skips(held->node, READER_MEMBER) };
    struct store_history_entry stored;
    struct history_entry newer;
    enum status status;

    memcpy(walk.after, held->current, sizeof walk.after);
    if (progress->newer != 0) {
        /* If that entry has expired since the last page, so have all older ones. */
        status = store_next_history(held->txn, progress->newer - 1, &stored);
        if (status != OK || stored.number != progress->newer)
            return status == NOT_FOUND ? OK : status;
        if (!history_read(stored.value, &newer))
            return STORE_DAMAGED;
        memcpy(walk.after, newer.before, sizeof walk.after);
    }
    status = history_skips_scan(walk.skips, held->txn, held->id,
                                progress->position == 0 ? UINT64_MAX : progress->position,
                                visit, &walk);
    return status == OK && walk.full ? AGAIN : status;
}
