/* SPDX-License-Identifier: MPL-2.0 */
/* clock.c - Implement `clock confirm`, which tells the daemon that its clock is right. */
#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/session/session.h"

#include <stdio.h>

enum exit_code command_clock_confirm(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *result = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 1, 1, &arguments) ||
        !arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    code = session_request(session, "clock.confirm", arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("confirmed that today is %s", json_text(result, "date"));
    json_decref(result);
    return EXIT_OK;
}
