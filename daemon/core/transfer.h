/* SPDX-License-Identifier: MPL-2.0 */
/* transfer.h - Decide the next step in the transfer of a member from one chapter to another.
 *
 * Each of the two chapters publishes a transfer record and reacts to the other's. transfers/
 * gathers both records into a transfer_view, calls these pure functions and carries out the
 * step.
 *
 *   old chapter                          new chapter
 *   offered                       ->     its operator accepts
 *   asks whether it is online     <-     taken
 *                                 ->     answers
 *   removes the member; released  <-
 *                                 ->     adds the member; arrived
 *   removes its record            <-
 *                                 ->     removes its record
 *
 * The records are the only state, so a step that is lost in a crash is simply repeated. */
#ifndef CHAPTERD_CORE_TRANSFER_H
#define CHAPTERD_CORE_TRANSFER_H

#include "proto/members/transfer.h"

#define TRANSFER_HEARD_MS 5000      /* the longest time from a question to its answer */
#define TRANSFER_HEARD_MAX_MS 40000 /* the same on a link on which answers are always late */
#define TRANSFER_ASK_AGAIN_MS 60000 /* after this long without an answer, ask about another */
#define TRANSFER_RELEASES_MAX 256   /* members released for one answer */
/* how long the old chapter's operator sees a refusal */
#define TRANSFER_REFUSAL_SHOWN_S (14 * 86400)

enum transfer_step {
    STEP_WAIT,
    STEP_END, /* remove this chapter's transfer record */
    /* Steps of the old chapter. */
    STEP_SEAL_ANEW,
    STEP_ASK,
    STEP_RELEASE,
    STEP_NOTE_REFUSAL, /* also restores the member if already released */
    STEP_NOTE_RETURN,  /* the operator has restored a released member */
    /* Steps of the new chapter. */
    STEP_ANSWER,
    STEP_TAKE_IN,
};

/* One transfer as this node sees it. */
struct transfer_view {
    struct transfer old, new; /* the two records; the state is TRANSFER_NONE if one is absent */
    bool is_at_old, is_at_new; /* which chapters have the member, in any status */
    bool has_arrival;          /* the member has arrived, here or by way of a dissolution */
    bool lacks_fields;  /* this node is the new chapter, and a recovery cost it the fields */
    bool key_fits;      /* the member's data is encrypted to the new chapter's current key */
    bool other_current; /* the other chapter's feed is not known to be behind or held */
    bool other_behind;  /* this node knows of changes of that feed that it lacks */
    bool other_revoked; /* the other chapter is revoked, and its whole feed is here */
    uint64_t other_seq; /* the last sequence number held of that feed */
    bool damaged;       /* a row could not be read, so a record that seems absent may exist */
    bool day_is_near;   /* members are being counted for a count date */
    uint64_t now_ms;    /* since 1970 */
    /* Set by transfer_contact_read(), at the old chapter. */
    uint64_t heard_ms; /* when another transfer asked the question that was answered; 0: none */
    bool other_asks;   /* another transfer's question is waiting for its answer */
    unsigned late;     /* answers in a row that came too late */
};

/* What the old chapter knows about whether one new chapter is online.  One question serves many
 * transfers (R24.6).  Losing this state only costs another question. */
struct transfer_contact {
    bool is_asking;
    uint8_t question[ID_SIZE]; /* the transfer that asked last */
    uint64_t asked_ms;
    uint64_t heard_ms; /* when the last question that was answered in time was asked */
    unsigned releases; /* how many more members that answer may release */
    unsigned late;
};

/* Complete the view of an outgoing transfer before its next step is decided. */
void transfer_contact_read(struct transfer_contact *contact, struct transfer_view *view);
/* Record the step that was decided.  Returns true if an answer has just come in time, so that
 * other members can be released too. */
bool transfer_contact_note(struct transfer_contact *contact, const struct transfer_view *view,
                           enum transfer_step step);
/* Return the longest time from a question to its answer, after so many late answers. */
uint64_t transfer_patience_ms(unsigned late);

enum transfer_step transfer_next_at_old(const struct transfer_view *view);
enum transfer_step transfer_next_at_new(const struct transfer_view *view);
/* Check whether the new chapter has ever taken the member in. */
bool transfer_has_arrived(const struct transfer_view *view);
/* Check whether the member is in both chapters, because the old chapter's operator restored the
 * member and the new chapter also added them. */
bool transfer_is_twice(const struct transfer_view *view);
/* Check whether the transfer is waiting for the new chapter's operator to accept or refuse
 * it. */
bool transfer_waits(const struct transfer_view *view);

#endif
