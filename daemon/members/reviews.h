/* SPDX-License-Identifier: MPL-2.0 */
/* reviews.h - Hold imported rows until the user says whether each is an existing member or a
 * new one.
 *
 * The importer saves a row here when it cannot tell.  The control commands behind `chapterctl
 * import review` list the rows and apply the answers.  The same queue has the cells of known
 * members that wait (gate/waiting_cells.h). */
#ifndef CHAPTERD_MEMBERS_REVIEWS_H
#define CHAPTERD_MEMBERS_REVIEWS_H

#include "daemon/members/imports.h"
#include "daemon/members/review_answer.h"
#include "daemon/records/review_queue.h"

/* Add a row.  Identical rows are listed only once, and a skipped row is not added again. */
enum status reviews_add(struct node *node, const struct review *review) MUST_CHECK;
/* Do the same for an applicant, under their id as a member. */
enum status reviews_add_as(struct node *node, const struct review *review,
                           const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Check whether the row is such an applicant, and get the id of their record at HQ. */
bool reviews_is_applicant(const struct review *review, uint8_t out_hq_id[ID_SIZE]);
/* Delete one row, if it exists.  `out_found` may be NULL. */
enum status reviews_forget(struct node *node, const uint8_t id[ID_SIZE],
                           bool *out_found) MUST_CHECK;
/* Read the first row whose id is above `after`, or the first of all if `after` is NULL.  The
 * slices point into the store.  Returns NOT_FOUND after the last row. */
enum status reviews_next(struct store_txn *txn, const uint8_t *after,
                         struct review *out) MUST_CHECK;
/* Return the code under which rows about a doubtful person are listed together. */
const char *reviews_group(const struct review *review);
/* Apply an answer, as part of the row's import or else of a new one.  The result has the
 * member's id, unless the row is skipped or rejected. */
enum status reviews_answer(struct node *node, const uint8_t id[ID_SIZE],
                           struct review_answer *answer,
                           struct write_result *out_result) MUST_CHECK;
/* Remove a row from review because the user has fixed the problem and it has become a
 * member. */
enum status reviews_settle(struct node *node, struct slice fields) MUST_CHECK;
/* Read the row with these fields, even if it was skipped, or return NOT_FOUND. */
enum status reviews_find(struct store_txn *txn, struct slice fields,
                         struct review *out) MUST_CHECK;
/* Return true only if it is certain that no row waits. */
bool reviews_none(struct node *node);
/* Delete the rows about erased people among the next `max`, and advance `after`, which is zeros
 * at first.  Returns AGAIN if more follow. */
enum status reviews_forget_erased(struct node *node, size_t max,
                                  uint8_t after[ID_SIZE]) MUST_CHECK;
/* Delete the rows of an import that was undone. */
enum status reviews_forget_import(struct node *node, uint64_t number) MUST_CHECK;
/* Delete the rows that are older than HISTORY_DAYS.  A member's cells do not expire. */
enum status reviews_forget_old(struct node *node) MUST_CHECK;

#endif
