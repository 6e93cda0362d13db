/* SPDX-License-Identifier: MPL-2.0 */
/* sum.c - Compute the digest of a program's own copy of a feed. */
#include <stdlib.h>
#include <string.h>

#include "chapterd/client.h"
#include "proto/digest.h"

struct chapterd_sum {
    struct digest_sum sum;
    char chapter[CODE_SIZE];
    enum tier tier;
};

_Static_assert(CHAPTERD_DIGEST_SIZE == 2 * HASH_SIZE + 1, "in hexadecimal digits");

struct chapterd_sum *chapterd_sum_new(const char *chapter, const char *tier)
{
    struct chapterd_sum *sum = calloc(1, sizeof *sum);

    if (sum == NULL)
        return NULL;
    /* An invalid chapter code needs no error here, because its digest will never match. */
    (void)slice_copy_text(slice_of_text(chapter), sum->chapter, sizeof sum->chapter);
    sum->tier = strcmp(tier, "hq") == 0 ? TIER_HQ : TIER_FEDERATION;
    return sum;
}

void chapterd_sum_free(struct chapterd_sum *sum)
{
    free(sum);
}

static bool read_change(const struct chapterd_sum *sum, struct slice packed,
                        struct change *out_change)
{
    struct mp_reader reader;

    mp_reader_init(&reader, packed);
    change_read(&reader, 1u << sum->tier, out_change);
    return mp_reader_finish(&reader) == OK;
}

bool chapterd_sum_add(struct chapterd_sum *sum, const void *packed, size_t size)
{
    struct change change;

    if (!read_change(sum, slice_of(packed, size), &change))
        return false;
    digest_add(&sum->sum, sum->chapter, sum->tier, &change);
    return true;
}

bool chapterd_sum_subtract(struct chapterd_sum *sum, const void *packed, size_t size)
{
    struct change change;

    if (!read_change(sum, slice_of(packed, size), &change))
        return false;
    digest_subtract(&sum->sum, sum->chapter, sum->tier, &change);
    return true;
}

void chapterd_sum_digest(const struct chapterd_sum *sum, char out_digest[CHAPTERD_DIGEST_SIZE])
{
    uint8_t digest[HASH_SIZE];

    digest_of(&sum->sum, sum->tier, digest);
    hex_format(digest, sizeof digest, out_digest);
}
