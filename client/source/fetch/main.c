/* SPDX-License-Identifier: MPL-2.0 */
/* main.c - Run chapterd-fetch, which copies a source's list as the daemon's user.  See
 * job.h. */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "client/output/json.h"
#include "client/source/fetch/link.h"

#define SETTLE_S 2

static void become_owner(const json_t *request)
{
    const uid_t uid = (uid_t)json_count(request, "uid");
    const struct passwd *user;
    gid_t gid;

    if (geteuid() == uid)
        return;
    user = getpwuid(uid);
    gid = user != NULL ? user->pw_gid : (gid_t)json_count(request, "gid");
    if ((user != NULL ? initgroups(user->pw_name, gid) : setgroups(0, NULL)) != 0 ||
        setgid(gid) != 0 || setuid(uid) != 0)
        job_fail("cannot become the daemon's user: %s", strerror(errno));
}

/* A mount of a single file keeps showing the old file after a rename has replaced it.  Some
 * network file systems never count links, so check for the mount too if the kernel can tell. */
static bool is_replaced(int fd)
{
    struct statx state;

    return statx(fd, "", AT_EMPTY_PATH, STATX_NLINK, &state) == 0 && state.stx_nlink == 0 &&
           ((state.stx_attributes | ~state.stx_attributes_mask) & STATX_ATTR_MOUNT_ROOT) != 0;
}

/* A file that is still being written would look like a list without its last members. */
static void copy_file(struct job *job, const char *path)
{
    const int fd = job_open(path);
    char block[64 * 1024];
    struct stat before;
    struct stat after;
    ssize_t size;

    if (is_replaced(fd))
        job_fail("%s is mounted as a single file, and still shows a list that was replaced or "
                 "deleted. Mount its directory instead",
                 path);
    if (job->check)
        return;
    if (fstat(fd, &before) != 0)
        job_fail("cannot read %s: %s", path, strerror(errno));
    if (before.st_size > (off_t)JOB_SIZE_MAX)
        job_fail_too_large();
    if (time(NULL) <= before.st_mtime + SETTLE_S)
        (void)sleep(SETTLE_S);
    while ((size = read(fd, block, sizeof block)) > 0)
        job_write(block, (size_t)size);
    if (size < 0 || fstat(fd, &after) != 0)
        job_fail("cannot read %s: %s", path, strerror(errno));
    if (after.st_size != before.st_size || after.st_mtime != before.st_mtime ||
        after.st_mtim.tv_nsec != before.st_mtim.tv_nsec)
        job_fail("%s is still being written", path);
    (void)json_object_set_new(job->result, "saved", json_integer(before.st_mtime));
}

int main(void)
{
    json_auto_t *request = isatty(STDIN_FILENO) ? NULL : json_loadf(stdin, 0, NULL);
    const char *location = json_text(request, "location");
    struct job job = { .request = request,
                       .options = json_object_get(request, "options"),
                       .check = json_flag(request, "check"),
                       .result = json_object() };

    if (request == NULL)
        job_fail("this program is only for chapterctl source");
    become_owner(request);
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    /* One limit covers name servers, redirects, slow servers and network file systems. */
    (void)signal(SIGALRM, SIG_DFL);
    (void)alarm((unsigned)json_count(job.options, "timeout_seconds"));
    if (chdir(json_text(request, "directory")) != 0) /* relative settings start there */
        job_fail("cannot enter the node's directory: %s", strerror(errno));
    if (location[0] == '/')
        copy_file(&job, location);
    else
        link_fetch(&job, location);
    _exit(json_dumpfd(job.result, STDOUT_FILENO, 0) != 0);
}
