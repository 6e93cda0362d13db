/* SPDX-License-Identifier: MPL-2.0 */
/* calendar.c - Read the count dates from HQ's feed into a sorted list. */
#include "daemon/records/calendar.h"
#include "daemon/io/store.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/day.h"
#include "proto/members/tally.h"

#include <string.h>

/* Return the index of the first entry on or after `date`. Search from the end, because most
 * queries are for recent dates. */
static size_t place_of(const struct calendar *calendar, int32_t date)
{
    size_t place = calendar->count;

    while (place > 0 && calendar->list[place - 1].date >= date)
        place--;
    return place;
}

const struct calendar_day *calendar_find(const struct calendar *calendar, int32_t date)
{
    const size_t place = place_of(calendar, date);

    return place < calendar->count && calendar->list[place].date == date
               ? &calendar->list[place]
               : NULL;
}

bool calendar_is_opened(const struct calendar *calendar, int32_t date)
{
    const struct calendar_day *day = calendar_find(calendar, date);

    return day != NULL && day->opened;
}

int32_t calendar_next(const struct calendar *calendar, int32_t after)
{
    const int32_t first = date_of_month(date_month(after) + 1);
    size_t place = place_of(calendar, after + 1);

    if (after < calendar->newest) {
        while (!calendar->list[place].opened)
            place++;
        return calendar->list[place].date;
    }
    return place < calendar->count && calendar->list[place].date < first
               ? calendar->list[place].date
               : first;
}

bool calendar_is_count_date(const struct calendar *calendar, int32_t date)
{
    return calendar_next(calendar, date - 1) == date;
}

/* Find or add the entry for a record of that date. Return NULL if the record has the wrong id
 * or the calendar is full. */
static struct calendar_day *enter(struct node *node, const struct change *change, int32_t date)
{
    struct calendar *calendar = node->calendar;
    const size_t place = place_of(calendar, date);
    struct calendar_day *day = &calendar->list[place];
    uint8_t id[ID_SIZE];

    day_id_of(node->self->federation, change->type, "hq", "hq", date, id);
    if (memcmp(id, change->id, ID_SIZE) != 0)
        return NULL;
    if (place < calendar->count && day->date == date)
        return day;
    if (calendar->count == CALENDAR_DAYS_MAX)
        return NULL;
    memmove(day + 1, day, (calendar->count++ - place) * sizeof *day);
    *day = (struct calendar_day){ .date = date };
    return day;
}

static void read_change(struct node *node, const struct change *change)
{
    const struct slice value = change->value[TIER_FEDERATION];
    struct calendar_day *entry;
    struct tally_record record;
    struct classes classes;
    struct day day;

    if (change->type == RECORD_CLASSES) {
        classes_read(value, &classes);
        node->calendar->applications = classes.applications;
    }
    if (change->type == RECORD_DAY && day_read(value, &day) == OK && !day.withdrawn &&
        (entry = enter(node, change, day.result.terms.date)) != NULL)
        entry->purpose = day.result.terms.purpose;
    if (change->type == RECORD_TALLY && tally_record_read(value, &record) == OK &&
        (entry = enter(node, change, record.tally.date)) != NULL) {
        entry->opened = true;
        if (entry->date > node->calendar->newest)
            node->calendar->newest = entry->date;
    }
}

enum status calendar_load(struct node *node, struct store_txn *txn)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation =
        node->feeds->list[feeds_find(node, "hq")]->stored.tier[TIER_FEDERATION].generation;
    const struct calendar before = *node->calendar;
    struct change change;
    enum status status;

    node->calendar->count = 0;
    node->calendar->newest = 0;
    node->calendar->applications = false;
    node->pending_work->calendar_changed = false;
    if (generation == 0)
        return OK;
    status = store_cursor_open(txn, generation, TIERS_FEDERATION, 0, &cursor);
    while (status == OK && (status = store_cursor_next(&cursor, &change)) == OK)
        read_change(node, &change);
    if (status != NOT_FOUND)
        *node->calendar = before;
    node->pending_work->tallies_due = node->calendar->newest != 0;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        node->pending_work->tallies[i] = node->pending_work->tallies_due;
    return status == NOT_FOUND ? OK : status;
}

void calendar_note(struct node *node, uint32_t feed, enum record_type type)
{
    if (type != RECORD_TALLY && type != RECORD_DAY && type != RECORD_CLASSES &&
        type != RECORD_SHARE)
        return;
    node->pending_work->tallies[feed] = true;
    node->pending_work->tallies_due = true;
    if (strcmp(node->feeds->list[feed]->stored.origin, "hq") == 0)
        node->pending_work->calendar_changed = true;
}

const struct calendar *calendar_of(struct node *node)
{
    if (node->pending_work->calendar_changed && turn_read(node) != NULL)
        (void)turn_check(node, calendar_load(node, &node->turn->txn));
    return node->calendar;
}

enum status calendar_get_row(struct node *node, enum record_type type, const char *origin,
                             const char *code, int32_t date, struct store_row *out)
{
    uint8_t id[ID_SIZE];

    day_id_of(node->self->federation, type, origin, code, date, id);
    return rows_get(node, feeds_find(node, origin), TIER_FEDERATION, type, id, out);
}

bool calendar_is_withdrawn(struct node *node, int32_t date)
{
    struct store_row row;
    struct day day;

    return calendar_get_row(node, RECORD_DAY, "hq", "hq", date, &row) == OK &&
           day_read(row.value[TIER_FEDERATION], &day) == OK && day.withdrawn;
}
