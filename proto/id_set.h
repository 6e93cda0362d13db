/* SPDX-License-Identifier: MPL-2.0 */
/* id_set.h - Detect duplicate record ids in a list of changes.
 *
 * This is a fixed-size hash set that the caller allocates.  daemon/records/apply.c uses it
 * while it validates a message from a peer. */
#ifndef CHAPTERD_ID_SET_H
#define CHAPTERD_ID_SET_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/limits.h"

#define ID_SET_SLOTS (2 * EVENT_CHANGES_MAX) /* open addressing, at most half full */
#define ID_SET_KEY_SIZE 16                   /* the key size of SipHash-2-4 */

/* Peers choose the ids.  The secret key prevents them from choosing ids that collide. */
struct id_set {
    uint8_t key[ID_SET_KEY_SIZE];
    uint64_t probes;                    /* the number of slots examined so far */
    uint8_t ids[ID_SET_SLOTS][ID_SIZE]; /* all zeros in an empty slot */
};

/* Remove all ids, but keep the key. */
void id_set_clear(struct id_set *set);
/* Return whether the set contains id, which must not be all zeros. */
bool id_set_has(struct id_set *set, const uint8_t id[ID_SIZE]);
/* Add id.  Returns false if it is already present.  Add at most EVENT_CHANGES_MAX ids. */
bool id_set_add(struct id_set *set, const uint8_t id[ID_SIZE]);

#endif
