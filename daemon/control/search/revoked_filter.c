/* SPDX-License-Identifier: MPL-2.0 */
/* revoked_filter.c - Count the matching members of each revoked chapter. */
#include "daemon/control/search/revoked_filter.h"
#include "daemon/dissolution/moved.h"
#include "daemon/turn/feeds.h"

static bool is_shown(const struct revoked_filter *filter, const struct node_feed *feed)
{
    return !filter->selects || filter->named || feed->replica.own;
}

bool revoked_filter_passes(struct revoked_filter *filter, struct node *node,
                           const struct node_feed *feed, const uint8_t member[ID_SIZE])
{
    if (!feed->replica.revoked)
        return true;
    if (filter->selects && moved_has(node, feed, member))
        return false;
    if (filter->count == 0 || filter->chapters[filter->count - 1].feed != feed) {
        ASSERT(filter->count < ORIGINS_MAX);
        filter->chapters[filter->count++] = (struct revoked_count){ .feed = feed };
    }
    filter->chapters[filter->count - 1].members++;
    return is_shown(filter, feed);
}

void revoked_filter_write(const struct revoked_filter *filter, struct mp_writer *writer)
{
    if (filter->count == 0)
        return;
    mp_write_text(writer, "revoked");
    mp_write_array(writer, filter->count);
    for (size_t i = 0; i < filter->count; i++) {
        const struct revoked_count *chapter = &filter->chapters[i];

        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "chapter", chapter->feed->replica.feed.origin);
        mp_write_key_uint(writer, "members", chapter->members);
        mp_write_key_bool(writer, "shown", is_shown(filter, chapter->feed));
        mp_map_end(writer, map);
    }
}
