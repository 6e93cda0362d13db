/* SPDX-License-Identifier: MPL-2.0 */
/* merge.c - Handle "members.merge" and its dry run, "members.merge_preview". */
#include "daemon/members/merge.h"
#include "daemon/control/commands.h"
#include "daemon/control/history/held.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/server.h"
#include "daemon/control/transfers/known_person.h"
#include "daemon/control/values.h"
#include "daemon/transfers/transfers.h"

#define MERGE_CHANGES 4 /* the two members and the two records of the link */

/* The other chapter has been told what it gets, and may already have the member. */
static enum status check_not_moving(struct request *request)
{
    const uint8_t *const ids[] = { ARGUMENT(request, member)->id, ARGUMENT(request, id)->id };
    struct transfer_view view;

    for (size_t i = 0; i < COUNT_OF(ids); i++)
        if (transfer_view_of_member(request->node, ids[i], &view) &&
            view.old.state != TRANSFER_REFUSED)
            return request_refuse(
                request, REFUSAL("transfer-pending"), REFUSED, TRANSFERS_LISTER " withdraw ID",
                "one of the records is being transferred to %s. Nothing was merged.",
                view.old.to);
    return OK;
}

static void write_member(struct mp_writer *writer, const char *key,
                         const struct mp_writer *fields)
{
    mp_write_text(writer, key);
    held_write_fields(writer, (struct slice[TIERS_ALL]){ mp_writer_bytes(fields) });
}

static enum status answer(struct request *request, const struct merge *merge,
                          const struct write_result *result, struct mp_writer *writer)
{
    if (result->status != OK)
        return request_refuse(request, fields_refusal(result), result->status,
                              "chapterctl members list --search TEXT",
                              "nothing was merged: %s%s%s", result->field,
                              result->field[0] == '\0' ? "" : " ", result->error);
    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "bulk", merge->bulk.number != 0, merge->bulk.number);
    value_write_key_uuid(writer, "id", result->id);
    write_member(writer, "keep", &merge->keep);
    write_member(writer, "merged", &merge->merged);
    write_member(writer, "other", &merge->other);
    value_write_key_time(writer, "time", merge->bulk.time_s);
    consequences_write_warnings(writer, result);
    mp_map_end(writer, map);
    return OK;
}

enum status control_members_merge_preview(struct request *request, struct mp_writer *writer)
{
    CLEANUP(merge_done) struct merge merge = { 0 };
    const uint8_t *keep = ARGUMENT(request, member)->id;
    const uint8_t *other = ARGUMENT(request, id)->id;
    struct node *node = request->node;
    struct write_result result;
    struct transfer_view view;
    enum status status;

    if ((status = server_may_write(request)) != OK ||
        (status = check_not_moving(request)) != OK)
        return status;
    if (ARGUMENT(request, member)->given)
        status = merge_plan(node, &merge, keep, other, &result);
    else if (transfer_view_find(node, other, &view) && transfer_view_is_incoming(node, &view) &&
             transfer_waits(&view))
        status = known_person_plan(request, &view, &merge, &result);
    else
        return request_refuse(request, REFUSAL("transfer-settled"), NOT_FOUND, TRANSFERS_LISTER,
                              "no transfer with that id is waiting for an answer");
    return status == OK ? answer(request, &merge, &result, writer) : status;
}

enum status control_members_merge(struct request *request, struct mp_writer *writer)
{
    CLEANUP(merge_done) struct merge merge = { 0 };
    struct write_result result;
    char who[IMPORT_WHO_SIZE];
    enum status status;

    if ((status = server_may_write(request)) != OK ||
        (status = transfers_make_room(request->node)) != OK ||
        (status = check_not_moving(request)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    request->ops = MERGE_CHANGES;
    status = merge_members(request->node, &merge, ARGUMENT(request, member)->id,
                           ARGUMENT(request, id)->id, who, &result);
    return status == OK ? answer(request, &merge, &result, writer) : status;
}
