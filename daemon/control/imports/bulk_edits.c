/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_edits.c - Handle "members.tag", "members.untag" and "members.remove". */
#include "daemon/control/commands.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/listing.h"
#include "daemon/members/tagging.h"
#include "daemon/own/write.h"
#include "daemon/records/removals.h"
#include "daemon/turn/state.h"
#include "proto/base/text_key.h"

static void write_outcome(struct mp_writer *writer, uint64_t changed,
                          const struct listing *failed)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "changed", changed);
    listing_write(writer, "failed", failed);
    mp_map_end(writer, map);
}

static enum status tag_all(struct request *request, bool add, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing failed = { 0 };
    struct tagging tagging = { .tag = text_trim(ARGUMENT(request, name)->text), .add = add };
    struct bulk_ids ids;
    struct bulk bulk;
    uint64_t count = 0;
    enum status status;

    if (!tags_valid(tagging.tag) || tagging.tag.size >= IMPORT_FILE_SIZE)
        return request_refuse(request, REFUSAL("not-a-tag", .field = "name"), USAGE,
                              "send one request for each tag",
                              "a tag must be short, and have no commas or semicolons");
    if ((status = bulk_ids_open(request, &ids)) != OK ||
        (status = bulk_open(request, add ? BULK_TAG : BULK_UNTAG, tagging.tag, &bulk)) != OK)
        return status;
    if (add && (status = tagging_choose_field(request->node, &tagging)) != OK)
        return status;
    tagging.bulk = bulk_record(&bulk);
    tagging.who = bulk.who;
    request->ops = ids.left;
    listing_init(&failed);
    while (ids.left != 0) {
        struct write_result result;
        uint8_t id[ID_SIZE];
        bool changed;

        bulk_ids_next(&ids, id);
        if ((status = tagging_apply(request->node, &tagging, id, &changed, &result)) != OK)
            return status;
        count += changed;
        if (result.status != OK)
            bulk_write_refusal(request->node, listing_add(&failed), id, &result);
    }
    write_outcome(writer, count, &failed);
    return bulk_close(request, &bulk);
}

enum status control_members_tag(struct request *request, struct mp_writer *writer)
{
    return tag_all(request, true, writer);
}

enum status control_members_untag(struct request *request, struct mp_writer *writer)
{
    return tag_all(request, false, writer);
}

enum status control_members_remove(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing failed = { 0 };
    const bool confirmed = ARGUMENT(request, confirm)->flag;
    const bool dry_run = ARGUMENT(request, dry_run)->flag;
    struct node *node = request->node;
    struct bulk_ids ids;
    struct bulk bulk;
    uint64_t count = 0;
    enum status status;

    if ((status = bulk_ids_open(request, &ids)) != OK ||
        (status = bulk_open(request, BULK_REMOVE, SLICE_NONE, &bulk)) != OK)
        return status;
    const bool guarded = !confirmed && removals_need_confirm(node, ids.left);

    request->ops = ids.left;
    listing_init(&failed);
    while (ids.left != 0) {
        struct write_op op = {
            .source = FROM_HAND, .remove = true, .trial = dry_run, .has_id = true
        };
        struct write_result result;

        bulk_ids_next(&ids, op.id);
        if (guarded) {
            bulk_write_failure(node, listing_add(&failed), op.id, REFUSAL("many-removals"),
                               REFUSED,
                               "more than 10% of the members would be removed within a day");
            continue;
        }
        if ((status = imports_apply(node, bulk_record(&bulk), &op, bulk.who, &result)) != OK)
            return status;
        count += result.status == OK;
        if (result.status != OK)
            bulk_write_refusal(node, listing_add(&failed), op.id, &result);
    }
    if (confirmed && count != 0 && !dry_run)
        removals_confirmed(node);
    write_outcome(writer, count, &failed);
    return bulk_close(request, &bulk);
}
