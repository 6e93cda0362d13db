/* SPDX-License-Identifier: MPL-2.0 */
/* numbers.c - Index the members by number, and decide who gets a number that is in use. */
#include "daemon/own/numbers.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/membership.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/fingerprint.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/spelling.h"
#include "proto/text_key.h"

#include <stdio.h>
#include <string.h>

#define OUTDATED_MIN 4096 /* fewer outdated entries are not worth a new index */

/* --- the index ---------------------------------------------------------------------------- */

void numbers_done(struct numbers *numbers)
{
    id_table_done(&numbers->table);
    numbers->generation = 0;
    numbers->outdated = 0;
}

static struct slice trimmed(struct slice text)
{
    return text.size == 0 ? text : text_trim(text);
}

static struct slice number_of(const struct slice values[TIERS_ALL])
{
    return trimmed(history_text(values, "external_id"));
}

static enum status add(struct numbers *numbers, struct slice number, const uint8_t id[ID_SIZE])
{
    _Static_assert(sizeof(struct text_key) == ID_SIZE, "add");
    if (number.size == 0)
        return OK;
    const struct text_key key = text_key_of(number);
    return id_table_add(&numbers->table, (const uint8_t *)&key, id);
}

/* Return false if the record lacks a name or an address. */
static bool person_of(const struct slice values[TIERS_ALL], struct text_key *out_key)
{
    const struct slice name = history_text(values, "name");
    const struct slice email = history_text(values, "email");

    return name.size != 0 && email.size != 0 && text_key_name(name, &out_key->high) &&
           text_key_normalised(email, &out_key->low);
}

static enum status add_person(struct numbers *numbers, const struct slice values[TIERS_ALL],
                              const uint8_t id[ID_SIZE])
{
    struct text_key key;

    return numbers->with_people && person_of(values, &key)
               ? id_table_add(&numbers->table, (const uint8_t *)&key, id)
               : OK;
}

static enum status read_values(struct node *node, const struct change *member,
                               struct slice out[TIERS_ALL])
{
    enum status status;

    memcpy(out, member->value, sizeof member->value);
    out[TIER_CHAPTER] = SLICE_NONE;
    status = store_get_private(&node->turn->txn, member->id, &out[TIER_CHAPTER]);
    return status == NOT_FOUND ? OK : status;
}

static enum status read_member(struct node *node, const uint8_t id[ID_SIZE],
                               struct slice out[TIERS_ALL])
{
    struct change member;
    const enum status status =
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, id, &member);

    return status == OK ? read_values(node, &member, out) : status;
}

static enum status update(struct node *node)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct numbers *numbers = node->numbers;
    struct slice values[TIERS_ALL];
    struct change row;
    enum status status;

    if (generation == 0 ||
        (numbers->generation == generation && numbers->epoch == feeds_own_mark(node)->epoch &&
         numbers->commits_failed == node->turn->counters.commits_failed))
        return OK;
    numbers_done(numbers);
    status = store_cursor_open(&node->turn->txn, generation, TIERS_BOTH, 0, &cursor);
    while (status == OK && (status = store_cursor_next(&cursor, &row)) == OK)
        if (row.type == RECORD_MEMBER && (status = read_values(node, &row, values)) == OK &&
            (status = add_person(numbers, values, row.id)) == OK)
            status = add(numbers, number_of(values), row.id);
    if (status != NOT_FOUND)
        return status;
    numbers->generation = generation;
    numbers->epoch = feeds_own_mark(node)->epoch;
    numbers->commits_failed = node->turn->counters.commits_failed;
    return OK;
}

enum status numbers_find(struct node *node, struct slice number, const uint8_t *except,
                         uint8_t out_id[ID_SIZE])
{
    const struct id_entry *entry = NULL;
    struct slice values[TIERS_ALL];
    enum status status;

    if ((number = trimmed(number)).size == 0)
        return NOT_FOUND;
    if ((status = turn_read(node) == NULL ? node->turn->error : update(node)) != OK)
        return status;
    const struct text_key key = text_key_of(number);
    while ((entry = id_table_next(&node->numbers->table, (const uint8_t *)&key, entry)) !=
           NULL) {
        if (except != NULL && memcmp(entry->id, except, ID_SIZE) == 0)
            continue;
        status = read_member(node, entry->id, values);
        if (status == OK && slice_equal(number_of(values), number)) {
            memcpy(out_id, entry->id, ID_SIZE);
            return OK;
        }
        if (status != OK && status != NOT_FOUND)
            return status;
    }
    return NOT_FOUND;
}

/* Return the number that a put gives to its member, unless the member has it already. */
static struct slice new_number(struct write_scratch *scratch)
{
    const struct field_edit edit = fields_edit(scratch, "external_id");
    const struct slice number = trimmed(edit.text);

    return fields_is_present(scratch) && slice_equal(number, trimmed(edit.old)) ? SLICE_NONE
                                                                                : number;
}

enum status numbers_note(struct node *node, const struct write_op *op,
                         const uint8_t id[ID_SIZE])
{
    struct write_scratch *scratch = &node->batch->scratch;
    struct numbers *numbers = node->numbers;

    if (op->erases || op->recovered != NULL ||
        numbers->outdated > OUTDATED_MIN + numbers->table.count / 2)
        numbers_done(numbers);
    if (numbers->generation == 0)
        return OK;
    const struct slice number = op->remove ? SLICE_NONE : new_number(scratch);
    numbers->outdated += op->remove || (number.size != 0 && fields_is_present(scratch));
    if (numbers->with_people && !op->remove &&
        (fields_edit(scratch, "name").given || fields_edit(scratch, "email").given)) {
        const struct slice values[TIERS_ALL] = { fields_value(scratch, TIER_FEDERATION),
                                                 fields_value(scratch, TIER_HQ),
                                                 fields_value(scratch, TIER_CHAPTER) };

        numbers->outdated += fields_is_present(scratch);
        if (add_person(numbers, values, id) != OK)
            return NO_MEMORY;
    }
    return add(numbers, number, id);
}

/* --- the rule ----------------------------------------------------------------------------- */

static uint64_t phone_of(const struct slice values[TIERS_ALL])
{
    const struct slice phone = history_text(values, "phone");

    return phone.size == 0 ? 0 : spelling_phone_key(phone);
}

enum status numbers_judge(struct node *node, const uint8_t holder[ID_SIZE], struct slice fields,
                          enum numbers_claim *out_claim)
{
    const struct slice given[TIERS_ALL] = { fields };
    struct slice stored[TIERS_ALL];
    const enum status status = read_member(node, holder, stored);

    if (status != OK)
        return status;
    const struct fingerprint a = fingerprint_of(node, given);
    const struct fingerprint b = fingerprint_of(node, stored);
    const uint64_t phone = phone_of(given);

    if (a.keys[FINGERPRINT_NAME] == 0 || b.keys[FINGERPRINT_NAME] == 0 ||
        a.keys[FINGERPRINT_NAME] == b.keys[FINGERPRINT_NAME])
        *out_claim = CLAIM_HOLDER;
    else if (fingerprint_compare(&a, &b) == FINGERPRINT_SAME ||
             (phone != 0 ? phone == phone_of(stored) : a.keys[FINGERPRINT_EMAIL] == 0))
        *out_claim = CLAIM_DOUBTFUL;
    else
        *out_claim = CLAIM_NEWCOMER;
    return OK;
}

static enum status refuse(struct node *node, struct write_result *result, const char *advice)
{
    char holder[UUID_TEXT_SIZE];

    uuid_format(result->number_holder, holder);
    (void)snprintf(node->batch->refusal, sizeof node->batch->refusal,
                   "the member %s already has this member number. %s", holder, advice);
    (void)fields_refuse(result, REFUSAL("number-taken"), EXISTS, SLICE_NONE,
                        node->batch->refusal);
    return OK;
}

/* Find a member with the same name and address who was written after the removal, if there was
 * one.  Two numbers, or the answer to a review, show that they are two people. */
static enum status find_twin(struct node *node, const struct write_op *op,
                             uint8_t out_id[ID_SIZE])
{
    const struct slice given[TIERS_ALL] = { op->fields };
    const struct id_entry *entry = NULL;
    struct text_key keys[2];
    enum status status;

    if (!person_of(given, &keys[0]))
        return NOT_FOUND;
    if (!node->numbers->with_people)
        numbers_done(node->numbers);
    node->numbers->with_people = true;
    if ((status = update(node)) != OK)
        return status;
    while ((entry = id_table_next(&node->numbers->table, (const uint8_t *)keys, entry)) !=
           NULL) {
        struct slice values[TIERS_ALL];
        struct change member;

        if ((op->other_than == NULL || memcmp(op->other_than, entry->id, ID_SIZE) != 0) &&
            typed_records_get(node, node->feeds->own, RECORD_MEMBER, entry->id, &member) &&
            member.seq > node->batch->scratch.old_seq &&
            read_values(node, &member, values) == OK && person_of(values, &keys[1]) &&
            memcmp(&keys[0], &keys[1], sizeof *keys) == 0 &&
            (number_of(values).size == 0 || number_of(given).size == 0)) {
            memcpy(out_id, entry->id, ID_SIZE);
            return OK;
        }
    }
    return NOT_FOUND;
}

static enum status check_number(struct node *node, const struct write_op *op,
                                struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const bool is_new = !fields_is_present(scratch);
    enum numbers_claim claim = CLAIM_NEWCOMER;
    enum status status = op->shares_number ? NOT_FOUND
                                           : numbers_find(node, new_number(scratch), NULL,
                                                          result->number_holder);

    if (status == OK && is_new)
        status = numbers_judge(node, result->number_holder, op->fields, &claim);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    if (!(op->listed || op->exact || op->transfers)) {
        result->warnings |= 1u << WARNING_NUMBER_SHARED;
    } else if (op->listed) {
        const bool ruled_out = op->other_than != NULL &&
                               (claim != CLAIM_HOLDER ||
                                memcmp(op->other_than, result->number_holder, ID_SIZE) == 0);

        if (is_new && !ruled_out)
            return refuse(node, result, "Import the list again to match the row");
        result->warnings |= 1u << WARNING_NUMBER_MOVED;
    } else if (claim == CLAIM_HOLDER && !op->transfers) {
        return refuse(
            node, result,
            "The name is the same too. To get both records, first clear that member's number");
    } else {
        fields_revert(scratch, "external_id");
        result->warnings |= 1u << WARNING_NUMBER_DROPPED;
    }
    return OK;
}

enum status numbers_check(struct node *node, const struct write_op *op,
                          struct write_result *result)
{
    const bool decided_earlier =
        op->has_id && !op->transfers && !op->again && (op->exact || op->other_than != NULL);
    char text[UUID_TEXT_SIZE];
    uint8_t twin[ID_SIZE];
    const enum status status = decided_earlier && !fields_is_present(&node->batch->scratch)
                                   ? find_twin(node, op, twin)
                                   : NOT_FOUND;

    if (status != OK)
        return status == NOT_FOUND ? check_number(node, op, result) : status;
    uuid_format(twin, text);
    (void)snprintf(node->batch->refusal, sizeof node->batch->refusal,
                   "the member %s already has this name and e-mail address. To get both "
                   "records, first change that member's address",
                   text);
    (void)fields_refuse(result, REFUSAL("email-taken"), EXISTS, SLICE_NONE,
                        node->batch->refusal);
    return OK;
}
