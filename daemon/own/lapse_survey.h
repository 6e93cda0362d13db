/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_survey.h - Keep this chapter's active members counted by the rule for lapses.
 *
 * members/lapse.c starts a survey once a day, and takes the figures for `status` from it. The
 * survey reads the members once. write.c reports each edit, so no edit causes another scan. */
#ifndef CHAPTERD_OWN_LAPSE_SURVEY_H
#define CHAPTERD_OWN_LAPSE_SURVEY_H

#include "daemon/io/store.h"
#include "daemon/own/lapse_rule.h"

struct node;

struct lapse_survey {
    enum { SURVEY_OFF, SURVEY_READING, SURVEY_COMPLETE } phase;
    struct lapse_rule today;
    struct lapse_rule ahead; /* for a near count date; otherwise its date is 0 */
    bool changed;            /* the rules must be closed again */
    uint64_t reached;        /* the rows after this one, up to `last`, are not yet counted */
    uint64_t last;
    /* The state of this node's feed that the rules reflect. */
    uint64_t seq;
    uint32_t generation;
    uint64_t commits_failed;
};

/* Read the dates of an active member's stored row.  Returns false for any other record. */
bool lapse_survey_dates(struct store_txn *txn, const struct change *row,
                        struct lapse_member *out);
void lapse_survey_begin(struct node *node, int32_t today, int32_t ahead, int32_t grace_days);
/* Read some members, and close the rules after the last.  Returns AGAIN until then. */
enum status lapse_survey_update(struct node *node) MUST_CHECK;
/* Count a stored change, whose previous version is in the batch's scratch area.  `row` is NULL
 * if only local fields have changed. */
void lapse_survey_note(struct node *node, const struct change *row);
/* Check whether the feed has changed in a way that the survey has not counted. */
bool lapse_survey_is_outdated(const struct node *node);
/* Stop counting edits, and free the rules.  Their dates stay. */
void lapse_survey_stop(struct lapse_survey *survey);

#endif
