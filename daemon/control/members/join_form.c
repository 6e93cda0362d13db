/* SPDX-License-Identifier: MPL-2.0 */
/* join_form.c - Check a form's fields, and add its applicant unless the form is a repeat. */
#include "daemon/control/members/join_form.h"
#include "daemon/control/members/operation.h"
#include "daemon/control/server.h"
#include "daemon/gate/member_index.h"
#include "daemon/members/authors.h"
#include "daemon/own/history.h"
#include "daemon/records/census.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/base/text_key.h"
#include "proto/base/words.h"
#include "proto/fields.h"
#include "proto/members/application.h"
#include "proto/members/death.h"
#include "proto/scope.h"

#include <ctype.h>

#define JOIN_FORM_KEYS (MEMBER_KEY(BY_PERSON) | MEMBER_KEY(BY_ADDRESS))

/* A form may set these standard fields, and any custom field that the daemon does not write. */
#define OPEN_FIELDS "city country email kind language mail member_class name phone"
#define RESERVED_FIELDS                                                                        \
    FIELDS_ALL "id chapter seq " ANSWERS_FIELD " " HOME_FIELD " " DEATH_FIELD

static bool is_full(struct node *node)
{
    return census_own_applicants(node) >= JOIN_FORM_WAITING_MAX;
}

bool join_form_is_closed(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    char last[META_NAME_SIZE] = "";
    char key[META_NAME_SIZE];
    struct slice token, scope;

    while (txn != NULL && store_next_meta(txn, META_API_TOKEN, last, key, &token) == OK) {
        if (mp_map_get_text(token, "scope", &scope) && scope_of(scope) == SCOPE_APPLY)
            return is_full(node);
        memcpy(last, key, sizeof last);
    }
    return false;
}

/* An import would read a custom field such as "Expires" as the standard one. */
static bool is_reserved(struct slice name)
{
    char folded[FIELD_NAME_MAX + 1];

    if (!slice_copy_text(text_trim(name), folded, sizeof folded))
        return false; /* the gate refuses it */
    for (char *letter = folded; *letter != '\0'; letter++)
        *letter = (char)(*letter == ' ' ? '_' : tolower((uint8_t)*letter));
    return words_contain(OPEN_FIELDS, folded)
               ? !slice_is_text(name, folded)
               : words_contain(RESERVED_FIELDS, folded) || strncmp(folded, "hq_", 3) == 0 ||
                     field_is_internal(slice_of_text(folded));
}

static enum status check_fields(struct request *request, struct slice fields)
{
    struct mp_fields field = mp_fields_of_validated(fields, SIZE_MAX, SIZE_MAX);
    struct slice text;

    while (mp_fields_next(&field)) {
        char quote[CONTROL_QUOTE_SIZE];

        if (is_reserved(field.name) && !value_is_removal(field.raw) &&
            !(slice_is_text(field.name, "status") && slice_is_text(field.raw, "\xa7pending")))
            return request_refuse(
                request, REFUSAL("automatic", .field = request_quote(field.name, quote)),
                INVALID, "leave it out", "%s: cannot be set by a join form", quote);
    }
    if (!mp_map_get_text(fields, "email", &text) || text_trim(text).size == 0)
        return request_refuse(request, REFUSAL("required", .field = "email"), INVALID, "",
                              "email: is required");
    return OK;
}

/* Write the form's filled fields and those of the daemon, in the order of their names. */
static void write_fields(struct slice form, bool tagged, struct mp_writer *writer)
{
    static const char *const own[][2] = { { "status", "pending" },
                                          { "tags", KNOWN_ADDRESS_TAG } };
    const size_t own_count = tagged ? 2 : 1;
    const size_t map = mp_map_begin(writer);
    struct mp_fields field = mp_fields_of_validated(form, SIZE_MAX, SIZE_MAX);
    size_t at = 0;

    while (mp_fields_next(&field)) {
        for (; at < own_count && slice_compare(slice_of_text(own[at][0]), field.name) < 0; at++)
            mp_write_key_text(writer, own[at][0], own[at][1]);
        if (!value_is_removal(field.raw) && !is_reserved(field.name)) {
            mp_write_str(writer, field.name);
            mp_write_raw(writer, field.raw);
        }
    }
    for (; at < own_count; at++)
        mp_write_key_text(writer, own[at][0], own[at][1]);
    mp_map_end(writer, map);
}

/* Check whether the person with the form's name and address waits already, or has all that the
 * form asks for. */
static bool is_repeat(struct slice form, const struct slice member[TIERS_ALL])
{
    const enum member_status status = member_status_of(history_text(member, "status"));
    struct slice wanted = SLICE_NONE;

    (void)mp_map_get_text(form, APPLIES_TO_FIELD, &wanted);
    return status == MEMBER_PENDING ||
           ((status == MEMBER_ACTIVE || status == MEMBER_SUSPENDED) &&
            applies_to_includes(history_text(member, APPLIES_TO_FIELD), wanted));
}

/* Add the applicant, or in a trial only check the fields. */
static enum status add(struct request *request, bool trial, bool tagged)
{
    struct op_context context = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer fields = { 0 };
    struct write_op op = { .source = FROM_HAND, .trial = trial, .again = trial };
    struct op_outcome outcome = { 0 };
    char who[AUTHOR_SIZE];
    enum status status;

    mp_writer_init_heap(&fields, CONTROL_SIZE_MAX);
    write_fields(ARGUMENT(request, fields)->text, tagged, &fields);
    if (fields.status != OK)
        return request_store_error(request, fields.status);
    op.fields = mp_writer_bytes(&fields);
    request_name_writer(request, who, sizeof who);
    status = operation_apply(request, &context, op, who, &outcome);
    if (status != OK || outcome.error[0] == '\0')
        return status;
    if (!trial) { /* the trial has passed all rules but the one about erased people */
        log_event(LOG_NOTICE, "event=join_form_dropped");
        return OK;
    }
    status = request_error(request, outcome.status, "", "%s", outcome.error);
    request->refusal = outcome.refusal;
    return status;
}

enum status join_form_save(struct request *request, struct mp_writer *writer)
{
    const struct slice form = ARGUMENT(request, fields)->text;
    struct member_search search;
    enum status status;

    /* The trial has the tag, so that a record which is too large with it is always refused. */
    if ((status = check_fields(request, form)) != OK ||
        (status = server_may_write_for(request, SIGNING_ANYTHING)) != OK ||
        (status = server_await_members(request, JOIN_FORM_KEYS)) != OK ||
        (status = add(request, true, true)) != OK)
        return status;
    if (is_full(request->node))
        return request_refuse(
            request, REFUSAL("too-many-applicants", .limit = JOIN_FORM_WAITING_MAX), REFUSED,
            "send the form again after some of them have been approved or declined",
            "the limit of %d waiting applicants is reached. The form was not stored",
            JOIN_FORM_WAITING_MAX);
    request->ops = 1; /* even a repeat depends on this turn's commit */
    mp_write_map(writer, 0);
    member_index_search(request->node, BY_PERSON, form, &search);
    while (member_index_next(&search))
        if (is_repeat(form, search.values))
            return OK;
    if (search.status == NOT_FOUND)
        member_index_search(request->node, BY_ADDRESS, form, &search);
    const bool known = member_index_next(&search);

    return known || search.status == NOT_FOUND ? add(request, false, known)
                                               : request_store_error(request, search.status);
}
