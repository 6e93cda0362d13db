/* SPDX-License-Identifier: MPL-2.0 */
/* surplus.c - Implement the `surplus` commands, which handle changes left out by a recovery.
 *
 * These changes exist only in a state retained from before the recovery.  The operator adopts
 * or discards each one. */
#include <stdio.h>
#include <string.h>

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

COMMAND(surplus_list, "surplus", "list", "",
        "list edits that a restore left for you to keep or drop", COMMAND_READS, WORDS(0, 0),
        "After a recovery, for example from a backup, the daemon may find earlier\n"
        "changes that it cannot safely apply by itself. Decide on each with surplus\n"
        "adopt or surplus discard.\n"
        "\n"
        "The THERE column shows the change that was left out:\n"
        "  put      the member was added or edited\n"
        "  remove   the member was removed\n"
        "\n"
        "The HERE column shows the member's present state:\n"
        "  gone     no node has the member (erased since, or never sent to any node)\n"
        "  removed  the member has been removed\n"
        "  other    the member has been changed\n");

static enum exit_code run_surplus_list(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const json_t *items;
    json_auto_t *result = NULL;
    enum exit_code code;

    if ((code = session_request(session, "surplus.list", arguments.args, &result)) != EXIT_OK)
        return code;
    items = json_object_get(result, "surplus");
    code = table_print_objects(options, columns, COUNT_OF(columns), items);
    if (json_array_size(items) == 0)
        report_notice(options, "no changes are waiting for a decision");
    if (json_flag(result, "more"))
        report_notice(options,
                      "There are more changes. Adopt or discard these to see the rest.");
    return code;
}

static enum exit_code decide(struct session *session, struct arguments arguments,
                             const char *command, const char *done)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    if (strcmp(arguments.words[0], "all") != 0) {
        if (!arguments_id(options, arguments.words[0]))
            return EXIT_USAGE;
        json_set_text(arguments.args, "id", arguments.words[0]);
    }
    if ((code = session_request(session, command, arguments.args, &result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("%s: %lld, remaining: %lld", done, json_count(result, "done"),
                   json_count(result, "left"));
    return code;
}

COMMAND(surplus_adopt, "surplus", "adopt", "ID|all", "re-apply an edit that surplus list shows",
        WORDS(1, 1), "Give an ID from surplus list, or all.\n");

static enum exit_code run_surplus_adopt(struct session *session, struct arguments arguments)
{
    return decide(session, arguments, "surplus.adopt", "adopted");
}

COMMAND(surplus_discard, "surplus", "discard", "ID|all", "drop an edit that surplus list shows",
        WORDS(1, 1),
        "Give an ID from surplus list, or all. The member stays as it is now. If the\n"
        "member is listed as gone, this node deletes what it still has about them.\n");

static enum exit_code run_surplus_discard(struct session *session, struct arguments arguments)
{
    return decide(session, arguments, "surplus.discard", "discarded");
}
