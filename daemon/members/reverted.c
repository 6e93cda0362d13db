/* SPDX-License-Identifier: MPL-2.0 */
/* reverted.c - Index the steps of an undo by member. */
#include "daemon/members/reverted.h"

#include <string.h>

/* The value in the table of steps. */
struct step {
    uint32_t number; /* starts at 1; 0 means none */
    uint32_t how;    /* what all steps so far have done to the member */
    uint32_t offset; /* of the version */
    uint32_t size;   /* 0 without a version */
};
_Static_assert(sizeof(struct step) == ID_SIZE, "a step takes the place of an id");

void reverted_done(struct reverted *reverted)
{
    id_table_done(&reverted->steps);
    mp_writer_done(&reverted->versions);
}

static struct step last_step(const struct reverted *reverted, const uint8_t id[ID_SIZE])
{
    const struct id_entry *entry = NULL;
    struct step last = { .number = 0 };
    struct step step;

    while ((entry = id_table_next(&reverted->steps, id, entry)) != NULL) {
        memcpy(&step, entry->id, sizeof step);
        if (step.number > last.number)
            last = step;
    }
    return last;
}

enum status reverted_note(struct reverted *reverted, const uint8_t id[ID_SIZE],
                          enum reverted_how how, const struct slice values[TIERS_ALL])
{
    const struct step last = last_step(reverted, id);
    struct mp_writer *versions = &reverted->versions;
    struct step step = { .number = last.number + 1, .how = how };

    if (reverted->steps.count == 0)
        mp_writer_init_heap(versions, 2 * (size_t)REVERTED_SIZE_MAX);
    if (last.number != 0) {
        reverted->members[last.how]--;
        if (how != REVERTED_REMOVED)
            step.how = last.how == REVERTED_ADDED ? REVERTED_ADDED : REVERTED_CHANGED;
    }
    reverted->members[step.how]++;
    step.offset = (uint32_t)versions->size;
    for (int tier = 0; values != NULL && tier < TIERS_ALL; tier++)
        mp_write_bin(versions, values[tier].data, values[tier].size);
    step.size = (uint32_t)versions->size - step.offset;
    return versions->status != OK ? versions->status
                                  : id_table_add(&reverted->steps, id, (const uint8_t *)&step);
}

bool reverted_version(const struct reverted *reverted, const uint8_t id[ID_SIZE],
                      struct slice out_values[TIERS_ALL])
{
    const struct step step = last_step(reverted, id);
    struct mp_reader reader;

    if (step.size == 0)
        return false;
    mp_reader_init(
        &reader, slice_of(mp_writer_bytes(&reverted->versions).data + step.offset, step.size));
    for (int tier = 0; tier < TIERS_ALL; tier++)
        out_values[tier] = mp_read_bin(&reader, RECORD_SIZE_MAX);
    return true;
}
