/* SPDX-License-Identifier: MPL-2.0 */
/* expiry_filter.c - Compare expiry dates in any tier, and count the members who show none. */
#include "daemon/control/search/expiry_filter.h"
#include "daemon/control/request.h"
#include "daemon/turn/feeds.h"

void expiry_filter_read(const struct request *request, struct expiry_filter *out_filter)
{
    out_filter->wanted = ARGUMENT(request, expires_before)->given;
    out_filter->before = (int32_t)ARGUMENT(request, expires_before)->number;
    out_filter->count = 0;
}

void expiry_filter_count(struct expiry_filter *filter, const struct node_feed *feed, bool dated)
{
    if (feed->replica.own)
        return;
    if (filter->count == 0 || filter->chapters[filter->count - 1].feed != feed) {
        ASSERT(filter->count < ORIGINS_MAX);
        filter->chapters[filter->count++] = (struct expiry_count){ .feed = feed };
    }
    filter->chapters[filter->count - 1].dated += dated;
    filter->chapters[filter->count - 1].undated += !dated;
}

bool expiry_filter_passes(struct expiry_filter *filter, const struct record_view *member)
{
    struct slice text;
    int32_t expires = 0;
    bool dated;

    if (!filter->wanted)
        return true;
    dated = record_view_text(member, "expires", &text) && date_parse(text, &expires);
    expiry_filter_count(filter, member->feed, dated);
    return dated && expires < filter->before;
}

void expiry_filter_write(const struct expiry_filter *filter, struct mp_writer *writer)
{
    if (!filter->wanted)
        return;
    mp_write_text(writer, "dates_seen");
    mp_write_array(writer, filter->count);
    for (size_t i = 0; i < filter->count; i++) {
        const struct expiry_count *chapter = &filter->chapters[i];

        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "chapter", chapter->feed->replica.feed.origin);
        mp_write_key_uint(writer, "dated", chapter->dated);
        mp_write_key_uint(writer, "undated", chapter->undated);
        mp_map_end(writer, map);
    }
}
