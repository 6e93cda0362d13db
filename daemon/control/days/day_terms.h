/* SPDX-License-Identifier: MPL-2.0 */
/* day_terms.h - Report the terms of a count date, for the replies about dates and dues. */
#ifndef CHAPTERD_CONTROL_DAYS_DAY_TERMS_H
#define CHAPTERD_CONTROL_DAYS_DAY_TERMS_H

#include "proto/members/day.h"

/* Write the key "rates", "former_rates" or "no_vote". */
void day_terms_write_rates(struct mp_writer *writer, const struct day_terms *terms);
void day_terms_write_former(struct mp_writer *writer, const struct day *day);
void day_terms_write_no_vote(struct mp_writer *writer, const struct day_terms *terms);

#endif
