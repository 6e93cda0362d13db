/* SPDX-License-Identifier: MPL-2.0 */
/* control.h - Open and close the Unix socket to which chapterctl and other local programs
 * connect.
 *
 * open.c calls these functions when the transport is opened and closed. */
#ifndef CHAPTERD_TRANSPORT_CONTROL_H
#define CHAPTERD_TRANSPORT_CONTROL_H

#include "daemon/io/transport.h"

enum status control_open(struct transport *transport, const char *path) MUST_CHECK;
void control_close(struct transport *transport);

#endif
