/* SPDX-License-Identifier: MPL-2.0 */
/* http.c - Serve HTTP with libmicrohttpd, which does all I/O in the caller's thread. */
#include "client/http/http.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <microhttpd.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/select.h>
#include <unistd.h>
#include <zlib.h>

#include "client/base/time.h"
#include "client/http/idle.h"
#include "client/http/linger.h"

#define PACKED_SIZE_MIN 512                /* a smaller body fits in one packet anyway */
#define PACKED_WELL_SIZE_MAX (1024 * 1024) /* a larger body is compressed quickly instead */
#define GZIP_WINDOW (MAX_WBITS + 16)       /* makes zlib write the gzip format */
#define IDLE_MS 15000
#define HEADERS_SIZE_MAX ((size_t)32 * 1024)
/* The library needs this for the headers, a copy of the cookies and the answer's headers. */
#define CONNECTION_MEMORY (4 * HEADERS_SIZE_MAX)
#define BODIES_SIZE_MAX ((size_t)128 * 1024 * 1024) /* for all pending large bodies */
#define PIECE_SIZE ((size_t)256 * 1024)             /* of a long file */
#define CLOSING_MS 50
#define LAST_ANSWERS_MS 5000 /* a client that does not read delays a stop by this much */

_Static_assert(HTTP_READ_FAILED == MHD_CONTENT_READER_END_WITH_ERROR, "it is passed on");

struct http {
    struct MHD_Daemon *daemon;
    struct http_settings settings;
    size_t bodies_size;
    size_t deferred_count;
    size_t sending_count;
    bool is_closing;
    int finished[2]; /* a pipe, into which each thread writes the address of its exchange */
    struct idle idle;
    struct linger_set linger;
};

/* The state of a request, from its first line to its response. */
struct http_exchange {
    char *body;
    size_t capacity;
    size_t received; /* including what was discarded */
    bool is_chunked;
    bool is_refused; /* `answer` is sent when the body has been discarded */
    bool is_sending; /* the library has the handler's answer */
    struct http *http;
    /* The rest is for a deferred request.  Its connection is suspended while the thread
     * runs. */
    http_handler *work; /* NULL: not deferred, or finished */
    void *context;
    struct http_request request;
    struct http_answer answer;
    pthread_t thread;
    bool has_thread;
};

struct address {
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } socket;
    bool is_v6;
    bool is_loopback;
};

/* Parse a host.  Return false if it is neither an IP address nor localhost. */
static bool read_address(const char *host, uint16_t port, struct address *out)
{
    memset(out, 0, sizeof *out);
    if (strcmp(host, "localhost") == 0)
        host = "127.0.0.1";
    if (inet_pton(AF_INET, host, &out->socket.v4.sin_addr) == 1) {
        out->socket.v4.sin_family = AF_INET;
        out->socket.v4.sin_port = htons(port);
        out->is_loopback = ntohl(out->socket.v4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
        return true;
    }
    if (inet_pton(AF_INET6, host, &out->socket.v6.sin6_addr) != 1)
        return false;
    out->is_v6 = true;
    out->socket.v6.sin6_family = AF_INET6;
    out->socket.v6.sin6_port = htons(port);
    out->is_loopback = IN6_IS_ADDR_LOOPBACK(&out->socket.v6.sin6_addr);
    return true;
}

bool http_is_loopback(const char *host)
{
    struct address address;

    return read_address(host, 0, &address) && address.is_loopback;
}

bool http_host_is_local(const char *host)
{
    static const char *const names[] = { "localhost", "[::1]" };
    const char *port = host[0] == '[' ? strchr(host, ']') : strchr(host, ':');
    const size_t size = port == NULL ? strlen(host) : (size_t)(port - host) + (host[0] == '[');
    char name[INET_ADDRSTRLEN] = "";

    for (size_t i = 0; i < COUNT_OF(names); i++)
        if (strlen(names[i]) == size && strncasecmp(names[i], host, size) == 0)
            return true;
    if (size >= sizeof name)
        return false;
    memcpy(name, host, size);
    return strchr(name, ':') == NULL && http_is_loopback(name);
}

/* --- connections -------------------------------------------------------------------------- */

static void on_connection(void *context, struct MHD_Connection *connection, void **state,
                          enum MHD_ConnectionNotificationCode code)
{
    struct http *http = context;

    if (code == MHD_CONNECTION_NOTIFY_STARTED)
        *state = idle_add(
            &http->idle,
            MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd);
    else
        idle_remove(*state);
}

static void note_activity(struct MHD_Connection *connection, enum idle_stage stage)
{
    idle_touch(
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context,
        stage);
}

/* --- answers ------------------------------------------------------------------------------ */

void http_say(struct http_answer *out, unsigned code, const char *text)
{
    out->code = code;
    out->type = "text/plain; charset=utf-8";
    out->size = strlen(text) + 1;
    if ((out->body = malloc(out->size + 1)) != NULL)
        (void)snprintf(out->body, out->size + 1, "%s\n", text);
}

void http_add_header(struct http_answer *out, const char *name, const char *format, ...)
{
    struct http_added_header *header;
    va_list arguments;

    ASSERT(out->added_count < COUNT_OF(out->added));
    header = &out->added[out->added_count++];
    header->name = name;
    va_start(arguments, format);
    (void)vsnprintf(header->value, sizeof header->value, format, arguments);
    va_end(arguments);
}

static bool add_headers(struct MHD_Response *response, const struct http_answer *answer)
{
    bool added =
        MHD_add_response_header(response, "Content-Type", answer->type) == MHD_YES &&
        MHD_add_response_header(response, "Cache-Control",
                                answer->etag == NULL ? "no-store" : "no-cache") == MHD_YES &&
        MHD_add_response_header(response, "X-Content-Type-Options", "nosniff") == MHD_YES;

    for (size_t i = 0; added && answer->headers != NULL && answer->headers[i] != NULL; i += 2)
        added = MHD_add_response_header(response, answer->headers[i], answer->headers[i + 1]) ==
                MHD_YES;
    for (size_t i = 0; added && i < answer->added_count; i++)
        added = MHD_add_response_header(response, answer->added[i].name,
                                        answer->added[i].value) == MHD_YES;
    if (added && answer->etag != NULL)
        added = MHD_add_response_header(response, "ETag", answer->etag) == MHD_YES &&
                MHD_add_response_header(response, "Vary", "Accept-Encoding") == MHD_YES;
    if (added && answer->cookie != NULL)
        added = MHD_add_response_header(response, "Set-Cookie", answer->cookie) == MHD_YES;
    if (added && answer->file != NULL) {
        char text[128];

        (void)snprintf(text, sizeof text, "attachment; filename=\"%s\"", answer->file);
        added = MHD_add_response_header(response, "Content-Disposition", text) == MHD_YES;
    }
    return added;
}

static bool accepts_gzip(struct MHD_Connection *connection)
{
    const char *at =
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Accept-Encoding");

    if (at == NULL || (at = strstr(at, "gzip")) == NULL)
        return false;
    at += strlen("gzip");
    at += strspn(at, "; ");
    return strncmp(at, "q=", 2) != 0 || strtod(at + 2, NULL) > 0;
}

/* Check whether the client already has this version of the body. */
static bool is_unchanged(struct MHD_Connection *connection, const struct http_answer *answer)
{
    const struct http_request request = { .connection = connection };
    const char *known;

    for (size_t i = 0; answer->etag != NULL &&
                       (known = http_header_line(&request, "If-None-Match", i)) != NULL;
         i++)
        if (strcmp(known, "*") == 0 || strstr(known, answer->etag) != NULL)
            return true;
    return false;
}

/* Compress the body for slow connections.  Return false if it is left unchanged. */
static bool pack(struct MHD_Connection *connection, struct http_answer *answer)
{
    const int level =
        answer->size > PACKED_WELL_SIZE_MAX ? Z_BEST_SPEED : Z_DEFAULT_COMPRESSION;
    z_stream stream = { .next_in = (Bytef *)answer->body,
                        .avail_in = (uInt)answer->size,
                        .avail_out = (uInt)answer->size };
    Bytef *packed;
    bool smaller;

    if (!accepts_gzip(connection) || answer->size < PACKED_SIZE_MIN || answer->file != NULL ||
        answer->never_compress || (packed = malloc(answer->size)) == NULL)
        return false;
    stream.next_out = packed;
    smaller = deflateInit2(&stream, level, Z_DEFLATED, GZIP_WINDOW, MAX_MEM_LEVEL,
                           Z_DEFAULT_STRATEGY) == Z_OK &&
              deflate(&stream, Z_FINISH) == Z_STREAM_END;
    if (smaller) {
        answer->size = stream.total_out;
        memcpy(answer->body, packed, answer->size);
    }
    (void)deflateEnd(&stream);
    free(packed);
    return smaller;
}

static void free_body(struct http_answer answer)
{
    (answer.release != NULL ? answer.release : free)(answer.body);
}

static enum MHD_Result send_answer(struct MHD_Connection *connection,
                                   struct http_answer *answer)
{
    struct MHD_Response *response;
    enum MHD_Result result = MHD_NO;
    bool packed;

    if (answer->body == NULL)
        return MHD_NO;
    if (is_unchanged(connection, answer))
        answer->code = MHD_HTTP_NOT_MODIFIED; /* the library then leaves out the body */
    packed = pack(connection, answer);
    note_activity(connection, answer->read != NULL ? IDLE_STREAMING : IDLE_ANSWERING);
    response = answer->read != NULL
                   ? MHD_create_response_from_callback(answer->size, PIECE_SIZE, answer->read,
                                                       answer->body, answer->release)
                   : MHD_create_response_from_buffer(answer->size, answer->body,
                                                     MHD_RESPMEM_MUST_FREE);
    if (response == NULL) {
        free_body(*answer);
        return MHD_NO;
    }
    if (add_headers(response, answer) &&
        (!packed || MHD_add_response_header(response, "Content-Encoding", "gzip") == MHD_YES))
        result = MHD_queue_response(connection, answer->code, response);
    MHD_destroy_response(response);
    return result;
}

/* Word an error that the server itself has found, and return false. */
static bool refuse(const struct http *http, const struct http_request *request, unsigned code,
                   const char *text, struct http_answer *out)
{
    if (http->settings.refuse != NULL)
        http->settings.refuse(request, code, text, out);
    else
        http_say(out, code, text);
    return false;
}

static enum MHD_Result send_error(const struct http *http, const struct http_request *request,
                                  unsigned code, const char *text)
{
    struct http_answer out = { 0 };

    (void)refuse(http, request, code, text, &out);
    return send_answer(request->connection, &out);
}

/* --- deferred requests -------------------------------------------------------------------- */

static void *run_deferred(void *context)
{
    struct http_exchange *exchange = context;

    exchange->work(exchange->context, &exchange->request, &exchange->answer);
    /* The pipe has room for every deferred request, so this neither waits nor fails. */
    const ssize_t written = write(exchange->http->finished[1], &context, sizeof context);
    ASSERT(written == sizeof context);
    return NULL;
}

bool http_defer(const struct http_request *request, http_handler *work, void *context)
{
    struct http_exchange *exchange = request->exchange;

    if (exchange->http->deferred_count == HTTP_DEFERRED_MAX || exchange->http->is_closing)
        return false;
    exchange->http->deferred_count++;
    exchange->work = work;
    exchange->context = context;
    exchange->request = *request;
    return true;
}

static void start_deferred(struct http_exchange *exchange)
{
    note_activity(exchange->request.connection, IDLE_ANSWERING);
    MHD_suspend_connection(exchange->request.connection);
    exchange->has_thread = pthread_create(&exchange->thread, NULL, run_deferred, exchange) == 0;
    if (!exchange->has_thread)
        (void)run_deferred(exchange);
}

static void resume_finished(struct http *http)
{
    void *address;

    while (read(http->finished[0], &address, sizeof address) == sizeof address) {
        const struct http_exchange *exchange = address;

        if (exchange->has_thread)
            (void)pthread_join(exchange->thread, NULL);
        MHD_resume_connection(exchange->request.connection);
    }
}

/* Take the answer of a deferred request whose connection has been resumed. */
static struct http_answer end_deferred(struct http_exchange *exchange)
{
    exchange->work = NULL;
    exchange->http->deferred_count--;
    return exchange->answer;
}

/* --- requests ----------------------------------------------------------------------------- */

/* A decoded NUL would silently cut a path or an argument short. */
static size_t unescape(void *context, struct MHD_Connection *connection, char *text)
{
    const size_t size = MHD_http_unescape(text);

    (void)context;
    (void)connection;
    for (size_t i = 0; i < size; i++)
        if (text[i] == '\0')
            text[i] = '\xff';
    return size;
}

static size_t counted_size(size_t body_size)
{
    return body_size > HTTP_SMALL_BODY ? body_size : 0;
}

/* Apply the default policy: allow only GET and HEAD, with a local host name. */
static bool admit_reader(const struct http_request *request, struct http_answer *out)
{
    static const char *const allow[] = { "Allow", "GET, HEAD", NULL };
    const char *host = http_header(request, "Host");

    if (strcmp(request->method, "GET") != 0 && strcmp(request->method, "HEAD") != 0) {
        http_say(out, MHD_HTTP_METHOD_NOT_ALLOWED, "only GET and HEAD requests are allowed");
        out->headers = allow;
        return false;
    }
    if (host != NULL && !http_host_is_local(host)) {
        http_say(out, MHD_HTTP_FORBIDDEN, "use localhost as the host name");
        return false;
    }
    return true;
}

/* A target may repeat the scheme and the host before its path (RFC 9112, section 3.2.2). */
static const char *path_of(const struct http_request *request, const char *target)
{
    const char *host = http_header(request, "Host");
    const char *rest = target + strspn(target, "HTPShtps");

    if (host == NULL || strncmp(rest, "://", 3) != 0 ||
        strncasecmp(rest + 3, host, strlen(host)) != 0)
        return target;
    rest += 3 + strlen(host);
    return rest[0] == '/' ? rest : rest[0] == '\0' ? "/" : target;
}

/* Get the declared size of the body, which is 0 for chunks.  Return false if a proxy could see
 * the body end elsewhere (RFC 9112, section 6). */
static bool read_size(const struct http_request *request, size_t *out_size)
{
    const char *coding = http_header(request, "Transfer-Encoding");
    const char *text = http_header(request, "Content-Length");
    const char *other;
    char *end;

    *out_size = 0;
    if (coding != NULL)
        return text == NULL && strcasecmp(coding, "chunked") == 0 &&
               http_header_line(request, "Transfer-Encoding", 1) == NULL &&
               strcmp(request->version, "HTTP/1.0") != 0;
    if (text == NULL)
        return true;
    for (size_t i = 1; (other = http_header_line(request, "Content-Length", i)) != NULL; i++)
        if (strcmp(other, text) != 0)
            return false;
    errno = 0;
    *out_size = strtoull(text, &end, 10);
    return errno == 0 && text[0] >= '0' && text[0] <= '9' && *end == '\0';
}

static bool has_large_headers(const struct http_request *request)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(request->connection, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);

    return info != NULL && info->header_size > HEADERS_SIZE_MAX;
}

/* Check whether a refusal must wait until the body has been discarded.  Lingering is not enough
 * behind a hosted chapter's relay, which closes both directions after an answer.  A proxy shows
 * itself by the public host name, or by HTTP/1.0. */
static bool awaits_body(const struct http_request *request)
{
    const char *host = http_header(request, "Host");

    return (strcmp(request->version, "HTTP/1.0") == 0 ||
            (host != NULL && !http_host_is_local(host))) &&
           http_header(request, "Expect") == NULL && request->body_size <= BODIES_SIZE_MAX;
}

/* Decide on a body of request->body_size bytes, and make the buffer hold `capacity` bytes.
 * Return false with the refusal in the exchange's answer. */
static bool admit(const struct http_request *request, struct http_exchange *exchange,
                  size_t capacity)
{
    struct http *http = exchange->http;
    const size_t others = http->bodies_size - counted_size(exchange->capacity);
    struct http_answer *out = &exchange->answer;
    char *body;

    if (has_large_headers(request))
        return refuse(
            http, request, MHD_HTTP_REQUEST_HEADER_FIELDS_TOO_LARGE,
            "the request's headers are too large. Delete this site's cookies and try again",
            out);
    if (http->settings.admit == NULL
            ? !admit_reader(request, out)
            : !http->settings.admit(http->settings.context, request, out))
        return false;
    *out = (struct http_answer){ 0 };
    if (counted_size(capacity) > BODIES_SIZE_MAX - others ||
        (body = realloc(exchange->body, capacity + 1)) == NULL)
        return refuse(http, request, MHD_HTTP_SERVICE_UNAVAILABLE,
                      "the server is busy, so try again later", out);
    exchange->body = body;
    exchange->capacity = capacity;
    http->bodies_size = others + counted_size(capacity);
    return true;
}

static void drop_body(struct http_exchange *exchange)
{
    exchange->http->bodies_size -= counted_size(exchange->capacity);
    exchange->capacity = 0;
    free(exchange->body);
    exchange->body = NULL;
}

/* Handle the headers.  *state stays NULL if the request has already been answered.  The library
 * closes the connection after such an answer. */
static enum MHD_Result begin(struct http *http, struct http_request *request, void **state)
{
    struct http_exchange *exchange;
    struct http_answer refusal;
    size_t capacity;

    if (!read_size(request, &request->body_size))
        return send_error(http, request, MHD_HTTP_BAD_REQUEST,
                          "a body needs either one valid Content-Length header or, in "
                          "HTTP/1.1, \"Transfer-Encoding: chunked\"");
    if ((exchange = calloc(1, sizeof *exchange)) == NULL)
        return MHD_NO;
    exchange->http = http;
    exchange->is_chunked = http_header(request, "Transfer-Encoding") != NULL;
    capacity = exchange->is_chunked ? HTTP_SMALL_BODY : request->body_size;
    exchange->is_refused =
        !admit(request, exchange, http->settings.admit == NULL ? 0 : capacity);
    note_activity(request->connection, IDLE_RECEIVING);
    if (!exchange->is_refused || awaits_body(request)) {
        *state = exchange;
        return MHD_YES;
    }
    refusal = exchange->answer;
    free(exchange);
    return send_answer(request->connection, &refusal);
}

static void discard_body(struct http *http, const struct http_request *request)
{
    size_t size;

    if (!read_size(request, &size) || size != 0 ||
        http_header(request, "Transfer-Encoding") != NULL)
        linger_add(&http->linger, MHD_get_connection_info(request->connection,
                                                          MHD_CONNECTION_INFO_CONNECTION_FD)
                                      ->connect_fd);
}

/* Keep one piece of the body.  The library cannot answer in the middle of a body, so a refusal
 * waits for its end.  Return false if there is too much to wait for. */
static bool receive(struct http_request *request, struct http_exchange *exchange,
                    const char *piece, size_t size)
{
    const bool is_wanted = !exchange->is_refused && exchange->http->settings.admit != NULL;

    request->body_size = exchange->received += size;
    if (is_wanted && exchange->received > exchange->capacity) {
        /* A piece is smaller than the first buffer, so doubling makes enough room. */
        if (!exchange->is_chunked || size > exchange->capacity)
            return false;
        exchange->is_refused = !admit(request, exchange, 2 * exchange->capacity);
    }
    if (exchange->is_refused)
        drop_body(exchange);
    else if (is_wanted)
        memcpy(exchange->body + exchange->received - size, piece, size);
    note_activity(request->connection, IDLE_RECEIVING);
    return exchange->received <= BODIES_SIZE_MAX;
}

static enum MHD_Result finish(struct http *http, struct http_request *request,
                              struct http_exchange *exchange)
{
    struct http_answer out = { 0 };

    request->body_size = http->settings.admit == NULL ? 0 : exchange->received;
    if (exchange->is_chunked && !exchange->is_refused && exchange->work == NULL)
        exchange->is_refused = !admit(request, exchange, request->body_size);
    if (exchange->is_refused) {
        out = exchange->answer;
        exchange->answer.body = NULL;
        return send_answer(request->connection, &out);
    }
    exchange->body[request->body_size] = '\0';
    request->body = exchange->body;
    request->exchange = exchange;
    if (exchange->work != NULL)
        out = end_deferred(exchange);
    else
        http->settings.handler(http->settings.context, request, &out);
    if (exchange->work != NULL) {
        start_deferred(exchange);
        return MHD_YES;
    }
    exchange->is_sending = true;
    http->sending_count++;
    if (out.body == NULL)
        return send_error(http, request, MHD_HTTP_INTERNAL_SERVER_ERROR, "out of memory");
    return send_answer(request->connection, &out);
}

/* Called once after the headers, then for each piece of the body, and once more at its end.
 * The last call is repeated when a deferred request has its answer. */
static enum MHD_Result on_request(void *context, struct MHD_Connection *connection,
                                  const char *target, const char *method, const char *version,
                                  const char *upload, size_t *upload_size, void **state)
{
    struct http_request request = { .method = method,
                                    .version = version,
                                    .connection = connection };
    struct http_exchange *exchange = *state;

    request.path = path_of(&request, target);
    if (exchange == NULL) {
        const enum MHD_Result result = begin(context, &request, state);

        if (*state == NULL && result == MHD_YES)
            discard_body(context, &request);
        return result;
    }
    if (*upload_size == 0)
        return finish(context, &request, exchange);
    if (!receive(&request, exchange, upload, *upload_size))
        return MHD_NO;
    *upload_size = 0;
    return MHD_YES;
}

static void on_completed(void *context, struct MHD_Connection *connection, void **state,
                         enum MHD_RequestTerminationCode code)
{
    struct http *http = context;
    struct http_exchange *exchange = *state;

    (void)code;
    note_activity(connection, IDLE_RECEIVING);
    if (exchange == NULL)
        return;
    if (exchange->work != NULL)
        free_body(end_deferred(exchange));
    else if (exchange->is_refused)
        free(exchange->answer.body);
    if (exchange->is_sending)
        http->sending_count--;
    drop_body(exchange);
    free(exchange);
    *state = NULL;
}

/* --- opening, serving --------------------------------------------------------------------- */

static void http_free(struct http *http)
{
    linger_done(&http->linger);
    (void)close(http->finished[0]);
    (void)close(http->finished[1]);
    free(http);
}

/* libmicrohttpd could open the socket itself, but it does not tell why that fails. */
static enum status open_listener(const struct address *address, int *out_fd)
{
    const int on = 1;
    const int fd =
        socket(address->socket.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    enum status status;

    if (fd < 0)
        return DENIED;
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (address->is_v6)
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof on);
    if (bind(fd, &address->socket.any, sizeof address->socket) == 0 &&
        listen(fd, SOMAXCONN) == 0) {
        *out_fd = fd;
        return OK;
    }
    status = errno == EADDRINUSE ? ADDRESS_IN_USE : DENIED;
    (void)close(fd);
    return status;
}

enum status http_open(const struct http_settings *settings, struct http **out)
{
    struct address address;
    struct http *http;
    enum status status;
    int listener;

    if (!read_address(settings->host, settings->port, &address) ||
        (!address.is_loopback && !settings->anywhere))
        return DENIED;
    if ((http = calloc(1, sizeof *http)) == NULL ||
        pipe2(http->finished, O_CLOEXEC | O_NONBLOCK) != 0) {
        free(http);
        return NO_MEMORY;
    }
    http->settings = *settings;
    if (settings->idle_ms == 0)
        http->settings.idle_ms = IDLE_MS;
    if ((status = open_listener(&address, &listener)) != OK) {
        http_free(http);
        return status;
    }
    /* With MHD_USE_ITC, resuming a connection ends the next wait. */
    http->daemon = MHD_start_daemon(
        MHD_USE_ITC | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL, on_request, http,
        MHD_OPTION_LISTEN_SOCKET, listener, MHD_OPTION_CONNECTION_LIMIT,
        (unsigned)IDLE_CONNECTIONS_MAX, MHD_OPTION_CONNECTION_MEMORY_LIMIT, CONNECTION_MEMORY,
        MHD_OPTION_NOTIFY_COMPLETED, on_completed, http, MHD_OPTION_NOTIFY_CONNECTION,
        on_connection, http, MHD_OPTION_UNESCAPE_CALLBACK, unescape, NULL, MHD_OPTION_END);
    if (http->daemon == NULL) { /* some versions of the library have closed the listener */
        http_free(http);
        return NO_MEMORY;
    }
    *out = http;
    return OK;
}

/* MHD_run_wait() would sleep through a resumed connection.  MHD_run() would accept and close a
 * connection beyond the limit, instead of leaving it in the kernel's queue. */
void http_serve(struct http *http, int milliseconds)
{
    MHD_UNSIGNED_LONG_LONG due_ms;
    MHD_socket last = http->finished[0];
    fd_set reading, writing, failing;

    FD_ZERO(&reading);
    FD_ZERO(&writing);
    FD_ZERO(&failing);
    FD_SET(http->finished[0], &reading);
    linger_watch(&http->linger, &reading, &last);
    (void)MHD_get_fdset(http->daemon, &reading, &writing, &failing, &last);
    if (MHD_get_daemon_info(http->daemon, MHD_DAEMON_INFO_CURRENT_CONNECTIONS)
            ->num_connections >= IDLE_CONNECTIONS_MAX)
        FD_CLR(MHD_get_daemon_info(http->daemon, MHD_DAEMON_INFO_LISTEN_FD)->listen_fd,
               &reading);
    if (MHD_get_timeout(http->daemon, &due_ms) == MHD_YES && due_ms < (unsigned)milliseconds)
        milliseconds = (int)due_ms;
    if (select(last + 1, &reading, &writing, &failing,
               &(struct timeval){ milliseconds / 1000, milliseconds % 1000 * 1000L }) < 0)
        return; /* after a signal, the sets do not say what is ready */
    resume_finished(http);
    (void)MHD_run_from_select(http->daemon, &reading, &writing, &failing);
    linger_discard(&http->linger);
    idle_close_expired(&http->idle, http->settings.idle_ms);
}

void http_close(struct http **http)
{
    if (*http == NULL)
        return;
    /* The library must not stop while a connection is suspended. */
    (*http)->is_closing = true;
    while ((*http)->deferred_count != 0)
        http_serve(*http, CLOSING_MS);
    const int64_t deadline_ms = time_monotonic_ms() + LAST_ANSWERS_MS;
    while ((*http)->sending_count != 0 && time_monotonic_ms() < deadline_ms)
        http_serve(*http, CLOSING_MS);
    MHD_stop_daemon((*http)->daemon);
    http_free(*http);
    *http = NULL;
}
