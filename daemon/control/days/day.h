/* SPDX-License-Identifier: MPL-2.0 */
/* day.h - what the commands about days share: the day that a request names, and its forms. */
#ifndef CHAPTERD_CONTROL_DAYS_DAY_H
#define CHAPTERD_CONTROL_DAYS_DAY_H

#include "daemon/control/request.h"
#include "daemon/days/ledger.h"

/* Opens the turn's transaction.  AGAIN: tallies that have arrived are being looked at. */
enum status day_await_ledger(struct request *request) MUST_CHECK;
enum day_stage { DAY_ANY, DAY_OPENED, DAY_CLOSED };
/* The day of the argument date; an error with its remedy unless it has reached stage. */
enum status day_of_request(struct request *request, enum day_stage stage,
                           struct ledger_day *out) MUST_CHECK;
/* The answer of days.show. */
enum status day_show(struct request *request, struct mp_writer *writer) MUST_CHECK;

void day_write_date(struct mp_writer *writer, const char *key, int32_t date);

#endif
