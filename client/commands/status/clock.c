/* SPDX-License-Identifier: MPL-2.0 */
/* clock.c - Implement `clock confirm`, which tells the daemon that its clock is right. */
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/session/session.h"

#include <stdio.h>

COMMAND(clock_confirm, "clock", "confirm", "DATE",
        "confirm that this computer's clock is right", WORDS(1, 1),
        "Use this when chapterctl status doubts the clock and no other node can confirm\n"
        "it. DATE is today's date in UTC, and must match the clock. Take it from a\n"
        "calendar. A wrong date can start a count, and that is not undone.\n"
        "\n"
        "Example:\n"
        "  chapterctl clock confirm 2027-03-10\n");

static enum exit_code run_clock_confirm(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    if (!arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    code = session_request(session, "clock.confirm", arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("confirmed that today is %s", json_text(result, "date"));
    return EXIT_OK;
}
