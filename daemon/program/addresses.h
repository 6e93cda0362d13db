/* SPDX-License-Identifier: MPL-2.0 */
/* addresses.h - Choose the address that a new node listens on and the one it gives to its
 * peers.
 *
 * `chapterd init` and `chapterd join` call this module to check --listen and --advertise before
 * they store anything. */
#ifndef CHAPTERD_ADDRESSES_H
#define CHAPTERD_ADDRESSES_H

#include <stdbool.h>

struct membership;

/* Check the values of --listen and --advertise, and copy the resulting addresses into
 * `membership`.  If `listen` is NULL, the node only makes outgoing connections.  If the
 * advertised host had to be guessed, a note on stderr says so.  Prints an error and returns
 * false if a value is invalid. */
bool addresses_choose(const char *listen, const char *advertise, struct membership *membership);

/* Test whether this machine can listen on the chosen address, as `chapterd run` will have to.
 * Prints an error and returns false if it cannot. */
bool addresses_can_listen(const struct membership *membership);

#endif
