/* SPDX-License-Identifier: MPL-2.0 */
/* hq_links.c - Index the links in the stored rows, in slices. */
#include "daemon/applications/hq_links.h"
#include "daemon/gate/merges.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <sodium.h>

static const uint8_t nobody[ID_SIZE];

void hq_links_done(struct hq_links *links)
{
    for (size_t i = 0; i < ORIGINS_MAX; i++) {
        id_table_done(&links->feeds[i].people);
        id_table_done(&links->feeds[i].matched);
    }
    id_table_done(&links->chapters);
    memset(links, 0, sizeof *links);
}

static enum status add_once(struct id_table *table, const uint8_t key[ID_SIZE],
                            const uint8_t id[ID_SIZE])
{
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(table, key, entry)) != NULL;)
        if (memcmp(entry->id, id, ID_SIZE) == 0)
            return OK;
    return id_table_add(table, key, id);
}

enum status hq_links_add(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                         const uint8_t hq_id[ID_SIZE])
{
    const char *code = node->feeds->list[feed]->replica.feed.origin;
    struct feed_links *links = &node->hq_links->feeds[feed];
    const uint32_t known = links->people.count;
    uint8_t made[ID_SIZE];
    enum status status = add_once(&links->people, id, hq_id);

    if (status != OK || links->people.count == known || sodium_is_zero(hq_id, ID_SIZE))
        return status;
    application_member_id(hq_id, code, made);
    if (memcmp(made, id, ID_SIZE) != 0)
        status = add_once(&links->matched, hq_id, id);
    return status == OK && node->self->is_hq
               ? add_once(&node->hq_links->chapters, hq_id, (const uint8_t *)code)
               : status;
}

/* --- following the feeds ------------------------------------------------------------------ */

static enum status read_row(struct node *node, uint32_t feed, enum tier tier,
                            const struct change *row, hq_links_visit *visit)
{
    const struct id_table *people = &node->hq_links->feeds[feed].people;
    const struct slice value = row->value[tier];
    uint8_t hq_id[ID_SIZE];
    enum status status = OK;

    if (node->self->is_hq && feed == node->feeds->own)
        return tier == TIER_HQ && (mp_map_get(value, HQ_VERSION_FIELD).size != 0 ||
                                   id_table_next(&node->hq_links->chapters, row->id, NULL))
                   ? visit(node, row->id)
                   : OK;
    if (tier == TIER_HQ && uuid_parse(mp_map_text(value, HQ_ID_FIELD), hq_id))
        status = hq_links_add(node, feed, row->id, hq_id);
    else if (tier == TIER_HQ && !node->self->is_hq &&
             mp_map_get(row->value[TIER_FEDERATION], HQ_LINK_FIELD).size != 0)
        status = hq_links_add(node, feed, row->id, nobody);
    for (const struct id_entry *entry = NULL;
         status == OK && node->self->is_hq &&
         (entry = id_table_next(people, row->id, entry)) != NULL;)
        status = visit(node, entry->id);
    return status;
}

static enum status read_tier(struct node *node, uint32_t feed, enum tier tier,
                             size_t *rows_left, hq_links_visit *visit)
{
    const struct store_feed_tier *stored = &node->feeds->list[feed]->stored.tier[tier];
    struct feed_links *links = &node->hq_links->feeds[feed];
    struct links_read *read = &links->read[tier];
    const uint64_t end = feeds_mark(node, feed, tier)->seq;
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_of(&node->turn->txn, stored->generation, TIERS_BOTH);
    enum status status = OK;

    if (read->generation == stored->generation && read->seq >= end)
        return OK;
    /* A member can then be gone without a tombstone. */
    if (read->generation != stored->generation ||
        (read->seq != 0 && read->seq < stored->horizon))
        for (uint32_t i = 0; i < links->people.count && status == OK && node->self->is_hq; i++)
            status = visit(node, links->people.entries[i].id);
    if (read->generation != stored->generation)
        *read = (struct links_read){ .generation = stored->generation };
    if (status != OK || stored->generation == 0 || turn_read(node) == NULL)
        return status;
    /* Rows beyond the end belong to a merge that is under way, and may have gaps. */
    member_scan_limit(&scan, &read->seq, end, *rows_left);
    scan.looks_ahead = true;
    while (member_scan_next(&scan))
        if (scan.row.tiers & 1u << tier)
            scan.status = read_row(node, feed, tier, &scan.row, visit);
    *rows_left = scan.rows_left;
    if ((status = member_scan_result(&scan)) != OK)
        return status;
    read->seq = end;
    return OK;
}

enum status hq_links_update(struct node *node, hq_links_visit *visit)
{
    size_t rows_left = 8 * (size_t)node->self->config.rows_per_slice;
    enum status status = OK;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && status == OK; feed++)
        if ((node->self->is_hq || feed == node->feeds->own) &&
            (status = read_tier(node, feed, TIER_HQ, &rows_left, visit)) == OK &&
            feed != node->feeds->own)
            status = read_tier(node, feed, TIER_FEDERATION, &rows_left, visit);
    return status;
}

/* --- looking up --------------------------------------------------------------------------- */

static bool get(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                const uint8_t hq_id[ID_SIZE], bool matched, struct linked_member *out)
{
    struct member_facts facts;
    struct change row;
    uint8_t named[ID_SIZE];

    if (!typed_records_get(node, feed, RECORD_MEMBER, id, &row))
        return false;
    member_facts_of(row.value[TIER_FEDERATION], &facts);
    /* A derived id names the person even if tier hq is missing. */
    if (facts.hq_link == HQ_LINK_NONE ||
        (uuid_parse(mp_map_text(row.value[TIER_HQ], HQ_ID_FIELD), named)
             ? memcmp(named, hq_id, ID_SIZE) != 0
             : matched || facts.hq_link == HQ_LINK_ENDED))
        return false;
    *out = (struct linked_member){ .matched = matched,
                                   .status = facts.status,
                                   .link = facts.hq_link,
                                   .version = application_version(row.value[TIER_HQ]),
                                   .seq = row.seq,
                                   .state = link_state_of(row.value[TIER_HQ]) };
    memcpy(out->id, id, ID_SIZE);
    return true;
}

bool hq_links_get(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                  const uint8_t hq_id[ID_SIZE], struct linked_member *out)
{
    uint8_t made[ID_SIZE];

    application_member_id(hq_id, node->feeds->list[feed]->replica.feed.origin, made);
    return get(node, feed, id, hq_id, memcmp(made, id, ID_SIZE) != 0, out);
}

bool hq_links_find(struct node *node, uint32_t feed, const uint8_t hq_id[ID_SIZE],
                   struct linked_member *out)
{
    const struct id_table *matched = &node->hq_links->feeds[feed].matched;
    struct linked_member other;
    uint8_t made[ID_SIZE];

    application_member_id(hq_id, node->feeds->list[feed]->replica.feed.origin, made);
    bool found = get(node, feed, made, hq_id, false, out);

    for (const struct id_entry *entry = NULL; (entry = id_table_next(matched, hq_id, entry));) {
        if (!get(node, feed, entry->id, hq_id, true, &other))
            continue;
        if (!found || other.link < out->link ||
            (other.link == out->link && memcmp(other.id, out->id, ID_SIZE) < 0))
            *out = other;
        found = true;
    }
    /* The record of a merge outlasts a restore that loses tier hq. */
    return found ||
           (merges_resolve_at(node, node->feeds->list[feed]->stored.origin, made) == OK &&
            get(node, feed, made, hq_id, false, out));
}

bool hq_links_find_other(struct node *node, const uint8_t hq_id[ID_SIZE],
                         const uint8_t id[ID_SIZE], uint8_t other[ID_SIZE])
{
    const uint32_t own = node->feeds->own;
    const struct id_entry *entry = NULL;
    struct linked_member member;

    application_member_id(hq_id, node->self->code, other);
    while (memcmp(other, id, ID_SIZE) == 0 || !hq_links_get(node, own, other, hq_id, &member)) {
        if ((entry = id_table_next(&node->hq_links->feeds[own].matched, hq_id, entry)) == NULL)
            return false;
        memcpy(other, entry->id, ID_SIZE);
    }
    return true;
}
