/* SPDX-License-Identifier: MPL-2.0 */
/* bans.c - Remember the keys that are refused for a while. */
#include "daemon/io/transport/bans.h"

#include <czmq.h>
#include <string.h>

static struct ban *find(struct bans *bans, const uint8_t key[KEY_SIZE])
{
    for (size_t i = 0; i < BANS_MAX; i++)
        if (memcmp(bans->list[i].key, key, KEY_SIZE) == 0)
            return &bans->list[i];
    return NULL;
}

void bans_add(struct bans *bans, const uint8_t key[KEY_SIZE], int64_t duration_ms)
{
    struct ban *ban = find(bans, key);

    for (size_t i = 0; i < BANS_MAX && ban == NULL; i++)
        if (bans->list[i].until_ms <= zclock_mono())
            ban = &bans->list[i];
    if (ban == NULL)
        ban = &bans->list[bans->next++ % BANS_MAX];
    memcpy(ban->key, key, KEY_SIZE);
    ban->until_ms = zclock_mono() + duration_ms;
}

bool bans_admit(struct bans *bans, const uint8_t key[KEY_SIZE])
{
    const struct ban *ban = find(bans, key);

    return ban == NULL || zclock_mono() >= ban->until_ms;
}
