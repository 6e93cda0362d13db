/* SPDX-License-Identifier: MPL-2.0 */
/* returns.c - Look up a change's id and details among those of people who have gone. */
#include "daemon/gate/returns.h"
#include "daemon/gate/ended.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/merges.h"
#include "daemon/gate/movers.h"
#include "daemon/gate/outgoing.h"
#include "daemon/gate/policy.h"
#include "daemon/gate/trail.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/gone.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#define ADD_BY_HAND                                                                            \
    "If they have rejoined or this is someone else, use chapterctl members add --again"
#define MATCHES_ERASED                                                                         \
    "matches a person who was erased from this chapter; if they have rejoined or "             \
    "this is someone else, use chapterctl members add --again"

static enum status refuse(struct write_result *result, struct refusal refusal,
                          const char *error)
{
    (void)fields_refuse(result, refusal, REFUSED, SLICE_NONE, error);
    return OK;
}

static bool refuses_movers(const struct write_op *op)
{
    return policy_of(op)->mover == MOVER_REFUSED || policy_of(op)->mover == MOVER_CHECKED;
}

/* --- where a former member is ------------------------------------------------------------- */

struct search {
    struct node *node;
    const struct write_op *op;
    struct write_result *result;
};

/* The departure is written only once the member has arrived. */
static enum status find_released(struct node *node, const uint8_t departure[ID_SIZE],
                                 char out[CODE_SIZE])
{
    struct outgoing_search search;
    const enum status status = outgoing_search(node, node->feeds->own, departure, &search);

    if (status != OK)
        return status;
    while (outgoing_next(&search))
        if (search.transfer.state == TRANSFER_RELEASED &&
            search.transfer.dissolved[0] == '\0') {
            memcpy(out, search.transfer.to, CODE_SIZE);
            return OK;
        }
    return NOT_FOUND;
}

static enum status find_destination(const struct search *search,
                                    const uint8_t departure[ID_SIZE], char out[CODE_SIZE])
{
    struct node *node = search->node;
    struct change record;
    struct slice code;
    const enum status status =
        typed_records_read(node, node->feeds->own, RECORD_DEPARTURE, departure, &record);

    if (status == OK && mp_map_get_text(record.value[TIER_FEDERATION], "chapter", &code) &&
        slice_copy_text(code, out, CODE_SIZE))
        return OK;
    return status == OK || status == NOT_FOUND ? find_released(node, departure, out) : status;
}

/* The record that was kept in a merge resembles the other, but may be restored or, once it is
 * removed, listed again. */
static enum status refuse_merged(const struct search *search, const struct gone_note *note,
                                 bool by_id)
{
    struct node *node = search->node;
    struct refusal refusal = REFUSAL("merged");
    char chapter[CODE_SIZE];
    uint8_t id[ID_SIZE];
    struct trail_stop kept;
    struct change record;

    if (policy_of(search->op)->mover == MOVER_CHECKED)
        return by_id ? refuse(search->result, refusal,
                              "that record was merged into another one; to separate them, "
                              "use chapterctl members merge --undo")
                     : NOT_FOUND;
    if (typed_records_get(node, node->feeds->own, RECORD_DEPARTURE, note->departure, &record) &&
        trail_read_departure(&record, id, &kept) && merges_resolve(node, kept.member) == OK) {
        erased_record_id(RECORD_DEPARTURE, kept.member, id);
        if (!by_id &&
            !typed_records_get(node, node->feeds->own, RECORD_MEMBER, kept.member, &record) &&
            find_destination(search, id, chapter) == NOT_FOUND)
            return NOT_FOUND;
        uuid_format(kept.member, node->batch->refusal);
        refusal.member = node->batch->refusal;
    }
    return refuse(search->result, refusal,
                  "this record was merged into another one and is not added "
                  "again. List the person only as in the record that was kept");
}

/* Refuse the change if the former member is counted under another id, or return NOT_FOUND. */
static enum status refuse_moved(const struct search *search, const struct gone_note *note,
                                bool by_id)
{
    struct own_batch *batch = search->node->batch;
    const bool exact = policy_of(search->op)->mover == MOVER_CHECKED;
    char *chapter = batch->refusal_chapter;
    const enum status status = find_destination(search, note->departure, chapter);

    if (status == NOT_FOUND && note->released)
        chapter[0] = '\0';
    else if (status != OK)
        return status;
    if (strcmp(chapter, search->node->self->code) == 0)
        return refuse_merged(search, note, by_id);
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
    struct node *node = search->node;
    struct returns_cache *cache = search->op->cache;
    struct gone_note note = { .released = false };
    enum status status;

    if (!cache->knows_feed) {
        cache->knows_feed = true;
        cache->no_erasures = typed_records_none(node, node->feeds->own, RECORD_ERASURE);
        cache->any_movers = !typed_records_none(node, node->feeds->own, RECORD_DEPARTURE) ||
                            !typed_records_none(node, node->feeds->own, RECORD_TRANSFER);
    }
    if (!cache->any_movers)
        return OK;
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
                                                           refuses_movers(op), &verdict);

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
    if (!op->has_id || op->source == FROM_ERASURE ||
        (op->recovered != NULL && (present || op->remove)))
        return OK;
    if ((node->erased->any || !op->cache->no_erasures) &&
        (status = erased_find(node, ERASED_ID, slice_of(op->id, ID_SIZE), &erased)) != OK)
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
    if (present || policy_of(op)->mover == MOVER_ARRIVES || op->recovered != NULL)
        return OK;
    if (!op->remove && !op->again &&
        ((status = check_departure(&search)) != OK || result->status != OK))
        return status;
    return check_other_feeds(node, op, result);
}

/* --- by details --------------------------------------------------------------------------- */

/* Find a field whose value matches an erased person.  The name is compared only for a new
 * member without an e-mail address or external id, where nothing else tells people apart. */
static enum status find_erased(struct node *node, const struct write_op *op,
                               const char **out_field, enum erased_how *out_erased)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const bool is_new = op->source == FROM_SCREENING || !fields_is_present(scratch);
    bool told_apart = false;
    enum status status = OK;

    *out_erased = ERASED_NOT;
    if (!node->erased->any)
        return OK;
    for (size_t i = 0; i < ERASED_TRAIT_COUNT && status == OK; i++) {
        struct slice text;

        if ((erased_traits[i].kind == ERASED_NAME && (told_apart || !is_new)) ||
            !(op->source == FROM_SCREENING
                  ? mp_map_get_text(op->fields, erased_traits[i].field, &text)
                  : fields_new_text(scratch, erased_traits[i].field, &text)) ||
            text.size == 0)
            continue;
        told_apart = true;
        status = erased_find(node, erased_traits[i].kind, text, out_erased);
        if (status == OK && *out_erased == ERASED_NOT && erased_traits[i].kind == ERASED_NAME)
            status = erased_find_respelled(node, text, out_erased);
        if (status != OK || *out_erased != ERASED_NOT) {
            *out_field = erased_traits[i].field;
            return status;
        }
    }
    return status;
}

/* Someone who is entered by hand, comes from another chapter or applies has really returned. */
static bool is_deliberate(const struct search *search)
{
    return !refuses_movers(search->op) || search->result->adopted_from[0] != '\0';
}

static bool has_record(struct node *node, enum record_type type, const struct gone_note *note)
{
    uint8_t id[ID_SIZE];
    struct change record;

    memcpy(id, note->departure, ID_SIZE);
    typed_records_mark_id(type, id);
    return typed_records_get(node, node->feeds->own, type, id, &record);
}

/* Check whether a departure says nothing about the person whom the change brings back.  Either
 * their record was still here after it, or they have returned and were then removed. */
static bool is_outdated(const struct search *search, const struct gone_note *note)
{
    struct node *node = search->node;
    const uint64_t removed_seq = policy_of(search->op)->facts == FACTS_MIRRORED
                                     ? node->batch->scratch.old_seq
                                     : search->op->removed_seq;
    struct trail_stop stop;
    struct change record;
    uint8_t id[ID_SIZE];
    char chapter[CODE_SIZE];

    if (!typed_records_get(node, node->feeds->own, RECORD_DEPARTURE, note->departure,
                           &record) ||
        !trail_read_departure(&record, id, &stop))
        return false;
    if (record.seq < removed_seq && strcmp(stop.chapter, node->self->code) != 0)
        return true;
    for (int stops = 0; stops < TRAIL_STOPS_MAX; stops++)
        if (trail_follow(node, RECORD_DEPARTURE, &stop, &stop) != OK)
            break;
    erased_record_id(RECORD_DEPARTURE, stop.member, id);
    return strcmp(stop.chapter, node->self->code) == 0 &&
           !typed_records_get(node, node->feeds->own, RECORD_MEMBER, stop.member, &record) &&
           find_destination(search, id, chapter) == NOT_FOUND;
}

/* Return the change that made the latest erasure.  Return UINT64_MAX if that is not known. */
static uint64_t find_last_erasure(struct node *node)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_ERASURE);
    struct change record;
    uint64_t last = 0;

    while (typed_records_next(&records, &record)) {
        char key[META_NAME_SIZE];
        uint64_t first = 0; /* the end of a purge writes the record again */

        if (store_get_meta_uint(&node->turn->txn, erased_fact(record.id, FACT_SEQ, key),
                                &first) != OK)
            return UINT64_MAX;
        last = MAX(last, first != 0 ? first : record.seq);
    }
    return last != 0 ? last : UINT64_MAX;
}

/* Check whether the record that comes back was still a member after the latest erasure, or
 * after that of its address.  It is then a relative's, or that of someone who has rejoined. */
static bool outlasted_erasures(struct node *node, const struct write_op *op)
{
    struct returns_cache *cache = op->cache;

    if (op->present_s != 0 &&
        erased_was_before(node, ERASED_EMAIL, mp_map_text(op->fields, "email"), op->present_s))
        return true;
    if (op->removed_seq == 0)
        return false;
    if (cache->last_erasure == 0)
        cache->last_erasure = find_last_erasure(node);
    return cache->last_erasure < op->removed_seq;
}

/* Check whether a retention rule erased the person, and get FACT_TERM.  An older version does
 * not say so in the record, but keeps the name only after a request. */
static bool is_erased_by_rule(struct node *node, const struct gone_note *note,
                              uint64_t *out_term)
{
    struct store_txn *txn = &node->turn->txn;
    char key[META_NAME_SIZE];
    char found[META_NAME_SIZE];
    uint8_t id[ID_SIZE];
    struct change record;
    struct slice value;

    memcpy(id, note->departure, ID_SIZE);
    typed_records_mark_id(RECORD_ERASURE, id);
    return typed_records_get(node, node->feeds->own, RECORD_ERASURE, id, &record) &&
           store_get_meta_uint(txn, erased_fact(id, FACT_TERM, key), out_term) == OK &&
           (erased_says_rule(record.value[TIER_FEDERATION]) ||
            (feeds_own_mark(node)->epoch == 1 && !note->released &&
             !has_record(node, RECORD_DEPARTURE, note) &&
             store_next_meta(txn, erased_fact(id, FACT_NAME, key), "", found, &value) ==
                 NOT_FOUND));
}

/* The rule erases nobody who has joined within a year.  A list may still call a mover
 * active. */
static bool has_new_term(const struct search *search, const struct gone_note *note,
                         int32_t former_end)
{
    const struct slice values[TIERS_ALL] = { search->op->fields };
    const struct membership_dates dates = membership_dates(search->node);
    const int32_t expires = history_date(values, "expires", MEMBERSHIP_NO_DATE);

    if (ended_is_former(search->op->fields))
        return false;
    if (history_date(values, "joined", 0) > dates.today - 365)
        return true;
    return expires != MEMBERSHIP_NO_DATE
               ? expires >= dates.ended_before && expires != former_end
               : history_text(values, "status").size != 0 &&
                     !has_record(search->node, RECORD_DEPARTURE, note);
}

static bool has_applied_since_erasure(const struct search *search, const struct gone_note *note)
{
    uint8_t id[ID_SIZE];

    memcpy(id, note->departure, ID_SIZE);
    typed_records_mark_id(RECORD_ERASURE, id);
    return erased_record_was_before(search->node, id, search->op->applied_s);
}

static enum status judge_note(void *context, const struct gone_note *note)
{
    const struct search *search = context;
    const bool erased = has_record(search->node, RECORD_ERASURE, note);
    uint64_t term = 0;
    const bool by_rule = is_erased_by_rule(search->node, note, &term);
    uint8_t id[ID_SIZE];

    if (by_rule && (is_deliberate(search) || has_new_term(search, note, (int32_t)term)))
        return NOT_FOUND;
    /* A namesake with an address or a number of their own may be a newcomer. */
    search->result->gone =
        (by_rule || !erased) && (note->match == FINGERPRINT_SAME ||
                                 mp_map_text(search->op->fields, "email").size +
                                         mp_map_text(search->op->fields, "external_id").size ==
                                     0);
    /* If a mover is erased after their history expires, only the note identifies them. */
    if (is_deliberate(search))
        return erased && note->match == FINGERPRINT_SAME &&
                       has_record(search->node, RECORD_DEPARTURE, note) &&
                       !has_applied_since_erasure(search, note)
                   ? refuse(search->result, REFUSAL("matches-erased"), MATCHES_ERASED)
                   : NOT_FOUND;
    if (erased ? outlasted_erasures(search->node, search->op) : is_outdated(search, note))
        return NOT_FOUND;
    /* A namesake must not block a restore, which has no --again. */
    if (policy_of(search->op)->mover == MOVER_CHECKED) {
        erased_record_id(RECORD_DEPARTURE, search->op->id, id);
        return note->match == FINGERPRINT_SAME || memcmp(id, note->departure, ID_SIZE) == 0
                   ? refuse_moved(search, note, false)
                   : NOT_FOUND;
    }
    return erased
               ? refuse(search->result, REFUSAL("matches-erased"),
                        "matches a former member who was erased. Delete the row. " ADD_BY_HAND)
               : refuse_moved(search, note, false);
}

static enum status check_notes(struct search *search)
{
    const struct slice values[TIERS_ALL] = { search->op->fields };
    struct returns_cache *cache = search->op->cache;
    enum status status;

    if (!cache->knows_notes) {
        cache->knows_notes = !is_deliberate(search);
        if (cache->knows_notes && (status = movers_read_history(search->node)) != OK)
            return status;
        cache->any_notes = gone_any(search->node);
    }
    if (!cache->any_notes)
        return OK;
    status = gone_find(search->node, values, judge_note, search);
    search->result->gone &= status == OK;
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
    if (erased == ERASED_PRESUMED || (erased == ERASED_HERE && !outlasted_erasures(node, op))) {
        (void)fields_refuse(
            result, REFUSAL("matches-erased"), REFUSED, slice_of_text(field),
            erased == ERASED_HERE
                ? MATCHES_ERASED
                : "matches a person who was erased or removed after the restored copy was "
                  "made; if they have rejoined or this is someone else, use chapterctl "
                  "members add --again");
        return OK;
    }
    return op->source == FROM_SCREENING || !fields_is_present(&node->batch->scratch)
               ? check_notes(&search)
               : OK;
}
