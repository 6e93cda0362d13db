/* SPDX-License-Identifier: MPL-2.0 */
/* zmtp_fuzz.c - Deliver any bytes to the control socket's framing, whole and in pieces. */
#include "proto/zmtp.h"
#include "tests/fuzz/fuzz.h"

#include <sys/socket.h>
#include <unistd.h>

/* Return a hash of the messages and of the final status. */
static uint64_t deliver(struct slice bytes, size_t piece)
{
    enum status status = AGAIN;
    struct slice message;
    struct zmtp zmtp;
    uint64_t hash = 0;
    int fds[2];

    ASSERT(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds) == 0);
    zmtp_open(&zmtp, fds[0], true);
    for (size_t at = 0; at < bytes.size && status == AGAIN; at += piece) {
        const size_t size = bytes.size - at < piece ? bytes.size - at : piece;

        ASSERT(write(fds[1], bytes.data + at, size) == (ssize_t)size);
        while ((status = zmtp_peek(&zmtp, &message)) == OK) {
            hash = hash * 31 + message.size + 1;
            for (size_t i = 0; i < message.size; i++)
                hash = hash * 31 + message.data[i];
            zmtp_consume(&zmtp, message);
        }
    }
    zmtp_close(&zmtp);
    close(fds[1]);
    return hash * 31 + status;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    ASSERT(deliver(slice_of(data, size), 4096) == deliver(slice_of(data, size), 7));
    return 0;
}
