/* SPDX-License-Identifier: MPL-2.0 */
/* server.c - Run control requests, and reply when the turn commits.
 *
 * One list holds all requests in order of arrival, including the parked ones that have to
 * wait. */
#include "daemon/control/server.h"
#include "chapterd/control.h"
#include "daemon/control/history/history_index.h"
#include "daemon/control/parse.h"
#include "daemon/control/request.h"
#include "daemon/control/search/lookup.h"
#include "daemon/gate/member_index.h"
#include "daemon/held/held.h"
#include "daemon/members/authors.h"
#include "daemon/members/lapse.h"
#include "daemon/own/batch.h"
#include "daemon/records/day_start.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/serve.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/damage.h"
#include "daemon/turn/full.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/words.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BULK_OPS_MIN 64
#define BULK_WAIT_MS 500
#define OPENING_WAIT_MS 3000 /* well below a client's timeout */
#define BULK_RETRY_MS 5
#define ONE_MEMBER_SIZE 1024       /* a request of this size is taken to be about one member */
#define RERUN_SIZE_MAX (64 * 1024) /* a larger write is not kept until its turn is committed */

/* --- the list ----------------------------------------------------------------------------- */

static void request_free(struct request *request)
{
    free(request->bytes);
    free(request->verified);
    free(request->listed);
    free(request->despite);
    free(request);
}

void server_settle(struct node *node)
{
    struct request **at = &node->server->first;

    if (node->turn->out_count != 0) /* the errors of a failed turn are still unsent */
        return;
    while (*at != NULL) {
        struct request *request = *at;

        if (request->stage != REQUEST_ANSWERED) {
            at = &request->next;
            continue;
        }
        *at = request->next;
        request_free(request);
    }
}

static struct request *request_new(struct node *node, const struct transport_message *message)
{
    struct request *request = calloc(1, sizeof *request);
    struct request **end = &node->server->first;

    if (request == NULL)
        return NULL;
    if ((request->bytes = malloc(message->data.size + 1)) == NULL) {
        free(request);
        return NULL;
    }
    memcpy(request->bytes, message->data.data, message->data.size);
    request->size = message->data.size;
    request->node = node;
    request->link = message->link;
    request->uid = message->uid;
    request->arrived_ms = turn_now(node);
    while (*end != NULL)
        end = &(*end)->next;
    *end = request;
    return request;
}

/* --- answers ------------------------------------------------------------------------------ */

static void write_preamble(struct mp_writer *writer, const struct request *request,
                           enum status code)
{
    mp_writer_reset(writer);
    mp_write_array(writer, 4);
    mp_write_uint(writer, CONTROL_VERSION);
    mp_write_uint(writer, request->id);
    mp_write_uint(writer, (uint64_t)code);
}

static void send_error(struct node *node, const struct request *request, enum status status)
{
    uint8_t buffer[2 * CONTROL_TEXT_SIZE + REFUSAL_SIZE_MAX + 64];
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, sizeof buffer);
    write_preamble(&writer, request, status);
    const size_t map = mp_map_begin(&writer);
    refusal_write_cause(&writer, &request->refusal);
    mp_write_key_text(&writer, "error",
                      request->error[0] != '\0' ? request->error : status_text(status));
    refusal_write_field(&writer, &request->refusal);
    mp_write_key_text(&writer, "remedy", request->remedy);
    refusal_write_values(&writer, &request->refusal);
    mp_map_end(&writer, map);
    turn_send(node, request->link, mp_writer_bytes(&writer));
}

/* A request that only reads runs again if its turn fails.  So does a finished backup or check,
 * because its result does not depend on that turn. */
static bool may_run_again(const struct request *request)
{
    return request->backup_bytes != 0 || request->verified != NULL ||
           (request->command != NULL && request->command->kind != COMMAND_WRITES &&
            request->command->kind != COMMAND_ACTS);
}

/* All the work of such a write is rolled back with its turn, so it can start from scratch. */
static bool may_start_again(const struct request *request)
{
    return request->command != NULL && request->command->kind == COMMAND_WRITES &&
           !request->has_waited && request->bytes != NULL && request->size <= RERUN_SIZE_MAX;
}

/* These commands must answer on a damaged node, because they report the damage. */
static bool diagnoses(const struct request *request)
{
    static const char *const names[] = { "status", "doctor", "explain", "verify" };

    for (size_t i = 0; i < COUNT_OF(names); i++)
        if (strcmp(request->command->name, names[i]) == 0)
            return true;
    return false;
}

/* Run a diagnosis again after a failed read, which is known as damage by now.  If it fails
 * again, keep the reply.  The turn is still dropped, with anything that the handler has
 * cached. */
static enum status handle_despite_damage(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const unsigned failed_reads = node->turn->damage.failed_reads;

    turn_begin_taking(node);
    const enum status status = request->command->handle(request, writer);

    turn_end_taking(node);
    if (node->turn->damage.failed_reads == failed_reads)
        return status;
    if (status == OK && writer->status == OK &&
        (request->despite = malloc(writer->size)) != NULL) {
        memcpy(request->despite, writer->data, writer->size);
        request->despite_size = writer->size;
    }
    return turn_check(node, STORE_DAMAGED);
}

/* Timers send these even if nothing has changed, so they alone cause no held backup. */
static bool is_bookkeeping(const struct request *request)
{
    static const char *const names[] = { "backup",       "databases.confirm", "export.made",
                                         "import.base",  "import.begin",      "import.listed",
                                         "source.begin", "source.end",        "verify",
                                         "web.serve" };

    for (size_t i = 0; i < COUNT_OF(names); i++)
        if (strcmp(request->command->name, names[i]) == 0)
            return true;
    return false;
}

static enum status handle(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const size_t writes = store_writes(&node->turn->txn);
    const uint64_t seq = batch_newest_seq(node);
    const enum status status = request->command->handle(request, writer);

    if (store_writes(&node->turn->txn) > writes && !is_bookkeeping(request))
        held_note_write(node);
    if (status == STORE_DAMAGED && request->error[0] == '\0')
        (void)turn_check(node, status);
    if (status == OK && ARGUMENT(request, who)->given && !node->turn->failed)
        (void)turn_check(node, authors_note(node, seq, ARGUMENT(request, who)->text));
    return status;
}

/* Queue the reply.  If the turn has already failed, server_fail_all() replies instead. */
static void answer(struct node *node, struct request *request, enum status status,
                   const struct mp_writer *writer)
{
    if (request->stage == REQUEST_PARKED)
        node->server->count--;
    request->stage = REQUEST_ANSWERED;
    if (!may_run_again(request) && !may_start_again(request)) {
        free(request->bytes);
        request->bytes = NULL;
        request->size = 0;
    }
    if (node->turn->failed)
        return;
    if (status == OK)
        turn_send(node, request->link, mp_writer_bytes(writer));
    else
        send_error(node, request, status);
}

static bool room_to_park(const struct node *node, const struct request *request)
{
    size_t bytes = request->size;

    for (const struct request *other = node->server->first; other != NULL; other = other->next)
        if (other->stage == REQUEST_PARKED)
            bytes += other->size;
    return node->server->count < CONTROL_PARKED_MAX && bytes <= CONTROL_PARKED_BYTES_MAX;
}

static void run(struct node *node, struct request *request)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    enum status status;

    /* Replies to writers and followers do not report freshness, so they need not wait for
     * heartbeat signatures to be verified. */
    if (request->command->kind != COMMAND_WRITES && request->command->kind != COMMAND_FOLLOWS)
        beats_take_all_waiting(node);
    mp_writer_init_heap(&writer, CONTROL_SIZE_MAX);
    write_preamble(&writer, request, OK);
    status = request->failed_reads != 0 ? handle_despite_damage(request, &writer)
                                        : handle(request, &writer);
    request->failed_reads += node->turn->damage.has_failed_turn;
    if (status == AGAIN && !node->turn->failed) {
        request->has_waited = true;
        if (request->stage == REQUEST_PARKED)
            return;
        if (room_to_park(node, request)) {
            request->stage = REQUEST_PARKED;
            node->server->count++;
            return;
        }
        status = request_error(request, AGAIN, "try again in three seconds",
                               "the daemon is busy with too many waiting requests");
    }
    /* Roll the turn back if a change cannot be acknowledged. */
    if (status == OK &&
        (writer.status == NO_MEMORY || (writer.status != OK && request->ops != 0)))
        (void)turn_check(node, writer.status);
    if (status == OK && writer.status != OK)
        status = request_error(request, writer.status, "request less data at a time",
                               "the daemon could not build its reply: %s",
                               status_text(writer.status));
    answer(node, request, status, &writer);
}

/* Check the caller's permission.  The file system lets the owner, root and the socket's group
 * connect.  The group may run only SHOWS commands. */
static enum status check_asker(struct request *request)
{
    const struct self *self = request->node->self;
    char remedy[WORDS_QUOTED_SIZE(sizeof self->dir) + 64];
    char path[WORDS_QUOTED_SIZE(sizeof self->dir)];

    if (request->command->kind == COMMAND_SHOWS || request->uid == 0 ||
        request->uid == self->owner)
        return OK;
    (void)words_quote(path, sizeof path, self->dir);
    (void)snprintf(remedy, sizeof remedy, "sudo chapterctl -s %s/" CONTROL_SOCKET_NAME " ...",
                   path);
    return request_error(request, DENIED, remedy,
                         "only root and the user that runs chapterd may run this command. "
                         "Users in the socket's group may run commands that show no personal "
                         "data, such as status, counts and explain.");
}

void server_on_message(struct node *node, const struct transport_message *message)
{
    struct request *request;
    enum status status;

    if ((request = request_new(node, message)) == NULL)
        return; /* the client times out and retries */
    /* Waiting for HQ must never cause a refusal. */
    if (node->server->crowded_turn != node->turn->number && !room_to_park(node, request)) {
        node->server->crowded_turn = node->turn->number;
        server_turn(node);
    }
    if ((status = parse_request(request)) != OK || (status = check_asker(request)) != OK)
        answer(node, request, status, NULL);
    else if (node->turn->failed)
        answer(node, request, node->turn->error, NULL);
    else
        run(node, request);
}

/* --- parked requests ---------------------------------------------------------------------- */

void server_turn(struct node *node)
{
    for (struct request *request = node->server->first; request != NULL && !node->turn->failed;
         request = request->next)
        if (request->stage == REQUEST_PARKED && request->command->kind != COMMAND_FOLLOWS)
            run(node, request);
}

bool server_turn_signed(struct node *node)
{
    for (struct request *request = node->server->first; request != NULL && !node->turn->failed;
         request = request->next) {
        if (request->stage != REQUEST_PARKED || request->command->kind != COMMAND_FOLLOWS)
            continue;
        run(node, request);
        if (request->stage == REQUEST_ANSWERED)
            return true;
    }
    return false;
}

int64_t server_next_ms(const struct node *node)
{
    int64_t due = node->turn->out_count != 0 ? turn_now(node) : INT64_MAX;

    for (struct request *request = node->server->first; request != NULL;
         request = request->next)
        if (request->stage == REQUEST_PARKED && request->due_ms < due)
            due = request->due_ms;
    return due;
}

/* --- shutdown and failures ---------------------------------------------------------------- */

void server_drop_all(struct node *node)
{
    while (node->server->first != NULL) {
        struct request *request = node->server->first;

        node->server->first = request->next;
        request_free(request);
    }
    node->server->count = 0;
}

static void say_damaged(struct request *request, const char *what)
{
    const char *chapter = damage_of_copies(request->node);

    if (chapter != NULL && !request->node->turn->damage.is_local)
        (void)request_refuse(
            request, REFUSAL("copy-damaged"), STORE_DAMAGED,
            "chapterctl status   (try again once it shows no damaged copy)",
            "this node's copy of the data of %s is damaged, and is being fetched "
            "again. %s.",
            chapter, what);
    else
        (void)request_refuse(request, REFUSAL("store-damaged"), STORE_DAMAGED,
                             full_remedy(FULL_DAMAGED), "%s, and this request needs it. %s.",
                             full_text(FULL_DAMAGED), what);
}

/* Set the error of a failed turn.  An import or its undo consists of many requests, and the
 * earlier ones may have succeeded. */
static void say_why(struct request *request, enum status status)
{
    const enum full_cause cause = request->node->turn->full_cause;
    const char *what = request->command != NULL && ARGUMENT(request, import)->given
                           ? "The import stopped, but its earlier changes are saved (see "
                             "chapterctl import list)"
                           : "Nothing was changed";

    if (status == STORE_DAMAGED && !store_is_gone(request->node->turn->store))
        say_damaged(request, what);
    else if (status == NO_SPACE || status == STORE_DAMAGED)
        (void)request_error(request, status, full_remedy(cause), "%s. %s.", full_text(cause),
                            what);
    else if (status == REFUSED)
        (void)request_refuse(
            request, REFUSAL("recovering"), status,
            "chapterctl status   (shows the progress of the recovery)",
            "other nodes have just shown that this chapter must recover first. %s.", what);
    else
        (void)request_error(request, status, "check the daemon's log, then try again",
                            "the store failed (%s). %s.", status_text(status), what);
}

/* Prepare a request of a dropped turn to run again.  Return false if it must fail. */
static bool reset(struct request *request, bool by_read)
{
    if (request->failed_reads != 0)
        return request->failed_reads == 1 && diagnoses(request) && may_run_again(request);
    if (may_run_again(request))
        return true;
    if (!by_read || !may_start_again(request))
        return false;
    struct request fresh = { .next = request->next,
                             .node = request->node,
                             .link = request->link,
                             .uid = request->uid,
                             .bytes = request->bytes,
                             .size = request->size,
                             .arrived_ms = request->arrived_ms,
                             .stage = request->stage };

    free(request->listed);
    *request = fresh;
    return parse_request(request) == OK && check_asker(request) == OK;
}

void server_fail_all(struct node *node, enum status status, bool by_read)
{
    for (struct request *request = node->server->first; request != NULL;
         request = request->next) {
        if (request->stage != REQUEST_ANSWERED)
            continue;
        if (request->despite != NULL) {
            turn_send(node, request->link, slice_of(request->despite, request->despite_size));
            continue;
        }
        if (reset(request, by_read)) {
            request->stage = REQUEST_PARKED;
            request->due_ms = turn_now(node);
            node->server->count++;
            continue;
        }
        say_why(request, status);
        send_error(node, request, status);
        request->ops = 0;
    }
}

/* Make a write wait if an earlier write is parked or the turn has reached its limit of
 * changes. */
static bool must_queue(struct request *request)
{
    size_t ops = 0;

    for (const struct request *other = request->node->server->first;
         other != NULL && other != request; other = other->next) {
        if (other->stage == REQUEST_PARKED && other->command->kind == COMMAND_WRITES &&
            (!other->awaits_index || other->link == request->link)) {
            request->awaits_index = other->awaits_index;
            request->due_ms = other->due_ms;
            return true;
        }
        if (other->stage == REQUEST_ANSWERED)
            ops += other->ops;
    }
    if (ops < CONTROL_TURN_OPS_MAX)
        return false;
    request->due_ms = turn_now(request->node);
    return true;
}

/* R23.6, R23.8: when a count date begins, writes wait until the members have been counted.
 * They also wait for the day's lapses, unless the request is to make those. */
static enum status await_count(struct request *request)
{
    struct node *node = request->node;
    const enum standing standing = standing_of(node);

    /* R4.5: such a chapter neither counts nor lapses, so the wait would not end. */
    if (standing == STANDING_SUSPENDED || standing == STANDING_REVOKED)
        return OK;
    if (!day_start_holds(node) &&
        (strcmp(request->command->name, "members.lapse") == 0 || !lapse_holds(node)))
        return OK;
    if (turn_now(node) >= request->arrived_ms + OPENING_WAIT_MS && damage_holds_count(node)) {
        say_why(request, STORE_DAMAGED);
        return STORE_DAMAGED;
    }
    if (node->turn->full_since_ms != 0 &&
        turn_now(node) >= request->arrived_ms + 2 * (int64_t)FULL_PAUSE_MS) {
        say_why(request, NO_SPACE);
        return NO_SPACE;
    }
    node->day_start->urgent |=
        node->day_start->wanted && turn_now(node) >= request->arrived_ms + OPENING_WAIT_MS;
    request->due_ms = turn_now(node) + DAY_START_RETRY_MS;
    return AGAIN;
}

/* With a full disk, each failed turn would drop the index again. */
static bool may_await_index(const struct node *node)
{
    return node->turn->full_since_ms == 0 && node->server->crowded_turn != node->turn->number;
}

/* After a failure, the search that needs the index tries again and reports it. */
static enum status await_index(struct request *request, enum status prepared)
{
    request->awaits_index = prepared == AGAIN;
    return request->awaits_index ? request_continue_later(request) : OK;
}

enum status server_await_members(struct request *request, unsigned kinds)
{
    struct node *node = request->node;

    return await_index(request, may_await_index(node) ? member_index_prepare(node, kinds) : OK);
}

enum status server_await_edits(struct request *request, uint64_t since_s)
{
    struct node *node = request->node;
    const bool may_wait = may_await_index(node) && turn_read(node) != NULL;

    return await_index(request, may_wait ? history_index_prepare_edits(node, since_s) : OK);
}

enum status server_await_writes(struct request *request)
{
    struct node *node = request->node;

    return await_index(request,
                       may_await_index(node) ? history_index_prepare_writes(node) : OK);
}

static bool enters_one_member(const struct request *request)
{
    return request->size <= ONE_MEMBER_SIZE && !ARGUMENT(request, import)->given &&
           (strcmp(request->command->name, "members.apply") == 0 ||
            strcmp(request->command->name, "members.save") == 0);
}

/* The first member number after a start is compared with those of all members.  A client that
 * enters one member asks for likely duplicates next, and one pass can prepare for both. */
static enum status await_numbers(struct request *request)
{
    static const char field[] = "external_id";

    if (request->size == 0 ||
        memmem(request->bytes, request->size, field, strlen(field)) == NULL)
        return await_index(request, OK);
    if (!request->node->member_index->is_complete[BY_NUMBER] && enters_one_member(request))
        return server_await_members(request, LOOKUP_KEYS);
    return server_await_members(request, MEMBER_KEY(BY_NUMBER));
}

/* Name the cause of a failure of signing_ready_for(), which returned status. */
static struct refusal why_not_signing(struct node *node, enum status status)
{
    if (status == AGAIN)
        return signing_roster_missing(node) ? REFUSAL("not-joined-yet") : REFUSAL("busy");
    if (!signing_own_key_in_force(node))
        return REFUSAL("old-key");
    if (standing_of(node) == STANDING_REVOKED)
        return REFUSAL("revoked");
    return standing_of(node) == STANDING_SUSPENDED ? REFUSAL("suspended")
                                                   : REFUSAL("recovering");
}

enum status server_pace(struct request *request, size_t ops)
{
    struct node *node = request->node;
    const int64_t now = turn_now(node);

    if (ops < BULK_OPS_MIN || now >= request->arrived_ms + BULK_WAIT_MS ||
        node->server->crowded_turn == node->turn->number ||
        !serve_hq_falls_behind(node, batch_newest_seq(node)))
        return OK;
    request->due_ms = now + BULK_RETRY_MS;
    return AGAIN;
}

enum status server_may_write(struct request *request)
{
    return server_may_write_for(request, SIGNING_ANYTHING);
}

enum status server_may_write_for(struct request *request, enum signing_purpose purpose)
{
    struct node *node = request->node;
    const char *error = "";
    const char *remedy = "";
    enum status status;

    if (request->command->kind == COMMAND_WRITES && must_queue(request))
        return AGAIN;
    status = signing_ready_for(node, purpose, &error, &remedy);
    if (status == OK)
        return await_numbers(request) == AGAIN ? AGAIN : await_count(request);
    /* Wait only during startup.  After that, HQ's roster could take a long time to arrive. */
    if (status != AGAIN || turn_now(node) >= signing_wait_end_ms(node))
        return request_refuse(request, why_not_signing(node, status), REFUSED, remedy, "%s",
                              error);
    request->due_ms = signing_wait_end_ms(node);
    return AGAIN;
}
