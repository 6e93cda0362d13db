/* SPDX-License-Identifier: MPL-2.0 */
/* connection.c - Send requests and receive replies over the daemon's control socket.
 *
 * A DEALER socket connects to the daemon's ROUTER.  A request fails at once if no daemon is
 * listening, and never waits longer than its timeout. */
#include "client/library/connection.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <zmq.h>

#include "client/library/socket.h"

#define TIMEOUT_MS_DEFAULT 10000
#define RETRY_MS 250 /* the pause after the daemon answered AGAIN */
#define TICK_MS 250
#define TICK_MS_MAX 1000 /* a longer tick means that this process was kept from running */

/* The library's codes must equal the protocol's status codes. */
#define CODE_IS_STATUS(name, text)                                                             \
    _Static_assert((int)CHAPTERD_##name == (int)(name), "a status without its code");
STATUS_TABLE(CODE_IS_STATUS)
#undef CODE_IS_STATUS
_Static_assert(CHAPTERD_UNDER_WAY_MAX == CONTROL_REQUESTS_MAX, "the daemon's limit");

static int64_t now_ms(void)
{
    struct timespec now;

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* --- opening, closing --------------------------------------------------------------------- */

struct chapterd_client *chapterd_open(const char *socket_path)
{
    struct chapterd_client *client = calloc(1, sizeof *client);

    if (client == NULL)
        return NULL;
    mp_writer_init_heap(&client->request, CONTROL_SIZE_MAX);
    client->timeout_ms = TIMEOUT_MS_DEFAULT;
    if ((client->path = socket_find(socket_path)) == NULL) {
        chapterd_close(client);
        return NULL;
    }
    return client;
}

/* Close the connection and drop its pending requests. */
static void hang_up(struct chapterd_client *client)
{
    while (client->count > 0) {
        struct pending *pending = &client->window[client->first];

        free(pending->reply);
        pending->reply = NULL;
        client->first = (client->first + 1) % CHAPTERD_UNDER_WAY_MAX;
        client->count--;
    }
    /* Stop the monitor's events first, or libzmq would block forever on the closed monitor. */
    if (client->dealer != NULL && client->monitor != NULL)
        (void)zmq_socket_monitor(client->dealer, NULL, 0);
    if (client->monitor != NULL)
        (void)zmq_close(client->monitor);
    if (client->dealer != NULL)
        (void)zmq_close(client->dealer);
    client->monitor = NULL;
    client->dealer = NULL;
}

void chapterd_close(struct chapterd_client *client)
{
    if (client == NULL)
        return;
    hang_up(client);
    while (client->context != NULL && zmq_ctx_term(client->context) != 0 &&
           zmq_errno() == EINTR)
        ;
    mp_writer_done(&client->request);
    value_tree_clear(&client->tree);
    free(client->taken);
    free(client->path);
    free(client);
}

const char *chapterd_socket(const struct chapterd_client *client)
{
    return client->path;
}

void chapterd_set_timeout(struct chapterd_client *client, unsigned milliseconds)
{
    client->timeout_ms = milliseconds;
}

void chapterd_extend_timeout(struct chapterd_client *client, unsigned milliseconds)
{
    client->extra_ms = milliseconds;
}

void chapterd_while_waiting(struct chapterd_client *client, bool (*go_on)(void *context),
                            void *context)
{
    client->go_on = go_on;
    client->go_on_context = context;
}

/* --- failures ----------------------------------------------------------------------------- */

const char *chapterd_error(const struct chapterd_client *client)
{
    return client->error;
}

const char *chapterd_remedy(const struct chapterd_client *client)
{
    return client->remedy;
}

bool chapterd_answered(const struct chapterd_client *client)
{
    return client->answered;
}

const void *chapterd_refusal(const struct chapterd_client *client, size_t *out_size)
{
    if (!client->answered || client->refusal.size == 0)
        return NULL;
    *out_size = client->refusal.size;
    return client->refusal.data;
}

enum chapterd_code connection_fail(struct chapterd_client *client, enum chapterd_code code,
                                   const char *error, const char *remedy)
{
    client->answered = false;
    (void)snprintf(client->error, sizeof client->error, "%s", error);
    (void)snprintf(client->remedy, sizeof client->remedy, "%s", remedy);
    return code;
}

enum chapterd_code connection_no_memory(struct chapterd_client *client)
{
    return connection_fail(client, CHAPTERD_NO_MEMORY, "out of memory", "");
}

/* Report that the daemon is unreachable, and drop all pending requests. */
static enum chapterd_code fail_unreachable(struct chapterd_client *client, const char *error)
{
    hang_up(client);
    return connection_fail(
        client, CHAPTERD_UNREACHABLE, error,
        "start the daemon with chapterd run, or give the path of its socket");
}

static enum chapterd_code fail_malformed(struct chapterd_client *client)
{
    hang_up(client);
    return connection_fail(client, CHAPTERD_INVALID, "the daemon's answer is malformed",
                           "use the client library that came with this version of chapterd");
}

/* --- the connection ----------------------------------------------------------------------- */

/* Try a plain connection, which fails at once if nothing listens.  libzmq would retry
 * forever. */
static enum chapterd_code probe(struct chapterd_client *client)
{
    int error;

    if (strlen(client->path) >= SOCKET_PATH_SIZE)
        return connection_fail(
            client, CHAPTERD_TOO_LARGE, "the socket's path is longer than this system allows",
            "start the daemon with a shorter directory name (chapterd run --dir DIR)");
    error = socket_try(client->path);
    switch (error) {
    case 0:
    case EAGAIN: /* the daemon is running, but its backlog is full */
        return CHAPTERD_OK;
    case ENOENT:
        return fail_unreachable(client, "there is no such socket");
    case ECONNREFUSED:
        return fail_unreachable(client,
                                "nothing listens on the socket, so the daemon has stopped");
    case EACCES:
    case EPERM:
        return connection_fail(client, CHAPTERD_DENIED, "permission denied",
                               "run this as the daemon's user. Members of the socket's group "
                               "may also run some commands, such as status and counts.");
    default:
        return fail_unreachable(client, strerror(error));
    }
}

static bool set_option(void *socket, int option, int value)
{
    return zmq_setsockopt(socket, option, &value, sizeof value) == 0;
}

/* Set up a monitor that reports when the connection is lost. */
static bool watch_connection(struct chapterd_client *client)
{
    char endpoint[64];

    (void)snprintf(endpoint, sizeof endpoint, "inproc://connection-%u", ++client->connections);
    return zmq_socket_monitor(client->dealer, endpoint, ZMQ_EVENT_DISCONNECTED) == 0 &&
           (client->monitor = zmq_socket(client->context, ZMQ_PAIR)) != NULL &&
           set_option(client->monitor, ZMQ_LINGER, 0) &&
           zmq_connect(client->monitor, endpoint) == 0;
}

static enum chapterd_code dial(struct chapterd_client *client)
{
    const int64_t size_max = CONTROL_SIZE_MAX;
    /* libzmq would treat a leading "@" as an abstract socket name. */
    const char *prefix = client->path[0] == '@' ? "./" : "";
    char endpoint[SOCKET_PATH_SIZE + sizeof "ipc://./"];
    const enum chapterd_code code = probe(client);

    if (code != CHAPTERD_OK)
        return code;
    if (client->context == NULL && (client->context = zmq_ctx_new()) == NULL)
        return connection_no_memory(client);
    if ((client->dealer = zmq_socket(client->context, ZMQ_DEALER)) == NULL ||
        !set_option(client->dealer, ZMQ_LINGER, 0) ||
        /* The client's own timeout limits how long the daemon may be silent. */
        !set_option(client->dealer, ZMQ_HANDSHAKE_IVL, 0) ||
        !set_option(client->dealer, ZMQ_SNDTIMEO, (int)client->timeout_ms) ||
        zmq_setsockopt(client->dealer, ZMQ_MAXMSGSIZE, &size_max, sizeof size_max) != 0 ||
        !watch_connection(client))
        return fail_unreachable(client, zmq_strerror(zmq_errno()));
    (void)snprintf(endpoint, sizeof endpoint, "ipc://%s%s", prefix, client->path);
    return zmq_connect(client->dealer, endpoint) == 0
               ? CHAPTERD_OK
               : fail_unreachable(client, zmq_strerror(zmq_errno()));
}

static bool is_readable(void *socket)
{
    int events = 0;
    size_t size = sizeof events;

    return zmq_getsockopt(socket, ZMQ_EVENTS, &events, &size) == 0 &&
           (events & ZMQ_POLLIN) != 0;
}

/* --- requests ----------------------------------------------------------------------------- */

/* Release the answer to the previous request, and clear its error. */
static void forget_answer(struct chapterd_client *client)
{
    free(client->taken);
    client->taken = NULL;
    client->refusal = SLICE_NONE;
    value_tree_clear(&client->tree);
    client->answered = false;
    client->error[0] = '\0';
    client->remedy[0] = '\0';
}

static void write_request(struct chapterd_client *client, const char *command,
                          struct slice arguments)
{
    struct mp_writer *request = &client->request;

    mp_writer_reset(request);
    mp_write_array(request, 4);
    mp_write_uint(request, CONTROL_VERSION);
    mp_write_uint(request, client->next_id);
    mp_write_text(request, command);
    if (arguments.size == 0)
        mp_write_map(request, 0);
    else
        mp_write_raw(request, arguments);
}

enum chapterd_code chapterd_send(struct chapterd_client *client, const char *command,
                                 const void *arguments, size_t size)
{
    const struct mp_writer *request = &client->request;
    enum chapterd_code code = CHAPTERD_OK;
    struct pending *pending;
    int sent;

    forget_answer(client);
    if (client->count == CHAPTERD_UNDER_WAY_MAX)
        return connection_fail(client, CHAPTERD_AGAIN, "too many requests are pending",
                               "receive an answer first");
    /* The connection was lost while no request was pending.  The daemon may be back, so connect
     * again. */
    if (client->count == 0 && client->monitor != NULL && is_readable(client->monitor))
        hang_up(client);
    if (client->dealer == NULL && (code = dial(client)) != CHAPTERD_OK) {
        hang_up(client);
        return code;
    }
    write_request(client, command, slice_of(arguments, size));
    if (request->status == NO_MEMORY)
        return connection_no_memory(client);
    if (request->status != OK)
        return connection_fail(client, CHAPTERD_TOO_LARGE, "the request is too large",
                               "split it into smaller requests");
    do {
        sent = zmq_send(client->dealer, request->data, request->size, 0);
    } while (sent < 0 && zmq_errno() == EINTR);
    if (sent < 0)
        return fail_unreachable(client, zmq_strerror(zmq_errno()));
    pending = &client->window[(client->first + client->count++) % CHAPTERD_UNDER_WAY_MAX];
    pending->done = false;
    pending->reply = NULL;
    pending->id = client->next_id++;
    return CHAPTERD_OK;
}

/* --- replies ------------------------------------------------------------------------------ */

static struct pending *find_pending(struct chapterd_client *client, uint64_t id)
{
    for (size_t i = 0; i < client->count; i++) {
        struct pending *pending = &client->window[(client->first + i) % CHAPTERD_UNDER_WAY_MAX];

        if (pending->id == id)
            return pending;
    }
    return NULL;
}

/* Match a reply with its request and take ownership of *bytes.  A late reply has no request and
 * is ignored.  Returns false if the reply is malformed. */
static bool accept_reply(struct chapterd_client *client, uint8_t **bytes, size_t size)
{
    struct pending *pending;
    struct mp_reader reader;
    struct slice result;
    uint64_t id;
    uint64_t code;

    mp_reader_init(&reader, slice_of(*bytes, size));
    mp_read_array_exact(&reader, 4);
    if (mp_read_uint(&reader, UINT64_MAX) != CONTROL_VERSION)
        return false;
    id = mp_read_uint(&reader, UINT64_MAX);
    code = mp_read_uint(&reader, UINT64_MAX);
    result = mp_read_raw(&reader, CONTROL_SIZE_MAX);
    if (mp_reader_finish(&reader) != OK)
        return false;
    mp_reader_init(&reader, result);
    if (mp_peek(&reader) != MP_MAP)
        return false;
    pending = find_pending(client, id);
    if (pending == NULL || pending->done)
        return true;
    pending->code = code;
    pending->result = result;
    pending->reply = *bytes;
    pending->done = true;
    *bytes = NULL;
    return true;
}

static enum chapterd_code take_message(struct chapterd_client *client)
{
    enum chapterd_code code = CHAPTERD_OK;
    uint8_t *bytes;
    zmq_msg_t message;
    size_t size;

    (void)zmq_msg_init(&message);
    if (zmq_msg_recv(&message, client->dealer, ZMQ_DONTWAIT) < 0) {
        (void)zmq_msg_close(&message);
        return CHAPTERD_OK;
    }
    size = zmq_msg_size(&message);
    if ((bytes = malloc(size + 1)) == NULL) {
        hang_up(client);
        code = connection_no_memory(client);
    } else {
        memcpy(bytes, zmq_msg_data(&message), size);
        if (!accept_reply(client, &bytes, size))
            code = fail_malformed(client);
    }
    free(bytes);
    (void)zmq_msg_close(&message);
    return code;
}

static enum chapterd_code fail_silent(struct chapterd_client *client)
{
    const double seconds = ((double)client->timeout_ms + client->extra_ms) / 1000;
    char error[64];

    (void)snprintf(error, sizeof error, "no answer within %g %s", seconds,
                   client->timeout_ms + client->extra_ms == 1000 ? "second" : "seconds");
    hang_up(client);
    return connection_fail(client, CHAPTERD_TIMEOUT, error,
                           "allow more time, or check the daemon's log");
}

/* Wait for the reply to the oldest request.  Time in which this process could not run does not
 * count, because the request may not even have left it. */
static enum chapterd_code await_first(struct chapterd_client *client)
{
    int64_t left = (int64_t)client->timeout_ms + client->extra_ms;
    int64_t ticked_ms = now_ms();
    enum chapterd_code code = CHAPTERD_OK;

    while (code == CHAPTERD_OK && !client->window[client->first].done) {
        zmq_pollitem_t items[] = { { client->dealer, 0, ZMQ_POLLIN, 0 },
                                   { client->monitor, 0, ZMQ_POLLIN, 0 } };
        const int ready =
            left > 0 ? zmq_poll(items, 2, left > TICK_MS ? TICK_MS : (long)left) : 0;
        const int64_t tick_ms = now_ms() - ticked_ms;

        ticked_ms += tick_ms;
        left -= tick_ms > TICK_MS_MAX ? TICK_MS : tick_ms;
        if (ready > 0 && items[0].revents != 0) {
            code = take_message(client);
        } else if (ready > 0) {
            code =
                fail_unreachable(client, "the daemon closed the connection before it answered");
        } else if (client->go_on != NULL && !client->go_on(client->go_on_context)) {
            hang_up(client);
            code = connection_fail(client, CHAPTERD_INTERRUPTED, "interrupted", "");
        } else if (left <= 0) {
            code = fail_silent(client);
        }
    }
    return code;
}

/* Copy the error and the remedy from the daemon's refusal. */
static enum chapterd_code fail_refused(struct chapterd_client *client, uint64_t code,
                                       struct slice result)
{
    struct slice text;

    client->answered = true;
    client->refusal = result;
    if (!mp_map_get_text(result, "error", &text) ||
        !slice_copy_text(text, client->error, sizeof client->error))
        (void)snprintf(client->error, sizeof client->error, "%s",
                       code < STATUS_COUNT ? status_text((enum status)code)
                                           : "the request failed");
    if (!mp_map_get_text(result, "remedy", &text) ||
        !slice_copy_text(text, client->remedy, sizeof client->remedy))
        client->remedy[0] = '\0';
    return code < STATUS_COUNT ? (enum chapterd_code)code : CHAPTERD_REFUSED;
}

enum chapterd_code chapterd_receive(struct chapterd_client *client, const void **out_result,
                                    size_t *out_size)
{
    struct pending *pending = &client->window[client->first];
    enum chapterd_code code;

    forget_answer(client);
    if (client->count == 0)
        return connection_fail(client, CHAPTERD_USAGE, "no request is pending",
                               "send a request first");
    if ((code = await_first(client)) != CHAPTERD_OK)
        return code;
    client->first = (client->first + 1) % CHAPTERD_UNDER_WAY_MAX;
    client->count--;
    client->taken = pending->reply;
    pending->reply = NULL;
    if (pending->code != OK)
        return fail_refused(client, pending->code, pending->result);
    client->answered = true;
    *out_result = pending->result.data;
    *out_size = pending->result.size;
    return CHAPTERD_OK;
}

/* Pause before a retry.  Returns false if the caller's callback cancels the request. */
static bool wait_to_retry(const struct chapterd_client *client)
{
    const struct timespec pause = { 0, RETRY_MS * 1000000L };

    (void)nanosleep(&pause, NULL);
    return client->go_on == NULL || client->go_on(client->go_on_context);
}

enum chapterd_code chapterd_request(struct chapterd_client *client, const char *command,
                                    const void *arguments, size_t size, const void **out_result,
                                    size_t *out_size)
{
    const int64_t deadline = now_ms() + client->timeout_ms;

    if (client->count > 0) {
        forget_answer(client);
        return connection_fail(client, CHAPTERD_USAGE, "other requests are pending",
                               "receive their answers first");
    }
    for (;;) {
        enum chapterd_code code = chapterd_send(client, command, arguments, size);

        if (code == CHAPTERD_OK)
            code = chapterd_receive(client, out_result, out_size);
        /* AGAIN is temporary.  It occurs, for example, in the first seconds after the daemon
         * starts. */
        if (code != CHAPTERD_AGAIN || !client->answered || now_ms() >= deadline)
            return code;
        if (!wait_to_retry(client))
            return connection_fail(client, CHAPTERD_INTERRUPTED, "interrupted", "");
    }
}
