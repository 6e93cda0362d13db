/* SPDX-License-Identifier: MPL-2.0 */
/* day_start.h - Hold back edits on the day of a member count until the members are counted.
 *
 * A chapter must count its members as they were at the start of such a day (a count date). It
 * learns that the date has begun from headquarters (HQ) or from its own clock (R23.5 to R23.9).
 * Code that changes members calls day_start_holds() first, and days/ does the counting. At HQ,
 * this module also decides when to open a count date. today.h says whether the clock is
 * trusted. */
#ifndef CHAPTERD_RECORDS_DAY_START_H
#define CHAPTERD_RECORDS_DAY_START_H

#include "daemon/io/store.h"

struct beat;
struct node;

#define DAY_START_RETRY_MS 250 /* retry interval for work that waits for a count */

struct day_start {
    bool known;    /* `last` is valid; false until HQ's feed has arrived */
    int32_t last;  /* no tally is due up to this date */
    int32_t since; /* when this node began to track count dates; 0 if its clock was unset */
    bool wanted;   /* a change is waiting for a count */
    bool urgent;   /* a request cannot wait any longer for HQ to open the date */
    bool counting;
    /* These times use clock_boot_ms(), which keeps running while the machine sleeps. */
    int64_t drained_ms; /* when the incoming queue was last empty */
    int64_t edited_ms;  /* when a member was last allowed to change; 0: not in this run */
    struct {
        int64_t at_ms; /* the earliest time at which it can have arrived; 0: never */
        uint64_t epoch, seq;
        uint8_t hash[HASH_SIZE];
        bool vouches; /* from the hello that preceded it */
    } beat;           /* HQ's newest heartbeat that came directly from HQ */
    /* Used only at HQ. */
    int32_t confirmed; /* the operator confirmed that this date has begun */
    bool no_room;      /* a tally would exceed the limits of the feed */
};

enum status day_start_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Record that this turn has received every waiting message. */
void day_start_note_drained(struct node *node);
/* Update `last` and `since`. */
enum status day_start_turn(struct node *node) MUST_CHECK;
/* Record that no tally is due up to that date. */
enum status day_start_pass(struct node *node, int32_t date) MUST_CHECK;
/* Record a heartbeat that HQ itself delivered. It may have been delayed by delay_ms. */
void day_start_note_beat(struct node *node, const struct beat *beat, int64_t delay_ms);
/* Mark a count as running or finished. While it runs, members do not change, regardless of any
 * news from HQ. */
void day_start_set_counting(struct node *node, bool counting);

/* Return the first count date that HQ has not opened yet, or 0 if it is unknown. */
int32_t day_start_coming(struct node *node);
/* Check whether HQ has recently shown that the date has not begun, although the local clock
 * says that it has. */
bool day_start_is_denied(struct node *node, int32_t date);
/* Return the first count date that has begun but is not counted yet, or 0 if there is none. */
int32_t day_start_uncounted(struct node *node);
/* Check whether a change to one of this chapter's members must wait for a count. If so, request
 * the count. The caller must try again in a later turn. */
bool day_start_holds(struct node *node);
/* Return when a member was last allowed to change, or 0 if none was since the daemon started.
 * Unlike the change's timestamp, this time follows a later correction of the clock. */
uint64_t day_start_edited_s(struct node *node);
/* Return the date before which memberships may lapse. This is today, or an earlier date if the
 * clock is in doubt or HQ has yet to open a count date. */
int32_t day_start_lapse_date(struct node *node, int32_t today);
/* Like day_start_holds(), for lapses up to that date. */
bool day_start_holds_lapses(struct node *node, int32_t date);
/* Format the meta key of the unsigned count (draft) for a date. Return `out`. */
const char *day_start_draft_name(int32_t date, char out[META_NAME_SIZE]);

/* HQ: Check whether it vouches for its clock, so that its heartbeats mean that no count date is
 * due. */
bool day_start_vouches(struct node *node);
/* HQ: Check whether its clock has reached a count date that it has not opened yet. */
bool day_start_awaits_opening(struct node *node);
/* HQ: Check whether a count date has begun that it may open now. */
bool day_start_is_due(struct node *node);
/* HQ: Record the operator's confirmation that the date has begun. */
void day_start_confirm(struct node *node, int32_t date);
void day_start_note_room(struct node *node, bool has_room);

#endif
