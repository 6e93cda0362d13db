/* SPDX-License-Identifier: MPL-2.0 */
/* request.c - Help command handlers to report errors, read the store and resolve arguments. */
#include "daemon/control/request.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/words.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static void end_on_character(char text[CONTROL_TEXT_SIZE])
{
    size_t size = strlen(text);

    if (size < CONTROL_TEXT_SIZE - 1)
        return;
    while (size > 0 && ((uint8_t)text[size - 1] & 0xc0) == 0x80)
        size--;
    if (size > 0 && (uint8_t)text[size - 1] >= 0xc0)
        size--;
    text[size] = '\0';
}

__attribute__((format(printf, 3, 0))) static void set_texts(struct request *request,
                                                            const char *remedy,
                                                            const char *format,
                                                            va_list arguments)
{
    (void)vsnprintf(request->error, sizeof request->error, format, arguments);
    (void)snprintf(request->remedy, sizeof request->remedy, "%s", remedy);
    end_on_character(request->error);
    end_on_character(request->remedy);
}

enum status request_error(struct request *request, enum status status, const char *remedy,
                          const char *format, ...)
{
    va_list arguments;

    request->refusal = (struct refusal_copy){ 0 };
    va_start(arguments, format);
    set_texts(request, remedy, format, arguments);
    va_end(arguments);
    return status;
}

enum status request_refuse(struct request *request, struct refusal refusal, enum status status,
                           const char *remedy, const char *format, ...)
{
    va_list arguments;

    request->refusal = refusal_copy_of(refusal);
    va_start(arguments, format);
    set_texts(request, remedy, format, arguments);
    va_end(arguments);
    return status;
}

const char *request_quote(struct slice text, char out[CONTROL_QUOTE_SIZE])
{
    size_t size = text.size;

    if (size >= CONTROL_QUOTE_SIZE) {
        size = CONTROL_QUOTE_SIZE - 1;
        while (size > 0 && (text.data[size] & 0xc0) == 0x80)
            size--;
    }
    if (size > 0)
        memcpy(out, text.data, size);
    out[size] = '\0';
    return out;
}

enum status request_store_error(struct request *request, enum status status)
{
    return request_error(request, status,
                         "chapterctl verify --deep   (also check the daemon's log)",
                         "the store could not be read: %s", status_text(status));
}

enum status request_read(struct request *request, struct store_txn **out_txn)
{
    struct store_txn *txn = turn_read(request->node);

    if (txn == NULL)
        return request_store_error(request, request->node->turn->error);
    *out_txn = txn;
    return OK;
}

/* Find a chapter by part of its name, so that "luxembourg" can suggest the code lu. */
static const char *code_of_name(const struct node *node, const char *word)
{
    const char *code = NULL;

    for (size_t i = 0; i < node->roster->count && strlen(word) > 2; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (strcasestr(entry->name, word) == NULL)
            continue;
        if (code != NULL)
            return NULL; /* ambiguous */
        code = entry->code;
    }
    return code;
}

enum status request_unknown_chapter(struct request *request, const char *code)
{
    const struct node *node = request->node;
    const char *codes[ORIGINS_MAX];
    const char *meant = code_of_name(node, code);
    const struct refusal refusal = REFUSAL("no-chapter", .chapter = code);

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        codes[i] = node->feeds->list[i]->replica.feed.origin;
    if (meant == NULL)
        meant = words_nearest(code, codes, node->feeds->replica.feed_count);
    if (meant == NULL)
        return request_refuse(request, refusal, NOT_FOUND, "chapterctl chapters list",
                              "no chapter has the code %s", code);
    return request_refuse(request, refusal, NOT_FOUND, "chapterctl chapters list",
                          "no chapter has the code %s; did you mean %s?", code, meant);
}

enum status request_limit(struct request *request, uint64_t *out_limit)
{
    const struct argument *limit = ARGUMENT(request, limit);

    if (limit->given && limit->number == 0)
        return request_error(request, USAGE, "omit the limit", "\"limit\" must be at least 1");
    *out_limit = limit->given && limit->number < CONTROL_PAGE_ROWS_MAX ? limit->number
                                                                       : CONTROL_PAGE_ROWS_MAX;
    return OK;
}

enum status request_feed(struct request *request, const struct argument *chapter,
                         uint32_t *out_feed)
{
    uint32_t feed = NO_PEER;

    if (chapter->given && (feed = feeds_find(request->node, chapter->code)) == NO_PEER)
        return request_unknown_chapter(request, chapter->code);
    *out_feed = feed;
    return OK;
}

bool request_is_parked(struct request *request)
{
    if (request->stage == REQUEST_PARKED)
        return true;
    request->due_ms = turn_now(request->node);
    return false;
}

void request_name_writer(const struct request *request, char *out, size_t size)
{
    if (ARGUMENT(request, who)->given &&
        slice_copy_text(ARGUMENT(request, who)->text, out, size))
        return;
    if (request->uid >= 0)
        (void)snprintf(out, size, "uid %lld", (long long)request->uid);
    else
        (void)snprintf(out, size, "uid unknown");
}

enum status request_continue_later(struct request *request)
{
    request->due_ms = turn_now(request->node);
    return AGAIN;
}

bool request_keeps_waiting(struct request *request)
{
    const uint64_t wait_ms = ARGUMENT(request, wait_ms)->number;

    request->due_ms = request->arrived_ms +
                      (int64_t)(wait_ms < CONTROL_WAIT_MS_MAX ? wait_ms : CONTROL_WAIT_MS_MAX);
    return turn_now(request->node) < request->due_ms;
}
