/* SPDX-License-Identifier: MPL-2.0 */
/* http_close_test.c - Check that a server sends its last answers before it stops. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <arpa/inet.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "client/http/http.h"

#define BODY_SIZE ((size_t)16 * 1024 * 1024) /* more than a socket takes at once */
#define FIRST_PORT 9000                      /* below the ports of the end-to-end tests */

struct client {
    int fd;
    size_t received;
};

static void answer(void *context, const struct http_request *request, struct http_answer *out)
{
    (void)request;
    *(bool *)context = true;
    *out = (struct http_answer){
        .code = 200, .type = "text/plain", .body = calloc(1, BODY_SIZE), .size = BODY_SIZE
    };
}

static void *read_all(void *context)
{
    struct client *client = context;
    char block[65536];
    ssize_t size;

    while ((size = read(client->fd, block, sizeof block)) > 0)
        client->received += (size_t)size;
    return NULL;
}

static void sends_the_last_answer_whole(void **state)
{
    static const char request[] = "GET / HTTP/1.0\r\n\r\n";
    bool answered = false;
    struct http_settings settings = {
        .host = "127.0.0.1", .port = FIRST_PORT, .handler = answer, .context = &answered
    };
    struct client client = { socket(AF_INET, SOCK_STREAM, 0), 0 };
    struct sockaddr_in address = { .sin_family = AF_INET };
    struct http *http = NULL;
    pthread_t reader;

    (void)state;
    while (http_open(&settings, &http) == ADDRESS_IN_USE)
        settings.port++;
    assert_non_null(http);
    address.sin_port = htons(settings.port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    assert_int_equal(connect(client.fd, (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(write(client.fd, request, sizeof request - 1), sizeof request - 1);
    while (!answered)
        http_serve(http, 50);

    assert_int_equal(pthread_create(&reader, NULL, read_all, &client), 0);
    http_close(&http);
    assert_int_equal(pthread_join(reader, NULL), 0);
    close(client.fd);
    assert_true(client.received > BODY_SIZE);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(sends_the_last_answer_whole) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
