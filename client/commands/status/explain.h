/* SPDX-License-Identifier: MPL-2.0 */
/* explain.h - Explain the state of one chapter, for `explain` and `status CHAPTER`. */
#ifndef CHAPTERCTL_EXPLAIN_H
#define CHAPTERCTL_EXPLAIN_H

#include "client/session/session.h"

/* Request the explanation.  The caller owns *out_result. */
enum exit_code explain_request(struct session *session, json_t *args,
                               json_t **out_result) MUST_CHECK;
/* Print the state, its cause and the remedy. */
void explain_print(const json_t *result);

#endif
