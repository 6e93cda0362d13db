/* SPDX-License-Identifier: MPL-2.0 */
/* deaths.c - Find the newest mark among a person's members, and pass it to the gate. */
#include "daemon/applications/deaths.h"
#include "daemon/applications/hq_links.h"
#include "daemon/applications/link_write.h"
#include "daemon/gate/link_facts.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"
#include "proto/members/death.h"

#include <string.h>

struct newest {
    struct death_mark mark;
    bool is_of_chapter;
    char text[DATE_TEXT_SIZE]; /* of DEATH_FIELD, or "" */
};

/* Any chapter could write a member with the person's id, so HQ must have named this one. */
static bool has_say(struct node *node, const struct change *record, const char *code)
{
    struct applies_to named;
    uint64_t applied_s;

    (void)link_facts_named(node, record->value[TIER_HQ], &named);
    return applies_to_has(&named, code) ||
           link_facts_applied(node, record->value[TIER_HQ], code, &applied_s);
}

static void look_at(struct node *node, const struct change *record, const char *code,
                    struct newest *newest)
{
    const uint32_t feed = feeds_find(node, code);
    struct linked_member member;
    struct change row;

    if (feed == NO_PEER || !hq_links_find(node, feed, record->id, &member) ||
        !typed_records_get(node, feed, RECORD_MEMBER, member.id, &row))
        return;
    struct death_mark mark = death_mark_of(mp_map_text(row.value[TIER_HQ], DEATH_MARK_FIELD));

    if (!death_mark_is_newer(mark, newest->mark) || !has_say(node, record, code))
        return;
    mark.from_hq = false;
    *newest = (struct newest){ .mark = mark, .is_of_chapter = true };
    (void)slice_copy_text(mp_map_text(row.value[TIER_HQ], DEATH_FIELD), newest->text,
                          sizeof newest->text);
}

enum status deaths_adopt(struct node *node, const uint8_t hq_id[ID_SIZE])
{
    char mark[DEATH_MARK_SIZE];
    struct change record;

    if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, hq_id, &record))
        return OK;
    struct newest newest = { .mark = death_mark_of(
                                 mp_map_text(record.value[TIER_HQ], DEATH_MARK_FIELD)) };

    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(&node->hq_links->chapters, hq_id, entry)) != NULL;)
        look_at(node, &record, (const char *)entry->id, &newest);
    if (!newest.is_of_chapter)
        return OK;
    const bool has_died = death_mark_says_died(newest.mark);

    if (has_died && !death_is_value(slice_of_text(newest.text)))
        memcpy(newest.text, DEATH_YES, sizeof DEATH_YES);
    return link_write(
        node, hq_id, (struct write_op){ .source = FROM_UPKEEP },
        (struct link_field[]){ { DEATH_MARK_FIELD, death_mark_format(newest.mark, mark) },
                               { DEATH_FIELD, has_died ? newest.text : NULL },
                               { 0 } });
}
