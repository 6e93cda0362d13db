/* SPDX-License-Identifier: MPL-2.0 */
/* lock.c - Repeat the request "import.lock" until it succeeds. */
#include "client/import/apply/lock.h"

#include <time.h>

#include "client/base/interrupt.h"
#include "client/base/language.h"
#include "client/output/report.h"

#define PAUSE_MS 50
#define SILENT_TRIES 20

enum exit_code lock_take(struct lock *lock, const struct options *options)
{
    if (lock->session == NULL && session_open(options, &lock->session) != OK)
        return EXIT_FAILED;
    for (unsigned tries = 0; !interrupted(); tries++) {
        struct slice reply = SLICE_NONE;
        enum exit_code exit_code = session_ask_raw(lock->session, "import.lock", &reply);

        if (exit_code != EXIT_OK || mp_map_get_uint(reply, "plan", &lock->plan))
            return exit_code;
        if (tries == SILENT_TRIES)
            report_warning(options, N_("waiting for another import to finish"));
        (void)nanosleep(&(struct timespec){ .tv_nsec = PAUSE_MS * 1000000L }, NULL);
    }
    return EXIT_FAILED;
}

void lock_done(struct lock *lock)
{
    session_close(&lock->session);
}
