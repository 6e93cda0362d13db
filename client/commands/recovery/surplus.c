/* SPDX-License-Identifier: MPL-2.0 */
/* surplus.c - Implement the `surplus` commands, which handle changes left out by a recovery.
 *
 * These changes exist only in a state retained from before the recovery.  The operator adopts
 * or discards each one. */
#include <stdio.h>
#include <string.h>

#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

static const struct table_column columns[] = { { "ID", "id", NULL, 0, 0 },
                                               { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
                                               { "THERE", "op", NULL, 0, 0 },
                                               { "HERE", "here", NULL, 0, 0 },
                                               { "EPOCH", "epoch", NULL, COLUMN_RIGHT, 5 },
                                               { "CHANGE", "seq", NULL, COLUMN_RIGHT, 5 },
                                               { "TYPE", "type", NULL, 0, 4 } };

enum exit_code command_surplus_list(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    const json_t *items;
    json_t *result = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 0, 0, &arguments))
        return EXIT_USAGE;
    if ((code = session_request(session, "surplus.list", arguments.args, &result)) != EXIT_OK)
        return code;
    items = json_object_get(result, "surplus");
    if (options->form == OUTPUT_JSON)
        print_json(stdout, items);
    else
        code = table_print_objects(options, columns, sizeof columns / sizeof columns[0], items);
    if (json_array_size(items) == 0)
        report_notice(options, "no changes are waiting for a decision");
    if (json_is_true(json_object_get(result, "more")))
        report_notice(options,
                      "There are more changes. Adopt or discard these to see the rest.");
    json_decref(result);
    return code;
}

static enum exit_code decide(struct session *session, int argc, char **argv,
                             const char *command, const char *done)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *result = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 1, 1, &arguments))
        return EXIT_USAGE;
    if (strcmp(arguments.words[0], "all") != 0) {
        if (!arguments_id(options, arguments.words[0]))
            return EXIT_USAGE;
        (void)json_object_set_new(arguments.args, "id", json_string(arguments.words[0]));
    }
    if ((code = session_request(session, command, arguments.args, &result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("%s: %" JSON_INTEGER_FORMAT ", remaining: %" JSON_INTEGER_FORMAT, done,
                   json_count(result, "done"), json_count(result, "left"));
    json_decref(result);
    return code;
}

enum exit_code command_surplus_adopt(struct session *session, int argc, char **argv)
{
    return decide(session, argc, argv, "surplus.adopt", "adopted");
}

enum exit_code command_surplus_discard(struct session *session, int argc, char **argv)
{
    return decide(session, argc, argv, "surplus.discard", "discarded");
}
