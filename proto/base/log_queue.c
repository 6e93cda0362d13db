/* SPDX-License-Identifier: MPL-2.0 */
/* log_queue.c - Queue the lines of a log, and write them one by one in a thread. */
#include "proto/base/log_queue.h"

#include "chapterd/status.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FLUSH_STEPS 100
#define FLUSH_STEP_MS 10

static struct {
    pthread_mutex_t lock;
    pthread_cond_t filled;
    log_gap_line *gap_line;
    bool has_thread;
    atomic_bool busy;  /* the thread has work left */
    uint64_t dropped;  /* in total */
    uint64_t overflow; /* lines dropped after the last one in `bytes` */
    size_t size;
    char bytes[LOG_QUEUE_SIZE];
} queue = { .lock = PTHREAD_MUTEX_INITIALIZER, .filled = PTHREAD_COND_INITIALIZER };

/* Only the thread uses this or, if there is none, the holder of the lock. */
static struct {
    uint64_t untold; /* missing lines that the log does not mention yet */
    bool torn;       /* the last write ended within a line */
} output;

/* --- writing ------------------------------------------------------------------------------ */

static bool write_all(const char *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        const ssize_t written = write(STDERR_FILENO, bytes + done, size - done);

        if (written > 0) {
            done += (size_t)written;
            output.torn = done < size;
        } else if (written < 0 && errno == EAGAIN) { /* another process has set O_NONBLOCK */
            (void)poll(&(struct pollfd){ STDERR_FILENO, POLLOUT, 0 }, 1, -1);
        } else if (written == 0 || errno != EINTR) {
            return false;
        }
    }
    return true;
}

/* Make the log ready for the next line: end a line that a full disk cut short, and say how many
 * lines are missing. */
static bool prepare_output(void)
{
    char line[LOG_LINE_SIZE];

    if (output.torn && !write_all("\n", 1))
        return false;
    if (output.untold != 0 && queue.gap_line != NULL &&
        !write_all(line, queue.gap_line(output.untold, line)))
        return false;
    output.untold = 0;
    return true;
}

static bool write_line(const char *line, size_t size)
{
    const bool written = prepare_output() && write_all(line, size);

    output.untold += !written;
    return written;
}

/* --- the thread --------------------------------------------------------------------------- */

static size_t take_line(char out[LOG_LINE_SIZE])
{
    const size_t size =
        (size_t)((const char *)memchr(queue.bytes, '\n', queue.size) - queue.bytes) + 1;

    memcpy(out, queue.bytes, size);
    queue.size -= size;
    memmove(queue.bytes, queue.bytes + size, queue.size);
    return size;
}

/* Wait for work, and write the next line or the count of those that did not fit. */
static void write_next(void)
{
    char line[LOG_LINE_SIZE];
    size_t size = 0;
    bool lost = false;

    (void)pthread_mutex_lock(&queue.lock);
    while (!queue.busy)
        (void)pthread_cond_wait(&queue.filled, &queue.lock);
    if (queue.size != 0) {
        size = take_line(line);
    } else {
        output.untold += queue.overflow;
        queue.overflow = 0;
    }
    (void)pthread_mutex_unlock(&queue.lock);
    if (size != 0)
        lost = !write_line(line, size);
    else
        (void)prepare_output(); /* the next line tries again */
    (void)pthread_mutex_lock(&queue.lock);
    queue.dropped += lost;
    queue.busy = queue.size != 0 || queue.overflow != 0;
    (void)pthread_mutex_unlock(&queue.lock);
}

static void *write_lines(void *unused)
{
    for (;;)
        write_next();
    return unused;
}

/* The last lines before an abort are those that explain it. */
static void flush_and_abort(int number)
{
    log_queue_flush();
    (void)raise(number);
}

void log_queue_start(log_gap_line *gap_line)
{
    const struct sigaction on_abort = { .sa_handler = flush_and_abort,
                                        .sa_flags = (int)SA_RESETHAND };
    struct stat found;
    pthread_t thread;
    sigset_t all;
    sigset_t before;

    queue.gap_line = gap_line;
    if (fstat(STDERR_FILENO, &found) == 0 && S_ISREG(found.st_mode))
        return;
    /* The thread must not take the program's signals, or end it with SIGPIPE or SIGTTOU. */
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    queue.has_thread = pthread_create(&thread, NULL, write_lines, NULL) == 0;
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (!queue.has_thread)
        return;
    (void)pthread_detach(thread);
    (void)atexit(log_queue_flush);
    (void)sigaction(SIGABRT, &on_abort, NULL);
}

/* --- the callers -------------------------------------------------------------------------- */

/* After an overflow, drop lines until the queue is empty. The log then has one gap, and its
 * count stands where the lines are missing. */
static void enqueue(const char *line, size_t size)
{
    if (queue.overflow != 0 || size > LOG_LINE_SIZE || size > LOG_QUEUE_SIZE - queue.size) {
        queue.overflow++;
        queue.dropped++;
    } else {
        memcpy(queue.bytes + queue.size, line, size);
        queue.size += size;
    }
    queue.busy = true;
    (void)pthread_cond_signal(&queue.filled);
}

void log_queue_put(const char *line, size_t size)
{
    ASSERT(size != 0 && line[size - 1] == '\n');
    (void)pthread_mutex_lock(&queue.lock);
    if (queue.has_thread)
        enqueue(line, size);
    else
        queue.dropped += !write_line(line, size);
    (void)pthread_mutex_unlock(&queue.lock);
}

void log_queue_flush(void)
{
    for (int i = 0; i < FLUSH_STEPS && queue.busy; i++)
        (void)poll(NULL, 0, FLUSH_STEP_MS);
}

uint64_t log_queue_dropped(void)
{
    uint64_t dropped;

    (void)pthread_mutex_lock(&queue.lock);
    dropped = queue.dropped;
    (void)pthread_mutex_unlock(&queue.lock);
    return dropped;
}
