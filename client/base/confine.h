/* SPDX-License-Identifier: MPL-2.0 */
/* confine.h - Give up access to the file system before serving HTTP requests.
 *
 * `chapterctl web` and `chapterctl metrics --listen` call this once at startup.  It uses the
 * Linux Landlock sandbox, so that a bug in the server cannot expose the daemon's keys or
 * data. */
#ifndef CHAPTERCTL_CONFINE_H
#define CHAPTERCTL_CONFINE_H

#include <stdbool.h>

/* Prevent this thread and the threads that it creates from opening files or inspecting other
 * processes.  Open files stay usable, and sockets can still be created.  Return false and
 * change nothing if the kernel has no Landlock. */
bool confine_files(void);
/* Like confine_files(), but still allow reading the system's libraries and time zone data, and
 * using the directory for temporary files. */
bool confine_to_working_files(void);

#endif
