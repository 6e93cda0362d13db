/* SPDX-License-Identifier: MPL-2.0 */
/* row_status.h - Derive each row's membership status and consent to mail from all its columns.
 *
 * Several columns can bear on them: a status, a date of leaving, "Paid", "Newsletter" and
 * others.  Every value of such a column is understood, explained by the map, or asked about.
 * values.c calls this module after the columns are identified, and then for each row. */
#ifndef CHAPTERCTL_ROW_STATUS_H
#define CHAPTERCTL_ROW_STATUS_H

#include "client/import/interpret/date_columns.h"
#include "client/import/interpret/status_column.h"

/* A zeroed struct is ready for row_status_decide(). */
struct status_columns {
    const struct reading *reading;
    const struct date_columns *dates;
    bool no_mail_for_all;
    bool blank_told;
    /* The fields that the rows can set. */
    bool sets_mail;
    bool sets_status;
    bool sets_expires;
    bool status_for_new; /* the status is a guess and applies only to new members */
    size_t count;
    struct status_column column[CSV_COLUMNS_MAX];
};

/* Decide from the other columns whether "On Hold" is about bounces. */
void row_status_settle_on_hold(struct survey *survey);
/* Judge the values of the columns.  reading and dates must stay valid. */
void row_status_decide(struct status_columns *columns, const struct reading *reading,
                       const struct date_columns *dates);

struct row_status {
    enum member_status status;  /* MEMBER_NONE: the row does not set one */
    bool status_unknown;        /* the status column has a value that is not understood */
    struct slice open_category; /* the row waits for an answer about this cell; may be empty */
    bool no_mail;
    bool leaves; /* on a day that is still to come */
    int32_t last_day;
    size_t
        invalid_date; /* the column of a date of leaving that does not exist, or COLUMN_NONE */
};
/* Read a member's row.  This can raise further questions, such as about an empty cell. */
struct row_status row_status_read(struct status_columns *columns, const struct csv_row *row);
/* Check whether the row's end date, or else its date of leaving, stands for "never". */
bool row_status_never_ends(const struct status_columns *columns, const struct csv_row *row);
/* Return what one cell says by itself, without raising a question. */
struct row_status row_status_of_cell(const struct status_columns *columns, size_t at,
                                     struct slice text);
/* Check whether the row's cell in this column ends the mail. */
bool row_status_ends_mail(const struct status_column *column, const struct csv_row *row);

#endif
