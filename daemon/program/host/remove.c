/* SPDX-License-Identifier: MPL-2.0 */
/* remove.c - Implement `chapterd host remove`, which replaces a node with its final backup.
 *
 *   1. Stop the units, and rename the node's directory so that they cannot start again.
 *   2. Write a backup from the stopped store, and read it back.  A failure undoes step 1.
 *   3. Move the backup into the archive, a directory that only root can read.
 *   4. Delete the store, the keys and the nightly backups.  Archive all other files, and a
 *      backup key that nobody has saved.
 *   5. Give the archive its final name.
 *
 * After an interruption, the same command continues.  The user stays, so that no other account
 * gets its number and with it any forgotten files. */
#include "daemon/io/backup.h"
#include "daemon/io/clock.h"
#include "daemon/io/directory.h"
#include "daemon/io/file.h"
#include "daemon/program/command.h"
#include "daemon/program/host/chapter.h"
#include "daemon/program/membership.h"
#include "daemon/program/pending.h"
#include "daemon/program/service.h"
#include "daemon/program/subprocess.h"
#include "daemon/turn/backup_key.h"
#include "daemon/turn/config.h"

#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define BACKUP_NAME "final.backup" /* in the archive */
#define KEY_NAME "backup-key.txt"  /* among the archive's files, if nobody has saved the key */
/* see backup_series.h */
#define NIGHTLY_FILES "auto-*-{[0-9]*-[0-9][0-9]{,T??????}.backup,new,new.*part}"

struct removal {
    struct hosted chapter;
    char draft[PATH_MAX]; /* the final backup, where the chapter's user writes it */
    char archive[HOSTED_TEXT_SIZE];
    char backup[PATH_MAX];
};

/* --- files and units ---------------------------------------------------------------------- */

static bool move(const char *from, const char *to)
{
    return (rename(from, to) == 0 && file_sync_parent(to) == OK) ||
           hosted_cannot("rename", from);
}

static bool delete_tree(const char *path)
{
    return subprocess_run(SUBPROCESS_WORDS("rm", "-rf", "--one-file-system", path)) == 0;
}

static bool delete_matches(const char *dir, const char *pattern)
{
    CLEANUP(globfree) glob_t found = { 0 };
    char path[PATH_MAX];
    bool deleted = true;

    if (file_path(path, dir, pattern) == OK && glob(path, GLOB_BRACE, NULL, &found) == 0)
        for (size_t i = 0; i < found.gl_pathc && deleted; i++)
            deleted = delete_tree(found.gl_pathv[i]);
    return deleted;
}

static bool systemctl(const char *verb, const struct hosted *chapter)
{
    return subprocess_run(SUBPROCESS_WORDS("systemctl", "--quiet", verb, chapter->unit)) == 0;
}

/* --- the final backup --------------------------------------------------------------------- */

/* Find the key for a chapter that has none in its store. */
static enum status find_waiting_key(const char *dir, char out[AGE_RECIPIENT_SIZE])
{
    CLEANUP(age_key_wipe) struct age_key_pair key = { 0 };
    const enum status status = identity_waiting_backup_key(dir, &key);

    memcpy(out, key.recipient, AGE_RECIPIENT_SIZE);
    return status;
}

static enum status write_draft(const struct removal *removal)
{
    CLEANUP(directory_unlock) int lock = -1;
    CLEANUP(identity_wipe) struct identity identity = { 0 };
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const char *dir = removal->chapter.leaving;
    struct backup_header header = { .created = clock_wall_s() };
    struct membership membership;
    enum status status;

    if ((status = membership_look(dir, &lock, &membership)) != OK ||
        (status = identity_load(dir, &identity)) != OK ||
        (status = store_open(dir, STORE_SIZE_DEFAULT, &store)) != OK ||
        (status = store_begin_read(store, &txn)) != OK ||
        (status = backup_key_read(&txn, header.key)) != OK)
        return status;
    if (header.key[0] == '\0' && (status = find_waiting_key(dir, header.key)) != OK)
        return status;
    store_abort(&txn);
    (void)snprintf(header.code, sizeof header.code, "%s", membership.code);
    genesis_federation(slice_of(membership.genesis, membership.genesis_size),
                       header.federation);
    (void)unlink(removal->draft);
    return backup_write_checked(store, &identity, &header, removal->draft);
}

/* This runs as the chapter's user, so that root never parses a chapter's store. */
static int make_draft(void *context)
{
    const struct removal *removal = context;
    const struct hosted *chapter = &removal->chapter;
    CLEANUP(identity_wipe) struct identity next = { 0 };
    enum status status;

    if (identity_load_next(chapter->leaving, &next.sign) == OK) {
        command_error("%s is changing its signing key, and a backup would lack the new key",
                      chapter->name);
        command_remedy("let the chapter run until it has reached HQ, then try again");
        return COMMAND_FAILED;
    }
    if ((status = write_draft(removal)) == OK)
        return COMMAND_OK;
    command_error("cannot write the final backup of %s: %s", chapter->name,
                  status_text(status));
    command_remedy("check the disk space in %s, and the log: journalctl -n 20 -u %s",
                   chapter->backups, chapter->unit);
    return COMMAND_FAILED;
}

/* Hand the backup to root.  The chapter's user made the file, so it must not be a link. */
static bool take_over(const char *path)
{
    CLEANUP(file_close)
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

    return (fd >= 0 && fchown(fd, 0, 0) == 0) || hosted_cannot("change the owner of", path);
}

static bool archive_backup(struct removal *removal)
{
    const struct hosted *chapter = &removal->chapter;

    return hosted_make_directory(HOSTED_BACKUPS, 0755) &&
           service_make_directory(chapter->user, chapter->backups) &&
           service_work_as(chapter->user, chapter->leaving, make_draft, removal) ==
               COMMAND_OK &&
           hosted_make_directory(removal->archive, 0700) &&
           move(removal->draft, removal->backup);
}

/* Do steps 1 to 3. */
static bool stop_and_back_up(struct removal *removal)
{
    const struct hosted *chapter = &removal->chapter;
    const bool was_running = subprocess_unit_is(chapter->unit, "ActiveState", "active");

    if (!systemctl("stop", chapter)) {
        command_error("cannot stop %s, so nothing was deleted", chapter->unit);
        return false;
    }
    if ((!hosted_has(chapter->dir, ".") || move(chapter->dir, chapter->leaving)) &&
        archive_backup(removal))
        return true;
    if (!hosted_has(chapter->dir, ".") && !move(chapter->leaving, chapter->dir))
        return false;
    if (was_running && systemctl("start", chapter))
        command_note("Nothing was deleted, and %s is running again.", chapter->name);
    else
        command_note("Nothing was deleted. To run the chapter: systemctl start %s",
                     chapter->unit);
    return false;
}

/* --- deleting the node -------------------------------------------------------------------- */

/* Move a waiting key out of the folder that is deleted.  This runs as the chapter's user. */
static int keep_waiting_key(void *context)
{
    const char *dir = ((const struct removal *)context)->chapter.leaving;
    char from[PATH_MAX], to[PATH_MAX];

    return file_path(from, dir, IDENTITY_BACKUP_KEY_FILE) == OK &&
                   file_path(to, dir, KEY_NAME) == OK && move(from, to)
               ? COMMAND_OK
               : COMMAND_FAILED;
}

/* Copy the files that are left in `dir`, such as settings, to the archive. */
static bool archive_rest(const struct removal *removal, const char *dir, const char *name)
{
    char path[PATH_MAX];

    if (!hosted_has(dir, "."))
        return true;
    if (file_path(path, removal->archive, name) != OK ||
        subprocess_run(SUBPROCESS_WORDS("cp", "-RPT", "--remove-destination", dir, path)) != 0)
        return false;
    return rmdir(path) == 0 || subprocess_run(SUBPROCESS_WORDS("sync", "-f", path)) == 0;
}

static bool publish(const struct removal *removal)
{
    const char *name = removal->chapter.name;
    time_t now = (time_t)clock_wall_s();
    char path[PATH_MAX];
    char stamp[32] = "";
    struct tm utc;

    do {
        if (gmtime_r(&now, &utc) == NULL ||
            strftime(stamp, sizeof stamp, "%Y-%m-%d-%H%M%S", &utc) == 0)
            return hosted_cannot("name", removal->archive);
        (void)snprintf(path, sizeof path, HOSTED_BACKUPS "/%s.%s", name, stamp);
        now++;
    } while (access(path, F_OK) == 0);
    if (!move(removal->archive, path))
        return false;
    command_print("%s is no longer hosted here. This backup is now the only copy of its keys "
                  "and local data:",
                  name);
    command_print("  %s/" BACKUP_NAME, path);
    if (hosted_has(path, "files"))
        command_print("Its settings and other files are in %s/files.", path);
    if (hosted_has(path, "backups"))
        command_print("The backups that were made by hand are in %s/backups.", path);
    command_print("On the chapter's new machine, run: chapterd restore " BACKUP_NAME
                  " --identity -");
    if (hosted_has(path, "files/" KEY_NAME))
        command_print(
            "Nobody has saved the key for that, so give the secretary %s/files/" KEY_NAME ".",
            path);
    else
        command_print("It asks for the backup key, which the secretary has on paper.");
    command_print("When the chapter works there, delete the host's copy: rm -r %s", path);
    return command_flush();
}

/* Do steps 4 and 5. */
static bool delete_node(struct removal *removal)
{
    const struct hosted *chapter = &removal->chapter;

    (void)unlink(chapter->receipt);
    if (take_over(removal->backup) && systemctl("disable", chapter) &&
        (!hosted_has(chapter->leaving, IDENTITY_BACKUP_KEY_FILE) ||
         service_work_as(chapter->user, chapter->leaving, keep_waiting_key, removal) ==
             COMMAND_OK) &&
        delete_matches(chapter->leaving, "{keys,db,lock,running," STORE_MARKER_NAME
                                         "," CONTROL_SOCKET_NAME "}") &&
        delete_matches(chapter->backups, NIGHTLY_FILES) &&
        archive_rest(removal, chapter->leaving, "files") &&
        archive_rest(removal, chapter->backups, "backups") && delete_tree(chapter->backups) &&
        publish(removal) && delete_tree(chapter->leaving))
        return true;
    command_error("the final backup of %s is safe, but the removal has not finished",
                  chapter->name);
    command_remedy("fix the error above, then run the same command again");
    return false;
}

/* Delete a directory that has no store.  Any backups may be the only copy, so they stay. */
static bool discard(const struct hosted *chapter, const char *dir, bool discard_keys)
{
    if (hosted_has(dir, "keys") && !discard_keys) {
        command_error("%s has keys but no database to back up, so nothing was deleted",
                      chapter->name);
        command_remedy("HQ may already have accepted these keys. To finish joining: chapterd "
                       "host add - --name %s < %s/" PENDING_NAME,
                       chapter->name, dir);
        command_remedy("to delete the keys anyway, add --discard-keys");
        return false;
    }
    if (!systemctl("stop", chapter) || !systemctl("disable", chapter) || !delete_tree(dir))
        return false;
    (void)unlink(chapter->receipt);
    (void)rmdir(chapter->backups);
    command_print("%s is no longer hosted here. It had no database to back up. Any earlier "
                  "backups remain in %s.",
                  chapter->name, HOSTED_BACKUPS);
    return command_flush();
}

static bool run(struct removal *removal, bool discard_keys)
{
    const struct hosted *chapter = &removal->chapter;
    const bool resumes = !hosted_has(chapter->dir, ".");
    const char *dir = resumes ? chapter->leaving : chapter->dir;

    (void)snprintf(removal->draft, sizeof removal->draft, "%s/auto-final", chapter->backups);
    (void)snprintf(removal->archive, sizeof removal->archive,
                   HOSTED_BACKUPS "/%s" HOSTED_LEAVING, chapter->name);
    (void)snprintf(removal->backup, sizeof removal->backup, "%s/" BACKUP_NAME,
                   removal->archive);
    if (access(removal->backup, F_OK) == 0) {
        if (resumes)
            return delete_node(removal);
        command_error("%s is left from an earlier removal, so nothing was changed",
                      removal->backup);
        command_remedy("move that file elsewhere, then run the same command again");
        return false;
    }
    if (!hosted_has(dir, "db"))
        return discard(chapter, dir, discard_keys);
    return stop_and_back_up(removal) && delete_node(removal);
}

int command_host_remove(int argc, char **argv)
{
    CLEANUP(file_close) int lock = -1;
    const char *name = NULL;
    bool discard_keys = false;
    const struct command_option options[] = { { "--discard-keys", NULL, &discard_keys } };
    const struct command_line line = { options, 1, &name };
    struct removal removal;
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    if (name == NULL)
        return command_misused(argv[0], "needs a chapter's name");
    command_harden(false);
    if (!hosted_need_root() || !hosted_find(name, &removal.chapter) ||
        !hosted_lock(&removal.chapter, &lock))
        return COMMAND_FAILED;
    return run(&removal, discard_keys) ? COMMAND_OK : COMMAND_FAILED;
}
