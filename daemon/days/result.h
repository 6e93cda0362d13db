/* SPDX-License-Identifier: MPL-2.0 */
/* result.h - HQ declares a day and closes it; any node makes its certificate. */
#ifndef CHAPTERD_DAYS_RESULT_H
#define CHAPTERD_DAYS_RESULT_H

#include "proto/day.h"

struct node;

/* Both: TOO_LARGE if HQ's feed has no room, and nothing was done; after other errors the turn
 * has failed. */
enum status result_declare(struct node *node, const struct day_terms *terms) MUST_CHECK;
/* Signs the sum of the chapters' first tallies, and of HQ's own counts of those whose place in
 * the day is marked in `without` (R23.15). */
enum status result_close(struct node *node, struct day *day, const bool *without) MUST_CHECK;

/* Of a closed day.  NOT_FOUND with the chapter whose tally is not here. */
enum status result_write_certificate(struct node *node, const struct day *day,
                                     struct mp_writer *writer,
                                     const char **out_lacking) MUST_CHECK;

#endif
