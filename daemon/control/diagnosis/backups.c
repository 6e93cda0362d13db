/* SPDX-License-Identifier: MPL-2.0 */
/* backups.c - Compare the last backup with what this node holds today. */
#include "daemon/control/diagnosis/backups.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/values.h"
#include "daemon/days/roll_custody.h"
#include "daemon/erasure/files.h"
#include "daemon/io/clock.h"
#include "daemon/records/today.h"
#include "daemon/recovery/auto_backup.h"
#include "daemon/recovery/last_backup.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/text_add.h"

#include <stdio.h>
#include <string.h>

#define GRACE_S (7ull * DATE_SECONDS) /* so that setting up a node raises no alarm */
#define OLD_S (35ull * DATE_SECONDS)  /* a monthly backup may be a few days late */
#define AHEAD_S 3600                  /* a clock may be corrected by this much */
#define STUCK_MS 3600000
#define BACKUPS_REMEDY                                                                         \
    "chapterctl backup FILE   (then copy the file to another machine or disk)"
#define COPIED_REMEDY                                                                          \
    " If your own job copies the backups away, set backups_copied = yes in chapterd.conf, "    \
    "and apply it with config reload."

enum reason {
    NOT_DUE,
    DUE_NONE,
    DUE_KEYS,
    DUE_BACKUP_KEY,
    DUE_UNDATED,
    DUE_CHAPTERS,
    DUE_OLD,
    DUE_COPY,
    DUE_ROLL,
    DUE_FAILING
};

static const char *const reason_words[] = {
    [NOT_DUE] = "",
    [DUE_NONE] = "none",
    [DUE_KEYS] = "keys",
    [DUE_BACKUP_KEY] = "backup-key",
    [DUE_UNDATED] = "undated",
    [DUE_CHAPTERS] = "chapters",
    [DUE_OLD] = "old",
    [DUE_COPY] = "copy",
    [DUE_ROLL] = "roll",
    [DUE_FAILING] = "failing",
};

static const struct {
    const char *name, *text;
} places[] = {
    [PLACE_UNKNOWN] = { "unknown", ", possibly on the same disk as the data" },
    [PLACE_SAME_DISK] = { "same-disk", ", on the same disk as the data" },
    [PLACE_ELSEWHERE] = { "elsewhere", ", on another disk" },
    [PLACE_DOWNLOADED] = { "downloaded", " and downloaded" },
};

struct verdict {
    bool exists;
    bool dated;          /* the age is known */
    bool lacks_chapters; /* a restored HQ would refuse every chapter */
    uint64_t time_s, age_s;
    enum backup_place place;
    enum reason reason;
};

static bool holds_federation(const struct node *node)
{
    return node->self->is_hq && node->roster->count > 1;
}

/* A start in the future comes from a wrong clock, and must not put off a warning. */
static bool grace_is_over(uint64_t start_s, uint64_t now_s)
{
    return start_s > now_s + GRACE_S || now_s > start_s + GRACE_S;
}

static bool needs_first_backup(const struct node *node, struct store_txn *txn, uint64_t edits,
                               uint64_t now_s)
{
    struct store_history_entry first;

    if (holds_federation(node))
        return grace_is_over(node->self->genesis.created, now_s);
    return edits != 0 && (store_next_history(txn, 0, &first) != OK || first.number != 1 ||
                          grace_is_over(first.time_s, now_s));
}

static struct verdict judge(struct node *node, const struct backup_record *record)
{
    const uint64_t now_s = today_stamp_s(node);
    const bool roll_unsaved = roll_custody_unsaved(node) != 0;
    struct store_txn *txn = turn_read(node);
    const struct backup_record *newest =
        last_backup_is_copied(node) ? &node->last_backup->any : record;
    const struct backup_facts facts = newest->facts;
    struct verdict verdict = { .exists = newest->exists };
    char key[AGE_RECIPIENT_SIZE] = "";
    uint64_t edits = 0;

    if (txn != NULL && turn_check(node, store_last_history(txn, &edits)) == OK &&
        backup_key_read(txn, key) != OK)
        key[0] = '\0';
    verdict.place = facts.place;
    verdict.time_s = facts.time_s;
    verdict.dated =
        verdict.exists && facts.time_s >= TODAY_FIRST_S && facts.time_s <= now_s + AHEAD_S;
    verdict.age_s = now_s > facts.time_s ? now_s - facts.time_s : 0;
    verdict.lacks_chapters = verdict.exists && holds_federation(node) && !facts.has_chapters;
    if (!verdict.exists)
        verdict.reason = needs_first_backup(node, txn, edits, now_s) ? DUE_NONE : NOT_DUE;
    else if (memcmp(facts.sign_key, node->self->identity.sign.public_key, KEY_SIZE) != 0)
        verdict.reason = DUE_KEYS;
    else if (facts.key[0] != '\0' && strcmp(facts.key, key) != 0)
        verdict.reason = DUE_BACKUP_KEY;
    else if (!verdict.dated)
        verdict.reason = DUE_UNDATED;
    else if (verdict.lacks_chapters && verdict.age_s > GRACE_S)
        verdict.reason = DUE_CHAPTERS;
    else if (verdict.age_s > OLD_S && (holds_federation(node) || edits != facts.edits))
        verdict.reason = DUE_OLD;
    if (verdict.reason == NOT_DUE && roll_unsaved)
        verdict.reason = DUE_ROLL;
    return verdict;
}

/* A roll (losses.c) and failing backups have their own alarms. */
static bool is_urgent(enum reason reason)
{
    return reason != NOT_DUE && reason != DUE_ROLL && reason != DUE_FAILING;
}

/* A timer's file on HQ's own disk must not end the alarm, because it is lost with that disk. */
static struct verdict judge_last(struct node *node)
{
    struct verdict verdict = judge(node, &node->last_backup->any);
    const enum reason attended = judge(node, &node->last_backup->attended).reason;

    if (holds_federation(node) && node->last_backup->any.exists && !is_urgent(verdict.reason) &&
        is_urgent(attended))
        verdict.reason = DUE_COPY;
    if (!is_urgent(verdict.reason) && auto_backup_keeps_failing(node))
        verdict.reason = DUE_FAILING;
    return verdict;
}

static const char *flaw_of(const struct verdict *verdict)
{
    if (verdict->reason == DUE_KEYS)
        return " It holds a signing key that has been replaced since.";
    if (verdict->reason == DUE_BACKUP_KEY)
        return " Only a backup key that has been replaced since can open it.";
    if (verdict->reason == DUE_COPY)
        return " It was made automatically, and no current copy is known to be elsewhere.";
    if (verdict->lacks_chapters)
        return " No chapter had joined yet, so it cannot restore the list of chapters.";
    return verdict->reason == DUE_ROLL ? " The newest voter roll has no backup." : "";
}

static const char *risk_of(const struct node *node, const struct verdict *verdict)
{
    if (verdict->reason == DUE_ROLL || (verdict->exists && verdict->reason == NOT_DUE))
        return "";
    if (!node->self->is_hq)
        return " By default, cities, phone numbers, notes and custom fields exist only on this "
               "node.";
    return verdict->exists ? " The names of HQ's own members and the amounts of income exist "
                             "only on this node."
                           : " If HQ's disk is lost, the federation must be founded again.";
}

/* A backup that is not due yet has no remedy, so its text gives the advice. */
static const char *advice_of(const struct verdict *verdict)
{
    return verdict->reason == NOT_DUE && (!verdict->exists || verdict->lacks_chapters)
               ? " Make a backup soon with chapterctl backup FILE."
               : "";
}

static void describe(const struct node *node, const struct verdict *verdict,
                     char out_text[BACKUPS_TEXT_SIZE])
{
    char last[128] = "no backup of this node is recorded";
    char span[SPAN_SIZE];

    if (verdict->dated)
        (void)snprintf(last, sizeof last, "the last backup was made %s ago%s",
                       finding_span((int64_t)verdict->age_s * 1000, span),
                       places[verdict->place].text);
    else if (verdict->exists)
        (void)snprintf(last, sizeof last,
                       "the age of the last backup is unknown, because the date was wrong when "
                       "it was made or is wrong today");
    (void)snprintf(out_text, BACKUPS_TEXT_SIZE, "%s.%s%s%s", last, flaw_of(verdict),
                   risk_of(node, verdict), advice_of(verdict));
}

/* This is never an alarm, because the daemon cannot see a job that copies the files away. */
static bool needs_copy(struct node *node)
{
    return judge_last(node).reason == NOT_DUE &&
           judge(node, &node->last_backup->away).reason != NOT_DUE;
}

static const char *failure_date(const struct node *node, char out[DATE_TEXT_SIZE])
{
    return date_format((int32_t)(node->auto_backup->since_s / DATE_SECONDS), out);
}

static void describe_failure(struct node *node, char out_text[BACKUPS_TEXT_SIZE],
                             char out_remedy[BACKUPS_TEXT_SIZE])
{
    const struct backup_fault *fault = &node->auto_backup->fault;
    char buffer[BACKUP_FAULT_TEXT_SIZE], date[DATE_TEXT_SIZE], last[DATE_TEXT_SIZE];
    const char *cause = backup_fault_text(fault, buffer);

    if (auto_backup_keeps_failing(node))
        (void)snprintf(out_text, BACKUPS_TEXT_SIZE,
                       "automatic backups have been failing since %s: %s (last tried on %s)",
                       failure_date(node, date), cause,
                       date_format((int32_t)(node->auto_backup->last_s / DATE_SECONDS), last));
    else
        (void)snprintf(out_text, BACKUPS_TEXT_SIZE, "the last automatic backup failed: %s",
                       cause);
    (void)snprintf(out_remedy, BACKUPS_TEXT_SIZE, "%s. Then run chapterctl backup --due",
                   backup_fault_remedy(fault));
}

void backups_describe(struct node *node, char out_text[BACKUPS_TEXT_SIZE],
                      char out_remedy[BACKUPS_TEXT_SIZE])
{
    const struct verdict verdict = judge_last(node);

    if (auto_backup_keeps_failing(node)) {
        describe_failure(node, out_text, out_remedy);
        text_add(out_text, BACKUPS_TEXT_SIZE, ".");
        return;
    }
    describe(node, &verdict, out_text);
    if (needs_copy(node))
        text_add(out_text, BACKUPS_TEXT_SIZE, " Keep a copy somewhere else.");
    (void)snprintf(out_remedy, BACKUPS_TEXT_SIZE, "%s",
                   verdict.reason != NOT_DUE ? BACKUPS_REMEDY : "");
}

static void write_failure(struct node *node, struct mp_writer *writer)
{
    const struct auto_backup *state = node->auto_backup;
    const uint64_t now_s = today_stamp_s(node);

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "age_seconds",
                      now_s > state->since_s ? now_s - state->since_s : 0);
    mp_write_key_text(writer, "cause", backup_fault_word(&state->fault));
    value_write_key_time(writer, "since", state->since_s);
    mp_map_end(writer, map);
}

static void write_verdict(struct node *node, const struct backup_record *record,
                          struct mp_writer *writer)
{
    const struct verdict verdict =
        record == &node->last_backup->any ? judge_last(node) : judge(node, record);

    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "age_seconds", verdict.dated, verdict.age_s);
    if (record == &node->last_backup->any) {
        mp_write_text(writer, "away");
        write_verdict(node, &node->last_backup->away, writer);
    }
    mp_write_key_bool(writer, "due", verdict.reason != NOT_DUE);
    if (record == &node->last_backup->any && auto_backup_has_failed(node)) {
        mp_write_text(writer, "failure");
        write_failure(node, writer);
    }
    value_write_key_text(writer, "place",
                         slice_of_text(verdict.exists ? places[verdict.place].name : ""));
    value_write_key_text(writer, "reason", slice_of_text(reason_words[verdict.reason]));
    value_write_key_time(writer, "time", verdict.time_s);
    mp_map_end(writer, map);
}

void backups_write(struct node *node, struct mp_writer *writer)
{
    write_verdict(node, &node->last_backup->any, writer);
}

/* --- alarms and notices ------------------------------------------------------------------- */

static void add_due(struct node *node, bool is_alarm, struct listing *list)
{
    char text[BACKUPS_TEXT_SIZE];
    struct verdict verdict;

    if (is_alarm != holds_federation(node))
        return;
    verdict = judge_last(node);
    if (!is_urgent(verdict.reason))
        return;
    describe(node, &verdict, text);
    alarm_add(list, ALARM("backup-due", .mild = !is_alarm),
              verdict.reason == DUE_COPY ? BACKUPS_REMEDY "." COPIED_REMEDY : BACKUPS_REMEDY,
              "%s", text);
}

static void add_failed(struct node *node, bool is_alarm, struct listing *list)
{
    char text[BACKUPS_TEXT_SIZE], remedy[BACKUPS_TEXT_SIZE], date[DATE_TEXT_SIZE];

    if (!auto_backup_has_failed(node) || is_alarm != auto_backup_keeps_failing(node))
        return;
    describe_failure(node, text, remedy);
    alarm_add(list,
              ALARM("backup-failed", .cause = backup_fault_word(&node->auto_backup->fault),
                    .date = is_alarm ? failure_date(node, date) : NULL, .mild = !is_alarm),
              remedy, "%s", text);
}

void backups_add_alarms(struct node *node, struct listing *alarms)
{
    add_failed(node, true, alarms);
    add_due(node, true, alarms);
    if (!backup_runs(node) || clock_boot_ms() - node->jobs->backup->began_ms < STUCK_MS)
        return;
    alarm_add(alarms, ALARM("backup-stuck"),
              "check the disk or network share to which the backup is written (dmesg)",
              "a backup has been running for more than an hour. Erasures and key changes "
              "cannot finish until it ends.");
}

void backups_add_notices(struct node *node, struct listing *notices)
{
    add_due(node, false, notices);
    add_failed(node, false, notices);
    if (needs_copy(node))
        alarm_add(notices, ALARM("backup-not-away"),
                  "download a backup under Settings in the web UI, or write one to another "
                  "disk." COPIED_REMEDY,
                  "no current backup is known to be anywhere but on this node's disk");
    if (node->self->config.live_copy && !node->last_backup->of_this_run)
        alarm_add(notices, ALARM("live-copy"), BACKUPS_REMEDY,
                  "this directory is a file copy of a running node. Its shared records are "
                  "intact, but data that only this node has, such as phone numbers and "
                  "notes, may be wrong or missing. The next such copy may be unusable.");
}
