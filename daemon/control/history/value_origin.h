/* SPDX-License-Identifier: MPL-2.0 */
/* value_origin.h - Find the change in the history that gave a member's field its value.
 *
 * "review.list" shows it beside each waiting cell.  Call server_await_writes() first. */
#ifndef CHAPTERD_CONTROL_HISTORY_VALUE_ORIGIN_H
#define CHAPTERD_CONTROL_HISTORY_VALUE_ORIGIN_H

#include "proto/record.h"

struct node;

/* Write {file, import, time, who}, or nil if the history does not tell.  `value` is from
 * base_notes_value(). */
enum status value_origin_write(struct node *node, const uint8_t member[ID_SIZE],
                               struct slice field, struct slice value,
                               struct mp_writer *writer) MUST_CHECK;

#endif
