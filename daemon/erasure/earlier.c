/* SPDX-License-Identifier: MPL-2.0 */
/* earlier.c - Find a person's other records among the members and in the history. */
#include "daemon/erasure/earlier.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/merges.h"
#include "daemon/members/borrowed.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/fingerprint.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/person.h"

#include <stdio.h>

struct search {
    struct node *node;
    struct merged_records named; /* the record to erase, and those that were merged into it */
    bool seen[1 + MERGES_MAX];   /* the last version of that record has been compared */
    struct slice name;           /* of the version that is being compared */
    struct fingerprint person;
    bool is_last; /* an older version may have held someone else's details by mistake */
    struct id_table alike, same;
};

static enum status compare(struct search *search, const uint8_t id[ID_SIZE],
                           const struct slice values[TIERS_ALL])
{
    if (!person_same_name(search->name, history_text(values, "name")) ||
        memcmp(id, search->named.list[0].member, ID_SIZE) == 0)
        return OK;
    const struct fingerprint other = fingerprint_of(search->node, values);
    const enum fingerprint_match match = fingerprint_compare(&search->person, &other);

    if (match == FINGERPRINT_SAME && search->is_last &&
        id_table_add(&search->same, id, id) != OK)
        return NO_MEMORY;
    return match == FINGERPRINT_OTHER || id_table_next(&search->alike, id, NULL) != NULL
               ? OK
               : id_table_add(&search->alike, id, id);
}

static enum status find_removal(void *context, uint64_t number, uint64_t time_s,
                                struct slice value)
{
    struct history_entry entry;

    (void)number;
    (void)time_s;
    if (!history_read_head(value, &entry) || !history_is_removal(&entry) ||
        !history_read(value, &entry) || history_is_nameless(entry.before))
        return OK;
    return compare(context, entry.id, entry.before);
}

/* Compare one version of the person with the present members and the removed ones. */
static enum status find_alike(struct search *search, const struct slice values[TIERS_ALL],
                              bool is_last)
{
    const struct fingerprint person = fingerprint_of(search->node, values);
    struct member_search present;

    if (history_is_nameless(values) ||
        (!is_last && memcmp(&person, &search->person, sizeof person) == 0))
        return OK;
    search->name = history_text(values, "name");
    search->person = person;
    search->is_last = is_last;
    for (int tier = 0; tier < TIERS_ALL; tier++) {
        member_index_search(search->node, BY_NAME, values[tier], &present);
        while (member_index_next(&present))
            present.status = compare(search, present.member.id, present.values);
        if (present.status != NOT_FOUND)
            return present.status;
    }
    return store_scan_history(&search->node->turn->txn, UINT64_MAX, find_removal, search);
}

static enum status find_version(void *context, uint64_t number, uint64_t time_s,
                                struct slice value)
{
    struct search *search = context;
    struct history_entry entry;

    (void)time_s;
    for (size_t i = 0; i < search->named.count && history_read_head(value, &entry); i++)
        if (memcmp(entry.id, search->named.list[i].member, ID_SIZE) == 0 &&
            history_read(value, &entry) && history_holds_member(&entry) &&
            !borrowed_covers(&search->node->turn->txn, entry.id, number)) {
            const bool is_last = !search->seen[i] && history_is_removal(&entry);

            search->seen[i] = true;
            return find_alike(search, entry.before, is_last);
        }
    return OK;
}

/* The records that stay are noted like links, with a number in place of the chapter's code. */
static struct trail_stop slot_of(unsigned index, const uint8_t id[ID_SIZE])
{
    char code[CODE_SIZE];

    (void)snprintf(code, sizeof code, "#%u", index);
    return trail_at(code, id);
}

enum status earlier_erase(struct node *node, const uint8_t id[ID_SIZE], const char *who)
{
    const struct trail_stop here = trail_here(node, id);
    struct search search = { .node = node, .named = { .count = 1, .list = { here } } };
    struct slice values[TIERS_ALL];
    struct write_result result;
    struct transfer_view view;
    struct trail_stop later;
    unsigned noted = 0;
    enum status status = turn_write(node) == NULL ? node->turn->error
                                                  : merges_collect(node, &here, &search.named);

    if (status == OK && (search.seen[0] = typed_records_get_member(node, id, values)))
        status = find_alike(&search, values, true);
    if (status == OK)
        status = store_scan_history(&node->turn->txn, UINT64_MAX, find_version, &search);
    for (size_t i = 0; i < search.alike.count && status == OK; i++) {
        const struct trail_stop record = trail_here(node, search.alike.entries[i].id);
        const struct trail_stop slot = slot_of(noted, record.member);

        /* A record that was merged or transferred may belong to a present member. */
        if (id_table_next(&search.same, record.member, NULL) != NULL &&
            !typed_records_get_member(node, record.member, values) &&
            !transfer_view_of_member(node, record.member, &view) &&
            trail_follow(node, RECORD_DEPARTURE, &record, &later) == NOT_FOUND)
            status = erase_member(node, record.member, who, &result);
        else if ((status = erase_note_link(node, id, &slot)) == OK)
            noted++;
    }
    id_table_done(&search.alike);
    id_table_done(&search.same);
    return turn_check(node, status);
}

enum status earlier_find_remains(const struct remains_search *search)
{
    const uint8_t *id = search->here.member;
    struct trail_stop slot = slot_of(0, id);
    char remedy[REMAINS_COMMAND_SIZE];
    size_t count = 0;
    enum status status = OK;

    for (unsigned i = 1; status == OK && erase_get_link(search->node, id, &slot);
         slot = slot_of(i++, id)) {
        const struct trail_stop record = trail_here(search->node, slot.member);
        enum erased_how erased;

        status = erased_find(search->node, ERASED_ID, slice_of(slot.member, ID_SIZE), &erased);
        if (erased == ERASED_NOT && count++ < REMAINS_NAMED_MAX)
            remains_add(search,
                        remains_at_chapter(search, "duplicate", &record,
                                           ", unless that is a namesake", remedy),
                        "Another present or removed member has this person's name.");
    }
    remains_add_rest(search, "duplicate", count, "present or removed member has",
                     "present or removed members have");
    return status;
}
