/* SPDX-License-Identifier: MPL-2.0 */
/* log_queue.h - Write a log to standard error without ever waiting for its reader.
 *
 * Standard error may be a pipe, a socket or a terminal that takes no more bytes. O_NONBLOCK is
 * no way out, because other processes share that flag. So a thread does the writing, and lines
 * that do not fit into its queue are dropped and counted. The daemon (turn/log.c) and the
 * client's servers (output/log_stream.h) log through this module. */
#ifndef CHAPTERD_LOG_QUEUE_H
#define CHAPTERD_LOG_QUEUE_H

#include <stddef.h>
#include <stdint.h>

#define LOG_LINE_SIZE 4096 /* a write of this size to a pipe is atomic */
#define LOG_QUEUE_SIZE ((size_t)32 * 1024)

/* Format the line that stands in for `count` dropped lines, and return its size. This may be
 * called in any thread. */
typedef size_t log_gap_line(uint64_t count, char out[LOG_LINE_SIZE]);

/* Start the thread, unless standard error is a regular file, which has no reader to wait for.
 * Without the thread, log_queue_put() writes at once. */
void log_queue_start(log_gap_line *gap_line);
/* Log a line that ends with a newline. A line above LOG_LINE_SIZE is dropped. */
void log_queue_put(const char *line, size_t size);
/* Give the queued lines up to a second to be written. exit() and abort() call this, and a
 * signal handler may. */
void log_queue_flush(void);
/* Return the number of lines that were dropped or could not be written. */
uint64_t log_queue_dropped(void);

#endif
