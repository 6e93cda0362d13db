/* SPDX-License-Identifier: MPL-2.0 */
/* questions.h - Send a request with named arguments, and decode the answer.
 *
 * The library's public functions, such as chapterd_status() and chapterd_apply(), are built on
 * these helpers. */
#ifndef CHAPTERD_LIBRARY_QUESTIONS_H
#define CHAPTERD_LIBRARY_QUESTIONS_H

#include "client/library/connection.h"

/* Send command and wait for its answer.  arguments must contain one map. */
enum chapterd_code questions_ask(struct chapterd_client *client, const char *command,
                                 const struct mp_writer *arguments,
                                 const struct chapterd_value **out_answer);

/* Count the pairs in an array of alternating names and values.  A NULL name ends the array.
 * pairs itself may be NULL. */
size_t questions_count_pairs(const char *const *pairs);
/* Write the pairs as a map.  A NULL value becomes nil. */
void questions_write_pairs(struct mp_writer *writer, const char *const *pairs);

#endif
