/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.c - Handle "members.transfer", "transfers.list" and "transfers.answer". */
#include "daemon/transfers/transfers.h"
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/listing.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/values.h"
#include "daemon/own/fields.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"

#define LISTER "chapterctl members transfers"

/* Return the more advanced of the two chapters' records of the transfer. */
static const struct transfer *leading(const struct transfer_view *view)
{
    if (view->new.state == TRANSFER_NONE || view->old.state == TRANSFER_WITHDRAWN ||
        (view->new.state == TRANSFER_TAKEN && view->old.state != TRANSFER_OFFERED))
        return &view->old;
    return &view->new;
}

/* Pass on only text values, because the fields come from another chapter. */
static void write_fields(struct mp_writer *writer, struct slice fields)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    size_t count;

    mp_reader_init_validated(&reader, fields);
    count = mp_read_map(&reader, RECORD_FIELDS_MAX);
    mp_write_map(writer, count);
    for (size_t i = 0; i < count; i++) {
        mp_write_str(writer, mp_read_key(&reader, &last));
        if (mp_peek(&reader) == MP_STR) {
            mp_write_raw(writer, mp_read_raw(&reader, RECORD_SIZE_MAX));
        } else {
            (void)mp_read_raw(&reader, RECORD_SIZE_MAX);
            mp_write_nil(writer);
        }
    }
}

static void write_transfer(struct mp_writer *writer, struct node *node,
                           const struct transfer_view *view)
{
    const bool incoming = transfer_view_is_incoming(node, view);
    const struct transfer *transfer = leading(view);
    uint8_t buffer[TRANSFER_PLAIN_MAX];
    uint8_t member[ID_SIZE];
    struct slice fields;
    struct slice name = SLICE_NONE;

    /* Omit the fields of finished incoming transfers.  A person who has arrived is shown as a
     * member, and may have been erased since.  Refused transfers must not crowd out the waiting
     * ones. */
    if ((incoming &&
         (transfer->state == TRANSFER_ARRIVED || transfer->state == TRANSFER_REFUSED)) ||
        !transfer_view_fields(node, view, buffer, &fields))
        fields = SLICE_NONE;
    (void)mp_map_get_text(fields, "name", &name);
    transfer_new_member(transfer, member);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "fields");
    write_fields(writer, incoming ? fields : SLICE_NONE);
    value_write_key_text(writer, "for", slice_of_text(view->old.dissolved));
    mp_write_key_text(writer, "from", transfer->from);
    mp_write_text(writer, "id");
    value_write_uuid(writer, transfer->id);
    mp_write_key_bool(writer, "incoming", incoming);
    mp_write_text(writer, "member");
    value_write_uuid(writer, incoming ? member : view->old.member);
    value_write_key_text(writer, "name", name);
    mp_write_text(writer, "since");
    value_write_time(writer, transfer->since);
    mp_write_key_text(writer, "state",
                      transfer_is_twice(view) ? "twice" : transfer_state_name(transfer->state));
    mp_write_key_text(writer, "to", transfer->to);
    mp_write_key_bool(writer, "waits", incoming && transfer_waits(view));
    value_write_key_text(writer, "why", slice_of_text(transfer_why_name(transfer->why)));
    mp_map_end(writer, map);
}

struct transfer_list {
    struct node *node;
    struct listing *listing;
    bool more;
};

/* Skip an incoming transfer that no longer concerns this chapter. */
static void list_one(void *context, const struct transfer_view *view)
{
    struct transfer_list *transfers = context;

    if (transfer_view_is_incoming(transfers->node, view) && view->new.state == TRANSFER_NONE &&
        !transfer_waits(view))
        return;
    if (transfers->listing->items.size >= CONTROL_PAGE_SIZE)
        transfers->more = true;
    else
        write_transfer(listing_add(transfers->listing), transfers->node, view);
}

enum status control_transfers_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing listing = { 0 };
    struct transfer_list transfers = { request->node, &listing, false };

    listing_init(&listing);
    transfer_view_each(request->node, list_one, &transfers);
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "more", transfers.more);
    listing_write(writer, "transfers", &listing);
    mp_map_end(writer, map);
    return OK;
}

static enum status explain(struct request *request, enum status status,
                           const struct write_result *result)
{
    if (status == EXISTS) {
        char id[UUID_TEXT_SIZE];

        uuid_format(result->id, id);
        return request_error(
            request, REFUSED, LISTER " accept ID --again   (if this is a different person)",
            "a member of this chapter already has that e-mail address: %s", id);
    }
    if (status != REFUSED || result->error == NULL)
        return form_written(request, status);
    if (result->status == REFUSED && result->field[0] != '\0')
        return request_error(request, REFUSED, LISTER " accept ID --again",
                             "the %s matches a person who was erased from this chapter",
                             result->field);
    return request_error(request, REFUSED, LISTER, "%s%s%s", result->field,
                         result->field[0] != '\0' ? ": " : "", result->error);
}

/* On entry, *view is the transfer as it was before the command. */
static void write_answer(struct mp_writer *writer, struct node *node,
                         struct transfer_view *view, bool lost,
                         const struct write_result *written)
{
    struct transfer_view now;

    if (transfer_view_find(node, view->old.id, &now))
        *view = now;
    else
        view->old.state = TRANSFER_WITHDRAWN;
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "transfer");
    write_transfer(writer, node, view);
    if (lost)
        mp_write_key_text(writer, "warning",
                          "this node was restored from a backup and no longer has the member's "
                          "details. Enter them again with members add --again.");
    if (written != NULL)
        consequences_write_warnings(writer, written);
    mp_map_end(writer, map);
}

enum status control_members_transfer(struct request *request, struct mp_writer *writer)
{
    const char *to = ARGUMENT(request, to)->code;
    const uint8_t *id = ARGUMENT(request, id)->id;
    struct node *node = request->node;
    const struct roster_node *place = roster_find(node, to);
    struct write_result result = { .status = OK };
    struct transfer_view view = { .now_ms = 0 };
    struct change member;
    enum status status;

    if ((status = form_may_write(request, NULL)) != OK)
        return status;
    if (place == NULL)
        return request_unknown_chapter(request, to);
    if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, id, &member))
        return request_error(request, NOT_FOUND, "chapterctl members list --search TEXT",
                             "no member of this chapter has that id. A transfer must be "
                             "started by the member's current chapter.");
    if (strcmp(to, node->self->code) == 0)
        return request_error(request, REFUSED, "chapterctl chapters list",
                             "the member already belongs to %s", to);
    if (place->entry.state != CHAPTER_ENROLLED)
        return request_error(request, REFUSED, "chapterctl chapters list",
                             "HQ has suspended or revoked %s", to);
    if ((status = transfers_offer(node, id, to, &result)) != OK)
        return explain(request, status, &result);
    memcpy(view.old.id, result.id, ID_SIZE);
    write_answer(writer, node, &view, false, NULL);
    return OK;
}

static enum status withdraw(struct request *request, const struct transfer_view *view)
{
    struct write_result result = { .status = OK };
    const bool released = view->old.state == TRANSFER_RELEASED;

    if (transfer_view_is_incoming(request->node, view))
        return request_error(request, REFUSED, LISTER " refuse ID",
                             "only %s can withdraw its offer", view->old.from);
    if (view->old.dissolved[0] != '\0')
        return request_error(
            request, REFUSED, "chapterctl chapters dissolve CODE",
            "this transfer is part of dissolving %s and cannot be withdrawn by itself",
            view->old.dissolved);
    if (view->old.state == TRANSFER_WITHDRAWN)
        return request_error(request, REFUSED, LISTER,
                             "the transfer is already withdrawn. It stays in the list while "
                             "the member might also be at %s.",
                             view->old.to);
    if (released && (view->is_at_new || view->new.state == TRANSFER_ARRIVED))
        return request_error(request, REFUSED, "ask that chapter to transfer the member back",
                             "the member has already arrived at %s", view->old.to);
    if (released && !ARGUMENT(request, confirm)->flag)
        return request_error(
            request, REFUSED, LISTER " withdraw ID --confirm",
            "this chapter has already released the member, and %s may have added them without "
            "this node knowing. If so, withdrawing would count the member twice.",
            view->old.to);
    return explain(request, transfers_withdraw(request->node, view, &result), &result);
}

/* A chapter can refuse after accepting but cannot accept after refusing, because the old
 * chapter may already have taken the member back. */
static enum status decide(struct request *request, const struct transfer_view *view,
                          bool accepts, struct write_result *result)
{
    struct node *node = request->node;
    enum status status;

    if (!transfer_view_is_incoming(node, view))
        return request_error(request, REFUSED, LISTER " withdraw ID",
                             "only %s can accept or refuse this transfer", view->old.to);
    if (!transfer_waits(view) && (view->new.state != TRANSFER_TAKEN || view->is_at_new))
        return request_error(request, REFUSED, LISTER,
                             "that transfer is no longer waiting for an answer");
    status = accepts ? transfers_accept(node, view, ARGUMENT(request, confirm)->flag, result)
                     : transfers_refuse(node, view);
    return explain(request, status, result);
}

struct search {
    const uint8_t *member;
    uint8_t id[ID_SIZE];
};

/* A transfer can also be identified by the member's id at the old chapter. */
static void find_by_member(void *context, const struct transfer_view *view)
{
    struct search *search = context;

    if (memcmp(view->old.member, search->member, ID_SIZE) == 0 &&
        (view->is_at_old || view->old.state == TRANSFER_RELEASED))
        memcpy(search->id, view->old.id, ID_SIZE);
}

static bool find(struct node *node, const uint8_t id[ID_SIZE], struct transfer_view *out_view)
{
    struct search search = { .member = id };

    if (transfer_view_find(node, id, out_view))
        return true;
    transfer_view_each(node, find_by_member, &search);
    return transfer_view_find(node, search.id, out_view);
}

enum status control_transfers_answer(struct request *request, struct mp_writer *writer)
{
    const struct slice answer = ARGUMENT(request, answer)->text;
    const bool accepts = slice_is_text(answer, "accept");
    const bool withdraws = slice_is_text(answer, "withdraw");
    struct write_result result = { .status = OK };
    struct transfer_view view;
    enum status status;
    bool lost;

    if (!accepts && !withdraws && !slice_is_text(answer, "refuse"))
        return request_error(request, USAGE, "chapterctl help members transfers",
                             "the answer must be accept, refuse or withdraw");
    if ((status = form_may_write(request, NULL)) != OK)
        return status;
    if (!find(request->node, ARGUMENT(request, id)->id, &view))
        return request_error(request, NOT_FOUND, LISTER,
                             "no transfer from or to this chapter has that id");
    lost = withdraws && transfers_is_lost(request->node, &view);
    status = withdraws ? withdraw(request, &view) : decide(request, &view, accepts, &result);
    if (status == OK)
        write_answer(writer, request->node, &view, lost, &result);
    return status;
}
