/* SPDX-License-Identifier: MPL-2.0 */
/* listing.h - a list of an answer whose length is known only at its end. */
#ifndef CHAPTERD_CONTROL_LISTING_H
#define CHAPTERD_CONTROL_LISTING_H

#include "proto/mp.h"

struct listing {
    struct mp_writer items;
    size_t count;
};

void listing_init(struct listing *listing);
void listing_done(struct listing *listing);
/* Where one more item is to be written. */
struct mp_writer *listing_add(struct listing *listing);
/* The key and the list.  A failure of the listing becomes the writer's. */
void listing_write(struct mp_writer *writer, const char *key, const struct listing *listing);

#endif
