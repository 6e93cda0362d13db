/* SPDX-License-Identifier: MPL-2.0 */
/* status.h - Convert libzmq's errno values to enum status.
 *
 * The files in io/transport/ call this when opening, binding or using a socket fails. */
#ifndef CHAPTERD_TRANSPORT_STATUS_H
#define CHAPTERD_TRANSPORT_STATUS_H

#include "chapterd/status.h"

enum status status_of_zmq(int error);

#endif
