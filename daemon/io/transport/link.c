/* SPDX-License-Identifier: MPL-2.0 */
/* link.c - Pack a serial number, a slot and a kind into a link handle. */
#include "daemon/io/transport/link.h"

#define KIND_BITS 2
#define SLOT_BITS 16
_Static_assert(LINKS_MAX <= 1u << SLOT_BITS && DESCRIPTORS_MAX <= 1u << SLOT_BITS,
               "a slot is part of its handle");

transport_link link_new(uint64_t *serial, size_t slot, enum link_kind kind)
{
    return ++*serial << (KIND_BITS + SLOT_BITS) | (transport_link)slot << KIND_BITS |
           (transport_link)kind;
}

enum link_kind link_kind_of(transport_link link)
{
    return (enum link_kind)(link & ((1u << KIND_BITS) - 1));
}

size_t link_slot_of(transport_link link)
{
    return (link >> KIND_BITS) & ((1u << SLOT_BITS) - 1);
}
