/* SPDX-License-Identifier: MPL-2.0 */
/* link.h - Encode and decode the handles that identify connections (transport_link).
 *
 * A handle combines a unique serial number, a table slot and the kind of connection. dialled.c,
 * peers.c and control.c create handles, and send.c decodes them to find the socket. */
#ifndef CHAPTERD_TRANSPORT_LINK_H
#define CHAPTERD_TRANSPORT_LINK_H

#include "daemon/io/transport.h"

enum link_kind { LINK_DIALLED, LINK_PEER, LINK_CLIENT };
/* Create a handle. `slot` is the table index of a peer or client. It is 0 for a dialled
 * link. */
transport_link link_new(uint64_t *serial, size_t slot, enum link_kind kind);
enum link_kind link_kind_of(transport_link link);
size_t link_slot_of(transport_link link);

#endif
