/* SPDX-License-Identifier: MPL-2.0 */
/* interrupt.c - Catch SIGINT and SIGTERM with a one-shot handler that sets a flag. */
#include "client/base/interrupt.h"

#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>

#include "chapterd/status.h"

static atomic_int caught; /* the web server's threads read it too */

static const int signals[] = { SIGINT, SIGTERM };
enum { SIGNAL_COUNT = COUNT_OF(signals) };
static struct sigaction before[SIGNAL_COUNT];

static void note(int number)
{
    (void)number;
    caught = 1;
}

void interrupt_catch(void)
{
    struct sigaction action = { .sa_handler = note, .sa_flags = SA_RESETHAND };

    caught = 0;
    for (size_t i = 0; i < SIGNAL_COUNT; i++) {
        (void)sigaction(signals[i], NULL, &before[i]);
        /* A signal that was ignored before, as under nohup, stays ignored. */
        if (before[i].sa_handler != SIG_IGN)
            (void)sigaction(signals[i], &action, NULL);
    }
}

void interrupt_release(void)
{
    for (size_t i = 0; i < SIGNAL_COUNT; i++)
        (void)sigaction(signals[i], &before[i], NULL);
}

bool interrupted(void)
{
    return caught != 0;
}
