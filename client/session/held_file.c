/* SPDX-License-Identifier: MPL-2.0 */
/* held_file.c - Read a held backup from the daemon, piece by piece. */
#include "client/session/held_file.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "client/base/interrupt.h"
#include "client/base/temporary.h"
#include "client/output/json.h"
#include "client/output/report.h"

#define PIECE_SIZE (512 * 1024)
#define ATTEMPTS 3
#define CHECK_SECONDS 600 /* the daemon checks the whole file first */

/* Return the failure of the daemon.  A failure to write ends the copy with *out_error set. */
static enum exit_code copy_pieces(struct session *session, json_t *args, const json_t *file,
                                  int fd, int *out_error)
{
    const uint64_t size = (uint64_t)json_count(file, "bytes");
    json_auto_t *request = json_copy(args);
    struct mp_reader reader;
    struct slice piece;
    enum exit_code code;

    (void)json_object_set(request, "version", json_object_get(file, "version"));
    json_set_count(request, "limit", PIECE_SIZE);
    for (uint64_t offset = 0; offset < size; offset += piece.size) {
        if (interrupted())
            return EXIT_FAILED;
        json_set_count(request, "offset", offset);
        if ((code = session_send(session, "held.read", request)) != EXIT_OK ||
            (code = session_receive_raw(session, &piece)) != EXIT_OK)
            return code;
        mp_reader_init(&reader, mp_map_get(piece, "data"));
        piece = mp_read_bin(&reader, PIECE_SIZE);
        if (piece.size == 0)
            return session_report_malformed(session);
        if (temporary_write(fd, piece.data, piece.size, offset) != OK) {
            *out_error = errno;
            return EXIT_OK;
        }
    }
    if (ftruncate(fd, (off_t)size) != 0) /* an earlier attempt may have written more */
        *out_error = errno;
    return EXIT_OK;
}

enum exit_code held_file_copy(struct session *session, json_t *args, int fd, const char *path,
                              json_t **out_file)
{
    struct options options = *session_options(session);
    enum exit_code code = EXIT_FAILED;

    session_extend_timeout(session, CHECK_SECONDS);
    for (int attempt = 1; attempt <= ATTEMPTS && !interrupted(); attempt++) {
        CLEANUP(session_close) struct session *reading = NULL;
        json_auto_t *file = NULL;
        int error = 0;

        if ((code = session_request(session, "held.get", args, &file)) != EXIT_OK)
            return code;
        options.silent = attempt < ATTEMPTS;
        if (session_open(&options, &reading) != OK)
            return report_temporary(session_options(session), NO_MEMORY);
        code = copy_pieces(reading, args, file, fd, &error);
        if (error != 0) {
            report_error(session_options(session), "run df -h to check for free disk space",
                         "%s cannot be written: %s", path, strerror(error));
            return EXIT_FAILED;
        }
        if (code == EXIT_OK) {
            *out_file = json_incref(file);
            break;
        }
    }
    return code;
}
