/* SPDX-License-Identifier: MPL-2.0 */
/* start_check.h - Find out whether a daemon would start with what is on the disk.
 *
 * The running daemon does this for "doctor" and "status".  If none answers, chapterctl runs
 * `chapterd check-config --json`, which changes no data and does not disturb a start. */
#ifndef CHAPTERD_PROGRAM_START_CHECK_H
#define CHAPTERD_PROGRAM_START_CHECK_H

#include "daemon/program/config.h"
#include "daemon/program/explain.h"

struct node;

/* Return false and explain why, if a start would fail.  `node` is the running node or NULL.
 * Unless the check is thorough, it leaves out the pages of the database and the ports. */
bool start_check(const char *dir, const struct config_file *config, const struct node *node,
                 bool thorough, struct explanation *out);
/* Print the errors in the settings and the result of the checks as JSON. */
bool start_check_print(const char *dir, const struct config_file *config);

#endif
