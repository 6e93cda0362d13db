/* SPDX-License-Identifier: MPL-2.0 */
/* exchange.h - Tell the web UI why a run has stopped, and read the secretary's reply.
 *
 * The web server cannot fetch a list.  Each run therefore leaves a report with the daemon, and
 * the next run finds the reply there.  run.c calls this module, and web/page/source.js is the
 * other side.
 *
 *   report  {cause, accept?: {CAUSE: token}, columns, added, changed, absent,
 *            removed, missing: [id], rejected, questions?: {LANGUAGE: [question]},
 *            rejects?: {LANGUAGE: [{row, reason}]}}
 *   reply   {accept: {CAUSE: token}, answers: [line]}
 *
 * A token identifies the list that the secretary saw.  An acceptance holds for no other. */
#ifndef CHAPTERCTL_SOURCE_EXCHANGE_H
#define CHAPTERCTL_SOURCE_EXCHANGE_H

#include "client/source/pass.h"
#include "proto/source_stop.h"

/* Return the cause that the reply accepts after this pass, or STOP_NONE. */
enum source_stop exchange_accepted(const json_t *reply, const struct pass *pass,
                                   enum source_stop stop);
/* Build the report.  Its texts need another pass with the same settings for each language. */
json_t *exchange_report(const struct pass *pass, enum source_stop stop, const char *location,
                        struct session *session, struct import_settings settings);

#endif
