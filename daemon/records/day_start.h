/* SPDX-License-Identifier: MPL-2.0 */
/* day_start.h - which days have begun here, by HQ's word or by the own clock, and so must be
 * counted before an own member changes (R23.5 to R23.9). */
#ifndef CHAPTERD_RECORDS_DAY_START_H
#define CHAPTERD_RECORDS_DAY_START_H

#include "daemon/io/store.h"

struct beat;
struct node;

#define DAY_START_RETRY_MS 250 /* of what waits for a count */

struct day_start {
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

enum status day_start_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* A turn has taken all messages that there are. */
void day_start_note_drained(struct node *node);
/* Keeps last and since up to date. */
enum status day_start_turn(struct node *node) MUST_CHECK;
/* No tally is owed up to that date any more. */
enum status day_start_pass(struct node *node, int32_t date) MUST_CHECK;
void day_start_note_beat(struct node *node, const struct beat *beat);
/* While a count is under way nothing changes, whatever is heard meanwhile. */
void day_start_set_counting(struct node *node, bool counting);

/* The date by the own clock; 0 if that is certainly wrong. */
int32_t day_start_today(void);
/* The first day that counts and is not opened; 0: not known. */
int32_t day_start_coming(struct node *node);
/* Has HQ just shown that this day has not begun, though the own clock says that it has? */
bool day_start_is_denied(struct node *node, int32_t date);
/* The first day that has begun and is not counted; 0: none. */
int32_t day_start_uncounted(struct node *node);
/* Must a change of an own member wait?  Then the count begins: ask again in a later turn. */
bool day_start_holds(struct node *node);
/* The date before which members may lapse: today, but not beyond a day that HQ still awaits. */
int32_t day_start_lapse_date(struct node *node, int32_t today);
/* day_start_holds, for lapses up to that date. */
bool day_start_holds_lapses(struct node *node, int32_t date);
/* The name under which a day's own figures wait to be signed; returns out. */
const char *day_start_draft_name(int32_t date, char out[META_NAME_SIZE]);

/* HQ: why it does not trust its clock, for people; NULL: it does. */
const char *day_start_doubt(struct node *node);
/* HQ: does a beat of it say that no day is due? */
bool day_start_vouches(struct node *node);
/* HQ: has a day begun that it may open now? */
bool day_start_is_due(struct node *node);
/* HQ: its operator says that the date has begun. */
void day_start_confirm(struct node *node, int32_t date);
void day_start_note_room(struct node *node, bool has_room);

#endif
