/* SPDX-License-Identifier: MPL-2.0 */
/* log.c - Format each log event as one line of text or JSON on standard error.
 *
 * Values can come from untrusted peers, so both formats pass them through words_escape(). */
#include "daemon/turn/log.h"
#include "daemon/io/clock.h"
#include "proto/base/advice.h"
#include "proto/base/log_queue.h"
#include "proto/base/words.h"

#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define TEXT_SIZE 2048 /* an event as its caller formatted it */
#define KEY_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789_"

static _Atomic enum log_form log_form = LOG_AS_TEXT;

static enum log_level log_level = LOG_NOTICE;

void log_set_form(enum log_form form)
{
    log_form = form;
}

void log_set_level(enum log_level level)
{
    log_level = level;
}

/* A ring buffer of recent lines. It has a lock because the backup thread also logs. */
static struct {
    pthread_mutex_t lock;
    size_t next;
    bool full;
    char bytes[LOG_KEPT_SIZE];
} kept = { .lock = PTHREAD_MUTEX_INITIALIZER };

static void keep(const char *bytes, size_t size)
{
    (void)pthread_mutex_lock(&kept.lock);
    for (size_t i = 0; i < size; i++) {
        kept.bytes[kept.next++] = bytes[i];
        kept.full |= kept.next == sizeof kept.bytes;
        kept.next %= sizeof kept.bytes;
    }
    (void)pthread_mutex_unlock(&kept.lock);
}

size_t log_recent(char out[LOG_KEPT_SIZE])
{
    size_t size = 0;
    size_t cut = 0;

    (void)pthread_mutex_lock(&kept.lock);
    if (kept.full) {
        size = sizeof kept.bytes - kept.next;
        memcpy(out, kept.bytes + kept.next, size);
    }
    memcpy(out + size, kept.bytes, kept.next);
    size += kept.next;
    if (kept.full) { /* skip the oldest line, which is partly overwritten */
        while (cut < size && out[cut++] != '\n')
            ;
        memmove(out, out + cut, size - cut);
    }
    (void)pthread_mutex_unlock(&kept.lock);
    return size - cut;
}

static const char *level_name(enum log_level level)
{
    static const char *const names[] = { "error", "warning", "notice", "debug" };

    return names[level];
}

struct line {
    size_t size;
    char bytes[LOG_LINE_SIZE];
};

static void add(struct line *line, const char *bytes, size_t size)
{
    if (line->size + size + 2 > sizeof line->bytes) /* "}\n" always fits */
        return;
    memcpy(line->bytes + line->size, bytes, size);
    line->size += size;
}

static void add_text(struct line *line, const char *text)
{
    add(line, text, strlen(text));
}

struct pair {
    struct slice key;
    struct slice value;
    bool quoted;
};

/* Parse key=word or key="words". Any other text is taken whole, under the key "text". A quoted
 * value ends only at a quote that is followed by a space or the end, so it may contain
 * quotes. */
static bool next_pair(const char **at, struct pair *out_pair)
{
    const char *key = *at + strspn(*at, " ");
    const size_t key_size = strspn(key, KEY_CHARACTERS);
    const char *value = key + key_size + 1;
    const char *end;

    if (*key == '\0')
        return false;
    if (key_size == 0 || key[key_size] != '=') {
        *out_pair = (struct pair){ slice_of_text("text"), slice_of_text(key), true };
        *at = key + strlen(key);
        return true;
    }
    out_pair->key = slice_of(key, key_size);
    out_pair->quoted = *value == '"';
    if (out_pair->quoted) {
        end = ++value;
        while (*end != '\0' && !(*end == '"' && (end[1] == ' ' || end[1] == '\0')))
            end++;
        *at = *end == '"' ? end + 1 : end;
    } else {
        end = value + strcspn(value, " ");
        *at = end;
    }
    out_pair->value = slice_of(value, (size_t)(end - value));
    return true;
}

/* Check whether the value is a number that every JSON parser reads exactly. */
static bool is_number(const struct pair *pair)
{
    if (pair->quoted || pair->value.size == 0 || pair->value.size > 15 ||
        (pair->value.data[0] == '0' && pair->value.size > 1))
        return false;
    for (size_t i = 0; i < pair->value.size; i++)
        if (pair->value.data[i] < '0' || pair->value.data[i] > '9')
            return false;
    return true;
}

static void add_pair(struct line *line, const struct pair *pair)
{
    const bool json = log_form == LOG_AS_JSON;
    char value[LOG_LINE_SIZE];
    const size_t size = words_escape(value, sizeof value, pair->value, "\"\\");
    const bool bare = json ? is_number(pair) : size != 0 && strpbrk(value, " \"=\\") == NULL;
    const size_t needed = pair->key.size + size + 6;

    if (line->size + needed + 2 > sizeof line->bytes)
        return; /* never write part of a pair */
    add_text(line, json ? ",\"" : " ");
    add(line, (const char *)pair->key.data, pair->key.size);
    add_text(line, json ? "\":" : "=");
    if (!bare)
        add_text(line, "\"");
    add(line, value, size);
    if (!bare)
        add_text(line, "\"");
}

static void add_start(struct line *line, enum log_level level)
{
    const time_t now = (time_t)(clock_wall_ms() / 1000);
    struct tm utc = { 0 };
    char time_text[32];

    (void)gmtime_r(&now, &utc);
    if (strftime(time_text, sizeof time_text, "%Y-%m-%dT%H:%M:%SZ", &utc) == 0)
        time_text[0] = '\0';
    if (log_form == LOG_AS_JSON)
        add_text(line, "{\"time\":\"");
    add_text(line, time_text);
    add_text(line, log_form == LOG_AS_JSON ? "\",\"level\":\"" : " ");
    add_text(line, level_name(level));
    if (log_form == LOG_AS_JSON)
        add_text(line, "\"");
}

static void format_line(struct line *line, enum log_level level, const char *text)
{
    struct pair pair;

    add_start(line, level);
    while (next_pair(&text, &pair))
        add_pair(line, &pair);
    if (log_form == LOG_AS_JSON)
        line->bytes[line->size++] = '}';
    line->bytes[line->size++] = '\n';
}

void log_event(enum log_level level, const char *format, ...)
{
    struct line line = { .size = 0 };
    char text[TEXT_SIZE];
    char here[TEXT_SIZE];
    va_list arguments;
    int length;

    if (level > log_level)
        return;
    va_start(arguments, format);
    length = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (length < 0)
        return;
    format_line(&line, level, text);
    keep(line.bytes, line.size); /* without the socket, because a report names no files */
    if (advice_write(here, sizeof here, text) != strlen(text)) {
        line.size = 0;
        format_line(&line, level, here);
    }
    log_queue_put(line.bytes, line.size);
}

static size_t format_gap(uint64_t count, char out[LOG_LINE_SIZE])
{
    struct line line = { .size = 0 };
    char text[TEXT_SIZE];

    (void)snprintf(text, sizeof text,
                   "event=log_dropped lines=%llu remedy=\"check the program or disk that "
                   "receives this log. %s report FILE saves the latest lines, also the "
                   "dropped ones.\"",
                   (unsigned long long)count, advice_program());
    format_line(&line, LOG_WARNING, text);
    memcpy(out, line.bytes, line.size);
    return line.size;
}

void log_never_wait(void)
{
    log_queue_start(format_gap);
}
