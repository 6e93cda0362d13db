/* SPDX-License-Identifier: MPL-2.0 */
/* surplus.c - Handle "surplus.list", "surplus.adopt" and "surplus.discard".
 *
 * The surplus consists of this chapter's records that a recovery left out.  The operator
 * decides whether to re-apply or drop each of them. */
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/recovery/reissue.h"
#include "daemon/turn/log.h"
#include "proto/record.h"

#define ITEMS_MAX 1000 /* in one reply */

struct listing {
    struct mp_writer list;
    size_t count;
    bool more;
};

static void listing_done(struct listing *listing)
{
    mp_writer_done(&listing->list);
}

/* Write a field from the first tier that has it, or nil if none does. */
static void write_text_of(struct mp_writer *writer, const struct change *row, const char *field)
{
    struct slice text;

    mp_write_text(writer, field);
    FOR_TIERS (tier, row->tiers)
        if (!value_is_removal(row->value[tier]) &&
            mp_map_get_text(row->value[tier], field, &text)) {
            mp_write_str(writer, text);
            return;
        }
    mp_write_nil(writer);
}

static enum status list_one(void *context, const struct surplus_item *item)
{
    static const char *const here[] = { [SURPLUS_GONE] = "gone",
                                        [SURPLUS_REMOVED] = "removed",
                                        [SURPLUS_OTHER] = "other" };
    struct listing *listing = context;
    struct mp_writer *writer = &listing->list;
    const char *type = record_type_name(item->row->type);
    const bool removal = value_is_removal(item->row->value[TIER_FEDERATION]);

    if (listing->count == ITEMS_MAX) {
        listing->more = true;
        return AGAIN;
    }
    listing->count++;
    const size_t map = mp_map_begin(writer);
    write_text_of(writer, item->row, "country");
    mp_write_key_uint(writer, "epoch", item->epoch);
    mp_write_key_text(writer, "here", here[item->here]);
    value_write_key_uuid(writer, "id", item->row->id);
    write_text_of(writer, item->row, "kind");
    write_text_of(writer, item->row, "name");
    mp_write_key_text(writer, "op", removal ? "remove" : "put");
    mp_write_key_uint(writer, "seq", item->row->seq);
    value_write_key_text(writer, "type", slice_of_text(type != NULL ? type : ""));
    mp_map_end(writer, map);
    return OK;
}

enum status control_surplus_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing listing = { .count = 0 };
    enum status status;

    mp_writer_init_heap(&listing.list, CONTROL_SIZE_MAX);
    status = reissue_list(request->node, list_one, &listing);
    if (status != OK && status != AGAIN)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "more", listing.more);
    mp_write_text(writer, "surplus");
    mp_write_array(writer, listing.count);
    mp_write_part(writer, &listing.list);
    mp_map_end(writer, map);
    return listing.list.status;
}

static enum status decide(struct request *request, struct mp_writer *writer, bool adopt)
{
    const struct argument *id = ARGUMENT(request, id);
    uint64_t done = 0;
    uint64_t left = 0;
    enum status status;

    if ((status = server_may_write(request)) != OK)
        return status;
    status = reissue_decide(request->node, id->given ? id->id : NULL, adopt, &done, &left);
    if (status != OK)
        return request_store_error(request, status);
    if (id->given && done == 0)
        return request_error(request, NOT_FOUND, "chapterctl surplus list",
                             "no change with that id is waiting for a decision");
    log_event(LOG_NOTICE, "event=surplus_%s uid=%lld done=%llu left=%llu",
              adopt ? "adopted" : "discarded", (long long)request->uid,
              (unsigned long long)done, (unsigned long long)left);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "done", done);
    mp_write_key_uint(writer, "left", left);
    mp_map_end(writer, map);
    return OK;
}

enum status control_surplus_adopt(struct request *request, struct mp_writer *writer)
{
    return decide(request, writer, true);
}

enum status control_surplus_discard(struct request *request, struct mp_writer *writer)
{
    return decide(request, writer, false);
}
