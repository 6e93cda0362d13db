/* SPDX-License-Identifier: MPL-2.0 */
/* doubts.c - Compare HQ's counted lists, and choose the reason and the row of each doubt. */
#include "daemon/control/days/doubts.h"
#include "daemon/control/members/dupes.h"
#include "daemon/own/id_table.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#include <sodium.h>

struct search {
    struct node *node;
    const struct day *day;
    size_t hq; /* its index among the participants */
    struct participant {
        struct counted_list list;
        bool needs_dates;
    } participants[ORIGINS_MAX];
    struct id_table records; /* the hash of a name and address -> each list that has it */
    struct id_table first;   /* the same -> the list whose record is not in doubt */
};

static void search_done(struct search *search)
{
    id_table_done(&search->records);
    id_table_done(&search->first);
}

const char *doubt_name(enum doubt doubt)
{
    static const char *const names[DOUBT_COUNT] = { [DOUBT_TWICE] = "twice",
                                                    [DOUBT_SIMILAR] = "similar",
                                                    [DOUBT_HOMELESS] = "no_home",
                                                    [DOUBT_PAST_GRACE] = "past_grace",
                                                    [DOUBT_UNDATED] = "undated" };

    return names[doubt];
}

/* A date for paid-up members gives an expired one neither dues nor a vote. */
static bool takes_part(const struct search *search, const struct counted_entry *entry)
{
    return !search->day->result.terms.paid_up || !(entry->flags & ENTRY_EXPIRED);
}

static bool can_repeat(const struct search *search, const struct counted_entry *entry)
{
    return takes_part(search, entry) && !sodium_is_zero(entry->person, ID_SIZE);
}

static enum status read_list(struct search *search, size_t index)
{
    struct participant *participant = &search->participants[index];
    struct ledger_entry tally;
    enum ledger_slot slot;
    enum status status = OK;

    if (ledger_get_counting(search->node, search->day, index, &tally, &slot) != OK)
        return OK;
    const struct counted_list list = counted_lists_get(search->node, &tally.record.tally, slot);
    /* HQ's own count of a chapter cannot tell whether the end dates are private. */
    const bool hides_dates = ledger_is_hqs(slot) || tally.record.private_dates ||
                             counted_lists_lacks_dates(list, &tally.record);

    participant->list = list;
    participant->needs_dates =
        search->day->result.terms.paid_up && (index == search->hq || !hides_dates);
    for (size_t at = 0; at < list.count && status == OK; at++)
        if (can_repeat(search, &list.entries[at]))
            status = id_table_add(&search->records, list.entries[at].person,
                                  (const uint8_t *)search->day->tallies[index].code);
    return status;
}

static bool has_several(const struct search *search, const struct counted_entry *entry)
{
    const struct id_entry *one = id_table_next(&search->records, entry->person, NULL);

    return one != NULL && id_table_next(&search->records, entry->person, one) != NULL;
}

static enum status note_first(struct search *search, const struct counted_entry *entry,
                              const char *code)
{
    return id_table_next(&search->first, entry->person, NULL) != NULL
               ? OK
               : id_table_add(&search->first, entry->person, (const uint8_t *)code);
}

/* The records that HQ has accepted come first, so that any other is the repeated one. */
static enum status note_accepted(struct search *search, size_t index)
{
    const struct counted_list list = search->participants[index].list;
    const char *code = search->day->tallies[index].code;
    enum status status = OK;

    for (size_t at = 0; at < list.count && status == OK; at++) {
        const struct counted_entry *entry = &list.entries[at];

        if (can_repeat(search, entry) && has_several(search, entry) &&
            dupes_is_kept(search->node, code, entry->id))
            status = note_first(search, entry, code);
    }
    return status;
}

static bool is_repeated(const struct search *search, struct doubted *doubted)
{
    const struct counted_entry *entry = doubted->entry;
    const struct id_entry *first = id_table_next(&search->first, entry->person, NULL);

    if (first == NULL || !can_repeat(search, entry))
        return false;
    const char *also_in = (const char *)first->id;
    const bool is_in_two_chapters =
        strcmp(also_in, doubted->counted_in) != 0 && strcmp(also_in, "hq") != 0;

    /* A firm or an affiliate may well belong to several chapters. */
    if (entry->kind != KIND_INDIVIDUAL && is_in_two_chapters)
        return false;
    if (dupes_is_kept(search->node, doubted->counted_in, entry->id))
        return false;
    doubted->doubt = DOUBT_TWICE;
    doubted->also_in = also_in;
    return true;
}

/* Take the doubt that HQ noted about one of its members when it chose the homes. */
static bool is_doubted_at_home(const struct search *search, const struct counted_home *home,
                               struct doubted *doubted)
{
    const struct counted_entry *entry = doubted->entry;
    const enum doubt doubt = home->doubt < DOUBT_COUNT ? (enum doubt)home->doubt : DOUBT_NONE;

    if (doubt == DOUBT_NONE || !takes_part(search, entry))
        return false;
    /* The repeated record of the same name and address stands for this doubt. */
    if (has_several(search, entry))
        return false;
    const size_t row = ledger_index_of(search->day, home->doubted_in);

    if (row < search->day->result.count)
        doubted->row = row;
    doubted->doubt = doubt;
    doubted->also_in = doubt == DOUBT_TWICE ? "hq" : NULL;
    doubted->affects_dues = true;
    return true;
}

static struct doubted judge(const struct search *search, size_t index, size_t at)
{
    const struct participant *participant = &search->participants[index];
    const struct counted_entry *entry = &participant->list.entries[at];
    struct doubted doubted = { .doubt = DOUBT_NONE,
                               .row = index,
                               .counted_in = search->day->tallies[index].code,
                               .entry = entry,
                               .affects_dues =
                                   index != search->hq || !(entry->flags & ENTRY_UNBILLED) };

    if (entry->flags & ENTRY_ERASED)
        return doubted;
    if (entry->flags & ENTRY_PAST_GRACE) {
        doubted.doubt = DOUBT_PAST_GRACE;
        return doubted;
    }
    if (is_repeated(search, &doubted))
        return doubted;
    if (participant->list.homes != NULL &&
        is_doubted_at_home(search, &participant->list.homes[at], &doubted))
        return doubted;
    if (participant->needs_dates && (entry->flags & ENTRY_UNDATED))
        doubted.doubt = DOUBT_UNDATED;
    return doubted;
}

static enum status walk_list(struct search *search, size_t index, doubts_visit *visit,
                             void *context)
{
    const struct counted_list list = search->participants[index].list;
    enum status status = OK;

    for (size_t at = 0; at < list.count && status == OK; at++) {
        const struct doubted doubted = judge(search, index, at);

        if (doubted.doubt != DOUBT_NONE)
            status = visit(context, &doubted);
        if (status == OK && doubted.doubt != DOUBT_PAST_GRACE &&
            can_repeat(search, doubted.entry) && has_several(search, doubted.entry))
            status = note_first(search, doubted.entry, doubted.counted_in);
    }
    return status;
}

enum status doubts_walk(struct node *node, const struct day *day, doubts_visit *visit,
                        void *context)
{
    CLEANUP(search_done)
    struct search search = { .node = node, .day = day, .hq = ledger_index_of(day, "hq") };
    enum status status = OK;

    if (!node->self->is_hq || search.hq == day->result.count)
        return OK;
    for (size_t i = 0; i < day->result.count && status == OK; i++)
        status = read_list(&search, i);
    for (size_t i = 0; i < day->result.count && status == OK; i++)
        status = note_accepted(&search, i);
    /* HQ comes first, so that a chapter's record is the repeated one. */
    if (status == OK)
        status = walk_list(&search, search.hq, visit, context);
    for (size_t i = 0; i < day->result.count && status == OK; i++)
        if (i != search.hq)
            status = walk_list(&search, i, visit, context);
    return status;
}
