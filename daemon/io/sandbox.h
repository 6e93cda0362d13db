/* SPDX-License-Identifier: MPL-2.0 */
/* sandbox.h - Restrict the daemon to the files and system calls that it needs.
 *
 * program/run.c enters the sandbox at startup. Landlock restricts file access and seccomp
 * restricts system calls. Each is used if the kernel supports it, and seccomp also requires a
 * build with libseccomp. */
#ifndef CHAPTERD_SANDBOX_H
#define CHAPTERD_SANDBOX_H

#include <stdbool.h>

struct sandbox_places {
    const char *dir;    /* the data directory, which stays fully writable */
    const char *config; /* the configuration file, for reloading; it need not exist */
    /* The directory in which backups may be written. If it is an empty string, they may be
     * written anywhere except in system directories such as /etc and /usr. */
    const char *backup_dir;
    const char *proxy_credentials; /* a file that stays readable; "" or NULL if none */
};
struct sandbox {
    bool system_calls; /* seccomp is active */
    bool files;        /* Landlock is active */
};

/* Permanently restrict the calling thread and the threads that it creates later. Call this
 * before starting any threads. A restriction that is not supported is skipped. */
void sandbox_enter(const struct sandbox_places *places, struct sandbox *out_sandbox);
/* Describe the sandbox as "seccomp, landlock", "seccomp", "landlock" or "none". */
const char *sandbox_text(const struct sandbox *sandbox);

#endif
