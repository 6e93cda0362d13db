/* SPDX-License-Identifier: MPL-2.0 */
/* numbers.h - Give each member number (external_id) to at most one present member.
 *
 * An undo or a review also must not add a second member with the same name and e-mail address.
 *
 * This is the gate's rule "one record" (gate.h).  The index is in memory and is built at its
 * first use, so a chapter without numbers does not pay for it.  Entries are only added, and
 * each is compared with the store when it is found. */
#ifndef CHAPTERD_OWN_NUMBERS_H
#define CHAPTERD_OWN_NUMBERS_H

#include "daemon/own/id_table.h"
#include "daemon/own/write.h"

struct numbers {
    struct id_table table; /* hash of a number -> a member who has or had it */
    uint64_t outdated;     /* an estimate of the stale entries */
    bool with_people;      /* it also has a hash of each name with its e-mail address */
    /* The index is built again if one of these changes. */
    uint32_t generation; /* 0: there is no index */
    uint64_t epoch, commits_failed;
};

/* Free the index. */
void numbers_done(struct numbers *numbers);
/* Find a present member with this number other than `except`, which may be NULL.  Return
 * NOT_FOUND if there is none. */
enum status numbers_find(struct node *node, struct slice number, const uint8_t *except,
                         uint8_t out_id[ID_SIZE]) MUST_CHECK;
/* Apply the rule to the merged fields in the scratch area.  A refusal is left in the result. */
enum status numbers_check(struct node *node, const struct write_op *op,
                          struct write_result *result) MUST_CHECK;
/* Update the index after the change has been stored. */
enum status numbers_note(struct node *node, const struct write_op *op,
                         const uint8_t id[ID_SIZE]) MUST_CHECK;

/* Decide whether a record describes the member who has its number, or someone else. */
enum numbers_claim { CLAIM_HOLDER, CLAIM_DOUBTFUL, CLAIM_NEWCOMER };
enum status numbers_judge(struct node *node, const uint8_t holder[ID_SIZE], struct slice fields,
                          enum numbers_claim *out_claim) MUST_CHECK;

#endif
