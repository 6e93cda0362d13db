/* SPDX-License-Identifier: MPL-2.0 */
/* notify.c - Send notifications to systemd.
 *
 * Errors are ignored, because the next datagram makes up for a lost one. */
#include "daemon/io/notify.h"

#include "daemon/io/clock.h"

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define FEEDS_IN_TIMEOUT 4 /* allows for a late turn or a lost datagram */

static int notify_fd = -1;
static int64_t interval_ms;      /* 0 if there is no watchdog */
static _Thread_local bool ready; /* the watchdog starts only after READY=1 */
static int64_t fed_ms;

static void send_text(const char *text)
{
    if (notify_fd >= 0)
        (void)send(notify_fd, text, strlen(text), MSG_NOSIGNAL | MSG_DONTWAIT);
}

/* `name` is a path, or '@' followed by a name in the abstract namespace. */
static int open_socket(const char *name)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    const size_t size = strlen(name);
    int fd;

    if (size < 2 || size >= sizeof address.sun_path || (name[0] != '/' && name[0] != '@'))
        return -1;
    memcpy(address.sun_path, name, size);
    if (name[0] == '@')
        address.sun_path[0] = '\0';
    if ((fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)) < 0)
        return -1;
    if (connect(fd, (const struct sockaddr *)&address,
                (socklen_t)(offsetof(struct sockaddr_un, sun_path) + size)) == 0)
        return fd;
    close(fd);
    return -1;
}

/* Return the watchdog's timeout, or 0 if there is none or it is meant for a parent process. */
static int64_t watchdog_ms(void)
{
    const char *timeout_us = getenv("WATCHDOG_USEC");
    const char *pid = getenv("WATCHDOG_PID");
    long long timeout;

    if (timeout_us == NULL || (pid != NULL && strtoll(pid, NULL, 10) != (long long)getpid()))
        return 0;
    errno = 0;
    timeout = strtoll(timeout_us, NULL, 10);
    return errno != 0 || timeout <= 0 ? 0 : timeout / 1000;
}

void notify_open(void)
{
    const char *name = getenv("NOTIFY_SOCKET");
    const int64_t timeout_ms = watchdog_ms();

    notify_fd = name != NULL ? open_socket(name) : -1;
    interval_ms = notify_fd < 0 || timeout_ms == 0 ? 0
                  : timeout_ms < FEEDS_IN_TIMEOUT  ? 1
                                                   : timeout_ms / FEEDS_IN_TIMEOUT;
}

void notify_ready(void)
{
    ready = true;
    send_text("READY=1");
}

void notify_stopping(void)
{
    send_text("STOPPING=1");
}

void notify_alive(void)
{
    if (!ready || notify_next_ms() != 0)
        return;
    fed_ms = clock_monotonic_ms();
    send_text("WATCHDOG=1");
}

int64_t notify_next_ms(void)
{
    int64_t left;

    if (interval_ms == 0)
        return -1;
    left = fed_ms + interval_ms - clock_monotonic_ms();
    return left > 0 ? left : 0;
}
