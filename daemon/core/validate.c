/* SPDX-License-Identifier: MPL-2.0 */
/* validate.c - Apply changes to a copy of the sums, and compare the result with a head. */
#include "daemon/core/validate.h"

#include <string.h>

void validate_init(struct validation *validation, const char *origin, unsigned tiers,
                   const uint64_t from[TIERS_PUBLISHED], uint64_t up_to)
{
    memset(validation, 0, sizeof *validation);
    validation->origin = origin;
    validation->tiers = tiers;
    memcpy(validation->from, from, sizeof validation->from);
    validation->up_to = up_to;
}

static void version_as_change(const struct row_version *old, enum tier tier,
                              const uint8_t id[ID_SIZE], struct change *out_change)
{
    memset(out_change, 0, sizeof *out_change);
    out_change->type = old->type;
    out_change->seq = old->seq[tier];
    out_change->tiers = 1u << tier;
    memcpy(out_change->id, id, ID_SIZE);
    if (tier == TIER_HQ)
        memcpy(out_change->salt, old->salt, SALT_SIZE);
    out_change->value[tier] = old->value[tier];
}

unsigned validate_change(struct validation *validation, const struct change *change,
                         const struct row_version *old)
{
    unsigned news = 0;

    if (change->seq > validation->up_to)
        validation->contradiction = true;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const unsigned bit = 1u << tier;
        struct change gone;

        if (!(validation->tiers & change->tiers & bit) || change->seq <= validation->from[tier])
            continue;
        if (old->tiers & bit) {
            if (old->seq[tier] >= change->seq)
                continue;
            version_as_change(old, (enum tier)tier, change->id, &gone);
            digest_subtract(&validation->sum[tier], validation->origin, (enum tier)tier, &gone);
        }
        digest_add(&validation->sum[tier], validation->origin, (enum tier)tier, change);
        news |= bit;
    }
    return news;
}

void validate_drop(struct validation *validation, unsigned tiers, const uint8_t id[ID_SIZE],
                   const struct row_version *old)
{
    FOR_TIERS (tier, tiers & old->tiers) {
        struct change gone;

        version_as_change(old, (enum tier)tier, id, &gone);
        digest_subtract(&validation->sum[tier], validation->origin, (enum tier)tier, &gone);
    }
}

unsigned validate_verdict(const struct validation *validation, const struct head *head)
{
    unsigned good = 0;

    if (validation->contradiction)
        return 0;
    FOR_TIERS (tier, validation->tiers) {
        uint8_t digest[HASH_SIZE];

        digest_of(&validation->sum[tier], (enum tier)tier, digest);
        if (validation->sum[tier].count == head->count[tier] &&
            memcmp(digest, head->digest[tier], HASH_SIZE) == 0)
            good |= 1u << tier;
    }
    return good;
}
