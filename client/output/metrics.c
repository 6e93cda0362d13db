/* SPDX-License-Identifier: MPL-2.0 */
/* metrics.c - Write each Prometheus metric with its help text and type. */
#include "client/output/metrics.h"

#include <string.h>

#include "chapterd/control.h"
#include "client/base/time.h"
#include "client/output/json.h"

static void begin(FILE *stream, const char *name, const char *type, const char *help)
{
    fprintf(stream, "# HELP chapterd_%s %s\n# TYPE chapterd_%s %s\n", name, help, name, type);
}

static void gauge(FILE *stream, const char *name, const char *help, json_int_t value)
{
    begin(stream, name, "gauge", help);
    fprintf(stream, "chapterd_%s %lld\n", name, value);
}

/* Write a label value, quoted and escaped for Prometheus. */
static void write_value(FILE *stream, const char *text)
{
    fputc('"', stream);
    for (; *text != '\0'; text++)
        if (*text == '\n')
            fputs("\\n", stream);
        else
            fprintf(stream, "%s%c", *text == '"' || *text == '\\' ? "\\" : "", *text);
    fputc('"', stream);
}

/* --- counts by state ---------------------------------------------------------------------- */

/* Count the rows for each word.  Unknown words from a newer daemon count as "other", which
 * keeps the set of labels bounded. */
static void tally(FILE *stream, const char *name, const char *help, const json_t *rows,
                  const char *key, const char *const *words)
{
    size_t left = json_array_size(rows);

    begin(stream, name, "gauge", help);
    for (; *words != NULL; words++) {
        const size_t count = json_count_with(rows, key, *words);

        fprintf(stream, "chapterd_%s{%s=\"%s\"} %zu\n", name, key, *words, count);
        left -= count;
    }
    fprintf(stream, "chapterd_%s{%s=\"other\"} %zu\n", name, key, left);
}

static void write_node(FILE *stream, const json_t *node)
{
    static const char *const states[] = { "ok",          "catching-up", "alone",
                                          "quarantined", "recovering",  NULL };
    static const char *const labels[] = { "chapter", "role", "version" };
    json_t *rows = json_pack("[O]", node);

    begin(stream, "info", "gauge", "Identity of this node, in the labels. Always 1.");
    for (size_t i = 0; i < COUNT_OF(labels); i++) {
        fprintf(stream, "%s%s=", i == 0 ? "chapterd_info{" : ",", labels[i]);
        write_value(stream, json_text(node, labels[i]));
    }
    fputs("} 1\n", stream);
    tally(stream, "node_state", "1 for the node's current state, 0 for the others.", rows,
          "state", states);
    gauge(stream, "uptime_seconds", "Time since the daemon started.",
          json_count(node, "uptime_seconds"));
    if (json_is_object(json_object_get(node, "at_hq")))
        gauge(stream, "undelivered_seconds",
              "Time for which changes made here have been waiting to reach HQ, or 0 if HQ has "
              "them all.",
              json_count(json_object_get(node, "at_hq"), "behind_seconds"));
    if (json_is_object(json_object_get(node, "at_hq")))
        gauge(stream, "delivering",
              "1 while HQ is making progress in a long fetch of changes made here.",
              json_flag(json_object_get(node, "at_hq"), "arriving"));
    json_decref(rows);
}

static void write_backup(FILE *stream, const json_t *backup)
{
    const json_t *failure = json_object_get(backup, "failure");

    gauge(stream, "backup_due",
          "1 if changes have waited a day for a holder, or automatic backups keep failing.",
          json_flag(backup, "due"));
    if (json_is_integer(json_object_get(backup, "age_seconds")))
        gauge(stream, "backup_age_seconds",
              "Age of the last local backup. Absent if there is none or its age is unknown.",
              json_count(backup, "age_seconds"));
    if (failure != NULL) {
        begin(stream, "backup_failing_seconds", "gauge",
              "Time since automatic backups began to fail. Absent while they work.");
        fputs("chapterd_backup_failing_seconds{cause=", stream);
        write_value(stream, json_text(failure, "cause"));
        fprintf(stream, "} %lld\n", json_count(failure, "age_seconds"));
    }
}

static void write_held(FILE *stream, const json_t *held)
{
    json_int_t age_s = -1;

    gauge(stream, "backup_away_due",
          "1 if changes have waited a day for another machine to hold them, 0 if not.",
          json_flag(held, "unheld"));
    JSON_FOR_EACH (holder, json_object_get(held, "holders"))
        if (json_flag(holder, "elsewhere") &&
            json_is_integer(json_object_get(holder, "age_seconds")) &&
            (age_s < 0 || json_count(holder, "age_seconds") < age_s))
            age_s = json_count(holder, "age_seconds");
    if (age_s >= 0)
        gauge(stream, "backup_away_age_seconds",
              "Age of the newest backup that another machine holds. It grows while nothing "
              "changes.",
              age_s);
}

/* --- a series for each chapter ------------------------------------------------------------ */

static const struct {
    const char *name;
    const char *key;
    const char *help;
    const char *left_out; /* only the feeds with this "left_out"; NULL: all feeds */
} feed_metrics[] = {
    { "feed_members", "members",
      "Members in this node's copy of the chapter's data, of any status.", NULL },
    { "feed_active_members", "active",
      "Active memberships in this node's copy of the chapter's data, including linked ones.",
      "" },
    { "feed_linked_members", "linked", "Active memberships of people who are counted at HQ.",
      "" },
    { "feed_group_members", "active",
      "Active members of an interest group, which are in no total.", "group" },
    { "feed_revoked_members", "active",
      "Active members of a revoked chapter, which are in no total.", "revoked" },
    { "feed_sequence", "seq", "Sequence number of the chapter's newest change on this node.",
      NULL },
    { "feed_behind_changes", "behind_changes",
      "Changes that are known to exist but have not arrived here.", NULL },
    { "feed_behind_seconds", "behind_seconds",
      "Time for which this node has been missing a change that it knows about.", NULL },
};

static void write_of_feed(FILE *stream, const char *name, const json_t *feed, json_int_t value)
{
    fprintf(stream, "chapterd_%s{chapter=", name);
    write_value(stream, json_text(feed, "chapter"));
    fprintf(stream, "} %lld\n", value);
}

static void write_feeds(FILE *stream, const json_t *feeds)
{
    static const char *const states[] = { "current", "behind",  "stale",
                                          "forked",  "revoked", NULL };

    tally(stream, "feeds",
          "Number of feeds (one per chapter and one for HQ, including this node's), by state.",
          feeds, "state", states);
    for (size_t i = 0; i < COUNT_OF(feed_metrics); i++) {
        begin(stream, feed_metrics[i].name, "gauge", feed_metrics[i].help);
        JSON_FOR_EACH (feed, feeds) {
            if (feed_metrics[i].left_out != NULL &&
                strcmp(json_text(feed, "left_out"), feed_metrics[i].left_out) != 0)
                continue;
            write_of_feed(stream, feed_metrics[i].name, feed,
                          json_count(feed, feed_metrics[i].key));
        }
    }
    begin(
        stream, "feed_arriving", "gauge",
        "1 while missing changes are on their way in a long transfer that is making progress.");
    JSON_FOR_EACH (feed, feeds)
        write_of_feed(stream, "feed_arriving", feed, json_flag(feed, "arriving"));
    begin(stream, "feed_heard_timestamp_seconds", "gauge",
          "Time of the last contact with the chapter, or since which one has been awaited.");
    JSON_FOR_EACH (feed, feeds) {
        int64_t heard;

        if (strcmp(json_text(feed, "state"), "revoked") != 0 &&
            (time_parse(json_text(feed, "head_time"), 0, &heard) ||
             time_parse(json_text(feed, "silent_since"), 0, &heard)))
            write_of_feed(stream, "feed_heard_timestamp_seconds", feed, heard);
    }
}

/* --- counters ----------------------------------------------------------------------------- */

static void write_counters(FILE *stream, const json_t *counters)
{
    static const struct {
        const char *name;
        const char *metric;
        const char *help;
    } rows[] = {
#define COUNTER_ROW(name, text)                                                                \
    { #name, #name "_total", "Total since the daemon started: " text "." },
        COUNTER_TABLE(COUNTER_ROW) TRAFFIC_TABLE(COUNTER_ROW)
#undef COUNTER_ROW
    };

    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        if (!json_is_integer(json_object_get(counters, rows[i].name)))
            continue;
        begin(stream, rows[i].metric, "counter", rows[i].help);
        fprintf(stream, "chapterd_%s %lld\n", rows[i].metric,
                json_count(counters, rows[i].name));
    }
    gauge(stream, "store_used_bytes", "Bytes in use in the database.",
          json_count(counters, "store_used_bytes"));
}

void metrics_write(FILE *stream, const json_t *status)
{
    static const char *const peer_states[] = { "up", "connecting", "denied", "down", NULL };
    static const char *const levels[] = { "critical", "warning", "passing", NULL };

    gauge(stream, "up", "1 if the daemon answers, 0 if not.", status != NULL);
    if (status == NULL)
        return;
    write_node(stream, json_object_get(status, "node"));
    write_backup(stream, json_object_get(json_object_get(status, "node"), "backup"));
    write_held(stream, json_object_get(json_object_get(status, "node"), "held"));
    tally(stream, "alarms", "Number of alarms that need an operator's attention, by level.",
          json_object_get(status, "alarms"), "level", levels);
    gauge(stream, "members", "Members of the federation, as in chapterctl counts.",
          json_count(status, "members"));
    write_feeds(stream, json_object_get(status, "feeds"));
    tally(stream, "peers",
          "Number of peers (other nodes with a connection to or from this one), by state.",
          json_object_get(status, "peers"), "state", peer_states);
    write_counters(stream, json_object_get(status, "counters"));
}
