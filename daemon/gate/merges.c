/* SPDX-License-Identifier: MPL-2.0 */
/* merges.c - Write and follow the links between merged records (R24.22).
 *
 * Only the departure counts.  The numbered arrivals of the kept member are an index, which
 * saves reading all departures. */
#include "daemon/gate/merges.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#include <sodium.h>
#include <string.h>

static struct trail_stop slot_of(const struct trail_stop *keep, uint8_t number)
{
    uint8_t input[16 + 1 + ID_SIZE] = "chapterd same 1";
    struct trail_stop slot = *keep;

    input[16] = number;
    memcpy(input + 17, keep->member, ID_SIZE);
    crypto_generichash(slot.member, ID_SIZE, input, sizeof input, NULL, 0);
    return slot;
}

/* Find the first free slot of the index.  Returns EXISTS if the index has `other`, which may be
 * NULL, and TOO_LARGE if it is full. */
static enum status find_slot(struct node *node, const struct trail_stop *keep,
                             const uint8_t *other, struct trail_stop *out_slot)
{
    for (uint8_t number = 0; number < MERGES_MAX; number++) {
        const struct trail_stop slot = slot_of(keep, number);
        struct trail_stop found;
        const enum status status = trail_follow(node, RECORD_ARRIVAL, &slot, &found);

        if (status == NOT_FOUND) {
            *out_slot = slot;
            return OK;
        }
        if (status != OK)
            return status;
        if (other != NULL && memcmp(found.member, other, ID_SIZE) == 0)
            return EXISTS;
    }
    return TOO_LARGE;
}

enum status merges_check(struct node *node, const uint8_t keep[ID_SIZE], const uint8_t *other)
{
    const struct trail_stop here = trail_here(node, keep);
    struct merged_records merged = { .count = 0 };
    struct trail_stop stop;
    enum status status = find_slot(node, &here, other, &stop);

    if (status == OK || status == EXISTS)
        status = merges_collect(node, &here, &merged);
    if (status == OK && other != NULL) {
        stop = trail_here(node, other);
        status = merges_collect(node, &stop, &merged);
    }
    return status == OK && merged.count >= MERGES_MAX ? TOO_LARGE : status;
}

enum status merges_link(struct node *node, const uint8_t keep[ID_SIZE],
                        const uint8_t other[ID_SIZE], struct slice facts)
{
    const struct trail_stop later = trail_here(node, keep);
    const struct trail_stop former = trail_here(node, other);
    struct trail_stop slot;
    enum status status = find_slot(node, &later, other, &slot);

    if (status == OK)
        status = trail_put(node, RECORD_ARRIVAL, slot.member, &former);
    return status == OK || status == EXISTS ? trail_put_merge(node, other, &later, facts)
                                            : status;
}

/* A recovery would bring back a departure that was removed, so it is emptied instead. */
enum status merges_unlink(struct node *node, const uint8_t other[ID_SIZE])
{
    uint8_t id[ID_SIZE];

    erased_record_id(RECORD_DEPARTURE, other, id);
    return typed_records_put(node, RECORD_DEPARTURE, id, slice_of_text("\x80"), SLICE_NONE);
}

static enum status follow(struct node *node, const struct trail_stop *other,
                          uint8_t out_keep[ID_SIZE])
{
    struct trail_stop later;
    bool is_member = false;
    enum status status;

    if ((status = trail_follow(node, RECORD_DEPARTURE, other, &later)) != OK ||
        (status = trail_is_member(node, other, &is_member)) != OK)
        return status;
    if (is_member || strcmp(later.chapter, other->chapter) != 0)
        return NOT_FOUND;
    memcpy(out_keep, later.member, ID_SIZE);
    return OK;
}

enum status merges_kept(struct node *node, const uint8_t other[ID_SIZE],
                        uint8_t out_keep[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, other);

    return follow(node, &here, out_keep);
}

enum status merges_resolve_at(struct node *node, const char *chapter, uint8_t id[ID_SIZE])
{
    enum status status = OK;

    for (size_t i = 0; i < MERGES_MAX && status == OK; i++) {
        const struct trail_stop stop = trail_at(chapter, id);

        status = follow(node, &stop, id);
    }
    return status == NOT_FOUND ? OK : status;
}

enum status merges_resolve(struct node *node, uint8_t id[ID_SIZE])
{
    return merges_resolve_at(node, node->self->code, id);
}

static enum status collect_direct(struct node *node, const struct trail_stop *keep,
                                  struct merged_records *records)
{
    for (uint8_t number = 0; number < MERGES_MAX && records->count < COUNT_OF(records->list);
         number++) {
        const struct trail_stop slot = slot_of(keep, number);
        struct trail_stop other;
        uint8_t kept[ID_SIZE];
        enum status status = trail_follow(node, RECORD_ARRIVAL, &slot, &other);

        if (status != OK)
            return status == NOT_FOUND ? OK : status;
        if ((status = follow(node, &other, kept)) != OK && status != NOT_FOUND)
            return status;
        if (status == OK && memcmp(kept, keep->member, ID_SIZE) == 0)
            records->list[records->count++] = other;
    }
    return OK;
}

uint64_t merges_seq(struct node *node, const struct trail_stop *other)
{
    uint8_t id[ID_SIZE];
    struct change link;

    erased_record_id(RECORD_DEPARTURE, other->member, id);
    if (!typed_records_get(node, feeds_find(node, other->chapter), RECORD_DEPARTURE, id, &link))
        return 0;
    uint64_t first_put;

    /* R29.17: the departure may have been put again. */
    return mp_map_get_uint(link.value[TIER_HQ], "seq", &first_put) ? first_put : link.seq;
}

enum status merges_latest(struct node *node, const uint8_t keep[ID_SIZE],
                          uint8_t out_other[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, keep);
    struct merged_records merged = { .count = 0 };
    const enum status status = collect_direct(node, &here, &merged);
    uint64_t latest = 0;

    for (size_t i = 0; i < merged.count && status == OK; i++) {
        const uint64_t seq = merges_seq(node, &merged.list[i]);

        if (seq > latest) {
            latest = seq;
            memcpy(out_other, merged.list[i].member, ID_SIZE);
        }
    }
    return status == OK && latest == 0 ? NOT_FOUND : status;
}

/* `stops` is the number of memberships to examine on the trail back from each record. */
static enum status collect(struct node *node, struct trail_stop stop, size_t stops,
                           struct merged_records *records)
{
    for (size_t next = records->count;; stop = records->list[next++]) {
        enum status status = OK;

        for (size_t i = 0; i < stops && status == OK; i++)
            if ((status = collect_direct(node, &stop, records)) == OK)
                status = trail_follow(node, RECORD_ARRIVAL, &stop, &stop);
        if (status != OK && status != NOT_FOUND)
            return status;
        if (next == records->count)
            return OK;
    }
}

enum status merges_collect(struct node *node, const struct trail_stop *keep,
                           struct merged_records *records)
{
    return collect(node, *keep, 1, records);
}

enum status merges_collect_earlier(struct node *node, const struct trail_stop *keep,
                                   struct merged_records *records)
{
    return collect(node, *keep, TRAIL_STOPS_MAX, records);
}

static bool is_collected(const struct merged_records *records, const uint8_t id[ID_SIZE])
{
    for (size_t i = 0; i < records->count; i++)
        if (memcmp(records->list[i].member, id, ID_SIZE) == 0)
            return true;
    return false;
}

/* Append the records in the index of `keep`, including those whose merge is undone. */
static enum status collect_indexed(struct node *node, const struct trail_stop *keep,
                                   struct merged_records *records)
{
    for (uint8_t number = 0; number < MERGES_MAX && records->count < COUNT_OF(records->list);
         number++) {
        const struct trail_stop slot = slot_of(keep, number);
        struct trail_stop other;
        const enum status status = trail_follow(node, RECORD_ARRIVAL, &slot, &other);

        if (status != OK)
            return status == NOT_FOUND ? OK : status;
        if (!is_collected(records, other.member))
            records->list[records->count++] = other;
    }
    return OK;
}

enum status merges_collect_ever(struct node *node, const struct trail_stop *keep,
                                struct merged_records *records)
{
    size_t next = records->count;
    enum status status = collect_indexed(node, keep, records);

    while (status == OK && next < records->count)
        status = collect_indexed(node, &records->list[next++], records);
    return status;
}

enum status merges_find_at_hq(struct node *node, const uint8_t keep[ID_SIZE],
                              const uint8_t erasure[ID_SIZE], uint8_t out_id[ID_SIZE])
{
    const struct trail_stop record = trail_at("hq", keep);
    struct merged_records records = { .count = 1, .list = { record } };
    const enum status status = merges_collect_ever(node, &record, &records);

    for (size_t i = 0; i < records.count && status == OK; i++) {
        uint8_t id[ID_SIZE];

        erased_record_id(RECORD_ERASURE, records.list[i].member, id);
        if (memcmp(id, erasure, ID_SIZE) == 0) {
            memcpy(out_id, records.list[i].member, ID_SIZE);
            return OK;
        }
    }
    return status == OK ? NOT_FOUND : status;
}
