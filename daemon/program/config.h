/* SPDX-License-Identifier: MPL-2.0 */
/* config.h - reads the configuration file. */
#ifndef CHAPTERD_PROGRAM_CONFIG_H
#define CHAPTERD_PROGRAM_CONFIG_H

#include "daemon/program/settings.h"

/* The file's settings over the defaults; INVALID with every wrong line, or a status of reading
 * it. */
enum status config_read(const char *path, struct settings *out_settings,
                        struct settings_wrong *out_wrong) MUST_CHECK;
/* The same of text that is not in a file here. */
enum status config_check(struct slice text, struct settings *out_settings,
                         struct settings_wrong *out_wrong) MUST_CHECK;

#endif
