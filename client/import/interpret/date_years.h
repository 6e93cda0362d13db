/* SPDX-License-Identifier: MPL-2.0 */
/* date_years.h - Decide the calendar of a file, and ask about implausible years.
 *
 * date_columns.c calls this module after the order of day and month is decided. */
#ifndef CHAPTERCTL_DATE_YEARS_H
#define CHAPTERCTL_DATE_YEARS_H

#include "client/import/interpret/date_counts.h"

enum calendar date_years_calendar(const struct date_columns *columns);
/* Ask about a column's unreadable or implausible dates, once its rules are complete. */
void date_years_check(const struct date_columns *columns, struct date_column *column);
/* Check whether the row has a year about which a question is open. */
bool date_years_doubt_row(const struct date_columns *columns, const struct csv_row *row);
/* Check whether the column has a date in this year or later. */
bool date_years_reach_today(const struct date_columns *columns, size_t at);

#endif
