/* SPDX-License-Identifier: MPL-2.0 */
/* applications.h - Carry the people who join at headquarters (HQ) to their chapters, and the
 * chapters' answers back (PROTOCOL.md, section 29).
 *
 *   HQ        answers.h derives each person's answers and home, and routing.h tells a chapter
 *   chapter   intake.h stores HQ's layer, and endings.h passes over the linked members to erase
 *             them, to derive them again (refresh.h) and to find second rows (matching.h)
 *
 * Each step compares stored records, so all other state is in memory and can be dropped at any
 * time.  node_turn() calls this module, which does nothing until HQ has named a chapter. */
#ifndef CHAPTERD_APPLICATIONS_APPLICATIONS_H
#define CHAPTERD_APPLICATIONS_APPLICATIONS_H

#include "proto/record.h"

struct node;

struct applications {
    bool in_use;
    uint64_t hq_seq; /* HQ's feed when `in_use` and `roster` were read */
    uint64_t roster; /* a hash of the chapters' types and fates, and of this node's limits */
    uint64_t epoch;  /* of this node's feed */
    int64_t at_ms;   /* when unfinished work goes on; 0: there is none */
};

/* At HQ, tell the chapters to ask once a record names one.  Call this before each turn's
 * changes are signed, so that no crash can come between the two. */
enum status applications_announce(struct node *node) MUST_CHECK;
/* At HQ, repair the records that a recovery has just written, before anything uses them. */
void applications_read_back(struct node *node);
void applications_turn(struct node *node);
int64_t applications_next_ms(const struct node *node);
/* Free what was derived from the store, because a turn was dropped or the node closes. */
void applications_forget(struct node *node);

#endif
