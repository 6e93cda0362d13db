/* SPDX-License-Identifier: MPL-2.0 */
/* connection.c - Send requests and receive replies over the daemon's control socket.
 *
 * A request fails at once if no daemon is listening, and never waits longer than its
 * timeout. */
#include "client/library/connection.h"

#include <errno.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "chapterd/control.h"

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

/* --- finding the control socket ----------------------------------------------------------- */

#define SOCKET_PATH_SIZE sizeof(((struct sockaddr_un *)NULL)->sun_path)

static const char *variable(const char *name)
{
    const char *value = getenv(name);

    return value == NULL || value[0] == '\0' ? NULL : value;
}

/* Return the socket of a daemon that runs as this user, or NULL if there is none. */
static char *find_own_socket(void)
{
    const char *state = variable("XDG_STATE_HOME");
    const char *home = variable("HOME");
    char *path = NULL;
    int printed = -1;

    if (state != NULL)
        printed = asprintf(&path, "%s/chapterd/" CONTROL_SOCKET_NAME, state);
    else if (home != NULL)
        printed = asprintf(&path, "%s/.local/state/chapterd/" CONTROL_SOCKET_NAME, home);
    if (printed < 0)
        return NULL;
    if (access(path, F_OK) == 0)
        return path;
    free(path);
    return NULL;
}

/* Choose the first of: given, $CHAPTERD_SOCKET, the socket of this user's daemon, and the
 * system's socket.  The caller frees the result.  Returns NULL only if memory runs out. */
static char *socket_find(const char *given)
{
    char *own;

    if (given == NULL)
        given = variable("CHAPTERD_SOCKET");
    if (given != NULL)
        return strdup(given);
    own = find_own_socket();
    return own != NULL ? own : strdup("/run/chapterd/" CONTROL_SOCKET_NAME);
}

/* Connect without blocking.  Returns 0 or an errno value.  path must fit into
 * SOCKET_PATH_SIZE. */
static int socket_dial(const char *path, int *out_fd)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    int error;

    if (fd < 0)
        return errno;
    memcpy(address.sun_path, path, strlen(path) + 1);
    if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0) {
        *out_fd = fd;
        return 0;
    }
    error = errno;
    (void)close(fd);
    return error;
}

/* --- opening, closing --------------------------------------------------------------------- */

struct chapterd_client *chapterd_open(const char *socket_path)
{
    struct chapterd_client *client = calloc(1, sizeof *client);

    if (client == NULL)
        return NULL;
    mp_writer_init_heap(&client->request, CONTROL_SIZE_MAX);
    client->timeout_ms = TIMEOUT_MS_DEFAULT;
    client->zmtp.fd = -1;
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
    zmtp_close(&client->zmtp);
}

void chapterd_close(struct chapterd_client *client)
{
    if (client == NULL)
        return;
    hang_up(client);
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

/* --- the connection ----------------------------------------------------------------------- */

/* Pause before a retry.  Returns false if the caller's callback cancels the request. */
static bool wait_to_retry(const struct chapterd_client *client)
{
    const struct timespec pause = { 0, RETRY_MS * 1000000L };

    (void)nanosleep(&pause, NULL);
    return client->go_on == NULL || client->go_on(client->go_on_context);
}

static enum chapterd_code dial(struct chapterd_client *client)
{
    const int64_t deadline = now_ms() + client->timeout_ms + client->extra_ms;
    int fd = -1;
    int error;

    if (strlen(client->path) >= SOCKET_PATH_SIZE)
        return connection_fail(
            client, CHAPTERD_TOO_LARGE, "the socket's path is longer than this system allows",
            "start the daemon with a shorter directory name (chapterd run --dir DIR)");
    /* EAGAIN means that the daemon is running, but its backlog is full. */
    while ((error = socket_dial(client->path, &fd)) == EAGAIN && now_ms() < deadline)
        if (!wait_to_retry(client))
            return connection_fail(client, CHAPTERD_INTERRUPTED, "interrupted", "");
    switch (error) {
    case 0:
        zmtp_open(&client->zmtp, fd, false);
        return CHAPTERD_OK;
    case EAGAIN:
        return fail_silent(client);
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

/* Wait until there is input, or space for the queued requests, and write those.  Returns false
 * after the timeout or a signal. */
static bool wait_for_socket(struct zmtp *zmtp, bool for_input, int64_t timeout_ms)
{
    struct pollfd item = { .fd = zmtp->fd, .events = for_input ? POLLIN : 0 };

    if (zmtp_wants_write(zmtp))
        item.events |= POLLOUT;
    if (timeout_ms <= 0 || poll(&item, 1, (int)timeout_ms) <= 0)
        return false;
    zmtp_flush(zmtp);
    return true;
}

/* Read from a connection that has no replies to deliver, which also advances its handshake. */
static bool is_alive(struct zmtp *zmtp)
{
    struct slice message;

    return zmtp_peek(zmtp, &message) == AGAIN;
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

static enum chapterd_code queue_request(struct chapterd_client *client, const char *command,
                                        const void *arguments, size_t size)
{
    const struct mp_writer *request = &client->request;
    enum chapterd_code code = CHAPTERD_OK;
    struct pending *pending;

    forget_answer(client);
    if (client->count == CHAPTERD_UNDER_WAY_MAX)
        return connection_fail(client, CHAPTERD_AGAIN, "too many requests are pending",
                               "receive an answer first");
    /* The connection was lost while no request was pending.  The daemon may be back, so connect
     * again. */
    if (client->count == 0 && client->zmtp.fd >= 0 && !is_alive(&client->zmtp))
        hang_up(client);
    if (client->zmtp.fd < 0 && (code = dial(client)) != CHAPTERD_OK) {
        hang_up(client);
        return code;
    }
    write_request(client, command, slice_of(arguments, size));
    if (request->status == NO_MEMORY)
        return connection_no_memory(client);
    if (request->status != OK)
        return connection_fail(client, CHAPTERD_TOO_LARGE, "the request is too large",
                               "split it into smaller requests");
    if (zmtp_send(&client->zmtp, mp_writer_bytes(request)) != OK)
        return connection_no_memory(client);
    pending = &client->window[(client->first + client->count++) % CHAPTERD_UNDER_WAY_MAX];
    pending->done = false;
    pending->reply = NULL;
    pending->id = client->next_id++;
    return CHAPTERD_OK;
}

/* The caller may do other work before it receives, so give the daemon a moment to take the
 * request.  Do not wait again for a daemon that has not taken an earlier one. */
enum chapterd_code chapterd_send(struct chapterd_client *client, const char *command,
                                 const void *arguments, size_t size)
{
    const enum chapterd_code code = queue_request(client, command, arguments, size);
    const int64_t deadline = now_ms() + TICK_MS;
    struct zmtp *zmtp = &client->zmtp;

    while (code == CHAPTERD_OK && (zmtp->stage == ZMTP_OPEN || is_alive(zmtp)) &&
           zmtp->queued == 1)
        if (!wait_for_socket(zmtp, zmtp->stage != ZMTP_OPEN, deadline - now_ms()))
            break;
    return code;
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

/* Take the next reply.  Returns CHAPTERD_AGAIN if none has arrived. */
static enum chapterd_code take_message(struct chapterd_client *client)
{
    struct slice message;
    const enum status status = zmtp_peek(&client->zmtp, &message);
    uint8_t *bytes;
    bool accepted;

    if (status == AGAIN)
        return CHAPTERD_AGAIN;
    if (status != OK && status != NO_MEMORY)
        return fail_unreachable(client, "the daemon closed the connection before it answered");
    if (status == NO_MEMORY || (bytes = malloc(message.size + 1)) == NULL) {
        hang_up(client);
        return connection_no_memory(client);
    }
    memcpy(bytes, message.data, message.size);
    zmtp_consume(&client->zmtp, message);
    accepted = accept_reply(client, &bytes, message.size);
    free(bytes);
    return accepted ? CHAPTERD_OK : fail_malformed(client);
}

/* Wait for the reply to the oldest request.  Time in which this process could not run does not
 * count, because the request may not even have left it. */
static enum chapterd_code await_first(struct chapterd_client *client)
{
    int64_t left = (int64_t)client->timeout_ms + client->extra_ms;
    int64_t ticked_ms = now_ms();

    zmtp_flush(&client->zmtp);
    while (!client->window[client->first].done) {
        const enum chapterd_code code = left > 0 ? take_message(client) : fail_silent(client);

        if (code != CHAPTERD_OK && code != CHAPTERD_AGAIN)
            return code;
        if (code == CHAPTERD_AGAIN &&
            !wait_for_socket(&client->zmtp, true, left > TICK_MS ? TICK_MS : left) &&
            client->go_on != NULL && !client->go_on(client->go_on_context)) {
            hang_up(client);
            return connection_fail(client, CHAPTERD_INTERRUPTED, "interrupted", "");
        }
        const int64_t tick_ms = now_ms() - ticked_ms;

        ticked_ms += tick_ms;
        left -= tick_ms > TICK_MS_MAX ? TICK_MS : tick_ms;
    }
    return CHAPTERD_OK;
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
        enum chapterd_code code = queue_request(client, command, arguments, size);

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
