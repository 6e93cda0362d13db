/* SPDX-License-Identifier: MPL-2.0 */
/* run.c - Implement `chapterd run`, which runs the daemon until a signal or a failure stops it.
 *
 * The daemon stays in the foreground.  It logs to stderr, and that includes startup errors. */
#include "chapterd/version.h"
#include "daemon/held/job.h"
#include "daemon/io/clock.h"
#include "daemon/io/file.h"
#include "daemon/io/notify.h"
#include "daemon/io/sandbox.h"
#include "daemon/io/store.h"
#include "daemon/node.h"
#include "daemon/own/address.h"
#include "daemon/program/command.h"
#include "daemon/program/config.h"
#include "daemon/program/explain.h"
#include "daemon/program/live_copy.h"
#include "daemon/program/membership.h"
#include "daemon/program/proxy_settings.h"
#include "daemon/program/service.h"
#include "daemon/program/settings.h"
#include "daemon/program/start_check.h"
#include "daemon/sync/hello.h"
#include "daemon/sync/last_contact.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/commit.h"
#include "daemon/turn/config.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/file_grace.h"
#include "proto/base/log_queue.h"
#include "proto/base/text_add.h"

#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define GIVE_BACK_INTERVAL_MS 10000
#define GIVE_BACK_CHANGES 1000 /* fewer changes leave too little free memory */
#define GIVE_BACK_TURNS 20     /* more commits per interval mean that the node is busy */

static volatile sig_atomic_t stop_signal;
static volatile sig_atomic_t reload_asked;

/* A signal that arrives between the check of the flags and the next sleep would go unnoticed
 * until that sleep ends.  So a repeating alarm interrupts the sleep until the flags are
 * handled. */
static void on_signal(int signal)
{
    if (signal == SIGHUP)
        reload_asked = 1;
    else if (signal != SIGALRM)
        stop_signal = signal;
    if (stop_signal != 0 || reload_asked != 0)
        (void)alarm(1);
}

static bool catch_signals(const int *signals, size_t count)
{
    struct sigaction action = { .sa_handler = on_signal };

    (void)sigemptyset(&action.sa_mask);
    for (size_t i = 0; i < count; i++)
        if (sigaction(signals[i], &action, NULL) != 0)
            return false;
    return true;
}

/* Call this before reading the settings, so that no request to reload a later edit is
 * missed. */
static bool catch_reload(void)
{
    return catch_signals((const int[]){ SIGALRM, SIGHUP }, 2);
}

/* Until this is called, SIGTERM and SIGINT end the process immediately. */
static bool catch_stop(void)
{
    return catch_signals((const int[]){ SIGTERM, SIGINT }, 2);
}

static int refuse_signals(void)
{
    log_event(LOG_ERROR, "event=start_failed error=\"%s\"", strerror(errno));
    return COMMAND_FAILED;
}

/* --- reading the settings ----------------------------------------------------------------- */

struct settings_source {
    const char *format; /* --log-format, which overrides the file, or NULL */
    char file[COMMAND_PATH_SIZE];
    bool file_given;                /* the file was named explicitly, so it must exist */
    const struct settings *running; /* NULL until the node is open */
};

static enum status read_settings(const struct settings_source *source, struct slice text,
                                 struct settings *out_settings,
                                 struct settings_wrong *out_wrong)
{
    struct settings_error error;
    enum status status = text.data != NULL ? config_check(text, out_settings, out_wrong)
                                           : config_read(source->file, out_settings, out_wrong);

    if (status == NOT_FOUND && !source->file_given) {
        settings_init(out_settings);
        status = OK;
    }
    if (status == OK && source->running != NULL && out_settings->file_grace != 0 &&
        out_settings->file_grace != source->running->file_grace) {
        out_wrong->count = 1;
        out_wrong->list[0] = (struct settings_error){ .line = out_settings->file_grace_line,
                                                      .text = FILE_GRACE_ERROR,
                                                      .remedy = FILE_GRACE_REMEDY };
        return INVALID;
    }
    if (status == OK && source->running != NULL &&
        address_is_any(out_settings->advertise_text) &&
        strcmp(out_settings->advertise_text, source->running->advertise_text) != 0) {
        out_wrong->count = 1;
        out_wrong->list[0] = (struct settings_error){ .line = out_settings->advertise_line,
                                                      .text = "advertise " ADDRESS_ANY_ERROR,
                                                      .remedy = ADDRESS_ANY_REMEDY };
        return INVALID;
    }
    if (status == OK && source->format != NULL)
        status = settings_set(out_settings, "log_format", source->format, &error);
    return status;
}

static void log_refused(const struct settings_source *source, enum status status,
                        const struct settings_wrong *wrong)
{
    if (status != INVALID) {
        log_event(LOG_ERROR, "event=config_refused file=\"%s\" error=\"%s\" remedy=\"%s\"",
                  source->file, status_text(status), CONFIG_READ_REMEDY);
        return;
    }
    for (size_t i = 0; i < wrong->count && i < SETTINGS_WRONG_MAX; i++)
        log_event(
            LOG_ERROR, "event=config_refused file=\"%s\" line=%zu error=\"%s\" remedy=\"%s\"",
            source->file, wrong->list[i].line, wrong->list[i].text, wrong->list[i].remedy);
}

/* Read the settings at startup.  The defaults apply if there is no file.  Errors are logged. */
static enum status reload_first(const struct settings_source *source,
                                struct settings *out_settings)
{
    struct settings_wrong wrong;
    const enum status status = read_settings(source, SLICE_NONE, out_settings, &wrong);

    if (status != OK)
        log_refused(source, status, &wrong);
    return status;
}

static void reload_use_log(const struct settings *settings)
{
    log_set_form(settings->log_format);
    log_set_level(settings->log_level);
}

static enum status look(const struct settings_source *source, const struct settings *settings,
                        struct slice text, struct settings_report *report,
                        struct settings *out_new)
{
    enum status status;

    memset(report, 0, sizeof *report);
    (void)snprintf(report->file, sizeof report->file, "%s", source->file);
    if ((status = read_settings(source, text, out_new, &report->wrong)) == OK)
        settings_compare(settings, out_new, report);
    return status;
}

/* Report what a reload would change, without changing anything.  Checks `text`, or the file if
 * `text` is SLICE_NONE. */
static enum status reload_look(const struct settings_source *source,
                               const struct settings *settings, struct slice text,
                               struct settings_report *out_report)
{
    struct settings new;

    return look(source, settings, text, out_report, &new);
}

/* Reread the file and apply the changes that need no restart, updating `settings`.  The other
 * changes are logged.  `out_report` may be NULL. */
static enum status reload_again(const struct settings_source *source, struct settings *settings,
                                struct settings_report *out_report)
{
    static struct settings_report own;
    struct settings_report *report = out_report != NULL ? out_report : &own;
    char waiting[256] = "";
    struct settings new;
    const enum status status = look(source, settings, SLICE_NONE, report, &new);

    if (status != OK) {
        log_refused(source, status, &report->wrong);
        return status;
    }
    settings_take_live(settings, &new);
    reload_use_log(settings);
    for (size_t i = 0; i < report->change_count; i++)
        if (report->changes[i].restart)
            text_add_item(waiting, sizeof waiting, ", ", report->changes[i].name);
    if (waiting[0] == '\0')
        log_event(LOG_NOTICE, "event=config_read file=\"%s\" restart_needed=no", source->file);
    else
        log_event(LOG_NOTICE,
                  "event=config_read file=\"%s\" restart_needed=yes settings=\"%s\"",
                  source->file, waiting);
    return OK;
}

/* --- configuration ------------------------------------------------------------------------ */

struct run {
    const char *dir;
    struct settings_source source;
    struct settings settings; /* currently in effect */
    struct sandbox sandbox;   /* currently in effect */
    struct proxy_config proxy;
};

static struct run the_run;

static enum status answer_settings(bool reload, struct slice text,
                                   struct settings_report *out_report)
{
    return reload ? reload_again(&the_run.source, &the_run.settings, out_report)
                  : reload_look(&the_run.source, &the_run.settings, text, out_report);
}

static const char *setting_in_force(const char *name)
{
    return strcmp(name, "config_file") == 0 ? the_run.source.file
                                            : settings_text(&the_run.settings, name);
}

static bool would_start(const struct node *node, bool thorough, const char **out_text,
                        const char **out_remedy)
{
    static struct explanation explanation;
    struct config_file config = { .path = the_run.source.file };

    config.status = read_settings(&the_run.source, SLICE_NONE, &config.settings, &config.wrong);
    *out_text = explanation.what;
    *out_remedy = explanation.remedy;
    return start_check(the_run.dir, &config, node, thorough, &explanation);
}

/* --- the daemon --------------------------------------------------------------------------- */

static const char *stored_listen(const char *dir)
{
    static struct membership membership;

    return membership_load(dir, &membership) == OK ? membership.listen : "";
}

static int refuse(const struct run *run, const char *listen, enum status status)
{
    struct explanation explanation;

    if (listen == NULL)
        listen = status == ADDRESS_IN_USE || status == UNREACHABLE || status == DENIED
                     ? stored_listen(run->dir)
                     : "";
    explain_open(run->dir, listen, status, &explanation);
    log_event(LOG_ERROR, "event=start_failed error=\"%s\" remedy=\"%s\"", explanation.what,
              explanation.remedy);
    return COMMAND_FAILED;
}

static void say_ready(const struct node *node)
{
    char federation[2 * HASH_SIZE + 1];

    hex_format(node->self->federation, HASH_SIZE, federation);
    log_event(LOG_NOTICE,
              "event=ready chapter=%s role=%s federation=%s listen=\"%s\" pid=%ld version=%s"
              " sandbox=\"%s\" dir=\"%s\"",
              node->self->code, node->self->is_hq ? "hq" : "chapter", federation,
              node->self->listen[0] != '\0' ? node->self->listen : SETTINGS_DIAL_ONLY,
              (long)getpid(), CHAPTERD_VERSION,
              node->self->config.sandbox != NULL ? node->self->config.sandbox : "off",
              node->self->dir);
}

/* Return free memory to the system once the node is idle.  After many changes, LMDB and the C
 * library would otherwise hold on to megabytes for as long as the daemon runs. */
static enum status give_memory_back(const struct node *node)
{
    static int64_t looked_ms;
    static uint64_t changes_then;
    static uint64_t turns_then;
    static bool owed;
    const struct counters *counters = &node->turn->counters;
    const uint64_t changes = counters->changes_written + counters->changes_applied +
                             GIVE_BACK_CHANGES * counters->snapshots_applied;
    const bool quiet = counters->turns - turns_then < GIVE_BACK_TURNS;
    enum status status = AGAIN;

    if (clock_monotonic_ms() < looked_ms + GIVE_BACK_INTERVAL_MS)
        return OK;
    looked_ms = clock_monotonic_ms();
    turns_then = counters->turns;
    if (!owed && changes - changes_then < GIVE_BACK_CHANGES)
        return OK;
    changes_then = changes;
    if (quiet && !backup_runs(node) && !held_job_runs(node) &&
        node->turn->full_last_failure_ms == 0)
        status = store_give_memory_back(node->turn->store);
    owed = status == AGAIN;
    (void)malloc_trim(0);
    return owed ? OK : status;
}

/* Leave a store without deferred writes. A failure loses nothing. */
static void merge_deferred(const struct node *node)
{
    struct store *store = node->turn->store;
    enum status status = OK;

    while (status == OK && store_deferred_count(store) > 0)
        status = store_merge_deferred(store, node->self->config.rows_per_slice);
    if (status != OK)
        log_event(LOG_WARNING,
                  "event=merge_left status=%s remedy=\"check the disk. No change is lost, and "
                  "the next "
                  "start will finish the work.\"",
                  status_name(status));
}

static int turn_until_stopped(struct run *run, struct node *node)
{
    while (stop_signal == 0) {
        enum status status = node_turn(node, commit_wait_ms(node, notify_next_ms()));

        notify_alive();
        if (status == OK)
            status = give_memory_back(node);
        if (reload_asked != 0) {
            reload_asked = 0;
            (void)reload_again(&run->source, &run->settings, NULL);
        }
        if (status == UNSUPPORTED && store_has_page_bug(node->turn->store)) {
            log_event(LOG_ERROR,
                      "event=failed status=UNSUPPORTED error=\"%s\" remedy=\"%s. No "
                      "acknowledged change has been lost.\"",
                      STORE_PAGE_BUG, STORE_PAGE_BUG_REMEDY);
            return COMMAND_FAILED;
        }
        if (status != OK) {
            log_event(LOG_ERROR,
                      "event=failed status=%s error=\"%s\" remedy=\"check the disk that holds "
                      "%s (dmesg, df -h), then start chapterd again. No acknowledged change "
                      "has been lost.\"",
                      status_name(status), status_text(status), node->self->dir);
            return COMMAND_FAILED;
        }
    }
    notify_stopping();
    last_contact_turn(node, true);
    if (hello_store_versions(node) != OK)
        log_event(LOG_WARNING, "event=versions_not_stored");
    store_abort(&node->turn->txn);
    if (store_end_log(node->turn->store) != OK) {
        log_event(
            LOG_ERROR,
            "event=log_left remedy=\"do not delete %s/db/" STORE_REDO_NAME
            ", because it holds changes that could not be written to the database. Free "
            "some disk space or run chapterctl doctor, then start and stop chapterd again.\"",
            node->self->dir);
        return COMMAND_FAILED;
    }
    merge_deferred(node);
    /* Renew the marker, so that a copy of the store taken while this daemon ran is recognized
     * as a copy if it is ever put back. */
    if (store_marker_renew(node->turn->store, node->self->dir) != OK)
        log_event(LOG_WARNING, "event=marker_not_renewed");
    live_copy_unmark(node->self->dir);
    log_event(LOG_NOTICE, "event=stopped signal=%d", (int)stop_signal);
    return COMMAND_OK;
}

/* The sandbox applies only to later threads, so the first one, the log's, starts here. */
static void enter_sandbox(struct run *run)
{
    const struct sandbox_places places = { run->dir, run->source.file,
                                           run->settings.backup_dir_text,
                                           run->proxy.credentials_file };

    if (run->settings.sandbox)
        sandbox_enter(&places, &run->sandbox);
    log_never_wait();
    if (run->settings.sandbox && (!run->sandbox.files || !run->sandbox.system_calls))
        log_event(LOG_NOTICE,
                  "event=sandbox_incomplete has=\"%s\" remedy=\"for the full sandbox, use "
                  "Linux 5.19 or newer with the Landlock security module enabled, and a "
                  "chapterd built with libseccomp\"",
                  sandbox_text(&run->sandbox));
}

/* A node whose credentials are unusable still starts, because it can work offline. */
static void use_proxy(const struct run *run)
{
    const char *wrong = proxy_settings_check(&run->proxy);

    proxy_use(&run->proxy);
    if (run->settings.proxy_text[0] != '\0')
        log_event(LOG_NOTICE, "event=proxy_used proxy=%s", run->settings.proxy_text);
    if (wrong != NULL)
        log_event(LOG_WARNING,
                  "event=proxy_credentials_unusable file=\"%s\" error=\"%s\" remedy=\"%s\"",
                  run->proxy.credentials_file, wrong, PROXY_CREDENTIALS_REMEDY);
}

/* Log the damage and exit.  The next start checks the whole store and reports it again. */
static void end_broken(const char *what)
{
    struct explanation explanation;

    explain_open(the_run.dir, "", STORE_DAMAGED, &explanation);
    log_event(LOG_ERROR, "event=store_damaged error=\"%s: %s\" remedy=\"%s\"", explanation.what,
              what, explanation.remedy);
    log_queue_flush();
    _exit(COMMAND_FAILED);
}

/* Containers share the kernel's id too.  Return NULL if it cannot be read. */
static const char *identify_machine(void)
{
    static char id[64];
    CLEANUP(file_close)
    const int fd = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);

    return fd >= 0 && read(fd, id, sizeof id - 1) > 0 ? id : NULL;
}

static int run_node(struct run *run)
{
    CLEANUP(node_close) struct node *node = NULL;
    const char *listen =
        run->settings.listen_text[0] != '\0' ? run->settings.listen_text : NULL;
    struct node_config config = { .dir = run->dir,
                                  .store_size = run->settings.store_size,
                                  .sets_history_days = true,
                                  .history_days = run->settings.history_days,
                                  .file_grace = run->settings.file_grace,
                                  .settings = answer_settings,
                                  .setting = setting_in_force,
                                  .would_start = would_start,
                                  .backups_copied = &run->settings.backups_copied,
                                  .log_size = run->settings.redo_log ? STORE_REDO_SIZE : 0,
                                  .machine = identify_machine(),
                                  .packs = true };
    enum status status;

    if (listen != NULL && strcmp(listen, SETTINGS_DIAL_ONLY) == 0)
        listen = "";
    config.listen = listen;
    config.backup_dir = run->settings.backup_dir_text[0] != '\0' ? run->settings.backup_dir_text
                                                                 : service_backup_dir(run->dir);
    store_on_broken(end_broken);
    config.advertise = run->settings.advertise_text;
    if (run->sandbox.files && run->settings.backup_dir_text[0] != '\0')
        config.backups_only_in = config.backup_dir;
    if (run->settings.sandbox)
        config.sandbox = sandbox_text(&run->sandbox);
    if ((status = live_copy_check(
             run->dir, config.store_size != 0 ? config.store_size : STORE_SIZE_DEFAULT,
             &config.live_copy)) != OK ||
        (status = node_open(&config, &node)) != OK)
        return status == REFUSED ? COMMAND_FAILED : refuse(run, listen, status);
    run->source.running = &run->settings;
    live_copy_mark(run->dir);
    if (config.live_copy)
        log_event(
            LOG_WARNING,
            "event=live_copy remedy=\"this directory is a file copy of a running node. Its "
            "shared records are intact, but data that only this node has may be wrong or "
            "missing. Restore a recent backup instead if you have one.\"");
    say_ready(node);
    notify_ready();
    return turn_until_stopped(run, node);
}

/* Use the file from --config, or else the one in DIR.  Prints an error and returns false if the
 * path is too long. */
static bool choose_file(struct run *run, const char *given)
{
    struct settings_source *source = &run->source;
    const int length = given != NULL ? snprintf(source->file, sizeof source->file, "%s", given)
                                     : snprintf(source->file, sizeof source->file,
                                                "%s/" SETTINGS_FILE_NAME, run->dir);

    source->file_given = given != NULL;
    if (length >= 0 && (size_t)length < sizeof source->file)
        return true;
    command_error("the path of the configuration file is too long");
    command_remedy("give a shorter path with --config FILE");
    return false;
}

int command_run(int argc, char **argv)
{
    const char *dir = NULL;
    const char *file = NULL;
    const struct command_option options[] = {
        { "--dir", &dir, NULL },
        { "--config", &file, NULL },
        { "--log-format", &the_run.source.format, NULL },
    };
    const struct command_line line = { options, COUNT_OF(options), NULL };
    char buffer[COMMAND_PATH_SIZE];
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    if (the_run.source.format != NULL && strcmp(the_run.source.format, "text") != 0 &&
        strcmp(the_run.source.format, "json") != 0) {
        command_error("unknown log format \"%s\"", the_run.source.format);
        command_remedy("use --log-format=text or --log-format=json");
        return COMMAND_USAGE;
    }
    if ((the_run.dir = command_directory(dir, buffer)) != NULL && file == NULL)
        file = command_system_settings(the_run.dir);
    if (the_run.dir == NULL || !choose_file(&the_run, file))
        return COMMAND_USAGE;
    if (service_refuses_root(the_run.dir))
        return COMMAND_FAILED;
    if (the_run.source.format != NULL)
        log_set_form(the_run.source.format[0] == 'j' ? LOG_AS_JSON : LOG_AS_TEXT);
    if (!the_run.source.file_given && access(the_run.dir, F_OK) == 0 &&
        access(the_run.dir, X_OK) != 0)
        return refuse(&the_run, "", status_of_errno(errno));
    if (!catch_reload())
        return refuse_signals();
    if (reload_first(&the_run.source, &the_run.settings) != OK ||
        !command_socket_fits(the_run.dir))
        return COMMAND_FAILED;
    reload_use_log(&the_run.settings);
    if (!service_become_owner(the_run.dir))
        return COMMAND_FAILED;
    command_harden(the_run.settings.core_dumps);
    command_allow_files();
    notify_open();
    proxy_settings_config(&the_run.settings, the_run.dir, &the_run.proxy);
    enter_sandbox(&the_run);
    use_proxy(&the_run);
    if (!catch_stop())
        return refuse_signals();
    return run_node(&the_run);
}
