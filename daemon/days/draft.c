/* SPDX-License-Identifier: MPL-2.0 */
/* draft.c - Store unsigned tallies in the meta table:
 *
 *   "draft.2027-07-01" -> the tally's record without a signature */
#include "daemon/days/draft.h"
#include "chapterd/status.h"
#include "daemon/days/compare.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/counting.h"
#include "daemon/days/home_notes.h"
#include "daemon/days/ledger.h"
#include "daemon/days/participants.h"
#include "daemon/days/publish.h"
#include "daemon/days/rolls.h"
#include "daemon/days/shares.h"
#include "daemon/days/standings.h"
#include "daemon/io/clock.h"
#include "daemon/io/store.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/bug.h"
#include "proto/members/tally.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define CLOCK_BEHIND_S 3600

/* --- counts made before their date began (R23.7) ------------------------------------------ */

/* The moment of a count is compared with what the node has since learned about the time.
 *
 *   "drafted.2027-07-01" -> [wall clock, number of the start, boot clock], in seconds */

#define TOLERANCE_S 3600
#define VALUE_SIZE_MAX 32

static const char *name_of(int32_t date, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_DRAFTED "%s", date_format(date, text));
    return out;
}

/* Return the time, or 0 if the clock may be behind. A draft cannot be made again once members
 * have changed, so such a clock must not discard one. */
static int64_t credible_now_s(struct node *node)
{
    const enum today_doubt doubt = today_doubt(node);

    if (doubt == TODAY_TRUSTED || doubt == TODAY_UNCONFIRMED || doubt == TODAY_FAR_AHEAD)
        return (int64_t)clock_wall_s();
    return today_is_outvoted(node) ? (int64_t)today_stamp_s(node) : 0;
}

/* Record when the members were counted for a date that is not known to have begun. */
static enum status early_note_count(struct node *node, int32_t date)
{
    const int64_t now_s = credible_now_s(node);
    uint8_t value[VALUE_SIZE_MAX];
    char name[META_NAME_SIZE];
    struct mp_writer writer;

    mp_writer_init(&writer, value, sizeof value);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, now_s != 0 ? (uint64_t)now_s : clock_wall_s());
    mp_write_uint(&writer, node->self->boot);
    mp_write_uint(&writer, (uint64_t)clock_boot_ms() / 1000);
    ASSERT(writer.status == OK);
    return store_put_meta(&node->turn->txn, name_of(date, name), mp_writer_bytes(&writer));
}

/* Delete that record, if there is one. */
static enum status early_forget(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];

    return store_delete_meta(&node->turn->txn, name_of(date, name));
}

/* Check whether the clock was ahead during the count. Within one run, the boot clock gives the
 * true moment of the count. After a restart, only a count in the future shows the error. */
static bool clock_was_ahead(struct node *node, int32_t date, int64_t now_s)
{
    char name[META_NAME_SIZE];
    struct mp_reader reader;
    struct slice value;
    int64_t wall_s;
    int64_t boot_s;
    uint64_t boot;

    if (store_get_meta(&node->turn->txn, name_of(date, name), &value) != OK)
        return false;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    wall_s = (int64_t)mp_read_uint(&reader, INT64_MAX);
    boot = mp_read_uint(&reader, UINT64_MAX);
    boot_s = (int64_t)mp_read_uint(&reader, INT64_MAX / 2);
    if (mp_reader_finish(&reader) != OK)
        return false;
    if (boot != node->self->boot)
        return now_s + TOLERANCE_S < wall_s;
    return now_s - (clock_boot_ms() / 1000 - boot_s) + TOLERANCE_S < date_midnight(date);
}

/* Check whether the draft for the date was made too early. */
static bool early_was_counted(struct node *node, int32_t date)
{
    const struct calendar *calendar = calendar_of(node);
    const int64_t now_s = credible_now_s(node);

    if (BUG(EARLY_FIGURES_KEPT))
        return false;
    if (calendar_is_opened(calendar, date)) {
        if (today_trusted(node) != 0 && today_peers_deny(node, date))
            return true;
        /* HQ says that the date has begun, so a clock before it proves nothing. */
        return now_s >= date_midnight(date) && clock_was_ahead(node, date, now_s);
    }
    if (day_start_is_denied(node, date))
        return true;
    return now_s != 0 &&
           (now_s + TOLERANCE_S < date_midnight(date) || clock_was_ahead(node, date, now_s));
}

/* --- drafts ------------------------------------------------------------------------------- */

static bool clock_is_before(int32_t date)
{
    return clock_wall_ms() / 1000 < date_midnight(date) - CLOCK_BEHIND_S;
}

const char *draft_writer(int32_t date, char out[DRAFT_WRITER_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, DRAFT_WRITER_SIZE, DRAFT_WRITER "%s", date_format(date, text));
    return out;
}

const char *draft_undoer(int32_t date, char out[DRAFT_WRITER_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, DRAFT_WRITER_SIZE, DRAFT_WRITER "%s" DRAFT_UNDONE,
                   date_format(date, text));
    return out;
}

struct moment_search {
    struct tally *tally;
    int32_t undone_from; /* the first count date whose lapses were found undone */
};

/* Lapses for this count date or an earlier one count as made before its midnight, whenever they
 * actually ran.  A lapse that was undone is no change at all. */
static enum status note_change(void *context, uint64_t number, uint64_t time_s,
                               struct slice value)
{
    struct history_entry entry;
    struct moment_search *search = context;
    const size_t lead = strlen(DRAFT_WRITER);
    const size_t size = lead + DATE_TEXT_SIZE - 1;
    int32_t date;

    (void)number;
    if (history_read(value, &entry) && slice_begins(entry.who, slice_of_text(DRAFT_WRITER)) &&
        entry.who.size >= size &&
        date_parse(slice_of(entry.who.data + lead, size - lead), &date)) {
        if (entry.who.size > size && date < search->undone_from)
            search->undone_from = date;
        if (date <= search->tally->date || date >= search->undone_from)
            return OK;
    }
    if (time_s > search->tally->at)
        search->tally->at = time_s;
    return AGAIN;
}

/* R23.3: the tally's time is midnight, or that of the newest change that it includes.  Changes
 * fetched back by a recovery have no known age, so the time of the recovery is used for
 * them. */
static enum status find_moment(struct node *node, struct tally *tally)
{
    const uint64_t day_start = (uint64_t)date_midnight(tally->date);
    const uint64_t recovered = restored_get(node).time_s;
    struct moment_search search = { .tally = tally, .undone_from = INT32_MAX };
    const uint64_t edited = day_start_edited_s(node);
    uint64_t pruned = 0;
    const enum status status = store_get_meta_uint(&node->turn->txn, META_PRUNED_EDIT, &pruned);

    if (status != OK)
        return status;
    tally->at = recovered > day_start ? recovered : day_start;
    if (pruned > tally->at)
        tally->at = pruned;
    /* A clock that was behind gave that change a timestamp before midnight. */
    if (edited > day_start + CLOCK_BEHIND_S && edited > tally->at)
        tally->at = edited;
    return store_scan_history(&node->turn->txn, UINT64_MAX, note_change, &search);
}

/* R23.19.  A node that learns of an election after counting still gets a roll, provided that no
 * member has changed since. */
static enum status add_roll(struct node *node, struct tally_record *record)
{
    const struct calendar_day *day = calendar_find(calendar_of(node), record->tally.date);
    struct ledger_day held;
    struct comparison now;
    enum status status = ledger_get_day(node, record->tally.date, &held);

    if (status != OK)
        return status;
    /* R23.24: an interest group does not vote. */
    const bool is_group = ledger_has_group(&held, node->self->code);

    /* R23.21: the election was withdrawn, but the first of a month is still counted. */
    if (record->tally.has_roll &&
        (is_group || calendar_is_withdrawn(node, record->tally.date))) {
        record->tally.has_roll = false;
        return turn_write(node) == NULL ? node->turn->error
                                        : rolls_forget(node, record->tally.date);
    }
    if (record->tally.has_roll || is_group || day == NULL || day->purpose != FOR_ELECTION)
        return OK;
    if ((status = compare_tally(node, node->feeds->own, record, &now)) != OK ||
        now.verdict != VERDICT_SAME)
        return status;
    /* The comparison does not see a change of an end date that the chapter keeps private. */
    status = turn_write(node) == NULL ? node->turn->error : rolls_freeze(node, record);
    record->tally.has_roll = status == OK;
    return status == MISMATCH ? OK : status;
}

/* The tally's figures come from the counters.  A row whose value does not parse is in no
 * line. */
static bool adds_up(const struct tally_record *record)
{
    for (int kind = 0; kind < KINDS; kind++) {
        uint64_t sum = 0;

        for (size_t i = 0; i < record->claimed.count; i++)
            sum += record->claimed.lines[i].active[kind];
        if (sum != record->figures.by_status[kind][MEMBER_ACTIVE - 1])
            return false;
    }
    return true;
}

static enum status add_breakdown(struct node *node, const struct day_terms *terms,
                                 struct tally_record *record)
{
    const enum status status =
        counting_by_class(node, node->feeds->own, terms, &record->claimed);

    if (status == OK && !adds_up(record))
        return store_damaged(&node->turn->txn);
    if (status != OK || !node->self->is_hq || !calendar_of(node)->applications)
        return status;
    return home_notes_open(node, terms, record);
}

enum status draft_make(struct node *node, int32_t date, uint64_t waiting, uint64_t at_most_s,
                       bool provisional)
{
    char text[DATE_TEXT_SIZE];
    char name[META_NAME_SIZE];
    struct tally_record record;
    struct ledger_day held;
    struct mp_writer *writer;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = batch_seal(node)) != OK ||
        (status = compare_count(node, node->feeds->own, date, &record)) != OK ||
        (status = ledger_get_day(node, date, &held)) != OK ||
        (status = find_moment(node, &record.tally)) != OK ||
        (status = add_breakdown(node, &held.day.result.terms, &record)) != OK ||
        (status = counting_past_grace(node, node->feeds->own, &record)) != OK ||
        (status = standings_note(node, date)) != OK ||
        (status = counted_lists_make_own(node, &held.day.result.terms, &record)) != OK)
        return status;
    if (record.tally.at > at_most_s)
        record.tally.at = at_most_s;
    if (clock_is_before(date))
        record.tally.at = 0;
    if (record.tally.at >= (uint64_t)date_midnight(date) + CLOCK_BEHIND_S)
        log_event(
            LOG_WARNING,
            "event=count_was_late date=%s remedy=\"check this computer's clock; the count "
            "may include changes that were made after the count date began\"",
            date_format(date, text));
    record.waiting = waiting;
    if ((provisional && (status = early_note_count(node, date)) != OK) ||
        (status = add_roll(node, &record)) != OK)
        return status;
    writer = turn_writer(node);
    tally_record_write(writer, &record, NULL);
    if (writer->status != OK)
        return writer->status;
    return store_put_meta(&node->turn->txn, day_start_draft_name(date, name),
                          mp_writer_bytes(writer));
}

enum status draft_sign(struct node *node, int32_t date)
{
    const char *code = node->self->code;
    uint8_t value[RECORD_SIZE_MAX];
    uint8_t marks[RECORD_SIZE_MAX];
    uint8_t all_marks[RECORD_SIZE_MAX];
    char name[META_NAME_SIZE];
    struct tally_record record;
    struct mp_writer writer;
    struct slice shares;
    struct slice draft;
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    if ((status = store_get_meta(&node->turn->txn, day_start_draft_name(date, name), &draft)) !=
        OK)
        return status;
    if (tally_record_read(draft, &record) != OK ||
        shares_get(node, &record.shares, &shares) != OK)
        return STORE_DAMAGED;
    const size_t parts = shares_parts(shares);
    const size_t parts_size = shares_parts_size(shares);

    if ((status = publish_make_room(node, 1 + parts,
                                    parts_size + draft.size + HASH_SIZE + 1)) != OK ||
        (status = add_roll(node, &record)) != OK)
        return status;
    if (node->self->is_hq) {
        if ((status = participants_add(node, &record)) != OK)
            return status;
        record.tally.at = clock_wall_s();
    }
    mp_writer_init(&writer, value, sizeof value);
    tally_record_write(&writer, &record, &node->self->identity.sign);
    struct slice for_hq = rolls_mark_voters(node, &record, marks);

    if ((status = standings_add(node, &record.tally, all_marks, &for_hq)) != OK)
        return status;
    /* A full feed does without the marks.  Each record reserves 64 bytes in tier hq. */
    if (publish_make_room(node, 2 + parts + for_hq.size / 64, 0) != OK)
        for_hq = SLICE_NONE;
    if ((status = writer.status) != OK ||
        (status = publish_make_room(node, 1 + parts, parts_size + writer.size)) != OK ||
        (status = shares_publish(node, &record.shares)) != OK ||
        (status = publish_put_tiers(node, RECORD_TALLY, code, date, mp_writer_bytes(&writer),
                                    for_hq)) != OK ||
        (status = batch_seal(node)) != OK)
        return status;
    return day_start_pass(node, date);
}

/* R23.10: a rolled-back or cloned machine has counted something other than the chapter's real
 * state.  A directory that knows it is a copy counts nothing, so its drafts are the
 * original's. */
static bool counted_another_history(const struct node *node)
{
    const enum epoch_reason reason = node->signing->own_epoch.reason;

    return node->signing->recovering &&
           (reason == EPOCH_BEHIND || reason == EPOCH_FORKED || reason == EPOCH_SUPERSEDED);
}

enum fate { FATE_KEPT, FATE_OBSOLETE, FATE_WITHDRAWN, FATE_EARLY };

/* A draft that follows an early one includes that one's lapses, which will be undone. */
static enum fate fate_of(struct node *node, int32_t date, bool after_early)
{
    if (!calendar_is_count_date(calendar_of(node), date))
        return calendar_is_withdrawn(node, date) ? FATE_WITHDRAWN : FATE_OBSOLETE;
    if (date <= node->day_start->last || counted_another_history(node))
        return FATE_OBSOLETE;
    return after_early || early_was_counted(node, date) ? FATE_EARLY : FATE_KEPT;
}

enum status draft_sweep(struct node *node, struct draft_swept *out)
{
    char name[META_NAME_SIZE] = "";
    bool after_early = false;
    struct slice value;
    int32_t date;
    enum status status;

    *out = (struct draft_swept){ 0 };
    if (turn_read(node) == NULL)
        return node->turn->error;
    while ((status = store_next_meta(&node->turn->txn, META_DRAFT, name, name, &value)) == OK) {
        if (!date_parse(slice_of_text(name + strlen(META_DRAFT)), &date))
            return STORE_DAMAGED;
        const enum fate fate = fate_of(node, date, after_early);

        if (fate == FATE_KEPT) {
            out->left = true;
            continue;
        }
        after_early |= fate == FATE_EARLY;
        if (fate == FATE_WITHDRAWN)
            log_event(LOG_NOTICE, "event=count_withdrawn date=%s", name + strlen(META_DRAFT));
        else if (fate == FATE_EARLY)
            log_event(LOG_NOTICE,
                      "event=count_was_early date=%s remedy=\"check this computer's clock; the "
                      "members will be counted again when HQ opens that count date\"",
                      name + strlen(META_DRAFT));
        if (turn_write(node) == NULL)
            return node->turn->error;
        const bool is_opened = calendar_is_opened(calendar_of(node), date);

        if ((status = store_delete_meta(&node->turn->txn, name)) != OK ||
            (!is_opened && (status = counted_lists_forget_own(node, date)) != OK) ||
            (status = early_forget(node, date)) != OK ||
            (status = standings_forget(node, date)) != OK ||
            (fate == FATE_WITHDRAWN && (status = rolls_forget(node, date)) != OK))
            return status;
        out->deleted = true;
    }
    return status == NOT_FOUND ? OK : status;
}
