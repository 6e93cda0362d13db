/* SPDX-License-Identifier: MPL-2.0 */
/* counted_lists.c - Store the lists in the meta table:
 *
 *   "counted.2027-07-01.fr.a" -> the entries (50 each) for the chapter's tally
 *   "counted.2027-07-01.fr.d" -> those for HQ's own count of the chapter
 *   "counted.2027-07-01.hq.h" -> the homes (33 each) of HQ's own entries, if it has shares
 *   "counted.2027-07-01.hq.s" -> the salt of the tally for which HQ's own list was made
 *
 * All but the salt have a checksum (checked.h). */
#include "daemon/days/counted_lists.h"
#include "daemon/days/checked.h"
#include "daemon/days/counting.h"
#include "daemon/days/home_rule.h"
#include "daemon/days/rolls.h"
#include "daemon/days/stand_in.h"
#include "daemon/days/standings.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/trail.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/calendar.h"
#include "daemon/records/erased.h"
#include "daemon/records/member_scan.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <stdio.h>

_Static_assert(sizeof(struct counted_entry) == 50, "an entry is stored as it is");
_Static_assert(sizeof(struct counted_home) == 33, "a home is stored as it is");

static const char *name_of(int32_t date, const char *code, bool by_hq, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_COUNTED "%s.%.15s.%c", date_format(date, text),
                   code, by_hq ? LEDGER_HQ_DRAFT : LEDGER_FIRST);
    return out;
}

enum own_part { OWN_ENTRIES = LEDGER_FIRST, OWN_HOMES = 'h', OWN_SALT = 's' };

static const char *name_of_own(int32_t date, enum own_part part, char out[META_NAME_SIZE])
{
    out[strlen(name_of(date, "hq", false, out)) - 1] = (char)part;
    return out;
}

static bool has_list(struct node *node, const char *name)
{
    struct slice value;

    return store_get_meta(&node->turn->txn, name, &value) != NOT_FOUND;
}

/* Return false if there is no such list.  A damaged one exists, but has no entries. */
static bool read_list(struct node *node, const char *name, struct counted_list *out)
{
    struct slice value = SLICE_NONE;
    const enum status status = checked_get(&node->turn->txn, name, &value);

    *out = (struct counted_list){ .entries = (const void *)value.data,
                                  .count = value.size / sizeof *out->entries,
                                  .is_damaged = status != OK && status != NOT_FOUND };
    return status != NOT_FOUND;
}

struct counted_list counted_lists_get(struct node *node, const struct tally *tally,
                                      enum ledger_slot slot)
{
    char name[META_NAME_SIZE];
    struct counted_list list;
    struct slice homes;

    if (!read_list(node, name_of(tally->date, tally->code, ledger_is_hqs(slot), name), &list))
        (void)read_list(node, name_of(tally->date, tally->code, true, name), &list);
    if (strcmp(tally->code, "hq") != 0)
        return list;
    const enum status status =
        checked_get(&node->turn->txn, name_of_own(tally->date, OWN_HOMES, name), &homes);

    if (status != OK && status != NOT_FOUND)
        return (struct counted_list){ .is_damaged = true };
    if (status == OK && homes.size == list.count * sizeof *list.homes)
        list.homes = (const void *)homes.data;
    return list;
}

static enum status put_list(struct node *node, const char *name,
                            const struct mp_writer *entries)
{
    if (entries->status != OK)
        return entries->status;
    if (turn_write(node) == NULL)
        return node->turn->error;
    return checked_put(&node->turn->txn, name, mp_writer_bytes(entries));
}

bool counted_lists_lacks_dates(struct counted_list list, const struct tally_record *record)
{
    /* A version that counts those past the grace period also says if its dates are private. */
    if (record->has_past_grace && !record->private_dates)
        return false;
    for (size_t i = 0; i < list.count; i++)
        if (!(list.entries[i].flags & (ENTRY_UNDATED | ENTRY_ERASED)))
            return false;
    return list.count != 0 && breakdown_sum(&record->claimed, HQ_LINK_NONE, NULL).expired != 0;
}

/* --- making ------------------------------------------------------------------------------- */

struct making {
    struct node *node;
    const struct day_terms *terms;
    const struct tally_record *record;
    const struct stand_in *stand_in; /* NULL unless HQ counts in the chapter's place */
    bool has_opening;        /* HQ has a list of this chapter from the opening of the date */
    bool opening_is_exact;   /* that list is of the state that the chapter counted */
    uint64_t until;          /* the marks cover the changes up to this one; 0: there are none */
    struct id_table marks;   /* roll_mark() -> the kind, in the first byte */
    struct id_table changed; /* the ids that add_changed() has listed */
    struct standing_marks standings;
    struct mp_writer entries;
    bool has_homes;
    struct mp_writer homes;
};

static void making_done(struct making *making)
{
    id_table_done(&making->marks);
    id_table_done(&making->changed);
    standings_done(&making->standings);
    mp_writer_done(&making->entries);
    mp_writer_done(&making->homes);
}

static enum status read_marks(struct slice value, struct making *making)
{
    struct mp_reader reader;
    struct year year;
    enum status status = standings_read(value, &year, &making->standings);

    (void)mp_map_get_uint(value, "until", &making->until);
    mp_reader_init(&reader, mp_map_get(value, "voters"));
    const struct slice marks = mp_read_bin(&reader, RECORD_SIZE_MAX);

    for (size_t at = 0; at + ROLL_MARK_SIZE < marks.size && status == OK;
         at += 1 + ROLL_MARK_SIZE) {
        const uint8_t kind[ID_SIZE] = { marks.data[at] };
        uint8_t key[ID_SIZE] = { 0 };

        memcpy(key, marks.data + at + 1, ROLL_MARK_SIZE);
        if (kind[0] != KIND_NONE && kind[0] < KIND_COUNT)
            status = id_table_add(&making->marks, key, kind);
    }
    return status;
}

static struct counted_entry entry_of(const uint8_t id[ID_SIZE],
                                     const struct slice values[TIERS_ALL])
{
    struct counted_entry entry = { .kind = KIND_NONE };

    memcpy(entry.id, id, ID_SIZE);
    (void)member_index_key(BY_HASH, values, entry.person);
    (void)slice_copy_text(history_text(values, "member_class"), entry.member_class,
                          CLASS_NAME_SIZE);
    entry.flags = (counting_has_end(values) ? 0 : ENTRY_UNDATED) |
                  (history_text(values, "name").size == 0 ? ENTRY_NAMELESS : 0);
    return entry;
}

/* `member` is NULL unless the entry's row is active now. */
static void add_entry(struct making *making, struct counted_entry entry,
                      const struct counted_member *member)
{
    struct counted_home home = { .doubt = DOUBT_NONE };

    mp_write_raw(&making->entries, slice_of(&entry, sizeof entry));
    if (!making->has_homes)
        return;
    if (member != NULL && member->home != NULL)
        memcpy(home.home, member->home, CODE_SIZE);
    mp_write_raw(&making->homes, slice_of(&home, sizeof home));
}

/* Add a member who has changed since the count.  The chapter's marks overrule what HQ saw.  An
 * entry without a kind is added only if it is marked.  `seq` is UINT64_MAX for an erased
 * member. */
static enum status add_changed(struct making *making, struct counted_entry entry,
                               const struct counted_member *member, uint64_t seq)
{
    const struct trail_stop here = trail_at(making->record->tally.code, entry.id);
    uint64_t arrived = 0;
    const enum status status = trail_arrival_seq(making->node, &here, &arrived);
    struct standing standing;
    uint8_t key[ID_SIZE];

    if (status != OK && status != NOT_FOUND)
        return status;
    roll_mark(entry.id, key);
    if (standings_find(&making->standings, key, seq, false, &standing) &&
        standing.level != STANDING_COUNTED)
        return OK;
    const struct id_entry *mark = id_table_next(&making->marks, key, NULL);

    if (mark != NULL) {
        entry.kind = mark->id[0];
        entry.flags |= ENTRY_VOTES;
    } else if (arrived > making->record->tally.seq) {
        return OK; /* the former chapter counted the member */
    } else if (seq <= making->until) {
        entry.flags &= (uint8_t)~ENTRY_VOTES;
    } else if (!making->opening_is_exact && seq != UINT64_MAX) {
        entry.flags |= ENTRY_UNCERTAIN;
    }
    if (entry.kind == KIND_NONE)
        return OK;
    /* The chapter may have lapsed or renewed the member before it counted. */
    if (!making->opening_is_exact)
        entry.flags &= (uint8_t)~ENTRY_PAST_GRACE;
    add_entry(making, entry, member);
    return id_table_add(&making->changed, entry.id, entry.id);
}

static enum status add_present(void *context, const struct counted_member *member)
{
    struct making *making = context;

    if (!member->counts)
        return OK;
    const enum status status =
        making->stand_in != NULL ? stand_in_includes(making->stand_in, member) : OK;

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    struct counted_entry entry = entry_of(member->id, member->values);

    entry.kind = (uint8_t)member->kind;
    if (!making->record->claimed.known ||
        breakdown_may_vote(making->terms, entry.member_class, member->expired))
        entry.flags |= ENTRY_VOTES;
    if (member->expired)
        entry.flags |= ENTRY_EXPIRED;
    if (member->past_grace && making->stand_in == NULL)
        entry.flags |= ENTRY_PAST_GRACE;
    if (member->home_has_end)
        entry.flags &= (uint8_t)~ENTRY_UNDATED;
    if (strcmp(making->record->tally.code, "hq") == 0 && member->home == NULL)
        entry.flags |= ENTRY_UNBILLED;
    if (member->seq <= making->record->tally.seq) {
        add_entry(making, entry, member);
        return OK;
    }
    return making->has_opening ||
                   counting_came_later(member->id, member->values, making->terms->date)
               ? OK
               : add_changed(making, entry, member, member->seq);
}

/* Take the changed members as they were at the opening, and add the other marked ones. */
static enum status add_former(struct node *node, uint32_t feed, struct counted_list opening,
                              struct making *making)
{
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, feed);
    uint64_t seq = making->record->tally.seq;
    struct change record;
    struct store_row row;

    for (size_t i = 0; i < opening.count && scan.status == OK; i++) {
        const struct counted_entry *entry = &opening.entries[i];
        uint32_t later = feed;

        if (store_get_row(scan.txn, generation, entry->id, &row) != OK)
            row.seq[TIER_FEDERATION] = seq + 1; /* the tombstone has been purged */
        if (row.seq[TIER_FEDERATION] <= seq)
            continue;
        /* The chapter cannot mark an erased voter. */
        const bool is_erased =
            counted_lists_follow(node, entry, &later, &record) == ENTRY_IS_ERASED;

        scan.status = add_changed(making, *entry, NULL,
                                  is_erased ? UINT64_MAX : row.seq[TIER_FEDERATION]);
    }
    member_scan_limit(&scan, &seq, UINT64_MAX, SIZE_MAX);
    while (member_scan_next(&scan)) {
        const struct slice values[TIERS_ALL] = { scan.row.value[TIER_FEDERATION],
                                                 scan.row.value[TIER_HQ] };

        if (id_table_next(&making->changed, scan.row.id, NULL) == NULL)
            scan.status =
                add_changed(making, entry_of(scan.row.id, values), NULL, scan.row.seq);
    }
    return member_scan_result(&scan);
}

enum occasion {
    WITH_DRAFT,    /* HQ's own list, in the turn that chooses the shares */
    FOR_TALLY,     /* later, so the members may have changed since */
    FOR_HQS_COUNT, /* for HQ's own count of a chapter */
};

static enum status make(struct node *node, const struct day_terms *terms, uint32_t feed,
                        const struct tally_record *record, enum occasion occasion,
                        uint64_t *work)
{
    const bool by_hq = occasion == FOR_HQS_COUNT;
    const struct stand_in stand_in =
        stand_in_of(node, terms->date, feed, by_hq ? record->tally.into : "");
    CLEANUP(making_done)
    struct making making = { .node = node,
                             .terms = terms,
                             .record = record,
                             .stand_in = by_hq ? &stand_in : NULL,
                             .has_homes = record->shares.exists && feed == node->feeds->own };
    const struct tally *tally = &record->tally;
    /* The draft's list gets its homes from home_notes.c.  A restore may have lost those
     * notes. */
    const bool finds_homes = making.has_homes && occasion == FOR_TALLY;
    const struct counting counting = {
        .feed = feed, .date = tally->date, .homes_on = tally->date, .paid_up = terms->paid_up
    };
    struct counted_list opening;
    struct ledger_entry hqs;
    char name[META_NAME_SIZE];
    struct change row;
    enum status status;

    day_id_of(node->self->federation, RECORD_TALLY, tally->code, tally->code, tally->date,
              row.id);
    if (!by_hq && typed_records_get(node, feed, RECORD_TALLY, row.id, &row)) {
        if (row.tiers != TIERS_BOTH)
            return OK; /* the names are still on their way */
        if ((status = read_marks(row.value[TIER_HQ], &making)) != OK)
            return status;
    }
    making.has_opening =
        read_list(node, name_of(tally->date, tally->code, true, name), &opening) &&
        !opening.is_damaged;
    making.opening_is_exact =
        making.has_opening &&
        ledger_get(node, tally->date, tally->code, LEDGER_HQ_DRAFT, &hqs) == OK &&
        hqs.record.tally.seq == tally->seq;
    mp_writer_init_heap(&making.entries, UINT32_MAX);
    mp_writer_init_heap(&making.homes, UINT32_MAX);
    status = finds_homes ? home_rule_walk(node, &counting, add_present, &making)
                         : stand_in_walk(&stand_in, &counting, add_present, &making);
    if (status != OK || (status = add_former(node, feed, opening, &making)) != OK)
        return status;
    *work += making.entries.size / sizeof(struct counted_entry);
    if (making.has_homes && (status = put_list(node, name_of_own(tally->date, OWN_HOMES, name),
                                               &making.homes)) != OK)
        return status;
    return put_list(node, name_of(tally->date, tally->code, by_hq, name), &making.entries);
}

/* A restored HQ may have counted again before the tally that it really signed came back. */
static bool is_of_another_draft(struct node *node, const struct tally_record *record)
{
    char name[META_NAME_SIZE];
    struct slice salt;

    return strcmp(record->tally.code, "hq") == 0 &&
           store_get_meta(&node->turn->txn, name_of_own(record->tally.date, OWN_SALT, name),
                          &salt) == OK &&
           !slice_equal(salt, slice_of(record->salt, SALT_SIZE));
}

enum status counted_lists_make(struct node *node, const struct day *day, size_t index,
                               uint64_t *work)
{
    const int32_t date = day->result.terms.date;
    char name[META_NAME_SIZE];
    struct ledger_entry entry;
    enum ledger_slot slot;

    if (index == day->result.count ||
        (day->result.terms.purpose == FOR_NOTHING && !day_is_merger(day, index)) ||
        date <= node->calendar->newest - ROLL_KEPT_DAYS || node->signing->recovering ||
        ledger_get_counting(node, day, index, &entry, &slot) != OK)
        return OK;
    const char *code = day->tallies[index].code;
    const uint32_t feed = feeds_find(node, code);

    if (is_of_another_draft(node, &entry.record)) {
        const enum status status =
            turn_write(node) == NULL ? node->turn->error : counted_lists_forget_own(node, date);

        if (status != OK)
            return status;
    }
    if (!has_list(node, name_of(date, code, ledger_is_hqs(slot), name)))
        return feed == NO_PEER ? OK
                               : make(node, &day->result.terms, feed, &entry.record,
                                      ledger_is_hqs(slot) ? FOR_HQS_COUNT : FOR_TALLY, work);
    if (!day->closed || !has_list(node, name_of(date, code, !ledger_is_hqs(slot), name)))
        return OK;
    return turn_write(node) == NULL ? node->turn->error
                                    : store_delete_meta(&node->turn->txn, name);
}

enum status counted_lists_make_own(struct node *node, const struct day_terms *terms,
                                   const struct tally_record *record)
{
    char name[META_NAME_SIZE];
    uint64_t work = 0;

    if (!node->self->is_hq || terms->purpose == FOR_NOTHING)
        return OK;
    const enum status status =
        store_put_meta(&node->turn->txn, name_of_own(terms->date, OWN_SALT, name),
                       slice_of(record->salt, SALT_SIZE));

    return status == OK ? make(node, terms, node->feeds->own, record, WITH_DRAFT, &work)
                        : status;
}

enum status counted_lists_replace_own(struct node *node, int32_t date,
                                      const struct mp_writer *entries,
                                      const struct mp_writer *homes)
{
    char name[META_NAME_SIZE];
    const enum status status = put_list(node, name_of_own(date, OWN_HOMES, name), homes);

    return status == OK ? put_list(node, name_of_own(date, OWN_ENTRIES, name), entries)
                        : status;
}

enum status counted_lists_forget_own(struct node *node, int32_t date)
{
    static const enum own_part parts[] = { OWN_ENTRIES, OWN_HOMES, OWN_SALT };
    char name[META_NAME_SIZE];
    enum status status = OK;

    for (size_t i = 0; i < COUNT_OF(parts) && status == OK; i++)
        status = store_delete_meta(&node->turn->txn, name_of_own(date, parts[i], name));
    return status;
}

/* --- later changes ------------------------------------------------------------------------ */

enum status counted_lists_remove(struct node *node, const struct tally *tally,
                                 counted_pick *pick, void *context, bool *out_changed)
{
    CLEANUP(mp_writer_done) struct mp_writer entries = { 0 };
    const struct counted_list list = counted_lists_get(node, tally, LEDGER_HQ_DRAFT);
    char name[META_NAME_SIZE];

    mp_writer_init_heap(&entries, UINT32_MAX);
    for (size_t i = 0; i < list.count; i++) {
        struct counted_entry entry = list.entries[i];
        const enum status status =
            entry.flags & ENTRY_ERASED ? NOT_FOUND : pick(context, &entry);

        if (status == NOT_FOUND)
            mp_write_raw(&entries, slice_of(&entry, sizeof entry));
        else if (status != OK)
            return status;
    }
    *out_changed = !slice_equal(mp_writer_bytes(&entries),
                                slice_of(list.entries, list.count * sizeof *list.entries));
    return *out_changed
               ? put_list(node, name_of(tally->date, tally->code, true, name), &entries)
               : OK;
}

/* Check whether a dissolution has deleted the member, and no chapter has taken them in. */
static bool is_purged(struct node *node, const struct trail_stop *stop)
{
    const struct roster_node *place = roster_find(node, stop->chapter);
    const struct trail_stop at_hq = trail_at("hq", stop->member);
    struct trail_stop other;

    return place != NULL && place->entry.dissolved != 0 &&
           trail_follow(node, RECORD_ARRIVAL, &at_hq, &other) == NOT_FOUND;
}

enum entry_fate counted_lists_follow(struct node *node, const struct counted_entry *entry,
                                     uint32_t *feed, struct change *out_record)
{
    struct trail_stop stop = trail_at(node->feeds->list[*feed]->stored.origin, entry->id);
    struct trail_stop next;
    struct slice erasure;

    for (int stops = 0; stops < TRAIL_STOPS_MAX && *feed != NO_PEER; stops++) {
        if (typed_records_get(node, *feed, RECORD_MEMBER, stop.member, out_record))
            return ENTRY_IS_PRESENT;
        if ((entry->flags & ENTRY_ERASED) ||
            erased_record(node, *feed, stop.member, &erasure) == OK)
            return ENTRY_IS_ERASED;
        /* HQ's feed says what has become of a dissolved chapter's members (R25.11). */
        if (trail_follow(node, RECORD_DEPARTURE, &stop, &next) == OK)
            stop = next;
        else if (is_purged(node, &stop))
            return ENTRY_IS_ERASED;
        else if (*feed != node->feeds->own)
            stop = trail_at("hq", stop.member);
        else
            break;
        *feed = feeds_find(node, stop.chapter);
    }
    return ENTRY_IS_REMOVED;
}

static enum status blank_erased(struct node *node, uint32_t feed, const char *name)
{
    CLEANUP(mp_writer_done) struct mp_writer entries = { 0 };
    struct counted_list list;
    struct change record;
    bool changed = false;

    if (read_list(node, name, &list) && list.is_damaged)
        return turn_write(node) == NULL ? node->turn->error
                                        : checked_wipe(&node->turn->txn, name);
    mp_writer_init_heap(&entries, UINT32_MAX);
    for (size_t i = 0; i < list.count; i++) {
        struct counted_entry entry = list.entries[i];
        uint32_t later = feed;

        if (!(entry.flags & ENTRY_ERASED) &&
            counted_lists_follow(node, &entry, &later, &record) == ENTRY_IS_ERASED) {
            entry =
                (struct counted_entry){ .kind = entry.kind,
                                        .flags = ENTRY_ERASED | (entry.flags & ENTRY_VOTES) };
            changed = true;
        }
        mp_write_raw(&entries, slice_of(&entry, sizeof entry));
    }
    return changed ? put_list(node, name, &entries) : OK;
}

enum status counted_lists_forget_erased(struct node *node, uint32_t feed)
{
    const char *code = node->feeds->list[feed]->stored.origin;
    const struct calendar *calendar = calendar_of(node);
    char name[META_NAME_SIZE];
    enum status status = OK;

    for (size_t i = 0; i < calendar->count; i++)
        for (int by_hq = 0; by_hq < 2 && status == OK; by_hq++)
            status =
                blank_erased(node, feed, name_of(calendar->list[i].date, code, by_hq, name));
    return status;
}

enum status counted_lists_forget_old(struct node *node, int32_t today)
{
    char name[META_NAME_SIZE];
    char end[META_NAME_SIZE];
    struct slice value;
    enum status status = OK;

    (void)name_of(today - ROLL_KEPT_DAYS + 1, "", false, end);
    while (status == OK &&
           (status = store_next_meta(&node->turn->txn, META_COUNTED, "", name, &value)) == OK &&
           strcmp(name, end) < 0)
        status = store_delete_meta(&node->turn->txn, name);
    return status == NOT_FOUND ? OK : status;
}
