/* SPDX-License-Identifier: MPL-2.0 */
/* reach.c - Resolve a host name and try its addresses, in one thread per search. */
#include "daemon/io/transport/reach.h"

#include "daemon/io/transport/proxy.h"

#include <arpa/inet.h>
#include <czmq.h>
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#define THREADS_MAX 64
#define ADDRESSES_MAX 16
#define NEXT_AFTER_MS 250 /* RFC 8305: Connection Attempt Delay */

struct reach {
    char host[ADDRESS_SIZE];
    uint16_t port;
    unsigned turn;
    int fd;
    int connect_ms; /* the timeout for each address */
    int64_t name_due_ms;
    atomic_int holders; /* reference count: the thread and the caller */
    atomic_bool named;  /* the name lookup has finished */
    atomic_bool answered;
    struct reach_answer answer;
    int tunnel; /* -1 if there is none */
};

static atomic_int threads;

/* --- the order of addresses --------------------------------------------------------------- */

static const struct addrinfo *next_of(const struct addrinfo *from, int family, bool same)
{
    while (from != NULL && (from->ai_family == family) != same)
        from = from->ai_next;
    return from;
}

size_t reach_order(const struct addrinfo *list, const struct addrinfo **out, size_t size)
{
    const int family = list != NULL ? list->ai_family : AF_UNSPEC;
    const struct addrinfo *first = list;
    const struct addrinfo *other = next_of(list, family, false);
    size_t count = 0;

    while (count < size && (first != NULL || other != NULL)) {
        if (first != NULL) {
            out[count++] = first;
            first = next_of(first->ai_next, family, true);
        }
        if (other != NULL && count < size) {
            out[count++] = other;
            other = next_of(other->ai_next, family, false);
        }
    }
    return count;
}

/* --- trying them -------------------------------------------------------------------------- */

static enum trouble trouble_of(int error)
{
    switch (error) {
    case 0:
        return TROUBLE_NONE;
    case ECONNREFUSED:
    case ECONNRESET:
        return TROUBLE_CLOSED;
    case ETIMEDOUT:
        return TROUBLE_SILENT;
    case EMFILE:
    case ENFILE:
    case ENOBUFS:
    case ENOMEM:
        return TROUBLE_HERE;
    default: /* unreachable, unsupported family, or blocked by the local firewall */
        return TROUBLE_NO_ROUTE;
    }
}

struct attempts {
    const struct addrinfo *address[ADDRESSES_MAX];
    struct pollfd item[ADDRESSES_MAX]; /* fd is -1 if the attempt is over or has not begun */
    size_t count;
    size_t begun;
    int64_t next_ms;  /* when the next attempt begins */
    int64_t until_ms; /* when the latest attempt times out */
    int connect_ms;
    int connected; /* the socket that has connected; -1 if none */
    struct reach_answer *answer;
};

/* If several attempts fail, report the one that got furthest. */
static void note(struct attempts *attempts, size_t at, int error)
{
    struct reach_answer *answer = attempts->answer;
    const struct addrinfo *address = attempts->address[at];
    const enum trouble trouble = trouble_of(error);

    if (trouble != TROUBLE_NONE && trouble <= answer->trouble)
        return;
    answer->trouble = trouble;
    if (getnameinfo(address->ai_addr, address->ai_addrlen, answer->address,
                    sizeof answer->address, NULL, 0, NI_NUMERICHOST) != 0)
        answer->address[0] = '\0';
}

/* Begin the next attempt. Return true if it connects at once. */
static bool begin(struct attempts *attempts)
{
    const size_t at = attempts->begun++;
    const struct addrinfo *address = attempts->address[at];
    const int fd = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int error = fd < 0 ? errno : 0;

    attempts->item[at] = (struct pollfd){ .fd = fd, .events = POLLOUT };
    if (error == 0 && connect(fd, address->ai_addr, address->ai_addrlen) != 0)
        error = errno;
    if (error == EINPROGRESS)
        return false;
    note(attempts, at, error);
    if (error == 0)
        attempts->connected = fd;
    else if (fd >= 0)
        close(fd);
    attempts->item[at].fd = -1;
    return error == 0;
}

static size_t open_count(const struct attempts *attempts)
{
    size_t count = 0;

    for (size_t i = 0; i < attempts->begun; i++)
        count += attempts->item[i].fd >= 0;
    return count;
}

/* Return true if an attempt has connected. Set *out_failed if one has failed. */
static bool look(struct attempts *attempts, bool *out_failed)
{
    for (size_t i = 0; i < attempts->begun; i++) {
        struct pollfd *item = &attempts->item[i];
        socklen_t size = sizeof(int);
        int error = 0;

        if (item->fd < 0 || item->revents == 0)
            continue;
        if (getsockopt(item->fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0)
            error = errno;
        note(attempts, i, error);
        if (error == 0)
            attempts->connected = item->fd;
        else
            close(item->fd);
        item->fd = -1;
        if (error == 0)
            return true;
        *out_failed = true;
    }
    return false;
}

/* Begin the attempts that are due. Return true if one connects at once. */
static bool begin_due(struct attempts *attempts, int64_t now_ms, int64_t spacing_ms)
{
    while (attempts->begun < attempts->count && now_ms >= attempts->next_ms) {
        if (begin(attempts))
            return true;
        if (attempts->item[attempts->begun - 1].fd >= 0) {
            attempts->next_ms = now_ms + spacing_ms;
            attempts->until_ms = now_ms + attempts->connect_ms;
        }
    }
    return false;
}

/* spacing_ms is the delay before the next attempt, unless an earlier one fails first. */
static bool try_all(struct attempts *attempts, int64_t spacing_ms)
{
    for (;;) {
        const int64_t now_ms = zclock_mono();
        int64_t wake_ms;
        bool failed = false;

        if (begin_due(attempts, now_ms, spacing_ms))
            return true;
        wake_ms = attempts->begun < attempts->count ? attempts->next_ms : attempts->until_ms;
        if (open_count(attempts) == 0 || now_ms >= wake_ms)
            return false;
        if (poll(attempts->item, attempts->begun, (int)(wake_ms - now_ms)) > 0 &&
            look(attempts, &failed))
            return true;
        if (failed)
            attempts->next_ms = now_ms;
    }
}

static void end_all(struct attempts *attempts, bool connected)
{
    for (size_t i = 0; i < attempts->begun; i++) {
        if (attempts->item[i].fd < 0)
            continue;
        if (!connected)
            note(attempts, i, ETIMEDOUT);
        close(attempts->item[i].fd);
    }
}

/* --- the search --------------------------------------------------------------------------- */

static enum trouble trouble_of_name(int error)
{
    return error == EAI_AGAIN || error == EAI_FAIL || error == EAI_SYSTEM ? TROUBLE_NAME_SILENT
           : error == EAI_MEMORY                                          ? TROUBLE_HERE
                                                                          : TROUBLE_NO_NAME;
}

/* Return a socket that is connected to the host, or -1. */
static int find(struct reach *reach, const char *host, uint16_t port)
{
    const struct addrinfo hints = { .ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV };
    const struct addrinfo *order[ADDRESSES_MAX];
    struct attempts attempts = { .connect_ms = reach->connect_ms,
                                 .connected = -1,
                                 .answer = &reach->answer };
    struct addrinfo *list = NULL;
    char service[8];
    int error;

    (void)snprintf(service, sizeof service, "%u", (unsigned)port);
    error = getaddrinfo(host, service, &hints, &list);
    atomic_store(&reach->named, true);
    if (error != 0) {
        reach->answer.trouble = trouble_of_name(error);
        return -1;
    }
    attempts.count = reach_order(list, order, ADDRESSES_MAX);
    for (size_t i = 0; i < attempts.count; i++)
        attempts.address[i] = order[(i + reach->turn) % attempts.count];
    /* If another program answered at an earlier address, give the next address its full
     * timeout. */
    end_all(&attempts,
            try_all(&attempts, reach->turn == 0 ? NEXT_AFTER_MS : reach->connect_ms));
    freeaddrinfo(list);
    return attempts.connected;
}

static void search(struct reach *reach)
{
    const struct proxy_address *proxy = proxy_for(reach->host);
    int fd = -1;

    if (proxy == NULL)
        fd = find(reach, reach->host, reach->port);
    else if ((reach->answer.trouble = proxy_check_credentials()) == TROUBLE_NONE &&
             (fd = find(reach, proxy->host, proxy->port)) >= 0)
        reach->answer.trouble = proxy_open_tunnel(fd, reach->host, reach->port);
    if (proxy != NULL && reach->answer.trouble == TROUBLE_NONE)
        reach->tunnel = fd;
    else if (fd >= 0)
        close(fd);
}

static void drop(struct reach *reach)
{
    if (atomic_fetch_sub(&reach->holders, 1) != 1)
        return;
    if (reach->tunnel >= 0)
        close(reach->tunnel);
    close(reach->fd);
    free(reach);
}

static void *run(void *argument)
{
    struct reach *reach = argument;
    const uint64_t one = 1;

    search(reach);
    atomic_store(&reach->answered, true);
    if (write(reach->fd, &one, sizeof one) < 0)
        errno = 0; /* fails only if the counter is full, and so already readable */
    drop(reach);
    atomic_fetch_sub(&threads, 1);
    return NULL;
}

/* Block all signals in the new thread, so that they go to the caller's thread. */
static bool start(struct reach *reach)
{
    pthread_attr_t attributes;
    pthread_t thread;
    sigset_t all;
    sigset_t before;
    bool started;

    if (pthread_attr_init(&attributes) != 0)
        return false;
    (void)pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    started = pthread_create(&thread, &attributes, run, reach) == 0;
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    (void)pthread_attr_destroy(&attributes);
    return started;
}

static struct reach *ask(const char *host, uint16_t port, unsigned turn, int name_ms,
                         int connect_ms)
{
    struct reach *reach;

    if (atomic_fetch_add(&threads, 1) >= THREADS_MAX ||
        (reach = calloc(1, sizeof *reach)) == NULL) {
        atomic_fetch_sub(&threads, 1);
        return NULL;
    }
    ASSERT(strlen(host) < sizeof reach->host);
    memcpy(reach->host, host, strlen(host) + 1);
    reach->port = port;
    reach->turn = turn;
    reach->tunnel = -1;
    reach->connect_ms = connect_ms;
    reach->name_due_ms = zclock_mono() + name_ms;
    atomic_init(&reach->holders, 2);
    reach->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (reach->fd >= 0 && start(reach))
        return reach;
    if (reach->fd >= 0)
        close(reach->fd);
    free(reach);
    atomic_fetch_sub(&threads, 1);
    return NULL;
}

struct reach *reach_ask(const char *host, uint16_t port, unsigned turn)
{
    return ask(host, port, turn, REACH_NAME_MS, REACH_CONNECT_MS);
}

struct reach *reach_ask_within(const char *host, uint16_t port, unsigned turn, int timeout_ms)
{
    return ask(host, port, turn, timeout_ms, timeout_ms);
}

int reach_fd(const struct reach *reach)
{
    return reach->fd;
}

bool reach_is_answered(const struct reach *reach, struct reach_answer *out)
{
    if (!atomic_load(&reach->answered))
        return false;
    *out = reach->answer;
    return true;
}

int reach_take_tunnel(struct reach *reach)
{
    const int tunnel = reach->tunnel;

    ASSERT(tunnel >= 0);
    reach->tunnel = -1;
    return tunnel;
}

int64_t reach_name_due_ms(const struct reach *reach)
{
    return atomic_load(&reach->named) ? INT64_MAX : reach->name_due_ms;
}

bool reach_wait(const struct reach *reach, int64_t timeout_ms, struct reach_answer *out)
{
    struct pollfd item = { .fd = reach->fd, .events = POLLIN };
    const int64_t until_ms = zclock_mono() + timeout_ms;

    while (!reach_is_answered(reach, out)) {
        const int64_t now_ms = zclock_mono();

        if (now_ms >= until_ms) {
            *out = (struct reach_answer){ .trouble = atomic_load(&reach->named)
                                                         ? TROUBLE_SILENT
                                                         : TROUBLE_NAME_SILENT };
            return false;
        }
        (void)poll(&item, 1, (int)(until_ms - now_ms));
    }
    return true;
}

void reach_forget(struct reach **reach)
{
    if (*reach != NULL)
        drop(*reach);
    *reach = NULL;
}

bool reach_is_numeric(const char *host)
{
    char address[NUMERIC_SIZE];
    struct in6_addr binary;
    const size_t size = strcspn(host, "%"); /* strip the zone */

    if (strlen(host) >= sizeof address)
        return false;
    memcpy(address, host, size);
    address[size] = '\0';
    return inet_pton(AF_INET, host, &binary) == 1 || inet_pton(AF_INET6, address, &binary) == 1;
}
