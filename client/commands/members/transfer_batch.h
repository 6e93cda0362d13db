/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_batch.h - Run a command on many transfers, and report those that were skipped.
 *
 * The daemon handles a batch in pages.  `members transfer` and `members transfers` use this
 * module to request all pages and add up the replies. */
#ifndef CHAPTERCTL_TRANSFER_BATCH_H
#define CHAPTERCTL_TRANSFER_BATCH_H

#include "client/session/session.h"

/* Repeat a request until the reply has no cursor, and add each reply to the object `total`.  A
 * long list under "ids" is sent in parts.  After an error, `total` has what was done so far. */
enum exit_code transfer_batch_run(struct session *session, const char *command,
                                  const json_t *args, json_t *total) MUST_CHECK;
/* Say why each member was skipped and what to do.  Returns EXIT_FAILED if there are any. */
enum exit_code transfer_batch_report_skipped(const struct options *options,
                                             const json_t *skipped);

#endif
