/* SPDX-License-Identifier: MPL-2.0 */
/* remains.h - List what an erasure has left of a person, and what to do about each item.
 *
 * The command `members.erase` calls this module for every report.  The list is computed from
 * hashes and from the feeds, so it stores nothing about the person. */
#ifndef CHAPTERD_ERASURE_REMAINS_H
#define CHAPTERD_ERASURE_REMAINS_H

#include "daemon/erasure/remains_search.h"

/* Visit everything that remains of an erased member, given the report of their erasure. */
enum status remains_each(struct node *node, const uint8_t id[ID_SIZE],
                         const struct erase_report *report, remains_visit *visit,
                         void *context) MUST_CHECK;
/* Update `office`, `nameless` and `earlier`, which the chapter that received the member cannot
 * see itself. */
enum status remains_for_later_chapter(struct node *node, const uint8_t record[ID_SIZE],
                                      struct erasure_state *state) MUST_CHECK;

#endif
