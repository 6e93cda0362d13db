/* SPDX-License-Identifier: MPL-2.0 */
/* offices.c - Implement the `offices` commands, which manage trustees' and officers' terms. */
#include <limits.h>

#include "client/commands/answer.h"
#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

#define LISTED_BY "chapterctl offices list --all"

static const struct table_column columns[] = { { "CHAPTER", "chapter", NULL, 0, 3 },
                                               { "BODY", "body", NULL, 0, 6 },
                                               { "SEAT", "seat", NULL, 0, 0 },
                                               { "BEGINS", "begins", NULL, 0, 7 },
                                               { "ENDS", "ends", NULL, 0, 0 },
                                               { "APPOINTED BY", "appointed_by", NULL, 0, 2 },
                                               { "HOLDER", "holder", NULL, COLUMN_SHRINKS, 0 },
                                               { "STATE", "state", NULL, 0, 8 },
                                               { "ID", "id", NULL, 0, 5 } };

static bool has_revoked_chapter(const json_t *offices)
{
    for (size_t i = 0; i < json_array_size(offices); i++)
        if (json_is_true(json_object_get(json_array_get(offices, i), "chapter_revoked")))
            return true;
    return false;
}

enum exit_code command_offices_list(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--all", "all", ARGUMENT_FLAG },
                                                  { "--body", "body", ARGUMENT_TEXT },
                                                  { "--chapter", "chapter", ARGUMENT_CODE },
                                                  { "--expiring", "expiring",
                                                    ARGUMENT_COUNT } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *offices = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, rules, sizeof rules / sizeof rules[0], 0, 0,
                         &arguments))
        return EXIT_USAGE;
    if ((code = answer_gather(session, "offices.list", arguments.args, "offices", &offices)) !=
        EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, offices);
    else
        code =
            table_print_objects(options, columns, sizeof columns / sizeof columns[0], offices);
    if (has_revoked_chapter(offices))
        report_notice(options,
                      "The terms of a revoked chapter have ended, whatever their dates.");
    if (json_array_size(offices) == 0)
        report_notice(options, "No terms of office found. Use offices list --all to include "
                               "past terms, or offices add to record one.");
    return code;
}

enum exit_code command_offices_add(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *fields = json_object();

    if (!arguments_parse(options, argc, argv, NULL, 0, 1, INT_MAX, &arguments) ||
        !arguments_fields(options, arguments.word_count, arguments.words, fields))
        return EXIT_USAGE;
    (void)json_object_set(arguments.args, "fields", fields);
    return answer_change(session, "offices.add", arguments.args, "office", "added");
}

enum exit_code command_offices_end(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--on", "ends", ARGUMENT_TEXT } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };

    if (!arguments_parse(options, argc, argv, rules, 1, 1, 1, &arguments) ||
        !arguments_id_of(options, arguments.words[0], LISTED_BY))
        return EXIT_USAGE;
    (void)json_object_set_new(arguments.args, "id", json_string(arguments.words[0]));
    return answer_change(session, "offices.end", arguments.args, "office",
                         json_object_get(arguments.args, "ends") == NULL ? "ended" : "changed");
}

enum exit_code command_offices_remove(struct session *session, int argc, char **argv)
{
    return answer_removal(session, "offices.remove", LISTED_BY, argc, argv);
}
