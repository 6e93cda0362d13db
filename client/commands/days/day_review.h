/* SPDX-License-Identifier: MPL-2.0 */
/* day_review.h - Print the table of the chapters whose figures for a count date need a look. */
#ifndef CHAPTERCTL_DAY_REVIEW_H
#define CHAPTERCTL_DAY_REVIEW_H

#include "client/output/report.h"
#include "client/session/session.h"

#include <jansson.h>

/* With --csv or --json, each row is a warning instead. */
enum exit_code day_print_review(const struct options *options, const json_t *day);
/* Fetch and print the people behind the table's numbers. */
enum exit_code day_print_doubted(struct session *session, const char *date);

#endif
