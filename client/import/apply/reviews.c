/* SPDX-License-Identifier: MPL-2.0 */
/* reviews.c - Send the ambiguous rows of an import in a series of review.add requests. */
#include "client/import/apply/reviews.h"

#include <inttypes.h>

#include "client/base/language.h"
#include "client/import/apply/batch.h"

#define ROWS_MAX 256 /* per request */

static enum exit_code send_all(struct import *import)
{
    CLEANUP(batch_done)
    struct batch batch = {
        .import = import, .command = "review.add", .count_max = ROWS_MAX, .names_file = true
    };
    enum exit_code exit_code = EXIT_OK;
    struct import_request request;
    enum status status = OK;

    while (exit_code == EXIT_OK && (status = requests_next(&import->reviews, &request)) == OK)
        exit_code = batch_add(&batch, request.op);
    if (exit_code != EXIT_OK)
        return exit_code;
    return status == NOT_FOUND ? batch_send(&batch) : state_spool_failed(import, status);
}

enum exit_code reviews_send(struct import *import)
{
    const uint64_t total = requests_total(&import->reviews);
    enum exit_code exit_code;

    if (total == 0)
        return EXIT_OK;
    if ((exit_code = send_all(import)) == EXIT_OK)
        notices_add(&import->notices, 0, NULL, "reviews-wait",
                    ngettext("%" PRIu64 " row may match a current or former member",
                             "%" PRIu64 " rows may match current or former members", total),
                    total);
    return exit_code;
}
