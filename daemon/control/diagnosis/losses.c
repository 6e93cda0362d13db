/* SPDX-License-Identifier: MPL-2.0 */
/* losses.c - Look for missing rolls, amounts and names, and say how to get them back. */
#include "daemon/control/diagnosis/losses.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/days/draft.h"
#include "daemon/days/roll_custody.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/calendar.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/words.h"
#include "proto/members/governance.h"

/* A lost roll may be beyond repair, so it is an alarm for this long and then a notice. */
#define ROLL_ALARM_S (7 * DATE_SECONDS)

/* --- rolls -------------------------------------------------------------------------------- */

static bool has_just_recovered(struct node *node)
{
    return node->signing->recovering ||
           today_stamp_s(node) <= draft_recovered_s(node) + ROLL_ALARM_S;
}

static void add_lost_rolls(struct node *node, bool is_alarm, struct listing *list)
{
    const struct calendar *calendar = calendar_of(node);

    for (size_t i = 0; i < calendar->count; i++) {
        char date[DATE_TEXT_SIZE];

        if (roll_custody_of(node, &calendar->list[i]) != ROLL_LOST)
            continue;
        alarm_add(list, ALARM("roll-lost", .date = date, .mild = !is_alarm),
                  "restore a backup that was made after the count, if you have one. "
                  "Otherwise tell the organizers of the election.",
                  "the voter roll of %s is lost. No other node has a copy, so this node "
                  "cannot list the voters or make proofs for them. The signed count and "
                  "the proofs that were already handed out remain valid.",
                  date_format(calendar->list[i].date, date));
    }
}

void losses_add_notices(struct node *node, struct listing *notices)
{
    const int32_t unsaved = roll_custody_unsaved(node);
    char date[DATE_TEXT_SIZE];

    if (!has_just_recovered(node))
        add_lost_rolls(node, false, notices);
    if (unsaved == 0)
        return;
    alarm_add(notices, ALARM("roll-unsaved", .date = date),
              "chapterctl backup FILE   (then copy the file to another machine)",
              "the voter roll of %s needs a backup. No other node has a copy, and this "
              "node has no record of a backup that contains it.",
              date_format(unsaved, date));
}

/* --- income and offices ------------------------------------------------------------------- */

static bool lacks_amount(const struct change *record)
{
    struct income income;

    return income_read(record, &income) && income.currency[0] == '\0';
}

static bool lacks_holder(const struct change *record)
{
    struct office office;

    return office_read(record, &office) && office.holder.size == 0;
}

static const struct loss {
    enum record_type type;
    bool (*is_lost)(const struct change *record);
    const char *one, *many, *effect, *remedy;
} losses[] = {
    { RECORD_INCOME, lacks_amount, "entry of income has lost its amount and currency",
      "entries of income have lost their amount and currency",
      "No other node has them. The totals of income are wrong until you enter them again.",
      "chapterctl funding list   (enter each entry that has no amount again with funding add, "
      "then delete the incomplete one with funding remove ID)" },
    { RECORD_OFFICE, lacks_holder, "term of office has lost the name of its holder",
      "terms of office have lost the name of their holder", "The seats and dates are intact.",
      "chapterctl offices list --all   (delete each of this chapter's terms that has no holder "
      "with offices remove ID, then enter it again with offices add)" },
};

static void add_loss(struct node *node, const struct loss *loss, struct listing *alarms)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, loss->type);
    struct change record;
    size_t count = 0;

    while (typed_records_next(&records, &record))
        count += loss->is_lost(&record);
    if (count == 0)
        return;
    alarm_add(alarms,
              loss->type == RECORD_INCOME ? ALARM("amounts-lost") : ALARM("officers-lost"),
              loss->remedy, "%zu %s in a recovery. %s", count,
              words_plural(count, loss->one, loss->many), loss->effect);
}

void losses_add_alarms(struct node *node, struct listing *alarms)
{
    if (has_just_recovered(node))
        add_lost_rolls(node, true, alarms);
    /* Until a recovery has finished, the missing fields may still arrive. */
    for (size_t i = 0; i < COUNT_OF(losses) && !node->signing->recovering; i++)
        add_loss(node, &losses[i], alarms);
}
