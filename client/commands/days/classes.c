/* SPDX-License-Identifier: MPL-2.0 */
/* classes.c - Show the member classes, or declare them at HQ. */
#include "client/commands/command.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/members/day.h"

#include <limits.h>
#include <string.h>

COMMAND(classes, "classes", "", "[set NAME=vote|no-vote...]",
        "show the member classes, or declare them at HQ", WORDS(0, INT_MAX),
        "A class, such as student, can have its own rate of dues, and may lack the right\n"
        "to vote. A member has at most one class, in the field member_class.\n"
        "\n"
        "HQ can declare up to 16 classes. Pages and statements show each name as you type\n"
        "it. Other commands and the API take the code in the column CLASS. To drop a\n"
        "class, give it no value (NAME=). Its members keep the code, but have no class.\n"
        "\n"
        "Example:\n"
        "  chapterctl classes set student=no-vote senior=vote\n");

static bool read_classes(const struct options *options, struct arguments *arguments)
{
    json_auto_t *fields = json_object();

    if (arguments->word_count < 2 || strcmp(arguments->words[0], "set") != 0) {
        report_error(options, "chapterctl help classes",
                     "classes takes either no arguments or \"set NAME=vote|no-vote...\"");
        return false;
    }
    if (!arguments_fields(options, arguments->word_count - 1, arguments->words + 1, fields))
        return false;
    (void)json_object_set(arguments->args, "fields", fields);
    return true;
}

static enum exit_code run_classes(struct session *session, struct arguments arguments)
{
    static const struct table_column columns[] = { { "CLASS", "name", NULL, 0, 0 },
                                                   { "VOTES", "votes", NULL, 0, 0 },
                                                   { "NAME", "label", NULL, COLUMN_IF_USED,
                                                     0 } };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    const json_t *rows;
    enum exit_code code;

    if (arguments.word_count != 0 && !read_classes(options, &arguments))
        return EXIT_USAGE;
    code = session_request(session, arguments.word_count == 0 ? "classes" : "classes.set",
                           arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    rows = json_object_get(result, "rows");
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, rows);
        return EXIT_OK;
    }
    if (arguments.word_count != 0)
        report_notice(options,
                      "Elections that are past or less than %d days away keep their "
                      "voting rights.",
                      DAY_NOTICE_DAYS);
    if (json_array_size(rows) == 0)
        report_notice(options, "There are no classes. To declare one, run this at HQ: "
                               "chapterctl classes set NAME=vote");
    return table_print_objects(options, columns, COUNT_OF(columns), rows);
}
