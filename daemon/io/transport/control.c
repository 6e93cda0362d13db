/* SPDX-License-Identifier: MPL-2.0 */
/* control.c - Bind the control socket, which file permissions protect, and track its clients.
 *
 * A handshake has no time limit, because an overloaded machine can hold up either side for any
 * time. The kernel reports a local client that has gone. */
#include "daemon/io/transport/control.h"

#include "chapterd/control.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"
#include "proto/zmtp.h"

#include <czmq.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define EVENTS_AT_ONCE 256

struct client {
    struct zmtp zmtp;
    transport_link link; /* its slot is the descriptor */
    int64_t uid;
    bool is_writing;  /* epoll also reports when the socket has space */
    bool has_request; /* the client is in the queue */
    struct slice request;
    TAILQ_ENTRY(client) place;
};

struct control {
    struct sockaddr_un address;
    bool is_bound;
    int listener;
    int epoll;
    uint64_t serial;
    TAILQ_HEAD(, client) queue;
    struct client *clients[DESCRIPTORS_MAX];
};

/* --- clients ------------------------------------------------------------------------------ */

static bool watch(const struct control *control, int operation, int fd, bool writing)
{
    struct epoll_event event = { writing ? EPOLLIN | EPOLLOUT : EPOLLIN, { .fd = fd } };

    return epoll_ctl(control->epoll, operation, fd, &event) == 0;
}

static void watch_output(const struct control *control, struct client *client)
{
    const bool writing = zmtp_wants_write(&client->zmtp);

    if (writing != client->is_writing &&
        watch(control, EPOLL_CTL_MOD, client->zmtp.fd, writing))
        client->is_writing = writing;
}

static void end_client(struct control *control, struct client *client)
{
    if (client->has_request)
        TAILQ_REMOVE(&control->queue, client, place);
    control->clients[client->zmtp.fd] = NULL;
    (void)watch(control, EPOLL_CTL_DEL, client->zmtp.fd, false);
    zmtp_close(&client->zmtp);
    free(client);
}

static void add_client(struct control *control, int fd)
{
    struct client *client = fd < DESCRIPTORS_MAX ? calloc(1, sizeof *client) : NULL;
    struct ucred user;
    socklen_t size = sizeof user;

    if (client == NULL || !watch(control, EPOLL_CTL_ADD, fd, false)) {
        free(client);
        close(fd);
        return;
    }
    client->uid =
        getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &user, &size) == 0 ? (int64_t)user.uid : -1;
    client->link = link_new(&control->serial, (size_t)fd, LINK_CLIENT);
    control->clients[fd] = client;
    zmtp_open(&client->zmtp, fd, true);
}

/* accept_limit.c defines accept4(), and leaves some descriptors for files. */
static void accept_clients(struct control *control)
{
    for (int i = 0; i < EVENTS_AT_ONCE; i++) {
        const int fd = accept4(control->listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

        if (fd < 0)
            return;
        add_client(control, fd);
    }
}

static void refuse_too_large(struct client *client)
{
    uint8_t buffer[128];
    struct mp_reader reader;
    struct mp_writer writer;

    mp_reader_init(&reader, client->request);
    mp_read_array_exact(&reader, 4);
    (void)mp_read_uint(&reader, UINT64_MAX);
    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_array(&writer, 4);
    mp_write_uint(&writer, CONTROL_VERSION);
    mp_write_uint(&writer, mp_read_uint(&reader, UINT64_MAX)); /* the request's id */
    mp_write_uint(&writer, TOO_LARGE);
    mp_write_map(&writer, 2);
    mp_write_key_text(&writer, "error", "the request is larger than 4 MiB");
    mp_write_key_text(&writer, "remedy", "split it into smaller requests");
    (void)!zmtp_send(&client->zmtp, mp_writer_bytes(&writer));
}

/* Read at most one request ahead, so that a fast client is held back by its socket. */
static void serve_client(struct control *control, struct client *client)
{
    const enum status status =
        client->has_request ? AGAIN : zmtp_peek(&client->zmtp, &client->request);

    if (status == TOO_LARGE)
        refuse_too_large(client);
    if (status != OK && status != AGAIN) {
        end_client(control, client);
        return;
    }
    if (status == OK) {
        client->has_request = true;
        TAILQ_INSERT_TAIL(&control->queue, client, place);
    }
    zmtp_flush(&client->zmtp);
    watch_output(control, client);
}

int control_fd(const struct control *control)
{
    return control->epoll;
}

/* socket.c replaces epoll_wait() for libzmq, so call its sibling. */
void control_serve(struct control *control)
{
    struct epoll_event events[EVENTS_AT_ONCE];
    const int count = epoll_pwait(control->epoll, events, EVENTS_AT_ONCE, 0, NULL);

    for (int i = 0; i < count; i++)
        if (events[i].data.fd == control->listener)
            accept_clients(control);
        else
            serve_client(control, control->clients[events[i].data.fd]);
}

/* --- requests and replies ----------------------------------------------------------------- */

bool control_has_request(const struct control *control)
{
    return !TAILQ_EMPTY(&control->queue);
}

bool control_take(struct transport *transport, struct transport_message *out)
{
    struct control *control = transport->control;
    struct client *client = TAILQ_FIRST(&control->queue);
    zmq_msg_t copy;

    if (client == NULL || zmq_msg_init_size(&copy, client->request.size) != 0)
        return false;
    memcpy(zmq_msg_data(&copy), client->request.data, client->request.size);
    zmq_msg_move(&transport->held, &copy);
    out->kind = TRANSPORT_CONTROL;
    out->link = client->link;
    out->uid = client->uid;
    zmtp_consume(&client->zmtp, client->request);
    client->has_request = false;
    TAILQ_REMOVE(&control->queue, client, place);
    serve_client(control, client);
    return true;
}

static struct client *find_client(const struct control *control, transport_link link)
{
    const size_t slot = link_slot_of(link);
    struct client *client =
        control != NULL && slot < DESCRIPTORS_MAX ? control->clients[slot] : NULL;

    return client != NULL && client->link == link ? client : NULL;
}

int control_send(struct control *control, transport_link link, struct slice data)
{
    struct client *client = find_client(control, link);

    if (client == NULL)
        return EHOSTUNREACH;
    if (zmtp_send(&client->zmtp, data) != OK)
        return EAGAIN;
    watch_output(control, client);
    return 0;
}

bool control_is_gone(struct control *control, transport_link link)
{
    return find_client(control, link) == NULL;
}

void control_hang_up(struct control *control, transport_link link)
{
    struct client *client = find_client(control, link);

    if (client != NULL)
        end_client(control, client);
}

/* --- opening and closing ------------------------------------------------------------------ */

/* Delete a socket that a dead daemon has left, but no other kind of file. */
static enum status clear_path(const char *path)
{
    struct stat found;

    if (strlen(path) >= sizeof((struct sockaddr_un *)NULL)->sun_path)
        return TOO_LARGE;
    if (path[0] == '\0' || path[0] == '@' || path[0] == '*') /* special to libzmq's clients */
        return INVALID;
    if (lstat(path, &found) != 0)
        return errno == ENOENT ? OK : status_of_zmq(errno);
    if (!S_ISSOCK(found.st_mode))
        return EXISTS;
    return unlink(path) == 0 ? OK : status_of_zmq(errno);
}

enum status control_open(struct transport *transport, const char *path)
{
    struct control *control;
    enum status status;
    mode_t mask;

    if ((status = clear_path(path)) != OK)
        return status;
    if ((transport->control = control = calloc(1, sizeof *control)) == NULL)
        return NO_MEMORY;
    TAILQ_INIT(&control->queue);
    control->address.sun_family = AF_UNIX;
    memcpy(control->address.sun_path, path, strlen(path) + 1);
    control->epoll = epoll_create1(EPOLL_CLOEXEC);
    control->listener = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (control->epoll < 0 || control->listener < 0)
        return status_of_zmq(errno);
    mask = umask(0117); /* create it with mode 0660 from the start */
    control->is_bound = bind(control->listener, (const struct sockaddr *)&control->address,
                             sizeof control->address) == 0;
    umask(mask);
    if (!control->is_bound || listen(control->listener, BACKLOG) != 0 ||
        !watch(control, EPOLL_CTL_ADD, control->listener, false))
        return status_of_zmq(errno);
    return OK;
}

static void finish_replies(struct client *client, int64_t deadline_ms)
{
    struct pollfd item = { .fd = client->zmtp.fd, .events = POLLOUT };
    int64_t left_ms;

    while (zmtp_wants_write(&client->zmtp) && (left_ms = deadline_ms - zclock_mono()) > 0) {
        (void)poll(&item, 1, (int)left_ms);
        zmtp_flush(&client->zmtp);
    }
}

void control_close(struct transport *transport)
{
    struct control *control = transport->control;
    const int64_t deadline_ms = zclock_mono() + LINGER_MS;

    if (control == NULL)
        return;
    if (control->is_bound)
        unlink(control->address.sun_path);
    if (control->listener >= 0)
        close(control->listener);
    for (size_t fd = 0; fd < DESCRIPTORS_MAX; fd++)
        if (control->clients[fd] != NULL) {
            finish_replies(control->clients[fd], deadline_ms);
            end_client(control, control->clients[fd]);
        }
    if (control->epoll >= 0)
        close(control->epoll);
    free(control);
    transport->control = NULL;
}
