/* SPDX-License-Identifier: MPL-2.0 */
/* midnight.h - which days have begun here, by HQ's word or by the own clock, and so must be
 * counted before an own member changes (R23.5 to R23.9). */
#ifndef CHAPTERD_RECORDS_MIDNIGHT_H
#define CHAPTERD_RECORDS_MIDNIGHT_H

#include "daemon/io/store.h"

struct beat;
struct node;

#define MIDNIGHT_RETRY_MS 250 /* of what waits for a count */

struct midnight {
    bool known;    /* last is; not before HQ's feed was held */
    int32_t last;  /* no tally is owed up to this date */
    int32_t since; /* the date at which this node first knew days; 0: its clock was unset */
    bool wanted;   /* a change waits for a count */
    bool counting;
    /* By clock_boot_ms, which goes on while a laptop sleeps: */
    int64_t drained_ms; /* no message waited then */
    struct {
        int64_t at_ms; /* not later than it came; 0: never */
        uint64_t epoch, seq;
        bool vouches; /* as the hello before it said */
    } beat;           /* HQ's newest that HQ itself handed over */
    /* Of HQ: */
    int64_t apart_ms;  /* wall clock less boot clock, at the start */
    int32_t confirmed; /* its operator said that this date has begun */
    bool no_room;      /* for its tally, within the limits of its feed */
};

enum status midnight_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* A turn has taken all messages that there are. */
void midnight_note_drained(struct node *node);
/* Keeps last and since up to date. */
enum status midnight_turn(struct node *node) MUST_CHECK;
/* No tally is owed up to that date any more. */
enum status midnight_pass(struct node *node, int32_t date) MUST_CHECK;
void midnight_note_beat(struct node *node, const struct beat *beat);
/* While a count is under way nothing changes, whatever is heard meanwhile. */
void midnight_set_counting(struct node *node, bool counting);

/* The date by the own clock; 0 if that is certainly wrong. */
int32_t midnight_today(void);
/* The first day that counts and is not opened; 0: not known. */
int32_t midnight_coming(struct node *node);
/* Has HQ just shown that this day has not begun, though the own clock says that it has? */
bool midnight_is_denied(struct node *node, int32_t date);
/* The first day that has begun and is not counted; 0: none. */
int32_t midnight_uncounted(struct node *node);
/* Must a change of an own member wait?  Then the count begins: ask again in a later turn. */
bool midnight_holds(struct node *node);
/* The date before which members may lapse: today, but not beyond a day that HQ still awaits. */
int32_t midnight_lapse_date(struct node *node, int32_t today);
/* midnight_holds, for lapses up to that date. */
bool midnight_holds_lapses(struct node *node, int32_t date);
/* The name under which a day's own figures wait to be signed; returns out. */
const char *midnight_draft_name(int32_t date, char out[META_NAME_SIZE]);

/* HQ: why it does not trust its clock, for people; NULL: it does. */
const char *midnight_doubt(struct node *node);
/* HQ: does a beat of it say that no day is due? */
bool midnight_vouches(struct node *node);
/* HQ: has a day begun that it may open now? */
bool midnight_is_due(struct node *node);
/* HQ: its operator says that the date has begun. */
void midnight_confirm(struct node *node, int32_t date);
void midnight_note_room(struct node *node, bool has_room);

#endif
