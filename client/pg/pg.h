/* SPDX-License-Identifier: MPL-2.0 */
/* pg.h - what all of chapterd-pg has at hand: both connections, and why something failed.
 * A function of this room that returns false or NULL has called pg_fail. */
#ifndef CHAPTERD_PG_PG_H
#define CHAPTERD_PG_PG_H

#include <libpq-fe.h>

#include "chapterd/client.h"
#include "client/base/options.h"
#include "proto/wire.h"

#define PG_TEXT_SIZE 512

enum failure {
    FAILURE_OTHER,
    FAILURE_NODE_AWAY,
    FAILURE_SETUP,   /* only the operator can mend it */
    FAILURE_DAMAGED, /* a feed's rows are not those of its position: it is to be loaded anew */
    FAILURE_MOVED    /* the node gave a list up halfway: it is to be asked for again */
};

struct pg {
    struct options options;
    struct chapterd_client *client;
    char node[CODE_SIZE]; /* this and the federation: as of the last heads_of_node */
    char federation[2 * HASH_SIZE + 1];
    PGconn *connection;
    char name[DATABASE_NAME_SIZE]; /* by which the node knows the database */
    char address[ADDRESS_SIZE];
    enum failure failure;
    char error[PG_TEXT_SIZE];
    char remedy[PG_TEXT_SIZE];
};

/* Notes what went wrong; returns false. */
bool pg_fail(struct pg *pg, enum failure failure, const char *remedy, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
bool pg_no_memory(struct pg *pg);
/* Prints the last failure; returns the exit code for it. */
enum exit_code pg_report(const struct pg *pg);
/* A line of the log, on standard error.  Never a member's name or e-mail. */
void pg_log(const struct pg *pg, const char *format, ...) __attribute__((format(printf, 2, 3)));
int64_t pg_now_ms(void);
void pg_pause_ms(int64_t ms);

#endif
