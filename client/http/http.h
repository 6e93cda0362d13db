/* SPDX-License-Identifier: MPL-2.0 */
/* http.h - Run a small single-threaded HTTP server.
 *
 * The web UI and the metrics endpoint (commands/metrics.c) use it, each with its own request
 * handler.  By default it listens only on loopback addresses and accepts only GET and HEAD.  It
 * knows nothing about chapterd. */
#ifndef CHAPTERCTL_HTTP_H
#define CHAPTERCTL_HTTP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"

struct http_request {
    const char *method;  /* GET, HEAD, POST, ... */
    const char *path;    /* from '/', without the query */
    const char *version; /* such as HTTP/1.1 */
    const char *body;    /* NULL until the whole body has arrived */
    size_t body_size;    /* the declared size at first, then the actual size */
    void *connection;    /* for the functions below */
};
/* Get a header or a query argument.  Return NULL if the request has none. */
const char *http_header(const struct http_request *request, const char *name);
const char *http_argument(const struct http_request *request, const char *name);
/* Copy the value of a cookie.  The value is "" if the cookie is missing or does not fit. */
void http_cookie(const struct http_request *request, const char *name, char *out_value,
                 size_t size);

struct http_answer {
    unsigned code;    /* 200, 404, ... */
    const char *type; /* content type; like headers, it must outlive the handler */
    char *body;       /* allocated with malloc; the server frees it */
    size_t size;
    const char *const *headers; /* extra headers: names and values alternate, then NULL */
    const char *cookie;         /* the value of Set-Cookie; NULL: none */
    const char *file;           /* file name for a download; NULL: display the body */
    const char *etag; /* lets browsers keep the body until this changes; NULL: never keep it */
    bool may_hold_secret; /* never compress: the compressed size can reveal a secret */
};
/* Respond with one line of plain text. */
void http_say(struct http_answer *out, unsigned code, const char *text);

/* Handles a request.  Leaving the body NULL produces an internal server error. */
typedef void http_handler(void *context, const struct http_request *request,
                          struct http_answer *out);
/* Accepts or refuses a request by its headers, before the body is read.  Returns false after
 * filling in the refusal. */
typedef bool http_admission(void *context, const struct http_request *request,
                            struct http_answer *out);

struct http_settings {
    const char *host; /* an IPv4 or IPv6 address */
    uint16_t port;
    bool anywhere;         /* also allow addresses other than loopback */
    unsigned idle_ms;      /* until a silent connection is closed; 0: the default */
    http_admission *admit; /* NULL: only GET and HEAD with a local host name */
    http_handler *handler;
    void *context;
};

struct http;

/* Start listening.  Return DENIED if the address cannot be used, or is not a loopback address
 * and anywhere is false.  May also return ADDRESS_IN_USE or NO_MEMORY. */
enum status http_open(const struct http_settings *settings, struct http **out) MUST_CHECK;
/* Serve requests for up to this long.  The handler is called from this function. */
void http_serve(struct http *http, int milliseconds);
void http_close(struct http **http);

/* Check for a loopback address such as 127.0.0.1, ::1 or localhost. */
bool http_is_loopback(const char *host);
/* Check whether a Host header is localhost or a loopback address.  This stops DNS rebinding,
 * where another site's name resolves to this machine. */
bool http_host_is_local(const char *host);

#endif
