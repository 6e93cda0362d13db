/* SPDX-License-Identifier: MPL-2.0 */
/* clocks.c - preloaded into chapterd by the tests: its wall clock and its boot clock are ahead
 * by the two numbers of seconds in the file CLOCKS_PAGE, which the test may change at any
 * time. */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#ifdef SYS_clock_gettime64
#define GET_TIME SYS_clock_gettime64
#else
#define GET_TIME SYS_clock_gettime
#endif

static const volatile int32_t *ahead;
/* The C library's function needs no system call, which would distort the benchmark. */
static int (*library_time)(clockid_t clock, struct timespec *out);

__attribute__((constructor)) static void open_page(void)
{
    const char *path = getenv("CLOCKS_PAGE");
    const int fd = path != NULL ? open(path, O_RDONLY) : -1;
    void *page = mmap(NULL, 2 * sizeof *ahead, PROT_READ, MAP_SHARED, fd, 0);

    if (page == MAP_FAILED)
        abort();
    ahead = page;
    close(fd);
#ifndef SYS_clock_gettime64 /* on 32-bit systems, this name is for a 32-bit time_t */
    *(void **)&library_time = dlsym(RTLD_NEXT, "clock_gettime");
#endif
}

int clock_gettime(clockid_t clock, struct timespec *out)
{
    const int result =
        library_time != NULL ? library_time(clock, out) : (int)syscall(GET_TIME, clock, out);

    if (ahead != NULL && (clock == CLOCK_REALTIME || clock == CLOCK_BOOTTIME))
        out->tv_sec += ahead[clock == CLOCK_BOOTTIME];
    return result;
}
