/* SPDX-License-Identifier: MPL-2.0 */
/* day_classes.c - Add up and compare the chapters' breakdowns. */
#include "daemon/control/days/day_classes.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"

#include <string.h>

static bool needs_breakdown(const struct day_terms *terms)
{
    return terms_bill_by_breakdown(terms) || terms_vote_by_breakdown(terms);
}

enum status day_classes_add_up(struct node *node, const struct day *day,
                               struct day_classes *out)
{
    uint8_t hash[HASH_SIZE] = { 0 };
    bool has_all = true;

    *out = (struct day_classes){ .sum.known = true };
    for (size_t i = 0; i < day->result.count; i++) {
        struct ledger_entry entry;
        struct breakdown breakdown;
        uint32_t voters[KINDS];
        enum ledger_slot slot;
        const enum status status = ledger_get_counting(node, day, i, &entry, &slot);

        has_all &= status == OK;
        if (status == NOT_FOUND)
            continue;
        if (status != OK)
            return status;
        day_hash_breakdown(hash, tally_breakdown(&entry.record, &breakdown));
        out->without[i] = !breakdown.known && breakdown.count != 0;
        out->sum.known &= breakdown_add(&out->sum, &breakdown);
        tally_voters(&entry.record.tally, &day->result.terms, &breakdown, voters);
        for (int kind = 0; kind < KINDS; kind++)
            out->voters[kind] += voters[kind];
    }
    out->disputed = has_all && day->result.has_supplement &&
                    memcmp(hash, day->result.breakdowns, HASH_SIZE) != 0;
    out->complete = !day->closed || (has_all && !out->disputed);
    out->knows_voters = out->complete || (!terms_vote_by_breakdown(&day->result.terms) &&
                                          day->result.linked == 0);
    if (out->knows_voters && !out->complete)
        memcpy(out->voters, day->result.active, sizeof out->voters);
    return OK;
}

/* A tally may have fewer linked members, because HQ counts before its lapses reach them. */
uint64_t day_classes_difference(struct breakdown own, struct breakdown hqs, bool paid_up,
                                struct breakdown *out)
{
    /* If HQ saw nobody expired, it may not see the end dates. */
    const bool is_upper_limit = paid_up && breakdown_expired(&hqs) == 0;
    struct breakdown fewer = { .count = 0 };

    *out = (struct breakdown){ .count = 0 };
    for (size_t i = 0; i < hqs.count; i++)
        (void)breakdown_line_of(&own, hqs.lines[i].name);
    for (const struct breakdown_line *line = own.lines; line < own.lines + own.count; line++) {
        const struct breakdown_line *at_hq = breakdown_line_of(&hqs, line->name);

        for (int kind = 0; kind < KINDS; kind++) {
            for (enum hq_link link = HQ_LINK_NONE; link < BREAKDOWN_LINKS; link++) {
                const struct breakdown_part stated = breakdown_line_part(line, kind, link);
                const struct breakdown_part seen = breakdown_line_part(at_hq, kind, link);
                const uint32_t signed_count = stated.active - paid_up * stated.expired;
                const uint32_t counted = seen.active - paid_up * seen.expired;

                if (signed_count > counted)
                    breakdown_line_of(out, line->name)->active[kind] += signed_count - counted;
                else if (!is_upper_limit && link == HQ_LINK_NONE)
                    breakdown_line_of(&fewer, line->name)->active[kind] +=
                        counted - signed_count;
            }
        }
    }
    if (breakdown_sum(&fewer, HQ_LINK_NONE, NULL).active >=
        breakdown_sum(out, HQ_LINK_NONE, NULL).active)
        *out = fewer;
    return breakdown_sum(out, HQ_LINK_NONE, NULL).active;
}

/* Return how many members may have changed between the states of two counts.  HQ's has no epoch
 * if HQ has applied dates to it. */
static uint64_t changes_between(const struct tally *own, const struct tally *hqs)
{
    if (hqs->epoch != 0 && hqs->epoch != own->epoch)
        return UINT64_MAX;
    return own->seq > hqs->seq ? own->seq - hqs->seq : hqs->seq - own->seq;
}

/* Each change that only one side had when it counted explains one member.  Lapses do not change
 * the number of paid-up members. */
static bool contradicts(const struct day_terms *terms, struct breakdown own,
                        struct breakdown hqs, uint64_t changes)
{
    struct breakdown difference;

    return day_classes_difference(own, hqs, true, &difference) > changes &&
           day_classes_difference(own, hqs, terms->paid_up, &difference) > changes;
}

bool day_classes_differ(struct node *node, const struct day_terms *terms,
                        const struct tally_record *record, struct breakdown *out_hqs)
{
    const bool links_matter = terms->currency[0] != '\0' || terms->purpose == FOR_ELECTION;
    struct ledger_entry draft;
    struct breakdown own;

    if ((!needs_breakdown(terms) && !links_matter) ||
        ledger_get(node, terms->date, record->tally.code, LEDGER_HQ_DRAFT, &draft) != OK ||
        tally_breakdown(&draft.record, out_hqs).size == 0)
        return false;
    (void)tally_breakdown(record, &own);
    return (needs_breakdown(terms) ||
            breakdown_linked(&own, NULL) + breakdown_linked(out_hqs, NULL) != 0) &&
           contradicts(terms, own, *out_hqs,
                       changes_between(&record->tally, &draft.record.tally));
}

void day_classes_write(struct mp_writer *writer, const char *key,
                       const struct breakdown *breakdown, bool is_total)
{
    mp_write_text(writer, key);
    if (breakdown == NULL || !breakdown->known) {
        mp_write_nil(writer);
        return;
    }
    mp_write_array(writer, breakdown->count);
    for (size_t i = 0; i < breakdown->count; i++) {
        const struct breakdown_line *line = &breakdown->lines[i];
        const uint64_t extra = breakdown_line_count(line, HQ_LINK_EXTRA);

        const size_t map = mp_map_begin(writer);
        mp_write_key_uint(writer, "affiliates", line->active[KIND_AFFILIATE - 1]);
        mp_write_key_uint(writer, "billed_elsewhere", extra);
        value_write_key_text(writer, "class", slice_of_text(line->name));
        mp_write_key_uint(writer, "expired", kinds_sum(line->expired));
        mp_write_key_uint(writer, "individuals", line->active[KIND_INDIVIDUAL - 1]);
        mp_write_key_uint(writer, "linked", breakdown_line_count(line, HQ_LINK_HOME) + extra);
        if (is_total) {
            mp_write_key_uint(writer, "members", breakdown_line_count(line, HQ_LINK_NONE));
            mp_write_key_uint(writer, "members_expired", breakdown_line_expired(line));
        }
        mp_write_key_uint(writer, "memberships", kinds_sum(line->active));
        mp_write_key_uint(writer, "organizations", line->active[KIND_ORGANIZATION - 1]);
        mp_map_end(writer, map);
    }
}

void day_classes_write_kinds(struct mp_writer *writer, const char *key, const uint32_t *counts)
{
    mp_write_text(writer, key);
    if (counts == NULL) {
        mp_write_nil(writer);
        return;
    }
    mp_write_map(writer, KINDS);
    mp_write_key_uint(writer, "affiliates", counts[KIND_AFFILIATE - 1]);
    mp_write_key_uint(writer, "individuals", counts[KIND_INDIVIDUAL - 1]);
    mp_write_key_uint(writer, "organizations", counts[KIND_ORGANIZATION - 1]);
}

void day_classes_write_voters(struct mp_writer *writer, const uint32_t *voters,
                              const struct day_terms *terms, const struct breakdown *breakdown)
{
    struct breakdown expired = breakdown != NULL ? *breakdown : (struct breakdown){ 0 };
    uint32_t counts[KINDS];

    breakdown_keep_expired(&expired);
    breakdown_voters(terms, &expired, counts);
    day_classes_write_kinds(writer, "voters", voters);
    day_classes_write_kinds(writer, "voters_expired", expired.known ? counts : NULL);
}

void day_classes_write_without(struct mp_writer *writer, const struct day *day,
                               const struct day_classes *all)
{
    CLEANUP(listing_done) struct listing codes = { 0 };

    listing_init(&codes);
    for (size_t i = 0; i < day->result.count; i++)
        if (all->without[i] && needs_breakdown(&day->result.terms))
            mp_write_text(listing_add(&codes), day->tallies[i].code);
    listing_write(writer, "without_classes", &codes);
}
