/* SPDX-License-Identifier: MPL-2.0 */
/* former.h - Find this chapter's former members, and the date from which each may be erased.
 *
 * The years count from the end of the membership (gate/ended.h).  former_rule.c and the preview
 * run a survey, in slices, and then ask about each member. */
#ifndef CHAPTERD_ERASURE_FORMER_H
#define CHAPTERD_ERASURE_FORMER_H

#include "daemon/gate/ended.h"
#include "daemon/own/retention.h"

/* Dates are in days since 1970. */
struct former {
    uint8_t id[ID_SIZE];
    uint64_t seq;
    int32_t stated;  /* the later of the expiry date and the join date; INT32_MIN: neither */
    int32_t changed; /* the record's last change is not later than this */
    struct ended ended;
    bool in_transfer;
};

struct former_survey {
    int32_t today;
    uint64_t last;       /* the sequence number up to which the rows are read */
    struct former *list; /* in order of sequence number */
    size_t count;
    size_t capacity;
    size_t dated;     /* the members before this index have their date of change */
    int32_t newest;   /* the latest credible date of a change so far */
    uint64_t reached; /* the last row that was read */
    size_t read;      /* the members before this index have been read, */
    size_t kept;      /* and this many of them remain at the start of the list */
};

enum former_state {
    FORMER_LATER,
    FORMER_DUE,
    FORMER_UNCONFIRMED, /* due by a date that the operator has not confirmed */
    FORMER_IN_TRANSFER, /* due, but kept until the transfer has ended */
    FORMER_STATE_COUNT
};

struct former_verdict {
    enum former_state state;
    int32_t ended; /* the date from which the years count */
    int32_t due;   /* the first day after those years */
};

/* Begin a survey, or begin it again.  `today` must be trusted. */
void former_survey_begin(struct node *node, struct former_survey *survey, int32_t today);
/* Do one slice.  Returns AGAIN if work remains. */
enum status former_survey_step(struct node *node, struct former_survey *survey) MUST_CHECK;
void former_survey_done(struct former_survey *survey);
/* Read a surveyed member again.  Returns NOT_FOUND if the record has changed since. */
enum status former_refresh(struct node *node, struct former *former) MUST_CHECK;
struct former_verdict former_judge(const struct former *former, const struct former_rule *rule,
                                   int32_t today);

#endif
