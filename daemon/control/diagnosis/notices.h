/* SPDX-License-Identifier: MPL-2.0 */
/* notices.h - for `status`: what waits for the association's people, and is no trouble of the
 * node.  The socket's group may read it, so no person is named. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_NOTICES_H
#define CHAPTERD_CONTROL_DIAGNOSIS_NOTICES_H

#include "proto/mp.h"

struct node;

/* The key "notices" and its list of {remedy, text}. */
enum status notices_write(struct node *node, struct mp_writer *writer) MUST_CHECK;
/* Alarms of moves that left somebody in no chapter or in two; returns how many. */
size_t notices_write_alarms(struct node *node, struct mp_writer *writer);

#endif
