/* SPDX-License-Identifier: MPL-2.0 */
/* address.h - Choose the address at which other nodes connect to this one, and announce it.
 *
 * node.c calls this module at startup to choose the address.  If headquarters' list of chapters
 * (the roster) shows a different one, node_turn() then calls the module to have the list
 * updated. */
#ifndef CHAPTERD_OWN_ADDRESS_H
#define CHAPTERD_OWN_ADDRESS_H

#include "chapterd/status.h"

#include <stdint.h>

struct node;

struct announcement {
    int64_t due_ms; /* earliest next attempt to correct the roster */
};

#define ADDRESS_ANY_ERROR "names no machine, so other nodes could not connect to it"
#define ADDRESS_ANY_REMEDY                                                                     \
    "advertise this machine's public host name or IP address. 0.0.0.0 and :: are only for "    \
    "listen"

/* Check whether HOST or HOST:PORT stands for all of a machine's addresses, like *, 0.0.0.0 and
 * :: in any spelling. */
bool address_is_any(const char *text);
/* Choose the addresses to listen on and to announce.  The configuration overrides the values
 * that `init` or `join` stored.  Returns TOO_LARGE or INVALID for a bad address. */
enum status address_choose(struct node *node) MUST_CHECK;
/* Update the roster.  HQ writes its own entry, and a chapter keeps asking HQ until it is
 * done. */
void address_turn(struct node *node);
int64_t address_next_ms(const struct node *node);

#endif
