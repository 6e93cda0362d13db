/* SPDX-License-Identifier: MPL-2.0 */
/* status.c - Describe status codes, and abort the program when an assertion fails. */
#include "chapterd/status.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define STATUS_TEXT(name, text) text,
#define STATUS_NAME(name, text) #name,
static const char *const texts[] = { STATUS_TABLE(STATUS_TEXT) };
static const char *const names[] = { STATUS_TABLE(STATUS_NAME) };

const char *status_text(enum status status)
{
    return (unsigned)status < STATUS_COUNT ? texts[status] : "unknown failure";
}

const char *status_name(enum status status)
{
    return (unsigned)status < STATUS_COUNT ? names[status] : "UNKNOWN";
}

_Noreturn void status_assert_failed(const char *condition, const char *file, int line)
{
    /* Bypass `stderr`, which a server replaces with a queue whose lock this thread may hold.
     * Do not wait long for a reader that stands still. */
    if (poll(&(struct pollfd){ STDERR_FILENO, POLLOUT, 0 }, 1, 1000) != 0)
        dprintf(STDERR_FILENO, "bug: %s does not hold at %s:%d; please report it\n", condition,
                file, line);
    abort();
}
