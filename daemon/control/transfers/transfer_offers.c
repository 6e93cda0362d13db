/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_offers.c - Handle "members.transfer", "transfers.preview" and "transfers.offer".
 *
 * The last two take the same arguments and choose the same members.  A member who is already on
 * the way is left alone, so repeating an interrupted batch completes it. */
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/transfers/transfer_reply.h"
#include "daemon/control/values.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/own/history.h"
#include "daemon/own/tiers.h"
#include "daemon/transfers/transfers.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/base/text_add.h"
#include "proto/members/application.h"

#include <stdlib.h>

#define VISITS_PER_REQUEST 2048
#define NAMES_MAX (8 * RECORD_FIELDS_MAX) /* distinct field names in one preview */
#define SHOW_FIELDS "chapterctl members transfer ID --to CHAPTER --dry-run   (lists the fields)"

/* --- the arguments ------------------------------------------------------------------------ */

static enum status read_without(struct request *request, struct transfer_offer *offer)
{
    char quoted[CONTROL_QUOTE_SIZE];
    struct mp_reader reader;

    if (!ARGUMENT(request, without)->given)
        return OK;
    mp_reader_init_validated(&reader, ARGUMENT(request, without)->text);
    offer->without_count = mp_read_array(&reader, TRANSFER_WITHOUT_MAX);
    for (size_t i = 0; i < offer->without_count; i++) {
        offer->without[i] = mp_read_str(&reader, FIELD_NAME_MAX);
        if (!transfers_may_leave_out(offer->without[i]))
            return request_error(request, USAGE, SHOW_FIELDS,
                                 "the field \"%s\" cannot be left out, because the new chapter "
                                 "needs it. Nothing was sent.",
                                 request_quote(offer->without[i], quoted));
    }
    if (reader.status != OK)
        return request_refuse(
            request, REFUSAL("too-many-left-out", .limit = TRANSFER_WITHOUT_MAX), USAGE,
            SHOW_FIELDS,
            "a transfer can leave out at most %d fields, whose names have up to %d bytes",
            TRANSFER_WITHOUT_MAX, FIELD_NAME_MAX);
    return OK;
}

static enum status read_offer(struct request *request, struct transfer_offer *offer)
{
    const char *to = ARGUMENT(request, to)->code;
    const struct roster_node *place = roster_find(request->node, to);

    memcpy(offer->to, to, CODE_SIZE);
    if (!ARGUMENT(request, to)->given)
        return read_without(request, offer);
    if (place == NULL)
        return request_unknown_chapter(request, to);
    if (strcmp(to, request->node->self->code) == 0)
        return request_refuse(request, REFUSAL("cannot-receive", .field = "to"), REFUSED,
                              "chapterctl chapters list", "the member already belongs to %s",
                              to);
    if (place->entry.state != CHAPTER_ENROLLED)
        return request_refuse(request, REFUSAL("cannot-receive", .field = "to"), REFUSED,
                              "chapterctl chapters list", "HQ has suspended or revoked %s", to);
    return read_without(request, offer);
}

static enum status not_a_member(struct request *request)
{
    return request_refuse(
        request, REFUSAL("no-member"), NOT_FOUND, "chapterctl members list --search TEXT",
        "no member of this chapter has that id. A transfer must be started by "
        "the member's current chapter.");
}

/* Check whether a name in "without" is certainly not misspelled.  `values` are a member's. */
static bool is_known_field(const struct node *node, const struct slice values[TIERS_ALL],
                           struct slice name)
{
    for (size_t i = 0; i < node->tier_config->count; i++)
        if (slice_is_text(name, node->tier_config->choices[i].field))
            return true;
    return field_rule_of(name) != NULL || history_field(values, name).size != 0;
}

static enum status check_link(struct request *request, const struct slice values[TIERS_ALL])
{
    struct mp_fields field =
        mp_fields_of(values[TIER_CHAPTER], RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    const char *objection = transfers_link_objection(values);
    char names[CONTROL_TEXT_SIZE - 128] = "";
    char quoted[CONTROL_QUOTE_SIZE];

    if (objection == NULL)
        return OK;
    while (!request->node->self->is_hq && strlen(names) + sizeof quoted + 2 < sizeof names &&
           mp_fields_next(&field))
        if (!field_is_internal(field.name) && !slice_is_text(field.name, "external_id") &&
            !slice_is_text(field.name, HQ_NUMBER_FIELD))
            text_add_item(names, sizeof names, ", ", request_quote(field.name, quoted));
    return request_refuse(
        request, REFUSAL("transfer-linked"), REFUSED,
        "change applies_to at HQ instead. A merger moves the member by itself, with the fields "
        "that HQ has: chapterctl tiers set FIELD=hq",
        "%s%s%s", objection,
        names[0] != '\0' ? ". A merger would lose these private fields: " : "", names);
}

/* --- one member --------------------------------------------------------------------------- */

static enum status check_member(struct request *request, const struct transfer_offer *offer)
{
    struct slice values[TIERS_ALL];
    char quoted[CONTROL_QUOTE_SIZE];

    if (!typed_records_get_member(request->node, ARGUMENT(request, id)->id, values))
        return not_a_member(request);
    for (size_t i = 0; i < offer->without_count; i++)
        if (!is_known_field(request->node, values, offer->without[i]))
            return request_error(
                request, USAGE, SHOW_FIELDS,
                "the member has no field \"%s\" to leave out. Nothing was sent.",
                request_quote(offer->without[i], quoted));
    return check_link(request, values);
}

enum status control_members_transfer(struct request *request, struct mp_writer *writer)
{
    const uint8_t *id = ARGUMENT(request, id)->id;
    struct transfer_offer offer = { .without_count = 0 };
    struct write_result result = { .status = OK };
    struct transfer_view view = { .now_ms = 0 };
    enum status status;

    if ((status = form_may_write(request, NULL)) != OK ||
        (status = read_offer(request, &offer)) != OK ||
        (status = check_member(request, &offer)) != OK)
        return status;
    if ((status = transfers_offer(request->node, id, &offer, &result)) != OK)
        return transfer_reply_explain(request, status, &result);
    memcpy(view.old.id, result.id, ID_SIZE);
    transfer_reply_changed(writer, request->node, &view, false, NULL);
    return OK;
}

/* --- the preview's figures ---------------------------------------------------------------- */

struct field_count {
    struct slice name; /* points into the store, which a preview does not write */
    enum tier tier;
    uint64_t members;
};

struct preview {
    struct field_count fields[NAMES_MAX];
    size_t count;
    uint64_t inactive;
    bool known[TRANSFER_WITHOUT_MAX];
};

static void count_field(struct preview *preview, struct slice name, enum tier tier)
{
    size_t at = 0;

    while (at < preview->count &&
           (preview->fields[at].tier != tier || !slice_equal(preview->fields[at].name, name)))
        at++;
    ASSERT(at < NAMES_MAX);
    if (at == preview->count)
        preview->fields[preview->count++] = (struct field_count){ name, tier, 0 };
    preview->fields[at].members++;
}

/* Every chapter already sees the fields of tier federation. */
static void count_member(struct preview *preview, const struct slice values[TIERS_ALL])
{
    preview->inactive += member_status_of(history_text(values, "status")) != MEMBER_ACTIVE;
    for (enum tier tier = TIER_HQ; tier <= TIER_CHAPTER; tier++) {
        struct mp_fields field = mp_fields_of(values[tier], RECORD_FIELDS_MAX, RECORD_SIZE_MAX);

        while (mp_fields_next(&field))
            if (!transfer_is_link_field(values, field.name))
                count_field(preview, field.name, tier);
    }
}

static void write_fields(struct mp_writer *writer, const struct preview *preview,
                         const struct transfer_offer *offer)
{
    uint8_t without[TRANSFER_WITHOUT_MAX][TRANSFER_NAME_HASH_SIZE];
    struct transfer transfer = { .seq = 0 };

    transfers_leave_out(&transfer, offer, without);
    mp_write_text(writer, "fields");
    mp_write_array(writer, preview->count);
    for (const struct field_count *field = preview->fields;
         field < preview->fields + preview->count; field++) {
        const size_t map = mp_map_begin(writer);
        value_write_key_text(writer, "field", field->name);
        mp_write_key_uint(writer, "members", field->members);
        mp_write_key_bool(writer, "needed", !transfers_may_leave_out(field->name));
        mp_write_key_bool(writer, "sent", !transfer_leaves_out(&transfer, field->name));
        mp_write_key_text(writer, "tier", tier_name(field->tier));
        mp_map_end(writer, map);
    }
}

static void write_known(struct mp_writer *writer, const struct preview *preview,
                        const struct transfer_offer *offer)
{
    mp_write_text(writer, "without_known");
    mp_write_array(writer, offer->without_count);
    for (size_t i = 0; i < offer->without_count; i++)
        mp_write_bool(writer, preview->known[i]);
}

/* List what changes for the members because the two chapters differ. */
static void write_effects(struct mp_writer *writer, struct node *node, const char *to)
{
    CLEANUP(listing_done) struct listing effects = { 0 };
    const uint32_t feed = to[0] != '\0' ? feeds_find(node, to) : NO_PEER;

    listing_init(&effects);
    if (feed != NO_PEER) {
        const bool from_group = counted_as(node, node->feeds->own) == COUNTED_AS_GROUP;
        const bool to_group = counted_as(node, feed) == COUNTED_AS_GROUP;

        if (from_group != to_group)
            mp_write_text(listing_add(&effects), to_group ? "to_group" : "from_group");
        if (node->tier_config->minimal && !tiers_preset_is_published(node, feed))
            mp_write_text(listing_add(&effects), "preset_ends");
    }
    listing_write(writer, "effects", &effects);
}

/* --- many members ------------------------------------------------------------------------- */

struct offer_batch {
    struct request *request;
    struct transfer_offer offer;
    struct preview *preview; /* NULL: send the offers */
    struct import *bulk;     /* NULL: the offers are not part of a bulk change */
    struct listing skipped;
    uint64_t offered, already;
    /* The members: "all" or "id" if `ids` is not given. */
    struct mp_reader ids;
    size_t ids_left;
    uint8_t id[ID_SIZE]; /* the last one that was examined */
};

static void offer_batch_done(struct offer_batch *batch)
{
    listing_done(&batch->skipped);
    free(batch->preview);
}

/* Return EXISTS if the member has been offered as the request asks, and OK if they can be. */
static enum status check_earlier(struct offer_batch *batch)
{
    const struct transfer_offer *offer = &batch->offer;
    struct request *request = batch->request;
    char quoted[CONTROL_QUOTE_SIZE];
    struct transfer_view view;

    if (!transfer_view_of_member(request->node, batch->id, &view) ||
        view.old.state == TRANSFER_REFUSED)
        return OK;
    if (view.old.state != TRANSFER_OFFERED || strcmp(view.old.to, offer->to) != 0)
        return request_refuse(request, REFUSAL("transfer-pending"), REFUSED, TRANSFERS_LISTER,
                              "that member's previous transfer, to %s, has not finished yet",
                              view.old.to);
    for (size_t i = 0; i < offer->without_count; i++)
        if (!transfer_leaves_out(&view.old, offer->without[i]))
            return request_refuse(
                request, REFUSAL("transfer-pending"), REFUSED,
                TRANSFERS_LISTER " withdraw ID   (or withdraw all), then transfer again",
                "that member was already offered to %s, and \"%s\" was not left out", offer->to,
                request_quote(offer->without[i], quoted));
    return EXISTS;
}

static enum status check_absent(struct offer_batch *batch)
{
    char chapter[CODE_SIZE];

    return transfers_destination(batch->request->node, batch->id, chapter) == OK &&
                   strcmp(chapter, batch->offer.to) == 0
               ? EXISTS
               : not_a_member(batch->request);
}

static enum status offer_member(struct offer_batch *batch, const struct slice values[TIERS_ALL])
{
    struct write_result result = { .status = OK };
    struct node *node = batch->request->node;
    enum status status = check_earlier(batch);

    for (size_t i = 0; batch->preview != NULL && i < batch->offer.without_count; i++)
        batch->preview->known[i] |= is_known_field(node, values, batch->offer.without[i]);
    if (status != OK || (status = check_link(batch->request, values)) != OK)
        return status;
    if (batch->preview != NULL) {
        count_member(batch->preview, values);
        return OK;
    }
    status = transfers_offer(node, batch->id, &batch->offer, &result);
    if (status == OK && batch->bulk != NULL)
        return imports_note_offer(node, batch->bulk, batch->id, result.id);
    return transfer_reply_explain(batch->request, status, &result);
}

static void examine(struct offer_batch *batch)
{
    struct request *request = batch->request;
    struct slice values[TIERS_ALL];
    const bool is_member = typed_records_get_member(request->node, batch->id, values);
    enum status status;

    if (!is_member && ARGUMENT(request, all)->flag)
        return;
    status = is_member ? offer_member(batch, values) : check_absent(batch);
    batch->offered += status == OK;
    batch->already += status == EXISTS;
    if (status != OK && status != EXISTS) /* a write may have moved the values */
        transfer_reply_skip(request, &batch->skipped, batch->id,
                            typed_records_get_member(request->node, batch->id, values)
                                ? history_text(values, "name")
                                : SLICE_NONE);
}

/* Advance to the next id.  Returns NOT_FOUND after the last one. */
static enum status next_id(struct offer_batch *batch)
{
    struct request *request = batch->request;
    struct node *node = request->node;
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    uint8_t after[ID_SIZE];
    struct store_row row;
    enum status status;

    if (!ARGUMENT(request, all)->flag) {
        if (batch->ids_left == 0)
            return NOT_FOUND;
        batch->ids_left--;
        return ARGUMENT(request, id)->given ||
                       uuid_parse(mp_read_str(&batch->ids, UUID_TEXT_SIZE), batch->id)
                   ? OK
                   : INVALID;
    }
    if (generation == 0)
        return NOT_FOUND;
    memcpy(after, batch->id, ID_SIZE);
    if ((status = store_next_id(&node->turn->txn, generation, after, batch->id)) != OK)
        return status;
    /* "All" must not pass over a member whose row cannot be read. */
    status = store_get_row(&node->turn->txn, generation, batch->id, &row);
    return status == NOT_FOUND ? STORE_DAMAGED : status;
}

static enum status read_ids(struct offer_batch *batch)
{
    struct request *request = batch->request;
    struct mp_reader check;
    bool valid = true;

    mp_reader_init_validated(&batch->ids, ARGUMENT(request, ids)->text);
    batch->ids_left = mp_read_array(&batch->ids, TRANSFERS_PER_REQUEST);
    check = batch->ids;
    for (size_t i = 0; i < batch->ids_left && valid; i++)
        valid = uuid_parse(mp_read_str(&check, UUID_TEXT_SIZE), batch->id);
    if (!valid || check.status != OK)
        return request_error(request, USAGE, "send longer lists in several requests",
                             "\"ids\" must be a list of at most %d members' ids",
                             TRANSFERS_PER_REQUEST);
    return OK;
}

static enum status read_members(struct offer_batch *batch)
{
    struct request *request = batch->request;
    const struct argument *cursor = ARGUMENT(request, cursor);

    if (ARGUMENT(request, all)->flag + ARGUMENT(request, id)->given +
            ARGUMENT(request, ids)->given !=
        1)
        return request_error(request, USAGE, "chapterctl help members transfer",
                             "choose the members either by their ids or with \"all\"");
    if (cursor->given && !uuid_parse(cursor->text, batch->id))
        return request_error(request, USAGE, "start again without a cursor",
                             "the cursor is not from this command");
    if (ARGUMENT(request, id)->given) {
        memcpy(batch->id, ARGUMENT(request, id)->id, ID_SIZE);
        batch->ids_left = 1;
    }
    return ARGUMENT(request, ids)->given ? read_ids(batch) : OK;
}

static bool is_page_full(const struct offer_batch *batch, size_t visits)
{
    if (batch->preview != NULL && batch->preview->count + 2 * RECORD_FIELDS_MAX > NAMES_MAX)
        return true;
    return ARGUMENT(batch->request, all)->flag &&
           (visits == VISITS_PER_REQUEST || batch->skipped.count == TRANSFERS_PER_REQUEST ||
            (batch->preview == NULL && batch->offered == TRANSFERS_PER_REQUEST));
}

static void write_batch(struct mp_writer *writer, const struct offer_batch *batch, bool more)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "already", batch->already);
    value_write_key_uuid(writer, "cursor", more ? batch->id : NULL);
    if (batch->preview != NULL) {
        write_effects(writer, batch->request->node, batch->offer.to);
        write_fields(writer, batch->preview, &batch->offer);
        mp_write_key_uint(writer, "inactive", batch->preview->inactive);
    }
    mp_write_key_uint(writer, "offered", batch->offered);
    listing_write(writer, "skipped", &batch->skipped);
    if (batch->preview != NULL)
        write_known(writer, batch->preview, &batch->offer);
    mp_map_end(writer, map);
}

static enum status run(struct offer_batch *batch, struct mp_writer *writer)
{
    struct request *request = batch->request;
    struct store_txn *txn = NULL;
    enum status status;

    listing_init(&batch->skipped);
    if ((status = read_offer(request, &batch->offer)) != OK ||
        (status = read_members(batch)) != OK || (status = request_read(request, &txn)) != OK)
        return status;
    for (size_t visits = 0; !request->node->turn->failed && !is_page_full(batch, visits) &&
                            (status = next_id(batch)) == OK;
         visits++)
        examine(batch);
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    if (status == OK && batch->ids_left != 0)
        return request_error(
            request, TOO_LARGE, "transfer fewer members at a time",
            "these members have too many different fields to show. Nothing was sent.");
    write_batch(writer, batch, status == OK && ARGUMENT(request, all)->flag);
    return OK;
}

enum status control_transfers_preview(struct request *request, struct mp_writer *writer)
{
    CLEANUP(offer_batch_done) struct offer_batch batch = { .request = request };

    if ((batch.preview = calloc(1, sizeof *batch.preview)) == NULL)
        return request_error(request, NO_MEMORY, "try again", "the daemon is out of memory");
    return run(&batch, writer);
}

enum status control_transfers_offer(struct request *request, struct mp_writer *writer)
{
    CLEANUP(offer_batch_done) struct offer_batch batch = { .request = request };
    struct bulk bulk;
    enum status status =
        bulk_open(request, BULK_TRANSFER, slice_of_text(ARGUMENT(request, to)->code), &bulk);

    if (status != OK)
        return status;
    request->ops = TRANSFERS_PER_REQUEST;
    batch.bulk = bulk_record(&bulk);
    status = run(&batch, writer);
    return status == OK ? bulk_close(request, &bulk) : status;
}
