/* SPDX-License-Identifier: MPL-2.0 */
/* maps.h - Remember which spreadsheet column holds which member field.
 *
 * The importer saves the user's choices through a control command, keyed by the kind of file.
 * The next import of a file with such columns then needs no choices. */
#ifndef CHAPTERD_MEMBERS_MAPS_H
#define CHAPTERD_MEMBERS_MAPS_H

#include "proto/base/mp.h"

struct node;
struct store_txn;

#define MAP_SIZE_MAX (64 * 1024)
#define MAP_KIND_SIZE_MAX 64 /* a kind of file is named by a fingerprint of its header */
#define MAPS_MAX 100         /* beyond this, the least recently used mapping is deleted */

/* Get a mapping.  The slice points into the store.  Returns NOT_FOUND if there is none. */
enum status maps_get(struct store_txn *txn, struct slice kind,
                     struct slice *out_map) MUST_CHECK;
struct maps_entry {
    char kind[MAP_KIND_SIZE_MAX + 1];
    uint64_t time_s;
    bool is_open; /* see LIST_OPEN_NOTE */
};
/* List the mappings, with the newest first. */
enum status maps_list(struct store_txn *txn, struct maps_entry out_entries[MAPS_MAX],
                      size_t *out_count) MUST_CHECK;
/* Check whether the source or another list was imported despite an open question. */
bool maps_have_question(struct node *node);
/* Note that an import of a file has begun in this turn.  It may leave a question open. */
enum status maps_note_import(struct node *node, uint64_t number) MUST_CHECK;
/* After an undo, close the questions if all imports that left them open are now undone. */
enum status maps_follow_undo(struct node *node) MUST_CHECK;
/* Store a mapping, which may be any MessagePack value.  nil deletes the mapping. */
enum status maps_put(struct node *node, struct slice kind, struct slice map) MUST_CHECK;

#endif
