/* SPDX-License-Identifier: MPL-2.0 */
/* service.h - Set up and start the node as a systemd service.
 *
 * When root runs `chapterd init` or `chapterd join` without --dir, this module creates the
 * directory for the service's user and starts the service.  A new machine therefore needs only
 * that one command.  Every command that writes into DIR uses the module to switch from root to
 * the node's user. */
#ifndef CHAPTERD_PROGRAM_SERVICE_H
#define CHAPTERD_PROGRAM_SERVICE_H

#include <stdbool.h>

/* Return true if the node should run as the service: the caller is root, --dir was not given,
 * and systemd knows the unit. */
bool service_is_meant(const char *dir_given);
/* Return true if the caller is root and `dir` is the service's directory.  Returns false if the
 * node in it belongs to a user other than the service's. */
bool service_owns(const char *dir);
/* Print an error and return true if the caller is root and `dir` is a hosted chapter's
 * directory.  Files that root creates there would keep the chapter from starting. */
bool service_refuses_root(const char *dir);
/* Return the only directory outside `dir` to which the service can write a backup, or NULL if
 * `dir` belongs neither to the service nor to a hosted chapter. */
const char *service_backup_dir(const char *dir);
/* If the caller is root, switch this process permanently to the owner of the node in `dir`, or
 * of `dir` if it has no node.  A file owned by root would prevent that user's next start.
 * Prints an error and returns false on failure. */
bool service_become_owner(const char *dir);
/* Return the systemd unit that runs the node in `dir`, or NULL. */
const char *service_unit_of(const char *dir);
/* Print the command that starts the daemon for `dir`. */
void service_print_start(bool service, const char *dir);
/* Create `dir` for the service's user, and run `work` in a child process as that user, so that
 * the user owns every file.  Returns the exit code of `work`, or COMMAND_FAILED after printing
 * an error. */
int service_work(const char *dir, int (*work)(void *context), void *context);
/* Do the same as another user. */
int service_work_as(const char *user_name, const char *dir, int (*work)(void *context),
                    void *context);
/* Create `dir` for a user.  Prints an error and returns false on failure. */
bool service_make_directory(const char *user_name, const char *dir);
/* Enable and start the service.  Returns COMMAND_OK once the daemon answers.  Otherwise prints
 * an error and returns COMMAND_FAILED. */
int service_start(const char *dir);
/* Wait until the node is in sync.  Prints an error and returns COMMAND_FAILED on a timeout. */
int service_catch_up(const char *dir);

#endif
