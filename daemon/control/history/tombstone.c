/* SPDX-License-Identifier: MPL-2.0 */
/* tombstone.c - Search the history for the entry that belongs to a tombstone. */
#include "daemon/control/history/tombstone.h"
#include "daemon/control/history/history_index.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/records/removal_times.h"
#include "daemon/turn/feeds.h"

/* Get the first entry with after < number <= last whose change took a new sequence number.
 * Only those are in the order of their `seq`.  An edit may repeat an old one, and a mark holds
 * an import's number instead. */
static enum status next_ordered(struct tombstone_finder *finder, uint64_t after, uint64_t last,
                                struct store_history_entry *out_stored,
                                struct history_entry *out_entry)
{
    enum status status;

    while ((status = store_next_history(
                finder->txn, history_skips_forward(finder->skips, after), out_stored)) == OK &&
           out_stored->number <= last) {
        if (history_read_head(out_stored->value, out_entry) &&
            !slice_is_text(out_entry->op, "edit") &&
            !slice_is_text(out_entry->op, HISTORY_OP_MARK))
            return OK;
        after = out_stored->number;
        /* Only the notes let the next attempt get further. */
        if (history_skips_add(finder->skips, after) &&
            ++finder->skipped == HISTORY_ENTRIES_PER_TURN)
            return AGAIN;
    }
    return status == OK ? NOT_FOUND : status;
}

/* Skip the entries before the sequence number by binary search. */
static enum status seek(struct tombstone_finder *finder, uint64_t seq)
{
    uint64_t high = 0;
    enum status status = store_last_history(finder->txn, &high);

    finder->skips = history_index_skips(finder->node, READER_TOMBSTONES);
    while (finder->after < high && (status == OK || status == NOT_FOUND)) {
        const uint64_t middle = finder->after + (high - finder->after) / 2;
        struct store_history_entry stored;
        struct history_entry entry;

        status = next_ordered(finder, middle, high, &stored, &entry);
        if (status == OK && entry.seq < seq)
            finder->after = stored.number;
        else
            high = middle;
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status find_in_history(struct tombstone_finder *finder,
                                   const struct change *tombstone,
                                   struct tombstone_facts *out_facts)
{
    struct store_history_entry stored;
    struct history_entry entry;
    enum erased_how erased = ERASED_NOT;
    enum status status = finder->skips != NULL ? OK : seek(finder, tombstone->seq);

    while (status == OK) {
        status = next_ordered(finder, finder->after, UINT64_MAX, &stored, &entry);
        if (status != OK || entry.seq >= tombstone->seq) {
            /* Do not read the same edits again for the next tombstone. */
            finder->after = status == OK ? stored.number - 1 : UINT64_MAX;
            break;
        }
        finder->after = stored.number;
    }
    if (status != OK)
        return status;
    if (entry.seq != tombstone->seq || memcmp(entry.id, tombstone->id, ID_SIZE) != 0 ||
        !history_read(stored.value, &entry))
        return NOT_FOUND;
    out_facts->time_s = stored.time_s;
    out_facts->who = entry.who;
    /* An erased member's entries stay for a few turns. */
    status = erased_find(finder->node, ERASED_ID, slice_of(entry.id, ID_SIZE), &erased);
    if (status == OK && erased == ERASED_NOT)
        out_facts->name = history_text(entry.before, "name");
    return status;
}

enum status tombstone_find(struct tombstone_finder *finder, const struct node_feed *feed,
                           const struct change *tombstone, struct tombstone_facts *out_facts)
{
    enum status status = NOT_FOUND;

    *out_facts = (struct tombstone_facts){ .time_s = 0 };
    if (feed->replica.own && tombstone->type == RECORD_MEMBER)
        status = find_in_history(finder, tombstone, out_facts);
    if (status == NOT_FOUND) {
        status = removal_times_find(finder->txn, feed->replica.feed.origin, tombstone->seq,
                                    &out_facts->time_s);
        out_facts->received = status == OK && !feed->replica.own;
    }
    return status == NOT_FOUND ? OK : status;
}
