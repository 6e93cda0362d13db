/* SPDX-License-Identifier: MPL-2.0 */
/* http_idle_test.c - Check that a busy server costs no waiting client its connection. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "client/http/http.h"
#include "client/http/idle.h"

#define IDLE_MS 2000
#define LARGE_SIZE ((size_t)32 * 1024 * 1024) /* more than a socket's buffers hold */
#define END " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"

struct clients {
    int slow;
    int asking;
    int uploading;
    int downloading;
    int silent;
    size_t downloaded;
};

static void send_text(int socket, const char *text)
{
    assert_int_equal(send(socket, text, strlen(text), MSG_NOSIGNAL), strlen(text));
}

/* Read what has arrived, and add its size to total.  Return false at the end of the stream. */
static bool drain(int socket, size_t *total)
{
    static char bytes[65536];
    ssize_t size;

    while ((size = recv(socket, bytes, sizeof bytes, MSG_DONTWAIT)) > 0)
        *total += (size_t)size;
    return size < 0 && errno == EAGAIN;
}

/* Serve until the connection ends.  Return how many bytes it has received. */
static size_t finish(struct http *http, int socket)
{
    size_t total = 0;

    while (drain(socket, &total))
        http_serve(http, 10);
    close(socket);
    return total;
}

static void answer(void *context, const struct http_request *request, struct http_answer *out)
{
    struct clients *clients = context;

    if (strcmp(request->path, "/large") == 0) {
        *out = (struct http_answer){ .code = 200, .type = "text/plain", .size = LARGE_SIZE };
        out->body = calloc(1, LARGE_SIZE);
        return;
    }
    if (strcmp(request->path, "/slow") == 0) {
        send_text(clients->asking, "GET /" END "\r\n");
        send_text(clients->uploading, "second half");
        assert_true(drain(clients->downloading, &clients->downloaded));
        usleep((IDLE_MS + 100) * 1000);
    }
    http_say(out, 200, "done");
}

static int connect_to(struct http *http, uint16_t port)
{
    const struct sockaddr_in address = { .sin_family = AF_INET,
                                         .sin_port = htons(port),
                                         .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    const int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

    assert_int_equal(connect(client, (const struct sockaddr *)&address, sizeof address), 0);
    http_serve(http, 10);
    return client;
}

static void keeps_waiting_clients(void **state)
{
    struct clients clients = { 0 };
    struct http_settings settings = { .host = "127.0.0.1",
                                      .port = (uint16_t)(30000 + getpid() % 2000),
                                      .idle_ms = IDLE_MS,
                                      .handler = answer,
                                      .context = &clients };
    struct http *http = NULL;
    enum status status;

    (void)state;
    while ((status = http_open(&settings, &http)) == ADDRESS_IN_USE)
        settings.port++;
    assert_int_equal(status, OK);
    clients.slow = connect_to(http, settings.port);
    clients.asking = connect_to(http, settings.port);
    clients.uploading = connect_to(http, settings.port);
    clients.downloading = connect_to(http, settings.port);
    clients.silent = connect_to(http, settings.port);
    send_text(clients.uploading, "GET /" END "Content-Length: 22\r\n\r\nfirst half,");
    send_text(clients.downloading, "GET /large" END "\r\n");
    for (int i = 0; i < 20; i++) /* until the download fills the buffers */
        http_serve(http, 1);
    send_text(clients.slow, "GET /slow HTTP/1.1\r\nHost: localhost\r\n\r\n");
    /* This ends the connection, but only in the round after the slow one. */
    assert_int_equal(shutdown(clients.slow, SHUT_WR), 0);

    assert_true(finish(http, clients.slow) > 0);
    assert_true(finish(http, clients.downloading) + clients.downloaded > LARGE_SIZE);
    assert_true(finish(http, clients.asking) > 0);
    assert_true(finish(http, clients.uploading) > 0);
    assert_int_equal(finish(http, clients.silent), 0);
    http_close(&http);
}

static void queues_clients_beyond_the_limit(void **state)
{
    struct http_settings settings = { .host = "127.0.0.1",
                                      .port = (uint16_t)(30000 + getpid() % 2000),
                                      .handler = answer };
    struct http *http = NULL;
    int clients[IDLE_CONNECTIONS_MAX + 3];

    (void)state;
    while (http_open(&settings, &http) == ADDRESS_IN_USE)
        settings.port++;
    for (size_t i = 0; i < sizeof clients / sizeof clients[0]; i++)
        clients[i] = connect_to(http, settings.port);
    for (size_t i = 0; i < sizeof clients / sizeof clients[0]; i++)
        send_text(clients[i], "GET /" END "\r\n");
    for (size_t i = 0; i < sizeof clients / sizeof clients[0]; i++)
        assert_true(finish(http, clients[i]) > 0);
    http_close(&http);
}

static ssize_t read_zeros(void *body, uint64_t offset, char *out_bytes, size_t size)
{
    (void)body;
    (void)offset;
    memset(out_bytes, 0, size);
    return (ssize_t)size;
}

static void answer_stream(void *context, const struct http_request *request,
                          struct http_answer *out)
{
    (void)context;
    (void)request;
    *out = (struct http_answer){ .code = 200,
                                 .type = "text/plain",
                                 .body = malloc(1),
                                 .size = LARGE_SIZE,
                                 .read = read_zeros,
                                 .release = free };
}

/* Each silent client lasts for one idle period, so they measure the pause. */
static void keeps_a_stream_that_pauses(void **state)
{
    struct http_settings settings = { .host = "127.0.0.1",
                                      .port = (uint16_t)(30000 + getpid() % 2000),
                                      .idle_ms = IDLE_MS / 8,
                                      .handler = answer_stream };
    struct http *http = NULL;
    int client;

    (void)state;
    while (http_open(&settings, &http) == ADDRESS_IN_USE)
        settings.port++;
    client = connect_to(http, settings.port);
    send_text(client, "GET /" END "\r\n");
    for (int i = 0; i < 5; i++)
        assert_int_equal(finish(http, connect_to(http, settings.port)), 0);
    assert_true(finish(http, client) > LARGE_SIZE);
    http_close(&http);
}

static void answer_late(void *context, const struct http_request *request,
                        struct http_answer *out)
{
    (void)context;
    (void)request;
    usleep(100 * 1000); /* until the server waits */
    http_say(out, 200, "done");
}

static void defer(void *context, const struct http_request *request, struct http_answer *out)
{
    (void)out;
    assert_true(http_defer(request, answer_late, context));
}

/* Unless the thread wakes the server, the alarm ends this test. */
static void wakes_for_a_deferred_answer(void **state)
{
    struct http_settings settings = { .host = "127.0.0.1",
                                      .port = (uint16_t)(30000 + getpid() % 2000),
                                      .handler = defer };
    struct http *http = NULL;
    char start[sizeof "HTTP/1.1 200"] = "";
    int client;

    (void)state;
    while (http_open(&settings, &http) == ADDRESS_IN_USE)
        settings.port++;
    client = connect_to(http, settings.port);
    send_text(client, "GET /" END "\r\n");
    while (poll(&(struct pollfd){ .fd = client, .events = POLLIN }, 1, 10) == 0)
        http_serve(http, 3600 * 1000);
    assert_int_equal(recv(client, start, sizeof start - 1, MSG_WAITALL), sizeof start - 1);
    assert_string_equal(start, "HTTP/1.1 200");
    http_close(&http);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(keeps_waiting_clients),
                                        cmocka_unit_test(queues_clients_beyond_the_limit),
                                        cmocka_unit_test(keeps_a_stream_that_pauses),
                                        cmocka_unit_test(wakes_for_a_deferred_answer) };

    alarm(120); /* in case the silent connection is never closed */
    return cmocka_run_group_tests(tests, NULL, NULL);
}
