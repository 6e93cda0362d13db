/* SPDX-License-Identifier: MPL-2.0 */
/* held.c - Describe the state of held/ for "status". */
#include "daemon/control/diagnosis/held.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/values.h"
#include "daemon/held/holding.h"
#include "daemon/records/today.h"
#include "daemon/recovery/last_backup.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#define START_MS 60000 /* a computer that was switched off gets this long to send its changes */
#define TRAFFIC_MB 5   /* what the limits of core/held_pace.c allow in a day */
#define NEWS_S (7ull * DATE_SECONDS)

#define COPY_REMEDY                                                                            \
    "copy the backups to another machine with a job of your own, and set backups_copied = yes"

static const struct cause {
    const char *word, *text, *remedy;
} refusals[] = {
    [HELD_NO_SPACE] = { "no-space", "The holder's disk is too full.",
                        "ask the holder to free some space" },
    [HELD_TOO_LARGE] = { "too-large", "The file exceeds this node's size limit.",
                         "have HQ raise it with chapters edit --bytes-max" },
    [HELD_TOO_OFTEN] = { "too-often", "The holder has fetched as much as it does in a day.",
                         "wait until tomorrow" },
    [HELD_HAS_EARLIER] = { "has-earlier",
                           "The holder has two files with data that this node lacks.",
                           "ask the holder to save them, and to run chapters backup with "
                           "--drop-earlier" },
};

static const char *date_of(uint64_t time_s, char out[DATE_TEXT_SIZE])
{
    return date_format((int32_t)(time_s / DATE_SECONDS), out);
}

static bool has_anything_to_lose(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    uint64_t edits = 0;

    return (node->self->is_hq && node->roster->count > 1) ||
           (txn != NULL && store_last_history(txn, &edits) == OK && edits != 0);
}

/* A node that recovers or is shut out has an alarm that comes first. */
bool held_is_overdue(struct node *node)
{
    const struct held_stored *stored = &node->held->stored;

    if (stored->unheld_s == 0 || today_stamp_s(node) < stored->unheld_s + DATE_SECONDS ||
        last_backup_is_copied(node) || node->signing->recovering ||
        standing_of(node) != STANDING_ENROLLED)
        return false;
    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (stored->holders[i].code[0] != '\0' && stored->holders[i].refusal == HELD_AT_REST &&
            (!stored->holders[i].is_same_machine || stored->holders[i].is_passed_on) &&
            turn_now(node) < node->self->started_ms + START_MS)
            return false;
    return has_anything_to_lose(node);
}

static void write_holder(struct node *node, const struct held_holder *holder,
                         struct mp_writer *writer)
{
    const uint64_t now_s = today_stamp_s(node);

    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "age_seconds", holder->made_s != 0,
                            now_s > holder->made_s ? now_s - holder->made_s : 0);
    mp_write_key_text(writer, "chapter", holder->code);
    value_write_key_time(writer, "earlier", holder->earlier_s);
    mp_write_key_bool(writer, "elsewhere", !holder->is_same_machine || holder->is_passed_on);
    value_write_key_string(writer, "refusal", refusals[holder->refusal].word);
    value_write_key_time(writer, "time", holder->made_s);
    mp_map_end(writer, map);
}

void held_write_status(struct node *node, struct mp_writer *writer)
{
    const struct held_stored *stored = &node->held->stored;
    CLEANUP(listing_done) struct listing holders;
    bool is_current = false;

    listing_init(&holders);
    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        if (stored->holders[i].code[0] != '\0')
            write_holder(node, &stored->holders[i], listing_add(&holders));
        is_current |= stored->holders[i].is_current;
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "current",
                      is_current && stored->waiting_s == 0 && !node->held->has_written);
    listing_write(writer, "holders", &holders);
    mp_write_key_bool(writer, "unheld", held_is_overdue(node));
    mp_map_end(writer, map);
}

static struct cause cause_of(const struct node *node)
{
    const struct held_holder *holders = node->held->stored.holders;
    const struct cause *refusal = NULL;
    bool has_holder = false, has_distant = false;

    if (node->held->failed != OK || node->turn->damage.is_local)
        return (struct cause){ "unwritten", "This node cannot write the file.",
                               "check the free space and the health of this node's disk" };
    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        has_holder |= holders[i].code[0] != '\0';
        has_distant |= holders[i].code[0] != '\0' && !holders[i].is_same_machine;
        if (refusals[holders[i].refusal].word != NULL)
            refusal = &refusals[holders[i].refusal];
    }
    if (refusal != NULL)
        return *refusal;
    if (has_distant)
        return (struct cause){ "offline", "No holder could be reached.",
                               "keep this node online until status shows the backup as up to "
                               "date" };
    if (has_holder)
        return (struct cause){ "same-machine", "Every holder is on this machine.",
                               "run one chapter on another machine, or " COPY_REMEDY };
    return (struct cause){ "no-holder",
                           node->self->is_hq
                               ? "No chapter with version 2.0.0 or later has agreed to hold it."
                               : "HQ has not connected, or runs a version before 2.0.0.",
                           "connect or upgrade that node, or " COPY_REMEDY };
}

const char *held_describe_overdue(struct node *node, char *out_text, size_t size)
{
    const struct cause cause = cause_of(node);
    char date[DATE_TEXT_SIZE];

    (void)snprintf(out_text, size, "no other machine has a backup of the changes since %s. %s",
                   date_of(node->held->stored.unheld_s, date), cause.text);
    return cause.remedy;
}

void held_add_alarms(struct node *node, struct listing *alarms)
{
    char date[DATE_TEXT_SIZE], text[256];

    if (!held_is_overdue(node))
        return;
    const char *remedy = held_describe_overdue(node, text, sizeof text);

    alarm_add(alarms,
              ALARM("backup-unheld", .cause = cause_of(node).word,
                    .date = date_of(node->held->stored.unheld_s, date)),
              remedy, "%s", text);
}

static void add_earlier(struct listing *notices, const char *owner, const char *holder,
                        bool is_own, uint64_t made_s)
{
    char date[DATE_TEXT_SIZE], remedy[256];

    (void)snprintf(remedy, sizeof remedy,
                   "if it is needed, %s runs chapters backup %s FILE --earlier. Otherwise "
                   "--drop-earlier deletes it.",
                   is_own ? holder : "this node", owner);
    alarm_add(notices,
              ALARM("backup-earlier", .cause = is_own ? "own" : "held",
                    .chapter = is_own ? holder : owner, .date = date_of(made_s, date)),
              remedy,
              "%s keeps an earlier backup of %s from %s, because the newer one has another key "
              "or may lack data. It is deleted after 14 days, and erasures wait for that.",
              holder, owner, date);
}

void held_add_notices(struct node *node, struct listing *notices)
{
    const struct held *held = node->held;
    const struct held_owner *hq = held_find_owner(node, "hq");

    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (held->stored.holders[i].earlier_s != 0)
            add_earlier(notices, node->self->code, held->stored.holders[i].code, true,
                        held->stored.holders[i].earlier_s);
    for (size_t i = 1; i < held->owner_count; i++) {
        const struct shelf *shelf = &held->owners[i]->shelf;

        if (shelf->slots[SHELF_EARLIER] != NULL)
            add_earlier(notices, shelf->owner, node->self->code, false,
                        shelf->slots[SHELF_EARLIER]->label.made_s);
    }
    if (held->stored.holding_s == 0 || today_stamp_s(node) > held->stored.holding_s + NEWS_S ||
        held->stored.declines || held->stored.holders[0].is_same_machine || hq == NULL ||
        hq->shelf.slots[SHELF_NEWEST] == NULL)
        return;
    const uint64_t bytes = shelf_file_size(hq->shelf.slots[SHELF_NEWEST]);
    const unsigned long long megabytes = bytes / 1000000 + 1;

    alarm_add(notices, ALARM("holds-hq-backup", .count = megabytes),
              "if your connection is metered: chapterctl chapters backup hq --decline",
              "this chapter holds HQ's encrypted backup. That takes up to %llu MB on its disk, "
              "and up to about %llu MB of traffic on a busy day.",
              megabytes, megabytes > TRAFFIC_MB ? megabytes : TRAFFIC_MB);
}
