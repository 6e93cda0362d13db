/* SPDX-License-Identifier: MPL-2.0 */
/* sql.c - Wrap libpq's calls, and add remedies to its errors. */
#include "client/pg/sql.h"
#include "client/base/time.h"

#include <time.h>

/* A server that waits for a lock does not read.  tcp_user_timeout ends the connection if it has
 * more data than that server's socket takes, so a pipeline stays below 32 KiB. */
#define PIPELINE_MAX 256
#define CLOCK_JUMP_MS 2000

static const char how_to_connect[] =
    "check that the server is running and that the database and the role exist. Set PGHOST, "
    "PGDATABASE, PGUSER or PGSERVICE, and put the password in ~/.pgpass or PGPASSFILE. See man "
    "chapterd-pg.";

static const char canceled[] =
    "find out what cancels or ends the sessions of chapterd-pg, and exempt them. No data is "
    "lost, and \"chapterd-pg run\" tries again.";

/* Mark the rest of a function as a wait for the server.  activity.c reports a long one. */
#define WAITING(pg)                                                                            \
    CLEANUP(end_wait) struct pg *waiting __attribute__((unused)) = begin_wait(pg)

static struct pg *begin_wait(struct pg *pg)
{
    pg->busy_since_ms = time_monotonic_ms();
    return pg;
}

static void end_wait(struct pg **pg)
{
    (*pg)->busy_since_ms = 0;
}

/* Report only the primary message, because the details may quote a member's row. */
static bool fail(struct pg *pg, const PGresult *result)
{
    static const struct {
        const char *state;
        enum failure failure;
        const char *remedy;
    } known[] = {
        { "23505", FAILURE_DAMAGED, "chapterd-pg verify --repair" },
        { "25006", FAILURE_READ_ONLY,
          "list the primary server in PGHOST, or turn off default_transaction_read_only" },
        { "40P01", FAILURE_OTHER,
          "see the server's log for the other session. No data is lost, and "
          "\"chapterd-pg run\" tries again." },
        { "42501", FAILURE_SETUP,
          "run init as the database administrator (postgres), and all other commands as a "
          "member of the role chapterd_writer" },
        { "53100", FAILURE_OTHER, "free some space on the database's disk" },
        { "55P03", FAILURE_LOCKED, "wait for the session that holds the lock, or end it" },
        { "57014", FAILURE_OTHER, canceled },
    };
    const char *state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
    const char *text = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);

    if (state == NULL || text == NULL)
        return pg_fail(pg, FAILURE_OTHER, how_to_connect, "%s", PQerrorMessage(pg->connection));
    for (size_t i = 0; i < COUNT_OF(known); i++)
        if (strcmp(state, known[i].state) == 0)
            return pg_fail(pg, known[i].failure, known[i].remedy, "PostgreSQL: %s", text);
    return pg_fail(pg, FAILURE_OTHER, "see the server's log", "PostgreSQL: %s", text);
}

static bool is_good(struct pg *pg, const PGresult *result)
{
    const ExecStatusType status = PQresultStatus(result);

    return status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK || status == PGRES_COPY_IN ||
           fail(pg, result);
}

/* Collect the results of one command that was sent.  Only the first failure is reported. */
static bool take_results(struct pg *pg, bool ok)
{
    WAITING(pg);

    for (PGresult *result; (result = PQgetResult(pg->connection)) != NULL; PQclear(result))
        ok = ok && is_good(pg, result);
    return ok;
}

/* Report the error and disconnect, because the state of the connection is unknown. */
static bool give_up(struct pg *pg)
{
    (void)fail(pg, NULL);
    sql_disconnect(pg);
    return false;
}

/* Name the database after the cluster's identifier, not its address.  The name then survives a
 * failover, and a dump restored elsewhere cannot confirm erasures in place of the original. */
static bool find_name(struct pg *pg)
{
    CLEANUP(sql_clear)
    PGresult *result = sql_query(
        pg,
        "SELECT current_database() || '@' || left(encode(sha256(int8send(system_identifier)),"
        " 'hex'), 8), current_setting('server_encoding'), pg_backend_pid(),"
        " EXISTS (SELECT FROM pg_extension WHERE extname = 'citus')"
        " FROM pg_control_system()",
        NULL);

    if (result == NULL)
        return false;
    if (strcmp(PQgetvalue(result, 0, 1), "UTF8") != 0)
        return pg_fail(pg, FAILURE_SETUP, "createdb --encoding UTF8 --template template0 NAME",
                       "the database's encoding is %s, but members' names need UTF8",
                       PQgetvalue(result, 0, 1));
    pg->server_pid = (int)sql_number(result, 0, 2); /* a pooler makes up PQbackendPID() */
    pg->has_citus = sql_number(result, 0, 3) != 0;
    (void)snprintf(pg->name, sizeof pg->name, "%s", PQgetvalue(result, 0, 0));
    (void)snprintf(pg->address, sizeof pg->address, "%s:%s", PQhost(pg->connection),
                   PQport(pg->connection));
    return true;
}

/* This varies by up to a second, unless the clock is set or the machine is suspended. */
static int64_t clock_offset_ms(void)
{
    return (int64_t)time(NULL) * 1000 - time_monotonic_ms();
}

/* Connect to the first server in PGHOST that matches `target`.  Keep-alives notice a dead
 * server on an idle connection, and tcp_user_timeout does so while data is unacknowledged. */
static bool connect_to(struct pg *pg, const char *target)
{
    static const char *const keys[] = { "client_encoding",
                                        "fallback_application_name",
                                        "keepalives_idle",
                                        "keepalives_interval",
                                        "tcp_user_timeout",
                                        "target_session_attrs",
                                        NULL };
    int64_t offset_ms;

    /* libpq measures PGCONNECT_TIMEOUT by the wall clock, so a jump ends the attempt early. */
    do {
        offset_ms = clock_offset_ms();
        sql_disconnect(pg);
        pg->connection =
            PQconnectdbParams(keys, WITH("UTF8", "chapterd-pg", "10", "5", "30000", target), 0);
        if (PQstatus(pg->connection) == CONNECTION_OK)
            return true;
    } while (clock_offset_ms() - offset_ms > CLOCK_JUMP_MS);
    return false;
}

bool sql_connect(struct pg *pg)
{
    static const char settings[] =
        "SET statement_timeout = 0; SET lock_timeout = 0;"
        "SET idle_in_transaction_session_timeout = 0; SET idle_session_timeout = 0;"
        /* The server must notice that this program is gone, and release its locks. */
        "SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10;"
        "SET tcp_user_timeout = 60000;"
        "SET search_path = pg_catalog; SET client_min_messages = error; SET jit = off;"
        "SET default_transaction_isolation = 'read committed';"
        /* A crash must not undo a confirmed erasure. */
        "SELECT set_config('synchronous_commit', 'local', false)"
        " WHERE current_setting('synchronous_commit') = 'off';"
        /* Not every server has these settings. */
        "SELECT set_config('transaction_timeout', '0', false)"
        " WHERE current_setting('transaction_timeout', true) IS NOT NULL;"
        "SELECT set_config('citus.propagate_set_commands', 'local', false)"
        " WHERE current_setting('citus.propagate_set_commands', true) IS NOT NULL;"
        "SELECT set_config('client_connection_check_interval', '2s', false)"
        " WHERE version() LIKE '%linux%'";

    /* After a failover, the first server in PGHOST may be a standby.  Use it only if no server
     * accepts writes.  An empty target leaves the choice to libpq's settings. */
    if (!connect_to(pg, "") ||
        (sql_is_read_only(pg) && !connect_to(pg, "read-write") && !connect_to(pg, "")))
        return give_up(pg);
    return sql_script(pg, settings) && find_name(pg);
}

static bool is_on(const struct pg *pg, const char *setting)
{
    const char *value = PQparameterStatus(pg->connection, setting);

    return value != NULL && strcmp(value, "on") == 0;
}

bool sql_is_read_only(const struct pg *pg)
{
    return is_on(pg, "in_hot_standby") || is_on(pg, "default_transaction_read_only");
}

void sql_disconnect(struct pg *pg)
{
    PQfinish(pg->connection);
    pg->connection = NULL;
}

bool sql_script(struct pg *pg, const char *statements)
{
    WAITING(pg);
    CLEANUP(sql_clear) PGresult *result = PQexec(pg->connection, statements);

    return is_good(pg, result);
}

PGresult *sql_query(struct pg *pg, const char *statement, const char *const *parameters)
{
    WAITING(pg);
    PGresult *result;
    int count = 0;

    while (parameters != NULL && parameters[count] != NULL)
        count++;
    result = PQexecParams(pg->connection, statement, count, NULL, parameters, NULL, NULL, 1);
    if (!is_good(pg, result))
        sql_clear(&result);
    return result;
}

bool sql_do(struct pg *pg, const char *statement, const char *const *parameters)
{
    CLEANUP(sql_clear) PGresult *result = sql_query(pg, statement, parameters);

    return result != NULL;
}

bool sql_ask(struct pg *pg, const char *statement, bool *out_answer)
{
    CLEANUP(sql_clear) PGresult *result = sql_query(pg, statement, NULL);

    if (result != NULL)
        *out_answer = sql_number(result, 0, 0) != 0;
    return result != NULL;
}

static bool run_pipeline(struct pg *pg, const char *statement, const char *chapter,
                         const uint8_t *const *ids, size_t count)
{
    static const int sizes[] = { 0, ID_SIZE };
    static const int binary[] = { 0, 1 };
    WAITING(pg);
    PGconn *connection = pg->connection;
    bool ok;

    ok = PQenterPipelineMode(connection) && PQsendPrepare(connection, "", statement, 2, NULL);
    for (size_t i = 0; ok && i < count; i++)
        ok = PQsendQueryPrepared(connection, "", 2, WITH(chapter, (const char *)ids[i]), sizes,
                                 binary, 1);
    if (!ok || !PQpipelineSync(connection))
        return give_up(pg);
    for (size_t i = 0; i <= count && PQstatus(connection) == CONNECTION_OK; i++)
        ok = take_results(pg, ok);
    PQclear(PQgetResult(connection)); /* the result of the sync */
    return PQexitPipelineMode(connection) ? ok : give_up(pg);
}

bool sql_do_each(struct pg *pg, const char *statement, const char *chapter,
                 const uint8_t *const *ids, size_t count)
{
    for (size_t at = 0; at < count; at += PIPELINE_MAX)
        if (!run_pipeline(pg, statement, chapter, ids + at,
                          count - at < PIPELINE_MAX ? count - at : PIPELINE_MAX))
            return false;
    return true;
}

static bool put(struct pg *pg, const void *data, size_t size)
{
    WAITING(pg);

    return PQputCopyData(pg->connection, data, (int)size) == 1 || give_up(pg);
}

bool sql_copy_begin(struct pg *pg, const char *target)
{
    static const char lead[19] = "PGCOPY\n\377\r\n"; /* no flags, no extensions */
    char statement[SQL_SIZE];

    (void)snprintf(statement, sizeof statement, "COPY %s FROM STDIN (FORMAT binary)", target);
    return sql_script(pg, statement) && put(pg, lead, sizeof lead);
}

bool sql_copy_put(struct pg *pg, struct mp_writer *rows)
{
    const bool ok = rows->status == OK ? put(pg, rows->data, rows->size) : pg_no_memory(pg);

    mp_writer_reset(rows);
    return ok;
}

bool sql_copy_end(struct pg *pg)
{
    if (!put(pg, "\377\377", 2))
        return false;
    WAITING(pg);
    return (PQputCopyEnd(pg->connection, NULL) == 1 || give_up(pg)) && take_results(pg, true);
}

bool sql_copy(struct pg *pg, const char *target, struct mp_writer *rows)
{
    return (rows->status == OK && rows->size == 0) ||
           (sql_copy_begin(pg, target) && sql_copy_put(pg, rows) && sql_copy_end(pg));
}

/* Citus's workers have the role's time limits too, and only SET LOCAL reaches them. */
static bool lift_workers_limits(struct pg *pg)
{
    return sql_script(pg, "SET LOCAL statement_timeout = 0") &&
           sql_script(pg, "SET LOCAL lock_timeout = 0") &&
           sql_script(pg, "SET LOCAL idle_in_transaction_session_timeout = 0") &&
           (PQserverVersion(pg->connection) < 170000 ||
            sql_script(pg, "SET LOCAL transaction_timeout = 0"));
}

bool sql_begin(struct pg *pg, const char *mode)
{
    char statement[SQL_SIZE];

    (void)snprintf(statement, sizeof statement, "BEGIN %s", mode);
    return sql_script(pg, statement) && (!pg->has_citus || lift_workers_limits(pg));
}

bool sql_end(struct pg *pg, bool ok)
{
    WAITING(pg);

    if (ok)
        return sql_script(pg, "COMMIT");
    PQclear(PQexec(pg->connection, "ROLLBACK"));
    return false;
}

void sql_clear(PGresult **result)
{
    PQclear(*result);
    *result = NULL;
}

struct slice sql_bytes(const PGresult *result, int row, int column)
{
    return slice_of(PQgetvalue(result, row, column), (size_t)PQgetlength(result, row, column));
}

uint64_t sql_number(const PGresult *result, int row, int column)
{
    const struct slice bytes = sql_bytes(result, row, column);
    uint64_t number = 0;

    for (size_t i = 0; i < bytes.size; i++)
        number = number << 8 | bytes.data[i];
    return number;
}
