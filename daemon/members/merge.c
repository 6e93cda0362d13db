/* SPDX-License-Identifier: MPL-2.0 */
/* merge.c - Write the changes of a merge, and of its undo.
 *
 * Part of a turn cannot be taken back, so a merge is validated before anything is written. */
#include "daemon/members/merge.h"
#include "daemon/gate/base_notes.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/merges.h"
#include "daemon/gate/waiting_cells.h"
#include "daemon/members/merge_facts.h"
#include "daemon/members/merge_fields.h"
#include "daemon/members/undo.h"
#include "daemon/own/batch.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/removals.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/link_rule.h"
#include "proto/members/person.h"

#include <string.h>

#define FIELDS_SIZE_MAX (2 * TIERS_ALL * RECORD_SIZE_MAX)
#define BY_ARRIVAL "merge on arrival" /* the author in the history */

void merge_done(struct merge *merge)
{
    mp_writer_done(&merge->keep);
    mp_writer_done(&merge->other);
    mp_writer_done(&merge->merged);
    mp_writer_done(&merge->edit);
}

static enum status refuse(struct write_result *result, struct refusal refusal,
                          enum status status, const char *error)
{
    *result = (struct write_result){ .status = status, .error = error, .refusal = refusal };
    return OK;
}

/* A merge and its undo write only values that the chapter has admitted before. */
static struct write_op op_on(const uint8_t id[ID_SIZE], const struct mp_writer *fields)
{
    struct write_op op = write_op_put(FROM_MERGE, id, mp_writer_bytes(fields));

    op.again = true;
    return op;
}

/* Copy the fields of a present member. */
static enum status load(struct node *node, const uint8_t id[ID_SIZE], struct mp_writer *fields,
                        struct write_result *result)
{
    enum status status;

    memset(result, 0, sizeof *result);
    if ((status = batch_open(node)) != OK || (status = write_load(node, id)) != OK)
        return turn_check(node, status);
    const struct write_scratch *scratch = &node->batch->scratch;

    if (!scratch->exists || scratch->removed || scratch->type != RECORD_MEMBER)
        return write_belongs_elsewhere(node, id)
                   ? refuse(result, REFUSAL("other-chapter"), REFUSED,
                            "one of the records belongs to another chapter. Ask that chapter "
                            "to transfer the member, and answer the transfer with merge.")
                   : refuse(result, REFUSAL("no-member"), NOT_FOUND,
                            "a record to merge is not among this chapter's members. It may "
                            "have been removed, transferred or merged already.");
    mp_writer_init_heap(fields, FIELDS_SIZE_MAX);
    return turn_check(node, history_fields(scratch->old, fields));
}

/* A merge combines the chapter's layers of linked members. */
static struct slice own_fields(const struct mp_writer *fields, struct chapter_view *room)
{
    return history_chapter_view((struct slice[TIERS_ALL]){ mp_writer_bytes(fields) }, room)[0];
}

/* --- planning ----------------------------------------------------------------------------- */

static bool shows_end(const struct mp_writer *fields)
{
    return mp_map_text(mp_writer_bytes(fields), "expires").size != 0;
}

/* Where HQ's end date applies, the chapters' own dates end no membership. */
static enum merge_occasion occasion_of(const struct merge *merge)
{
    return merge->in_merger && !(shows_end(&merge->keep) && shows_end(&merge->other))
               ? MERGE_IN_MERGER
               : MERGE_OF_RECORDS;
}

/* `other` is NULL for a member who has yet to arrive. */
static enum status plan(struct node *node, struct merge *merge, const uint8_t keep[ID_SIZE],
                        const uint8_t *other, struct write_result *result)
{
    struct chapter_view rooms[2];
    struct slice merged[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    enum status status = load(node, keep, &merge->keep, result);

    if (status != OK || result->status != OK)
        return status;
    *result =
        merge_fields_objection(mp_writer_bytes(&merge->keep), mp_writer_bytes(&merge->other));
    if (result->status != OK)
        return OK;
    if ((status = merges_check(node, keep, other)) == TOO_LARGE)
        return refuse(result, REFUSAL("too-many-merges", .limit = MERGES_MAX), REFUSED,
                      "at most 64 records can be merged into one member, counting earlier and "
                      "undone merges. Edit the member by hand, and remove the other record.");
    if (status != OK)
        return turn_check(node, status);
    mp_writer_init_heap(&merge->edit, FIELDS_SIZE_MAX);
    mp_writer_init_heap(&merge->merged, FIELDS_SIZE_MAX);
    const unsigned warnings =
        merge_fields(node, own_fields(&merge->keep, &rooms[0]),
                     own_fields(&merge->other, &rooms[1]), occasion_of(merge), &merge->edit);
    struct write_op op = op_on(keep, &merge->edit);

    op.trial = true;
    if ((status = merge->edit.status) != OK ||
        (status = gate_apply(node, &op, "", result)) != OK || result->status != OK)
        return turn_check(node, status);
    result->warnings |= warnings;
    merged[0] = op.fields;
    for (int tier = 0; tier < TIERS_ALL && link_state_of(op.fields).known; tier++)
        merged[tier] = fields_value(&node->batch->scratch, (enum tier)tier);
    return turn_check(node, history_fields(merged, &merge->merged));
}

enum status merge_plan(struct node *node, struct merge *merge, const uint8_t keep[ID_SIZE],
                       const uint8_t other[ID_SIZE], struct write_result *out_result)
{
    if (memcmp(keep, other, ID_SIZE) == 0)
        return refuse(out_result, REFUSAL("invalid"), USAGE,
                      "a record cannot be merged with itself");
    const enum status status = load(node, other, &merge->other, out_result);

    return status == OK && out_result->status == OK ? plan(node, merge, keep, other, out_result)
                                                    : status;
}

enum status merge_plan_arrival(struct node *node, struct merge *merge,
                               const uint8_t keep[ID_SIZE], struct slice fields,
                               struct write_result *out_result)
{
    mp_writer_init_heap(&merge->other, FIELDS_SIZE_MAX);
    mp_write_raw(&merge->other, fields);
    return merge->other.status == OK ? plan(node, merge, keep, NULL, out_result)
                                     : turn_check(node, merge->other.status);
}

/* --- merging ------------------------------------------------------------------------------ */

/* Nobody leaves or returns, so the guard against mass removals ignores the change. */
static enum status apply(struct node *node, struct import *bulk, struct write_op op,
                         const char *who, struct write_result *result)
{
    removals_pause(node, true);
    const enum status status = imports_apply(node, bulk, &op, who, result);

    removals_pause(node, false);
    return status;
}

/* A list that had the other record must not undo the values that are kept. */
static enum status take_note(struct node *node, const struct merge *merge,
                             const uint8_t keep[ID_SIZE], const uint8_t other[ID_SIZE])
{
    struct chapter_view rooms[2];

    return base_notes_merge(&node->turn->txn, keep, own_fields(&merge->merged, &rooms[0]),
                            other, own_fields(&merge->other, &rooms[1]));
}

enum status merge_members(struct node *node, struct merge *merge, const uint8_t keep[ID_SIZE],
                          const uint8_t other[ID_SIZE], const char *who,
                          struct write_result *out_result)
{
    CLEANUP(mp_writer_done) struct mp_writer facts = { 0 };
    enum status status = merge_plan(node, merge, keep, other, out_result);

    if (status != OK || out_result->status != OK)
        return status;
    if (merge->has_facts &&
        (status = merge_facts_write(node, keep, other, mp_writer_bytes(&merge->merged),
                                    &facts)) != OK)
        return turn_check(node, status);
    if ((status = merges_link(node, keep, other, mp_writer_bytes(&facts))) == TOO_LARGE)
        return refuse(out_result, REFUSAL("chapter-full"), TOO_LARGE,
                      "this chapter has reached the size limit that HQ set, so it cannot "
                      "record the merge; ask HQ to raise the limit");
    /* The removal comes first, because it frees the external id. */
    const struct write_op ops[] = { write_op_remove(FROM_MERGE, other),
                                    op_on(keep, &merge->edit) };

    if (status == OK)
        status = take_note(node, merge, keep, other);
    if (status == OK)
        status = waiting_move(&node->turn->txn, keep, other);
    if (status == OK)
        status = imports_begin_bulk(node, who, BULK_MERGE, SLICE_NONE, &merge->bulk);
    for (size_t i = 0; i < COUNT_OF(ops) && status == OK; i++) {
        struct write_result written;

        if ((status = apply(node, &merge->bulk, ops[i], who, &written)) == OK)
            status = written.status; /* drop the turn rather than keep half a merge */
    }
    if (status == OK)
        status = waiting_withdraw(node, keep);
    return status == OK ? imports_put(node, &merge->bulk) : turn_check(node, status);
}

bool merge_came_in_merger(struct node *node, const uint8_t member[ID_SIZE], uint64_t seq)
{
    const struct trail_stop here = trail_here(node, member);
    struct trail_stop former;
    uint64_t arrived = 0;

    return trail_arrival_seq(node, &here, &arrived) == OK && arrived > seq &&
           trail_follow(node, RECORD_ARRIVAL, &here, &former) == OK &&
           trail_find_dissolved(node, &here, &former);
}

enum status merge_arrival(struct node *node, const uint8_t keep[ID_SIZE],
                          const uint8_t arrived[ID_SIZE])
{
    CLEANUP(merge_done)
    struct merge merge = { .in_merger = merge_came_in_merger(node, arrived, 0) };
    struct write_result result;
    uint8_t kept[ID_SIZE];
    enum status status;

    memcpy(kept, keep, ID_SIZE);
    if ((status = merges_resolve(node, kept)) != OK ||
        (status = merge_members(node, &merge, kept, arrived, BY_ARRIVAL, &result)) != OK)
        return turn_check(node, status);
    if (result.status != OK)
        log_event(LOG_WARNING,
                  "event=arrival_not_merged reason=\"%s\" remedy=\"If the person has two "
                  "records now, run chapterctl members merge.\"",
                  result.error);
    return OK;
}

/* Another chapter can name any id in its records, so the names must not contradict them. */
static bool may_be_one_person(struct node *node, const uint8_t one[ID_SIZE],
                              const uint8_t other[ID_SIZE])
{
    struct slice values[2][TIERS_ALL];

    return memcmp(one, other, ID_SIZE) != 0 && typed_records_get_member(node, one, values[0]) &&
           typed_records_get_member(node, other, values[1]) &&
           (history_is_nameless(values[0]) || history_is_nameless(values[1]) ||
            person_same_name(history_text(values[0], "name"), history_text(values[1], "name")));
}

enum status merge_second_arrival(struct node *node, const uint8_t arrived[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, arrived);
    struct trail_stop former = here;

    for (int stops = 0; stops < TRAIL_STOPS_MAX && trail_go_back(node, &former); stops++) {
        const struct trail_stop ways[] = { trail_here(node, former.member),
                                           trail_after_transfer(&former, here.chapter),
                                           trail_after_offer(&former, here.chapter) };

        for (size_t i = 0; i < COUNT_OF(ways); i++)
            if (may_be_one_person(node, ways[i].member, arrived))
                return merge_arrival(node, ways[i].member, arrived);
    }
    return OK;
}

bool merge_is_erased(struct node *node, const uint8_t keep[ID_SIZE])
{
    enum erased_how erased = ERASED_NOT;

    return turn_check(node, erased_find(node, ERASED_ID, slice_of(keep, ID_SIZE), &erased)) ==
               OK &&
           erased == ERASED_HERE && !erased_is_by_rule(node, keep);
}

enum status merge_row(struct node *node, struct import *import, const struct write_op *op,
                      const char *who, struct write_result *out_result)
{
    CLEANUP(merge_done) struct merge merge = { 0 };
    struct write_op put = *op;
    struct chapter_view room;
    enum status status;

    if ((status = merges_resolve(node, put.id)) != OK ||
        (status = load(node, put.id, &merge.keep, out_result)) != OK ||
        out_result->status != OK)
        return status;
    mp_writer_init_heap(&merge.merged, FIELDS_SIZE_MAX);
    const unsigned warnings = merge_fields(node, op->fields, own_fields(&merge.keep, &room),
                                           MERGE_OF_ROW, &merge.merged);

    put.fields = mp_writer_bytes(&merge.merged);
    if ((status = merge.merged.status) == OK)
        status = imports_apply(node, import, &put, who, out_result);
    out_result->warnings |= warnings;
    return status;
}

/* --- undoing ------------------------------------------------------------------------------ */

enum status merge_removal(struct store_txn *txn, const struct import *bulk,
                          struct history_entry *out_entry)
{
    struct store_history_entry stored;
    const enum status status = store_next_history(txn, bulk->first - 2, &stored);

    if (status != OK || stored.number != bulk->first - 1)
        return status == OK ? NOT_FOUND : status;
    return history_read(stored.value, out_entry) ? OK : STORE_DAMAGED;
}

static enum status refuse_expired(struct write_result *result)
{
    return refuse(result, REFUSAL("bulk-expired"), NOT_FOUND,
                  "the merged record has been erased or is back already");
}

enum status merge_bring_back(struct node *node, const uint8_t other[ID_SIZE],
                             const struct mp_writer *fields, struct import *by, const char *who,
                             struct write_result *out_result)
{
    CLEANUP(mp_writer_done) struct mp_writer kept = { 0 };
    uint8_t keep[ID_SIZE];
    uint8_t latest[ID_SIZE];
    enum status status = merges_kept(node, other, keep);

    if (status == NOT_FOUND)
        return refuse_expired(out_result);
    if (status != OK || (status = load(node, keep, &kept, out_result)) != OK)
        return turn_check(node, status);
    /* A later merge may rely on the values that this one brought. */
    if (out_result->status != OK ||
        (merges_latest(node, keep, latest) == OK && memcmp(latest, other, ID_SIZE) != 0))
        return refuse(out_result, REFUSAL("merge-not-last"), REFUSED,
                      "the member has since been removed, transferred or merged again. Undo "
                      "that first.");
    struct write_op op = op_on(other, fields);

    op.source = FROM_UNDO;
    op.separates = true;
    op.follows_hq = strcmp(who, HISTORY_BY_HQ) == 0;
    op.free_number = mp_map_get(mp_writer_bytes(&kept), "external_id");
    if ((status = merges_unlink(node, other)) == OK &&
        (status = apply(node, by, op, who, out_result)) == OK && out_result->status != OK)
        status = merges_link(node, keep, other, SLICE_NONE);
    return turn_check(node, status);
}

enum status merge_separate(struct node *node, const struct import *bulk, struct import *by,
                           const char *who, struct write_result *out_result)
{
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };
    struct history_entry removal;
    enum status status;

    mp_writer_init_heap(&fields, FIELDS_SIZE_MAX);
    if ((status = merge_removal(&node->turn->txn, bulk, &removal)) == NOT_FOUND)
        return refuse_expired(out_result);
    if (status != OK || (status = history_fields(removal.before, &fields)) != OK)
        return turn_check(node, status);
    return merge_bring_back(node, removal.id, &fields, by, who, out_result);
}

enum status merge_find(struct node *node, const uint8_t other[ID_SIZE], uint64_t after_bulk,
                       struct import *out)
{
    struct history_entry removal;
    enum status status;

    out->number = UINT64_MAX;
    while ((status = imports_bulk_before(node, out->number, out)) == OK &&
           out->number > after_bulk)
        if (out->action == BULK_MERGE && out->undone_from == 0 &&
            merge_removal(&node->turn->txn, out, &removal) == OK &&
            memcmp(removal.id, other, ID_SIZE) == 0)
            return OK;
    return status == OK ? NOT_FOUND : status;
}

static enum status finish_undo(struct node *node, struct undo *undo)
{
    enum status status;

    undo->before = undo->undone.last + 1;
    do
        status = undo_next(node, undo);
    while (status == OK || status == AGAIN);
    undo->undone.undone_by = undo->by.number;
    undo->undone.undone_from = BULK_UNDONE;
    if (status == NOT_FOUND && (status = imports_put(node, &undo->by)) == OK)
        status = imports_put(node, &undo->undone);
    return status;
}

enum status merge_undo_last(struct node *node, const uint8_t keep[ID_SIZE], uint64_t after_bulk,
                            const char *who)
{
    CLEANUP(undo_done) struct undo undo = { .who = who };
    struct write_result result = { .status = OK };
    uint8_t other[ID_SIZE];
    enum status status;

    if ((status = merges_latest(node, keep, other)) != OK ||
        (status = merge_find(node, other, after_bulk, &undo.undone)) != OK)
        return status;
    if (strcmp(undo.undone.who, who) != 0)
        return NOT_FOUND;
    if ((status = imports_begin_bulk(node, who, BULK_UNDO, SLICE_NONE, &undo.by)) != OK ||
        (status = merge_separate(node, &undo.undone, &undo.by, who, &result)) != OK)
        return status;
    if (result.status != OK)
        return NOT_FOUND;
    return finish_undo(node, &undo);
}

enum status merge_undo_private(struct node *node, const struct import *bulk)
{
    CLEANUP(undo_done)
    struct undo undo = { .undone = *bulk, .who = bulk->who, .only_private = true };
    const enum status status =
        imports_begin_bulk(node, undo.who, BULK_UNDO, SLICE_NONE, &undo.by);

    return status == OK ? finish_undo(node, &undo) : status;
}
