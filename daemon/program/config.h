/* SPDX-License-Identifier: MPL-2.0 */
/* config.h - Parse the configuration file into settings, and change settings in it.
 *
 * run.c calls this module when the daemon starts and whenever it rereads or checks its
 * settings.  `chapterd check-config` uses it too. */
#ifndef CHAPTERD_PROGRAM_CONFIG_H
#define CHAPTERD_PROGRAM_CONFIG_H

#include "daemon/program/settings.h"

#define CONFIG_READ_REMEDY "check that the file exists and that the daemon's user can read it"

/* A configuration file, and the result of reading it. */
struct config_file {
    const char *path;
    enum status status;
    struct settings settings;
    struct settings_wrong wrong;
};

/* Read the file and apply its settings on top of the defaults.  Returns INVALID and lists the
 * bad lines in `out_wrong`, or returns the status of a failed read. */
enum status config_read(const char *path, struct settings *out_settings,
                        struct settings_wrong *out_wrong) MUST_CHECK;
/* Do the same as config_read() for configuration text in memory. */
enum status config_check(struct slice text, struct settings *out_settings,
                         struct settings_wrong *out_wrong) MUST_CHECK;

struct config_change {
    const char *name;
    const char *value; /* "" removes the setting; it contains no double quote */
};
/* Change settings in the file, which need not exist, and keep its other lines.  If `fd` is not
 * -1, write through that descriptor, which a user with more rights has opened. */
enum status config_change(const char *path, int fd, const struct config_change *changes,
                          size_t count) MUST_CHECK;

#endif
