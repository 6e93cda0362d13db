/* SPDX-License-Identifier: MPL-2.0 */
/* listing.h - Build a list for a reply when the number of items is not known in advance.
 *
 * MessagePack puts the length of a list before its items.  Command handlers therefore collect
 * the items in a listing and then copy it into the reply. */
#ifndef CHAPTERD_CONTROL_LISTING_H
#define CHAPTERD_CONTROL_LISTING_H

#include "proto/base/mp.h"

struct listing {
    struct mp_writer items;
    size_t count;
};

void listing_init(struct listing *listing);
void listing_done(struct listing *listing);
/* Count one more item, and return the writer to write it to. */
struct mp_writer *listing_add(struct listing *listing);
/* Write the key and the list.  If the listing has failed, the writer takes over its status. */
void listing_write(struct mp_writer *writer, const char *key, const struct listing *listing);

#endif
