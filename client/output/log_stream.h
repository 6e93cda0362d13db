/* SPDX-License-Identifier: MPL-2.0 */
/* log_stream.h - Keep a server running when the reader of its standard error stands still.
 *
 * `chapterd-pg run`, `chapterctl web` and `chapterctl metrics --listen` call this before they
 * begin to serve.  It also covers what libraries such as libpq print. */
#ifndef CHAPTERD_OUTPUT_LOG_STREAM_H
#define CHAPTERD_OUTPUT_LOG_STREAM_H

#include <stdbool.h>

/* Replace `stderr` with a stream that passes whole lines to proto/base/log_queue.h.  This may
 * start a thread, so call it after any restriction that applies only to later threads. */
void log_stream_begin(bool json);

#endif
