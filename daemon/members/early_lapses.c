/* SPDX-License-Identifier: MPL-2.0 */
/* early_lapses.c - Learn from the history who lapsed a member, and judge the member's dates. */
#include "daemon/members/early_lapses.h"
#include "daemon/members/authors.h"
#include "daemon/own/history.h"
#include "daemon/own/provisional.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#define ENTRIES_PER_SLICE 8192

enum author : uint8_t {
    AUTHOR_LOST,   /* the history does not tell, as after a restore */
    AUTHOR_DAEMON, /* the daemon, at a time that has not come */
    AUTHOR_OTHER,  /* a person or a list, or the daemon at a time that has come */
};

static bool is_after(uint64_t time_s, int32_t date)
{
    return time_s / DATE_SECONDS > (uint64_t)date;
}

static bool has_lapsed(struct slice value)
{
    return member_status_of(mp_map_text(value, "status")) == MEMBER_LAPSED;
}

static uint64_t updated_s_of(const struct change *row)
{
    uint64_t updated_s = 0;

    (void)mp_map_get_uint(row->value[TIER_FEDERATION], "updated", &updated_s);
    return updated_s;
}

/* --- the history -------------------------------------------------------------------------- */

/* The table's first entry for a member is the newest. */
static enum author author_of(const struct early_lapses *early, const uint8_t id[ID_SIZE])
{
    const struct id_entry *noted = id_table_next(&early->authors, id, NULL);

    return noted == NULL ? AUTHOR_LOST : noted->id[0];
}

/* The last change of a member who was not yet lapsed is the one that lapsed them.  For a linked
 * member, only the chapter's own answer matters. */
static enum author author_after(const struct history_entry *entry, bool is_future,
                                enum author before)
{
    struct chapter_view room;
    const bool is_recovery = slice_is_text(entry->who, HISTORY_BY_RECOVERY);

    if (has_lapsed(history_chapter_view(entry->before, &room)[TIER_FEDERATION]))
        return before == AUTHOR_LOST && is_future && !is_recovery ? AUTHOR_OTHER : before;
    if (is_recovery)
        return AUTHOR_LOST;
    return is_future && authors_name_lapses(entry->who) ? AUTHOR_DAEMON : AUTHOR_OTHER;
}

static enum status read_entry(struct early_lapses *early,
                              const struct store_history_entry *stored)
{
    const bool is_future = is_after(stored->time_s, early->today.date);
    struct history_entry entry;

    if (!is_future && early->authors.count == 0)
        return OK;
    if (!history_read(stored->value, &entry) || !history_tells_of_member(&entry))
        return OK;
    const enum author before = author_of(early, entry.id);

    if (!is_future && before == AUTHOR_LOST)
        return OK;
    const uint8_t after[ID_SIZE] = { author_after(&entry, is_future, before) };

    return after[0] == before ? OK : id_table_add(&early->authors, entry.id, after);
}

enum status early_lapses_read(struct node *node, struct early_lapses *early)
{
    struct store_history_entry stored;
    enum status status = OK;

    if (early->complete || early->today.date == 0)
        return OK;
    if (turn_read(node) == NULL)
        return node->turn->error;
    for (size_t i = 0; i < ENTRIES_PER_SLICE && status == OK; i++)
        if ((status = store_next_history(&node->turn->txn, early->reached, &stored)) == OK &&
            (status = read_entry(early, &stored)) == OK)
            early->reached = stored.number;
    early->complete = status == NOT_FOUND;
    if (early->complete)
        return OK;
    return status == OK ? AGAIN : status;
}

void early_lapses_done(struct early_lapses *early)
{
    id_table_done(&early->authors);
}

/* --- the members -------------------------------------------------------------------------- */

bool early_lapses_is_suspect(const struct change *row, int32_t date)
{
    return row->type == RECORD_MEMBER && has_lapsed(row->value[TIER_FEDERATION]) &&
           is_after(updated_s_of(row), date);
}

static bool read_lapsed(const struct slice values[TIERS_ALL], int32_t *out_expires)
{
    struct chapter_view room;
    const struct slice *own = history_chapter_view(values, &room);

    return has_lapsed(own[TIER_FEDERATION]) &&
           date_parse(history_text(own, "expires"), out_expires);
}

enum status early_lapses_find(struct node *node, const struct early_lapses *early,
                              const struct change *row, int32_t *out_expires)
{
    const enum author author = author_of(early, row->id);
    struct slice values[TIERS_ALL];
    enum status status;
    int32_t expires;

    if (early->today.date == 0 || author == AUTHOR_OTHER)
        return NOT_FOUND;
    if (author == AUTHOR_LOST && !early_lapses_is_suspect(row, early->today.date))
        return NOT_FOUND;
    /* The fate of its draft decides about a provisional lapse (days/settle.h). */
    if ((status = provisional_find(&node->turn->txn, row->id)) != NOT_FOUND)
        return status == OK ? NOT_FOUND : status;
    if ((status = store_get_values(&node->turn->txn, row, values)) != OK)
        return status;
    if (!read_lapsed(values, &expires))
        return NOT_FOUND;
    const enum lapse_verdict verdict = lapse_rule_judge(early->today, expires);

    if (verdict == LAPSE_DUE || verdict == LAPSE_WAITS)
        return NOT_FOUND;
    /* Without a history, the row must show that the member was due at its last change. */
    if (author == AUTHOR_LOST &&
        !is_after(updated_s_of(row), expires + year_grace(early->today.year)))
        return NOT_FOUND;
    *out_expires = expires;
    return OK;
}
