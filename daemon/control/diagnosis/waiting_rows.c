/* SPDX-License-Identifier: MPL-2.0 */
/* waiting_rows.c - Word the notices about the queue of reviews. */
#include "daemon/control/diagnosis/waiting_rows.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/members/review_counts.h"
#include "proto/base/words.h"

#include <inttypes.h>

void waiting_rows_add_notices(struct node *node, struct listing *notices)
{
    const struct review_counts counts = review_counts_get(node);

    if (counts.rows != 0)
        alarm_add(notices, ALARM("rows-in-review", .count = counts.rows),
                  "chapterctl import review", "%" PRIu64 " imported %s for review", counts.rows,
                  words_plural(counts.rows, "row waits", "rows wait"));
    if (counts.applicants != 0)
        alarm_add(notices, ALARM("applicants-in-review", .count = counts.applicants),
                  "chapterctl import review",
                  "%" PRIu64 " %s from HQ may already be in this chapter, and %s for review",
                  counts.applicants, words_plural(counts.applicants, "applicant", "applicants"),
                  words_plural(counts.applicants, "waits", "wait"));
}
