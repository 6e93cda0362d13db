/* SPDX-License-Identifier: MPL-2.0 */
/* feeds.c - Handle "feeds.export" and "feeds.import", which carry whole feeds in a file, one
 * chunk per request. */
#include "daemon/turn/feeds.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/hq/key_change.h"
#include "daemon/sync/file.h"
#include "daemon/sync/serve.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/wire.h"

#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CURSOR_FORMAT "%" PRIu64 ".%" PRIu64 ".%" PRIu64 ".%" PRIu64 ".%" PRIu64
#define CURSOR_SIZE 128

static bool read_cursor(const struct argument *cursor, struct serve_place *out)
{
    uint64_t *const numbers[] = { &out->number, &out->epoch, &out->base, &out->reached,
                                  &out->index };
    const size_t count = COUNT_OF(numbers);
    char text[CURSOR_SIZE];
    char *at = text;

    memset(out, 0, sizeof *out);
    if (!cursor->given)
        return true;
    if (!slice_copy_text(cursor->text, text, sizeof text))
        return false;
    for (size_t i = 0; i < count; i++) {
        if (*at < '0' || *at > '9')
            return false;
        errno = 0;
        *numbers[i] = strtoull(at, &at, 10);
        if (errno != 0 || *at != (i + 1 < count ? '.' : '\0'))
            return false;
        at += i + 1 < count;
    }
    return out->number <= UINT32_MAX;
}

/* Encrypt the hq tier of this node's feed as [sealed box], so that only HQ can read it. */
static enum status write_sealed(const struct node *node, struct mp_writer *writer,
                                struct slice message)
{
    const size_t size = message.size + crypto_box_SEALBYTES;
    uint8_t *sealed = malloc(size);
    enum status status = sealed != NULL ? OK : NO_MEMORY;

    if (status == OK && crypto_box_seal(sealed, message.data, message.size,
                                        roster_find(node, "hq")->entry.curve_key) != 0)
        status = INVALID;
    if (status == OK) {
        mp_write_array(writer, 1);
        mp_write_bin(writer, sealed, size);
    }
    free(sealed);
    return status;
}

enum status control_feeds_export(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer chunk = { 0 };
    struct node *node = request->node;
    const bool private = ARGUMENT(request, private)->flag;
    char cursor[CURSOR_SIZE];
    struct serve_place place;
    bool more = false;
    enum status status;
    uint32_t index;

    if ((status = request_feed(request, ARGUMENT(request, chapter), &index)) != OK)
        return status;
    if (!read_cursor(ARGUMENT(request, cursor), &place) ||
        (private && (node->self->is_hq || index != node->feeds->own)))
        return request_error(request, USAGE, "chapterctl feeds export FILE",
                             "the cursor is invalid, or the private fields of that chapter "
                             "cannot be exported from here");
    mp_writer_init_heap(&chunk, MESSAGE_SIZE_MAX);
    status =
        serve_page(node, index, private ? TIER_HQ : TIER_FEDERATION, &place, &chunk, &more);
    if (status != OK)
        return request_error(
            request, status, status == AGAIN ? "try again" : "chapterctl status",
            status == AGAIN ? "the data of %s changed too much during the export"
                            : "this node has no data of %s that it can export",
            ARGUMENT(request, chapter)->code);
    const size_t map = mp_map_begin(writer);
    if (more) {
        (void)snprintf(cursor, sizeof cursor, CURSOR_FORMAT, place.number, place.epoch,
                       place.base, place.reached, place.index);
        mp_write_key_text(writer, "cursor", cursor);
    }
    mp_write_text(writer, "message");
    if (private && write_sealed(node, writer, mp_writer_bytes(&chunk)) != OK)
        return request_error(request, NO_MEMORY, "try again later",
                             "the daemon is out of memory");
    if (!private)
        mp_write_part(writer, &chunk);
    mp_map_end(writer, map);
    return OK;
}

/* Decrypt a sealed box.  Returns NULL if it is not addressed to this node. */
static uint8_t *unseal(const struct node *node, struct slice message, size_t *out_size)
{
    const struct identity *identity = &node->self->identity;
    struct mp_reader reader;
    struct slice sealed;
    uint8_t *opened;

    mp_reader_init(&reader, message);
    mp_read_array_exact(&reader, 1);
    sealed = mp_read_bin(&reader, MESSAGE_SIZE_MAX);
    if (mp_reader_finish(&reader) != OK || sealed.size <= crypto_box_SEALBYTES ||
        (opened = malloc(sealed.size)) == NULL)
        return NULL;
    *out_size = sealed.size - crypto_box_SEALBYTES;
    if (crypto_box_seal_open(opened, sealed.data, sealed.size, identity->curve_public,
                             identity->curve_secret) == 0)
        return opened;
    free(opened);
    return NULL;
}

static enum status answer(struct mp_writer *writer, const char *origin, unsigned tiers,
                          enum file_outcome outcome)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", origin);
    mp_write_key_text(writer, "outcome", file_outcome_name(outcome));
    mp_write_key_text(writer, "tier", tiers & TIERS_FEDERATION ? "federation" : "hq");
    mp_map_end(writer, map);
    return OK;
}

enum status control_feeds_import(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct slice message = ARGUMENT(request, message)->text;
    struct wire_changes chunk;
    uint8_t *opened = NULL;
    enum status status;
    size_t size = 0;

    if (wire_type_of(message) != WIRE_CHANGES) {
        if ((opened = unseal(node, message, &size)) == NULL)
            return answer(writer, "", TIERS_HQ, node->self->is_hq ? FILE_SEALED : FILE_UNUSED);
        message = slice_of(opened, size);
    }
    if (wire_read_changes(message, &chunk) != OK || chunk.since != 0 ||
        chunk.tiers == TIERS_BOTH) {
        status = request_error(request, INVALID, "ask the sender to export the file again",
                               "the file does not contain a valid list of changes");
    } else {
        const enum file_outcome outcome = file_take(node, &chunk);

        if (opened != NULL && (outcome == FILE_APPLIED || outcome == FILE_KNOWN))
            key_change_note_chapter(node, chunk.origin); /* R4.19 */
        status = answer(writer, chunk.origin, chunk.tiers, outcome);
    }
    free(opened);
    return status;
}
