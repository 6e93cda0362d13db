/* SPDX-License-Identifier: MPL-2.0 */
/* listing.c - Build a list for a reply when the number of items is not known in advance. */
#include "daemon/control/listing.h"
#include "chapterd/limits.h"

void listing_init(struct listing *listing)
{
    mp_writer_init_heap(&listing->items, CONTROL_SIZE_MAX);
    listing->count = 0;
}

void listing_done(struct listing *listing)
{
    mp_writer_done(&listing->items);
}

struct mp_writer *listing_add(struct listing *listing)
{
    listing->count++;
    return &listing->items;
}

void listing_write(struct mp_writer *writer, const char *key, const struct listing *listing)
{
    mp_write_text(writer, key);
    mp_write_array(writer, listing->count);
    mp_write_part(writer, &listing->items);
}
