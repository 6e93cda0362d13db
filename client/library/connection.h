/* SPDX-License-Identifier: MPL-2.0 */
/* connection.h - Define the state of the client library's connection to the daemon.
 *
 * The state holds the socket, the pending requests and the last error.  This header is private
 * to the library.  Programs see only the opaque handle in include/chapterd/client.h. */
#ifndef CHAPTERD_LIBRARY_CONNECTION_H
#define CHAPTERD_LIBRARY_CONNECTION_H

#include "chapterd/client.h"
#include "chapterd/control.h"
#include "client/library/value.h"
#include "proto/zmtp.h"

#define ERROR_SIZE 1024

struct pending {
    uint64_t id;
    bool done;
    uint64_t code;  /* an enum status, or an unknown code from a newer daemon */
    uint8_t *reply; /* on the heap, once done is true */
    struct slice result;
};

struct chapterd_client {
    char *path;
    struct zmtp zmtp;
    uint64_t next_id;
    struct pending window[CHAPTERD_UNDER_WAY_MAX]; /* a ring buffer */
    size_t first;
    size_t count;
    struct mp_writer request;
    uint8_t *taken;         /* the reply that was returned last */
    struct value_tree tree; /* the decoded values of that reply */
    unsigned timeout_ms;
    unsigned extra_ms;
    bool (*go_on)(void *context);
    void *go_on_context;
    bool answered;
    struct slice refusal; /* points into `taken`; empty unless the daemon refused */
    char error[ERROR_SIZE];
    char remedy[ERROR_SIZE];
};

/* Record why a request failed.  Returns code. */
enum chapterd_code connection_fail(struct chapterd_client *client, enum chapterd_code code,
                                   const char *error, const char *remedy);
enum chapterd_code connection_no_memory(struct chapterd_client *client);

#endif
