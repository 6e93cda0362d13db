/* SPDX-License-Identifier: MPL-2.0 */
/* request.c - Read the headers, query arguments and cookies of an HTTP request. */
#include "client/http/http.h"

#include <microhttpd.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

const char *http_header(const struct http_request *request, const char *name)
{
    return MHD_lookup_connection_value(request->connection, MHD_HEADER_KIND, name);
}

struct line_search {
    const char *name;
    size_t skip;
    const char *value;
};

static enum MHD_Result search_lines(void *context, enum MHD_ValueKind kind, const char *header,
                                    const char *text)
{
    struct line_search *search = context;

    (void)kind;
    if (strcasecmp(header, search->name) == 0 && search->skip-- == 0)
        search->value = text;
    return search->value == NULL ? MHD_YES : MHD_NO;
}

const char *http_header_line(const struct http_request *request, const char *name, size_t index)
{
    struct line_search search = { name, index, NULL };

    (void)MHD_get_connection_values(request->connection, MHD_HEADER_KIND, search_lines,
                                    &search);
    return search.value;
}

const char *http_argument(const struct http_request *request, const char *name)
{
    return MHD_lookup_connection_value(request->connection, MHD_GET_ARGUMENT_KIND, name);
}

struct cookie_search {
    const char *name;
    const char *value; /* ends at ";" or at the end of its header; NULL until it is found */
};

static enum MHD_Result search_cookies(void *context, enum MHD_ValueKind kind,
                                      const char *header, const char *text)
{
    struct cookie_search *search = context;
    const size_t size = strlen(search->name);

    (void)kind;
    if (strcasecmp(header, "Cookie") != 0)
        return MHD_YES;
    for (const char *at = text; at != NULL; at = strchr(at, ';')) {
        at += strspn(at, "; \t");
        if (strncmp(at, search->name, size) == 0 && at[size] == '=') {
            search->value = at + size + 1;
            return MHD_NO;
        }
    }
    return MHD_YES;
}

/* libmicrohttpd 1.0 stops parsing at the first cookie that has a comma or a space in its value.
 * Other sites of the same domain set such cookies, so the header is parsed here. */
void http_cookie(const struct http_request *request, const char *name, char *out_value,
                 size_t size)
{
    struct cookie_search search = { .name = name };
    size_t length;

    out_value[0] = '\0';
    (void)MHD_get_connection_values(request->connection, MHD_HEADER_KIND, search_cookies,
                                    &search);
    if (search.value != NULL && (length = strcspn(search.value, "; \t")) < size)
        (void)snprintf(out_value, size, "%.*s", (int)length, search.value);
}

struct argument_walk {
    http_argument_visitor *visit;
    void *context;
    bool accepted;
};

static enum MHD_Result visit_argument(void *context, enum MHD_ValueKind kind, const char *name,
                                      const char *value)
{
    struct argument_walk *walk = context;

    (void)kind;
    if (name[0] != '\0' || value != NULL) /* "a=1&&b=2" has only two arguments */
        walk->accepted = walk->visit(walk->context, name, value == NULL ? "" : value);
    return walk->accepted ? MHD_YES : MHD_NO;
}

bool http_each_argument(const struct http_request *request, http_argument_visitor *visit,
                        void *context)
{
    struct argument_walk walk = { visit, context, true };

    (void)MHD_get_connection_values(request->connection, MHD_GET_ARGUMENT_KIND, visit_argument,
                                    &walk);
    return walk.accepted;
}

bool http_client_left(const struct http_request *request)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(request->connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    struct pollfd socket = { .fd = info->connect_fd, .events = POLLRDHUP };

    return poll(&socket, 1, 0) > 0;
}
