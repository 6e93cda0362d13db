/* SPDX-License-Identifier: MPL-2.0 */
/* transfer.h - the next step of a move, by what the two feeds say of it.  Pure.
 *
 *   old chapter                          new chapter
 *   offered                       ->     its operator accepts
 *   asks: are you there now?      <-     taken
 *                                 ->     answers
 *   removes the member; released  <-
 *                                 ->     adds the member; arrived
 *   removes its record            <-
 *                                 ->     removes its record
 *
 * Nothing is remembered but the records, so a step that a crash took is simply taken again. */
#ifndef CHAPTERD_CORE_TRANSFER_H
#define CHAPTERD_CORE_TRANSFER_H

#include "proto/transfer.h"

#define TRANSFER_HEARD_MS 5000                /* from the question to its answer */
#define TRANSFER_REFUSAL_SHOWN_S (14 * 86400) /* to the old chapter's operator */

enum transfer_step {
    STEP_WAIT,
    STEP_END, /* the own record goes */
    /* the old chapter's */
    STEP_SEAL_ANEW,
    STEP_ASK,
    STEP_RELEASE,
    STEP_NOTE_REFUSAL, /* and take the member back, if they were let go */
    STEP_NOTE_RETURN,  /* the operator has put back a member who was let go */
    /* the new chapter's */
    STEP_ANSWER,
    STEP_TAKE_IN,
};

/* What a node sees of one move. */
struct transfer_view {
    struct transfer old, new;  /* the two records; state TRANSFER_NONE: there is none */
    bool is_at_old, is_at_new; /* the member, in any status */
    bool key_fits;             /* the box is for the new chapter's key of today */
    bool other_current;        /* the other chapter's feed */
    bool other_revoked;        /* and all of its feed is here */
    uint64_t other_seq;        /* up to which that feed is here */
    bool damaged;              /* a row could not be read: what seems absent may be there */
    bool day_is_near;          /* members are being counted */
    uint64_t now_ms;           /* since 1970 */
};

enum transfer_step transfer_next_at_old(const struct transfer_view *view);
enum transfer_step transfer_next_at_new(const struct transfer_view *view);
/* Taken back by hand at the one chapter, and taken in at the other. */
bool transfer_is_twice(const struct transfer_view *view);
/* The new chapter's operator has not answered. */
bool transfer_waits(const struct transfer_view *view);

#endif
