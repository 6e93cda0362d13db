/* SPDX-License-Identifier: MPL-2.0 */
/* refusals.h - the rows that the daemon refused, with its reasons. */
#ifndef CHAPTERCTL_REFUSALS_H
#define CHAPTERCTL_REFUSALS_H

#include "client/base/sorter.h"
#include "client/base/spool.h"
#include "proto/mp.h"

#define REFUSAL_REASON_SIZE 256

/* A zeroed one is empty. */
struct import_refusals {
    struct spool spool;
    uint64_t count;
    struct sorter *by_line; /* NULL before the first */
};

/* A reason that is too long is cut.  NO_MEMORY, NO_SPACE or IO with errno, as the next. */
enum status refusals_add(struct import_refusals *refusals, uint64_t line,
                         struct slice reason) MUST_CHECK;
/* The next one by line; NOT_FOUND after the last.  Nothing may be added afterwards. */
enum status refusals_take(struct import_refusals *refusals, uint64_t *out_line,
                          char out_reason[REFUSAL_REASON_SIZE]) MUST_CHECK;
void refusals_done(struct import_refusals *refusals);

#endif
