/* SPDX-License-Identifier: MPL-2.0 */
/* held.h - Keep an encrypted backup of this node at other nodes, and keep theirs.
 *
 * HQ holds each chapter's file, and up to three chapters hold HQ's.  Only the owner's paper key
 * opens a file.  This header has what the event loop calls.  The work is divided like this:
 *
 *   holders.h  who holds HQ's file       sending.h  offers and pieces
 *   making.h   when to make a file       holding.h  fetching and keeping files
 *   job.h      the thread that makes it  shelf.h    the files on disk
 *   file.h     the format                limit.h    erasures */
#ifndef CHAPTERD_HELD_HELD_H
#define CHAPTERD_HELD_HELD_H

#include "proto/base/mp.h"

struct link;
struct node;

enum status held_open(struct node *node) MUST_CHECK;
/* Call this before the store is closed. */
void held_close(struct node *node);
/* Call this after a link's first hello. */
void held_greet(struct node *node, const struct link *link);
void held_on_receipt(struct node *node, struct link *link, struct slice message);
/* Report a change to the store that no feed and no history may show. */
void held_note_write(struct node *node);
void held_turn(struct node *node);
int64_t held_next_ms(const struct node *node);

#endif
