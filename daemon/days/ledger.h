/* SPDX-License-Identifier: MPL-2.0 */
/* ledger.h - Keep a permanent copy of each chapter's signed member counts and of their totals.
 *
 * A node can replace any record that it has published, but a signed count (tally) or total
 * (result) must never change (R23.12).  So collect.c saves the first version of each here, and
 * the commands that show counts read from here.  Returned slices point into the store and stay
 * valid until the next write. */
#ifndef CHAPTERD_DAYS_LEDGER_H
#define CHAPTERD_DAYS_LEDGER_H

#include "daemon/days/compare.h"
#include "proto/members/day.h"

struct node;

/* These letters are stored, so they must not change. */
enum ledger_slot {
    LEDGER_FIRST = 'a',   /* the chapter's tally */
    LEDGER_SECOND = 'b',  /* a different tally that the chapter also signed */
    LEDGER_BY_HQ = 'c',   /* HQ's count of the chapter, signed when the date was closed */
    LEDGER_HQ_DRAFT = 'd' /* at HQ only: that count, from the opening of the date */
};

struct ledger_entry {
    struct slice value;
    struct tally_record record; /* all zeros if the tally is malformed */
    uint64_t came_s;
    struct comparison comparison;
};

/* Read one entry.  Returns NOT_FOUND if the slot is empty. */
enum status ledger_get(struct node *node, int32_t date, const char *code, enum ledger_slot slot,
                       struct ledger_entry *out) MUST_CHECK;
/* Write one entry.  `value` may point into the store. */
enum status ledger_put(struct node *node, int32_t date, const char *code, enum ledger_slot slot,
                       struct slice value, const struct comparison *comparison) MUST_CHECK;

/* A count date and its chapters.  The chapters are the first `day.result.count` elements of
 * `day.tallies`, whether or not the date is closed. */
struct ledger_day {
    struct day day;
    bool opened;
    uint64_t opened_s;
    bool closed_twice; /* this node knows of a result that differs from its first */
    /* The interest groups of that date, which are not among its chapters (R23.23). */
    size_t group_count;
    char groups[ORIGINS_MAX][CODE_SIZE];
};

/* Read any date.  If HQ has published nothing about it, it has no purpose and no chapters. */
enum status ledger_get_day(struct node *node, int32_t date, struct ledger_day *out) MUST_CHECK;
/* HQ: Let other shares than those of the opening apply until the date is closed (R23.40). */
enum status ledger_put_shares(struct node *node, const struct tally_record *opening,
                              const struct shares_id *id) MUST_CHECK;
/* Save the result that HQ's feed has for the date, unless one is already saved. */
enum status ledger_keep_result(struct node *node, int32_t date) MUST_CHECK;
/* HQ: Note that the date has another result than the saved one (second_result.h). */
enum status ledger_note_second(struct node *node, int32_t date) MUST_CHECK;
/* Return when that was noted, or 0. */
uint64_t ledger_second_s(struct node *node, int32_t date);
/* Get the tally that applies to a chapter.  That is the one that the result names.  Before
 * there is a result, it is the chapter's first tally if that is valid, or else HQ's count.
 * Returns NOT_FOUND if this node does not have it. */
enum status ledger_get_counting(struct node *node, const struct day *day, size_t index,
                                struct ledger_entry *out,
                                enum ledger_slot *out_slot) MUST_CHECK;

/* Return a chapter's index in `day->tallies`, or `day->result.count` if it takes no part. */
size_t ledger_index_of(const struct day *day, const char *code);
/* Check whether `code` was an interest group when HQ opened the date. */
bool ledger_has_group(const struct ledger_day *held, const char *code);
/* Get the first tally of a chapter or an interest group (R23.24).  Returns NOT_FOUND if this
 * node has no valid one. */
enum status ledger_get_signed(struct node *node, int32_t date, const char *code,
                              struct ledger_entry *out) MUST_CHECK;
/* Get the linked members of a tally.  Returns false if only their number is known, and then
 * gives them no country. */
bool ledger_get_linked(const struct ledger_entry *entry, struct figures *out);

static inline bool ledger_is_hqs(enum ledger_slot slot)
{
    return slot == LEDGER_BY_HQ || slot == LEDGER_HQ_DRAFT;
}

#endif
