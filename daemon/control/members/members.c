/* SPDX-License-Identifier: MPL-2.0 */
/* members.c - Handle "members.get", and read the filters that several commands share. */
#include "daemon/control/members/members.h"
#include "chapterd/control.h"
#include "daemon/control/commands.h"
#include "daemon/control/members/record.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/gate/numbers.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

#include <string.h>

enum status members_read_status(struct request *request, enum member_status *out_status)
{
    const struct argument *status = ARGUMENT(request, status);
    char quote[CONTROL_QUOTE_SIZE];

    if (status->given && (*out_status = member_status_of(status->text)) == MEMBER_NONE)
        return request_error(request, USAGE, "use active, pending, lapsed, suspended or left",
                             "\"%s\" is not a member status",
                             request_quote(status->text, quote));
    return OK;
}

enum status members_read_kind(struct request *request, enum member_kind *out_kind)
{
    const struct argument *kind = ARGUMENT(request, kind);
    char quote[CONTROL_QUOTE_SIZE];

    if (kind->given && (*out_kind = member_kind_of(kind->text)) == KIND_NONE)
        return request_error(request, USAGE, "use individual, organization or affiliate",
                             "\"%s\" is not a kind of member",
                             request_quote(kind->text, quote));
    return OK;
}

enum status members_read_country(struct request *request, char out_country[2])
{
    const struct slice country = ARGUMENT(request, country)->text;
    char quote[CONTROL_QUOTE_SIZE];

    if (country.size != 0 && country.size != 2)
        return request_error(request, USAGE, "use a two-letter code such as FR",
                             "\"%s\" is not a country code", request_quote(country, quote));
    memset(out_country, 0, 2);
    for (size_t i = 0; i < country.size; i++)
        out_country[i] =
            (char)(country.data[i] >= 'a' ? country.data[i] & ~0x20 : country.data[i]);
    return OK;
}

/* --- one member --------------------------------------------------------------------------- */

void members_row_as_change(const struct store_row *row, struct change *out_change)
{
    memset(out_change, 0, sizeof *out_change);
    out_change->type = row->type;
    out_change->tiers = row->tiers;
    out_change->seq = row->seq[TIER_FEDERATION];
    memcpy(out_change->id, row->id, ID_SIZE);
    memcpy(out_change->value, row->value, sizeof out_change->value);
}

/* Rank the rows that have one id: a chapter that is not revoked comes first, then a member
 * comes before a tombstone. */
static int rank_of(const struct node_feed *feed, const struct store_row *row)
{
    return 1 + 2 * !feed->replica.revoked + !value_is_removal(row->value[TIER_FEDERATION]);
}

enum status members_look_up(const struct node *node, struct store_txn *txn,
                            const uint8_t id[ID_SIZE], bool also_removed,
                            const struct node_feed **out_feed, struct store_row *out_row)
{
    int best = 0;

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        const uint32_t generation = feed->stored.tier[TIER_FEDERATION].generation;
        struct store_row row;
        const enum status status =
            generation == 0 ? NOT_FOUND : store_get_row(txn, generation, id, &row);

        if (status != OK && status != NOT_FOUND)
            return status;
        if (status != OK || row.type != RECORD_MEMBER || !(row.tiers & TIERS_FEDERATION) ||
            (!also_removed && value_is_removal(row.value[TIER_FEDERATION])) ||
            rank_of(feed, &row) <= best)
            continue;
        best = rank_of(feed, &row);
        *out_feed = feed;
        *out_row = row;
        if (!feed->replica.revoked && !value_is_removal(row.value[TIER_FEDERATION]))
            break;
    }
    return best == 0 ? NOT_FOUND : OK;
}

enum status members_find(struct request *request, struct store_txn *txn,
                         const struct node_feed **out_feed, struct store_row *out_row)
{
    const uint8_t *id = ARGUMENT(request, id)->id;
    const enum status status =
        members_look_up(request->node, txn, id, false, out_feed, out_row);
    char text[UUID_TEXT_SIZE];

    if (status != NOT_FOUND)
        return status == OK ? OK : request_store_error(request, status);
    uuid_format(id, text);
    return request_error(request, NOT_FOUND, "chapterctl members list --search TEXT",
                         "no member has the id %s", text);
}

enum status members_refuse_two(struct request *request, const uint8_t one[ID_SIZE],
                               const uint8_t other[ID_SIZE], const char *shared)
{
    char ids[2][UUID_TEXT_SIZE];

    uuid_format(one, ids[0]);
    uuid_format(other, ids[1]);
    return request_error(request, EXISTS, "merge them, or correct one of them",
                         "the members %s and %s both have this %s", ids[0], ids[1], shared);
}

enum status members_find_holder(struct request *request, struct slice fields,
                                uint8_t out_id[ID_SIZE])
{
    uint8_t first[ID_SIZE];
    uint8_t second[ID_SIZE];
    enum status status = numbers_find(request->node, fields, NULL, first);

    if (status == NOT_FOUND)
        return NOT_FOUND;
    if (status == OK && (status = numbers_find(request->node, fields, first, second)) == OK)
        return members_refuse_two(request, first, second, "external id");
    if (status != NOT_FOUND)
        return request_store_error(request, status);
    memcpy(out_id, first, ID_SIZE);
    return OK;
}

static enum status find_by_external_id(struct request *request, struct store_txn *txn,
                                       struct store_row *out_row)
{
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };
    uint8_t id[ID_SIZE];
    enum status status;

    mp_writer_init_heap(&fields, RECORD_SIZE_MAX);
    mp_write_map(&fields, 1);
    mp_write_text(&fields, "external_id");
    mp_write_str(&fields, ARGUMENT(request, external_id)->text);
    if (fields.status != OK)
        return request_store_error(request, fields.status);
    if ((status = members_find_holder(request, mp_writer_bytes(&fields), id)) == NOT_FOUND)
        return request_error(request, NOT_FOUND, "",
                             "no member of this chapter has that external id");
    if (status != OK)
        return status;
    status = store_get_row(
        txn, feeds_own(request->node)->stored.tier[TIER_FEDERATION].generation, id, out_row);
    return status == OK ? OK : request_store_error(request, status);
}

enum status control_members_get(struct request *request, struct mp_writer *writer)
{
    const bool by_id = ARGUMENT(request, id)->given;
    const struct node_feed *feed = feeds_own(request->node);
    struct store_txn *txn = NULL;
    struct record_view view;
    struct store_row row = { .tiers = 0 };
    char version[RECORD_VERSION_SIZE];
    struct change change;
    enum status status;

    if (by_id == ARGUMENT(request, external_id)->given)
        return request_error(request, USAGE, "pass one of them",
                             "members.get requires the argument \"id\" or \"external_id\"");
    if ((status = request_read(request, &txn)) != OK ||
        (status = by_id ? members_find(request, txn, &feed, &row)
                        : find_by_external_id(request, txn, &row)) != OK)
        return status;
    members_row_as_change(&row, &change);
    if ((status = record_view_init(&view, request->node, feed, txn, &change, true)) != OK)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    if (record_view_link_note(&view) != LINK_NOTE_NONE)
        mp_write_key_text(writer, "link_note", link_note_name(record_view_link_note(&view)));
    mp_write_text(writer, "member");
    record_view_write_member(&view, writer);
    if (view.feed->replica.revoked)
        mp_write_key_bool(writer, "revoked", true);
    value_write_key_date(writer, "today", today_by_clock());
    record_view_version(&view, version);
    mp_write_key_text(writer, "version", version);
    mp_map_end(writer, map);
    return OK;
}
