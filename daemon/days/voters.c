/* SPDX-License-Identifier: MPL-2.0 */
/* voters.c - Number the voters, and find those whom an earlier entry already stands for. */
#include "daemon/days/voters.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/deceased.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/member_index.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/member_scan.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/array.h"
#include "proto/members/application.h"
#include "proto/members/death.h"
#include "proto/record.h"

#include <sodium.h>
#include <stdlib.h>

void voters_done(struct voters *voters)
{
    free(voters->list);
    id_table_done(&voters->seen);
    memset(voters, 0, sizeof *voters);
}

/* Organizations are ignored, because their names are shared more widely. */
static bool withholds_names(struct node *node, uint32_t feed, struct counted_list list)
{
    bool withholds = false;
    struct change record;

    for (size_t i = 0; i < list.count && feed != node->feeds->own; i++) {
        if (list.entries[i].kind == KIND_ORGANIZATION ||
            !typed_records_get(node, feed, RECORD_MEMBER, list.entries[i].id, &record))
            continue;
        if (history_text((const struct slice[TIERS_ALL]){ record.value[0], record.value[1] },
                         "name")
                .size != 0)
            return false;
        withholds = true;
    }
    return withholds;
}

/* After a link ends, only HQ's record has the person's current name and address. */
static void follow_ended_link(struct node *node, const struct change *record,
                              const uint8_t hq_id[ID_SIZE], struct voter *voter)
{
    const struct linked_person person = link_facts_person(node, hq_id);
    struct member_facts facts;

    member_facts_of(record->value[TIER_FEDERATION], &facts);
    if (person.status != MEMBER_NONE && facts.hq_link == HQ_LINK_ENDED &&
        !application_is_kept(facts.hq_link, facts.status)) {
        voter->feed = node->feeds->own;
        memcpy(voter->id, person.id, ID_SIZE);
    }
}

/* The chapter of a linked member may not have heard of the death yet. */
static enum status note_death_at_hq(struct node *node, const uint8_t hq_id[ID_SIZE],
                                    struct voter *voter)
{
    struct change record;
    const enum status status =
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, hq_id, &record);

    if (status == OK)
        voter->has_died |=
            death_is_in((struct slice[TIERS_ALL]){ record.value[0], record.value[1] });
    return status == NOT_FOUND ? OK : status;
}

/* Look for a death that the voter's present record, if there is one, does not show. */
static bool has_died_elsewhere(const struct deceased *deceased,
                               const struct counted_entry *entry, uint32_t feed,
                               const struct slice values[TIERS_ALL])
{
    uint8_t present[ID_SIZE];

    if (feed == NO_PEER && deceased_has_removed(deceased, entry->id))
        return true;
    if (deceased_has_person(deceased, entry->person, feed))
        return true;
    return deceased->persons.count != 0 && member_index_key(BY_HASH, values, present) &&
           deceased_has_person(deceased, present, feed);
}

/* Get the id of a person, which is that of HQ's record if there is one.  Return true if so. */
static bool read_person_id(const struct change *record, uint8_t out[ID_SIZE])
{
    if (uuid_parse(mp_map_text(record->value[TIER_HQ], HQ_ID_FIELD), out))
        return true;
    memcpy(out, record->id, ID_SIZE);
    return false;
}

/* Entries are one person if they had the same name and address, or if their records have been
 * merged or linked since. */
static enum status add_voter(struct node *node, uint32_t feed,
                             const struct counted_entry *entry, size_t home,
                             const struct deceased *deceased, struct voters_chapter *chapter,
                             struct voters *out)
{
    union {
        size_t index;
        uint8_t bytes[ID_SIZE];
    } first = { .bytes = { 0 } };
    struct voter *grown =
        array_grow(out->list, sizeof *grown, out->count, &out->capacity, 1024);
    struct id_table *seen = &out->seen;
    struct change record = { .tiers = 0 };
    uint8_t keys[2][ID_SIZE];
    enum status status = OK;

    if (grown == NULL)
        return NO_MEMORY;
    out->list = grown;
    first.index = out->count++;
    struct voter *voter = &out->list[first.index];

    *voter = (struct voter){ .feed = feed,
                             .counted_in = feed,
                             .withheld = chapter->withholds,
                             .kind = entry->kind,
                             .home = home };
    memcpy(record.id, entry->id, ID_SIZE);
    const enum entry_fate fate = counted_lists_follow(node, entry, &voter->feed, &record);
    const struct slice values[TIERS_ALL] = { record.value[0], record.value[1] };

    chapter->found++;
    chapter->erased += fate == ENTRY_IS_ERASED;
    if (fate == ENTRY_IS_ERASED)
        return OK;
    if (fate == ENTRY_IS_REMOVED)
        voter->feed = NO_PEER;
    memcpy(voter->id, record.id, ID_SIZE);
    voter->has_died = (fate == ENTRY_IS_PRESENT && death_is_in(values)) ||
                      has_died_elsewhere(deceased, entry, voter->feed, values);
    if (read_person_id(&record, keys[0])) {
        follow_ended_link(node, &record, keys[0], voter);
        if ((status = note_death_at_hq(node, keys[0], voter)) != OK)
            return status;
    }
    if (!(entry->flags & ENTRY_NAMELESS) || !member_index_key(BY_HASH, values, keys[1]))
        memcpy(keys[1], entry->person, ID_SIZE);
    const struct id_entry *same = id_table_next(seen, keys[0], NULL);

    if (same != NULL || (same = id_table_next(seen, keys[1], NULL)) != NULL) {
        memcpy(first.bytes, same->id, ID_SIZE);
        struct voter *earlier = &out->list[first.index];

        chapter->repeated++;
        earlier->has_died |= voter->has_died;
        if (voter->kind < earlier->kind)
            earlier->kind = voter->kind;
        if (earlier->home == out->hq)
            earlier->home = home;
        if (earlier->feed == NO_PEER || (earlier->withheld && voter->feed != NO_PEER))
            memcpy(earlier, voter, offsetof(struct voter, is_first));
    } else {
        voter->is_first = true;
    }
    for (size_t i = 0; i < COUNT_OF(keys) && status == OK; i++)
        if (!sodium_is_zero(keys[i], ID_SIZE))
            status = id_table_add(seen, keys[i], first.bytes);
    return status;
}

/* Give removed voters the feed's records that have their name and address. */
static enum status find_removed(struct node *node, uint32_t feed, struct voters *voters)
{
    const struct id_table *seen = &voters->seen;
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, feed);
    const struct id_entry *same;
    uint8_t key[ID_SIZE];
    size_t index;

    while (member_scan_next(&scan)) {
        const struct slice values[TIERS_ALL] = { scan.row.value[0], scan.row.value[1] };

        if (id_table_next(seen, scan.row.id, NULL) != NULL ||
            !member_index_key(BY_HASH, values, key) ||
            (same = id_table_next(seen, key, NULL)) == NULL)
            continue;
        memcpy(&index, same->id, sizeof index);
        if (voters->list[index].feed == NO_PEER) {
            voters->list[index].feed = feed;
            memcpy(voters->list[index].id, scan.row.id, ID_SIZE);
        }
    }
    return member_scan_result(&scan);
}

/* An older version noted only whether HQ's member had a home.  The present one must do. */
static void read_present_home(struct node *node, const struct counted_entry *entry,
                              char out[CODE_SIZE])
{
    struct change record;

    if (!(entry->flags & ENTRY_UNBILLED) &&
        typed_records_get(node, node->feeds->own, RECORD_MEMBER, entry->id, &record))
        (void)slice_copy_text(mp_map_text(record.value[TIER_HQ], HOME_FIELD), out, CODE_SIZE);
}

static size_t home_of(struct node *node, const struct day *day, size_t index,
                      struct counted_list list, size_t at)
{
    char code[CODE_SIZE] = "";

    if (list.homes != NULL)
        memcpy(code, list.homes[at].home, CODE_SIZE - 1);
    else if (strcmp(day->tallies[index].code, "hq") == 0)
        read_present_home(node, &list.entries[at], code);
    else
        memcpy(code, day_home_of(day, index), CODE_SIZE);
    const size_t home = ledger_index_of(day, code);

    return home < day->result.count ? home : index;
}

/* R23.40: the chapters' tallies may have shown since who of HQ's members is paid up.  HQ's list
 * then has the number, provided that it has all the members whom HQ signed. */
static uint64_t count_signed(const struct day_terms *terms, const struct tally_record *record,
                             struct counted_list list, const uint32_t in_tally[KINDS])
{
    uint64_t count = 0;

    if (!terms->paid_up || list.homes == NULL || list.count != kinds_sum(record->tally.active))
        return kinds_sum(in_tally);
    for (size_t i = 0; i < list.count; i++)
        count += (list.entries[i].flags & ENTRY_VOTES) != 0;
    return count;
}

enum status voters_list(struct node *node, const struct day *day, struct voters *out)
{
    const struct day_terms *terms = &day->result.terms;
    CLEANUP(deceased_done) struct deceased deceased = {};
    bool has_removed = false;
    enum status status = deceased_gather(node, terms->date, &deceased);

    if (status != OK)
        return status;
    out->hq = ledger_index_of(day, "hq");
    for (size_t i = 0; i < day->result.count; i++) {
        const uint32_t feed = feeds_find(node, day->tallies[i].code);
        struct voters_chapter *chapter = &out->chapters[i];
        uint32_t signed_voters[KINDS];
        struct ledger_entry tally;
        enum ledger_slot slot;

        if ((status = ledger_get_counting(node, day, i, &tally, &slot)) != OK ||
            feed == NO_PEER)
            return status != OK ? status : NOT_FOUND;
        const struct counted_list list = counted_lists_get(node, &tally.record.tally, slot);
        const bool lacks_dates =
            terms->paid_up && counted_lists_lacks_dates(list, &tally.record);

        if (list.is_damaged)
            return STORE_DAMAGED;
        tally_voters(&tally.record.tally, terms, &tally.record.claimed, signed_voters);
        chapter->signed_count = count_signed(terms, &tally.record, list, signed_voters);
        chapter->withholds =
            chapter->signed_count != 0 && (lacks_dates || withholds_names(node, feed, list));
        for (int kind = 0; kind < KINDS && lacks_dates; kind++) {
            out->total[kind] += signed_voters[kind];
            chapter->by_home[kind] += signed_voters[kind];
        }
        for (size_t at = 0; at < list.count && !lacks_dates; at++) {
            chapter->uncertain += (list.entries[at].flags & ENTRY_UNCERTAIN) != 0;
            if ((list.entries[at].flags & ENTRY_VOTES) &&
                (status =
                     add_voter(node, feed, &list.entries[at], home_of(node, day, i, list, at),
                               &deceased, chapter, out)) != OK)
                return status;
        }
    }
    for (size_t i = 0; i < out->count; i++) {
        struct voter *voter = &out->list[i];

        if (voter->kind == KIND_NONE || voter->kind >= KIND_COUNT)
            return STORE_DAMAGED;
        if (voter->has_died) {
            const char *code = node->feeds->list[voter->counted_in]->stored.origin;

            out->chapters[ledger_index_of(day, code)].deceased += voter->is_first;
            continue;
        }
        out->total[voter->kind - 1] += voter->is_first;
        out->chapters[voter->home].by_home[voter->kind - 1] += voter->is_first;
        if (voter->is_first && !voter->withheld)
            voter->number = ++out->listed;
        has_removed |= voter->number != 0 && voter->feed == NO_PEER;
    }
    for (uint32_t feed = 0; has_removed && feed < node->feeds->replica.feed_count; feed++)
        if (counted_as(node, feed) == COUNTED_IN_TOTAL &&
            (status = find_removed(node, feed, out)) != OK)
            return status;
    out->date = terms->date;
    return OK;
}

enum status voters_find(struct node *node, const struct voters *voters, uint32_t feed,
                        const uint8_t id[ID_SIZE], size_t *out_index)
{
    struct change record;
    uint8_t key[ID_SIZE];
    const enum status status = typed_records_read(node, feed, RECORD_MEMBER, id, &record);

    if (status != OK)
        return status;
    const struct slice values[TIERS_ALL] = { record.value[0], record.value[1] };

    (void)read_person_id(&record, key);
    const struct id_entry *same = id_table_next(&voters->seen, key, NULL);

    if (same == NULL && member_index_key(BY_HASH, values, key))
        same = id_table_next(&voters->seen, key, NULL);
    if (same == NULL)
        return NOT_FOUND;
    memcpy(out_index, same->id, sizeof *out_index);
    return OK;
}
