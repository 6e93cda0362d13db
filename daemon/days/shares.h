/* SPDX-License-Identifier: MPL-2.0 */
/* shares.h - Store and publish the figures by which chapters are billed for linked members.
 *
 * The shares of one count are one list, which is found by its hash (R23.33).  So two openings
 * of a date cannot mix.  home_notes.c keeps the lists, draft.c and result.c publish
 * them, and collect.c copies them. */
#ifndef CHAPTERD_DAYS_SHARES_H
#define CHAPTERD_DAYS_SHARES_H

#include "proto/members/breakdown.h"

struct node;

/* Get the list, which is empty for a date without shares and valid until the next write.
 * Returns NOT_FOUND if this node lacks it. */
enum status shares_get(struct node *node, const struct shares_id *id,
                       struct slice *out) MUST_CHECK;
enum status shares_keep(struct node *node, struct slice list) MUST_CHECK;
/* Return the number of records that a list takes, and the bytes of their values. */
size_t shares_parts(struct slice list);
size_t shares_parts_size(struct slice list);
/* Add the list, if there is one, to the turn's batch. */
enum status shares_publish(struct node *node, const struct shares_id *id) MUST_CHECK;
/* Keep the list if HQ's feed has all its parts. */
enum status shares_collect(struct node *node, const struct shares_id *id) MUST_CHECK;

#endif
