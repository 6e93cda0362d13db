/* SPDX-License-Identifier: MPL-2.0 */
/* backups.c - Describe the last backup, and the failures of the automatic ones. */
#include "daemon/control/diagnosis/backups.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/held.h"
#include "daemon/control/values.h"
#include "daemon/io/clock.h"
#include "daemon/records/today.h"
#include "daemon/recovery/auto_backup.h"
#include "daemon/recovery/last_backup.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/text_add.h"

#include <stdio.h>

#define AHEAD_S 3600 /* a clock may be corrected by this much */
#define STUCK_MS 3600000

/* Return false if there is no backup, or if the date was wrong then or is wrong now. */
static bool find_age(struct node *node, uint64_t *out_age_s)
{
    const uint64_t time_s = node->last_backup->facts.time_s;
    const uint64_t now_s = today_stamp_s(node);

    if (time_s < TODAY_FIRST_S || time_s > now_s + AHEAD_S)
        return false;
    *out_age_s = now_s > time_s ? now_s - time_s : 0;
    return true;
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
    char span[SPAN_SIZE];
    uint64_t age_s;

    if (held_is_overdue(node) && !auto_backup_keeps_failing(node)) {
        (void)snprintf(out_remedy, BACKUPS_TEXT_SIZE, "%s",
                       held_describe_overdue(node, out_text, BACKUPS_TEXT_SIZE));
        return;
    }
    out_remedy[0] = '\0';
    if (auto_backup_keeps_failing(node))
        describe_failure(node, out_text, out_remedy);
    else if (find_age(node, &age_s))
        (void)snprintf(out_text, BACKUPS_TEXT_SIZE, "the last local backup was made %s ago",
                       finding_span((int64_t)age_s * 1000, span));
    else
        (void)snprintf(out_text, BACKUPS_TEXT_SIZE, "%s",
                       node->last_backup->exists ? "the age of the last local backup is unknown"
                                                 : "no local backup is recorded");
    text_add(out_text, BACKUPS_TEXT_SIZE, ".");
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

/* Return NULL if no backup is due. */
static const char *reason_of(struct node *node)
{
    if (auto_backup_keeps_failing(node))
        return "failing";
    return held_is_overdue(node) ? "unheld" : NULL;
}

void backups_write(struct node *node, struct mp_writer *writer)
{
    uint64_t age_s = 0;
    const bool is_dated = find_age(node, &age_s);
    const char *reason = reason_of(node);

    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "age_seconds", is_dated, age_s);
    mp_write_key_bool(writer, "due", reason != NULL);
    if (auto_backup_has_failed(node)) {
        mp_write_text(writer, "failure");
        write_failure(node, writer);
    }
    value_write_key_string(writer, "reason", reason);
    value_write_key_time(writer, "time", node->last_backup->facts.time_s);
    mp_map_end(writer, map);
}

/* --- alarms and notices ------------------------------------------------------------------- */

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
    struct store_txn *txn = turn_read(node);

    if (txn != NULL && backup_key_waits(node, txn))
        alarm_add(alarms, ALARM("backup-key-unsaved"), "chapterctl keys backup",
                  "the key that opens this chapter's backups is only on this machine. Print "
                  "it, so that they can be restored if the machine is lost.");
    add_failed(node, true, alarms);
    if (!backup_runs(node) || clock_boot_ms() - node->jobs->backup->began_ms < STUCK_MS)
        return;
    alarm_add(alarms, ALARM("backup-stuck"),
              "check the disk or network share to which the backup is written (dmesg)",
              "a backup has been running for more than an hour. Erasures and key changes "
              "cannot finish until it ends.");
}

void backups_add_notices(struct node *node, struct listing *notices)
{
    add_failed(node, false, notices);
    if (node->self->config.live_copy && !node->last_backup->was_asked_for)
        alarm_add(notices, ALARM("live-copy"), "check that data, then run chapterctl backup",
                  "this directory is a file copy of a running node. Its shared records are "
                  "intact, but data that only this node has, such as phone numbers and "
                  "notes, may be wrong or missing. The next such copy may be unusable.");
}
