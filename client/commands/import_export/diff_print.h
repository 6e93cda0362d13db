/* SPDX-License-Identifier: MPL-2.0 */
/* diff_print.h - Print the differences between a file and the members on standard output.
 *
 * For `export --diff`, files.c passes these callbacks (import/view.h) to the import code, which
 * does the comparison. */
#ifndef CHAPTERCTL_DIFF_PRINT_H
#define CHAPTERCTL_DIFF_PRINT_H

#include "client/commands/import_export/import_print.h"
#include "client/output/table.h"

struct diff_print {
    struct import_print notices;
    struct table *table; /* NULL with --json */
    uint64_t total;
    enum exit_code code; /* not EXIT_OK if the differences could not be printed */
};

/* Create the view.  print must outlive the comparison.  Free it with diff_print_done(). */
struct import_view diff_print_view(struct diff_print *print, const struct options *options);
void diff_print_done(struct diff_print *print);

#endif
