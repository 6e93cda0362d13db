/* SPDX-License-Identifier: MPL-2.0 */
/* bans.h - Remember the keys that are refused for a while.
 *
 * guard.c bans a key that misbehaves. zap.c checks the bans at each handshake, and dialled.c
 * before it dials early. */
#ifndef CHAPTERD_TRANSPORT_BANS_H
#define CHAPTERD_TRANSPORT_BANS_H

#include "daemon/io/transport.h"

#define BANS_MAX 64

struct bans {
    struct ban {
        uint8_t key[KEY_SIZE];
        int64_t until_ms;
    } list[BANS_MAX];
    size_t next; /* the entry to replace if all are in force */
};

void bans_add(struct bans *bans, const uint8_t key[KEY_SIZE], int64_t duration_ms);
/* Return false while the key is banned. */
bool bans_admit(struct bans *bans, const uint8_t key[KEY_SIZE]);

#endif
