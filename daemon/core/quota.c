/* SPDX-License-Identifier: MPL-2.0 */
/* quota.c - Check a feed against its limits in the roster. */
#include "daemon/core/quota.h"
#include "proto/head.h"

#define UNVERIFIED_FACTOR 4 /* how many times the limits an unverified answer may hold */

static bool exceeds(uint64_t amount, uint64_t limit)
{
    return limit != 0 && amount > limit;
}

bool quota_is_exceeded(const struct quota *quota)
{
    return quota->too_many != 0 || quota->too_large != 0;
}

bool quota_update(struct quota *quota, const struct roster_entry *entry)
{
    const bool was_exceeded = quota_is_exceeded(quota);

    /* A new epoch or a suspension may have excluded the changes that were refused. */
    if (quota->records_max == entry->records_max && quota->bytes_max == entry->bytes_max &&
        quota->state == entry->state && quota->epoch == entry->epoch &&
        quota->until_seq == entry->until_seq)
        return false;
    *quota = (struct quota){ .records_max = entry->records_max,
                             .bytes_max = entry->bytes_max,
                             .state = entry->state,
                             .epoch = entry->epoch,
                             .until_seq = entry->until_seq };
    return was_exceeded;
}

bool quota_allows(struct quota *quota, unsigned tiers, const struct head *head)
{
    if (exceeds(head->count[TIER_FEDERATION], quota->records_max)) {
        quota->too_many |= tiers;
        return false;
    }
    quota->too_many &= ~tiers;
    return true;
}

unsigned quota_over_bytes(struct quota *quota, unsigned tiers,
                          const struct digest_sum sums[TIERS_PUBLISHED])
{
    unsigned over = 0;

    FOR_TIERS (tier, tiers)
        if (exceeds(sums[tier].bytes, quota->bytes_max))
            over |= 1u << tier;
    quota->too_large = (quota->too_large & ~tiers) | over;
    return over;
}

bool quota_allows_unverified(struct quota *quota, unsigned tiers, uint64_t rows, uint64_t bytes)
{
    if (exceeds(rows / UNVERIFIED_FACTOR, quota->records_max) ||
        exceeds(bytes / UNVERIFIED_FACTOR, quota->bytes_max)) {
        quota->too_large |= tiers;
        return false;
    }
    return true;
}
