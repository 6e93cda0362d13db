/* SPDX-License-Identifier: MPL-2.0 */
/* removed_dead.c - Store the notes in the meta table:
 *
 *   "counted.2027-07-01._dead." + the member's id -> struct removed_dead */
#include "daemon/records/removed_dead.h"
#include "daemon/records/calendar.h"
#include "daemon/records/persons.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/text_key.h"
#include "proto/members/death.h"

#include <stdio.h>
#include <string.h>

_Static_assert(sizeof(struct removed_dead) == 48, "a note is stored as it is");

static const char *name_of(int32_t date, const char *id, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_COUNTED "%s._dead.%s", date_format(date, text),
                   id);
    return out;
}

static struct slice text_in(const struct slice values[TIERS_PUBLISHED], const char *name)
{
    const struct slice text = mp_map_text(values[TIER_FEDERATION], name);

    return text.size != 0 ? text : mp_map_text(values[TIER_HQ], name);
}

/* Either tier's removal may come first, and only the first finds the member whole. */
static bool removes(const struct slice old[TIERS_PUBLISHED], const struct change *change)
{
    const enum tier first = change->tiers & TIERS_FEDERATION ? TIER_FEDERATION : TIER_HQ;

    if (change->type != RECORD_MEMBER || change->tiers == 0 ||
        !value_is_removal(change->value[first]))
        return false;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        if (old[tier].size == 0 || value_is_removal(old[tier]))
            return false;
    return true;
}

enum status removed_dead_follow(struct node *node, const char *chapter,
                                const struct slice old[TIERS_PUBLISHED],
                                const struct change *change)
{
    const struct calendar *calendar = node->calendar;
    struct removed_dead note = { .chapter = "" };
    char name[META_NAME_SIZE];
    char id[UUID_TEXT_SIZE];
    enum status status = OK;

    if (!node->self->is_hq || !removes(old, change))
        return OK;
    const bool had_died = death_stands(text_in(old, "status"), text_in(old, DEATH_FIELD));

    (void)snprintf(note.chapter, sizeof note.chapter, "%s", chapter);
    memcpy(note.id, change->id, ID_SIZE);
    uuid_format(change->id, id);
    if (had_died)
        (void)persons_name_hash(text_trim(text_in(old, "email")), text_in(old, "name"),
                                note.person);
    for (size_t i = 0; i < calendar->count && status == OK; i++) {
        const struct calendar_day *day = &calendar->list[i];

        if (day->purpose != FOR_ELECTION || day->date <= calendar->newest - ROLL_KEPT_DAYS)
            continue;
        (void)name_of(day->date, id, name);
        status = had_died ? store_put_meta(&node->turn->txn, name, slice_of(&note, sizeof note))
                          : store_delete_meta(&node->turn->txn, name);
    }
    return status;
}

enum status removed_dead_next(struct store_txn *txn, int32_t date, char name[META_NAME_SIZE],
                              struct removed_dead *out)
{
    char prefix[META_NAME_SIZE];
    char after[META_NAME_SIZE];
    struct slice value;

    (void)snprintf(after, sizeof after, "%s", name);
    const enum status status =
        store_next_meta(txn, name_of(date, "", prefix), after, name, &value);

    if (status != OK)
        return status;
    if (value.size != sizeof *out)
        return INVALID;
    memcpy(out, value.data, sizeof *out);
    out->chapter[CODE_SIZE - 1] = '\0';
    return OK;
}
