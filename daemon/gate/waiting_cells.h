/* SPDX-License-Identifier: MPL-2.0 */
/* waiting_cells.h - Keep the cells of a member that wait for a person's answer.
 *
 * There is at most one review for each list and member.  The gate calls this module after each
 * change, so a cell goes with its member, and as soon as the member has its value.
 * members/list_rows.h queues the cells, and members/cell_answers.h answers them. */
#ifndef CHAPTERD_GATE_WAITING_CELLS_H
#define CHAPTERD_GATE_WAITING_CELLS_H

#include "daemon/own/write.h"
#include "daemon/records/review_queue.h"
#include "proto/members/three_way.h"

struct waiting_cell {
    struct slice field;
    struct slice listed; /* empty if the cell was emptied */
    enum wait_reason reason;
    uint32_t had;    /* the hash of the stored value when the cell began to wait */
    uint64_t import; /* that has queued the cell, or 0 */
};

/* A decoded review.  Its slices stay valid when the turn writes. */
struct waiting {
    struct review review;
    enum member_status accepted; /* a status of the row that was accepted by itself */
    size_t count;
    struct waiting_cell cells[THREE_WAY_FIELDS_MAX]; /* sorted by field */
    struct mp_writer copy;
};

/* Compute the id of a list's review.  All ids of one member have the same prefix. */
void waiting_id(const uint8_t member[ID_SIZE], uint32_t list, uint8_t out_id[ID_SIZE]);
uint32_t waiting_list(const struct review *review);
/* `out` must be zeroed or in use, and needs waiting_done(). */
enum status waiting_read(const struct review *review, struct waiting *out) MUST_CHECK;
void waiting_done(struct waiting *waiting);
/* Write the map of the listed values. */
void waiting_write_fields(const struct waiting *waiting, struct mp_writer *writer);
/* Store the review, or delete it if it has no cells. */
enum status waiting_store(struct store_txn *txn, const struct waiting *waiting) MUST_CHECK;
/* Store the review, or add its cells to a stored one.  No stored cell is replaced. */
enum status waiting_join(struct store_txn *txn, const struct waiting *added) MUST_CHECK;
/* Return NULL if no cell of that field waits. */
struct waiting_cell *waiting_find(struct waiting *waiting, struct slice field);
/* Insert a cell, unless its field has one. */
void waiting_add(struct waiting *waiting, const struct waiting_cell *cell);
void waiting_drop(struct waiting *waiting, size_t at);
/* Return the most serious reason of the cells. */
enum wait_reason waiting_reason(const struct waiting *waiting);
/* Decode a value that is text or nil. */
struct slice waiting_text(struct slice raw);
/* Hash a stored value, for `had`. */
uint32_t waiting_hash(struct slice stored);

/* Make a cell the base of its list, so that it is not asked about again.  `import` has applied
 * the cell, or is 0. */
void waiting_settle(struct base *base, uint32_t list, const struct waiting_cell *cell,
                    struct slice stored, uint64_t import);
/* Withdraw the cells whose value the member has. */
enum status waiting_withdraw(struct node *node, const uint8_t member[ID_SIZE]) MUST_CHECK;
/* Do that after a change, or delete all cells after a removal. */
enum status waiting_follow(struct node *node, const struct write_op *op,
                           const uint8_t member[ID_SIZE]) MUST_CHECK;
/* Give `keep` the cells of a record that is about to be merged into it. */
enum status waiting_move(struct store_txn *txn, const uint8_t keep[ID_SIZE],
                         const uint8_t other[ID_SIZE]) MUST_CHECK;

#endif
