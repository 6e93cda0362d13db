/* SPDX-License-Identifier: MPL-2.0 */
/* day_review.h - Print the table of the chapters whose figures for a count date need a look. */
#ifndef CHAPTERCTL_DAY_REVIEW_H
#define CHAPTERCTL_DAY_REVIEW_H

#include "client/output/report.h"

#include <jansson.h>

/* With --csv or --json, each row is a warning instead. */
enum exit_code day_print_review(const struct options *options, const json_t *day);

#endif
