/* SPDX-License-Identifier: MPL-2.0 */
/* held.c - Handle the "held.*" commands, about the backups that this node holds for others.
 *
 * A client reads a file in pieces, and names the version that it began with.  The daemon thus
 * keeps no state for it, and no replaced file stays open. */
#include "daemon/control/commands.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"
#include "daemon/held/holders.h"
#include "daemon/held/holding.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/full.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/text_add.h"

#include <sodium.h>
#include <stdlib.h>

#define PIECE_SIZE_MAX ((size_t)1024 * 1024)

static void write_size_and_time(struct mp_writer *writer, const struct shelved *file)
{
    mp_write_key_uint(writer, "bytes", shelf_file_size(file));
    value_write_key_time(writer, "time", file->label.made_s);
}

static void write_shelf(struct mp_writer *writer, const struct shelf *shelf)
{
    const struct shelved *newest = shelf->slots[SHELF_NEWEST];
    const struct shelved *earlier = shelf->slots[SHELF_EARLIER];

    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "bytes", newest != NULL,
                            newest != NULL ? shelf_file_size(newest) : 0);
    mp_write_key_text(writer, "chapter", shelf->owner);
    mp_write_text(writer, "earlier");
    if (earlier == NULL) {
        mp_write_nil(writer);
    } else {
        const size_t inner = mp_map_begin(writer);
        write_size_and_time(writer, earlier);
        value_write_key_time(writer, "until", earlier->since_s + HOLDING_EARLIER_S);
        mp_map_end(writer, inner);
    }
    value_write_key_time(writer, "time", newest != NULL ? newest->label.made_s : 0);
    mp_map_end(writer, map);
}

enum status control_held_list(struct request *request, struct mp_writer *writer)
{
    const struct node *node = request->node;
    const struct held_owner *hq = held_find_owner(node, "hq");
    const struct shelved *of_hq = hq == NULL ? NULL : hq->shelf.slots[SHELF_NEWEST];
    CLEANUP(listing_done) struct listing files;

    listing_init(&files);
    for (size_t i = 1; i < node->held->owner_count; i++) {
        const struct shelf *shelf = &node->held->owners[i]->shelf;

        if (shelf->slots[SHELF_NEWEST] != NULL || shelf->slots[SHELF_EARLIER] != NULL)
            write_shelf(listing_add(&files), shelf);
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "declines", node->held->stored.declines);
    listing_write(writer, "files", &files);
    value_write_key_uint_if(writer, "hq_bytes", of_hq != NULL,
                            of_hq != NULL ? shelf_file_size(of_hq) : 0);
    mp_write_text(writer, "hq_holders");
    held_write_codes(writer, &node->held->stored.hq_holders);
    mp_map_end(writer, map);
    return OK;
}

/* --- one file ----------------------------------------------------------------------------- */

static const char *name_hq_holders(const struct node *node, char out[CONTROL_TEXT_SIZE])
{
    const struct held_codes *holders = &node->held->stored.hq_holders;

    out[0] = '\0';
    for (size_t i = 0; i < holders->count; i++)
        if (strcmp(holders->codes[i], node->self->code) != 0)
            text_add(out, CONTROL_TEXT_SIZE, "%s%s (%s)",
                     out[0] == '\0' ? "ask a chapter that holds HQ's backup: " : ", ",
                     holders->codes[i], roster_name_of(node, holders->codes[i]));
    if (out[0] != '\0')
        return out;
    return holders->count == 0 ? "ask the other chapters" : "wait until HQ has sent it";
}

static enum status name_holders(struct request *request, const char *code)
{
    const struct node *node = request->node;
    const struct roster_node *place = roster_find(node, code);
    const char *remedy = "ask HQ, which holds each chapter's backup";
    char text[CONTROL_TEXT_SIZE];

    if (strcmp(code, "hq") == 0)
        remedy = name_hq_holders(node, text);
    else if (place == NULL)
        return request_unknown_chapter(request, code);
    else if (place->entry.state == CHAPTER_REVOKED)
        remedy = "none; the backup was deleted when the chapter was revoked";
    else if (node->self->is_hq)
        remedy = "a chapter sends it within minutes of connecting, from version 2.0.0 on";
    return request_error(request, NOT_FOUND, remedy, "this node holds no backup of %s", code);
}

/* Return the owner if its file is here.  Otherwise set the error, whose status is NOT_FOUND. */
static struct held_owner *find_file(struct request *request, enum shelf_slot slot)
{
    const char *code = ARGUMENT(request, chapter)->code;
    struct held_owner *owner = held_find_owner(request->node, code);

    if (owner == NULL || owner == held_own(request->node)) {
        (void)name_holders(request, code);
        return NULL;
    }
    if (owner->shelf.slots[slot] != NULL)
        return owner;
    if (owner->shelf.slots[SHELF_EARLIER] != NULL)
        (void)request_error(request, NOT_FOUND, "add --earlier",
                            "this node holds only an earlier backup of %s", code);
    else if (owner->shelf.slots[SHELF_NEWEST] != NULL)
        (void)request_error(request, NOT_FOUND,
                            "only a file that was set aside is an earlier one",
                            "this node holds no earlier backup of %s", code);
    else
        (void)name_holders(request, code);
    return NULL;
}

static enum shelf_slot slot_of(const struct request *request)
{
    return ARGUMENT(request, earlier)->flag ? SHELF_EARLIER : SHELF_NEWEST;
}

static const char *version_of(const struct shelved *file, char out[2 * HASH_SIZE + 1])
{
    return sodium_bin2hex(out, 2 * HASH_SIZE + 1, file->hash, HASH_SIZE);
}

static enum status cannot_read(struct request *request)
{
    return request_error(request, IO, "check the disk (dmesg). The owner sends the file again.",
                         "the backup that this node holds is damaged or cannot be read");
}

enum status control_held_get(struct request *request, struct mp_writer *writer)
{
    char name[CODE_SIZE + 32], date[DATE_TEXT_SIZE], version[2 * HASH_SIZE + 1];
    struct held_owner *owner = find_file(request, slot_of(request));

    if (owner == NULL)
        return NOT_FOUND;
    if (shelf_check(&owner->shelf, slot_of(request)) != OK) {
        holding_report(request->node, owner);
        return cannot_read(request);
    }
    const struct shelved *file = owner->shelf.slots[slot_of(request)];

    (void)snprintf(name, sizeof name, "%s-%s.backup", owner->shelf.owner,
                   date_format((int32_t)(file->label.made_s / DATE_SECONDS), date));
    log_event(LOG_NOTICE, "event=held_handed_out owner=%s uid=%lld", owner->shelf.owner,
              (long long)request->uid);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "bytes", shelf_file_size(file));
    mp_write_key_text(writer, "file", name);
    value_write_key_time(writer, "time", file->label.made_s);
    mp_write_key_text(writer, "version", version_of(file, version));
    mp_map_end(writer, map);
    return OK;
}

enum status control_held_read(struct request *request, struct mp_writer *writer)
{
    const uint64_t limit = ARGUMENT(request, limit)->number;
    char version[2 * HASH_SIZE + 1];
    struct held_owner *owner = find_file(request, slot_of(request));

    if (owner == NULL)
        return NOT_FOUND;
    const struct shelved *file = owner->shelf.slots[slot_of(request)];

    if (limit == 0 || limit > PIECE_SIZE_MAX)
        return request_error(request, USAGE, "read at most 1 MiB at a time",
                             "the limit is out of range");
    if (!slice_is_text(ARGUMENT(request, version)->text, version_of(file, version)))
        return request_error(request, EXISTS, "start again",
                             "a newer backup arrived while this one was being read");
    uint8_t *piece = malloc(limit);

    if (piece == NULL)
        return request_error(request, NO_MEMORY, "try again later",
                             "the daemon is out of memory");
    const ssize_t size =
        shelf_read(&owner->shelf, file, ARGUMENT(request, offset)->number, piece, limit);

    if (size >= 0) {
        const size_t map = mp_map_begin(writer);
        mp_write_text(writer, "data");
        mp_write_bin(writer, piece, (size_t)size);
        mp_map_end(writer, map);
    }
    free(piece);
    return size >= 0 ? OK : cannot_read(request);
}

enum status control_held_drop(struct request *request, struct mp_writer *writer)
{
    struct held_owner *owner = find_file(request, SHELF_EARLIER);

    if (owner == NULL)
        return NOT_FOUND;
    shelf_drop(&owner->shelf, SHELF_EARLIER);
    if (owner->shelf.slots[SHELF_EARLIER] != NULL)
        return request_error(request, IO, "check the disk (dmesg)",
                             "the earlier backup could not be deleted");
    log_event(LOG_NOTICE, "event=held_earlier_dropped owner=%s uid=%lld", owner->shelf.owner,
              (long long)request->uid);
    holding_report(request->node, owner);
    mp_map_end(writer, mp_map_begin(writer));
    return OK;
}

/* The file stays until HQ has answered, because HQ may need it before then. */
enum status control_held_decline(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;

    if (node->self->is_hq)
        return request_error(request, REFUSED, "run this at a chapter",
                             "HQ holds every chapter's backup, and cannot decline");
    node->held->stored.declines = ARGUMENT(request, decline)->flag;
    held_state_store(node);
    holders_announce(node);
    mp_map_end(writer, mp_map_begin(writer));
    return OK;
}
