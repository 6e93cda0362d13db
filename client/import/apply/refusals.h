/* SPDX-License-Identifier: MPL-2.0 */
/* refusals.h - Collect the rows that the daemon refused, with its reasons.
 *
 * send.c adds refusals as the replies arrive.  It then reads them back in line order to write
 * the rejects file. */
#ifndef CHAPTERCTL_REFUSALS_H
#define CHAPTERCTL_REFUSALS_H

#include "client/base/sorter.h"
#include "client/base/spool.h"
#include "proto/base/mp.h"

#define REFUSAL_REASON_SIZE 256

/* A zeroed struct is empty. */
struct import_refusals {
    struct spool spool;
    uint64_t count;
    struct sorter *by_line; /* NULL until the first refusal */
};

struct refused_row {
    uint64_t line;
    char cause[32]; /* the daemon's code */
    char reason[REFUSAL_REASON_SIZE];
};

/* Add a failed operation of the daemon's reply, with a reason that a page can show.  This and
 * the next function may return NO_MEMORY, or NO_SPACE or IO with errno. */
enum status refusals_add(struct import_refusals *refusals, uint64_t line,
                         struct slice failed) MUST_CHECK;
/* Take the next refusal in line order.  Return NOT_FOUND after the last.  Nothing may be added
 * after the first call. */
enum status refusals_take(struct import_refusals *refusals,
                          struct refused_row *out_refusal) MUST_CHECK;
void refusals_done(struct import_refusals *refusals);

#endif
