/* SPDX-License-Identifier: MPL-2.0 */
/* pg.h - Define the shared state of chapterd-pg, and report its errors.
 *
 * chapterd-pg is the program that copies a node's data to PostgreSQL.  struct pg holds the
 * connections to the daemon and to PostgreSQL, and the last error.  Unless its comment says
 * otherwise, a function in this folder calls pg_fail() before it returns false or NULL for a
 * failure. */
#ifndef CHAPTERD_PG_PG_H
#define CHAPTERD_PG_PG_H

#include <libpq-fe.h>

#include "chapterd/client.h"
#include "client/base/options.h"
#include "proto/wire.h"

#define PG_TEXT_SIZE 512
#define PG_REPEAT_MS 300000 /* how often the log repeats a problem that lasts */

enum failure {
    FAILURE_OTHER,
    FAILURE_NODE_AWAY,
    FAILURE_READ_ONLY, /* the server may have become a standby, so connect again */
    FAILURE_LOCKED,    /* a statement gave up waiting for a lock */
    FAILURE_SETUP,     /* only the operator can fix it */
    FAILURE_DAMAGED,   /* a feed's rows do not match its position, so reload it */
    FAILURE_MOVED      /* the node abandoned a list of changes, so request it again */
};

struct pg {
    struct options options;
    struct chapterd_client *client;
    char node[CODE_SIZE]; /* node and federation are set by heads_of_node() */
    char federation[2 * HASH_SIZE + 1];
    PGconn *connection;
    bool has_citus;
    _Atomic int server_pid; /* this and the next field are also read by activity.c's thread */
    _Atomic int64_t busy_since_ms; /* when the current statement began; 0 if there is none */
    /* Two columns of the table `about`, as schema.c read them last. */
    char incomplete[PG_TEXT_SIZE];
    char problem[PG_TEXT_SIZE];
    char name[DATABASE_NAME_SIZE]; /* the name under which the node registers the database */
    char address[ADDRESS_SIZE];
    enum failure failure;
    char error[PG_TEXT_SIZE];
    char remedy[PG_TEXT_SIZE];
};

/* Record an error.  Always returns false. */
bool pg_fail(struct pg *pg, enum failure failure, const char *remedy, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
bool pg_no_memory(struct pg *pg);
/* Print the last error, and return its exit code. */
enum exit_code pg_report(const struct pg *pg);
/* Log a line to standard error.  Never log a member's name or e-mail address. */
void pg_log(const struct pg *pg, const char *format, ...) __attribute__((format(printf, 2, 3)));
void pg_pause_ms(int64_t ms);

#endif
