/* SPDX-License-Identifier: MPL-2.0 */
/* day_closed.c - Handle "days.certificate" and "dues".  Both derive from a closed count date
 * and give the same result on every node. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/subtotals.h"
#include "daemon/control/values.h"
#include "daemon/core/feed.h"
#include "daemon/days/ledger.h"
#include "daemon/days/result.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/day.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "proto/certificate.h"

#define ELSEWHERE_WAIT_MS 8000

static enum status lacks(struct request *request, enum status status, const char *code)
{
    if (status != NOT_FOUND)
        return request_store_error(request, status);
    return request_error(request, status, "chapterctl wait   (then try again, or ask HQ)",
                         "this node does not have the figures of %s that HQ used for the count",
                         code);
}

/* R23.16: check whether only HQ has the result.  If HQ lost its disk now, it could close the
 * count again with different figures. */
static bool is_at_hq_alone(const struct node *node, const struct day_result *result)
{
    bool alone = false;

    for (size_t i = 0; i < node->roster->count && node->self->is_hq; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;
        const uint32_t peer = feeds_find_peer(node, entry->code);
        const struct replica_claim *claim =
            peer == NO_PEER
                ? NULL
                : &node->feeds->peers[peer]->claim[node->feeds->own][TIER_FEDERATION];

        if (claim != NULL &&
            feed_compare(claim->epoch, claim->seq, result->epoch, result->seq) > 0)
            return false;
        alone |= entry->state == CHAPTER_ENROLLED && strcmp(entry->code, "hq") != 0;
    }
    return alone;
}

static enum status write_base64(struct mp_writer *writer, const char *key, struct slice bytes)
{
    const size_t size = sodium_base64_encoded_len(bytes.size, sodium_base64_VARIANT_ORIGINAL);
    char *text = malloc(size);

    if (text == NULL)
        return NO_MEMORY;
    mp_write_key_text(
        writer, key,
        sodium_bin2base64(text, size, bytes.data, bytes.size, sodium_base64_VARIANT_ORIGINAL));
    free(text);
    return OK;
}

enum status control_days_certificate(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer file = { 0 };
    const char *lacking = "";
    uint8_t hash[HASH_SIZE];
    struct ledger_day held;
    enum status status = day_of_request(request, DAY_CLOSED, &held);

    if (status != OK)
        return status;
    if (is_at_hq_alone(request->node, &held.day.result)) {
        request->due_ms = request->arrived_ms + ELSEWHERE_WAIT_MS;
        if (turn_now(request->node) < request->due_ms)
            return AGAIN;
        return request_error(request, REFUSED,
                             "chapterctl status   (try again when a chapter is connected)",
                             "no chapter has confirmed receiving the result yet, so it would "
                             "be lost if HQ's disk failed");
    }
    mp_writer_init_heap(&file, CERTIFICATE_SIZE_MAX);
    if ((status = result_write_certificate(request->node, &held.day, &file, &lacking)) != OK)
        return lacks(request, status, lacking);
    crypto_hash_sha256(hash, file.data, file.size);
    const size_t map = mp_map_begin(writer);
    status = write_base64(writer, "certificate", mp_writer_bytes(&file));
    mp_write_text(writer, "sha256");
    value_write_hex(writer, hash, sizeof hash);
    mp_map_end(writer, map);
    return status;
}

/* --- dues --------------------------------------------------------------------------------- */

static void write_amount(struct mp_writer *writer, const char *key, int64_t amount)
{
    mp_write_text(writer, key);
    mp_write_int(writer, amount);
}

static void write_statement(struct mp_writer *writer, const struct node *node,
                            const struct day_terms *terms, const struct tally_record *record,
                            bool by_hq)
{
    const struct tally *tally = &record->tally;

    const size_t map = mp_map_begin(writer);
    write_amount(writer, "amount", day_dues(terms, tally->active));
    mp_write_key_text(writer, "chapter", tally->code);
    mp_write_key_text(writer, "counted_by", by_hq ? "hq" : "chapter");
    mp_write_text(writer, "items");
    mp_write_array(writer, KINDS);
    for (int kind = 0; kind < KINDS; kind++) {
        const size_t entry = mp_map_begin(writer);
        write_amount(writer, "amount", (int64_t)tally->active[kind] * terms->rates[kind]);
        mp_write_key_uint(writer, "count", tally->active[kind]);
        mp_write_key_text(writer, "kind", member_kind_name((enum member_kind)(kind + 1)));
        write_amount(writer, "rate", terms->rates[kind]);
        mp_map_end(writer, entry);
    }
    mp_write_key_uint(writer, "lapses_waiting", day_expired(record));
    mp_write_key_text(writer, "name", roster_name_of(node, tally->code));
    subtotals_write_region(writer, node, tally->code);
    mp_map_end(writer, map);
}

static void add_to_region(const struct node *node, const struct day_terms *terms,
                          const struct tally *tally, struct subtotals *regions)
{
    subtotals_add(regions, node, tally->code,
                  (const int64_t[SUBTOTAL_FIGURES_MAX]){
                      tally->active[KIND_AFFILIATE - 1], day_dues(terms, tally->active), 1,
                      tally->active[KIND_INDIVIDUAL - 1],
                      tally->active[KIND_ORGANIZATION - 1] });
}

static void write_groups(struct mp_writer *writer, const struct ledger_day *held)
{
    mp_write_text(writer, "groups");
    mp_write_array(writer, held->group_count);
    for (size_t i = 0; i < held->group_count; i++)
        mp_write_text(writer, held->groups[i]);
}

static enum status refuse_unbilled(struct request *request, const struct ledger_day *held)
{
    const char *code = ARGUMENT(request, chapter)->code;

    return request_error(
        request, NOT_FOUND, "run the command without a chapter to see all dues",
        "there are no dues for %s on that count date%s", code,
        ledger_has_group(held, code) ? ", because it was counted as an interest group" : "");
}

_Static_assert(DAY_DUES_MAX <= INT64_MAX / ORIGINS_MAX, "the total cannot overflow");

/* HQ owes itself nothing. */
static bool is_billed(const struct request *request, const char *code)
{
    const struct argument *chapter = ARGUMENT(request, chapter);

    return strcmp(code, "hq") != 0 && (!chapter->given || strcmp(chapter->code, code) == 0);
}

enum status control_dues(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing rows = { 0 };
    struct subtotals regions = { .keys = { "affiliates", "amount", "chapters", "individuals",
                                           "organizations" } };
    struct ledger_day held;
    const struct day *day = &held.day;
    const struct day_terms *terms = &day->result.terms;
    bool unknown[ORIGINS_MAX] = { false };
    struct ledger_entry entry;
    enum ledger_slot slot;
    int64_t total = 0;
    enum status status = day_of_request(request, DAY_CLOSED, &held);

    if (status != OK)
        return status;
    if (terms->currency[0] == '\0')
        return request_error(request, NOT_FOUND, "chapterctl help days declare",
                             "HQ declared no dues rates for that count date");
    listing_init(&rows);
    for (size_t i = 0; i < day->result.count; i++) {
        if (!is_billed(request, day->tallies[i].code))
            continue;
        if ((status = ledger_get_counting(request->node, day, i, &entry, &slot)) != OK)
            return lacks(request, status, day->tallies[i].code);
        if (!day_dues_fit(terms, entry.record.tally.active))
            return request_error(request, REFUSED, "ask HQ to declare another count date",
                                 "the dues of %s are too large to compute exactly",
                                 day->tallies[i].code);
        unknown[i] = day_expired_is_unknown(&entry.record, slot);
        write_statement(listing_add(&rows), request->node, terms, &entry.record,
                        ledger_is_hqs(slot));
        add_to_region(request->node, terms, &entry.record.tally, &regions);
        total += day_dues(terms, entry.record.tally.active);
    }
    if (rows.count == 0 && ARGUMENT(request, chapter)->given)
        return refuse_unbilled(request, &held);
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "closed_twice", held.closed_twice);
    mp_write_key_text(writer, "currency", terms->currency);
    day_write_date(writer, "date", terms->date);
    day_write_former_rates(writer, day);
    write_groups(writer, &held);
    day_write_lapses_unknown(writer, day, unknown);
    if (!ARGUMENT(request, chapter)->given)
        subtotals_write(writer, &regions);
    listing_write(writer, "rows", &rows);
    write_amount(writer, "total", total);
    mp_map_end(writer, map);
    return OK;
}
