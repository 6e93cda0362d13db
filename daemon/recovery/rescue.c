/* SPDX-License-Identifier: MPL-2.0 */
/* rescue.c - Move members from beyond the end of a revoked feed into HQ's own feed. */
#include "daemon/recovery/rescue.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/trail.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#include <string.h>

/* The result is the same as if HQ had been the receiver. */
static enum status take_in(struct node *node, const struct change *departure,
                           const uint8_t id[ID_SIZE], const struct change *member)
{
    const struct slice values[TIERS_ALL] = { member->value[TIER_FEDERATION],
                                             member->value[TIER_HQ], SLICE_NONE };
    uint8_t fields[2 * RECORD_SIZE_MAX];
    struct write_result result;
    struct mp_writer writer;
    enum status status;

    mp_writer_init(&writer, fields, sizeof fields);
    if ((status = history_fields(values, &writer)) != OK ||
        (status = typed_records_put(node, RECORD_DEPARTURE, departure->id,
                                    slice_of_text("\x80"), SLICE_NONE)) != OK)
        return status;
    struct write_op op = write_op_put(FROM_TRANSFER, id, mp_writer_bytes(&writer));

    op.again = true;
    return gate_apply(node, &op, HISTORY_BY_TRANSFER, &result);
}

static enum status look_at(struct node *node, const struct roster_entry *chapter,
                           const struct change *departure, size_t *rescued)
{
    const uint64_t end = chapter->custody ? chapter->former_seq : chapter->until_seq;
    const uint32_t feed = feeds_find(node, chapter->code);
    struct trail_stop later;
    struct change record;
    uint8_t member[ID_SIZE];
    uint8_t arrival[ID_SIZE];

    /* HQ's own former members come back from its history (R24.15). */
    if (mp_map_get(departure->value[TIER_FEDERATION], "arrival").size != 0 ||
        !trail_read_departure(departure, member, &later) ||
        strcmp(later.chapter, chapter->code) != 0)
        return OK;
    erased_record_id(RECORD_ARRIVAL, later.member, arrival);
    if (!typed_records_get(node, feed, RECORD_ARRIVAL, arrival, &record) || record.seq <= end ||
        !typed_records_get(node, feed, RECORD_MEMBER, later.member, &record))
        return OK;
    ++*rescued;
    return take_in(node, departure, member, &record);
}

enum status rescue_members(struct node *node, struct slice roster_entry)
{
    struct typed_records departures =
        typed_records_of(node, node->feeds->own, RECORD_DEPARTURE);
    struct roster_entry chapter;
    struct change departure;
    size_t rescued = 0;
    enum status status = OK;

    if (!node->self->is_hq || roster_entry_read(roster_entry, &chapter) != OK ||
        chapter.state != CHAPTER_REVOKED)
        return OK;
    while (status == OK && typed_records_next(&departures, &departure))
        status = look_at(node, &chapter, &departure, &rescued);
    if (rescued != 0)
        log_event(LOG_WARNING,
                  "event=members_rescued chapter=%s members=%zu remedy=\"These members went to "
                  "a chapter that HQ had revoked before its restore. They now belong to HQ. "
                  "Pass them on with chapterctl members transfer.\"",
                  chapter.code, rescued);
    return status;
}
