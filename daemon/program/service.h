/* SPDX-License-Identifier: MPL-2.0 */
/* service.h - the node as the system's service: its user, its directory, its start.
 * With it `chapterd join TOKEN` is all that a fresh machine needs. */
#ifndef CHAPTERD_PROGRAM_SERVICE_H
#define CHAPTERD_PROGRAM_SERVICE_H

#include <stdbool.h>

/* Is the node to be the service?  As root, without --dir, where systemd knows the unit. */
bool service_is_meant(const char *dir_given);
/* Is this root, and DIR the service's?  It is not if the node in it is another user's. */
bool service_owns(const char *dir);
/* This process becomes the service's user for good: a file of root's in DIR would keep the
 * service from starting.  COMMAND_FAILED after a message. */
int service_become(void);
/* Prints the command that starts the daemon of DIR. */
void service_print_start(bool service, const char *dir);
/* Makes DIR for the service's user, and does the work as that user, so that all files in it are
 * that user's.  Returns the work's exit code, or COMMAND_FAILED after a message. */
int service_work(const char *dir, int (*work)(void *context), void *context);
/* Enables and starts it.  COMMAND_OK once the daemon answers, else after a message. */
int service_start(const char *dir);
/* Waits until the node is in step; COMMAND_FAILED after a message. */
int service_catch_up(const char *dir);

#endif
