/* SPDX-License-Identifier: MPL-2.0 */
/* sources.c - Turn the state of each source into fields of "status", alarms and notices. */
#include "daemon/control/diagnosis/sources.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/values.h"
#include "daemon/members/maps.h"
#include "daemon/sync/list_reports.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/words.h"

#include <inttypes.h>
#include <stdio.h>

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

static void add_own(struct node *node, struct list_report report, struct listing *alarms)
{
    const enum source_stop stop = list_source_stop(node);
    char last[LAST_READ_SIZE];

    if (report.state == LIST_OVERDUE) {
        alarm_add(alarms, ALARM("source-overdue"),
                  "chapterctl source run   (then check its timer: systemctl list-timers "
                  "--all 'chapterd*')",
                  "the scheduled import is overdue. %s", last_read(node, report.read_s, last));
        return;
    }
    alarm_add(alarms, code_of(stop), source_stop_words(stop)->remedy,
              "the scheduled import has stopped, because %s. %s", source_stop_words(stop)->text,
              last_read(node, report.read_s, last));
}

static void add_chapter(struct node *node, const char *code, struct list_report report,
                        struct listing *alarms)
{
    char last[LAST_READ_SIZE];

    alarm_add(alarms,
              ALARM("chapter-source", .chapter = code, .name = roster_name_of(node, code)),
              "ask that chapter's operator to run chapterctl source show",
              "the scheduled import of %s %s, so its figures may be out of date. %s", code,
              report.state == LIST_STOPPED ? "has stopped" : "is overdue",
              last_read(node, report.read_s, last));
}

static void add_rejected(const struct node *node, struct listing *alarms)
{
    const uint64_t count = list_source_count(node, "rejected");

    if (count == 0)
        return;
    alarm_add(alarms, ALARM("source-rejected", .count = count),
              "chapterctl source run   (shows the rows to fix)",
              "the scheduled import rejected %" PRIu64 " %s of the list", count,
              words_plural(count, "row", "rows"));
}

/* Members whose absence the operator has accepted are only a notice. */
static void add_missing(const struct node *node, bool is_alarm, struct listing *list)
{
    const uint64_t count = list_source_count(node, "missing");

    if (count == 0 || is_alarm != list_source_lacks_members(node))
        return;
    alarm_add(list, ALARM("source-missing", .count = count, .mild = !is_alarm),
              "chapterctl source run   (shows who is missing)",
              "%" PRIu64
              " %s not in the list of the scheduled import. Add them to the list, or "
              "change their status here",
              count, words_plural(count, "member is", "members are"));
}

/* A question is an alarm if the source has a new column that is not read meanwhile. */
static void add_question(struct node *node, bool is_alarm, struct listing *list)
{
    if (maps_have_question(node) &&
        is_alarm == (list_source_count(node, "column_questions") != 0))
        alarm_add(list, ALARM("list-question", .mild = !is_alarm),
                  list_source_count(node, "questions") != 0
                      ? "chapterctl source run   (shows the question)"
                      : "chapterctl import FILE   (shows the question)",
                  "an imported list has an open question about who counts, or in which class");
}

void sources_add_alarms(struct node *node, struct listing *alarms)
{
    uint32_t order[ORIGINS_MAX];
    const size_t feeds = feeds_order(node, order);

    for (size_t i = 0; i < feeds; i++) {
        const struct list_report report = list_reports_of(node, order[i]);

        if (report.state != LIST_OVERDUE && report.state != LIST_STOPPED)
            continue;
        if (order[i] == node->feeds->own)
            add_own(node, report, alarms);
        else
            add_chapter(node, node->feeds->list[order[i]]->replica.feed.origin, report, alarms);
    }
    add_rejected(node, alarms);
    add_missing(node, true, alarms);
    add_question(node, true, alarms);
}

void sources_add_notices(struct node *node, struct listing *notices)
{
    add_missing(node, false, notices);
    add_question(node, false, notices);
}

void sources_explain(struct node *node, uint32_t feed, struct finding *finding)
{
    const struct list_report report = list_reports_of(node, feed);
    const char *code = node->feeds->list[feed]->replica.feed.origin;
    char last[LAST_READ_SIZE];

    if (finding->cause != CAUSE_NONE || report.state <= LIST_FRESH)
        return;
    finding->text[0] = '\0';
    finding_remedy(finding, "at %s: chapterctl source show", code);
    (void)finding_is(
        finding, CAUSE_NONE,
        "%s is in sync, but its scheduled import is %s, so its figures may be out of date. %s",
        code, sources_state_name(report.state), last_read(node, report.read_s, last));
}
