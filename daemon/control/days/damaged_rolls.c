/* SPDX-License-Identifier: MPL-2.0 */
/* damaged_rolls.c - Find the damaged lists, and word the cause and the remedy. */
#include "daemon/control/days/damaged_rolls.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/rolls.h"
#include "daemon/records/calendar.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"

#include <stdio.h>

#define TEXT_SIZE 320
#define RESTORE                                                                                \
    "check this machine's disk, then restore a backup that was made after the count and "      \
    "before the damage. "

struct damage {
    char text[TEXT_SIZE], remedy[TEXT_SIZE];
};

static struct damage damage_of_roll(int32_t date)
{
    char text[DATE_TEXT_SIZE];
    struct damage damage;

    (void)snprintf(damage.text, TEXT_SIZE,
                   "the voter roll of %s is damaged in this node's database. The signed count "
                   "and the proofs that were already handed out remain valid.",
                   date_format(date, text));
    (void)snprintf(damage.remedy, TEXT_SIZE,
                   RESTORE "If you have none, run this at HQ: chapterctl roll export %s --all",
                   text);
    return damage;
}

static struct damage damage_of_list(int32_t date, const char *code)
{
    char text[DATE_TEXT_SIZE];
    struct damage damage;

    (void)snprintf(damage.text, TEXT_SIZE,
                   "HQ's list of whom %s counted on %s is damaged in this node's database. The "
                   "signed counts and the chapters' own voter rolls are not affected.",
                   code, date_format(date, text));
    (void)snprintf(damage.remedy, TEXT_SIZE,
                   RESTORE "If you have none, each chapter can list its own voters: chapterctl "
                           "roll export %s",
                   text);
    return damage;
}

static enum status refuse(struct request *request, struct damage damage)
{
    return request_refuse(request, REFUSAL("roll-damaged"), STORE_DAMAGED, damage.remedy, "%s",
                          damage.text);
}

enum status damaged_rolls_refuse(struct request *request, int32_t date)
{
    return refuse(request, damage_of_roll(date));
}

/* Return STORE_DAMAGED if HQ's list for a participant is damaged. */
static enum status check_list(struct node *node, const struct day *day, size_t index)
{
    struct ledger_entry entry;
    enum ledger_slot slot;
    const enum status status = ledger_get_counting(node, day, index, &entry, &slot);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    return counted_lists_get(node, &entry.record.tally, slot).is_damaged ? STORE_DAMAGED : OK;
}

/* Return STORE_DAMAGED if this node's roll is damaged.  A lost roll has an alarm instead. */
static enum status check_roll(struct node *node, const struct day *day)
{
    const size_t index = ledger_index_of(day, node->self->code);
    struct ledger_entry entry;
    enum ledger_slot slot;
    enum status status = index < day->result.count
                             ? ledger_get_counting(node, day, index, &entry, &slot)
                             : NOT_FOUND;

    if (status == OK && entry.record.tally.has_roll)
        status = rolls_check(node, &entry.record, &day->result.terms);
    return status == NOT_FOUND || status == MISMATCH ? OK : status;
}

enum status damaged_rolls_check_lists(struct request *request, const struct day *day)
{
    for (size_t i = 0; i < day->result.count; i++) {
        const enum status status = check_list(request->node, day, i);

        if (status == STORE_DAMAGED)
            return refuse(request,
                          damage_of_list(day->result.terms.date, day->tallies[i].code));
        if (status != OK)
            return request_store_error(request, status);
    }
    return OK;
}

static void add_row(struct listing *rows, int32_t date, const char *code, struct damage damage)
{
    struct mp_writer *writer = listing_add(rows);

    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", code);
    value_write_key_date(writer, "date", date);
    mp_write_key_text(writer, "remedy", damage.remedy);
    mp_write_key_text(writer, "text", damage.text);
    mp_map_end(writer, map);
}

static enum status add_day(struct node *node, int32_t date, struct listing *rows)
{
    struct ledger_day held;
    enum status status = ledger_get_day(node, date, &held);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    if ((status = check_roll(node, &held.day)) == STORE_DAMAGED)
        add_row(rows, date, node->self->code, damage_of_roll(date));
    else if (status != OK)
        return status;
    for (size_t i = 0; node->self->is_hq && i < held.day.result.count; i++) {
        const char *code = held.day.tallies[i].code;

        if ((status = check_list(node, &held.day, i)) == STORE_DAMAGED)
            add_row(rows, date, code, damage_of_list(date, code));
        else if (status != OK)
            return status;
    }
    return OK;
}

enum status damaged_rolls_write(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing rows = { 0 };
    const struct calendar *calendar = calendar_of(request->node);
    struct store_txn *txn;
    enum status status = request_read(request, &txn);

    if (status != OK)
        return status;
    listing_init(&rows);
    for (size_t i = 0; i < calendar->count; i++) {
        const struct calendar_day *day = &calendar->list[i];

        if (day->opened && day->purpose != FOR_NOTHING &&
            (status = add_day(request->node, day->date, &rows)) != OK)
            return request_store_error(request, status);
    }
    listing_write(writer, "damaged_rolls", &rows);
    return OK;
}
