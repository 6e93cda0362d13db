/* SPDX-License-Identifier: MPL-2.0 */
/* erase.h - Erase a member permanently from all nodes.
 *
 * The control command behind `chapterctl members erase` calls this module.  It removes the
 * member's record at once, and then removes the member from the local edit history in the
 * background, driven by node_turn().  purge.h removes the remaining bytes from the database
 * file. */
#ifndef CHAPTERD_ERASURE_ERASE_H
#define CHAPTERD_ERASURE_ERASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"
#include "daemon/erasure/progress.h"

struct node;
struct store_txn;
struct trail_stop;
struct write_result;

enum status erase_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Start the background job that purges the history, if there is anything to purge. */
void erase_plan(struct node *node);
/* Erase a member.  HQ may also erase a revoked chapter's member.  Erasing a member again
 * repeats the purge.  Sets `out_result->status` to OK, or to NOT_FOUND or REFUSED with an error
 * text. */
enum status erase_member(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result) MUST_CHECK;
/* Note for the report that the erasure of `id` leaves this linked record in place. */
enum status erase_note_link(struct node *node, const uint8_t id[ID_SIZE],
                            const struct trail_stop *other) MUST_CHECK;
/* Get the id that was noted for `other->chapter`.  Return false if there is none. */
bool erase_get_link(struct node *node, const uint8_t id[ID_SIZE], struct trail_stop *other);
/* Delete all erased members from the history, the review queue and the rolls, and compact the
 * store.  The turn must have a write transaction. */
enum status erase_purge_again(struct node *node) MUST_CHECK;
/* Call this just before an office is removed, so that the holder's name also leaves the
 * history, and so that the holder's erasure waits for the removal. */
enum status erase_prepare_office(struct node *node, const uint8_t id[ID_SIZE]) MUST_CHECK;

/* What an erasure record tells the chapter that received the member (R24.11). */
struct erasure_state {
    uint64_t purge; /* the nodes have yet to confirm their purges up to here; 0: they have */
    bool office;    /* the chapter has an office under the person's name */
    bool nameless;  /* the chapter has offices, and no name to compare with their holders */
    bool earlier;   /* the member came from a chapter that no arrival names */
    bool by_rule;   /* a retention rule erased the member, who did not ask for it */
    bool is_last;   /* the chapter had not passed the member on, so the record has a proof */
};

struct erasure_state erase_read_state(struct slice value);
/* Write an erasure record.  Returns TOO_LARGE, without failing the turn, if the feed is
 * full. */
enum status erase_put_state(struct node *node, const uint8_t record[ID_SIZE],
                            const struct erasure_state *state) MUST_CHECK;

#endif
