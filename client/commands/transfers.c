/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.c - Implement `members transfer` and `members transfers`, which pass members
 * between chapters. */
#include "client/commands/answer.h"
#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/words.h"

static const struct table_column columns[] = {
    { "ID", "id", NULL, 0, 0 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "FROM", "from", NULL, 0, 2 },
    { "TO", "to", NULL, 0, 3 },
    { "STATE", "state", NULL, 0, 0 },
    { "WHY", "why", NULL, 0, 5 },
    { "SINCE", "since", NULL, 0, 6 },
    { "EMAIL", "email", NULL, COLUMN_VERBOSE, 7 },
    { "EXPIRES", "expires", NULL, COLUMN_VERBOSE, 8 },
    { "MEMBER", "member", NULL, COLUMN_VERBOSE, 9 }
};

enum exit_code command_members_transfer(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--to", "to", ARGUMENT_CODE } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, rules, 1, 1, 1, &arguments) ||
        !arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    if (json_object_get(arguments.args, "to") == NULL) {
        report_error(options, "chapterctl members transfer ID --to CHAPTER",
                     "members transfer needs --to and the code of the new chapter");
        return EXIT_USAGE;
    }
    (void)json_object_set_new(arguments.args, "id", json_string(arguments.words[0]));
    code = answer_change(session, "members.transfer", arguments.args, "transfer", "offered");
    if (code == EXIT_OK)
        report_notice(options,
                      "The member stays in this chapter until %s accepts. To follow the "
                      "transfer, run chapterctl members transfers.",
                      json_text(arguments.args, "to"));
    return code;
}

static enum exit_code list(struct session *session, json_t *args)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code = session_request(session, "transfers.list", args, &result);
    json_auto_t *transfers = json_sorted(json_object_get(result, "transfers"), "since", "name");
    size_t waiting = 0;

    if (code != EXIT_OK)
        return code;
    if (json_is_true(json_object_get(result, "more")))
        report_warning(options, "there are more transfers. Answer these to see the rest.");
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, transfers);
        return EXIT_OK;
    }
    for (size_t i = 0; i < json_array_size(transfers); i++) {
        json_t *transfer = json_array_get(transfers, i);

        waiting += json_is_true(json_object_get(transfer, "waits"));
        if (json_is_string(json_object_get(transfer, "for")))
            (void)json_object_set_new(
                transfer, "from", json_sprintf("%s (dissolved)", json_text(transfer, "for")));
        (void)json_object_update_missing(transfer, json_object_get(transfer, "fields"));
    }
    code = table_print_objects(options, columns, sizeof columns / sizeof columns[0], transfers);
    if (json_array_size(transfers) == 0)
        report_notice(options, "there are no transfers from or to this chapter");
    if (waiting != 0)
        report_notice(options,
                      "%zu %s waiting for your answer. Run %s members transfers accept ID (or "
                      "refuse ID).",
                      waiting, words_plural(waiting, "transfer is", "transfers are"),
                      options->program);
    return code;
}

enum exit_code command_members_transfers(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--again", "confirm", ARGUMENT_FLAG },
                                                  { "--confirm", "confirm", ARGUMENT_FLAG } };
    static const struct {
        const char *word, *done;
    } answers[] = { { "accept", "accepted" },
                    { "refuse", "refused" },
                    { "withdraw", "withdrawn" } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };

    if (!arguments_parse(options, argc, argv, rules, 2, 0, 2, &arguments))
        return EXIT_USAGE;
    if (arguments.word_count == 0 && json_object_size(arguments.args) == 0)
        return list(session, arguments.args);
    for (size_t i = 0; arguments.word_count == 2 && i < sizeof answers / sizeof answers[0];
         i++) {
        if (strcmp(arguments.words[0], answers[i].word) != 0)
            continue;
        if (!arguments_id(options, arguments.words[1]))
            return EXIT_USAGE;
        (void)json_object_set_new(arguments.args, "answer", json_string(answers[i].word));
        (void)json_object_set_new(arguments.args, "id", json_string(arguments.words[1]));
        return answer_change(session, "transfers.answer", arguments.args, "transfer",
                             answers[i].done);
    }
    report_error(options, "chapterctl help members transfers",
                 "members transfers takes either no arguments, or \"accept ID\", \"refuse ID\" "
                 "or \"withdraw ID\"");
    return EXIT_USAGE;
}
