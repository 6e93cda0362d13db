/* SPDX-License-Identifier: MPL-2.0 */
/* save.c - Handle "members.save", which finds, compares and writes one member in a single step.
 *
 * Nothing can come between these steps.  Two programs therefore cannot both create a member for
 * one external id, or both replace the same version. */
#include "daemon/control/commands.h"
#include "daemon/control/history/history_index.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/operation.h"
#include "daemon/control/search/lookup.h"
#include "daemon/control/search/search_index.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/members/authors.h"
#include "daemon/own/history.h"
#include "daemon/records/removals.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/text_key.h"

#include <string.h>

struct save {
    struct request *request;
    struct write_op op;                /* without an id, it creates a member */
    char version[RECORD_VERSION_SIZE]; /* of the member who was found */
    struct slice external_id;
    struct traits traits; /* of the new fields */
    char transferred_to[CODE_SIZE];
    uint64_t transfer_entry; /* in the history; the newest one counts */
    bool unsubscribed;
    unsigned warnings;
};

/* --- finding the member ------------------------------------------------------------------- */

static void choose(struct save *save, const struct found_member *member)
{
    struct slice mail;

    save->unsubscribed =
        record_view_text(&member->view, "mail", &mail) && operation_refuses_mail(mail);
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

/* Check for a member who was entered without an external id, but is certainly this person. */
static bool is_same_person(const struct save *save, const struct traits *stored)
{
    const uint64_t *given = save->traits.keys;

    return stored->keys[TRAIT_EXTERNAL_ID] == 0 && given[TRAIT_EMAIL] != 0 &&
           given[TRAIT_NAME] != 0 && stored->keys[TRAIT_EMAIL] == given[TRAIT_EMAIL] &&
           stored->keys[TRAIT_NAME] == given[TRAIT_NAME];
}

/* Choose the one member who matches by this trait, if there is one.  Never guess among
 * several. */
static enum status find_by_trait(struct save *save, enum trait trait)
{
    struct node *node = save->request->node;
    struct lookup lookup = {
        .node = node, .feed = node->feeds->own, .trait = trait, .key = save->traits.keys[trait]
    };
    struct found_member member;
    char ids[2][UUID_TEXT_SIZE];
    enum status status;

    while ((status = lookup_next(&lookup, &member)) == OK) {
        if (trait == TRAIT_EMAIL ? !is_same_person(save, &lookup.traits)
                                 : !lookup_has_external_id(&member, save->external_id))
            continue;
        uuid_format(member.change.id, ids[save->op.has_id]);
        if (save->op.has_id)
            return request_error(save->request, EXISTS, "correct or remove one of them",
                                 "the members %s and %s both have this %s", ids[0], ids[1],
                                 trait == TRAIT_EMAIL ? "name and e-mail address"
                                                      : "external id");
        choose(save, &member);
    }
    return status == NOT_FOUND ? OK : request_store_error(save->request, status);
}

static enum status note_transfer(void *context, uint64_t number, uint64_t time_s,
                                 struct slice value)
{
    struct save *save = context;
    struct history_entry entry;
    struct traits traits;
    enum status status;

    (void)time_s;
    if (number <= save->transfer_entry || !history_read(value, &entry))
        return OK;
    for (enum trait trait = 0; trait < TRAIT_COUNT; trait++)
        if (!traits_key(trait, history_text(entry.before, traits_field(trait)),
                        &traits.keys[trait]))
            return NO_MEMORY;
    if (!lookup_same_external_id(history_text(entry.before, "external_id"),
                                 save->external_id) &&
        !is_same_person(save, &traits))
        return OK;
    status = transfers_destination(save->request->node, entry.id, save->transferred_to);
    if (status == OK)
        save->transfer_entry = number;
    return status == NOT_FOUND ? OK : status;
}

/* The chapter's own tool may still list a member who was transferred.  As in an import, refuse
 * to add that member again, because HQ would count the person twice. */
static enum status check_transferred(struct save *save)
{
    enum status status;

    if (save->op.again || !transfers_ever(save->request->node))
        return OK;
    if ((status = history_index_transfers(save->request->node, &save->traits, note_transfer,
                                          save)) != OK)
        return request_store_error(save->request, status);
    if (save->transferred_to[0] == '\0')
        return OK;
    return request_refuse(
        save->request, REFUSAL("transferred", .chapter = save->transferred_to), REFUSED,
        "if they have rejoined or this is someone else, repeat the request with again=true",
        "this member was transferred to the chapter %s and is not added again",
        save->transferred_to);
}

static enum status find_by_external_id(struct save *save)
{
    struct request *request = save->request;
    bool complete;
    enum status status;

    if (save->op.remove ||
        !mp_map_get_text(save->op.fields, "external_id", &save->external_id) ||
        text_trim(save->external_id).size == 0)
        return request_refuse(request, REFUSAL("required", .field = "external_id"), INVALID, "",
                              "external_id: is required");
    if (!traits_of_fields(save->op.fields, &save->traits))
        return NO_MEMORY;
    if ((status = search_index_await(request, request->node->feeds->own, &complete)) != OK ||
        (status = find_by_trait(save, TRAIT_EXTERNAL_ID)) != OK || save->op.has_id ||
        (status = find_by_trait(save, TRAIT_EMAIL)) != OK || save->op.has_id)
        return status;
    return check_transferred(save);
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

/* A write by external id repeats another program's record, like a row of a list.  That program
 * may not know that the member has unsubscribed or lapsed.  So, as in an import, the write ends
 * no unsubscription, and a blank status means nothing.  `kept` receives the remaining
 * fields. */
static enum status treat_as_row(struct save *save, struct mp_writer *kept)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;

    mp_reader_init_validated(&reader, save->op.fields);
    mp_writer_init_heap(kept, CONTROL_SIZE_MAX);
    const size_t map = mp_map_begin(kept);
    for (size_t left = mp_read_map(&reader, SIZE_MAX); left > 0; left--) {
        const struct slice name = mp_read_key(&reader, &last);
        const bool blank = mp_peek(&reader) == MP_NIL;
        const struct slice value = mp_read_raw(&reader, CONTROL_SIZE_MAX);
        struct slice mail;

        if (save->unsubscribed && slice_is_text(name, "mail")) {
            if (!mp_map_get_text(save->op.fields, "mail", &mail) ||
                !operation_refuses_mail(mail))
                save->warnings |= 1u << WARNING_MAIL_KEPT;
        } else if (!blank || !slice_is_text(name, "status")) {
            mp_write_str(kept, name);
            mp_write_raw(kept, value);
        }
    }
    mp_map_end(kept, map);
    save->op.fields = mp_writer_bytes(kept);
    save->op.listed = true;
    return kept->status;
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
    CLEANUP(mp_writer_done) struct mp_writer kept = { 0 };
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
    if (ARGUMENT(request, by)->given && (status = treat_as_row(&save, &kept)) != OK)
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
