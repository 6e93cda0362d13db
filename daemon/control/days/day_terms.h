/* SPDX-License-Identifier: MPL-2.0 */
/* day_terms.h - Report the terms of count dates, and keep them in step with the classes.
 *
 * An election has its own copy of the classes without a vote, so that a later change of a class
 * cannot alter who was entitled to vote (R23.27). */
#ifndef CHAPTERD_CONTROL_DAYS_DAY_TERMS_H
#define CHAPTERD_CONTROL_DAYS_DAY_TERMS_H

#include "daemon/control/request.h"
#include "proto/day.h"

/* Write the key "rates", "former_rates" or "no_vote". */
void day_terms_write_rates(struct mp_writer *writer, const struct day_terms *terms);
void day_terms_write_former(struct mp_writer *writer, const struct day *day);
void day_terms_write_no_vote(struct mp_writer *writer, const struct day_terms *terms);

/* Copy the classes that have no vote today into the terms. */
enum status day_terms_take_no_vote(struct request *request, struct day_terms *terms) MUST_CHECK;
/* Refuse a new list of classes if it lacks one that a count date still needs. */
enum status day_terms_check_classes(struct request *request,
                                    const struct classes *classes) MUST_CHECK;
/* Apply a change of the classes to the elections that are far enough away. */
enum status day_terms_update_elections(struct request *request) MUST_CHECK;

#endif
