/* SPDX-License-Identifier: MPL-2.0 */
/* about.c - Implement `hq`, which sets HQ's address, and `version`. */
#include <stdio.h>

#include "chapterd/version.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

COMMAND(hq, "hq", "", "HOST:PORT", "set the network address at which this node reaches HQ",
        WORDS(1, 1),
        "Use this if HQ changed its address while this chapter was offline, and no\n"
        "other chapter can pass the new address on. The address is saved only if HQ\n"
        "answers there and proves its identity. An address that HQ announces later\n"
        "replaces it.\n"
        "\n"
        "Example:\n"
        "  chapterctl hq hq.example.org:7440\n");

/* The daemon waits for HQ for less than the default timeout, so the timeout is not extended. */
static enum exit_code run_hq(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    (void)json_object_set_new(arguments.args, "address", json_string(arguments.words[0]));
    if ((code = session_request(session, "hq", arguments.args, &result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("HQ answered at %s. This node will use that address instead of %s.",
                   json_text(result, "address"), json_text(result, "former"));
    return code;
}

COMMAND(version, "version", "", "", "show the versions of chapterctl and the daemon",
        COMMAND_READS, WORDS(0, 0), "");

static enum exit_code run_version(struct session *session, struct arguments arguments)
{
    static const char *const order[] = { "chapterctl", "version", "protocol", "store_format",
                                         NULL };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    code = session_request(session, "version", arguments.args, &result);
    if (code != EXIT_OK) {
        report_notice(options, "the version of chapterctl is %s", CHAPTERD_VERSION);
        return code;
    }
    (void)json_object_set_new(result, "chapterctl", json_string(CHAPTERD_VERSION));
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        code = table_print_object(options, order, result);
    return code;
}
