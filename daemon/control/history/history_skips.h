/* SPDX-License-Identifier: MPL-2.0 */
/* history_skips.h - Remember which history entries a kind of request need not read again.
 *
 * The history is in order of time, so the first request after a start reads all of it.  On the
 * way, the request notes the entries that are of no use to it, and later requests jump over
 * them.  The notes are in memory and only save work: a reader must expect any entry. */
#ifndef CHAPTERD_CONTROL_HISTORY_HISTORY_SKIPS_H
#define CHAPTERD_CONTROL_HISTORY_HISTORY_SKIPS_H

#include "daemon/io/store.h"

struct history_skips {
    /* One bit for each entry, or with `by_member`, a short hash of its id.  0: no note. */
    uint16_t *cells;
    bool by_member;
    uint64_t first, count; /* the entries that the cells cover */
};

void history_skips_done(struct history_skips *skips);
/* Make room for the new entries.  If that fails, they are never skipped. */
void history_skips_cover(struct history_skips *skips, struct store_txn *txn);
/* Returns false if there is no room for the note. */
bool history_skips_add(struct history_skips *skips, uint64_t number);
/* Note that only the readers of this member's history need the entry. */
void history_skips_add_member(struct history_skips *skips, uint64_t number,
                              const uint8_t id[ID_SIZE]);
/* Return the last of the skipped entries that directly follow `number`, or else `number`. */
uint64_t history_skips_forward(const struct history_skips *skips, uint64_t number);
/* Do the same as store_scan_history(), but skip.  In the place of a deleted entry, the next
 * older one is visited even if it has a note.  `id` is NULL unless the notes are by member. */
enum status history_skips_scan(const struct history_skips *skips, struct store_txn *txn,
                               const uint8_t *id, uint64_t before, store_history_visit *visit,
                               void *context) MUST_CHECK;

#endif
