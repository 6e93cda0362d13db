/* SPDX-License-Identifier: MPL-2.0 */
/* source.c - Handle the "source.*" commands, which keep the settings and the outcome of the
 * scheduled import.  Only "source.report" and "source.answer" are for the web UI. */
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/sources.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/records/restored.h"
#include "daemon/sync/list_reports.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"

#define SET_REMEDY "chapterctl help source set"

static enum status check_message(struct request *request)
{
    if (ARGUMENT(request, fields)->text.size <= SOURCE_REPORT_SIZE_MAX)
        return OK;
    return request_error(request, TOO_LARGE, SET_REMEDY,
                         "a report or a reply can have at most %d bytes",
                         SOURCE_REPORT_SIZE_MAX);
}

/* The web server does not forward these commands.  It also names its user in "who". */
static enum status check_request(struct request *request)
{
    if (ARGUMENT(request, who)->given)
        return request_error(request, DENIED, "ask the operator of this machine",
                             "only the operator may see or change the source");
    if (ARGUMENT(request, notes)->text.size > LIST_MAP_SIZE_MAX ||
        ARGUMENT(request, options)->text.size > LIST_MAP_SIZE_MAX)
        return request_error(request, TOO_LARGE, SET_REMEDY,
                             "the options or notes of a source can have at most %d bytes",
                             LIST_MAP_SIZE_MAX);
    return check_message(request);
}

static enum status check_source(struct request *request)
{
    const enum status status = check_request(request);

    if (status != OK || request->node->list_source->every_s != 0)
        return status;
    return request_error(request, NOT_FOUND, SET_REMEDY, "this node has no source");
}

static void write_source(struct node *node, struct mp_writer *writer)
{
    const struct list_source *source = node->list_source;
    const enum source_stop stop = list_source_stop(node);

    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "cause",
                         slice_of_text(stop == STOP_NONE ? "" : source_stop_words(stop)->name));
    mp_write_key_bool(writer, "due", list_source_is_due(node));
    mp_write_key_uint(writer, "every_seconds", source->every_s);
    value_write_key_time(writer, "last_read", source->read_s);
    value_write_key_time(writer, "last_run", source->tried_s);
    mp_write_key_text(writer, "location", source->location);
    value_write_key(writer, "notes", slice_of(source->notes.bytes, source->notes.size));
    value_write_key(writer, "options", slice_of(source->options.bytes, source->options.size));
    value_write_key_time(writer, "running_since", source->begun_s);
    mp_write_key_text(writer, "state", sources_state_name(list_source_report(node).state));
    mp_write_key_bool(writer, "undone", source->undone);
    mp_map_end(writer, map);
}

static enum status answer(struct node *node, struct mp_writer *writer, enum status status)
{
    if (status != OK)
        return status;
    mp_write_map(writer, 1);
    mp_write_text(writer, "source");
    if (node->list_source->every_s == 0)
        mp_write_nil(writer);
    else
        write_source(node, writer);
    return OK;
}

enum status control_source_show(struct request *request, struct mp_writer *writer)
{
    return answer(request->node, writer, check_request(request));
}

enum status control_source_set(struct request *request, struct mp_writer *writer)
{
    const struct slice location = ARGUMENT(request, location)->text;
    const uint64_t every_s = ARGUMENT(request, every_s)->number;
    const enum status status = check_request(request);

    if (status != OK)
        return status;
    if (location.size == 0 || location.size >= LIST_LOCATION_SIZE)
        return request_error(request, USAGE, SET_REMEDY,
                             "the link or file name must have 1 to %d bytes",
                             LIST_LOCATION_SIZE - 1);
    if (every_s < LIST_EVERY_MIN_S || every_s > LIST_EVERY_MAX_S)
        return request_error(request, USAGE, SET_REMEDY,
                             "the interval must be between 5 minutes (5m) and 30 days (30d)");
    log_event(LOG_NOTICE, "event=source_set uid=%lld", (long long)request->uid);
    list_reports_send(request->node);
    return answer(
        request->node, writer,
        list_source_set(request->node, location, every_s, ARGUMENT(request, options)->text));
}

enum status control_source_remove(struct request *request, struct mp_writer *writer)
{
    const enum status status = check_source(request);

    if (status != OK)
        return status;
    log_event(LOG_NOTICE, "event=source_removed uid=%lld", (long long)request->uid);
    list_reports_send(request->node);
    return answer(request->node, writer, list_source_remove(request->node));
}

/* A node that may not write yet can still lack members, whom the run would add again. */
enum status control_source_begin(struct request *request, struct mp_writer *writer)
{
    enum status status;

    if ((status = check_source(request)) != OK ||
        (status = server_may_write_for(request, SIGNING_UNSUBSCRIPTION)) != OK)
        return status;
    return answer(request->node, writer,
                  list_source_begin(request->node, ARGUMENT(request, notes)->text,
                                    ARGUMENT(request, confirm)->flag));
}

enum status control_source_end(struct request *request, struct mp_writer *writer)
{
    struct list_exchange *exchange = request->node->list_exchange;
    const struct argument *seen = ARGUMENT(request, count);
    const enum status status = check_source(request);
    enum source_stop stop;

    if (status != OK)
        return status;
    if (!source_stop_find(ARGUMENT(request, outcome)->text, &stop))
        return request_error(request, USAGE, "let chapterctl source run send this request",
                             "\"outcome\" must be \"ok\" or a cause");
    /* A reply that arrived during the run is for the next one. */
    exchange->waiting &= seen->given && seen->number != exchange->replies;
    if (stop == STOP_NONE && !exchange->waiting)
        list_message_set(&exchange->reply, SLICE_NONE);
    if (ARGUMENT(request, fields)->given || stop != request->node->list_source->stop)
        list_message_set(&exchange->report, ARGUMENT(request, fields)->text);
    list_reports_send(request->node);
    return answer(request->node, writer,
                  list_source_end(request->node, ARGUMENT(request, notes)->text, stop));
}

/* value_write() would cut off the questions, which are nested too deeply for it. */
static void write_message(struct mp_writer *writer, const char *key,
                          const struct list_message *message)
{
    mp_write_text(writer, key);
    if (message->size == 0)
        mp_write_nil(writer);
    else
        mp_write_raw(writer, slice_of(message->bytes, message->size));
}

enum status control_source_report(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const struct list_exchange *exchange = node->list_exchange;
    const enum source_stop stop = list_source_stop(node);

    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "cause",
                         slice_of_text(stop == STOP_NONE ? "" : source_stop_words(stop)->name));
    if (restored_get(node).doubts_list)
        mp_write_key_bool(writer, "doubts_list", true);
    value_write_key_time(writer, "last_read", node->list_source->read_s);
    mp_write_key_uint(writer, "replies", exchange->replies);
    write_message(writer, "reply", &exchange->reply);
    write_message(writer, "report", &exchange->report);
    mp_write_key_text(writer, "state", sources_state_name(list_source_report(node).state));
    mp_write_key_bool(writer, "waiting", exchange->waiting);
    mp_map_end(writer, map);
    return OK;
}

enum status control_source_answer(struct request *request, struct mp_writer *writer)
{
    struct list_exchange *exchange = request->node->list_exchange;
    const enum status status = check_message(request);

    if (status != OK)
        return status;
    if (request->node->list_source->every_s == 0)
        return request_error(request, NOT_FOUND, SET_REMEDY, "this node has no source");
    log_event(LOG_NOTICE, "event=source_answered uid=%lld", (long long)request->uid);
    list_message_set(&exchange->reply, ARGUMENT(request, fields)->text);
    exchange->replies++;
    exchange->waiting = true;
    return control_source_report(request, writer);
}
