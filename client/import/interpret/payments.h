/* SPDX-License-Identifier: MPL-2.0 */
/* payments.h - Find the columns that say who has paid, and derive each row's end date.
 *
 * A treasurer writes one column for each year, the year that was paid, or the day of the
 * payment.  Such a column has an effect only once the map names it. */
#ifndef CHAPTERD_CLIENT_IMPORT_PAYMENTS_H
#define CHAPTERD_CLIENT_IMPORT_PAYMENTS_H

#include "client/import/interpret/date_columns.h"
#include "client/import/interpret/meaning.h"
#include "client/import/memo.h"

/* Ask which column says who has paid, if one might and no other column settles that. */
void payments_ask(struct survey *survey);
/* Check whether a column gives end dates in one of these ways. */
bool payments_are_in(const struct survey *survey, size_t at);

struct payments {
    const struct date_columns *dates;
    struct memo answers; /* 1 + enum choice_answer */
    struct distinct asked;
    bool asked_typed[CSV_COLUMNS_MAX];
    int32_t first_end; /* of the earliest year that has a column, or DATE_MAX */
    size_t count;
    struct payment_column {
        size_t at;
        int32_t end; /* of the year in the heading, or DATE_MAX */
        struct meaning_column kind;
    } column[CSV_COLUMNS_MAX];
};

/* Prepare a zeroed struct.  dates must stay valid. */
void payments_begin(struct payments *payments, const struct date_columns *dates);
/* Return the last day that a row has paid for: 0 if there is none, and DATE_MAX for no end.  If
 * a cell that matters is not understood, ask about it and set out_unknown. */
int32_t payments_read(struct payments *payments, const struct csv_row *row,
                      struct slice *out_unknown);
/* Return the same for one cell. */
int32_t payments_of_cell(const struct payments *payments, size_t at, struct slice text);
/* Ask what a cell of this column means, unless that was done.  `is_endless` says that a payment
 * there gives no end date. */
void payments_ask_value(struct payments *payments, size_t at, struct slice text,
                        bool is_endless);
/* Return a member's `end` after a cell that the user has typed into an export.  Set *is_open if
 * that depends on a question. */
int32_t payments_read_typed(struct payments *payments, size_t at, struct slice text,
                            int32_t end, bool *is_open);

#endif
