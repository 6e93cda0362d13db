/* SPDX-License-Identifier: MPL-2.0 */
/* reviews.c - Send the ambiguous rows of an import in a series of review.add requests. */
#include "client/import/apply/reviews.h"

#include <inttypes.h>

#include "client/base/language.h"

#define ROWS_MAX 256 /* per request */
#define SIZE_MAX_OF_ROWS ((size_t)512 * 1024)

static enum exit_code send_rows(struct import *import, const struct mp_writer *rows,
                                size_t count)
{
    CLEANUP(mp_writer_done) struct mp_writer args = { 0 };
    struct slice result = SLICE_NONE;
    enum exit_code exit_code;

    mp_writer_init_heap(&args, CONTROL_SIZE_MAX);
    mp_write_map(&args, import->number == 0 ? 2 : 3);
    mp_write_text(&args, "file");
    mp_write_str(&args, import->cells.row.file);
    if (import->number != 0)
        mp_write_key_uint(&args, "import", import->number);
    mp_write_text(&args, "ops");
    mp_write_array(&args, count);
    mp_write_raw(&args, mp_writer_bytes(rows));
    if (rows->status != OK || args.status != OK)
        return state_no_memory(import);
    exit_code = session_send_raw(import->session, "review.add", mp_writer_bytes(&args));
    return exit_code == EXIT_OK ? session_receive_raw(import->session, &result) : exit_code;
}

static enum exit_code send_all(struct import *import, struct mp_writer *rows)
{
    enum exit_code exit_code = EXIT_OK;
    struct import_request request;
    enum status status = OK;
    size_t count = 0;

    while (exit_code == EXIT_OK && (status = requests_next(&import->reviews, &request)) == OK) {
        mp_write_raw(rows, request.op);
        if (++count < ROWS_MAX && rows->size < SIZE_MAX_OF_ROWS)
            continue;
        exit_code = send_rows(import, rows, count);
        mp_writer_reset(rows);
        count = 0;
    }
    if (exit_code != EXIT_OK)
        return exit_code;
    if (status != NOT_FOUND)
        return state_spool_failed(import, status);
    return count == 0 ? EXIT_OK : send_rows(import, rows, count);
}

enum exit_code reviews_send(struct import *import)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    const uint64_t total = requests_total(&import->reviews);
    enum exit_code exit_code;

    if (total == 0)
        return EXIT_OK;
    mp_writer_init_heap(&rows, CONTROL_SIZE_MAX);
    if ((exit_code = send_all(import, &rows)) == EXIT_OK)
        notices_add(&import->notices, 0, NULL, "reviews-wait",
                    ngettext("%" PRIu64 " row may match an existing member",
                             "%" PRIu64 " rows may match existing members", total),
                    total);
    return exit_code;
}
