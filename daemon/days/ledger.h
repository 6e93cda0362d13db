/* SPDX-License-Identifier: MPL-2.0 */
/* ledger.h - tallies and results as this node first held them.  A feed can replace any record;
 * a day must not change (R23.12).  Slices that come out are the store's, until the next put. */
#ifndef CHAPTERD_DAYS_LEDGER_H
#define CHAPTERD_DAYS_LEDGER_H

#include "daemon/days/compare.h"
#include "proto/day.h"

struct node;

/* The letters are stored. */
enum ledger_slot {
    LEDGER_FIRST = 'a',   /* the chapter's tally */
    LEDGER_SECOND = 'b',  /* another that it signed */
    LEDGER_BY_HQ = 'c',   /* HQ's count of the chapter, signed when the day was closed */
    LEDGER_HQ_DRAFT = 'd' /* at HQ: that count, from the opening on */
};

struct ledger_entry {
    struct slice value;
    struct tally_record record; /* zeros where it is malformed */
    uint64_t came_s;
    struct comparison comparison;
};

/* NOT_FOUND */
enum status ledger_get(struct node *node, int32_t date, const char *code, enum ledger_slot slot,
                       struct ledger_entry *out) MUST_CHECK;
/* value may be the store's own. */
enum status ledger_put(struct node *node, int32_t date, const char *code, enum ledger_slot slot,
                       struct slice value, const struct comparison *comparison) MUST_CHECK;

/* A day with the chapters that are in it: day.result.count of day.tallies, closed or not. */
struct ledger_day {
    struct day day;
    bool opened;
    uint64_t opened_s;
    bool closed_twice; /* HQ's feed has another result than the first */
};

/* Of any date; one of which HQ said nothing has no purpose and no chapters. */
enum status ledger_get_day(struct node *node, int32_t date, struct ledger_day *out) MUST_CHECK;
/* Keeps the result that HQ's feed has of the date, if it is the first. */
enum status ledger_keep_result(struct node *node, int32_t date) MUST_CHECK;
/* The tally that counts for a chapter of the day: the one that the result names; before there
 * is a result the chapter's first if it is good, else HQ's count.  NOT_FOUND: it is not
 * here. */
enum status ledger_get_counting(struct node *node, const struct day *day, size_t index,
                                struct ledger_entry *out,
                                enum ledger_slot *out_slot) MUST_CHECK;

static inline bool ledger_is_hqs(enum ledger_slot slot)
{
    return slot == LEDGER_BY_HQ || slot == LEDGER_HQ_DRAFT;
}

#endif
