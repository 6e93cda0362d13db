/* SPDX-License-Identifier: MPL-2.0 */
/* returns.c - Look up a change's id and details among those of people who have gone. */
#include "daemon/own/returns.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/trail.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/gone.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/transfer.h"

#include <stdio.h>
#include <string.h>

#define ADD_BY_HAND                                                                            \
    "If they have rejoined or this is someone else, use chapterctl members add --again"

void returns_cache_done(struct returns_cache *cache)
{
    adoption_done(&cache->adoption);
    id_table_done(&cache->released);
}

static enum status refuse(struct write_result *result, struct refusal refusal,
                          const char *error)
{
    (void)fields_refuse(result, refusal, REFUSED, SLICE_NONE, error);
    return OK;
}

/* --- where a former member is ------------------------------------------------------------- */

struct search {
    struct node *node;
    const struct write_op *op;
    struct write_result *result;
};

/* The departure is written only once the member has arrived. */
static enum status load_released(struct node *node, struct returns_cache *cache)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_TRANSFER);
    struct transfer transfer;
    struct change record;
    enum status status = OK;

    _Static_assert(CODE_SIZE == ID_SIZE, "load_released");
    if (cache->knows_feed)
        return OK;
    cache->knows_feed = true;
    cache->any_departures = !typed_records_none(node, node->feeds->own, RECORD_DEPARTURE);
    while (status == OK && typed_records_next(&records, &record)) {
        uint8_t departure[ID_SIZE];

        if (!transfer_read(&record, node->self->code, &transfer) ||
            transfer.state != TRANSFER_RELEASED || transfer.dissolved[0] != '\0')
            continue;
        erased_record_id(RECORD_DEPARTURE, transfer.member, departure);
        status = id_table_add(&cache->released, departure, (const uint8_t *)transfer.to);
    }
    return status;
}

static enum status find_destination(const struct search *search,
                                    const uint8_t departure[ID_SIZE], char out[CODE_SIZE])
{
    struct node *node = search->node;
    const struct id_entry *entry;
    struct change record;
    struct slice code;
    enum status status =
        typed_records_read(node, node->feeds->own, RECORD_DEPARTURE, departure, &record);

    if (status == OK && mp_map_get_text(record.value[TIER_FEDERATION], "chapter", &code) &&
        slice_copy_text(code, out, CODE_SIZE))
        return OK;
    if ((status != OK && status != NOT_FOUND) ||
        (status = load_released(node, search->op->cache)) != OK)
        return status;
    if ((entry = id_table_next(&search->op->cache->released, departure, NULL)) == NULL)
        return NOT_FOUND;
    memcpy(out, entry->id, CODE_SIZE);
    return OK;
}

/* Refuse the change if the former member is counted under another id, or return NOT_FOUND. */
static enum status refuse_moved(const struct search *search, const struct gone_note *note,
                                bool by_id)
{
    struct own_batch *batch = search->node->batch;
    const bool exact = search->op->exact;
    char *chapter = batch->refusal_chapter;
    const enum status status = find_destination(search, note->departure, chapter);

    if (status == NOT_FOUND && note->released)
        chapter[0] = '\0';
    else if (status != OK)
        return status;
    /* The record that was kept in a merge resembles the other, but may be restored. */
    if (strcmp(chapter, search->node->self->code) == 0)
        return exact && !by_id
                   ? NOT_FOUND
                   : refuse(search->result, REFUSAL("merged"),
                            exact
                                ? "that record was merged into another one; to separate them, "
                                  "use chapterctl members merge --undo"
                                : "this record was merged into another one and is not added "
                                  "again. List the person only as in the record that was kept");
    (void)snprintf(batch->refusal, sizeof batch->refusal,
                   "this member was transferred to %s%s and is not added again. %s",
                   chapter[0] != '\0' ? "chapter " : "another chapter", chapter,
                   exact || by_id
                       ? "If they have come back, ask that chapter to transfer them to you"
                       : "Delete the row. " ADD_BY_HAND);
    return refuse(search->result,
                  exact || chapter[0] == '\0' ? REFUSAL("moved-away")
                                              : REFUSAL("transferred", .chapter = chapter),
                  batch->refusal);
}

/* --- by id -------------------------------------------------------------------------------- */

static enum status check_departure(const struct search *search)
{
    const struct returns_cache *cache = search->op->cache;
    struct gone_note note = { .released = false };
    enum status status = load_released(search->node, search->op->cache);

    if (status != OK || (!cache->any_departures && cache->released.count == 0))
        return status;
    erased_record_id(RECORD_DEPARTURE, search->op->id, note.departure);
    status = refuse_moved(search, &note, true);
    return status == NOT_FOUND ? OK : status;
}

/* A member whom this chapter has removed may since have been taken in by another chapter. */
static enum status check_other_feeds(struct node *node, const struct write_op *op,
                                     struct write_result *result)
{
    struct own_batch *batch = node->batch;
    struct adoption_verdict verdict = { .from = "" };
    const enum status status = op->remove ? OK
                                          : adoption_check(node, &op->cache->adoption, op->id,
                                                           op->listed || op->exact, &verdict);

    if (status != OK)
        return status;
    if (verdict.refusal[0] != '\0') {
        (void)snprintf(batch->refusal, sizeof batch->refusal, "%s", verdict.refusal);
        return refuse(result, REFUSAL("other-chapter"), batch->refusal);
    }
    memcpy(result->adopted_from, verdict.from, CODE_SIZE);
    if (verdict.from[0] != '\0' || batch->scratch.exists
            ? write_held_by_current(node, op->id)
            : write_belongs_elsewhere(node, op->id))
        return refuse(result, REFUSAL("other-chapter"),
                      "that member belongs to another chapter");
    return OK;
}

enum status returns_check_id(struct node *node, const struct write_op *op,
                             struct write_result *result)
{
    const struct search search = { node, op, result };
    const bool present = fields_is_present(&node->batch->scratch);
    enum erased_how erased = ERASED_NOT;
    enum status status;

    /* A recovery must be able to sign every row that the feed already has. */
    if (!op->has_id || op->erases || (op->recovered != NULL && (present || op->remove)))
        return OK;
    if ((status = erased_find(node, ERASED_ID, slice_of(op->id, ID_SIZE), &erased)) != OK)
        return status;
    /* R13.20: a row that a peer returns refutes a presumed erasure. */
    if ((op->recovered != NULL ? erased == ERASED_HERE : erased != ERASED_NOT) &&
        !BUG(ERASED_TAKEN_BACK)) {
        (void)fields_refuse(result, REFUSAL("erased"), op->remove ? NOT_FOUND : REFUSED,
                            SLICE_NONE,
                            "that id belonged to an erased member and cannot be reused; a "
                            "person who rejoins gets a new id");
        return OK;
    }
    /* The transfer protocol itself ensures that the person ends in one chapter. */
    if (present || op->transfers || op->recovered != NULL)
        return OK;
    if (!op->remove && !op->again &&
        ((status = check_departure(&search)) != OK || result->status != OK))
        return status;
    return check_other_feeds(node, op, result);
}

/* --- by details --------------------------------------------------------------------------- */

static const struct {
    const char *field;
    enum erased_kind kind;
} traits[] = { { "email", ERASED_EMAIL },
               { "external_id", ERASED_EXTERNAL_ID },
               { "name", ERASED_NAME } };

const char *returns_field(size_t index)
{
    return index < sizeof traits / sizeof traits[0] ? traits[index].field : NULL;
}

/* Find a field whose value matches an erased person.  The name is compared only for a new
 * member without an e-mail address or external id, where nothing else tells people apart. */
static enum status find_erased(struct node *node, const struct write_op *op,
                               const char **out_field, enum erased_how *out_erased)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const bool is_new = op->screen || !fields_is_present(scratch);
    bool told_apart = false;
    enum status status = OK;

    *out_erased = ERASED_NOT;
    if (!node->erased->any)
        return OK;
    for (size_t i = 0; i < sizeof traits / sizeof traits[0] && status == OK; i++) {
        struct slice text;

        if ((traits[i].kind == ERASED_NAME && (told_apart || !is_new)) ||
            !(op->screen ? mp_map_get_text(op->fields, traits[i].field, &text)
                         : fields_new_text(scratch, traits[i].field, &text)) ||
            text.size == 0)
            continue;
        told_apart = true;
        status = erased_find(node, traits[i].kind, text, out_erased);
        if (status == OK && *out_erased == ERASED_NOT && traits[i].kind == ERASED_NAME)
            status = erased_find_respelled(node, text, out_erased);
        if (status != OK || *out_erased != ERASED_NOT) {
            *out_field = traits[i].field;
            return status;
        }
    }
    return status;
}

static enum status collect_removal(void *context, uint64_t number, uint64_t time_s,
                                   struct slice value)
{
    uint8_t place[ID_SIZE] = { 0 };
    struct history_entry entry;

    (void)time_s;
    if (!history_read_head(value, &entry) ||
        !(history_is_removal(&entry) || slice_is_text(entry.who, HISTORY_BY_TRANSFER)) ||
        id_table_next(context, entry.id, NULL) != NULL)
        return OK;
    memcpy(place, &number, sizeof number);
    return id_table_add(context, entry.id, place);
}

static bool has_departed(struct node *node, const uint8_t id[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, id);
    struct trail_stop later;

    return trail_follow(node, RECORD_DEPARTURE, &here, &later) == OK;
}

/* Write missing notes from the history, once in each epoch.  Versions before 0.3 wrote none,
 * and a restored copy may know a person who has moved only as removed. */
static enum status note_history(struct node *node)
{
    CLEANUP(id_table_done) struct id_table newest = { 0 };
    struct store_txn *txn = &node->turn->txn;
    const uint64_t epoch = feeds_own_mark(node)->epoch;
    uint64_t done = 0;
    enum status status = store_get_meta_uint(txn, META_GONE_READ, &done);

    if (status != OK || done == epoch)
        return status;
    status = store_scan_history(txn, UINT64_MAX, collect_removal, &newest);
    for (uint32_t i = 0; i < newest.count && status == OK; i++) {
        struct store_history_entry stored;
        struct history_entry entry;
        uint64_t number;

        memcpy(&number, newest.entries[i].id, sizeof number);
        status = store_next_history(txn, number - 1, &stored);
        if (status != OK || !history_read(stored.value, &entry) || !history_is_removal(&entry))
            continue;
        const bool released = slice_is_text(entry.who, HISTORY_BY_TRANSFER);
        if (released || has_departed(node, entry.id))
            status = gone_note(node, entry.id, entry.before, released);
    }
    return status == OK ? store_put_meta_uint(txn, META_GONE_READ, epoch) : status;
}

static enum status judge_note(void *context, const struct gone_note *note)
{
    const struct search *search = context;
    struct node *node = search->node;
    uint8_t id[ID_SIZE];
    struct change record;
    enum status status;

    /* A namesake must not block a restore, which has no --again. */
    if (search->op->exact) {
        erased_record_id(RECORD_DEPARTURE, search->op->id, id);
        return note->match == FINGERPRINT_SAME || memcmp(id, note->departure, ID_SIZE) == 0
                   ? refuse_moved(search, note, false)
                   : NOT_FOUND;
    }
    memcpy(id, note->departure, ID_SIZE);
    typed_records_mark_id(RECORD_ERASURE, id);
    status = typed_records_read(node, node->feeds->own, RECORD_ERASURE, id, &record);
    if (status == OK)
        return refuse(search->result, REFUSAL("matches-erased"),
                      "matches a former member who was erased. Delete the row. " ADD_BY_HAND);
    return status == NOT_FOUND ? refuse_moved(search, note, false) : status;
}

static enum status check_notes(struct search *search)
{
    const struct slice values[TIERS_ALL] = { search->op->fields };
    struct returns_cache *cache = search->op->cache;
    enum status status;

    if (!cache->knows_notes) {
        if ((status = note_history(search->node)) != OK)
            return status;
        cache->knows_notes = true;
        cache->any_notes = gone_any(search->node);
    }
    if (!cache->any_notes)
        return OK;
    const struct fingerprint person = fingerprint_of(search->node, values);
    status = gone_find(search->node, &person, judge_note, search);
    return status == NOT_FOUND ? OK : status;
}

enum status returns_check_person(struct node *node, const struct write_op *op,
                                 struct write_result *result)
{
    struct search search = { node, op, result };
    enum erased_how erased;
    const char *field = "";
    enum status status;

    if (op->again)
        return OK;
    if ((status = find_erased(node, op, &field, &erased)) != OK)
        return status;
    if (erased != ERASED_NOT) {
        (void)fields_refuse(
            result, REFUSAL("matches-erased"), REFUSED, slice_of_text(field),
            erased == ERASED_HERE
                ? "matches a person who was erased from this chapter; if they have rejoined or "
                  "this is someone else, use chapterctl members add --again"
                : "matches a person who was erased or removed after the restored copy was "
                  "made; "
                  "if they have rejoined or this is someone else, use chapterctl members add "
                  "--again");
        return OK;
    }
    /* Someone who is entered by hand or comes from another chapter has really returned. */
    if (!(op->listed || op->exact) || op->transfers || result->adopted_from[0] != '\0' ||
        (!op->screen && fields_is_present(&node->batch->scratch)))
        return OK;
    return check_notes(&search);
}

enum status returns_note(struct node *node, const struct write_op *op)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct slice given[TIERS_ALL] = { op->fields };

    if (op->erases || fields_is_present(scratch) != op->remove)
        return OK;
    if (!op->remove)
        return op->exact || op->transfers ? gone_forget(node, op->id, given) : OK;
    if (op->transfers || op->recovered != NULL || has_departed(node, op->id))
        return gone_note(node, op->id, scratch->old, op->transfers);
    return gone_forget(node, op->id, scratch->old);
}
