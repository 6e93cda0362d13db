/* SPDX-License-Identifier: MPL-2.0 */
/* interest.c - Count one subscriber's subscriptions by the hash of their topic. */
#include "daemon/io/transport/interest.h"

static size_t bucket_of(const uint8_t *topic, size_t size)
{
    size_t hash = 0;

    for (size_t i = 0; i < size; i++)
        hash = hash * 31 + topic[i];
    /* Every subscriber has the empty topic, so give it a bucket that no origin shares. */
    return size == 0 ? 0 : 1 + hash % (INTEREST_BUCKETS - 1);
}

void interest_note(struct interest *interest, struct slice frame)
{
    uint16_t *count = &interest->prefixes;

    if (frame.size == 0 || frame.data[0] > 1)
        return;
    if (frame.size > 1 && frame.data[frame.size - 1] == '\0')
        count = &interest->topics[bucket_of(frame.data + 1, frame.size - 2)];
    if (frame.data[0] == 1)
        ++*count;
    else if (*count > 0)
        --*count;
}

size_t interest_bucket(const char *topic)
{
    const struct slice text = slice_of_text(topic);

    return bucket_of(text.data, text.size);
}

bool interest_covers(const struct interest *interest, size_t bucket)
{
    return interest->prefixes != 0 || interest->topics[bucket] != 0;
}
