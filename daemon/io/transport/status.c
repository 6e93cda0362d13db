/* SPDX-License-Identifier: MPL-2.0 */
/* status.c - Convert libzmq's errno values to enum status. */
#include "daemon/io/transport/status.h"

#include <errno.h>

enum status status_of_zmq(int error)
{
    switch (error) {
    case EADDRINUSE:
        return ADDRESS_IN_USE;
    case EACCES:
    case EPERM:
        return DENIED;
    case EINVAL:
        return INVALID;
    case ENAMETOOLONG:
        return TOO_LARGE;
    case ENOENT:
    case ENOTDIR:
        return NOT_FOUND;
    case EADDRNOTAVAIL: /* not an address of this machine */
    case ENODEV:
    case ENETDOWN:
        return UNREACHABLE;
    case ENOMEM:
    case EMFILE:
    case ENFILE:
        return NO_MEMORY;
    case ENOSPC:
        return NO_SPACE;
    case EAFNOSUPPORT:
    case EPROTONOSUPPORT:
        return UNSUPPORTED;
    default:
        return IO;
    }
}
