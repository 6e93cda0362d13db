/* SPDX-License-Identifier: MPL-2.0 */
/* subprocess.h - Run other programs, such as systemctl and chapterctl.
 *
 * The commands that set up services call this module.  No shell is involved, and the running
 * daemon never starts a program.  Each list of arguments ends with NULL. */
#ifndef CHAPTERD_PROGRAM_SUBPROCESS_H
#define CHAPTERD_PROGRAM_SUBPROCESS_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

#define SUBPROCESS_WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* Wait for the child to end.  Returns its exit code, or -1. */
int subprocess_wait(pid_t child);
/* Run a program.  Returns its exit code, or -1. */
int subprocess_run(const char *const *arguments);
/* Run a program, and return a descriptor from which to read its output, or -1.  The exit code
 * and stderr are discarded. */
int subprocess_capture(const char *const *arguments);
/* Check whether systemd reports this value for a unit's property. */
bool subprocess_unit_is(const char *unit, const char *property, const char *value);
/* Find chapterctl.  Prefers the one next to this program, which has the same version. */
const char *subprocess_find_client(char path[PATH_MAX]);

#endif
