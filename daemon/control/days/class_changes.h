/* SPDX-License-Identifier: MPL-2.0 */
/* class_changes.h - Update the terms of count dates when the member classes change.
 *
 * An election has its own copy of the classes without a vote, so that a later change of a class
 * cannot alter who was entitled to vote (R23.27). */
#ifndef CHAPTERD_CONTROL_DAYS_CLASS_CHANGES_H
#define CHAPTERD_CONTROL_DAYS_CLASS_CHANGES_H

#include "daemon/control/request.h"
#include "proto/members/terms.h"

/* Copy the classes that have no vote today into the terms. */
enum status class_changes_copy(struct request *request, struct day_terms *terms) MUST_CHECK;
/* Refuse a new list of classes if it lacks one with a rate on a date that is not closed. */
enum status class_changes_check(struct request *request,
                                const struct classes *classes) MUST_CHECK;
/* Apply a change of the classes to the elections that are far enough away. */
enum status class_changes_apply(struct request *request) MUST_CHECK;

#endif
