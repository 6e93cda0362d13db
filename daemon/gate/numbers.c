/* SPDX-License-Identifier: MPL-2.0 */
/* numbers.c - Decide who gets a number that is in use. */
#include "daemon/gate/numbers.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/fingerprint.h"
#include "daemon/turn/state.h"
#include "proto/base/text_key.h"
#include "proto/members/person.h"

#include <stdio.h>
#include <string.h>

static struct slice trimmed(struct slice text)
{
    return text.size == 0 ? text : text_trim(text);
}

static struct slice number_of(const struct slice values[TIERS_ALL])
{
    return trimmed(history_text(values, "external_id"));
}

enum status numbers_find(struct node *node, struct slice fields, const uint8_t *except,
                         uint8_t out_id[ID_SIZE])
{
    struct member_search search;

    member_index_search(node, BY_NUMBER, fields, &search);
    while (member_index_next(&search))
        if (except == NULL || memcmp(search.member.id, except, ID_SIZE) != 0) {
            memcpy(out_id, search.member.id, ID_SIZE);
            break;
        }
    return search.status;
}

/* Check whether a put gives its member a number that they do not have already. */
static bool gives_number(struct write_scratch *scratch)
{
    const struct field_edit edit = fields_edit(scratch, "external_id");

    return edit.text.size != 0 &&
           !(fields_is_present(scratch) && slice_equal(trimmed(edit.text), trimmed(edit.old)));
}

static uint64_t phone_of(const struct slice values[TIERS_ALL])
{
    const struct slice phone = history_text(values, "phone");

    return phone.size == 0 ? 0 : person_phone_key(phone);
}

enum status numbers_judge(struct node *node, const uint8_t holder[ID_SIZE], struct slice fields,
                          enum numbers_claim *out_claim)
{
    const struct slice given[TIERS_ALL] = { fields };
    struct slice stored[TIERS_ALL];
    const struct slice name = history_text(given, "name");

    if (!typed_records_get_member(node, holder, stored))
        return STORE_DAMAGED;
    const struct fingerprint a = fingerprint_of(node, given);
    const struct fingerprint b = fingerprint_of(node, stored);
    const uint64_t phone = phone_of(given);

    if (a.keys[FINGERPRINT_NAME] == 0 || b.keys[FINGERPRINT_NAME] == 0 ||
        person_same_name(name, history_text(stored, "name")) ||
        person_same_name(name, history_text(stored, LAYER_OWN "name")))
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
    struct member_search search;

    member_index_search(node, BY_PERSON, op->fields, &search);
    while (member_index_next(&search))
        if ((op->other_than == NULL ||
             memcmp(op->other_than, search.member.id, ID_SIZE) != 0) &&
            search.member.seq > node->batch->scratch.old_seq &&
            (number_of(search.values).size == 0 || number_of(given).size == 0)) {
            memcpy(out_id, search.member.id, ID_SIZE);
            break;
        }
    return search.status;
}

static enum status check_number(struct node *node, const struct write_op *op,
                                struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const bool is_new = !fields_is_present(scratch);
    enum numbers_claim claim = CLAIM_NEWCOMER;
    const enum policy_number rule = policy_of(op)->number;
    enum status status =
        rule == NUMBER_ANY || !gives_number(scratch) ||
                slice_equal(op->free_number, mp_map_get(op->fields, "external_id"))
            ? NOT_FOUND
            : numbers_find(node, op->fields, NULL, result->number_holder);

    if (status == OK && is_new)
        status = numbers_judge(node, result->number_holder, op->fields, &claim);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    if (rule == NUMBER_SHARED) {
        result->warnings |= 1u << WARNING_NUMBER_SHARED;
    } else if (rule == NUMBER_MOVES || rule == NUMBER_TAKEN) {
        const bool ruled_out = op->other_than != NULL &&
                               (claim != CLAIM_HOLDER ||
                                memcmp(op->other_than, result->number_holder, ID_SIZE) == 0);

        if (is_new && !ruled_out && rule == NUMBER_MOVES)
            return refuse(node, result, "Import the list again to match the row");
        result->warnings |= 1u << WARNING_NUMBER_MOVED;
    } else if (claim == CLAIM_HOLDER && rule == NUMBER_STAYS) {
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
        op->has_id && !op->again &&
        (policy_of(op)->number == NUMBER_STAYS || op->other_than != NULL);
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
