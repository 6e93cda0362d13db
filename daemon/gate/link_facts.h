/* SPDX-License-Identifier: MPL-2.0 */
/* link_facts.h - Look up the facts that link_rule.h needs besides a linked member's row.
 *
 * A chapter finds them in its copy of the feed of headquarters (HQ).  HQ has the record itself,
 * and applies the same rule to its copy of the chapter's row. */
#ifndef CHAPTERD_DAEMON_LINK_FACTS_H
#define CHAPTERD_DAEMON_LINK_FACTS_H

#include "daemon/own/year.h"
#include "proto/members/application.h"

struct node;

/* What this node's copy of HQ's feed says about a person. */
struct linked_person {
    uint8_t id[ID_SIZE]; /* of the record, or of the one into which HQ has merged it */
    bool erased;
    bool by_rule;              /* HQ's retention rule has erased the person */
    enum member_status status; /* NONE: there is no record */
    bool removed;              /* the record's tombstone is there */
    struct slice published;    /* the record's value in tier federation */
};

struct linked_person link_facts_person(struct node *node, const uint8_t hq_id[ID_SIZE]);
/* Return the terms for a member of this chapter, who has these stored values. */
struct link_terms link_facts_terms(struct node *node, const struct linked_person *person,
                                   const struct slice values[TIERS_ALL]);
/* Return the part of the terms that is the same for all of this chapter's members. */
struct link_terms link_facts_own_terms(struct node *node);
/* Check whether this chapter's member follows a record at HQ that had stopped being active when
 * the date began. */
bool link_facts_ended_by(struct node *node, const struct change *member, int32_t date);

/* Return the chapter that takes the applications to `code` now, or "". */
const char *link_facts_receiver(const struct node *node, const char *code);
/* HQ: Read "applies_to" in tier hq of a record, with each dissolved chapter replaced by its
 * receiver and without revoked chapters.  Return false if the record lacks the field. */
bool link_facts_named(const struct node *node, struct slice value, struct applies_to *out);
/* HQ: Get the time of the record's last application to a chapter, or to one that was dissolved
 * into it.  Return false if none is recorded. */
bool link_facts_applied(const struct node *node, struct slice value, const char *code,
                        uint64_t *out_time_s);
/* HQ: Check whether a member has seen a later version than a restored HQ's record.  The member
 * then knows better whether the chapter is named, so the chapter can be the home in any
 * case. */
bool link_facts_is_ahead(const struct change *record, const struct change *member);
/* HQ: Return the status that the linked member of a named chapter has on a date, by the present
 * record.  `year` is the chapter's.  A member who counts at the chapter instead gives NONE.
 * One who is on the way in a merger is judged as they will arrive, by the receiver's `year`. */
enum member_status link_facts_status(const struct change *record, const struct change *member,
                                     struct year year, int32_t date, bool is_on_the_way);

/* If a chapter with this fee begins to charge a member, let the member keep the end date that
 * the row `before` showed.  The chapter has none, or only an outdated one.  A member who
 * `arrives` in a merger also stays active. */
void link_facts_take_over_term(struct layers *layers, const struct slice before[TIERS_ALL],
                               enum fee fee, bool arrives);

#endif
