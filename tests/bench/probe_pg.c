/* SPDX-License-Identifier: MPL-2.0 */
/* probe_pg.c - Time single writes to PostgreSQL until its replica announces them.
 *
 *   probe_pg PUBLISHER SUBSCRIBER WRITES STATEMENT
 *
 * This is the counterpart of `probe write`.  The servers are given as connection strings.  It
 * prints a JSON list of nanoseconds. */
#include <inttypes.h>
#include <libpq-fe.h>
#include <poll.h>
#include <unistd.h>

#include "tests/bench/bench.h"

static void expect_success(PGresult *result)
{
    MUST(PQresultStatus(result) == PGRES_COMMAND_OK);
    PQclear(result);
}

static void wait_for_notice(PGconn *connection)
{
    struct pollfd item = { .fd = PQsocket(connection), .events = POLLIN };
    PGnotify *notice;

    while ((notice = PQnotifies(connection)) == NULL)
        MUST(poll(&item, 1, WAIT_MS) == 1 && PQconsumeInput(connection));
    PQfreemem(notice);
}

int main(int argc, char **argv)
{
    MUST(argc == 5);

    PGconn *publisher = PQconnectdb(argv[1]);
    PGconn *subscriber = PQconnectdb(argv[2]);
    const uint64_t writes = number_of(argv[3], UINT32_MAX);

    expect_success(PQexec(subscriber, "LISTEN marked"));
    expect_success(PQprepare(publisher, "mark", argv[4], 0, NULL));
    for (uint64_t i = 0; i < writes; i++) {
        (void)usleep(WRITE_PAUSE_US);
        const int64_t begun = now_ns();

        expect_success(PQexecPrepared(publisher, "mark", 0, NULL, NULL, NULL, 0));
        wait_for_notice(subscriber);
        printf("%s%" PRId64, i == 0 ? "[" : ", ", now_ns() - begun);
    }
    printf("]\n");
    PQfinish(publisher);
    PQfinish(subscriber);
    return 0;
}
