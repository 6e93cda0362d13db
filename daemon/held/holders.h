/* SPDX-License-Identifier: MPL-2.0 */
/* holders.h - Agree on which chapters hold HQ's file.
 *
 * After each hello, a chapter tells HQ on which machine it runs and whether it is willing.  HQ
 * chooses, and answers with the list.  A chapter that is not on it lets go of HQ's files. */
#ifndef CHAPTERD_HELD_HOLDERS_H
#define CHAPTERD_HELD_HOLDERS_H

#include "proto/base/mp.h"

struct link;
struct node;

/* At a chapter, have holders_turn() send the standby message at once. */
void holders_announce(struct node *node);
void holders_on_standby(struct node *node, struct link *link, struct slice message);
void holders_on_list(struct node *node, struct link *link, struct slice message);
void holders_turn(struct node *node);

#endif
