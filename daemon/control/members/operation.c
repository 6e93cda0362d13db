/* SPDX-License-Identifier: MPL-2.0 */
/* operation.c - Check one change against the guards on removals and duplicates, then pass it
 * to the gate. */
#include "daemon/control/members/operation.h"
#include "daemon/gate/membership.h"
#include "daemon/members/reviews.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/removals.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/person.h"

#include <stdio.h>
#include <string.h>

static bool unsubscribes(const struct write_op *op)
{
    struct slice mail;

    return !op->remove && mp_map_get_text(op->fields, "mail", &mail) && mail_is_refused(mail);
}

bool operation_only_unsubscribes(const struct write_op *op)
{
    struct mp_reader fields;

    if (op->remove || !op->has_id)
        return false;
    mp_reader_init_validated(&fields, op->fields);
    return mp_read_map(&fields, SIZE_MAX) == 1 && unsubscribes(op);
}

static void format_error(char out[CONTROL_TEXT_SIZE], const char *field, const char *error)
{
    (void)snprintf(out, CONTROL_TEXT_SIZE, "%s%s%s", field, field[0] != '\0' ? ": " : "",
                   error);
}

static void set_cause(struct op_outcome *out, enum status status, struct refusal refusal)
{
    out->status = status;
    out->refusal = refusal_copy_of(refusal);
}

static void clear(struct op_outcome *out)
{
    out->has_id = false;
    out->error[0] = '\0';
    out->result.conflict = out->result.gone = false;
}

void operation_reject(const char *error, struct op_outcome *out)
{
    clear(out);
    set_cause(out, USAGE, (struct refusal){ 0 });
    format_error(out->error, "", error);
}

static void format_refusal(const struct write_result *result, char out[CONTROL_TEXT_SIZE])
{
    const char *mark = result->found.size == 0 ? "" : "\"";
    char quote[CONTROL_QUOTE_SIZE];

    if (result->conflict)
        (void)snprintf(out, CONTROL_TEXT_SIZE,
                       "%s: is %s%s%s, which is not the expected value. Someone else may have "
                       "changed it.",
                       result->field, mark,
                       result->found.size == 0 ? "empty" : request_quote(result->found, quote),
                       mark);
    else
        format_error(out, result->field,
                     result->error != NULL ? result->error : status_text(result->status));
}

/* Apply one change.  A new member may be the corrected version of a row awaiting review, which
 * settles that review. */
static enum status write_one(struct request *request, const struct op_context *context,
                             const struct write_op *op, const char *who,
                             struct write_result *out_result)
{
    struct import *import = request->import;
    const uint64_t added = import == NULL ? 0 : import->added;
    const enum status status = imports_apply(request->node, import, op, who, out_result);

    if (status != OK || import == NULL || import->added == added || context->no_reviews)
        return status;
    return turn_check(request->node, reviews_settle(request->node, op->fields));
}

/* Apply one change, which may take in a member of a revoked chapter. */
static enum status adopt_or_write(struct request *request, struct op_context *context,
                                  struct write_op op, const char *who, struct op_outcome *out)
{
    const char *from = out->result.adopted_from;
    enum status status;

    op.cache = &context->cache;
    if ((status = write_one(request, context, &op, who, &out->result)) != OK)
        return status;
    if (out->result.status == OK)
        return from[0] != '\0' ? adoption_record(request->node, op.id, from, op.usage) : OK;
    set_cause(out, out->result.status, fields_refusal(&out->result));
    format_refusal(&out->result, out->error);
    return OK;
}

/* Members with different numbers are known to be two people. */
static bool is_same_person(struct slice fields, const struct slice member[TIERS_ALL])
{
    const struct slice number = text_trim(mp_map_text(fields, "external_id"));
    const struct slice other = text_trim(history_text(member, "external_id"));

    return person_same_name(mp_map_text(fields, "name"), history_text(member, "name")) &&
           (number.size == 0 || other.size == 0 || slice_equal(number, other));
}

/* Refuse a new member who has the name and the address of a present one. */
static enum status check_unique(struct node *node, const struct write_op *op,
                                struct op_outcome *out)
{
    struct slice values[TIERS_ALL];
    struct member_search search;
    char id[UUID_TEXT_SIZE];

    if (turn_read(node) == NULL)
        return node->turn->error;
    if (op->remove || op->again ||
        (op->has_id && typed_records_get_member(node, op->id, values)))
        return OK;
    member_index_search(node, BY_ADDRESS, op->fields, &search);
    while (member_index_next(&search)) {
        if (!is_same_person(op->fields, search.values))
            continue;
        uuid_format(search.member.id, id);
        set_cause(out, REFUSED, REFUSAL("already-member", .member = id));
        (void)snprintf(out->error, sizeof out->error,
                       "the member %s already has this name and e-mail address. Edit that "
                       "member. If this is someone else, use chapterctl members add --again",
                       id);
        return OK;
    }
    return turn_check(node, search.status == NOT_FOUND ? OK : search.status);
}

enum status operation_apply(struct request *request, struct op_context *context,
                            struct write_op op, const char *who, struct op_outcome *out)
{
    struct node *node = request->node;
    const struct write_result *result = &out->result;
    enum status status;

    clear(out);
    if (op.remove && request->removals_refused) {
        node->removals->refused++;
        out->has_id = true;
        memcpy(out->id, op.id, ID_SIZE);
        set_cause(out, REFUSED, REFUSAL("many-removals"));
        format_error(out->error, "",
                     "more than 10% of the members would be removed within a day; use "
                     "--confirm if this is intended");
        return OK;
    }
    if (context->unique &&
        ((status = check_unique(node, &op, out)) != OK || out->error[0] != '\0'))
        return status;
    if (request->import != NULL && !context->loaded) {
        context->loaded = true;
        context->no_reviews = reviews_none(node);
    }
    if ((status = adopt_or_write(request, context, op, who, out)) != OK)
        return status;
    out->has_id = result->status == OK || op.has_id;
    memcpy(out->id, result->status == OK ? result->id : op.id, ID_SIZE);
    if (result->status == OK && standing_of(node) != STANDING_ENROLLED && unsubscribes(&op))
        out->result.warnings |= 1u << WARNING_CUT_OFF;
    return OK;
}
