/* SPDX-License-Identifier: MPL-2.0 */
/* sources.c - Turn the state of each source into fields of "status", alarms and notices. */
#include "daemon/control/diagnosis/sources.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/values.h"
#include "daemon/sync/list_reports.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/words.h"

#include <inttypes.h>
#include <stdio.h>

#define TEXT_SIZE 256
#define LAST_READ_SIZE (SPAN_SIZE + 40)

const char *sources_state_name(enum list_state state)
{
    static const char *const names[] = {
        [LIST_NONE] = "none",       [LIST_FRESH] = "fresh",
        [LIST_WAITING] = "waiting", [LIST_INCOMPLETE] = "incomplete",
        [LIST_OVERDUE] = "overdue", [LIST_STOPPED] = "stopped",
    };

    return names[state];
}

void sources_write(struct node *node, uint32_t feed, struct mp_writer *writer)
{
    const struct list_report report = list_reports_of(node, feed);

    if (report.state == LIST_NONE)
        return;
    mp_write_text(writer, "source");
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "age_seconds");
    if (report.read_s == 0)
        mp_write_nil(writer);
    else
        mp_write_uint(writer, list_source_age_s(node, report.read_s));
    mp_write_key_uint(writer, "every_seconds", report.every_s);
    value_write_key_time(writer, "last_read", report.read_s);
    mp_write_key_text(writer, "state", sources_state_name(report.state));
    mp_map_end(writer, map);
}

void sources_write_stale(struct node *node, struct mp_writer *writer)
{
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);
    size_t stale = 0;

    for (size_t i = 0; i < count; i++)
        if (list_reports_of(node, order[i]).state > LIST_FRESH)
            order[stale++] = order[i];
    if (stale == 0)
        return;
    mp_write_text(writer, "stale_lists");
    mp_write_array(writer, stale);
    for (size_t i = 0; i < stale; i++)
        mp_write_text(writer, node->feeds->list[order[i]]->replica.feed.origin);
}

/* --- alarms and notices ------------------------------------------------------------------- */

static const char *last_read(struct node *node, uint64_t read_s, char out[LAST_READ_SIZE])
{
    char span[SPAN_SIZE];

    if (read_s == 0)
        return "The list has not been imported yet.";
    (void)snprintf(out, LAST_READ_SIZE, "The list was last read %s ago.",
                   finding_span((int64_t)list_source_age_s(node, read_s) * 1000, span));
    return out;
}

static struct alarm_code code_of(enum source_stop stop)
{
    switch (stop) {
    case STOP_UNREADABLE:
    case STOP_NOT_A_LIST:
        return ALARM("source-unreadable");
    case STOP_EMPTY:
    case STOP_MISSING:
        return ALARM("source-too-short");
    case STOP_HEADER:
        return ALARM("source-header");
    case STOP_QUESTION:
        return ALARM("source-question");
    case STOP_UNDONE:
        return ALARM("source-undone");
    default:
        return ALARM("source-stopped");
    }
}

static void write_own(struct node *node, struct list_report report, struct mp_writer *writer)
{
    const enum source_stop stop = list_source_stop(node);
    char last[LAST_READ_SIZE];
    char text[TEXT_SIZE];

    if (report.state == LIST_OVERDUE) {
        (void)snprintf(text, sizeof text, "the scheduled import is overdue. %s",
                       last_read(node, report.read_s, last));
        alarm_code_write(writer, ALARM("source-overdue"), "warning", text,
                         "chapterctl source run   (then check its timer: systemctl list-timers "
                         "--all 'chapterd*')");
        return;
    }
    (void)snprintf(text, sizeof text, "the scheduled import has stopped, because %s. %s",
                   source_stop_words(stop)->text, last_read(node, report.read_s, last));
    alarm_code_write(writer, code_of(stop), "warning", text, source_stop_words(stop)->remedy);
}

static void write_chapter(struct node *node, const char *code, struct list_report report,
                          struct mp_writer *writer)
{
    char last[LAST_READ_SIZE];
    char text[TEXT_SIZE];

    (void)snprintf(text, sizeof text,
                   "the scheduled import of %s %s, so its figures may be out of date. %s", code,
                   report.state == LIST_STOPPED ? "has stopped" : "is overdue",
                   last_read(node, report.read_s, last));
    alarm_code_write(
        writer, ALARM("chapter-source", .chapter = code, .name = roster_name_of(node, code)),
        "warning", text, "ask that chapter's operator to run chapterctl source show");
}

static size_t write_rejected(const struct node *node, struct mp_writer *writer)
{
    const uint64_t count = list_source_count(node, "rejected");
    char text[TEXT_SIZE];

    if (count == 0)
        return 0;
    (void)snprintf(text, sizeof text,
                   "the scheduled import rejected %" PRIu64 " %s of the list", count,
                   words_plural(count, "row", "rows"));
    alarm_code_write(writer, ALARM("source-rejected", .count = count), "warning", text,
                     "chapterctl source run   (shows the rows to fix)");
    return 1;
}

/* Members whose absence the operator has accepted are only a notice. */
static size_t write_missing(const struct node *node, bool is_alarm, struct mp_writer *writer)
{
    const uint64_t count = list_source_count(node, "missing");
    char text[TEXT_SIZE];

    if (count == 0 || is_alarm != list_source_lacks_members(node))
        return 0;
    (void)snprintf(text, sizeof text,
                   "%" PRIu64
                   " %s not in the list of the scheduled import. Add them to the list, or "
                   "change their status here",
                   count, words_plural(count, "member is", "members are"));
    alarm_code_write(writer, ALARM("source-missing", .count = count),
                     is_alarm ? "warning" : NULL, text,
                     "chapterctl source run   (shows who is missing)");
    return 1;
}

size_t sources_write_alarms(struct node *node, struct mp_writer *writer)
{
    uint32_t order[ORIGINS_MAX];
    const size_t feeds = feeds_order(node, order);
    size_t count = 0;

    for (size_t i = 0; i < feeds; i++) {
        const struct list_report report = list_reports_of(node, order[i]);

        if (report.state != LIST_OVERDUE && report.state != LIST_STOPPED)
            continue;
        if (order[i] == node->feeds->own)
            write_own(node, report, writer);
        else
            write_chapter(node, node->feeds->list[order[i]]->replica.feed.origin, report,
                          writer);
        count++;
    }
    count += write_rejected(node, writer);
    return count + write_missing(node, true, writer);
}

void sources_add_notices(const struct node *node, struct listing *notices)
{
    const uint64_t count = list_source_count(node, "left_out");
    char text[TEXT_SIZE];

    notices->count += write_missing(node, false, &notices->items);
    if (count == 0)
        return;
    (void)snprintf(text, sizeof text, "the scheduled import leaves out %" PRIu64 " new %s",
                   count, words_plural(count, "column", "columns"));
    alarm_code_write(&notices->items, ALARM("source-columns", .count = count), NULL, text,
                     "chapterctl source run --accept header   (imports new columns too)");
    notices->count++;
}

void sources_explain(struct node *node, uint32_t feed, struct finding *finding)
{
    const struct list_report report = list_reports_of(node, feed);
    const char *code = node->feeds->list[feed]->replica.feed.origin;
    char last[LAST_READ_SIZE];

    if (finding->cause != CAUSE_NONE || report.state <= LIST_FRESH)
        return;
    finding_remedy(finding, "at %s: chapterctl source show", code);
    (void)finding_is(
        finding, CAUSE_NONE,
        "%s is in sync, but its scheduled import is %s, so its figures may be out of date. %s",
        code, sources_state_name(report.state), last_read(node, report.read_s, last));
}
