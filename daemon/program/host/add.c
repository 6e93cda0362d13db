/* SPDX-License-Identifier: MPL-2.0 */
/* add.c - Implement `chapterd host add`, which turns a token or a backup into a running node.
 *
 * No step deletes anything, and every step can be repeated.  So the same command finishes an
 * interrupted attempt.  The receipt tells such a repetition from another token or backup for
 * the same name, which must not appear to succeed. */
#include "daemon/io/clock.h"
#include "daemon/io/file.h"
#include "daemon/members/authors.h"
#include "daemon/program/command.h"
#include "daemon/program/config.h"
#include "daemon/program/explain.h"
#include "daemon/program/host/ctl.h"
#include "daemon/program/host/setup.h"
#include "daemon/program/join.h"
#include "daemon/program/restore.h"
#include "daemon/program/service.h"
#include "daemon/program/subprocess.h"

#include <fcntl.h>
#include <glob.h>
#include <string.h>
#include <unistd.h>

#define WAIT_MS 60000
#define PAUSE_MS 200

struct add {
    const char *token; /* the arguments, or NULL */
    const char *name;
    const char *secretary;
    const char *preset;
    struct restore restore;
    struct hosted chapter;
    uint8_t receipt[HASH_SIZE];
    char address[SETUP_ADDRESS_SIZE];
};

/* --- checks that change nothing ----------------------------------------------------------- */

static int choose_name(struct add *add, const char *code)
{
    const char *name = add->name != NULL ? add->name : code;

    if (!hosted_init(name, &add->chapter)) {
        command_error("\"%s\" cannot be the name of a hosted chapter", name);
        command_remedy("give --name NAME with up to 15 lowercase letters, digits and hyphens. "
                       "Start with a letter, and do not end with a hyphen.");
        return COMMAND_USAGE;
    }
    /* The proxy sends hq.DOMAIN to HQ's own web UI.  A chapter that got this name from
     * an earlier version has backups here, and can still be restored. */
    if (strcmp(name, "hq") == 0 && !hosted_has(add->chapter.backups, ".")) {
        command_error("\"hq\" cannot be the name of a hosted chapter, because that address "
                      "is for HQ's own web UI");
        command_remedy("give another --name, or leave it out to use the chapter's code");
        return COMMAND_USAGE;
    }
    return COMMAND_OK;
}

static int read_token(struct add *add)
{
    const struct token *token = join_hosted_read(add->token, add->preset);

    if (token == NULL)
        return COMMAND_USAGE;
    token_secret_hash(token->secret, add->receipt);
    return choose_name(add, token->code);
}

static int read_backup(struct add *add)
{
    struct restore *restore = &add->restore;

    if (restore_open(restore) != COMMAND_OK)
        return COMMAND_FAILED;
    if (strcmp(restore->backup.header.code, "hq") == 0) {
        command_error("%s is a backup of HQ, which cannot be a hosted chapter", restore->file);
        command_remedy("restore HQ as this machine's own node, with chapterd restore FILE");
        return COMMAND_FAILED;
    }
    memcpy(add->receipt, restore->backup.hash, HASH_SIZE);
    restore->dir = add->chapter.dir;
    return choose_name(add, restore->backup.header.code);
}

static bool can_run(const struct hosted *chapter)
{
    if (hosted_has(chapter->leaving, ".")) {
        command_error("the removal of %s has not finished", chapter->name);
        command_remedy("finish it first: chapterd host remove %s", chapter->name);
        return false;
    }
    if (subprocess_unit_is(chapter->unit, "LoadState", "loaded"))
        return true;
    command_error("systemd cannot run %s, so nothing was changed", chapter->unit);
    command_remedy("install chapterd's package on a system that runs systemd, and check that "
                   "the unit is not masked");
    return false;
}

static bool is_repetition(const struct add *add)
{
    CLEANUP(file_close) const int fd = open(add->chapter.receipt, O_RDONLY | O_CLOEXEC);
    uint8_t stored[HASH_SIZE];

    if (fd >= 0 && read(fd, stored, HASH_SIZE) == HASH_SIZE &&
        memcmp(stored, add->receipt, HASH_SIZE) == 0) {
        command_print("%s was already added. Its data and its preset were not changed.",
                      add->chapter.name);
        return true;
    }
    command_error("a chapter named %s is already hosted here, so nothing was changed",
                  add->chapter.name);
    command_remedy("to add a different chapter, give --name NAME. To replace this one, first "
                   "run chapterd host remove %s",
                   add->chapter.name);
    return false;
}

/* --- the user and the directory ----------------------------------------------------------- */

static bool make_user(const struct hosted *chapter)
{
    char line[3 * HOSTED_TEXT_SIZE];

    (void)snprintf(line, sizeof line, "u %s - \"hosted chapter\" %s", chapter->user,
                   chapter->dir);
    if (subprocess_run(SUBPROCESS_WORDS("systemd-sysusers", "--inline", line)) == 0)
        return true;
    command_error("cannot create the user %s", chapter->user);
    command_remedy("fix the error above, then run the same command again");
    return false;
}

/* Join or restore.  This runs as the chapter's user. */
static int fill_directory(void *context)
{
    static const struct config_change dial_only = { "listen", SETTINGS_DIAL_ONLY };
    struct add *add = context;
    const char *dir = add->chapter.dir;
    char path[PATH_MAX];
    enum status status;

    if (add->token != NULL)
        return join_hosted(dir);
    /* The backup may name a port of its former machine, which is HQ's port on this one. */
    if ((status = file_path(path, dir, SETTINGS_FILE_NAME)) != OK ||
        (status = config_change(path, -1, &dial_only, 1)) != OK)
        return explain_failure(dir, status);
    return restore_fill_directory(&add->restore);
}

static bool make_node(struct add *add)
{
    const struct hosted *chapter = &add->chapter;

    if (hosted_is_complete(chapter))
        return is_repetition(add);
    if (!make_user(chapter) || !hosted_make_directory(HOSTED_NODES, 0755) ||
        !hosted_make_directory(HOSTED_BACKUPS, 0755) ||
        !service_make_directory(chapter->user, chapter->dir) ||
        !service_make_directory(chapter->user, chapter->backups))
        return false;
    /* This also makes the new directory durable, because both have the same parent. */
    if (file_write_safely(chapter->receipt, 0600, slice_of(add->receipt, HASH_SIZE)) != OK)
        return hosted_cannot("write", chapter->receipt);
    return service_work_as(chapter->user, chapter->dir, fill_directory, add) == COMMAND_OK;
}

/* --- the running node --------------------------------------------------------------------- */

static bool wait_until(bool (*is_true)(const struct add *add), const struct add *add)
{
    const int64_t deadline_ms = clock_monotonic_ms() + WAIT_MS;

    while (!is_true(add)) {
        if (clock_monotonic_ms() > deadline_ms)
            return false;
        (void)usleep(PAUSE_MS * 1000);
    }
    return true;
}

static bool is_served(const struct add *add)
{
    return ctl_web_answers(&add->chapter, add->address);
}

static bool is_in_sync(const struct add *add)
{
    json_auto_t *node = ctl_node(&add->chapter);
    const char *state = json_string_value(json_object_get(node, "state"));

    return state != NULL && strcmp(state, "ok") == 0;
}

static bool start(const struct add *add)
{
    const struct hosted *chapter = &add->chapter;

    if (subprocess_run(
            SUBPROCESS_WORDS("systemctl", "--quiet", "enable", "--now", chapter->unit)) != 0 ||
        !wait_until(is_served, add)) {
        command_error("the keys and the data of %s are saved, but its services did not start",
                      chapter->name);
        command_remedy("see why: journalctl -n 20 -u 'chapterd*@%s.*'", chapter->name);
        command_remedy("then run the same command again");
        return false;
    }
    if (!wait_until(is_in_sync, add)) {
        command_note("The node is not in sync yet. To see why: chapterd host ctl %s status",
                     chapter->name);
        /* The chapter cannot tell an HQ that is recovering from one that is unreachable. */
        if (add->restore.file != NULL)
            command_remedy("if HQ was lost too, restore it and run chapterd recover before you "
                           "add more chapters. This one then resumes by itself.");
    }
    command_print("%s is running at %s and will start at boot.", chapter->name, add->address);
    return true;
}

/* Make a first backup.  Existing ones must not be rotated away: if the node was just restored
 * or rebuilt, they may hold more than it does. */
static bool back_up(const struct hosted *chapter)
{
    CLEANUP(globfree) glob_t found = { 0 };
    char pattern[PATH_MAX];

    if (file_path(pattern, chapter->backups, "*.backup") != OK ||
        glob(pattern, 0, NULL, &found) != GLOB_NOMATCH)
        return true;
    fputs("First backup: ", stdout);
    return ctl_run(chapter, SUBPROCESS_WORDS("backup"));
}

static bool give_link(const struct add *add)
{
    const struct hosted *chapter = &add->chapter;
    const char *person = add->secretary != NULL ? add->secretary : "secretary";
    json_auto_t *links = ctl_ask(chapter, SUBPROCESS_WORDS("web", "list"));

    for (size_t i = 0; i < json_array_size(links); i++) {
        const char *owner =
            json_string_value(json_object_get(json_array_get(links, i), "name"));

        if (add->secretary == NULL || (owner != NULL && strcmp(owner, person) == 0)) {
            command_print(
                "Its existing links work at this address, and cannot be shown again.");
            command_print("To create another: chapterd host ctl %s web invite PERSON",
                          chapter->name);
            return true;
        }
    }
    command_print(
        "Give this link only to the chapter's secretary. It will not be shown again.");
    return ctl_run(chapter,
                   SUBPROCESS_WORDS("web", "invite", "--origin", add->address, "--", person));
}

/* The operator decides what this machine fetches, but a backup brings its own source. */
static void point_out_source(const struct hosted *chapter)
{
    json_auto_t *answer = ctl_ask(chapter, SUBPROCESS_WORDS("source", "show"));

    if (!json_is_object(json_object_get(answer, "source")))
        return;
    command_note("This chapter has a scheduled import, which this machine now runs.");
    command_remedy("check its link or file: chapterd host ctl %s source show", chapter->name);
}

static bool point_to_backup_key(const struct hosted *chapter)
{
    json_auto_t *keys = ctl_ask(chapter, SUBPROCESS_WORDS("keys", "show"));

    if (!json_is_string(json_object_get(keys, "backup_key")))
        command_print("The page asks the secretary to print the key that opens the backups. To "
                      "print it here instead: chapterd host ctl %s keys backup",
                      chapter->name);
    return command_flush();
}

static int run(struct add *add)
{
    CLEANUP(file_close) int lock = -1;
    const struct hosted *chapter = &add->chapter;

    command_advise_for(chapter->dir);
    if (!hosted_need_root() || !setup_address(chapter->name, add->address) ||
        !hosted_lock(chapter, &lock) || !can_run(chapter) || !make_node(add) || !start(add))
        return COMMAND_FAILED;
    point_out_source(chapter);
    if (give_link(add) && back_up(chapter) && point_to_backup_key(chapter))
        return COMMAND_OK;
    command_error("%s is running, but its link or its first backup is missing", chapter->name);
    command_remedy("fix the error above, then run the same command again");
    return COMMAND_FAILED;
}

int command_host_add(int argc, char **argv)
{
    struct add add = { .restore.backup.fd = -1 };
    const struct command_option options[] = {
        { "--backup", &add.restore.file, NULL }, { "--identity", &add.restore.identity, NULL },
        { "--name", &add.name, NULL },           { "--preset", &add.preset, NULL },
        { "--secretary", &add.secretary, NULL },
    };
    const struct command_line line = { options, COUNT_OF(options), &add.token };
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    if ((add.token == NULL) == (add.restore.file == NULL))
        return command_misused(argv[0], "needs either an invitation token or --backup FILE");
    if (add.token == NULL && add.preset != NULL)
        return command_misused(argv[0], "takes --preset only with a token");
    if (add.token != NULL && add.restore.identity != NULL)
        return command_misused(argv[0], "takes --identity only with --backup");
    if (add.secretary != NULL && (!authors_name_valid(slice_of_text(add.secretary)) ||
                                  authors_name_reserved(slice_of_text(add.secretary))))
        return command_misused(argv[0], "needs a person's short name after --secretary");
    command_harden(false);
    if ((code = add.token != NULL ? read_token(&add) : read_backup(&add)) == COMMAND_OK)
        code = run(&add);
    restore_close(&add.restore);
    return code;
}
