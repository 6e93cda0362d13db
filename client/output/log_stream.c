/* SPDX-License-Identifier: MPL-2.0 */
/* log_stream.c - Collect the bytes printed to `stderr` into lines for the log's queue. */
#include "client/output/log_stream.h"

#include <stdio.h>
#include <sys/types.h>

#include "proto/base/log_queue.h"
#include "proto/base/words.h"

static bool as_json;

static size_t format_gap(uint64_t count, char out[LOG_LINE_SIZE])
{
    return (size_t)snprintf(out, LOG_LINE_SIZE,
                            "%s%llu log %s dropped, because the program or disk that receives "
                            "this log took no more%s\n",
                            as_json ? "{\"notice\":\"" : "", (unsigned long long)count,
                            words_plural(count, "line was", "lines were"),
                            as_json ? "\"}" : "");
}

static ssize_t collect(void *unused, const char *bytes, size_t size)
{
    static char line[LOG_LINE_SIZE + 1]; /* the queue counts a line of this size as dropped */
    static size_t used;

    (void)unused;
    for (size_t i = 0; i < size; i++) {
        if (used < LOG_LINE_SIZE || bytes[i] == '\n')
            line[used++] = bytes[i];
        if (bytes[i] == '\n') {
            log_queue_put(line, used);
            used = 0;
        }
    }
    return (ssize_t)size;
}

void log_stream_begin(bool json)
{
    FILE *stream = fopencookie(NULL, "w", (cookie_io_functions_t){ .write = collect });

    if (stream == NULL)
        return;
    (void)setvbuf(stream, NULL, _IONBF, 0);
    as_json = json;
    log_queue_start(format_gap);
    stderr = stream;
}
