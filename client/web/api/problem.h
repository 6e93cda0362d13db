/* SPDX-License-Identifier: MPL-2.0 */
/* problem.h - Answer an API request with an error in the format of RFC 9457. */
#ifndef CHAPTERCTL_API_PROBLEM_H
#define CHAPTERCTL_API_PROBLEM_H

#include "client/web/reply.h"

/* Answer with the keys of `details`, release it, and return false. */
bool problem_answer(struct http_answer *out, unsigned code, json_t *details);
/* Answer with an error, and return false.  cause is a stable word for programs, or NULL. */
bool problem_say(struct http_answer *out, unsigned code, const char *cause, const char *format,
                 ...) __attribute__((format(printf, 4, 5)));
/* Answer with the error that the reply has captured, and return false.  `extra` has further
 * keys for the answer, or is NULL.  It is released. */
bool problem_from_reply(struct http_answer *out, const struct reply *reply,
                        enum exit_code exit_code, json_t *extra);

#endif
