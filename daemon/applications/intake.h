/* SPDX-License-Identifier: MPL-2.0 */
/* intake.h - Fetch this chapter's applicants from headquarters (HQ), and write them (R29.6).
 *
 * The chapter asks whenever its copy of HQ's feed has advanced.  Its position is not stored.
 * After a start it asks from the beginning, and HQ sends only what differs. */
#ifndef CHAPTERD_APPLICATIONS_INTAKE_H
#define CHAPTERD_APPLICATIONS_INTAKE_H

#include "daemon/own/id_table.h"
#include "proto/members/applicants.h"

struct link;
struct node;

struct intake {
    uint64_t epoch, since;         /* HQ's feed has been dealt with up to here */
    bool repeats;                  /* except for labels of homes, which are asked for again */
    uint64_t repeat_since;         /* from here */
    struct applicants_range asked; /* its `request` is 0 unless an answer is due */
    bool asks_after_pass;          /* refresh.h has taken the version from a member */
    int64_t link_ms;               /* when the link of the last request came up */
    int64_t at_ms;                 /* the earliest time for the next request */
    int64_t pause_ms;              /* before the request is repeated */
    int64_t busy_until_ms;         /* the next part of a long list is expected until then */
    struct mp_writer answer;       /* a verified answer that has yet to be written */
    struct id_table unmatched;     /* the keys of HQ's entries that no member had */
};

/* Forget everything, so that the chapter asks from the beginning. */
void intake_done(struct intake *intake);
void intake_on_answer(struct node *node, struct link *link, struct slice message);
/* Write an answer and ask again, if either is due.  The index in hq_links.h must be complete.
 * Return REFUSED if members may not change now. */
enum status intake_turn(struct node *node) MUST_CHECK;
int64_t intake_next_ms(const struct node *node);
bool intake_is_current(const struct node *node);
/* Check whether HQ is about to say what its change `seq` means for this chapter.  That is not
 * so if HQ is offline, or has left a request unanswered. */
bool intake_expects(const struct node *node, uint64_t seq);
/* Check whether HQ has yet to answer a part of the range that the chapter last asked for. */
bool intake_is_in_list(const struct node *node);

#endif
