/* SPDX-License-Identifier: MPL-2.0 */
/* counting.h - Decide who counts, who votes and which chapter is billed (R23.32).
 *
 * Tallies, rolls, estimates of dues and membership checks all ask here.  The rows are
 * read in one turn, so that the result fits the member counters. */
#ifndef CHAPTERD_DAYS_COUNTING_H
#define CHAPTERD_DAYS_COUNTING_H

#include "proto/members/breakdown.h"

struct node;
struct tally;
struct tally_record;

struct counting {
    uint32_t feed;
    int32_t date;
    struct classes classes;
    /* For home_rule.h: find the homes among the chapters' members as they are on this day,
     * which is `date` except in an estimate. */
    int32_t homes_on;
    bool paid_up;
    /* If not NULL, take the rows that have changed since this tally as they probably were. */
    const struct tally *counted;
};

/* Why somebody should look at a counted member.  The values are stored. */
enum doubt {
    DOUBT_NONE,
    DOUBT_TWICE,      /* another record of the person is counted too */
    DOUBT_SIMILAR,    /* the person waits at a chapter that counts somebody much like them */
    DOUBT_HOMELESS,   /* HQ's record names chapters, but none of them is the home */
    DOUBT_PAST_GRACE, /* the lapse waits for confirmation */
    DOUBT_UNDATED,    /* neither an end date nor "for life" says that the member is paid up */
    DOUBT_COUNT
};

/* An active row. */
struct counted_member {
    const uint8_t *id;
    uint64_t seq;
    const struct slice *values; /* of all tiers */
    enum member_kind kind;
    enum hq_link link;
    bool counts; /* otherwise HQ's record of the person counts and votes instead */
    const struct member_class *member_class; /* NULL if none, or if this node cannot see it */
    bool expired;    /* this node holds an end date, and it is before the count date */
    bool past_grace; /* so is the end of the grace period */
    /* Only home_rule_walk() sets the rest. */
    const char *home;    /* the chapter in whose share the person is, or NULL */
    bool home_has_end;   /* the member at home has an end date, or is one for life */
    const char *also_in; /* a chapter that counts the person too, or NULL */
};

typedef enum status counting_visit(void *context, const struct counted_member *member);

/* Prepare to count by the classes that this node knows, and those that have no vote under the
 * terms. */
enum status counting_init(struct node *node, uint32_t feed, const struct day_terms *terms,
                          struct counting *out) MUST_CHECK;
enum status counting_walk(struct node *node, const struct counting *counting,
                          counting_visit *visit, void *context) MUST_CHECK;
/* Check whether this node keeps its members' end dates out of its feed. */
bool counting_has_private_dates(const struct node *node);
/* Check whether this node sees an end date, or that the membership is for life. */
bool counting_has_end(const struct slice values[TIERS_ALL]);
/* Check whether a row stands for an active member.  At HQ, its record decides for a linked
 * row. */
bool counting_is_member(struct node *node, const struct change *row);
void counting_add(struct breakdown *breakdown, const struct counted_member *member);
/* Add the declared classes to those that have no vote on a date.  Return false if they are more
 * than a breakdown can hold. */
bool counting_add_classes(struct classes *classes, const struct classes *declared);
/* Count a feed by class.  After a failure, `out->known` is false. */
enum status counting_by_class(struct node *node, uint32_t feed, const struct day_terms *terms,
                              struct breakdown *out) MUST_CHECK;
/* Add the number of members past their grace period to a tally that has its breakdown. */
enum status counting_past_grace(struct node *node, uint32_t feed,
                                struct tally_record *record) MUST_CHECK;
/* Count like counting_by_class(), but let a linked member expire with HQ's record too, as in
 * a share. */
enum status counting_estimate(struct node *node, uint32_t feed, const struct day_terms *terms,
                              struct breakdown *out) MUST_CHECK;
/* Check whether a member whose row is newer than a tally came only after its date began. */
bool counting_came_later(const uint8_t id[ID_SIZE], const struct slice values[TIERS_ALL],
                         int32_t date);

#endif
