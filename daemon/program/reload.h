/* SPDX-License-Identifier: MPL-2.0 */
/* reload.h - Load the daemon's settings at startup and reload them on request.
 *
 * `chapterd run` calls this module at startup, on SIGHUP, and when a client asks the daemon to
 * check or reload its configuration. */
#ifndef CHAPTERD_PROGRAM_RELOAD_H
#define CHAPTERD_PROGRAM_RELOAD_H

#include "daemon/program/command.h"
#include "daemon/program/settings.h"

struct settings_source {
    const char *format; /* --log-format, which overrides the file, or NULL */
    char file[COMMAND_PATH_SIZE];
    bool file_given; /* the file was named explicitly, so it must exist */
};

/* Read the settings at startup.  The defaults apply if there is no file.  Errors are logged. */
enum status reload_first(const struct settings_source *source,
                         struct settings *out_settings) MUST_CHECK;
/* Reread the file and apply the changes that need no restart, updating `settings`.  The other
 * changes are logged.  `out_report` may be NULL. */
enum status reload_again(const struct settings_source *source, struct settings *settings,
                         struct settings_report *out_report);
/* Report what a reload would change, without changing anything.  Checks `text`, or the file if
 * `text` is SLICE_NONE. */
enum status reload_look(const struct settings_source *source, const struct settings *settings,
                        struct slice text, struct settings_report *out_report) MUST_CHECK;
void reload_use_log(const struct settings *settings);

#endif
