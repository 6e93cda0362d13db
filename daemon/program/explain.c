/* SPDX-License-Identifier: MPL-2.0 */
/* explain.c - Explain why a node's directory could not be opened, and what to do about it.
 *
 * The status says only what kind of failure occurred, so this file inspects the directory to
 * find the cause. */
#include "daemon/program/explain.h"

#include "chapterd/version.h"
#include "daemon/io/directory.h"
#include "daemon/io/full.h"
#include "daemon/io/identity.h"
#include "daemon/io/place.h"
#include "daemon/io/store.h"
#include "daemon/program/live_copy.h"
#include "daemon/turn/config.h"
#include "proto/base/words.h"
#include "proto/token.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define QUOTED_SIZE 1024

void explain_say(struct explanation *explanation, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(explanation->what, sizeof explanation->what, format, arguments);
    va_end(arguments);
}

void explain_advise(struct explanation *explanation, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(explanation->remedy, sizeof explanation->remedy, format, arguments);
    va_end(arguments);
}

static bool exists(const char *dir, const char *name)
{
    char path[COMMAND_PATH_SIZE];
    const int length = snprintf(path, sizeof path, "%s/%s", dir, name);
    struct stat found;

    return length > 0 && (size_t)length < sizeof path && lstat(path, &found) == 0;
}

static void explain_locked(const char *dir, struct explanation *explanation)
{
    long pid = 0;
    int fd = -1;

    if (directory_lock(dir, &fd, &pid) == LOCKED && pid != 0) {
        explain_say(explanation, "another chapterd (process %ld) is using %s", pid, dir);
        explain_advise(explanation,
                       "talk to that daemon with chapterctl status, or stop it: kill %ld", pid);
        return;
    }
    directory_unlock(&fd);
    explain_say(explanation, "another chapterd was using %s a moment ago", dir);
    explain_advise(explanation, "try again");
}

static void explain_absent(const char *dir, const char *quoted, struct explanation *explanation)
{
    if (exists(dir, "keys/token")) {
        explain_say(explanation, "%s holds an unfinished join", dir);
        explain_advise(explanation, "finish the join: chapterd join --dir %s", quoted);
    } else if (exists(dir, "db") && (!exists(dir, "keys/sign") || !exists(dir, "keys/curve"))) {
        explain_say(explanation, "%s has a database but no keys", dir);
        explain_advise(
            explanation,
            "restore %s/keys from a backup. If you have no backup and this node is a "
            "chapter, ask HQ to run chapterctl chapters rekey. If this node is HQ, run this "
            "with the recovery key: chapterd recover --dir %s",
            quoted, quoted);
    } else {
        explain_say(explanation, "%s %s", dir,
                    exists(dir, ".") ? "does not belong to a federation yet"
                                     : "does not exist");
        explain_advise(explanation,
                       "check the path, and that its disk is mounted. To join a federation, "
                       "run chapterd join TOKEN --dir %s with the token from HQ. "
                       "To create one, run chapterd init --hq --dir %s",
                       quoted, quoted);
    }
}

/* Find a key file that other users can access.  Returns false if there is none. */
static bool open_key(const char *dir, char out_name[QUOTED_SIZE])
{
    char path[COMMAND_PATH_SIZE];
    bool found = false;
    const struct dirent *entry;
    struct stat stat;
    DIR *keys;

    if (snprintf(path, sizeof path, "%s/keys", dir) >= (int)sizeof path ||
        (keys = opendir(path)) == NULL)
        return false;
    while (!found && (entry = readdir(keys)) != NULL) {
        found = fstatat(dirfd(keys), entry->d_name, &stat, AT_SYMLINK_NOFOLLOW) == 0 &&
                S_ISREG(stat.st_mode) && (stat.st_mode & (S_IRWXG | S_IRWXO)) != 0;
        if (found)
            (void)snprintf(out_name, QUOTED_SIZE, "%s", entry->d_name);
    }
    closedir(keys);
    return found;
}

static bool privileged(const char *listen)
{
    char host[ADDRESS_SIZE];
    uint16_t port;

    return listen[0] != '\0' && address_parse(listen, host, sizeof host, &port) == OK &&
           port < 1024 && geteuid() != 0;
}

static void explain_denied(const char *dir, const char *quoted, const char *listen,
                           struct explanation *explanation)
{
    char name[QUOTED_SIZE];
    struct stat found;

    if (stat(dir, &found) != 0 && errno == ENOENT) {
        explain_say(explanation, "user %u does not have permission to create the directory %s",
                    (unsigned)geteuid(), dir);
        explain_advise(explanation, "create it as root: install -d -m 700 -o %u %s",
                       (unsigned)geteuid(), quoted);
    } else if (stat(dir, &found) == 0 && found.st_uid != geteuid()) {
        explain_say(explanation, "%s belongs to user %u, but chapterd is running as user %u",
                    dir, (unsigned)found.st_uid, (unsigned)geteuid());
        explain_advise(
            explanation,
            "run chapterd as the directory's owner, or change the owner: chown -R %u %s",
            (unsigned)geteuid(), quoted);
    } else if (open_key(dir, name)) {
        explain_say(explanation, "other users have access to the key file %s/keys/%s", dir,
                    name);
        explain_advise(
            explanation,
            "run chmod 600 %s/keys/* to protect the keys. If someone may have read them, "
            "ask HQ for new keys.",
            quoted);
    } else if (privileged(listen)) {
        explain_say(explanation, "only root and the system service can listen on %s", listen);
        explain_advise(
            explanation,
            "choose a port above 1023 in chapterd.conf, for example listen = *:7440");
    } else {
        explain_say(explanation, "this user does not have permission to use %s", dir);
        explain_advise(
            explanation,
            "list the files of other users with find %s ! -user %u, then change their "
            "owner: chown -R %u %s",
            quoted, (unsigned)geteuid(), (unsigned)geteuid(), quoted);
    }
}

static void explain_link(const char *dir, const char *link, struct explanation *explanation)
{
    char target[PATH_MAX];
    char from[QUOTED_SIZE];
    char to[QUOTED_SIZE];

    explain_say(
        explanation,
        "%s is a symbolic link, so an erasure could leave the person in the file that it "
        "leads to. No data was changed.",
        link);
    (void)words_quote(to, sizeof to, link);
    if (realpath(link, target) == NULL || !exists(dir, "db/data.mdb")) {
        explain_advise(explanation,
                       "if the link leads to this node's data, mount that disk and try again. "
                       "Otherwise delete the link: rm %s",
                       to);
        return;
    }
    explain_advise(
        explanation,
        "while the daemon is stopped, run: rm %s && mv %s %s   (To use another disk, "
        "move the whole directory there, and link or mount it as %s. After a move "
        "between disks, HQ needs chapterd recover and its recovery key.)",
        to, words_quote(from, sizeof from, target), to, dir);
}

static void explain_port(const char *listen, struct explanation *explanation)
{
    char host[ADDRESS_SIZE];
    uint16_t port = 0;

    if (address_parse(listen, host, sizeof host, &port) != OK) {
        explain_say(explanation, "an address that chapterd needs is already in use");
        explain_advise(explanation, "find the program that uses it: ss -ltnp");
        return;
    }
    explain_say(explanation, "port %u or %u on %s is already in use", (unsigned)port, port + 1u,
                host);
    explain_advise(
        explanation,
        "find the program that uses it with ss -ltnp 'sport >= :%u and sport <= :%u' and "
        "stop it, or choose another port with listen = HOST:PORT in chapterd.conf",
        (unsigned)port, port + 1u);
}

static void explain_too_long(const char *dir, struct explanation *explanation)
{
    explain_say(explanation,
                "the path of the control socket, %s%s, is longer than the %zu bytes that"
                " this system allows",
                dir, CONTROL_PATH_SUFFIX, sizeof(((struct sockaddr_un *)NULL)->sun_path) - 1);
    explain_advise(explanation, "move the directory to a shorter path");
}

static void explain_invalid(const char *dir, const char *listen,
                            struct explanation *explanation)
{
    struct identity identity;

    if (identity_load(dir, &identity) == INVALID) {
        explain_say(explanation, "a key file in %s/keys is damaged", dir);
        explain_advise(explanation, "restore %s/keys from a backup", dir);
        return;
    }
    identity_wipe(&identity);
    explain_say(explanation, "this machine cannot listen on %s",
                listen[0] != '\0' ? listen : "(nothing)");
    explain_advise(explanation,
                   "in chapterd.conf, set listen to one of this machine's addresses (see "
                   "ip addr), or to all of them: listen = *:7440");
}

/* IO also stands for any unexpected error, so check whether the database is the cause. */
static bool database_fails(const char *dir)
{
    struct store *store = NULL;
    const enum status status = store_open(dir, STORE_SIZE_DEFAULT, &store);

    store_close(&store);
    return status == IO;
}

static void explain_broken(const char *dir, const char *quoted, enum status status,
                           struct explanation *explanation)
{
    if (!exists(dir, "db/data.mdb"))
        explain_say(explanation, "the database in %s is missing", dir);
    else if (status == STORE_DAMAGED)
        explain_say(
            explanation, "the database in %s is damaged%s", dir,
            live_copy_look(dir) == LIVE_COPY_MAYBE
                ? ". If its files were copied while the daemon ran, that is the likely cause."
                : "");
    else
        explain_say(explanation, "the disk that holds %s is failing: %s", dir,
                    status_text(status));
    explain_advise(
        explanation,
        "check the disk (dmesg). Run mv %s %s.before to set the directory aside. If you have a "
        "backup, run chapterd restore FILE --dir %s --identity - to restore it. If you have "
        "none and this "
        "node is a chapter, ask HQ to run chapterctl chapters rekey, and join again with the "
        "new token. The recovery guide is /usr/share/doc/chapterd/daemon/doc/recovery.md",
        quoted, quoted, quoted);
}

static void explain_live_copy(const char *dir, const char *quoted,
                              struct explanation *explanation)
{
    explain_say(
        explanation,
        "the database in %s is damaged because it is a file copy of a running node. Such a "
        "copy (cp, rsync, tar) mixes data from different moments.",
        dir);
    explain_advise(
        explanation,
        "Use the original directory if it still exists. Otherwise run mv %s %s.before, then "
        "chapterd restore FILE --dir %s --identity - with a file from \"chapterctl backup\". "
        "If you have "
        "none, try a copy from another day. A chapter can also ask HQ to run chapterctl "
        "chapters rekey, and join again. The recovery guide is "
        "/usr/share/doc/chapterd/daemon/doc/recovery.md",
        quoted, quoted, quoted);
}

static void explain_foreign(const char *dir, const char *quoted,
                            struct explanation *explanation)
{
    const int bits = (int)sizeof(void *) * 8;

    explain_say(
        explanation,
        "the database in %s was written by a %d-bit chapterd, but this chapterd is %d-bit", dir,
        bits == 64 ? 32 : 64, bits);
    explain_advise(
        explanation,
        "use the original chapterd to run chapterctl backup FILE. Then run mv %s %s.before "
        "here, followed by chapterd restore FILE --dir %s --identity -",
        quoted, quoted, quoted);
}

static void explain_full(const char *dir, enum full_cause cause,
                         struct explanation *explanation)
{
    explain_say(explanation, "%s: %s", dir, full_text(cause));
    explain_advise(explanation, "%s", full_remedy(cause));
}

void explain_open(const char *dir, const char *listen, enum status status,
                  struct explanation *out_explanation)
{
    char quoted[QUOTED_SIZE];
    char link[PATH_MAX];

    (void)words_quote(quoted, sizeof quoted, dir);
    explain_say(out_explanation, "%s: %s", dir, status_text(status));
    explain_advise(out_explanation, "check the disk and the directory: df -h %s; ls -la %s",
                   quoted, quoted);
    if (status == NOT_FOUND && exists(dir, STORE_MARKER_NAME) && !exists(dir, "db"))
        status = STORE_DAMAGED;
    if (status == LOCKED) {
        explain_locked(dir, out_explanation);
    } else if (status == NOT_FOUND) {
        explain_absent(dir, quoted, out_explanation);
    } else if (status == DENIED && place_find_link(dir, link)) {
        explain_link(dir, link, out_explanation);
    } else if (status == DENIED && full_look(dir) == FULL_READ_ONLY) {
        explain_full(dir, FULL_READ_ONLY, out_explanation);
    } else if (status == DENIED) {
        explain_denied(dir, quoted, listen, out_explanation);
    } else if (status == ADDRESS_IN_USE) {
        explain_port(listen, out_explanation);
    } else if (status == TOO_LARGE) {
        explain_too_long(dir, out_explanation);
    } else if (status == INVALID || status == UNREACHABLE) {
        explain_invalid(dir, listen, out_explanation);
    } else if (status == STORE_NEWER) {
        explain_say(out_explanation,
                    "the database in %s was written by a newer version of chapterd", dir);
        explain_advise(out_explanation,
                       "reinstall the newer version; this is version " CHAPTERD_VERSION);
    } else if (status == STORE_DAMAGED && store_is_foreign(dir)) {
        explain_foreign(dir, quoted, out_explanation);
    } else if (status == STORE_DAMAGED && live_copy_look(dir) == LIVE_COPY_YES) {
        explain_live_copy(dir, quoted, out_explanation);
    } else if (status == STORE_DAMAGED || (status == IO && database_fails(dir))) {
        explain_broken(dir, quoted, status, out_explanation);
    } else if (status == NO_SPACE) {
        explain_full(dir, full_look(dir), out_explanation);
    } else if (status == UNSUPPORTED) {
        explain_say(out_explanation,
                    "the installed libzmq is unsafe to use because it does not "
                    "enforce encryption (CURVE) or authentication (ZAP)");
        explain_advise(out_explanation, "install libzmq 4.3.4 or newer, built with libsodium");
    }
}

int explain_failure(const char *dir, enum status status)
{
    struct explanation explanation;

    explain_open(dir, "", status, &explanation);
    command_error("%s", explanation.what);
    command_remedy("%s", explanation.remedy);
    return COMMAND_FAILED;
}
