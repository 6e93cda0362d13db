/* SPDX-License-Identifier: MPL-2.0 */
/* payment.h - Keep when and how the dues of a count date are to be paid.
 *
 * These details are a record of their own in HQ's feed, so that HQ can correct them after the
 * date is closed (R23.30).  `days declare` writes them, and statements show them. */
#ifndef CHAPTERD_DAYS_PAYMENT_H
#define CHAPTERD_DAYS_PAYMENT_H

#include "proto/base/date.h"
#include "proto/record.h"

struct node;

#define PAYMENT_DAYS 30 /* from the count date to the due date, unless HQ sets another */
#define PAYMENT_TEXT_MAX 1000
#define PAYMENT_REFERENCE_SIZE (sizeof "DUES-20270701-" + CODE_SIZE)

struct payment {
    int32_t due;
    char instructions[PAYMENT_TEXT_MAX + 1];
};

/* Read a date's details.  Without instructions of its own, it has those of the latest earlier
 * date that has some. */
enum status payment_get(struct node *node, int32_t date, struct payment *out) MUST_CHECK;
/* Publish the details that are not NULL, and keep the others.  Later dates that had the same
 * instructions follow.  Returns TOO_LARGE, without doing anything, if HQ's feed is full. */
enum status payment_set(struct node *node, int32_t date, const int32_t *due,
                        const struct slice *instructions) MUST_CHECK;
/* Forget the details of a date that is withdrawn. */
enum status payment_clear(struct node *node, int32_t date) MUST_CHECK;
/* Format the reference of a chapter's statement.  Returns `out`. */
const char *payment_reference(int32_t date, const char *code, char out[PAYMENT_REFERENCE_SIZE]);

#endif
