/* SPDX-License-Identifier: MPL-2.0 */
/* tiers.c - Handle "tiers.*" and "members.who_sees", which show and choose the nodes that
 * receive each member field. */
#include "daemon/own/tiers.h"
#include "daemon/control/commands.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/members/retier.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"

#include <stdlib.h>
#include <string.h>

/* --- tiers -------------------------------------------------------------------------------- */

static void write_field(struct mp_writer *writer, const struct tier_config *tier_config,
                        const char *field, const struct field_rule *rule)
{
    const struct slice name = slice_of_text(field);
    const bool fixed = !tiers_may_choose(tier_config, name);

    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "default",
                      tier_name(rule != NULL && (fixed || rule->form != FIELD_CLASS)
                                    ? rule->tier
                                    : TIER_CHAPTER));
    mp_write_key_text(writer, "field", field);
    mp_write_key_bool(writer, "fixed", fixed);
    mp_write_key_bool(writer, "followed",
                      tier_config->unconfirmed && !fixed &&
                          tiers_of_field(tier_config, name, false) != TIER_CHAPTER);
    mp_write_key_text(writer, "organizations",
                      tier_name(tiers_of_field(tier_config, name, true)));
    mp_write_key_text(writer, "tier", tier_name(tiers_of_field(tier_config, name, false)));
    mp_map_end(writer, map);
}

static size_t list_fields(struct mp_writer *writer, const struct tier_config *tier_config)
{
    size_t rule_count;
    const struct field_rule *rules = field_rules(&rule_count);
    size_t count = rule_count;

    for (size_t i = 0; i < rule_count; i++)
        write_field(writer, tier_config, rules[i].name, &rules[i]);
    for (size_t i = 0; i < tier_config->count; i++)
        if (field_rule_of(slice_of_text(tier_config->choices[i].field)) == NULL) {
            write_field(writer, tier_config, tier_config->choices[i].field, NULL);
            count++;
        }
    return count;
}

static void write_pending(struct mp_writer *writer, const struct tier_config *tier_config)
{
    mp_write_text(writer, "pending");
    if (tier_config->reached_plus_one == 0) {
        mp_write_nil(writer);
        return;
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "done", tier_config->reached_plus_one - 1);
    mp_write_key_uint(writer, "total", tier_config->last);
    mp_map_end(writer, map);
}

static enum status answer_tiers(const struct tier_config *tier_config, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer list = { 0 };
    size_t count;

    mp_writer_init_heap(&list, CONTROL_SIZE_MAX);
    count = list_fields(&list, tier_config);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "changed", tier_config->changed);
    mp_write_text(writer, "fields");
    mp_write_array(writer, count);
    mp_write_part(writer, &list);
    write_pending(writer, tier_config);
    mp_write_key_text(writer, "preset",
                      tier_config->minimal ? TIERS_PRESET_MINIMAL : TIERS_PRESET_DEFAULT);
    mp_write_key_uint(writer, "refused", tier_config->refused);
    mp_map_end(writer, map);
    return list.status;
}

enum status control_tiers_list(struct request *request, struct mp_writer *writer)
{
    return answer_tiers(request->node->tier_config, writer);
}

/* "federation", "hq", "chapter", or nil for the default. */
static bool read_tier(struct mp_reader *reader, bool *out_given, enum tier *out_tier)
{
    struct slice text;

    *out_given = mp_peek(reader) != MP_NIL;
    if (!*out_given)
        return mp_read_raw(reader, 1).size == 1;
    if (mp_peek(reader) != MP_STR)
        return false;
    text = mp_read_str(reader, 64);
    for (int tier = TIER_FEDERATION; tier <= TIER_CHAPTER; tier++)
        if (slice_is_text(text, tier_name((enum tier)tier))) {
            *out_tier = (enum tier)tier;
            return true;
        }
    return false;
}

/* Apply the request's choices.  A first pass with check_only rejects invalid ones before any is
 * applied. */
static enum status choose_all(struct request *request, bool check_only)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    char quote[CONTROL_QUOTE_SIZE];
    size_t count;

    mp_reader_init(&reader, ARGUMENT(request, fields)->text);
    count = mp_read_map(&reader, CONTROL_SIZE_MAX);
    if (count > TIER_CHOICES_MAX)
        return request_error(request, USAGE, "name fewer fields",
                             "at most %d fields can have a tier of their own",
                             TIER_CHOICES_MAX);
    for (size_t i = 0; i < count && reader.status == OK; i++) {
        const struct slice field = mp_read_key(&reader, &last);
        const char *error = NULL;
        enum tier tier = TIER_CHAPTER;
        bool given;
        enum status status;

        if (!read_tier(&reader, &given, &tier))
            return request_error(request, USAGE, "use federation, hq or chapter",
                                 "the tier given for %s is not valid",
                                 request_quote(field, quote));
        if (check_only && !tiers_may_choose(request->node->tier_config, field))
            return request_error(request, REFUSED, "chapterctl tiers list",
                                 "%s is always shared with %s, and this cannot be changed",
                                 request_quote(field, quote),
                                 tiers_of_field(request->node->tier_config, field, false) ==
                                         TIER_HQ
                                     ? "HQ alone"
                                     : "every node");
        if (check_only && given && tier == TIER_FEDERATION &&
            request->node->tier_config->minimal)
            return request_error(request, REFUSED, "chapterctl tiers preset default --dry-run",
                                 "%s cannot be shared with other chapters while the preset "
                                 "minimal applies. Nothing was changed.",
                                 request_quote(field, quote));
        if (check_only)
            continue;
        request->node->tier_config->unconfirmed = false;
        status = tiers_choose(request->node, field, given, tier, &error);
        if (status != OK)
            return request_error(request, status, "chapterctl tiers list", "%s: %s",
                                 request_quote(field, quote), error);
    }
    if (reader.status != OK || count == 0)
        return request_error(request, USAGE, "chapterctl help tiers", "no fields were given");
    return OK;
}

enum status control_tiers_set(struct request *request, struct mp_writer *writer)
{
    enum status status;

    if ((status = server_may_write(request)) != OK ||
        (status = choose_all(request, true)) != OK ||
        (status = choose_all(request, false)) != OK)
        return status;
    if ((status = retier_begin(request->node)) != OK)
        return request_store_error(request, status);
    log_event(LOG_NOTICE, "event=tiers_set uid=%lld", (long long)request->uid);
    return answer_tiers(request->node->tier_config, writer);
}

enum status control_tiers_preset(struct request *request, struct mp_writer *writer)
{
    const struct slice name = ARGUMENT(request, name)->text;
    struct tier_config preview = *request->node->tier_config;
    char quote[CONTROL_QUOTE_SIZE];
    enum status status;

    preview.minimal = slice_is_text(name, TIERS_PRESET_MINIMAL);
    if (!preview.minimal && !slice_is_text(name, TIERS_PRESET_DEFAULT))
        return request_error(request, USAGE, "use minimal or default", "\"%s\" is not a preset",
                             request_quote(name, quote));
    if (!ARGUMENT(request, confirm)->flag)
        return answer_tiers(&preview, writer);
    if ((status = server_may_write(request)) != OK)
        return status;
    request->node->tier_config->unconfirmed = false;
    if ((status = turn_check(request->node, tiers_store(request->node))) != OK ||
        (status = tiers_preset_set(request->node, preview.minimal)) != OK)
        return request_store_error(request, status);
    log_event(LOG_NOTICE, "event=tiers_preset preset=%s uid=%lld", request_quote(name, quote),
              (long long)request->uid);
    return answer_tiers(request->node->tier_config, writer);
}

/* --- who sees a member -------------------------------------------------------------------- */

/* Write the codes of the nodes that receive that tier of that feed. */
static void write_receivers(struct mp_writer *writer, const struct node *node,
                            const char *origin, enum tier tier)
{
    size_t count = 0;

    for (int pass = 0; pass < 2; pass++) {
        if (pass == 1)
            mp_write_array(writer, count);
        for (size_t i = 0; i < node->roster->count; i++) {
            const struct roster_entry *entry = &node->roster->list[i]->entry;
            const bool own = strcmp(entry->code, origin) == 0;
            const bool hq = strcmp(entry->code, "hq") == 0;

            if (entry->state != CHAPTER_ENROLLED ||
                (tier != TIER_FEDERATION && !own && !(hq && tier == TIER_HQ)))
                continue;
            if (pass == 0)
                count++;
            else
                mp_write_text(writer, entry->code);
        }
    }
}

static void write_seen(struct mp_writer *writer, const struct node *node, const char *origin,
                       struct slice field, enum tier tier)
{
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "field");
    mp_write_str(writer, field);
    mp_write_text(writer, "receivers");
    write_receivers(writer, node, origin, tier);
    mp_write_key_text(writer, "tier", tier_name(tier));
    mp_map_end(writer, map);
}

static size_t write_value(struct mp_writer *writer, const struct node *node, const char *origin,
                          struct slice value, enum tier tier)
{
    struct mp_fields field = mp_fields_of(value, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    size_t count = 0;

    for (; mp_fields_next(&field); count++)
        write_seen(writer, node, origin, field.name, tier);
    return count;
}

static void write_fields(struct request *request, const struct node_feed *feed,
                         const struct record_view *view, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer list = { 0 };
    const struct node *node = request->node;
    const char *origin = feed->replica.feed.origin;
    char text[UUID_TEXT_SIZE];
    struct transfer_view transfer;
    const bool is_leaving =
        transfer_view_of_member(request->node, view->change->id, &transfer) &&
        transfer.old.sealed.size != 0;
    size_t count = 1;

    mp_writer_init_heap(&list, CONTROL_SIZE_MAX);
    write_seen(&list, node, origin, slice_of_text("id"), TIER_FEDERATION);
    count +=
        write_value(&list, node, origin, view->change->value[TIER_FEDERATION], TIER_FEDERATION);
    count += write_value(&list, node, origin, view->hq, TIER_HQ);
    count += write_value(&list, node, origin, view->chapter, TIER_CHAPTER);
    uuid_format(view->change->id, text);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", origin);
    mp_write_key_bool(writer, "complete", feed->replica.own);
    mp_write_text(writer, "fields");
    mp_write_array(writer, count);
    mp_write_part(writer, &list);
    mp_write_key_text(writer, "id", text);
    if (is_leaving)
        mp_write_key_text(writer, "sealed_for", transfer.old.to);
    mp_map_end(writer, map);
}

enum status control_members_who_sees(struct request *request, struct mp_writer *writer)
{
    struct record_view *view;
    const struct node_feed *feed;
    struct store_txn *txn = NULL;
    struct store_row row;
    struct change change;
    enum status status;

    if ((status = request_read(request, &txn)) != OK ||
        (status = members_find(request, txn, &feed, &row)) != OK)
        return status;
    if ((view = calloc(1, sizeof *view)) == NULL)
        return request_error(request, NO_MEMORY, "try again", "the daemon is out of memory");
    members_row_as_change(&row, &change);
    status = record_view_init(view, request->node, feed, txn, &change, true);
    if (status == OK)
        write_fields(request, feed, view, writer);
    free(view);
    return status == OK ? OK : request_store_error(request, status);
}
