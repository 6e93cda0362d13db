/* SPDX-License-Identifier: MPL-2.0 */
/* download.c - Start chapterd-fetch, and wait for its result. */
#include "client/source/download.h"

#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/base/install_paths.h"
#include "client/base/temporary.h"
#include "client/output/json.h"
#include "client/source/fetch/job.h"

#define PROGRAM "../libexec/chapterd/chapterd-fetch"

static void close_file(const int *fd)
{
    if (*fd >= 0)
        (void)close(*fd);
}

static const char *run_job(struct download *download, const struct session *session,
                           const struct place *place, const json_t *source, json_t *version,
                           bool check)
{
    json_auto_t *config = session_look_up(session, "config", NULL, NULL);
    json_auto_t *request =
        json_pack("{s:s, s:s, s:I, s:I, s:b, s:O, s:O, s:O*}", "location",
                  json_text(source, "location"), "directory", place->path, "uid",
                  (json_int_t)place->state.st_uid, "gid", (json_int_t)place->state.st_gid,
                  "check", check, "options", json_object_get(source, "options"), "settings",
                  json_object_get(config, "settings"), "version", version);
    CLEANUP(close_file) const int input = memfd_create("request", MFD_CLOEXEC);
    CLEANUP(close_file) const int output = memfd_create("result", MFD_CLOEXEC);
    int status = 0;

    if (request == NULL)
        return "cannot get the daemon's settings";
    if (input < 0 || output < 0 || temporary_open(&download->fd) != OK ||
        json_dumpfd(request, input, 0) != 0 || lseek(input, 0, SEEK_SET) != 0)
        return "cannot create a temporary file";
    if (!install_paths_run((const char *[]){ PROGRAM, NULL },
                           (int[]){ input, output, -1, [JOB_LIST_FD] = download->fd }, &status))
        return "cannot start chapterd-fetch, which is installed together with chapterctl";
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM)
        return "the list did not arrive within the time limit";
    if (lseek(output, 0, SEEK_SET) != 0 ||
        (download->result = json_loadfd(output, 0, NULL)) == NULL)
        return "chapterd-fetch ended without a result";
    return json_string_value(json_object_get(download->result, "error"));
}

const char *download_list(struct download *download, const struct session *session,
                          const struct place *place, const json_t *source, json_t *version)
{
    const char *error = run_job(download, session, place, source, version, false);
    const struct timespec saved = { .tv_sec = (time_t)json_count(download->result, "saved") };

    /* The importer compares the list's time with the times of renewals and removals. */
    if (saved.tv_sec > 0)
        (void)futimens(download->fd, (struct timespec[]){ saved, saved });
    return error;
}

const char *download_check(struct download *download, const struct session *session,
                           const struct place *place, const json_t *source)
{
    return run_job(download, session, place, source, NULL, true);
}

void download_done(struct download *download)
{
    close_file(&download->fd);
    json_decref(download->result);
}
