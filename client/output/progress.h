/* SPDX-License-Identifier: MPL-2.0 */
/* progress.h - Show the progress of long-running work, such as an import.
 *
 * Commands call progress_update() as they work.  It draws a bar on stderr, or informs the
 * listener in struct options if there is one.  No bar appears with -q, if stderr is not a
 * terminal, or if the work ends within half a second. */
#ifndef CHAPTERCTL_PROGRESS_H
#define CHAPTERCTL_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

#include "client/base/options.h"

struct progress {
    const struct listener *listener; /* NULL: a bar is drawn */
    const char *label;
    uint64_t total;
    uint64_t rows; /* rows done, for the rate, if done and total are bytes */
    bool shown;    /* a terminal, and not -q */
    bool drawn;    /* there is a bar on the line now */
    double begun;  /* monotonic seconds */
    double drawn_at;
};

/* Start tracking progress.  label must stay valid until progress_end().  total is 0 if
 * unknown. */
void progress_begin(struct progress *progress, const struct options *options, const char *label,
                    uint64_t total);
/* Record that `done` of the total is complete.  Redraw at most ten times a second. */
void progress_update(struct progress *progress, uint64_t done);
/* Like progress_update(), but count done and total in bytes and show the rate in rows. */
void progress_update_rows(struct progress *progress, uint64_t done, uint64_t rows);
/* Erase the bar before printing a line.  The next update draws it again. */
void progress_hide(struct progress *progress);
/* Erase the bar and stop drawing.  It is safe to call this more than once. */
void progress_end(struct progress *progress);

#endif
