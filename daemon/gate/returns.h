/* SPDX-License-Identifier: MPL-2.0 */
/* returns.h - Keep out people who were erased, transferred or merged into another record.
 *
 * These are the gate's rules "erased stays erased" and "moved stays moved" (gate.h).  The
 * checks leave a refusal in the result, and return another status than OK only if the turn
 * fails. */
#ifndef CHAPTERD_GATE_RETURNS_H
#define CHAPTERD_GATE_RETURNS_H

#include "daemon/gate/adoption.h"
#include "daemon/own/write.h"

/* What is looked up once for a series of changes in one turn.  A zeroed struct is empty. */
struct returns_cache {
    struct adoption adoption;
    bool knows_notes, any_notes;
    bool knows_feed, any_movers, no_erasures;
    uint64_t last_erasure; /* its sequence number; 0: not looked up yet */
};

/* Check the id of a change, whose member is in the scratch area. */
enum status returns_check_id(struct node *node, const struct write_op *op,
                             struct write_result *result) MUST_CHECK;
/* Check the fields of a put, after fields_merge() unless the put is only screened. */
enum status returns_check_person(struct node *node, const struct write_op *op,
                                 struct write_result *result) MUST_CHECK;

#endif
