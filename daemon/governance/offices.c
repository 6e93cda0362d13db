/* SPDX-License-Identifier: MPL-2.0 */
/* offices.c - Read and write offices, and find terms that end without a successor. */
#include "daemon/governance/offices.h"
#include "daemon/own/typed_records.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#include <stdlib.h>
#include <unicase.h>
#include <unistr.h>

#define OFFICE_SIZE_MAX (3 * SEAT_TEXT_MAX + HOLDER_TEXT_MAX + 128)
#define HANDOVER_DAYS 31 /* a successor's term may begin this much earlier */

static int compare_offices(const void *a, const void *b)
{
    const struct office *left = a;
    const struct office *right = b;
    int order = (left->ends > right->ends) - (left->ends < right->ends);

    if (order == 0)
        order = u8_cmp2(left->seat.data, left->seat.size, right->seat.data, right->seat.size);
    return order != 0 ? order : memcmp(left->id, right->id, ID_SIZE);
}

static bool is_revoked(const struct node *node, uint32_t feed)
{
    const struct roster_node *place =
        feed == NO_PEER ? NULL : roster_find(node, node->feeds->list[feed]->stored.origin);

    return place != NULL && place->entry.state == CHAPTER_REVOKED;
}

enum status offices_load(struct node *node, uint32_t feed, struct offices *out)
{
    struct typed_records records = typed_records_of(node, feed, RECORD_OFFICE);
    struct offices offices = { .revoked = is_revoked(node, feed) };
    struct change record;

    while (typed_records_next(&records, &record)) {
        if (offices.list == NULL &&
            (offices.list = malloc(TYPED_RECORDS_MAX * sizeof *offices.list)) == NULL)
            return NO_MEMORY;
        offices.count += office_read(&record, &offices.list[offices.count]);
    }
    if (offices.count != 0)
        qsort(offices.list, offices.count, sizeof *offices.list, compare_offices);
    *out = offices;
    return OK;
}

void offices_done(struct offices *offices)
{
    free(offices->list);
}

enum status offices_put(struct node *node, const struct office *office)
{
    uint8_t bytes[TIERS_PUBLISHED][OFFICE_SIZE_MAX];
    struct mp_writer values[TIERS_PUBLISHED];

    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        mp_writer_init(&values[tier], bytes[tier], sizeof bytes[tier]);
        office_write(&values[tier], office, (enum tier)tier,
                     node->self->is_hq ? TIER_FEDERATION : TIER_HQ);
        ASSERT(values[tier].status == OK);
    }
    return typed_records_put(node, RECORD_OFFICE, office->id,
                             mp_writer_bytes(&values[TIER_FEDERATION]),
                             mp_writer_bytes(&values[TIER_HQ]));
}

bool offices_same_name(struct slice a, struct slice b)
{
    int order = 1;

    return slice_equal(a, b) ||
           (a.size != 0 && b.size != 0 &&
            u8_casecmp(a.data, a.size, b.data, b.size, NULL, UNINORM_NFC, &order) == 0 &&
            order == 0);
}

static bool is_same_seat(const struct office *a, const struct office *b)
{
    return offices_same_name(a->seat, b->seat) && offices_same_name(a->body, b->body) &&
           (a->appointed_by.size == 0 || b->appointed_by.size == 0 ||
            offices_same_name(a->appointed_by, b->appointed_by));
}

bool offices_overlap(const struct office *a, const struct office *b)
{
    const int32_t first = a->begins > b->begins ? a->begins : b->begins;

    return memcmp(a->id, b->id, ID_SIZE) != 0 && office_is_held(a, first) &&
           office_is_held(b, first) && is_same_seat(a, b);
}

/* Several seats may share a name, such as "trustee".  Each departing holder then needs a
 * separate successor. */
bool offices_needs_successor(const struct offices *offices, const struct office *office,
                             int32_t today)
{
    size_t leaving = 0;
    size_t coming = 0;

    if (offices->revoked || office->ends > today + OFFICE_NOTICE_DAYS ||
        office->ends < today - OFFICE_NOTICE_DAYS)
        return false;
    for (size_t i = 0; i < offices->count; i++) {
        const struct office *other = &offices->list[i];

        if (other->ends == office->ends && other <= office)
            leaving += is_same_seat(office, other);
        else if (other->ends > office->ends && other->begins >= office->ends - HANDOVER_DAYS)
            coming += is_same_seat(office, other);
    }
    return coming < leaving;
}
