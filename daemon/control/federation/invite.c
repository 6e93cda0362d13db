/* SPDX-License-Identifier: MPL-2.0 */
/* invite.c - Handle "invite" and "chapters.rekey", and list, approve and revoke invitations. */
#include "daemon/control/commands.h"
#include "daemon/control/federation/roster.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/hq/enrol.h"
#include "daemon/hq/invitation.h"
#include "daemon/members/authors.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define TTL_S_MAX (366ull * 86400)

static void log_invitation(const struct request *request, const char *event, const char *code)
{
    char who[AUTHOR_SIZE];

    request_name_writer(request, who, sizeof who);
    for (char *quote = who; (quote = strchr(quote, '"')) != NULL;)
        *quote = '\''; /* it would end the value */
    log_event(LOG_NOTICE, "event=%s chapter=%s uid=%lld who=\"%s\"", event, code,
              (long long)request->uid, who);
}

/* --- invite ------------------------------------------------------------------------------- */

/* Copy a text argument, or the default if it was not given. */
static bool text_argument(const struct argument *argument, const char *otherwise, char *out,
                          size_t size)
{
    return slice_copy_text(argument->given ? argument->text : slice_of_text(otherwise), out,
                           size);
}

static void write_token(struct request *request, struct mp_writer *writer, uint64_t expires,
                        const char *token)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", ARGUMENT(request, chapter)->code);
    mp_write_text(writer, "expires");
    value_write_time(writer, expires);
    roster_write_notes(request, writer);
    mp_write_key_text(writer, "token", token);
    mp_map_end(writer, map);
}

/* Name the cause of a failure of enrol_invite(). */
static struct refusal refusal_of(const struct request *request, enum status status)
{
    switch (status) {
    case INVALID:
        return roster_invalid_argument(request);
    case EXISTS:
        return REFUSAL("code-taken", .field = "chapter");
    case TOO_LARGE:
        return REFUSAL("too-many-chapters");
    case REFUSED:
        return REFUSAL("no-address");
    default:
        return (struct refusal){ 0 };
    }
}

enum status control_invite(struct request *request, struct mp_writer *writer)
{
    const struct argument *ttl = ARGUMENT(request, ttl_s);
    const struct argument *records_max = ARGUMENT(request, records_max);
    const struct argument *bytes_max = ARGUMENT(request, bytes_max);
    struct invite_terms terms = { .ttl_s = ttl->number,
                                  .region = ARGUMENT(request, region)->text,
                                  .records_max = records_max->number,
                                  .bytes_max = bytes_max->number,
                                  .approve = ARGUMENT(request, approve)->flag };
    const char *code = ARGUMENT(request, chapter)->code;
    struct node *node = request->node;
    const char *error = NULL;
    char token[TOKEN_SIZE_MAX];
    char name[NAME_SIZE_MAX];
    char country[3];
    uint64_t expires = 0;
    enum status status;

    if (!node->self->is_hq)
        return request_refuse(
            request, REFUSAL("hq-only"), REFUSED, "ask HQ to run: chapterctl invite CHAPTER",
            "only HQ can invite chapters, and this node is %s", node->self->code);
    if (!text_argument(ARGUMENT(request, name), code, name, sizeof name) ||
        !text_argument(ARGUMENT(request, country), "", country, sizeof country))
        return request_refuse(request, roster_invalid_argument(request), USAGE,
                              "use a shorter name and a two-letter country code",
                              "the chapter's name or country is too long");
    if (ttl->given && (ttl->number == 0 || ttl->number > TTL_S_MAX))
        return request_error(request, USAGE, "omit --ttl to use the default of 72 hours",
                             "an invitation must be valid for between one second and one year");
    if ((records_max->given && records_max->number == 0) ||
        (bytes_max->given && bytes_max->number == 0))
        return request_error(
            request, USAGE,
            "omit --records-max and --bytes-max to use the defaults of 200000 records and 256M",
            "a chapter's limits must be at least one record and one byte");
    if ((status = roster_read_type(request, &terms.is_group)) != OK)
        return status;
    status = enrol_invite(node, code, name, country, &terms, token, &expires, &error);
    if (status != OK)
        return request_refuse(request, refusal_of(request, status), status,
                              "chapterctl chapters list", "%s",
                              error != NULL ? error : status_text(status));
    log_invitation(request, "invited", code);
    write_token(request, writer, expires, token);
    return OK;
}

/* Invite a chapter that lost its keys.  The node that presents the token takes its place. */
enum status control_chapters_rekey(struct request *request, struct mp_writer *writer)
{
    const struct argument *ttl = ARGUMENT(request, ttl_s);
    const struct invite_terms terms = { .ttl_s = ttl->number,
                                        .approve = ARGUMENT(request, approve)->flag,
                                        .rekey = true };
    const char *code = ARGUMENT(request, chapter)->code;
    struct node *node = request->node;
    const char *error = NULL;
    char token[TOKEN_SIZE_MAX];
    uint64_t expires = 0;
    enum status status;

    if (!node->self->is_hq)
        return request_error(request, REFUSED, "ask HQ to run: chapterctl chapters rekey",
                             "only HQ can replace a chapter's keys, and this node is %s",
                             node->self->code);
    if (ttl->given && (ttl->number == 0 || ttl->number > TTL_S_MAX))
        return request_error(request, USAGE, "omit --ttl to use the default of 72 hours",
                             "a token must be valid for between one second and one year");
    status = enrol_invite(node, code, roster_name_of(node, code), "", &terms, token, &expires,
                          &error);
    if (status != OK)
        return request_error(request, status, "chapterctl chapters list", "%s",
                             error != NULL ? error : status_text(status));
    log_invitation(request, "rekey_invited", code);
    write_token(request, writer, expires, token);
    return OK;
}

/* --- list, approve and revoke ------------------------------------------------------------- */

static const char *state_of(const struct invitation *invitation, uint64_t now_s)
{
    if (invitation->used)
        return "used";
    if (!invitation_is_open(invitation, now_s))
        return "expired";
    return invitation->waiting ? "waiting" : "open";
}

/* Once the chapter has joined, its region and type are those of the roster. */
static void write_invitation(struct mp_writer *writer, const struct node *node,
                             const uint8_t hash[HASH_SIZE], const struct invitation *invitation,
                             uint64_t now_s)
{
    const struct roster_node *joined =
        invitation->used || invitation->rekey ? roster_find(node, invitation->code) : NULL;
    const char *region = joined != NULL ? joined->entry.region : invitation->region;
    const bool is_group = joined != NULL ? joined->entry.is_group : invitation->is_group;
    const bool known = invitation->used || invitation->waiting;
    char id[INVITATION_ID_SIZE];

    invitation_id(hash, id);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "address", invitation->address);
    mp_write_key_text(writer, "chapter", invitation->code);
    mp_write_text(writer, "expires");
    value_write_time(writer, invitation->expires);
    mp_write_key_text(writer, "id", id);
    value_write_key_hex(writer, "key", known ? invitation->curve_key : NULL, KEY_SIZE);
    mp_write_key_text(writer, "name", invitation->name);
    value_write_key_text(writer, "region", slice_of_text(region));
    mp_write_key_text(writer, "state", state_of(invitation, now_s));
    mp_write_key_text(writer, "type", is_group ? "group" : "chapter");
    mp_map_end(writer, map);
}

static enum status only_at_hq(struct request *request)
{
    return request_error(request, REFUSED, "ask HQ's operator to run this command",
                         "only HQ manages invitations, and this node is %s",
                         request->node->self->code);
}

enum status control_invite_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer list = { 0 };
    struct store_txn *txn;
    uint8_t hash[HASH_SIZE];
    struct invitation invitation;
    struct slice value;
    size_t count = 0;
    enum status status;

    if (!request->node->self->is_hq)
        return only_at_hq(request);
    if ((status = request_read(request, &txn)) != OK)
        return status;
    mp_writer_init_heap(&list, CONTROL_SIZE_MAX);
    status = store_next_invite(txn, NULL, hash, &value);
    while (status == OK && (status = invitation_read(value, &invitation)) == OK) {
        write_invitation(&list, request->node, hash, &invitation, today_stamp_s(request->node));
        count++;
        status = store_next_invite(txn, hash, hash, &value);
    }
    if (status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "invitations");
    mp_write_array(writer, count);
    mp_write_part(writer, &list);
    mp_map_end(writer, map);
    return list.status;
}

/* Find the invitation that the request names.  It must be unused. */
static enum status find(struct request *request, uint8_t out_hash[HASH_SIZE],
                        struct invitation *out_invitation)
{
    char id[INVITATION_ID_SIZE] = "";
    struct store_txn *txn;
    enum status status;

    if (!request->node->self->is_hq)
        return only_at_hq(request);
    if ((status = server_may_write(request)) != OK ||
        (status = request_read(request, &txn)) != OK)
        return status;
    (void)slice_copy_text(ARGUMENT(request, invitation)->text, id, sizeof id);
    status = invitation_find(txn, id, out_hash, out_invitation);
    if (status == NOT_FOUND)
        return request_refuse(request, REFUSAL("gone"), NOT_FOUND, "chapterctl invite list",
                              "there is no such invitation");
    if (status != OK)
        return request_store_error(request, status);
    if (out_invitation->used)
        return request_refuse(
            request, REFUSAL("invitation-used"), REFUSED,
            "to exclude the chapter permanently: chapterctl chapters revoke CHAPTER",
            "%s has already used that invitation to join", out_invitation->code);
    return OK;
}

static void answer_invitation(struct request *request, struct mp_writer *writer,
                              const uint8_t hash[HASH_SIZE],
                              const struct invitation *invitation)
{
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "invitation");
    write_invitation(writer, request->node, hash, invitation, today_stamp_s(request->node));
    mp_map_end(writer, map);
}

enum status control_invite_approve(struct request *request, struct mp_writer *writer)
{
    struct invitation invitation = { .waiting = false };
    uint8_t hash[HASH_SIZE];
    const char *error = NULL;
    enum status status;

    if ((status = find(request, hash, &invitation)) != OK)
        return status;
    if (!invitation.waiting)
        return request_refuse(request, REFUSAL("invitation-unused"), REFUSED,
                              "wait until the chapter has run: chapterd join",
                              "no chapter has asked to join with that invitation yet");
    status = enrol_approve(request->node, hash, &invitation, &error);
    if (status == AGAIN) {
        request->due_ms = turn_now(request->node);
        return AGAIN;
    }
    if (status != OK)
        return request_error(request, status, "chapterctl invite list", "%s", error);
    log_invitation(request, "approved", invitation.code);
    invitation.used = true;
    answer_invitation(request, writer, hash, &invitation);
    return OK;
}

enum status control_invite_revoke(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct invitations_open open;
    struct invitation invitation = { .waiting = false };
    uint8_t hash[HASH_SIZE];
    enum status status;

    if ((status = find(request, hash, &invitation)) != OK)
        return status;
    if (turn_write(node) == NULL)
        return request_store_error(request, node->turn->error);
    if ((status = store_delete_invite(&node->turn->txn, hash)) != OK ||
        (status =
             invitation_find_open(&node->turn->txn, today_stamp_s(request->node), &open)) != OK)
        return request_store_error(request, turn_check(node, status));
    enrol_note_open(node, &open);
    log_invitation(request, "invitation_revoked", invitation.code);
    answer_invitation(request, writer, hash, &invitation);
    return OK;
}
