/* SPDX-License-Identifier: MPL-2.0 */
/* ledger.c - Store tallies and results in the meta table, which every store format has:
 *
 *   "tally.2027-07-01.fr.a" -> [value of the record (bin), arrival (s), verdict, changed]
 *   "day.2027-07-01.shares" -> the salt of HQ's tally || the hash of its last list of shares
 *   "day.2027-07-01"        -> value of the record, once it has a result
 *   "second.2027-07-01"     -> at HQ, when it learned of another result (s) */
#include "daemon/days/ledger.h"
#include "daemon/io/clock.h"
#include "daemon/io/store.h"
#include "daemon/records/calendar.h"
#include "daemon/records/today.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/envelope.h"
#include "proto/members/day.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

static const char *name_of(int32_t date, const char *code, enum ledger_slot slot,
                           char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_TALLY "%s.%.15s.%c", date_format(date, text), code,
                   (char)slot);
    return out;
}

static const char *name_of_day(const char *prefix, int32_t date, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, "%s%s", prefix, date_format(date, text));
    return out;
}

static enum status get(struct node *node, const char *name, struct slice *out)
{
    *out = SLICE_NONE;
    return turn_read(node) == NULL ? node->turn->error
                                   : store_get_meta(&node->turn->txn, name, out);
}

static enum status put(struct node *node, const char *name, const struct mp_writer *writer)
{
    if (writer->status != OK)
        return writer->status;
    if (turn_write(node) == NULL)
        return node->turn->error;
    return store_put_meta(&node->turn->txn, name, mp_writer_bytes(writer));
}

enum status ledger_get(struct node *node, int32_t date, const char *code, enum ledger_slot slot,
                       struct ledger_entry *out)
{
    char name[META_NAME_SIZE];
    struct mp_reader reader;
    struct slice stored;
    const enum status status = get(node, name_of(date, code, slot, name), &stored);

    if (status != OK)
        return status;
    memset(out, 0, sizeof *out);
    mp_reader_init(&reader, stored);
    mp_read_array_exact(&reader, 4);
    out->value = mp_read_bin(&reader, RECORD_SIZE_MAX);
    out->came_s = mp_read_uint(&reader, UINT64_MAX);
    out->comparison.verdict = (enum verdict)mp_read_uint(&reader, VERDICT_COUNT - 1);
    out->comparison.changed = mp_read_uint(&reader, UINT64_MAX);
    if (mp_reader_finish(&reader) != OK || (out->comparison.verdict != VERDICT_MALFORMED &&
                                            tally_record_read(out->value, &out->record) != OK))
        return STORE_DAMAGED;
    return OK;
}

enum status ledger_put(struct node *node, int32_t date, const char *code, enum ledger_slot slot,
                       struct slice value, const struct comparison *comparison)
{
    struct mp_writer *writer = turn_writer(node);
    char name[META_NAME_SIZE];

    mp_write_array(writer, 4);
    mp_write_bin(writer, value.data, value.size);
    mp_write_uint(writer, clock_wall_s());
    mp_write_uint(writer, comparison->verdict);
    mp_write_uint(writer, comparison->changed);
    return put(node, name_of(date, code, slot, name), writer);
}

/* --- days --------------------------------------------------------------------------------- */

/* Read HQ's current record for the date.  `*out_value` is SLICE_NONE if it is missing or
 * malformed. */
static enum status read_published(struct node *node, int32_t date, struct day *out,
                                  struct slice *out_value)
{
    struct store_row row;
    const enum status status = calendar_get_row(node, RECORD_DAY, "hq", "hq", date, &row);

    if (status == OK && day_read(row.value[TIER_FEDERATION], out) == OK &&
        out->result.terms.date == date) {
        *out_value = row.value[TIER_FEDERATION];
        return OK;
    }
    memset(out, 0, sizeof *out);
    out->result.terms.date = date;
    *out_value = SLICE_NONE;
    return status == NOT_FOUND ? OK : status;
}

enum status ledger_keep_result(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];
    struct mp_writer *writer;
    struct slice value;
    struct day day;
    enum status status = get(node, name_of_day(META_DAY, date, name), &value);

    if (status != NOT_FOUND || (status = read_published(node, date, &day, &value)) != OK ||
        !day.closed)
        return status;
    writer = turn_writer(node);
    mp_write_raw(writer, value);
    return put(node, name, writer);
}

enum status ledger_note_second(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];
    const uint64_t now_s = today_stamp_s(node);

    if (turn_write(node) == NULL)
        return node->turn->error;
    return store_put_meta_uint(&node->turn->txn, name_of_day(META_SECOND, date, name), now_s);
}

uint64_t ledger_second_s(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];
    struct store_txn *txn = turn_read(node);
    uint64_t time_s = 0;

    if (txn != NULL)
        (void)turn_check(
            node, store_get_meta_uint(txn, name_of_day(META_SECOND, date, name), &time_s));
    return time_s;
}

static void read_chapters(struct slice chapters, struct day *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, chapters);
    out->result.count = mp_read_array(&reader, ORIGINS_MAX);
    for (size_t i = 0; i < out->result.count; i++)
        envelope_read_code(&reader, out->tallies[i].code);
    if (mp_reader_finish(&reader) != OK)
        out->result.count = 0;
}

size_t ledger_index_of(const struct day *day, const char *code)
{
    size_t index = 0;

    while (index < day->result.count && strcmp(day->tallies[index].code, code) != 0)
        index++;
    return index;
}

/* A restored HQ may have opened the date twice, and closed it with other participants. */
static void read_groups(struct slice groups, struct ledger_day *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, groups);
    for (size_t left = mp_read_array(&reader, ORIGINS_MAX); left > 0; left--) {
        char *code = out->groups[out->group_count];

        envelope_read_code(&reader, code);
        out->group_count += ledger_index_of(&out->day, code) == out->day.result.count;
    }
    if (mp_reader_finish(&reader) != OK)
        out->group_count = 0;
}

/* R23.39 */
static void read_mergers(struct slice mergers, struct day *day)
{
    char code[CODE_SIZE];
    char into[CODE_SIZE];
    struct mp_reader reader;

    mp_reader_init(&reader, mergers);
    for (size_t left = mp_read_array(&reader, ORIGINS_MAX); left > 0; left--) {
        mp_read_array_exact(&reader, 2);
        envelope_read_code(&reader, code);
        envelope_read_code(&reader, into);
        const size_t index = ledger_index_of(day, code);

        if (reader.status != OK || index == day->result.count)
            continue;
        memcpy(day->tallies[index].into, into, CODE_SIZE);
        day->tallies[index].without = true;
    }
}

/* R23.33: a restored HQ may open a date again.  The chapters may each have received another
 * opening first, but they agree on the one in HQ's feed. */
static struct shares_id open_shares(struct node *node, int32_t date, struct shares_id first)
{
    struct tally_record current;
    struct store_row row;

    if (calendar_get_row(node, RECORD_TALLY, "hq", "hq", date, &row) != OK ||
        tally_record_read(row.value[TIER_FEDERATION], &current) != OK)
        return first;
    return current.shares;
}

static const char *name_of_shares(int32_t date, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_DAY "%s.shares", date_format(date, text));
    return out;
}

enum status ledger_put_shares(struct node *node, const struct tally_record *opening,
                              const struct shares_id *id)
{
    struct mp_writer *writer = turn_writer(node);
    char name[META_NAME_SIZE];

    mp_write_raw(writer, slice_of(opening->salt, SALT_SIZE));
    mp_write_raw(writer, slice_of(id->hash, HASH_SIZE));
    return put(node, name_of_shares(opening->tally.date, name), writer);
}

static enum status get_shares(struct node *node, const struct tally_record *opening,
                              struct shares_id *out)
{
    char name[META_NAME_SIZE];
    struct slice value;
    const enum status status = get(node, name_of_shares(opening->tally.date, name), &value);

    *out = opening->shares;
    if (value.size == SALT_SIZE + HASH_SIZE &&
        memcmp(value.data, opening->salt, SALT_SIZE) == 0)
        memcpy(out->hash, value.data + SALT_SIZE, HASH_SIZE);
    return status == NOT_FOUND ? OK : status;
}

enum status ledger_get_day(struct node *node, int32_t date, struct ledger_day *out)
{
    char name[META_NAME_SIZE];
    struct ledger_entry opening;
    struct slice published;
    struct slice kept;
    enum status status;

    memset(out, 0, sizeof *out);
    if ((status = read_published(node, date, &out->day, &published)) != OK)
        return status;
    if ((status = get(node, name_of_day(META_DAY, date, name), &kept)) == OK) {
        out->closed_twice = (out->day.closed && !slice_equal(kept, published)) ||
                            ledger_second_s(node, date) != 0;
        status = day_read(kept, &out->day) == OK ? OK : STORE_DAMAGED;
    }
    if (status == OK || status == NOT_FOUND)
        status = ledger_get(node, date, "hq", LEDGER_FIRST, &opening);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    out->opened = true;
    out->opened_s = opening.record.tally.at;
    if (!out->day.closed) {
        read_chapters(opening.record.chapters, &out->day);
        if (!node->self->is_hq)
            out->day.result.shares = open_shares(node, date, opening.record.shares);
        else if ((status = get_shares(node, &opening.record, &out->day.result.shares)) != OK)
            return status;
    }
    read_groups(opening.record.groups, out);
    read_mergers(opening.record.mergers, &out->day);
    return OK;
}

bool ledger_has_group(const struct ledger_day *held, const char *code)
{
    for (size_t i = 0; i < held->group_count; i++)
        if (strcmp(held->groups[i], code) == 0)
            return true;
    return false;
}

enum status ledger_get_signed(struct node *node, int32_t date, const char *code,
                              struct ledger_entry *out)
{
    const enum status status = ledger_get(node, date, code, LEDGER_FIRST, out);

    return status == OK && out->comparison.verdict >= VERDICT_DIFFERENT ? NOT_FOUND : status;
}

static bool counts(const struct day *day, size_t index, enum ledger_slot slot,
                   const struct ledger_entry *entry)
{
    const struct slice envelope = entry->record.envelope;
    uint8_t hash[HASH_SIZE];

    if (!day->closed)
        return slot == LEDGER_HQ_DRAFT ||
               (slot == LEDGER_FIRST && !day->tallies[index].without &&
                entry->comparison.verdict < VERDICT_DIFFERENT);
    if (envelope.size == 0)
        return false;
    crypto_hash_sha256(hash, envelope.data, envelope.size);
    return memcmp(hash, day->tallies[index].mark, DAY_MARK_SIZE) == 0;
}

enum status ledger_get_counting(struct node *node, const struct day *day, size_t index,
                                struct ledger_entry *out, enum ledger_slot *out_slot)
{
    for (enum ledger_slot slot = LEDGER_FIRST; slot <= LEDGER_HQ_DRAFT; slot++) {
        const enum status status =
            ledger_get(node, day->result.terms.date, day->tallies[index].code, slot, out);

        *out_slot = slot;
        if (status != NOT_FOUND && (status != OK || counts(day, index, slot, out)))
            return status;
    }
    return NOT_FOUND;
}

bool ledger_get_linked(const struct ledger_entry *entry, struct figures *out)
{
    struct breakdown breakdown = { .count = 0 };
    uint32_t linked[KINDS];
    bool stated = true;

    /* Verifying a breakdown is slow, and needless if it claims no linked members. */
    if (breakdown_linked(&entry->record.claimed, NULL) != 0)
        (void)tally_breakdown(&entry->record, &breakdown);
    (void)breakdown_linked(&breakdown, linked);
    for (int kind = 0; kind < KINDS; kind++)
        stated &= linked[kind] == entry->record.linked.by_status[kind][MEMBER_ACTIVE - 1];
    *out = stated ? entry->record.linked : (struct figures){ 0 };
    for (int kind = 0; kind < KINDS && !stated; kind++)
        out->by_status[kind][MEMBER_ACTIVE - 1] = out->by_country[0][kind] = linked[kind];
    return stated;
}
