/* SPDX-License-Identifier: MPL-2.0 */
/* undated.h - Ask until when people have paid, if an import would leave them without an end.
 *
 * The rule goes by the import's result, whatever the headings are.  Without a membership
 * year, it holds only for a list that seems to have payments.
 *
 * The answer "paid_until = DATE" is asked for again once that date has
 * passed.  The answer "paid_until = none" is permanent.  decide.c calls this module. */
#ifndef CHAPTERCTL_PLAN_UNDATED_H
#define CHAPTERCTL_PLAN_UNDATED_H

#include "client/import/interpret/paid_entries.h"
#include "client/import/state.h"

struct undated {
    bool may_ask;
    bool holds;       /* the newcomers without an end wait for the answer */
    bool has_passed;  /* the map's date is in the past */
    bool must_ask;    /* that, or the list had an answer under other headings */
    bool any_changes; /* one of the following rows adds or changes a member */
    uint64_t rows;    /* that do not say when the membership ends */
    uint64_t endless; /* of those: the rows whose member has no end afterwards */
    uint64_t newly;   /* of those: the rows whose member was not like that before */
    size_t end_count; /* the dates that are offered */
    int32_t ends[2];
    uint64_t renewed[2]; /* by each of them */
    size_t column_count; /* the columns that may say who has paid */
    struct undated_column {
        size_t at;
        bool has_dates;
        struct entry_column entries;
        struct date_rules rules;
        /* The rows that have paid.  Amounts are read as payments and as debts, and dates with
         * the day and with the month first. */
        uint64_t paid[2];
        uint64_t unreadable[2]; /* dates */
        uint64_t unclear;       /* entries that would be asked about */
    } columns[CSV_COLUMNS_MAX];
    struct memo entries;
};

/* Prepare a zeroed struct. */
void undated_begin(struct undated *undated, const struct import *import);
/* Check whether the answer PAID_UNDATED leaves a member out.  member may be NULL. */
bool undated_spares(const struct import *import, const struct import_member *member);
/* Count a planned row, and warn if an earlier answer renews its member.  member may be NULL. */
void undated_count(struct undated *undated, struct import *import, uint64_t line,
                   const struct import_member *member);
/* Ask or warn after the last row, if there is a reason. */
void undated_ask(const struct undated *undated, struct import *import);

#endif
