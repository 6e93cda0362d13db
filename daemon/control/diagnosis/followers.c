/* SPDX-License-Identifier: MPL-2.0 */
/* followers.c - Word the notices about chapters that lack HQ's new keys. */
#include "daemon/control/diagnosis/followers.h"
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/hq/key_change.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/state.h"

static void add_notice(struct node *node, enum key_change_standing standing,
                       struct alarm_code code, const char *text, const char *remedy,
                       struct listing *notices)
{
    struct finding codes = { .cause = CAUSE_NONE };
    struct finding names = { .cause = CAUSE_NONE };

    finding_adds(&codes, "%s", text);
    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (key_change_standing_of(node, entry) != standing)
            continue;
        finding_adds(&codes, " %s", entry->code);
        finding_adds(&names, "%s%s", code.count++ == 0 ? "" : ", ",
                     roster_name_of(node, entry->code));
    }
    code.name = names.text;
    if (code.count != 0)
        alarm_add(notices, code, remedy, "%s", codes.text);
}

void followers_add_notices(struct node *node, struct listing *notices)
{
    add_notice(node, KEY_CHANGE_NOT_FOLLOWED, ALARM("keys-not-followed"),
               "these chapters have not connected since HQ replaced its keys, and may still "
               "trust the old ones:",
               "chapterctl keys show   (prints the line to send to their operators)", notices);
    add_notice(
        node, KEY_CHANGE_TOO_OLD, ALARM("keys-need-upgrade"),
        "these chapters have not connected since HQ replaced its keys, and their version "
        "cannot read the line with the new ones:",
        "ask their operators to upgrade to chapterd 0.6.0, and send them the line from "
        "chapterctl keys show",
        notices);
}
