/* SPDX-License-Identifier: MPL-2.0 */
/* run.c - Implement `chapterd-pg run`: wait for new heads, and update the feeds that differ. */
#include <inttypes.h>
#include <signal.h>
#include <unistd.h>

#include "client/base/time.h"
#include "client/pg/commands.h"
#include "client/pg/complete.h"
#include "client/pg/feed.h"
#include "client/pg/node.h"
#include "client/pg/row.h"
#include "client/pg/schema.h"
#include "client/pg/sql.h"
#include "proto/base/log_queue.h"
#include "proto/base/words.h"

#define IDLE_MS 2000 /* also check when idle, because the database may have been replaced */
/* The shortest round.  Under load, many heads then share one transaction, which leaves most of
 * the disk's time to the daemon.  A change waits at most this long, and should be in the
 * database within 100 ms. */
#define ROUND_MS 70
#define HEARD_MS 30000 /* how often the table `about` records that this program is alive */
#define LONG_MS 5000   /* after a longer round, log how far behind the database is */
#define PAUSE_MS_MIN 50
#define PAUSE_MS_MAX 5000
#define RESTS_MAX 32 /* if more feeds fail, the cause is probably a general one */

/* The failure that was logged last. */
struct told {
    char error[PG_TEXT_SIZE];
    int64_t repeat_ms;
};

/* A feed that has failed and is waiting for its retry. */
struct rest {
    char chapter[CODE_SIZE];
    int64_t pause_ms;
    int64_t due_ms;
    struct told told;
};

struct run {
    struct rest rests[RESTS_MAX];
    size_t rest_count;
    struct heads node;
    struct heads positions;
    struct heads heard;
    int64_t heard_due_ms;
    bool has_begun;
    bool in_step; /* as last reported in the log */
    struct told told;
};

static void run_done(struct run *run)
{
    heads_done(&run->node);
    heads_done(&run->positions);
    heads_done(&run->heard);
}

/* Exiting is safe at any moment, and libpq may be blocked on a server that does not answer. */
static void end_at_once(int number)
{
    (void)number;
    log_queue_flush();
    _exit(EXIT_OK);
}

/* Find the next chapter whose heads differ from the node's.  Returns NULL at the end. */
static const char *next_different(const struct run *run, const struct heads *mine,
                                  const char *chapter)
{
    do
        chapter = heads_next(&run->node, mine, chapter);
    while (chapter != NULL &&
           heads_equal(heads_find(mine, chapter), heads_find(&run->node, chapter)));
    return chapter;
}

static bool write_heard(struct pg *pg, const struct run *run)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };

    mp_writer_init_heap(&rows, ROWS_SIZE_MAX);
    for (const char *chapter = "";
         (chapter = next_different(run, &run->heard, chapter)) != NULL;) {
        const struct feed_places *feed = heads_find(&run->node, chapter);

        if (!sql_do(pg, "DELETE FROM chapterd.heard WHERE chapter = $1", WITH(chapter)))
            return false;
        FOR_TIERS (tier, TIERS_BOTH)
            if (feed->tier[tier].head.seq != 0)
                place_write(&rows, (enum tier)tier, &feed->tier[tier], 0);
    }
    return sql_copy(pg, "chapterd.heard (" PLACE_COLUMNS ")", &rows) &&
           sql_script(pg, "UPDATE chapterd.about SET heard = now()") &&
           sql_script(pg, "SET LOCAL synchronous_commit = off");
}

/* Record the node's heads before the work starts, so that SQL queries can see the backlog. */
static bool note_heard(struct pg *pg, struct run *run)
{
    if (!heads_of_table(pg, "heard", &run->heard))
        return false;
    if (next_different(run, &run->heard, "") == NULL && time_monotonic_ms() < run->heard_due_ms)
        return true;
    run->heard_due_ms = time_monotonic_ms() + HEARD_MS;
    return sql_end(pg, schema_begin(pg) && write_heard(pg, run));
}

static void tell_behind(const struct pg *pg, const struct run *run)
{
    uint64_t changes = 0;
    size_t feeds = 0;

    for (const char *chapter = "";
         (chapter = next_different(run, &run->positions, chapter)) != NULL; feeds++)
        changes +=
            heads_behind(heads_find(&run->positions, chapter), heads_find(&run->node, chapter));
    if (feeds != 0)
        pg_log(pg, "%s is behind by %" PRIu64 " %s, in %zu of %zu %s", pg->name, changes,
               words_plural(changes, "change", "changes"), feeds, run->node.count,
               words_plural(run->node.count, "feed", "feeds"));
}

static int64_t longer(int64_t pause_ms)
{
    return 2 * pause_ms < PAUSE_MS_MAX ? 2 * pause_ms : PAUSE_MS_MAX;
}

/* Log a failure if it is new, and again from time to time while it lasts. */
static void report(const struct pg *pg, struct told *told)
{
    if (strcmp(told->error, pg->error) == 0 && time_monotonic_ms() < told->repeat_ms)
        return;
    (void)pg_report(pg);
    memcpy(told->error, pg->error, PG_TEXT_SIZE);
    told->repeat_ms = time_monotonic_ms() + PG_REPEAT_MS;
}

/* Store the current failure for `chapterd-pg status`, or clear it. */
static bool note_problem(struct pg *pg, const struct run *run)
{
    const char *problem = run->told.error[0] == '\0' && run->rest_count != 0
                              ? run->rests[0].told.error
                              : run->told.error;
    /* A shortened message may end within a character, which the server would reject. */
    json_auto_t *valid = json_string(problem);

    if (valid == NULL)
        problem = "see the log of chapterd-pg";
    if (strcmp(problem, pg->problem) == 0)
        return true;
    if (!sql_end(pg, schema_begin(pg) &&
                         sql_do(pg, "UPDATE chapterd.about SET problem = nullif($1, '')",
                                WITH(problem))))
        return false;
    (void)snprintf(pg->problem, sizeof pg->problem, "%s", problem);
    return true;
}

static bool store_incomplete(struct pg *pg, const char *reason)
{
    if (strcmp(reason, pg->incomplete) == 0)
        return true;
    if (!sql_end(pg, schema_begin(pg) && complete_set(pg, reason)))
        return false;
    (void)snprintf(pg->incomplete, sizeof pg->incomplete, "%s", reason);
    return true;
}

/* Find out whether an incomplete database will be complete once it has the node's heads. */
static bool can_complete(struct pg *pg, struct run *run, bool *out_can)
{
    char lacking[PG_TEXT_SIZE];

    *out_can = false;
    if (pg->incomplete[0] == '\0' && run->positions.count != 0)
        return true;
    if (!complete_ask_node(pg, lacking))
        return false;
    if (lacking[0] != '\0' && strcmp(lacking, pg->incomplete) != 0)
        pg_log(pg, "the views in %s do not answer yet. %s", pg->name, lacking);
    *out_can = lacking[0] == '\0';
    /* The heads must be at least as new as the node's answer. */
    return store_incomplete(pg, *out_can ? COMPLETE_LOADING : lacking) &&
           heads_of_node(pg, 0, &run->node);
}

static struct rest rest_of(const struct run *run, const char *chapter)
{
    struct rest first = { .pause_ms = PAUSE_MS_MIN };

    for (size_t i = 0; i < run->rest_count; i++)
        if (strcmp(run->rests[i].chapter, chapter) == 0)
            return run->rests[i];
    (void)slice_copy_text(slice_of_text(chapter), first.chapter, CODE_SIZE);
    return first;
}

/* Refuse to move the database back.  A restored node lacks the latest erasures and
 * unsubscriptions until its peers send them again.  Only a revocation takes changes back
 * permanently. */
static bool may_follow(struct pg *pg, const struct run *run, const char *chapter)
{
    bool revoked = false;

    if (!heads_ahead(heads_find(&run->positions, chapter), heads_find(&run->node, chapter)))
        return true;
    if (!node_is_revoked(pg, chapter, &revoked))
        return false;
    if (revoked)
        return true;
    return pg_fail(
        pg, FAILURE_OTHER,
        "wait until the node has caught up. If it never will, run chapterd-pg verify --repair.",
        "%s has changes from %s that the node lacks. They are kept, and that chapter is not "
        "updated until the node has them.",
        pg->name, chapter);
}

/* Update every feed that differs.  A feed that fails does not hold up the others. */
static bool follow_all(struct pg *pg, struct run *run, bool completes)
{
    struct rest rests[RESTS_MAX];
    size_t count = 0;
    bool ok = true;

    for (const char *chapter = "";
         (chapter = next_different(run, &run->positions, chapter)) != NULL;) {
        const bool last =
            completes && count == 0 && next_different(run, &run->positions, chapter) == NULL;
        struct rest rest = rest_of(run, chapter);

        if (time_monotonic_ms() >= rest.due_ms) {
            if (may_follow(pg, run, chapter) &&
                feed_follow(pg, chapter, heads_find(&run->node, chapter),
                            last ? FEED_LAST : FEED_UPDATE))
                continue;
            if (pg->failure == FAILURE_NODE_AWAY || pg->failure == FAILURE_READ_ONLY ||
                PQstatus(pg->connection) != CONNECTION_OK)
                return false;
            if (count < RESTS_MAX)
                report(pg, &rest.told);
            rest.due_ms = time_monotonic_ms() + rest.pause_ms;
            rest.pause_ms = longer(rest.pause_ms);
        }
        if (count < RESTS_MAX)
            rests[count++] = rest;
        else
            ok = false;
    }
    memcpy(run->rests, rests, count * sizeof rests[0]);
    run->rest_count = count;
    return ok;
}

/* Return how long to wait for new heads. */
static int patience_ms(const struct run *run)
{
    const int64_t now_ms = time_monotonic_ms();
    int64_t wait_ms = run->in_step || run->rest_count != 0 ? IDLE_MS : 0;

    for (size_t i = 0; i < run->rest_count; i++)
        if (run->rests[i].due_ms - now_ms < wait_ms)
            wait_ms = run->rests[i].due_ms - now_ms;
    return wait_ms > 0 ? (int)wait_ms : 0;
}

static bool confirm(struct pg *pg, struct run *run)
{
    return heads_of_table(pg, "position", &run->positions) && feed_confirm(pg, &run->positions);
}

static bool connect_and_lead(struct pg *pg, struct run *run)
{
    bool leads = false;

    /* Check the node and the schema first, so that a waiting process knows that it could take
     * over. */
    if (sql_connect(pg) && heads_of_node(pg, 0, &run->node) && schema_check(pg) &&
        schema_lead(pg, &leads) &&
        (leads ||
         pg_fail(pg, FAILURE_OTHER,
                 "no action is needed. This process takes over when the other one ends.",
                 "another chapterd-pg is already running on %s", pg->name)))
        return true;
    sql_disconnect(pg);
    return false;
}

static bool one_round(struct pg *pg, struct run *run)
{
    bool completes = false;
    int64_t begun_ms;

    if (PQstatus(pg->connection) != CONNECTION_OK && !connect_and_lead(pg, run))
        return false;
    if (!heads_of_node(pg, patience_ms(run), &run->node))
        return false;
    begun_ms = time_monotonic_ms();
    /* Register with the node before the database holds any member.  This also tells the node if
     * the database was restored to an older state. */
    if (!schema_check(pg) || !note_problem(pg, run) || !note_heard(pg, run) ||
        !confirm(pg, run) || !can_complete(pg, run, &completes))
        return false;
    run->has_begun = true;
    if (!run->in_step && run->rest_count == 0)
        tell_behind(pg, run);
    if (next_different(run, &run->positions, "") == NULL) {
        run->rest_count = 0;
        if (completes && !store_incomplete(pg, ""))
            return false;
    } else if (!follow_all(pg, run, completes) || !confirm(pg, run)) {
        return false;
    }
    run->told.error[0] = '\0';
    if (!note_problem(pg, run))
        return false;
    if (run->rest_count != 0 || time_monotonic_ms() > begun_ms + LONG_MS) {
        run->in_step = false;
    } else if (!run->in_step) {
        pg_log(pg, "%s is in sync with %s", pg->name, pg->node);
        run->in_step = true;
    }
    pg_pause_ms(begun_ms + ROUND_MS - time_monotonic_ms());
    return true;
}

enum exit_code pg_run(struct pg *pg)
{
    CLEANUP(run_done) struct run run = { .has_begun = false };
    int64_t pause_ms = PAUSE_MS_MIN;

    (void)sigaction(SIGTERM, &(struct sigaction){ .sa_handler = end_at_once }, NULL);
    (void)sigaction(SIGINT, &(struct sigaction){ .sa_handler = end_at_once }, NULL);
    for (;;) {
        if (one_round(pg, &run)) {
            pause_ms = PAUSE_MS_MIN;
            continue;
        }
        /* Exit only at startup.  Later, the cause may be a restore or a migration, which will
         * end. */
        if (pg->failure == FAILURE_SETUP && !run.has_begun)
            return pg_report(pg);
        report(pg, &run.told);
        run.in_step = false;
        if (pg->failure != FAILURE_NODE_AWAY) /* the server may have become a standby */
            sql_disconnect(pg);
        pg_pause_ms(pause_ms);
        pause_ms = longer(pause_ms);
    }
}
