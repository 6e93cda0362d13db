/* SPDX-License-Identifier: MPL-2.0 */
/* participants.c - Give each entry of the roster its part in a count date. */
#include "daemon/days/participants.h"
#include "daemon/days/stand_in.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum part { PART_NONE, PART_CHAPTER = 1, PART_GROUP = 2, PART_MERGER = 4 };

static const char *receiver_of(const struct node *node, const char *code)
{
    const uint32_t feed = feeds_find(node, code);
    const uint32_t receiver = feed == NO_PEER ? NO_PEER : counted_receiver(node, feed);

    return receiver == NO_PEER ? NULL : node->feeds->list[receiver]->stored.origin;
}

static enum status find_part(struct node *node, const struct roster_entry *entry, int32_t date,
                             enum part *out)
{
    const char *into = receiver_of(node, entry->code);
    struct tally_record left;

    *out = PART_NONE;
    if (entry->state != CHAPTER_REVOKED)
        *out = entry->is_group ? PART_GROUP : PART_CHAPTER;
    if (into == NULL)
        return OK;
    const enum status status = stand_in_count(node, &(struct day_terms){ .date = date },
                                              feeds_find(node, entry->code), into, &left);

    if (status == OK && breakdown_sum(&left.claimed, HQ_LINK_NONE, NULL).active != 0)
        *out = PART_MERGER;
    return status;
}

/* List the entries that have one of the wanted parts.  Writes nothing if there are none. */
static size_t write_list(const struct node *node, const enum part *parts, unsigned wanted,
                         struct mp_writer *writer)
{
    const size_t start = writer->size;
    size_t count = 0;

    for (size_t i = 0; i < node->roster->count; i++)
        count += (parts[i] & wanted) != 0;
    if (count != 0)
        mp_write_array(writer, count);
    for (size_t i = 0; i < node->roster->count; i++) {
        const char *code = node->roster->list[i]->entry.code;

        if (!(parts[i] & wanted))
            continue;
        if (wanted == PART_MERGER)
            mp_write_array(writer, 2);
        mp_write_text(writer, code);
        if (wanted == PART_MERGER)
            mp_write_text(writer, receiver_of(node, code));
    }
    return writer->size - start;
}

enum status participants_add(struct node *node, struct tally_record *record)
{
    enum part parts[ORIGINS_MAX] = { PART_NONE };
    enum status status = OK;

    for (size_t i = 0; i < node->roster->count && status == OK; i++)
        status = find_part(node, &node->roster->list[i]->entry, record->tally.date, &parts[i]);
    if (status != OK)
        return status;
    struct mp_writer *writer = turn_writer(node);
    const size_t chapters = write_list(node, parts, PART_CHAPTER | PART_MERGER, writer);
    const size_t groups = write_list(node, parts, PART_GROUP, writer);
    const size_t mergers = write_list(node, parts, PART_MERGER, writer);

    record->chapters = slice_of(writer->data, chapters);
    record->groups = slice_of(writer->data + chapters, groups);
    record->mergers = slice_of(writer->data + chapters + groups, mergers);
    return writer->status;
}
