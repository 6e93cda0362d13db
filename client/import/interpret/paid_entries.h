/* SPDX-License-Identifier: MPL-2.0 */
/* paid_entries.h - Read a column in which any entry means paid, or any entry means a debt.
 *
 * Such a column has amounts, receipt numbers or ticks, under any heading.  It has an effect
 * only once the map has the line "has_paid = entry in COLUMN" or "has_paid = no entry in
 * COLUMN".  It does not say until when people have paid.  The line "paid_until" does. */
#ifndef CHAPTERCTL_PAID_ENTRIES_H
#define CHAPTERCTL_PAID_ENTRIES_H

#include "client/import/interpret/meaning.h"
#include "client/import/interpret/reading.h"

/* In place of a column: new members, and others without an end. */
#define PAID_UNDATED "undated"

struct paid_entries {
    size_t at;         /* COLUMN_NONE if the map names no column of the file */
    bool is_debt;      /* an entry means not paid */
    bool only_undated; /* the map has PAID_UNDATED */
    bool is_missing;   /* the map names a column that the file lacks */
};

/* Count a cell when the file is first read. */
void paid_entries_look(struct survey_column *column, struct slice cell);
struct paid_entries paid_entries_find(const struct survey *survey);

struct entry_column {
    struct meaning_column kind;
    bool has_plain; /* an amount, a receipt number or a tick */
};
struct entry_column paid_entries_column(const struct reading *reading, size_t at);

enum paid_entry {
    ENTRY_NONE = 1, /* an empty cell, a zero, a negative amount, a dash or "no" */
    ENTRY_UNCLEAR,  /* "25 refunded", or "cash" among plain entries */
    ENTRY_TEXT,     /* a word in a column that has only words, such as the way of paying */
    ENTRY_SOME,
    ENTRY_PAID,  /* a word such as "paid" or "waived", which means the same in any column */
    ENTRY_UNPAID /* or one such as "owes 25" */
};
enum paid_entry paid_entries_read(const struct entry_column *column, struct slice cell);
/* Check whether the entry needs a question. */
bool paid_entries_is_unclear(enum paid_entry entry, bool is_debt);
bool paid_entries_mean_paid(enum paid_entry entry, bool is_debt);
bool paid_entries_are_amounts(const struct survey_column *column);
/* Add a choice to the last question.  It says that `paid` of these rows would have paid. */
void paid_entries_offer(const struct survey *survey, struct paid_entries entries, uint64_t paid,
                        uint64_t rows);

#endif
