/* SPDX-License-Identifier: MPL-2.0 */
/* reviews.h - rows of imports that wait for an answer: is it that member, or somebody new? */
#ifndef CHAPTERD_MEMBERS_REVIEWS_H
#define CHAPTERD_MEMBERS_REVIEWS_H

#include "daemon/members/imports.h"

#define REVIEW_REASON_SIZE 256

struct review {
    uint8_t id[ID_SIZE]; /* made of the fields; a new member gets it, too */
    uint64_t time_s;
    uint64_t import; /* that the row came with; 0: it brought nothing else */
    bool has_member;
    uint8_t member[ID_SIZE]; /* who it may be */
    struct slice reason;
    struct slice fields; /* MessagePack map of the row */
};

/* The same row is asked about once, and not again after it was skipped. */
enum status reviews_add(struct node *node, const struct review *review) MUST_CHECK;
/* The first whose id is above `after` (NULL: of all).  The slices are the store's.
 * NOT_FOUND */
enum status reviews_next(struct store_txn *txn, const uint8_t *after,
                         struct review *out) MUST_CHECK;
enum review_answer { REVIEW_SAME, REVIEW_NEW, REVIEW_SKIP };
/* Does what the answer means, as a change of the import that the row came with, or of one of
 * its own.  The result's id is the member's.  out_import: the import, 0 if nothing changed. */
enum status reviews_answer(struct node *node, const uint8_t id[ID_SIZE], enum review_answer how,
                           const char *who, struct write_result *out_result,
                           uint64_t *out_import) MUST_CHECK;
/* A row that became a member after all, because somebody has mended it, waits no longer. */
enum status reviews_settle(struct node *node, struct slice fields) MUST_CHECK;
/* Those that tell of somebody who was erased. */
enum status reviews_forget_erased(struct node *node) MUST_CHECK;
/* Those of an import that was taken back. */
enum status reviews_forget_import(struct node *node, uint64_t number) MUST_CHECK;
/* Those older than HISTORY_DAYS. */
enum status reviews_forget_old(struct node *node) MUST_CHECK;

#endif
