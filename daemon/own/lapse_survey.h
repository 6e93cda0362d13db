/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_survey.h - Keep this chapter's active members counted by their end dates.
 *
 * members/lapse.c starts a survey once a day, and takes the figures for `status` from it. The
 * survey reads the members once. write.c reports each edit, so no edit causes another scan.
 * The figures for any date follow from the counts. */
#ifndef CHAPTERD_OWN_LAPSE_SURVEY_H
#define CHAPTERD_OWN_LAPSE_SURVEY_H

#include "daemon/io/store.h"
#include "daemon/own/lapse_rule.h"
#include "daemon/turn/feed_basis.h"

struct node;

struct lapse_group {
    int32_t expires; /* or LAPSE_NEVER */
    int64_t count;   /* negative for members who were taken out of an earlier group */
};

struct lapse_survey {
    enum { SURVEY_OFF, SURVEY_READING, SURVEY_COMPLETE } phase;
    struct lapse_rule rule;     /* of the day on which the survey began */
    struct lapse_group *groups; /* several may have the same date */
    size_t group_count, capacity;
    uint64_t unlikely_joins; /* members whose join date is probably mistyped (join_dates.h) */
    bool changed;            /* the figures for `status` must be computed again */
    uint64_t reached;        /* the rows after this one, up to `last`, are not yet counted */
    uint64_t last;
    /* The state of this node's feed that the counts reflect. */
    uint64_t seq;
    struct feed_basis basis;
};

struct lapse_figures {
    uint64_t active;
    uint64_t of[LAPSE_VERDICTS];
};

/* What the active members' end dates have in common. */
struct lapse_habit {
    bool has_ends; /* at least half of the members have an end date */
    int32_t ends;  /* the day of the year on which most memberships end; 0 if there is none */
};

/* Read the end date of an active member's stored row, which may be LAPSE_NEVER.  Returns false
 * for any other record. */
bool lapse_survey_expiry(struct store_txn *txn, const struct change *row, int32_t *out_expires);
void lapse_survey_begin(struct node *node, int32_t today);
/* Read some members.  Returns AGAIN until the survey is complete. */
enum status lapse_survey_update(struct node *node) MUST_CHECK;
/* Count the active members by the rule's verdict on that date. */
struct lapse_figures lapse_survey_figures(const struct lapse_survey *survey, int32_t date);
struct lapse_habit lapse_survey_habit(const struct lapse_survey *survey);
/* Count a stored change, whose previous version is in the batch's scratch area.  `row` is NULL
 * if only local fields have changed. */
void lapse_survey_note(struct node *node, const struct change *row);
/* Check whether the feed has changed in a way that the survey has not counted. */
bool lapse_survey_is_outdated(const struct node *node);
/* Stop counting edits, and free the counts. */
void lapse_survey_stop(struct lapse_survey *survey);

#endif
