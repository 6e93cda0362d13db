/* SPDX-License-Identifier: MPL-2.0 */
/* import_page.c - import_page SOCKET FILE OUT [dmy|mdy]: an import as a page in a browser would
 * run it, without a terminal.
 * OUT gets a line for each thing that the page would show. */
#include <stdio.h>
#include <string.h>

#include "client/import/import.h"
#include "client/import/state.h"
#include "client/output/json.h"

static void on_error(void *context, const char *error, const char *remedy)
{
    fprintf(context, "error: %s; try: %s\n", error, remedy);
}

static void on_notices(void *context, struct import *import)
{
    static uint64_t offset;
    struct notice notice;

    while (notices_next(&import->notices, &offset, &notice) == OK)
        fprintf(context, "notice: %s\n", notice.code);
}

static void on_row(void *context, struct import *import, const struct csv_row *row,
                   const struct import_member *member)
{
    const struct slice name = columns_cell(row, import->columns.name);

    fprintf(context, "row: %d %.*s%s\n", (int)import->plan.action, (int)name.size,
            (const char *)name.data, member == NULL ? "" : " (known)");
}

static void on_finished(void *context, struct import *import)
{
    on_notices(context, import);
    fprintf(context, "finished: %d added\n", (int)import->counts.added);
}

int main(int argc, char **argv)
{
    FILE *out = argc < 4 ? NULL : fopen(argv[3], "we");
    const struct listener listener = { .context = out, .error = on_error };
    const struct options options = { .listener = &listener,
                                     .socket_path = argv[1],
                                     .program = "import",
                                     .timeout_seconds = 10 };
    const struct import_settings settings = {
        .path = argv[2],
        .apply = true,
        .dates = argc < 5 ? DATES_UNDECIDED : date_order_of(argv[4]),
        .view = { .context = out,
                  .noticed = on_notices,
                  .planned = on_row,
                  .finished = on_finished },
    };
    struct session *session = NULL;
    struct import_outcome outcome;
    enum exit_code exit_code;

    if (out == NULL || session_open(&options, &session) != OK)
        return EXIT_USAGE;
    exit_code = import_run(session, &settings, &outcome);
    if (outcome.stopped)
        fprintf(out, "question: %s\n", json_text(questions_first(outcome.questions), "code"));
    json_decref(outcome.questions);
    session_close(&session);
    return fclose(out) == 0 ? (int)exit_code : EXIT_FAILED;
}
