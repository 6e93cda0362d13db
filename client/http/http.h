/* SPDX-License-Identifier: MPL-2.0 */
/* http.h - Run a small HTTP server.
 *
 * The web UI and the metrics endpoint (commands/monitoring/metrics.c) use it, each with its own
 * request handler.  By default it listens only on loopback addresses and accepts only GET and
 * HEAD.  It knows nothing about chapterd.  Handlers run one at a time, and pass long work to
 * http_defer(). */
#ifndef CHAPTERCTL_HTTP_H
#define CHAPTERCTL_HTTP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "chapterd/status.h"

#define HTTP_SMALL_BODY ((size_t)256 * 1024) /* there is always room for a body of this size */
#define HTTP_DEFERRED_MAX 32
#define HTTP_READ_FAILED (-2)

struct http_exchange;

struct http_request {
    const char *method;  /* GET, HEAD, POST, ... */
    const char *path;    /* from '/', decoded, without the query; %00 becomes invalid UTF-8 */
    const char *version; /* such as HTTP/1.1 */
    const char *body;    /* NULL until the whole body has arrived */
    size_t body_size;    /* the declared size, or else what has arrived so far */
    void *connection;    /* for the functions below */
    struct http_exchange *exchange;
};
/* Get a header or a query argument.  Return NULL if the request has none. */
const char *http_header(const struct http_request *request, const char *name);
const char *http_argument(const struct http_request *request, const char *name);
/* Get one line, counted from 0, of a header that may be repeated.  NULL follows the last. */
const char *http_header_line(const struct http_request *request, const char *name,
                             size_t index);
/* Visit each query argument in order, until the visitor returns false.  Return whether none
 * did. */
typedef bool http_argument_visitor(void *context, const char *name, const char *value);
bool http_each_argument(const struct http_request *request, http_argument_visitor *visit,
                        void *context);
/* Check whether the client has closed its connection. */
bool http_client_left(const struct http_request *request);
/* Copy the value of a cookie.  The value is "" if the cookie is missing or does not fit. */
void http_cookie(const struct http_request *request, const char *name, char *out_value,
                 size_t size);

struct http_answer {
    unsigned code;    /* 200, 404, ... */
    const char *type; /* content type; like headers, it must outlive the handler */
    char *body;       /* allocated with malloc; the server frees it */
    size_t size;
    /* For a long file, `body` is only the context of these two.  `read` fetches a piece when
     * the client has room for it, and returns its size or HTTP_READ_FAILED. */
    ssize_t (*read)(void *body, uint64_t offset, char *out_bytes, size_t size);
    void (*release)(void *body);
    const char *const *headers; /* extra headers: names and values alternate, then NULL */
    const char *cookie;         /* the value of Set-Cookie; NULL: none */
    const char *file;           /* file name for a download; NULL: display the body */
    const char *etag; /* lets browsers keep the body until this changes; NULL: never keep it */
    bool never_compress; /* for example, because the compressed size can reveal a secret */
    struct http_added_header {
        const char *name;
        char value[96];
    } added[3];
    size_t added_count;
};
/* Add a header whose value is computed.  The name must outlive the handler. */
void http_add_header(struct http_answer *out, const char *name, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Respond with one line of plain text. */
void http_say(struct http_answer *out, unsigned code, const char *text);

/* Handles a request.  Leaving the body NULL produces an internal server error. */
typedef void http_handler(void *context, const struct http_request *request,
                          struct http_answer *out);
/* Accepts or refuses a request by its headers, before the body is read.  Returns false after
 * filling in the refusal.  A chunked body has no declared size, so this is asked again whenever
 * such a body outgrows its buffer, and at its end. */
typedef bool http_admission(void *context, const struct http_request *request,
                            struct http_answer *out);
/* Words an error that the server itself has found. */
typedef void http_refusal(const struct http_request *request, unsigned code, const char *text,
                          struct http_answer *out);

/* Let `work` answer the request in a thread of its own.  The calling handler must then leave
 * its answer without a body.  Return false if HTTP_DEFERRED_MAX requests are already
 * deferred. */
bool http_defer(const struct http_request *request, http_handler *work,
                void *context) MUST_CHECK;

struct http_settings {
    const char *host; /* an IPv4 or IPv6 address */
    uint16_t port;
    bool anywhere;         /* also allow addresses other than loopback */
    unsigned idle_ms;      /* until a silent connection is closed; 0: the default */
    http_admission *admit; /* NULL: only GET and HEAD with a local host name */
    http_refusal *refuse;  /* NULL: plain text */
    http_handler *handler;
    void *context;
};

struct http;

/* Start listening.  Return DENIED if the address cannot be used, or is not a loopback address
 * and anywhere is false.  May also return ADDRESS_IN_USE or NO_MEMORY. */
enum status http_open(const struct http_settings *settings, struct http **out) MUST_CHECK;
/* Serve requests for up to this long.  The handler is called from this function. */
void http_serve(struct http *http, int milliseconds);
/* Wait for the deferred requests, allow a few seconds for sending the answers, and stop. */
void http_close(struct http **http);

/* Check for a loopback address such as 127.0.0.1, ::1 or localhost. */
bool http_is_loopback(const char *host);
/* Check whether a Host header is localhost or a loopback address.  This stops DNS rebinding,
 * where another site's name resolves to this machine. */
bool http_host_is_local(const char *host);

#endif
