/* SPDX-License-Identifier: MPL-2.0 */
/* routes.h - List the requests of the HTTP API.
 *
 * api.c checks a request against its row before it calls the handler.  openapi.json describes
 * the same requests, and tests/e2e/api_test.py checks that the two agree. */
#ifndef CHAPTERCTL_API_ROUTES_H
#define CHAPTERCTL_API_ROUTES_H

#include "client/web/api/call.h"

#define API_ROOT "/api/v1"

enum route_kind {
    ROUTE_QUICK, /* runs in the server's own thread */
    ROUTE_SLOW,  /* runs in another thread, so that it delays no other request */
    ROUTE_UPLOAD /* is slow, has a large body, and holds the importer's lock */
};

/* X(method, path, handler, scope, kind, query parameters).  The first matching row is used.  A
 * row declares its handler.  api.c knows the type of each parameter. */
#define ROUTE_TABLE(X)                                                                         \
    X("GET", "/openapi.json", api_describe, NONE, QUICK, "")                                   \
    X("POST", "/imports", api_import, WRITE, UPLOAD,                                           \
      "absent answer apply dates encoding file force mode")                                    \
    X("GET", "/imports", api_list_imports, READ, QUICK, "")                                    \
    X("POST", "/imports/{import}/undo", api_undo_import, WRITE, SLOW, "time")                  \
    X("GET", "/members", api_list_members, READ, SLOW,                                         \
      "chapter class country cursor expires_before kind limit search status")                  \
    X("POST", "/members", api_add_member, APPLY, QUICK, "again")                               \
    X("GET", "/members/by-external-id/{external_id}", api_get_member, READ, QUICK, "")         \
    X("PUT", "/members/by-external-id/{external_id}", api_put_member, WRITE, QUICK, "again")   \
    X("GET", "/members/{id}", api_get_member, READ, QUICK, "")                                 \
    X("PATCH", "/members/{id}", api_edit_member, WRITE, QUICK, "")                             \
    X("DELETE", "/members/{id}", api_remove_member, WRITE, QUICK, "confirm")                   \
    X("GET", "/changes", api_list_changes, READ, SLOW, "after chapter limit wait")             \
    X("GET", "/counts", api_counts, READ, QUICK, "by date")                                    \
    X("GET", "/status", api_status, READ, QUICK, "chapter")                                    \
    X("GET", "/days/{date}", api_day, READ, QUICK, "")                                         \
    X("POST", "/membership-checks", api_check_membership, CHECK, QUICK, "")

typedef void route_handler(struct api_call *call);

#define ROUTE_DECLARE(method, path, handler, scope, kind, parameters) route_handler handler;
ROUTE_TABLE(ROUTE_DECLARE)
#undef ROUTE_DECLARE

#endif
