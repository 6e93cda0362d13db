/* SPDX-License-Identifier: MPL-2.0 */
/* peer.h - Choose the peers that a node connects to.
 *
 * A chapter connects to headquarters (HQ) and to the next chapter, in order of chapter code,
 * that accepts connections. The chapters thus form a ring, which keeps the network connected
 * when HQ is offline. Two more peers are chosen by rendezvous hashing (Thaler and Ravishankar
 * 1998). sync/dial.c calls this pure function, so the same list of chapters always gives the
 * same choice. */
#ifndef CHAPTERD_PEER_H
#define CHAPTERD_PEER_H

#include "chapterd/limits.h"
#include "proto/record.h"

#define PEERS_DIALLED_MAX (2 + DIAL_EXTRA)

/* Store the indices of the chosen roster entries in out_indices and return their number. The
 * roster must be sorted by code. */
size_t peer_choose(const char *self, const struct roster_entry *const *roster, size_t count,
                   size_t out_indices[PEERS_DIALLED_MAX]);

#endif
