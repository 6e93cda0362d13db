/* SPDX-License-Identifier: MPL-2.0 */
/* precheck.h - Choose the requests that a dry run asks the daemon to check.
 *
 * Only the daemon knows why it would refuse a row, but most rows cannot be refused at all.
 * import.c calls precheck_ask() before the rows are planned, to fetch the daemon's limits.
 * requests.h then queues only the requests outside those limits, and send.h has them
 * checked. */
#ifndef CHAPTERCTL_PRECHECK_H
#define CHAPTERCTL_PRECHECK_H

#include "client/import/state.h"

/* Note the size of an existing member, which is a map from members.list. */
void precheck_note_member(struct precheck *precheck, struct slice member);
/* In a dry run, fill in import->requests.precheck.  Call this after the members are loaded. */
enum exit_code precheck_ask(struct import *import) MUST_CHECK;
/* Add a notice if the planned changes cannot be checked. */
void precheck_note_unchecked(struct import *import);

#endif
