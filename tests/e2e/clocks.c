/* SPDX-License-Identifier: MPL-2.0 */
/* clocks.c - Shift a program's clocks.  clocks.py preloads this library.
 *
 * The file CLOCKS_PAGE holds the seconds by which the wall clock, the boot clock and the
 * monotonic clock are ahead.  A test may change it at any time.  If CLOCKS_ALL is set, time()
 * and gettimeofday() are shifted as well as clock_gettime(). */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#ifdef SYS_clock_gettime64
#define GET_TIME SYS_clock_gettime64
#else
#define GET_TIME SYS_clock_gettime
#endif

enum { WALL, BOOT, MONOTONIC, CLOCKS };

static const volatile int32_t *ahead;
static bool shifts_all;
/* The C library's function needs no system call, which would distort the benchmark. */
static int (*library_time)(clockid_t clock, struct timespec *out);

__attribute__((constructor)) static void open_page(void)
{
    const char *path = getenv("CLOCKS_PAGE");
    const int fd = path != NULL ? open(path, O_RDONLY) : -1;
    void *page = mmap(NULL, CLOCKS * sizeof *ahead, PROT_READ, MAP_SHARED, fd, 0);

    if (page == MAP_FAILED)
        abort();
    ahead = page;
    shifts_all = getenv("CLOCKS_ALL") != NULL;
    close(fd);
#ifndef SYS_clock_gettime64 /* on 32-bit systems, this name is for a 32-bit time_t */
    *(void **)&library_time = dlsym(RTLD_NEXT, "clock_gettime");
#endif
}

static int real_time(clockid_t clock, struct timespec *out)
{
    return library_time != NULL ? library_time(clock, out) : (int)syscall(GET_TIME, clock, out);
}

int clock_gettime(clockid_t clock, struct timespec *out)
{
    const int result = real_time(clock, out);

    if (ahead != NULL)
        out->tv_sec += clock == CLOCK_REALTIME    ? ahead[WALL]
                       : clock == CLOCK_BOOTTIME  ? ahead[BOOT]
                       : clock == CLOCK_MONOTONIC ? ahead[MONOTONIC]
                                                  : 0;
    return result;
}

int gettimeofday(struct timeval *out, void *zone)
{
    struct timespec now = { 0 };
    const int result = (shifts_all ? clock_gettime : real_time)(CLOCK_REALTIME, &now);

    (void)zone;
    TIMESPEC_TO_TIMEVAL(out, &now);
    return result;
}

time_t time(time_t *out)
{
    struct timeval now;

    (void)gettimeofday(&now, NULL);
    if (out != NULL)
        *out = now.tv_sec;
    return now.tv_sec;
}
