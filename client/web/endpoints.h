/* SPDX-License-Identifier: MPL-2.0 */
/* endpoints.h - List the web UI's requests that are more than one daemon command.
 *
 * Each is served at POST /api/NAME, with a JSON object of arguments.  web.c checks access and
 * size, and then calls the handler.  Requests that are passed on unchanged are in calls.h. */
#ifndef CHAPTERCTL_ENDPOINTS_H
#define CHAPTERCTL_ENDPOINTS_H

#include "client/web/reply.h"
#include "client/web/visitor.h"

#define ENDPOINT_SMALL HTTP_SMALL_BODY            /* bytes in a request */
#define ENDPOINT_LARGE ((size_t)16 * 1024 * 1024) /* enough for the ids of 400,000 members */
#define ENDPOINT_INDEX_WAIT_MS 100 /* for the search index; the page then asks again */

/* X(name, handler, largest request, whether it writes).  A row declares its handler. */
#define ENDPOINT_TABLE(X)                                                                      \
    X("addresses", endpoint_addresses, ENDPOINT_LARGE, false)                                  \
    X("amount", endpoint_amount, ENDPOINT_SMALL, false)                                        \
    X("certificate", endpoint_certificate, ENDPOINT_SMALL, false)                              \
    X("classes", endpoint_classes, ENDPOINT_SMALL, false)                                      \
    X("roll.check", endpoint_roll_check, ENDPOINT_SMALL, false)                                \
    X("roll.export", endpoint_roll_export, ENDPOINT_SMALL, false)                              \
    X("roll.look_up", endpoint_roll_look_up, ENDPOINT_SMALL, false)                            \
    X("roll.quorum", endpoint_quorum, ENDPOINT_SMALL, false)                                   \
    X("roll.summary", endpoint_roll_summary, ENDPOINT_SMALL, false)                            \
    X("backup", endpoint_backup, ENDPOINT_SMALL, true)                                         \
    X("backup.download", endpoint_backup_download, ENDPOINT_SMALL, true)                       \
    X("currency", endpoint_currency, ENDPOINT_SMALL, false)                                    \
    X("duplicates", endpoint_duplicates, ENDPOINT_SMALL, false)                                \
    X("effects", endpoint_effects, ENDPOINT_SMALL, false)                                      \
    X("sync", endpoint_sync, ENDPOINT_SMALL, false)                                            \
    X("export", endpoint_export, ENDPOINT_LARGE, false)                                        \
    X("held.download", endpoint_held_download, ENDPOINT_SMALL, true)                           \
    X("members.facets", endpoint_facets, ENDPOINT_SMALL, false)                                \
    X("page", endpoint_page, ENDPOINT_SMALL, false)                                            \
    X("review.answers", endpoint_review_answers, ENDPOINT_LARGE, true)                         \
    X("spreadsheet", endpoint_spreadsheet, ENDPOINT_LARGE, false)                              \
    X("web.invite", endpoint_web_invite, ENDPOINT_SMALL, true)

typedef void endpoint_handler(const struct visitor *visitor, struct reply *reply, json_t *args,
                              struct http_answer *out);

#define ENDPOINT_DECLARE(name, handler, size_max, writes) endpoint_handler handler;
ENDPOINT_TABLE(ENDPOINT_DECLARE)
#undef ENDPOINT_DECLARE

#endif
