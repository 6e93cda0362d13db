/* SPDX-License-Identifier: MPL-2.0 */
/* handshake.c - Send the request for a tunnel, and classify the proxy's answer. */
#include "daemon/io/proxy/handshake.h"

#include "daemon/io/clock.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

struct talk {
    int fd;
    int64_t deadline_ms;
    bool timed_out;
    size_t received;
};

/* Send (POLLOUT) or receive (POLLIN) exactly `size` bytes. */
static bool transfer(struct talk *talk, short direction, void *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        struct pollfd item = { .fd = talk->fd, .events = direction };
        const int64_t left_ms = talk->deadline_ms - clock_monotonic_ms();
        char *at = (char *)bytes + done;
        ssize_t count;

        if (left_ms <= 0) {
            talk->timed_out = true;
            return false;
        }
        count = direction == POLLIN
                    ? recv(talk->fd, at, size - done, MSG_DONTWAIT)
                    : send(talk->fd, at, size - done, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (count > 0)
            done += (size_t)count;
        else if (count == 0 || (errno != EAGAIN && errno != EINTR))
            return false;
        else
            (void)poll(&item, 1, (int)left_ms);
    }
    return true;
}

static bool has_credentials(const struct proxy_request *request)
{
    return request->credentials->user[0] != '\0';
}

/* --- HTTP --------------------------------------------------------------------------------- */

#define LINE_SIZE 1024
#define PAIR_SIZE (2 * PROXY_SECRET_SIZE)
#define BASE64_SIZE sodium_base64_ENCODED_LEN(PAIR_SIZE, sodium_base64_VARIANT_ORIGINAL)

static bool http_ask(struct talk *talk, const struct proxy_request *request)
{
    const bool v6 = strchr(request->host, ':') != NULL;
    const bool logs_in = has_credentials(request);
    char target[ADDRESS_SIZE + 8];
    struct {
        char pair[PAIR_SIZE];
        char base64[BASE64_SIZE];
        char text[2 * sizeof target + BASE64_SIZE + 128];
    } secret;
    bool sent;

    (void)snprintf(target, sizeof target, "%s%s%s:%u", v6 ? "[" : "", request->host,
                   v6 ? "]" : "", (unsigned)request->port);
    (void)snprintf(secret.pair, sizeof secret.pair, "%s:%s", request->credentials->user,
                   request->credentials->password);
    (void)sodium_bin2base64(secret.base64, sizeof secret.base64, (const uint8_t *)secret.pair,
                            strlen(secret.pair), sodium_base64_VARIANT_ORIGINAL);
    (void)snprintf(secret.text, sizeof secret.text,
                   "CONNECT %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: chapterd\r\n%s%s%s\r\n",
                   target, target, logs_in ? "Proxy-Authorization: Basic " : "",
                   logs_in ? secret.base64 : "", logs_in ? "\r\n" : "");
    sent = transfer(talk, POLLOUT, secret.text, strlen(secret.text));
    sodium_memzero(&secret, sizeof secret);
    return sent;
}

/* Read a line and keep its start. Read single bytes, because the host's data follows the last
 * line and must stay in the socket. */
static bool http_line(struct talk *talk, char out_line[LINE_SIZE])
{
    size_t size = 0;
    char byte = '\0';

    while (talk->received++ < PROXY_HEADER_MAX && transfer(talk, POLLIN, &byte, 1)) {
        if (byte == '\n') {
            out_line[size] = '\0';
            return true;
        }
        if (byte == '\0') /* a binary protocol, such as TLS, SOCKS or ZeroMQ's */
            return false;
        if (byte != '\r' && size < LINE_SIZE - 1)
            out_line[size++] = byte;
    }
    return false;
}

struct http_answer {
    unsigned long status;
    bool challenges; /* the proxy names ways to log in */
    bool basic;      /* Basic is one of them */
};

/* Check whether a list of challenges, such as `NTLM, Basic realm="a, b"`, includes Basic. */
static bool offers_basic(const char *list)
{
    bool quoted = false;
    bool at_start = true;

    for (; *list != '\0'; list++) {
        if (at_start && strncasecmp(list, "Basic", 5) == 0 && strchr(" ,", list[5]) != NULL)
            return true;
        quoted ^= *list == '"';
        at_start = !quoted && (*list == ',' || (at_start && isblank((unsigned char)*list)));
    }
    return false;
}

static bool http_read(struct talk *talk, struct http_answer *answer)
{
    static const char challenge[] = "Proxy-Authenticate:";
    char line[LINE_SIZE] = "";
    const char *code;

    if (!http_line(talk, line) || strncmp(line, "HTTP/1.", 7) != 0 ||
        (code = strchr(line, ' ')) == NULL || strspn(code + 1, "0123456789") != 3)
        return false;
    *answer = (struct http_answer){ .status = strtoul(code + 1, NULL, 10) };
    while (http_line(talk, line)) {
        if (line[0] == '\0')
            return true;
        if (strncasecmp(line, challenge, sizeof challenge - 1) == 0) {
            answer->challenges = true;
            answer->basic |= offers_basic(line + sizeof challenge - 1);
        }
    }
    return answer->status >= 300; /* a refusal counts even if it is cut short */
}

static enum trouble http_trouble(const struct http_answer *answer, bool logged_in)
{
    if (answer->status / 100 == 2)
        return TROUBLE_NONE;
    if (answer->status == 407 && answer->challenges && !answer->basic)
        return TROUBLE_PROXY_METHOD;
    /* tinyproxy answers a wrong password with 401. */
    if (answer->status == 407 || (answer->status == 401 && logged_in))
        return logged_in ? TROUBLE_PROXY_PASSWORD : TROUBLE_PROXY_LOGIN;
    if (answer->status == 403 || answer->status == 451)
        return TROUBLE_PROXY_FORBIDS;
    if (answer->status == 408 || answer->status == 429 ||
        (answer->status / 100 == 5 && answer->status != 501 && answer->status != 505 &&
         answer->status != 511))
        return TROUBLE_PROXY_TARGET;
    return TROUBLE_PROXY_INVALID;
}

static enum trouble http_handshake(struct talk *talk, const struct proxy_request *request)
{
    struct http_answer answer = { 0 };
    bool answered = http_ask(talk, request);

    while (answered && (answered = http_read(talk, &answer)) && answer.status / 100 == 1)
        continue; /* skip interim answers */
    if (answered)
        return http_trouble(&answer, has_credentials(request));
    return talk->timed_out ? TROUBLE_PROXY_SILENT : TROUBLE_PROXY_INVALID;
}

/* --- SOCKS5 ------------------------------------------------------------------------------- */

#define SOCKS_VERSION 5
#define SOCKS_LOGIN_VERSION 1 /* RFC 1929 */
#define SOCKS_CONNECT 1
#define SOCKS_GREETING_SHARE 3 /* the greeting may take this fraction of the time */

enum socks_method { METHOD_OPEN = 0, METHOD_PASSWORD = 2, METHOD_UNACCEPTABLE = 0xff };
enum socks_type { TYPE_V4 = 1, TYPE_NAME = 3, TYPE_V6 = 4 };
enum socks_reply { REPLY_DONE = 0, REPLY_FORBIDDEN = 2, REPLY_NO_COMMAND = 7 };

/* Append a text of at most 255 bytes, with its length in front. */
static size_t put_text(uint8_t *bytes, size_t at, const char *text)
{
    const size_t size = strnlen(text, UINT8_MAX);

    bytes[at] = (uint8_t)size;
    memcpy(bytes + at + 1, text, size);
    return at + 1 + size;
}

static enum trouble socks_log_in(struct talk *talk, const struct proxy_credentials *credentials)
{
    uint8_t bytes[1 + 2 * PROXY_SECRET_SIZE] = { SOCKS_LOGIN_VERSION };
    const size_t size =
        put_text(bytes, put_text(bytes, 1, credentials->user), credentials->password);
    const bool sent = transfer(talk, POLLOUT, bytes, size);

    sodium_memzero(bytes, sizeof bytes);
    if (sent && transfer(talk, POLLIN, bytes, 2) && bytes[1] == 0)
        return TROUBLE_NONE;
    /* Some proxies just hang up after a wrong password. */
    return talk->timed_out || !sent ? TROUBLE_PROXY_SILENT : TROUBLE_PROXY_PASSWORD;
}

static enum trouble socks_greet(struct talk *talk, const struct proxy_request *request)
{
    const bool logs_in = has_credentials(request);
    uint8_t bytes[] = { SOCKS_VERSION, logs_in ? 2 : 1, METHOD_OPEN, METHOD_PASSWORD };
    /* A SOCKS5 proxy answers at once, but an HTTP proxy waits for the end of a line. */
    struct talk greeting = { .fd = talk->fd,
                             .deadline_ms = clock_monotonic_ms() +
                                            request->timeout_ms / SOCKS_GREETING_SHARE };

    if (!transfer(&greeting, POLLOUT, bytes, logs_in ? 4 : 3) ||
        !transfer(&greeting, POLLIN, bytes, 2) || bytes[0] != SOCKS_VERSION)
        return TROUBLE_PROXY_INVALID;
    if (bytes[1] == METHOD_OPEN)
        return TROUBLE_NONE;
    if (!logs_in && (bytes[1] == METHOD_PASSWORD || bytes[1] == METHOD_UNACCEPTABLE))
        return TROUBLE_PROXY_LOGIN;
    return bytes[1] == METHOD_PASSWORD ? socks_log_in(talk, request->credentials)
                                       : TROUBLE_PROXY_METHOD;
}

static bool socks_ask(struct talk *talk, const struct proxy_request *request)
{
    uint8_t bytes[4 + 1 + UINT8_MAX + 2] = { SOCKS_VERSION, SOCKS_CONNECT, 0, TYPE_NAME };
    size_t size;

    if (inet_pton(AF_INET, request->host, bytes + 4) == 1) {
        bytes[3] = TYPE_V4;
        size = 4 + 4;
    } else if (inet_pton(AF_INET6, request->host, bytes + 4) == 1) {
        bytes[3] = TYPE_V6;
        size = 4 + 16;
    } else {
        size = put_text(bytes, 4, request->host);
    }
    bytes[size++] = (uint8_t)(request->port >> 8);
    bytes[size++] = (uint8_t)request->port;
    return transfer(talk, POLLOUT, bytes, size);
}

/* Read the rest of a reply, which ends with the address and port that the proxy uses. */
static bool socks_skip_address(struct talk *talk)
{
    uint8_t bytes[UINT8_MAX + 2];

    if (!transfer(talk, POLLIN, bytes, 2))
        return false;
    if (bytes[1] == TYPE_NAME)
        return transfer(talk, POLLIN, bytes, 1) && transfer(talk, POLLIN, bytes, bytes[0] + 2u);
    return (bytes[1] == TYPE_V4 || bytes[1] == TYPE_V6) &&
           transfer(talk, POLLIN, bytes, bytes[1] == TYPE_V4 ? 4 + 2 : 16 + 2);
}

static enum trouble socks_handshake(struct talk *talk, const struct proxy_request *request)
{
    const enum trouble trouble = socks_greet(talk, request);
    uint8_t reply[2];

    if (trouble != TROUBLE_NONE)
        return trouble;
    if (!socks_ask(talk, request) || !transfer(talk, POLLIN, reply, sizeof reply))
        return talk->timed_out ? TROUBLE_PROXY_SILENT : TROUBLE_PROXY_TARGET;
    if (reply[0] != SOCKS_VERSION)
        return TROUBLE_PROXY_INVALID;
    if (reply[1] == REPLY_FORBIDDEN || reply[1] == REPLY_NO_COMMAND)
        return TROUBLE_PROXY_FORBIDS;
    if (reply[1] != REPLY_DONE)
        return TROUBLE_PROXY_TARGET;
    return socks_skip_address(talk) ? TROUBLE_NONE : TROUBLE_PROXY_INVALID;
}

enum trouble proxy_handshake(int fd, const struct proxy_request *request)
{
    struct talk talk = { .fd = fd, .deadline_ms = clock_monotonic_ms() + request->timeout_ms };

    /* A host comes from a token or the roster, and must not add lines to a request. */
    for (const char *at = request->host; *at != '\0'; at++)
        if (!isalnum((unsigned char)*at) && strchr(".-_:", *at) == NULL)
            return TROUBLE_PROXY_TARGET;
    return request->kind == PROXY_HTTP ? http_handshake(&talk, request)
                                       : socks_handshake(&talk, request);
}
