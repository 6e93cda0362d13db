/* SPDX-License-Identifier: MPL-2.0 */
/* rolls.h - Record which of this chapter's members may vote in an election, and prove it.
 *
 * The list of voters (the roll) never leaves this node.  Only the root of its hash tree is
 * published (R23.19).  draft.c creates the roll when it counts for an election, and the control
 * commands behind `chapterctl roll` read it and produce each voter's proof. */
#ifndef CHAPTERD_DAYS_ROLLS_H
#define CHAPTERD_DAYS_ROLLS_H

#include "daemon/io/store.h"
#include "daemon/own/id_table.h"
#include "proto/members/roll.h"

struct node;
struct store_txn;

#define ROLL_MARK_SIZE 7
#define ROLL_BLOCK 256 /* places stored together; a power of two, so they form a subtree */

/* One member on the roll, in the stored layout. */
struct roll_place {
    /* Read this with roll_place_kind().  Until the tally is signed, the upper bits describe the
     * member's class and expiry, and after that whether the vote is withheld.  If it is
     * KIND_NONE, `token` is the leaf, and `id` is zeros for an erased member and all ones for a
     * member without a vote. */
    uint8_t kind;
    uint8_t id[ID_SIZE];
    uint8_t token[ROLL_TOKEN_SIZE];
};

struct roll_block {
    uint8_t root[HASH_SIZE];
    struct roll_place places[ROLL_BLOCK];
    size_t count;
};

struct rolls {
    struct id_table whole; /* the roots of the rolls that passed, each as key and id */
};

void rolls_done(struct rolls *rolls);
/* Create a random token for each active member just counted, and put the roll's root in the
 * tally.  Returns MISMATCH, and stores nothing, if the members no longer fit its breakdown. */
enum status rolls_freeze(struct node *node, struct tally_record *record) MUST_CHECK;
/* Drop the tokens of the members who may not vote.  The root stays the same.  The turn
 * must already be writing. */
enum status rolls_leave_voters(struct node *node, const struct tally_record *record,
                               const struct day_terms *terms) MUST_CHECK;
/* HQ: Withhold the vote from exactly these members of its signed roll.  They keep their tokens,
 * because a chapter's tally may yet show that they had paid.  The turn must already be
 * writing. */
enum status rolls_withhold(struct node *node, int32_t date,
                           const struct id_table *ids) MUST_CHECK;
/* Hash a voter's id.  The bytes after the first ROLL_MARK_SIZE are zeros. */
void roll_mark(const uint8_t id[ID_SIZE], uint8_t out[ID_SIZE]);
/* Encode the tally's value in tier hq, which marks the voters, or in a large chapter those who
 * have changed since the count (R23.37).  Returns SLICE_NONE if there is nothing to say, or too
 * much. */
struct slice rolls_mark_voters(struct node *node, const struct tally_record *record,
                               uint8_t out[RECORD_SIZE_MAX]);
enum member_kind roll_place_kind(const struct roll_place *place);
bool roll_place_lacks_vote(const struct roll_place *place);
/* Read one block.  Returns NOT_FOUND after the last one, and STORE_DAMAGED if its checksum is
 * wrong. */
enum status rolls_get_block(struct node *node, int32_t date, size_t index,
                            struct roll_block *out) MUST_CHECK;
/* Get the date of the first stored roll after `after`.  Returns NOT_FOUND if there is none. */
enum status rolls_next_date(struct store_txn *txn, int32_t after, int32_t *out_date) MUST_CHECK;
/* Check every place against the signed root, and the number of voters against the signed
 * figures.  Returns MISMATCH if this node lacks that roll, and STORE_DAMAGED if it is
 * damaged. */
enum status rolls_check(struct node *node, const struct tally_record *record,
                        const struct day_terms *terms) MUST_CHECK;
/* Do the same, unless the roll passed its last check and no roll has been deleted since. */
enum status rolls_has(struct node *node, const struct tally_record *record,
                      const struct day_terms *terms) MUST_CHECK;
/* Check the roll, and build a member's proof.  Returns NOT_FOUND if they are not on the
 * roll. */
enum status rolls_prove(struct node *node, const struct tally_record *record,
                        const struct day_terms *terms, const uint8_t id[ID_SIZE],
                        struct roll_line *out) MUST_CHECK;

/* Blank erased members in a few blocks, and advance `after`, which is "" at first.  Returns
 * AGAIN if more may follow.  The turn must already be writing. */
enum status rolls_forget_erased(struct node *node, char after[META_NAME_SIZE]) MUST_CHECK;
/* Delete one roll, or the expired rolls.  The turn must already be writing. */
enum status rolls_forget(struct node *node, int32_t date) MUST_CHECK;
enum status rolls_forget_old(struct node *node, int32_t today) MUST_CHECK;

#endif
