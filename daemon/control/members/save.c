/* SPDX-License-Identifier: MPL-2.0 */
/* save.c - Handle "members.save", which finds, compares and writes one member in a single step.
 *
 * Nothing can come between these steps.  Two programs therefore cannot both create a member for
 * one external id, or both replace the same version. */
#include "daemon/control/commands.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/operation.h"
#include "daemon/control/search/lookup.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/members/authors.h"
#include "daemon/own/member_index.h"
#include "daemon/own/numbers.h"
#include "daemon/records/removals.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/text_key.h"

#include <string.h>

struct save {
    struct request *request;
    struct write_op op;                /* without an id, it creates a member */
    char version[RECORD_VERSION_SIZE]; /* of the member who was found */
    uint8_t holder[ID_SIZE];           /* of the external id */
    unsigned warnings;
};

/* --- finding the member ------------------------------------------------------------------- */

static void choose(struct save *save, const struct found_member *member)
{
    save->op.has_id = true;
    memcpy(save->op.id, member->change.id, ID_SIZE);
    record_view_version(&member->view, save->version);
}

static enum status find_by_id(struct save *save, struct store_txn *txn)
{
    struct request *request = save->request;
    const struct node_feed *feed = NULL;
    struct found_member member;
    struct store_row row;
    enum status status = lookup_by_id(request->node, request->node->feeds->own,
                                      ARGUMENT(request, id)->id, &member);

    if (status == OK) {
        choose(save, &member);
        return OK;
    }
    if (status != NOT_FOUND)
        return request_store_error(request, status);
    if ((status = members_find(request, txn, &feed, &row)) != OK)
        return status;
    return request_refuse(request, REFUSAL("other-chapter"), REFUSED,
                          "ask that chapter to make the change",
                          "that member belongs to the chapter %s", feed->replica.feed.origin);
}

/* Never guess among several members. */
static enum status refuse_two(const struct save *save, const uint8_t one[ID_SIZE],
                              const uint8_t other[ID_SIZE], const char *shared)
{
    char ids[2][UUID_TEXT_SIZE];

    uuid_format(one, ids[0]);
    uuid_format(other, ids[1]);
    return request_error(save->request, EXISTS, "merge them, or correct one of them",
                         "the members %s and %s both have this %s", ids[0], ids[1], shared);
}

/* Find a member who was entered without an external id, but is certainly this person. */
static enum status find_by_address(struct save *save)
{
    struct node *node = save->request->node;
    struct member_search search;
    struct found_member member;
    uint8_t number[ID_SIZE];

    member_index_search(node, BY_PERSON, save->op.fields, &search);
    while (member_index_next(&search)) {
        if (member_index_key(BY_NUMBER, search.values, number))
            continue;
        if (save->op.has_id && memcmp(save->op.id, search.member.id, ID_SIZE) != 0)
            return refuse_two(save, save->op.id, search.member.id, "name and e-mail address");
        if ((search.status = lookup_by_id(node, node->feeds->own, search.member.id, &member)) ==
            OK)
            choose(save, &member);
    }
    return search.status == NOT_FOUND ? OK : request_store_error(save->request, search.status);
}

/* Check whether the client names a version, and has therefore seen the member as stored. */
static bool names_version(const struct request *request)
{
    const struct slice versions = ARGUMENT(request, versions)->text;

    return versions.size >= RECORD_VERSION_SIZE; /* longer than ["*"] and [""] */
}

/* Such a write repeats another program's record, like a row of a list. */
static enum status find_by_external_id(struct save *save)
{
    struct request *request = save->request;
    struct node *node = request->node;
    enum numbers_claim claim = CLAIM_HOLDER;
    struct found_member member;
    uint8_t second[ID_SIZE];
    struct slice number;
    enum status status;

    if (save->op.remove || !mp_map_get_text(save->op.fields, "external_id", &number) ||
        text_trim(number).size == 0)
        return request_refuse(request, REFUSAL("required", .field = "external_id"), INVALID, "",
                              "external_id: is required");
    save->op.listed = true;
    save->op.age = names_version(request) ? AGE_CURRENT : AGE_UNKNOWN;
    if ((status = numbers_find(node, save->op.fields, NULL, save->holder)) == NOT_FOUND)
        return find_by_address(save);
    if (status == OK &&
        (status = numbers_find(node, save->op.fields, save->holder, second)) == OK)
        return refuse_two(save, save->holder, second, "external id");
    if (status != NOT_FOUND ||
        (status = numbers_judge(node, save->holder, save->op.fields, &claim)) != OK ||
        (status = lookup_by_id(node, node->feeds->own, save->holder, &member)) != OK)
        return request_store_error(request, status);
    /* A condition refers to the member who has the number. */
    if (claim == CLAIM_NEWCOMER && !ARGUMENT(request, versions)->given) {
        save->op.other_than = save->holder;
        return find_by_address(save);
    }
    if (claim != CLAIM_HOLDER)
        save->warnings |= 1u << WARNING_RENAMED;
    choose(save, &member);
    return OK;
}

static enum status find(struct save *save)
{
    struct request *request = save->request;
    const struct argument *by = ARGUMENT(request, by);
    struct store_txn *txn;
    const enum status status = request_read(request, &txn);

    if (status != OK)
        return status;
    if (!by->given)
        return ARGUMENT(request, id)->given ? find_by_id(save, txn) : OK;
    if (!slice_is_text(by->text, "external_id") || ARGUMENT(request, id)->given)
        return request_error(request, USAGE, "",
                             "\"by\" must be external_id, and cannot be combined with \"id\"");
    return find_by_external_id(save);
}

/* --- writing ------------------------------------------------------------------------------ */

static enum status check_version(const struct save *save)
{
    const struct argument *versions = ARGUMENT(save->request, versions);
    struct mp_reader reader;

    if (!versions->given)
        return OK;
    mp_reader_init_validated(&reader, versions->text);
    for (size_t left = mp_read_array(&reader, SIZE_MAX); left > 0; left--) {
        const struct slice version = mp_read_str(&reader, CONTROL_SIZE_MAX);

        if (reader.status != OK)
            return request_error(save->request, USAGE, "",
                                 "\"versions\" must be a list of texts");
        if (save->op.has_id
                ? slice_is_text(version, save->version) || slice_is_text(version, "*")
                : version.size == 0)
            return OK;
    }
    return request_refuse(save->request, REFUSAL("conflict"), REFUSED,
                          "read the member again, then repeat the change",
                          "the member does not have the expected version");
}

static enum status write_saved(const struct save *save, const struct op_outcome *outcome,
                               struct mp_writer *writer)
{
    struct node *node = save->request->node;
    char version[RECORD_VERSION_SIZE];
    struct found_member member;

    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "created", !save->op.has_id);
    value_write_key_uuid(writer, "id", outcome->id);
    if (!save->op.remove) {
        const enum status status = lookup_by_id(node, node->feeds->own, outcome->id, &member);

        if (status != OK)
            return turn_check(node, status);
        mp_write_text(writer, "member");
        record_view_write_member(&member.view, writer);
        consequences_write_status(writer, &outcome->result);
        record_view_version(&member.view, version);
        mp_write_key_text(writer, "version", version);
        consequences_write_warnings(writer, &outcome->result);
    }
    mp_map_end(writer, map);
    return OK;
}

enum status control_members_save(struct request *request, struct mp_writer *writer)
{
    CLEANUP(operation_context_done) struct op_context context = { 0 };
    const bool confirmed = ARGUMENT(request, confirm)->flag;
    struct save save = { .request = request,
                         .op = { .type = RECORD_MEMBER,
                                 .has_id = ARGUMENT(request, id)->given,
                                 .remove = ARGUMENT(request, remove)->flag,
                                 .again = ARGUMENT(request, again)->flag,
                                 .fields = ARGUMENT(request, fields)->text } };
    struct op_outcome outcome;
    char who[AUTHOR_SIZE];
    enum status status;

    if (save.op.remove == ARGUMENT(request, fields)->given)
        return request_error(request, USAGE, "pass one of them",
                             "\"members.save\" needs either \"fields\" or \"remove\"");
    status = server_may_write_for(request, operation_only_unsubscribes(&save.op)
                                               ? SIGNING_UNSUBSCRIPTION
                                               : SIGNING_ANYTHING);
    if (status != OK || (status = find(&save)) != OK || (status = check_version(&save)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    request->ops = 1;
    request->removals_refused =
        save.op.remove && !confirmed && removals_need_confirm(request->node, 1);
    if ((status = operation_apply(request, &context, save.op, who, &outcome)) != OK)
        return status;
    if (outcome.error[0] != '\0') {
        status = request_error(request, outcome.status, "", "%s", outcome.error);
        request->refusal = outcome.refusal;
        return status;
    }
    if (save.op.remove && confirmed)
        removals_confirmed(request->node);
    outcome.result.warnings |= save.warnings;
    return write_saved(&save, &outcome, writer);
}
