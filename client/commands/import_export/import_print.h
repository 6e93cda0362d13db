/* SPDX-License-Identifier: MPL-2.0 */
/* import_print.h - Print what an import would do or has done.
 *
 * For `chapterctl import`, files.c passes these callbacks (import/view.h) to the import code.
 * Rows and totals go to standard output, and notices go to standard error. */
#ifndef CHAPTERCTL_IMPORT_PRINT_H
#define CHAPTERCTL_IMPORT_PRINT_H

#include "client/base/options.h"
#include "client/import/plan/plan.h"
#include "client/import/view.h"

#define PRINT_CODES_MAX 32

/* Initialize options and verbose, and zero the rest. */
struct import_print {
    const struct options *options;
    bool verbose;   /* show all rows and notices */
    bool of_source; /* the command has no --apply to suggest */
    uint64_t shown[PLAN_REJECT + 1];
    uint64_t refusals_shown;
    uint64_t last_refused; /* the highest line that the daemon has refused */
    uint64_t withdrawn;    /* planned rows that were left out for that reason */
    uint64_t noticed;      /* the offset of the next notice */
    struct print_code {
        char code[32];
        uint64_t count;
    } codes[PRINT_CODES_MAX];
};

/* Create the view.  print must outlive the import. */
struct import_view import_print_view(struct import_print *print);
/* Print the notices that were added since the last call. */
void import_print_notices(struct import_print *print, struct import *import);
/* Say how many unchanged cells differ from the stored values, if any. */
void import_print_kept_count(uint64_t count);
/* Say how many rows have cells that wait for a review, if any. */
void import_print_waiting_count(const struct options *options, uint64_t count, bool applied);

#endif
