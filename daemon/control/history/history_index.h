/* SPDX-License-Identifier: MPL-2.0 */
/* history_index.h - Find a member's history entries without a scan each time.
 *
 * A renewal looks for the member's recent edits.  The list of removed members looks for their
 * last versions, and a review for the origin of a value.  Each has an index in memory, which is
 * built when it is first used.  Later uses read only the new entries.  This module also owns
 * the notes of history_skips.h.  The turn must have a transaction. */
#ifndef CHAPTERD_CONTROL_HISTORY_HISTORY_INDEX_H
#define CHAPTERD_CONTROL_HISTORY_HISTORY_INDEX_H

#include "daemon/control/history/history_skips.h"
#include "daemon/own/id_table.h"
#include "daemon/turn/feed_basis.h"

struct node;

#define HISTORY_ENTRIES_PER_TURN 16384 /* that a request reads before it lets others run */

struct history_table {
    struct id_table numbers; /* of history entries, which may have been deleted since */
    uint64_t reached;        /* the last entry that was read */
    uint64_t since_s;        /* older entries are not indexed */
    /* An unfinished pass has read the entries from `pass_before` to `pass_last`. */
    uint64_t pass_before; /* 0: there is no such pass */
    uint64_t pass_last;
};

enum history_reader {
    READER_MEMBER,
    READER_REMOVED,
    READER_TRANSFERS,
    READER_TOMBSTONES,
    READER_COUNT
};

struct history_index {
    struct history_table edits;
    struct history_table writes;
    struct history_table versions;
    uint64_t versions_after; /* entries up to this number are not in `versions` */
    struct history_skips skips[READER_COUNT];
    struct feed_basis basis;
    uint64_t recovered_seq; /* see feed_basis_recovered() */
};

/* Return a reader's notes, for use during this request. */
struct history_skips *history_index_skips(struct node *node, enum history_reader reader);
/* Index a slice of the edits since that time.  Returns AGAIN if more remain, which
 * history_index_edits() would have to read at once. */
enum status history_index_prepare_edits(struct node *node, uint64_t since_s) MUST_CHECK;
/* Visit the member's edits since that time, in no order. */
enum status history_index_edits(struct node *node, const uint8_t id[ID_SIZE], uint64_t since_s,
                                store_history_visit *visit, void *context) MUST_CHECK;
/* Do the same as the two functions above, for all additions and edits. */
enum status history_index_prepare_writes(struct node *node) MUST_CHECK;
enum status history_index_writes(struct node *node, const uint8_t id[ID_SIZE],
                                 store_history_visit *visit, void *context) MUST_CHECK;
void history_index_drop_writes(struct history_index *index);
/* Visit the entries that hold a version of a removed member, in no order.  Those up to `after`,
 * and those that READER_REMOVED skips, may be left out. */
enum status history_index_versions(struct node *node, const uint8_t id[ID_SIZE], uint64_t after,
                                   store_history_visit *visit, void *context) MUST_CHECK;
/* Free that index, which is the largest. */
void history_index_drop_versions(struct history_index *index);
void history_index_done(struct history_index *index);

#endif
