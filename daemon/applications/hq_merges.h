/* SPDX-License-Identifier: MPL-2.0 */
/* hq_merges.h - Give a member their own link back when HQ undoes a merge (R29.14).
 *
 * A link follows HQ's merge to the kept record, and the chapter may then merge two members.
 * relinks.h notes where the link came from.  intake.c and endings.c revert the undone
 * merges before they act on HQ's feed. */
#ifndef CHAPTERD_APPLICATIONS_HQ_MERGES_H
#define CHAPTERD_APPLICATIONS_HQ_MERGES_H

#include "proto/members/applicants.h"

struct node;

/* Let the links of the records that were merged into `kept` follow now, so that its entry adds
 * no applicant.  That applicant would come back if HQ undid the merge. */
enum status hq_merges_follow(struct node *node, const uint8_t kept[ID_SIZE]) MUST_CHECK;
/* Note whose values a member shows, who has just got the layer of HQ's record `hq_id`. */
enum status hq_merges_note_layer(struct node *node, const uint8_t id[ID_SIZE],
                                 const uint8_t hq_id[ID_SIZE]) MUST_CHECK;
/* Revert the merges that HQ has undone.  Return AGAIN if more remains, and REFUSED if members
 * may not change now. */
enum status hq_merges_revert(struct node *node) MUST_CHECK;

/* HQ's answer, and a function that gives an entry's person a member, if they have applied. */
struct hq_merges_answer {
    const struct applicants_message *message;
    enum status (*add_applicant)(struct node *node, struct applicant entry);
};
/* Finish reverting for the members who have waited for an entry of this answer.  The caller
 * must write the answer in the same turn. */
enum status hq_merges_release(struct node *node,
                              const struct hq_merges_answer *answer) MUST_CHECK;
/* Check whether such a member is this person's, who then needs no new applicant. */
bool hq_merges_will_return(struct node *node, const uint8_t hq_id[ID_SIZE]);

#endif
