/* SPDX-License-Identifier: MPL-2.0 */
/* progress.c - Draw a progress bar with the percentage done, the rate and the time left.
 *
 * Each update is a single write, so that the bar does not flicker. */
#include "client/output/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "client/base/language.h"
#include "client/output/terminal.h"

#define BAR_WIDTH 30
#define BAR_WIDTH_MIN 5
#define FIGURES_WIDTH 40 /* brackets, percentage, rate and time left */
#define QUIET_SECONDS 0.5
#define DRAW_SECONDS 0.1

static double monotonic_seconds(void)
{
    struct timespec now;

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

void progress_begin(struct progress *progress, const struct options *options, const char *label,
                    uint64_t total)
{
    memset(progress, 0, sizeof *progress);
    progress->label = language_text(label);
    progress->total = total;
    progress->listener = options->listener;
    progress->shown = progress->listener != NULL
                          ? progress->listener->progress != NULL
                          : !options->quiet && isatty(STDERR_FILENO) == 1;
    progress->begun = monotonic_seconds();
}

static void format_left(char *out, size_t out_size, double seconds)
{
    const unsigned long whole = (unsigned long)(seconds + 0.5);

    if (whole < 3600)
        (void)snprintf(out, out_size, "%lu:%02lu left", whole / 60, whole % 60);
    else
        (void)snprintf(out, out_size, "%lu:%02lu h left", whole / 3600, whole / 60 % 60);
}

/* Fit the bar to the terminal.  A line that wraps could not be redrawn in place. */
static size_t bar_width(const char *label)
{
    const size_t taken = strlen(label) + FIGURES_WIDTH;
    const size_t width = terminal_error_width();

    if (width == 0 || width >= taken + BAR_WIDTH)
        return BAR_WIDTH;
    return width > taken + BAR_WIDTH_MIN ? width - taken : BAR_WIDTH_MIN;
}

/* Print a line, without the figures at its end for which the terminal has no room. */
static void print_fitted(char *line)
{
    const size_t width = terminal_error_width();

    while (width != 0 && strlen(line) >= width && strrchr(line, ' ') != NULL) {
        char *gap = strrchr(line, ' ');

        /* Two spaces separate the figures. */
        while (gap > line && (gap[0] != ' ' || gap[-1] != ' '))
            gap--;
        gap[gap > line ? -1 : 0] = '\0';
    }
    fprintf(stderr, "\r%s\033[K", line);
}

static void draw(const struct progress *progress, uint64_t done, double elapsed)
{
    const double speed = (double)done / elapsed;
    const double rate = progress->rows == 0 ? speed : (double)progress->rows / elapsed;
    const size_t width = bar_width(progress->label);
    char bar[BAR_WIDTH + 1];
    char left[40] = "";
    char line[256];

    if (progress->total == 0) {
        (void)snprintf(line, sizeof line, "%s %" PRIu64 "  %.0f/s", progress->label, done,
                       rate);
        print_fitted(line);
        return;
    }
    if (done > progress->total)
        done = progress->total;
    const double part = (double)done / (double)progress->total;
    memset(bar, '.', width);
    memset(bar, '#', (size_t)(part * (double)width));
    bar[width] = '\0';
    if (speed > 0)
        format_left(left, sizeof left, (double)(progress->total - done) / speed);
    (void)snprintf(line, sizeof line, "%s [%s] %3.0f %%  %.0f/s  %s", progress->label, bar,
                   part * 100, rate, left);
    print_fitted(line);
}

void progress_update(struct progress *progress, uint64_t done)
{
    double now;

    if (!progress->shown)
        return;
    now = monotonic_seconds();
    if (now - progress->begun < QUIET_SECONDS || now - progress->drawn_at < DRAW_SECONDS)
        return;
    progress->drawn_at = now;
    if (progress->listener != NULL) {
        progress->listener->progress(progress->listener->context, progress->label, done,
                                     progress->total);
        return;
    }
    draw(progress, done, now - progress->begun);
    progress->drawn = true;
}

void progress_update_rows(struct progress *progress, uint64_t done, uint64_t rows)
{
    progress->rows = rows;
    progress_update(progress, done);
}

void progress_hide(struct progress *progress)
{
    if (progress->drawn)
        fputs("\r\033[K", stderr);
    progress->drawn = false;
}

void progress_end(struct progress *progress)
{
    progress_hide(progress);
    progress->shown = false;
}
