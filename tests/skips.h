/* SPDX-License-Identifier: MPL-2.0 */
/* skips.h - Report cmocka cases that could not run.
 *
 * A case calls SKIP() when a package, a privilege or a kernel feature is missing.  main()
 * passes cmocka's result through skips_exit_code(), so that ctest reports the test as skipped.
 * With CI=true, a skip is a failure.  tests/e2e/skips.py does the same for tests written in
 * Python. */
#ifndef TESTS_SKIPS_H
#define TESTS_SKIPS_H

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { EXIT_SKIPPED = 77 };

static bool skips_happened;

/* End the current case as skipped. */
#define SKIP(reason)                                                                           \
    do {                                                                                       \
        skips_happened = true;                                                                 \
        print_message("skipped: %s\n", reason);                                                \
        skip();                                                                                \
    } while (0)

/* Return the program's exit code.  A failure takes precedence over a skip. */
static inline int skips_exit_code(int failures)
{
    const char *ci = getenv("CI");

    if (skips_happened && ci != NULL && strcmp(ci, "true") == 0) {
        (void)puts("FAILED  a skip is a failure when CI=true");
        return EXIT_FAILURE;
    }
    if (failures != 0)
        return EXIT_FAILURE;
    return skips_happened ? EXIT_SKIPPED : EXIT_SUCCESS;
}

#endif
