/* SPDX-License-Identifier: MPL-2.0 */
/* log.h - Write the daemon's log to standard error, as text or as JSON.
 *
 * All logging goes through log_event(), which writes one line per event. The most recent lines
 * are also kept in memory, so that a control command can return them for troubleshooting. */
#ifndef CHAPTERD_TURN_LOG_H
#define CHAPTERD_TURN_LOG_H

#include <stddef.h>

enum log_level { LOG_ERROR, LOG_WARNING, LOG_NOTICE, LOG_DEBUG };

enum log_form { LOG_AS_TEXT, LOG_AS_JSON };

/* Log one line with the level and the key=value pairs of `format`, which starts with the event.
 * Never log a member's name or e-mail address. */
void log_event(enum log_level level, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Copy the most recent lines to `out`, oldest first and each with its newline. Return their
 * total size. */
#define LOG_KEPT_SIZE (64 * 1024)
size_t log_recent(char out[LOG_KEPT_SIZE]);
/* Drop and count the lines that standard error cannot take, instead of waiting for its reader.
 * This may start a thread (proto/base/log_queue.h). */
void log_never_wait(void);
void log_set_form(enum log_form form);
/* omit less severe lines; the default is LOG_NOTICE */
void log_set_level(enum log_level level);

#endif
