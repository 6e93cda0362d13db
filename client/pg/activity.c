/* SPDX-License-Identifier: MPL-2.0 */
/* activity.c - Ask the server what a session is waiting for, and log long waits. */
#include "client/pg/activity.h"

#include <inttypes.h>
#include <pthread.h>
#include <time.h>

#include "client/base/time.h"
#include "client/pg/sql.h"

#define LOOK_MS 500
#define LONG_MS 3000 /* a statement that takes longer is logged */

/* The thread may be blocked in libpq when the program ends, so it is never joined.  It reads
 * `watched` and writes to the log only while it holds the mutex. */
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static const struct pg *watched;
static pthread_mutex_t in_libpq = PTHREAD_MUTEX_INITIALIZER;

bool activity_describe(struct pg *pg, int pid, char out_text[PG_TEXT_SIZE])
{
    /* Never show the other session's query, which may name a member.  A prepared transaction
     * has the process id 0. */
    static const char query[] =
        "SELECT coalesce((SELECT 'a lock held by ' || string_agg(CASE WHEN pid = 0"
        "  THEN 'a prepared transaction' ELSE format('server process %s (user %s, program %s)',"
        "  pid, coalesce(usename, 'none'), coalesce(nullif(application_name, ''), 'unknown'))"
        "  END, ', ') FROM (SELECT DISTINCT unnest(pg_blocking_pids($1)) LIMIT 3) blocker (pid)"
        "  LEFT JOIN pg_stat_activity USING (pid)),"
        " (SELECT 'a synchronous standby to confirm a commit' FROM pg_stat_activity"
        "  WHERE pid = $1 AND wait_event = 'SyncRep'),"
        " (SELECT 'a statement that server process ' || pid || ' is still running'"
        "  FROM pg_stat_activity WHERE pid = $1 AND state = 'active'"
        "  AND query_start < now() - interval '2 s'), '')";
    CLEANUP(sql_clear) PGresult *result = NULL;
    char number[16];

    (void)snprintf(number, sizeof number, "%d", pid);
    if ((result = sql_query(pg, query, WITH(number))) == NULL)
        return false;
    (void)snprintf(out_text, PG_TEXT_SIZE, "%s", PQgetvalue(result, 0, 0));
    return true;
}

/* Log the wait, if the statement that began at since_ms is still running. */
static void tell(int64_t since_ms, const char *cause, const char *detail)
{
    (void)pthread_mutex_lock(&mutex);
    if (watched != NULL && watched->busy_since_ms == since_ms)
        pg_log(watched, "waiting for %s (%" PRId64 " s so far)%s%s", cause,
               (time_monotonic_ms() - since_ms) / 1000, detail[0] != '\0' ? ": " : "", detail);
    (void)pthread_mutex_unlock(&mutex);
}

/* Log before connecting, because a server that hangs may block the second connection too. */
static void investigate(int64_t since_ms, int pid)
{
    struct pg second = { .connection = NULL };
    char cause[PG_TEXT_SIZE];

    tell(since_ms, "an answer from PostgreSQL", "");
    if (!sql_connect(&second) || !activity_describe(&second, pid, cause))
        tell(since_ms, "a server that a second connection cannot reach", second.error);
    else if (cause[0] != '\0')
        tell(since_ms, cause, "");
    sql_disconnect(&second);
}

static void *watch(void *unused)
{
    int64_t told_since_ms = 0;
    int64_t told_ms = 0;

    for (;; pg_pause_ms(LOOK_MS)) {
        int64_t since_ms = -1;
        int pid = 0;

        (void)pthread_mutex_lock(&mutex);
        if (watched != NULL) {
            since_ms = watched->busy_since_ms;
            pid = watched->server_pid;
        }
        (void)pthread_mutex_unlock(&mutex);
        if (since_ms < 0)
            return unused;
        if (since_ms == 0 || time_monotonic_ms() < since_ms + LONG_MS ||
            (since_ms == told_since_ms && time_monotonic_ms() < told_ms + PG_REPEAT_MS))
            continue;
        told_since_ms = since_ms;
        told_ms = time_monotonic_ms();
        (void)pthread_mutex_lock(&in_libpq);
        investigate(since_ms, pid);
        (void)pthread_mutex_unlock(&in_libpq);
    }
}

bool activity_watch(struct pg *pg)
{
    pthread_t thread;

    watched = pg;
    if (pthread_create(&thread, NULL, watch, NULL) != 0)
        return pg_no_memory(pg);
    (void)pthread_detach(thread);
    return true;
}

void activity_stop(void)
{
    const struct timespec limit = { .tv_sec = time(NULL) + 3 };

    (void)pthread_mutex_lock(&mutex);
    watched = NULL;
    (void)pthread_mutex_unlock(&mutex);
    /* exit() frees OpenSSL's data, so let the thread close its connection first. */
    if (pthread_mutex_timedlock(&in_libpq, &limit) == 0)
        (void)pthread_mutex_unlock(&in_libpq);
}
