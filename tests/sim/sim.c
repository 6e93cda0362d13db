/* SPDX-License-Identifier: MPL-2.0 */
/* sim.c - the simulator's command line; see usage. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "proto/bug.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_clocks.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_lines.h"
#include "tests/sim/sim_restores.h"

#ifdef CHAPTERD_BUGS
enum bug bug_made;
#define BUG_NAME(name, text) { #name, text },
static const struct {
    const char *name, *text;
} bugs[BUG_COUNT] = { { "none", "" }, BUG_TABLE(BUG_NAME) };
#undef BUG_NAME
#endif

#ifdef CHAPTERD_BUGS
#define USAGE_OF_BUGS                                                                          \
    "       sim_bugs --bugs [--seeds N] [--jobs J] makes each deliberate mistake\n"            \
    "       --bug NAME                             makes that one; --bugs begins there\n"
#else
#define USAGE_OF_BUGS ""
#endif

static int usage(void)
{
    fputs(
        "usage: sim --seeds N [--first S] [--nodes N] [--jobs J]   runs N seeds\n"
        "       sim --hours H [--first S] [--jobs J]   for so long; every 500th with 85 nodes\n"
        "       sim --seed S [--trace] [--nodes N]     one, and what happens in it\n"
        "       sim --minimise S [--nodes N] [-o FILE] a failing one made small\n"
        "       sim --plan S [--nodes N]               prints what a seed draws\n"
        "       sim --case FILE... [--trace]           runs such files\n"
        "       sim --case FILE -o FILE                a failing one made small\n"
        "       sim --large N [--trace]                a federation of N nodes, and its cost\n"
        "       --losses N                             only seeds with N restores or lost "
        "disks\n"
        "       --restores                             a restore or other loss in every seed\n"
        "       --held                                 a lost disk and a held file in most "
        "seeds\n"
        "       --clocks                               wrong clocks in most seeds\n"
        "       --lines                                a slow line in most seeds\n"
        "       --trials                               a trial of the traffic in every seed\n"
        "       --dissolutions                         HQ dissolves a chapter or erases from "
        "it\n"
        "       --applications                         people apply to chapters at HQ\n"
        "       --replacements                         HQ replaces its stolen keys\n"
        "       --days                                 a midnight in every "
        "seed\n" USAGE_OF_BUGS,
        stderr);
    return 2;
}

struct options {
    struct sim_batch batch;
    uint64_t seed;
    char mode; /* s seeds, 1 one, m minimise, p plan, c case, b bugs, l large */
    bool trace;
    const char *output;
    char **files;
    int file_count;
};

/* --- many seeds --------------------------------------------------------------------------- */

/* Return how many of the expected kinds of fault never happened. */
static int print_hits(const struct sim_totals *totals, uint64_t allowed, uint64_t expected)
{
    int never = 0;

    for (int i = 0; i < FAULT_COUNT; i++) {
        if (!(allowed >> i & 1))
            continue;
        printf("%s%s %llu", i == 0 ? "" : ", ", sim_fault_names[i],
               (unsigned long long)totals->hits[i]);
        never += totals->hits[i] == 0 && (expected >> i & 1);
    }
    printf("\n");
#define PRINT_COUNTER(name, text)                                                              \
    printf("%s" #name " %llu", separator, (unsigned long long)totals->counters.name);          \
    separator = ", ";
    {
        const char *separator = "";

        COUNTER_TABLE(PRINT_COUNTER)
    }
#undef PRINT_COUNTER
    printf("\n");
    return never;
}

static int run_seeds(const struct options *options)
{
    const uint64_t allowed = options->batch.allowed;
    const uint64_t requested =
        allowed & FAULTS_ON_REQUEST; /* these runs leave out many faults */
    const uint64_t enough = allowed & FAULTS_OF_APPLICATIONS ? 300 : requested != 0 ? 50 : 5000;
    struct sim_totals totals;
    char failure[512];
    uint64_t seed = 0;
    int never;

    sim_run_batch(&options->batch, &totals, &seed, failure);
    never = print_hits(&totals, allowed, requested != 0 ? requested : allowed);
    printf("%llu runs from seed %llu, %llu failed\n", (unsigned long long)totals.runs,
           (unsigned long long)options->batch.first, (unsigned long long)totals.failures);
    if (never != 0 && totals.runs >= enough) {
        printf("%d kinds of fault never happened\n", never);
        return 1;
    }
    return totals.failures == 0 ? 0 : 1;
}

/* --- one run ------------------------------------------------------------------------------ */

static int run_plan(const struct sim_plan *plan, const char *name, bool trace)
{
    sim_run_plan(plan, trace);
    printf("%s: %s, trace %016llx\n", name, sim_failed() ? world.failure : "ok",
           (unsigned long long)world.trace_hash);
    return sim_failed() ? 1 : 0;
}

static bool read_file(const char *path, struct sim_plan *out_plan)
{
    FILE *file = fopen(path, "r");
    int line = 0;
    bool good;

    if (file == NULL) {
        perror(path);
        return false;
    }
    good = sim_plan_read(file, out_plan, &line);
    fclose(file);
    if (!good)
        fprintf(stderr, "%s:%d: not a plan\n", path, line);
    return good;
}

static int run_file(const char *path, bool trace)
{
    static struct sim_plan plan;

    return read_file(path, &plan) ? run_plan(&plan, path, trace) : 2;
}

static int minimise(const struct options *options)
{
    static struct sim_plan plan;
    struct sim_outcome outcome;
    FILE *file = stdout;

    if (options->file_count == 0)
        sim_plan_draw(options->seed, options->batch.nodes, options->batch.allowed, &plan);
    else if (!read_file(options->files[0], &plan))
        return 2;
    sim_run_apart(&plan, &outcome);
    if (outcome.failure[0] == '\0') {
        printf("that run does not fail\n");
        return 1;
    }
    sim_shrink(&plan);
    sim_run_apart(&plan, &outcome);
    if (options->output != NULL && (file = fopen(options->output, "w")) == NULL) {
        perror(options->output);
        return 2;
    }
    fprintf(file, "# SPDX-License-Identifier: MPL-2.0\n# %s\n", outcome.failure);
    sim_plan_write(&plan, file);
    if (file != stdout)
        fclose(file);
    return 0;
}

/* --- bugs --------------------------------------------------------------------------------- */

#ifdef CHAPTERD_BUGS
/* Where the mistakes show that few runs meet.  If the nodes have changed so that one does not
 * show there any more, it is searched for like all others. */
static const uint64_t likely_seeds[BUG_COUNT] = {
    [BUG_OFFERED_TWICE] = 162,           [BUG_OFFER_NOT_SEALED_AGAIN] = 79,
    [BUG_REVOKED_RECEIVER_AWAITED] = 33, [BUG_CENSUS_KEPT] = 199,
    [BUG_FROZEN_SERVED] = 394,           [BUG_UNREAD_ROSTER_SIGNS] = 42,
    [BUG_REFUSED_BATCH_OPEN] = 1119,     [BUG_TIERS_NOT_PUT_ANEW] = 152,
    [BUG_FORMER_KEY_GOOD] = 140,         [BUG_VOID_HEAD_LEFT] = 1557,
    [BUG_KEY_IN_FORCE_EARLY] = 266,      [BUG_MOVER_FORGOTTEN] = 198,
    [BUG_EARLY_FIGURES_KEPT] = 128,      [BUG_LATER_TALLY_COUNTS] = 274,
    [BUG_COMPARED_BEYOND_HORIZON] = 478,
};

/* Saved plans for the mistakes that too few seeds meet. */
static const char *const likely_cases[BUG_COUNT] = {
    [BUG_FETCH_PEER_NEVER_OUTRUN] = SIM_CASES "/a-peer-trickles.plan",
    [BUG_CUT_STARTS_OVER] = SIM_CASES "/cuts-on-a-slow-line.plan",
    [BUG_FORGOTTEN_EPOCH_REUSED] = SIM_CASES "/rekeyed-in-an-epoch-that-hq-forgot.plan",
    [BUG_HELD_TIER_HQ_UNPROVEN] = SIM_CASES "/tier-hq-by-a-key-replaced-twice.plan",
    [BUG_SUMMARY_AGE_IGNORED] = SIM_CASES "/summaries-replayed-by-a-relay.plan",
    [BUG_SUMMARY_FROM_ANYONE] = SIM_CASES "/summaries-replayed-by-a-relay.plan",
    [BUG_SUMMARY_DATED_ON_ARRIVAL] = SIM_CASES "/summaries-that-arrive-late.plan",
    [BUG_SUMMARY_NOT_BOUND] = SIM_CASES "/summary-of-a-longer-vector.plan",
    [BUG_MOVER_LET_GO_UNHEARD] = SIM_CASES "/batch-after-an-old-answer.plan",
    [BUG_OLD_ANSWER_RELEASES] = SIM_CASES "/batch-after-an-old-answer.plan",
    [BUG_WITHOUT_FORGOTTEN] = SIM_CASES "/batch-after-an-old-answer.plan",
    [BUG_TRANSFER_MOVES_HORIZON] = SIM_CASES "/batch-beside-unanswered-offers.plan",
    [BUG_LEFT_OUT_NOT_KEPT] = SIM_CASES "/batch-taken-back.plan",
    [BUG_DECISION_BEHIND_HORIZON] = SIM_CASES "/taken-in-behind-the-horizon.plan",
    [BUG_TAKEN_IN_BEHIND_HORIZON] = SIM_CASES "/taken-in-behind-the-horizon.plan",
    [BUG_LOST_FIELDS_PURGED] = SIM_CASES "/receiver-rolled-back-without-tier-hq.plan",
    [BUG_DISSOLUTION_OUTRANKED] = SIM_CASES "/confirmations-of-another-history.plan",
    [BUG_BEAT_NOT_VERIFIED] = SIM_CASES "/forged-heartbeats.plan",
    [BUG_STRANDED_FORGOTTEN] = SIM_CASES "/transferred-to-a-chapter-that-hq-shut-out.plan",
    [BUG_CONFIRMED_IN_ANY_EPOCH] = SIM_CASES "/purge-confirmed-in-a-forgotten-epoch.plan",
    [BUG_CUSTODY_FORGETS_KEY] = SIM_CASES "/tally-of-a-chapter-in-custody.plan",
    [BUG_OFFER_NOT_REPEATABLE] = SIM_CASES "/offer-repeated-by-a-restored-hq.plan",
    [BUG_OWN_TRANSFER_IGNORED] = SIM_CASES "/dissolved-during-its-own-transfer.plan",
    [BUG_TAKEN_IN_NOT_REFILLED] = SIM_CASES "/dissolved-into-hq-and-restored.plan",
    [BUG_CUSTODY_STATES_RETAINED] = SIM_CASES "/custody-of-a-feed-with-surplus.plan",
    [BUG_REVOKED_RECEIVER_NOT_FILLED] =
        SIM_CASES "/receiver-revoked-before-hq-had-the-names.plan",
    [BUG_ANSWER_HIDES_SURPLUS] = SIM_CASES "/resignation-behind-an-answer.plan",
    [BUG_POLLED_AGE_IGNORED] = SIM_CASES "/a-long-outage-of-hq.plan",
    [BUG_EARLIER_HEADS_GOOD] = SIM_CASES "/thief-signs-an-earlier-position.plan",
    [BUG_FORGED_EPOCH_KEPT] = SIM_CASES "/thief-begins-the-new-epoch.plan",
    [BUG_NEVER_LOSES_HQ] = SIM_CASES "/chapters-without-hq.plan",
    [BUG_BEAT_NOT_FLOODED] = SIM_CASES "/chapters-without-hq.plan",
    [BUG_HELLO_BEGINS_ROUND] = SIM_CASES "/idle-beside-a-restarting-chapter.plan",
    [BUG_BATCH_KEPT] = SIM_CASES "/batch-of-a-dropped-turn.plan",
    [BUG_FREEZE_FORGOTTEN] = SIM_CASES "/freeze-outlasts-a-reload.plan",
    [BUG_FROZEN_TAKEN] = SIM_CASES "/changes-for-a-frozen-feed.plan",
    [BUG_WORSE_FILE_REPLACES] = SIM_CASES "/older-backup-after-a-held-file.plan",
    [BUG_HELD_FILE_NOT_AWAITED] = SIM_CASES "/erased-from-a-held-file.plan",
};

static bool shows_in_case(enum bug bug)
{
    static struct sim_plan plan;
    struct sim_outcome outcome;

    if (likely_cases[bug] == NULL || !read_file(likely_cases[bug], &plan))
        return false;
    bug_made = bug;
    sim_run_apart(&plan, &outcome);
    if (outcome.failure[0] == '\0')
        return false;
    printf("%-24s saved plan  %s\n", bugs[bug].name, outcome.failure);
    fflush(stdout);
    return true;
}

static void hunt(const struct sim_batch *batch, enum bug bug, struct sim_totals *out_totals,
                 uint64_t *out_seed, char out_failure[512])
{
    struct sim_batch likely = *batch;

    bug_made = bug;
    likely.first = likely_seeds[bug];
    likely.seeds = 1;
    if (likely.first != 0)
        sim_run_batch(&likely, out_totals, out_seed, out_failure);
    if (likely.first == 0 || out_totals->failures == 0)
        sim_run_batch(batch, out_totals, out_seed, out_failure);
}

static int try_bugs(const struct options *options)
{
    struct sim_batch batch = options->batch;
    const int first = bug_made != 0 ? (int)bug_made : 1;
    int missed = 0;

    batch.stop = true;
    batch.quiet = true;
    for (int bug = first; bug < BUG_COUNT; bug++) {
        struct sim_totals totals;
        char failure[512];
        uint64_t seed = 0;

        if (shows_in_case((enum bug)bug))
            continue;
        batch.allowed = options->batch.allowed;
        if (bug >= BUG_DECISION_BEHIND_HORIZON && bug <= BUG_DISSOLUTION_OUTRANKED)
            batch.allowed |= FAULTS_OF_DISSOLUTIONS;
        if (bug >= BUG_IN_EVERY_SHARE && bug <= BUG_ANSWER_HIDES_SURPLUS)
            batch.allowed |= FAULTS_OF_APPLICATIONS;
        if (bug >= BUG_OLD_LINK_KEPT && bug <= BUG_EPOCH_LEFT_OPEN)
            batch.allowed |= FAULTS_OF_REPLACEMENTS;
        hunt(&batch, (enum bug)bug, &totals, &seed, failure);
        missed += totals.failures == 0;
        if (totals.failures != 0)
            printf("%-24s seed %-6llu %s\n", bugs[bug].name, (unsigned long long)seed, failure);
        else
            printf("%-24s NOT CAUGHT in %llu runs: %s\n", bugs[bug].name,
                   (unsigned long long)totals.runs, bugs[bug].text);
        fflush(stdout);
    }
    printf("%d deliberate bugs, %d not caught\n", BUG_COUNT - first, missed);
    return missed == 0 ? 0 : 1;
}

static bool choose_bug(const char *name)
{
    for (int bug = 1; bug < BUG_COUNT; bug++)
        if (strcmp(bugs[bug].name, name) == 0) {
            bug_made = (enum bug)bug;
            return true;
        }
    return false;
}
#else
static int try_bugs(const struct options *options)
{
    (void)options;
    return usage();
}

static bool choose_bug(const char *name)
{
    (void)name;
    return false;
}
#endif

/* --- options ------------------------------------------------------------------------------ */

static bool read_number_option(const char *name, const char *text, struct options *options)
{
    char *end = NULL;
    const uint64_t number = strtoull(text, &end, 10);

    if (strcmp(name, "--hours") == 0) {
        options->batch.seconds = strtod(text, &end) * 3600;
        options->batch.large = 85;
        options->mode = 's';
    } else if (strcmp(name, "--seeds") == 0) {
        options->batch.seeds = number;
        options->mode = options->mode == 'b' ? 'b' : 's';
    } else if (strcmp(name, "--first") == 0) {
        options->batch.first = number;
    } else if (strcmp(name, "--jobs") == 0) {
        options->batch.jobs = (int)number;
    } else if (strcmp(name, "--losses") == 0) {
        options->batch.losses = (int)number;
    } else if (strcmp(name, "--nodes") == 0) {
        options->batch.nodes = (int)number;
    } else if (strcmp(name, "--large") == 0 && number >= 2) {
        options->batch.nodes = (int)number;
        options->mode = 'l';
    } else if (strcmp(name, "--seed") == 0) {
        options->seed = number;
        options->mode = '1';
    } else if (strcmp(name, "--minimise") == 0) {
        options->seed = number;
        options->mode = 'm';
    } else if (strcmp(name, "--plan") == 0) {
        options->seed = number;
        options->mode = 'p';
    } else {
        return false;
    }
    return end != text && *end == '\0';
}

/* Read an option that chooses the kind of run. */
static bool read_kind(const char *name, struct sim_batch *batch)
{
    static const struct {
        const char *name;
        bool *always;
        uint64_t faults;
    } kinds[] = {
        { "--days", &sim_days_always, 0 },
        { "--restores", &sim_restores_always, 0 },
        { "--held", &sim_held_always, 0 },
        { "--clocks", &sim_clocks_always, 0 },
        { "--lines", &sim_lines_always, 0 },
        { "--trials", &sim_trials_always, 0 },
        { "--dissolutions", NULL, FAULTS_OF_DISSOLUTIONS },
        { "--applications", NULL, FAULTS_OF_APPLICATIONS },
        { "--replacements", NULL, FAULTS_OF_REPLACEMENTS },
    };
    const size_t used = strlen(batch->kinds);

    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        if (strcmp(name, kinds[i].name) != 0)
            continue;
        if (kinds[i].always != NULL)
            *kinds[i].always = true;
        batch->allowed |= kinds[i].faults;
        (void)snprintf(batch->kinds + used, sizeof batch->kinds - used, " %s", name);
        return true;
    }
    return false;
}

/* Say why an option would have no effect, or return NULL.  `plan` is drawn with the options. */
static const char *find_conflict(const struct options *options, const struct sim_plan *plan)
{
    const struct sim_batch *batch = &options->batch;

    if (batch->kinds[0] != '\0' && (options->mode == 'c' || options->mode == 'l'))
        return "--case and --large take no option that chooses the kind of run";
    if (sim_trials_always && strcmp(batch->kinds, " --trials") != 0)
        return "--trials combines with no other kind of run";
    if (batch->losses != 0 && options->mode != 's' && options->mode != 'b')
        return "--losses needs --seeds or --hours";
    if (!(batch->allowed & FAULTS_ON_REQUEST))
        return NULL;
    if (sim_clocks_always || sim_lines_always)
        return "--clocks and --lines do not combine with --applications, --dissolutions or "
               "--replacements";
    if (sim_days_always && !(plan->faults >> FAULT_MIDNIGHT & 1))
        return "--days combines with --replacements only if --applications is given too";
    if (batch->nodes != 0 && batch->nodes != plan->nodes)
        return "this kind of run cannot have that number of nodes";
    return NULL;
}

static bool read_options(int argc, char **argv, struct options *options)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--trace") == 0) {
            options->trace = true;
        } else if (read_kind(argv[i], &options->batch)) {
            continue;
        } else if (strcmp(argv[i], "--bugs") == 0) {
            options->mode = 'b';
        } else if (strcmp(argv[i], "--case") == 0) {
            options->mode = 'c';
            options->files = &argv[i + 1];
            while (i + 1 < argc && argv[i + 1][0] != '-') {
                options->file_count++;
                i++;
            }
        } else if (i + 1 == argc) {
            return false;
        } else if (strcmp(argv[i], "-o") == 0) {
            options->output = argv[++i];
        } else if (strcmp(argv[i], "--bug") == 0) {
            if (!choose_bug(argv[++i]))
                return false;
        } else if (!read_number_option(argv[i], argv[i + 1], options)) {
            return false;
        } else {
            i++;
        }
    }
    return options->batch.nodes < SIM_NODES_MAX && options->batch.jobs > 0;
}

int main(int argc, char **argv)
{
    static struct sim_plan plan;
    struct options options = { .batch = { .first = 1,
                                          .seeds = 0,
                                          .jobs = (int)sysconf(_SC_NPROCESSORS_ONLN),
                                          .allowed = ~FAULTS_ON_REQUEST } };
    char name[32];
    int result = 0;

    if (!read_options(argc, argv, &options) || options.mode == 0)
        return usage();
    sim_plan_draw(options.seed, options.batch.nodes, options.batch.allowed, &plan);
    if (find_conflict(&options, &plan) != NULL) {
        fprintf(stderr, "sim: %s\n", find_conflict(&options, &plan));
        return 2;
    }
    if (!options.trace && freopen("/dev/null", "w", stderr) == NULL) /* the nodes' log */
        return 2;
    if (options.mode == 'b' && options.batch.seeds == 0)
        options.batch.seeds = 2000;
    switch (options.mode) {
    case 's':
        return run_seeds(&options);
    case '1':
        (void)snprintf(name, sizeof name, "seed %llu", (unsigned long long)options.seed);
        return run_plan(&plan, name, options.trace);
    case 'm':
        return minimise(&options);
    case 'p':
        sim_plan_write(&plan, stdout);
        return 0;
    case 'c':
        if (options.output != NULL && options.file_count == 1)
            return minimise(&options);
        for (int i = 0; i < options.file_count; i++)
            result |= run_file(options.files[i], options.trace);
        return result;
    case 'l':
        sim_run_large(options.batch.nodes, options.trace);
        printf("%d nodes: %s\n", options.batch.nodes, sim_failed() ? world.failure : "ok");
        return sim_failed() ? 1 : 0;
    case 'b':
        return try_bugs(&options);
    default:
        return usage();
    }
}
