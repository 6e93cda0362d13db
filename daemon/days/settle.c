/* SPDX-License-Identifier: MPL-2.0 */
/* settle.c - Go through the provisional lapses, and compare each with the stored drafts.
 *
 * Each decision follows from the store alone, so a pass can start again after a crash. */
#include "daemon/days/settle.h"
#include "daemon/days/draft.h"
#include "daemon/members/lapse.h"
#include "daemon/own/provisional.h"
#include "daemon/records/day_start.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define LAPSES_PER_SLICE 1024

bool settle_is_due(struct node *node, struct settle *settle)
{
    char cursor[META_NAME_SIZE];
    struct provisional lapse;

    if (settle->done || turn_read(node) == NULL)
        return false;
    memcpy(cursor, settle->cursor, sizeof cursor);
    settle->done = provisional_next(&node->turn->txn, cursor, &lapse) == NOT_FOUND;
    if (settle->done && settle->undone != 0)
        log_event(LOG_NOTICE,
                  "event=lapses_undone members=%llu remedy=\"check this computer's clock; the "
                  "members were lapsed for a count date that had not begun\"",
                  (unsigned long long)settle->undone);
    return !settle->done;
}

/* Find a draft that includes the lapses for the date.  If HQ has withdrawn the date, that is
 * the draft of a later one. */
static enum status find_draft(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];
    struct slice draft;

    return store_next_meta(&node->turn->txn, META_DRAFT, day_start_draft_name(date - 1, name),
                           name, &draft);
}

static enum status settle_one(struct node *node, struct settle *settle,
                              const struct provisional *lapse)
{
    const bool over = lapse->seq == 0 || lapse->date <= node->day_start->last;
    enum status status;

    if (!over && (status = find_draft(node, lapse->date)) != NOT_FOUND)
        return status;
    if (turn_write(node) == NULL)
        return node->turn->error;
    if (!over) {
        char who[DRAFT_WRITER_SIZE];

        if ((status = lapse_take_back(node, lapse, draft_undoer(lapse->date, who))) != OK)
            return status;
        settle->undone++;
    }
    return provisional_forget(&node->turn->txn, lapse->id);
}

enum status settle_slice(struct node *node, struct settle *settle)
{
    struct provisional lapse;
    enum status status = turn_read(node) == NULL ? node->turn->error : OK;

    for (size_t i = 0; i < LAPSES_PER_SLICE && status == OK; i++)
        if ((status = provisional_next(&node->turn->txn, settle->cursor, &lapse)) == OK)
            status = settle_one(node, settle, &lapse);
    return status == NOT_FOUND ? OK : status;
}
