/* SPDX-License-Identifier: MPL-2.0 */
/* custody.h - Let headquarters (HQ) rewrite the feed of a revoked chapter.
 *
 * A revoked chapter signs nothing that others accept, so it cannot remove a person.  HQ takes
 * its place as the feed's only writer (R25.1 to R25.4).  Other nodes fetch the new state as a
 * snapshot and purge the old one.  dissolution/ decides when to rewrite and what stays. */
#ifndef CHAPTERD_HQ_CUSTODY_H
#define CHAPTERD_HQ_CUSTODY_H

#include "proto/record.h"

struct node;

enum custody_action {
    CUSTODY_KEEP,
    CUSTODY_DROP,
    CUSTODY_ADD_ERASURE /* keep this arrival, and add its member's erasure record */
};

/* Decide about one record of the chapter's feed. */
typedef enum status custody_rule(struct node *node, const struct roster_entry *chapter,
                                 const struct change *record, enum custody_action *out_action);

/* Find a value in tier hq for a member of whom HQ holds none, or return NOT_FOUND. */
typedef enum status custody_source(struct node *node, const struct roster_entry *chapter,
                                   const uint8_t member[ID_SIZE], struct slice *out_value);

/* Check whether the feed is in custody, but HQ must open a new epoch to go on signing it. */
bool custody_is_interrupted(const struct node *node, const struct roster_entry *chapter);
/* Return MISMATCH unless the rows of both tiers match their heads.  The turn must have a
 * transaction. */
enum status custody_verify(struct node *node, uint32_t feed) MUST_CHECK;
/* Replace the feed with the records that the rule keeps, in this turn.  HQ must be ready to
 * sign.  Returns MISMATCH, without changing anything, if HQ's copy of the feed is damaged.  Any
 * other error fails the turn. */
enum status custody_rewrite(struct node *node, const char *code, custody_rule *rule,
                            custody_source *source) MUST_CHECK;

#endif
