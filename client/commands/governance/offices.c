/* SPDX-License-Identifier: MPL-2.0 */
/* offices.c - Implement the `offices` commands, which manage trustees' and officers' terms. */
#include <limits.h>

#include "client/commands/answer.h"
#include "client/commands/command.h"
#include "client/output/json.h"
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
    JSON_FOR_EACH (office, offices)
        if (json_flag(office, "chapter_revoked"))
            return true;
    return false;
}

COMMAND(offices_list, "offices", "list", "[--body B] [--chapter C] [--expiring YEAR] [--all]",
        "list trustees and officers and their terms", COMMAND_READS, WORDS(0, 0),
        "Lists current and future terms of office. The terms that end soonest come\n"
        "first.\n"
        "\n"
        "  --body B         list only this body, such as board or officers\n"
        "  --chapter C      list only the offices of chapter C, or of hq\n"
        "  --expiring YEAR  list the terms that end in that year, and who appoints to\n"
        "                   those seats\n"
        "  --all            also list terms that have ended, which include all those\n"
        "                   of revoked chapters\n"
        "\n"
        "Example:\n"
        "  chapterctl offices list --expiring 2027\n",
        RULES({ "--all", "all", ARGUMENT_FLAG }, { "--body", "body", ARGUMENT_TEXT },
              { "--chapter", "chapter", ARGUMENT_CODE },
              { "--expiring", "expiring", ARGUMENT_COUNT }));

static enum exit_code run_offices_list(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *offices = NULL;
    enum exit_code code;

    if ((code = answer_gather(session, "offices.list", arguments.args, "offices", &offices)) !=
        EXIT_OK)
        return code;
    code = table_print_objects(options, columns, COUNT_OF(columns), offices);
    if (has_revoked_chapter(offices))
        report_notice(options,
                      "The terms of a revoked chapter have ended, whatever their dates.");
    if (json_array_size(offices) == 0)
        report_notice(options, "No terms of office found. Use offices list --all to include "
                               "past terms, or offices add to record one.");
    return code;
}

COMMAND(offices_add, "offices", "add", "FIELD=VALUE...",
        "record a trustee's or officer's term of office", WORDS(1, INT_MAX),
        "The fields seat and holder are required.\n"
        "  seat          the position, such as chair\n"
        "  holder        the name of the person who holds it\n"
        "  body          the body (default: board at HQ, officers at a chapter)\n"
        "  appointed_by  who appoints to this seat\n"
        "  begins        the first day of the term (default: today)\n"
        "  ends          the last day of the term\n"
        "\n"
        "Example:\n"
        "  chapterctl offices add seat=chair holder='Ana Lima' ends=2029-06-30\n");

static enum exit_code run_offices_add(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *fields = json_object();

    if (!arguments_fields(options, arguments.word_count, arguments.words, fields))
        return EXIT_USAGE;
    (void)json_object_set(arguments.args, "fields", fields);
    return answer_change(session, "offices.add", arguments.args, "office", "added");
}

COMMAND(offices_end, "offices", "end", "ID [--on DATE]",
        "end a term of office, or change its last day", WORDS(1, 1),
        "Ends the term now. To find the ID, run chapterctl offices list.\n"
        "\n"
        "  --on DATE  make DATE the last day instead. This can shorten or extend the\n"
        "             term.\n",
        RULES({ "--on", "ends", ARGUMENT_TEXT }));

static enum exit_code run_offices_end(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);

    if (!arguments_id_of(options, arguments.words[0], LISTED_BY))
        return EXIT_USAGE;
    json_set_text(arguments.args, "id", arguments.words[0]);
    return answer_change(session, "offices.end", arguments.args, "office",
                         json_object_get(arguments.args, "ends") == NULL ? "ended" : "changed");
}

COMMAND(offices_remove, "offices", "remove", "ID", "permanently delete a term of office",
        WORDS(1, 1),
        "Deletes the term and its holder's name from the files of every node. To keep\n"
        "the term on record, use offices end instead.\n");

static enum exit_code run_offices_remove(struct session *session, struct arguments arguments)
{
    return answer_removal(session, "offices.remove", LISTED_BY, arguments);
}
