/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_reply.c - Describe transfers and their errors, and page through them. */
#include "daemon/control/transfers/transfer_reply.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/values.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "proto/base/mp_fields.h"
#include "proto/base/text_add.h"
#include "proto/members/layers.h"

/* --- one transfer ------------------------------------------------------------------------- */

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
    struct mp_fields field = mp_fields_of_validated(fields, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    const size_t map = mp_map_begin(writer);
    struct mp_reader reader;

    while (mp_fields_next(&field)) {
        if (layers_is_hidden(field.name))
            continue;
        mp_write_str(writer, field.name);
        mp_reader_init_validated(&reader, field.raw);
        if (mp_peek(&reader) == MP_STR)
            mp_write_raw(writer, field.raw);
        else
            mp_write_nil(writer);
    }
    mp_map_end(writer, map);
}

void transfer_reply_one(struct mp_writer *writer, struct node *node,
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
    value_write_key_uuid(writer, "id", transfer->id);
    mp_write_key_bool(writer, "incoming", incoming);
    value_write_key_uuid(writer, "member", incoming ? member : view->old.member);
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

enum status transfer_reply_explain(struct request *request, enum status status,
                                   const struct write_result *result)
{
    if (status == TOO_LARGE || (status == REFUSED && result->status == TOO_LARGE))
        return request_refuse(
            request, REFUSAL("chapter-full"), status,
            "try again when the other transfers have finished, or ask HQ to raise the limit. "
            "At HQ: chapterctl chapters edit CHAPTER --records-max N --bytes-max SIZE",
            "this chapter has reached the size limit that HQ set");
    if (status != REFUSED || result->error == NULL)
        return status;
    if (result->status == REFUSED && result->field[0] != '\0')
        return request_refuse(
            request, REFUSAL("matches-erased"), REFUSED, TRANSFERS_LISTER " accept ID --again",
            "the %s matches a person who was erased from this chapter", result->field);
    return request_error(request, REFUSED, TRANSFERS_LISTER, "%s%s%s", result->field,
                         result->field[0] != '\0' ? ": " : "", result->error);
}

void transfer_reply_changed(struct mp_writer *writer, struct node *node,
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
    transfer_reply_one(writer, node, view);
    if (lost)
        mp_write_key_text(writer, "warning", TRANSFER_LOST);
    if (written != NULL)
        consequences_write_warnings(writer, written);
    mp_map_end(writer, map);
}

/* --- many transfers ----------------------------------------------------------------------- */

void transfer_reply_skip(struct request *request, struct listing *skipped,
                         const uint8_t id[ID_SIZE], struct slice name)
{
    struct mp_writer *writer = listing_add(skipped);

    const size_t map = mp_map_begin(writer);
    refusal_write_cause(writer, &request->refusal);
    mp_write_key_text(writer, "error", request->error);
    value_write_key_uuid(writer, "id", id);
    value_write_key_text(writer, "name", name);
    mp_write_key_text(writer, "remedy", request->remedy);
    mp_map_end(writer, map);
    request->error[0] = request->remedy[0] = '\0';
    request->refusal = (struct refusal_copy){ .cause = NULL };
}

/* A cursor is the last transfer's id, followed by the code of its feed. */
enum status transfer_reply_walk(struct request *request, struct transfer_walk *out_walk)
{
    const struct argument *codes[] = { ARGUMENT(request, chapter), ARGUMENT(request, to) };
    const struct slice cursor = ARGUMENT(request, cursor)->text;
    const size_t id_size = UUID_TEXT_SIZE - 1;
    struct transfer_walk walk = transfer_walk_begin(request->node);
    char code[CODE_SIZE];

    for (size_t i = 0; i < COUNT_OF(codes); i++)
        if (codes[i]->given && roster_find(request->node, codes[i]->code) == NULL)
            return request_unknown_chapter(request, codes[i]->code);
    if (ARGUMENT(request, cursor)->given &&
        (cursor.size <= id_size ||
         !uuid_parse(slice_of(cursor.data, id_size), walk.records.after) ||
         !slice_copy_text(slice_of(cursor.data + id_size, cursor.size - id_size), code,
                          sizeof code) ||
         (walk.records.feed = feeds_find(request->node, code)) == NO_PEER))
        return request_error(request, USAGE, "start again without a cursor",
                             "the cursor is not from this command");
    *out_walk = walk;
    return OK;
}

bool transfer_reply_selects(const struct request *request, const struct transfer_view *view)
{
    const struct argument *from = ARGUMENT(request, chapter);
    const struct argument *to = ARGUMENT(request, to);
    const char *old = view->old.dissolved[0] != '\0' ? view->old.dissolved : view->old.from;

    return (!from->given || strcmp(from->code, old) == 0) &&
           (!to->given || strcmp(to->code, view->old.to) == 0);
}

void transfer_reply_cursor(struct mp_writer *writer, const struct transfer_walk *walk)
{
    const struct typed_records *records = &walk->records;
    char text[UUID_TEXT_SIZE + CODE_SIZE] = "";

    if (records->feed != NO_PEER) {
        uuid_format(records->after, text);
        text_add(text, sizeof text, "%s",
                 records->node->feeds->list[records->feed]->replica.feed.origin);
    }
    value_write_key_text(writer, "cursor", slice_of_text(text));
}
