/* SPDX-License-Identifier: MPL-2.0 */
/* report.h - Print errors, warnings and notices on standard error.
 *
 * Every command reports problems through this module.  An error says what happened and suggests
 * a remedy.  Under --json, errors and warnings are JSON objects.  If struct options has a
 * listener, the messages go to the listener instead. */
#ifndef CHAPTERCTL_REPORT_H
#define CHAPTERCTL_REPORT_H

#include "chapterd/status.h"
#include "client/base/options.h"

/* Return a copy of a remedy that the user can run as it is (see advice.h).  The dots in
 * "sudo chapterctl -s SOCKET ..." become the command that the user typed.  The caller frees the
 * result.  Return NULL if out of memory. */
char *report_remedy_here(const struct options *options, const char *remedy);
/* Print "chapterctl: what happened" and "try: remedy", or {"error","remedy"} under --json. */
void report_error(const struct options *options, const char *remedy, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Print "chapterctl: warning: ...", or {"warning"} under --json.  Print nothing with -q. */
void report_warning(const struct options *options, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Print an informational message, unless -q or --json was given. */
void report_notice(const struct options *options, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Report the failure of a spool or sorter, using errno.  Return EXIT_OK if status is OK. */
enum exit_code report_temporary(const struct options *options, enum status status);

#endif
