/* SPDX-License-Identifier: MPL-2.0 */
/* health.c - Implement `chapters health` and `chapters rules`, which check, show and set the
 * rules for chapters. */
#include <limits.h>

#include "client/commands/answer.h"
#include "client/commands/command.h"
#include "client/commands/regions.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

/* Append to the text under key. */
static void append(json_t *object, const char *key, const char *between, const char *text)
{
    const char *so_far = json_text(object, key);

    if (text != NULL && text[0] != '\0')
        (void)json_object_set_new(
            object, key,
            json_sprintf("%s%s%s", so_far, so_far[0] == '\0' ? "" : between, text));
}

/* Replace an array of seats with a comma-separated text, as the user would type it. */
static void join_seats(json_t *object, const char *key)
{
    json_auto_t *seats = json_incref(json_object_get(object, key));

    if (json_is_array(seats))
        json_set_text(object, key, "");
    JSON_FOR_EACH (seat, seats)
        append(object, key, ",", json_string_value(seat));
}

static void split_seats(json_t *object, const char *key)
{
    const char *text = json_text(object, key);
    json_auto_t *seats = json_array();

    while (*(text += strspn(text, ", ")) != '\0') {
        size_t size = strcspn(text, ",");

        while (text[size - 1] == ' ')
            size--;
        (void)json_array_append_new(seats, json_stringn(text, size));
        text += size;
    }
    if (json_array_size(seats) != 0)
        (void)json_object_set(object, key, seats);
}

/* The date of an undated violation is always today, which people would take for its start. */
static void hide_undated(const struct options *options, json_t *object)
{
    if (options->form == OUTPUT_TEXT && json_flag(object, "undated"))
        (void)json_object_set_new(object, "since", json_null());
}

static void name_unknown_change(const struct options *options, json_t *chapter)
{
    if (options->form == OUTPUT_TEXT && json_is_null(json_object_get(chapter, "last_change")))
        json_set_text(chapter, "last_change", "not known");
}

static void explain_undated(const struct options *options, const json_t *chapters)
{
    for (size_t i = 0; i < json_array_size(chapters) && options->form == OUTPUT_TEXT; i++)
        if (json_flag(json_array_get(chapters, i), "undated")) {
            print_wrapped("",
                          "A violation without a date starts on the next count date, if the "
                          "chapter still breaks the rule then.");
            return;
        }
}

static void gather_remedies(json_t *chapter)
{
    const json_t *rules = json_object_get(chapter, "rules");

    JSON_FOR_EACH (rule, rules)
        append(chapter, "remedy", "; ", json_text(rule, "remedy"));
}

static size_t add_rows(struct table *table, const json_t *chapters, const char *state,
                       enum cell_color color)
{
    size_t count = 0;

    JSON_FOR_EACH (chapter, chapters) {
        if (strcmp(json_text(chapter, "state"), state) != 0)
            continue;
        gather_remedies(chapter);
        table_row_of(table, chapter);
        table_color(table, "state", color);
        count++;
    }
    return count;
}

static enum exit_code print_regions(const struct options *options, const json_t *result)
{
    static const struct table_column columns[] = {
        { "REGION", "region", NULL, COLUMN_SHRINKS, 0 },
        { "CHAPTERS", "chapters", NULL, COLUMN_RIGHT, 1 },
        { "FAILING", "failing", NULL, COLUMN_RIGHT, 0 },
        { "AT RISK", "at_risk", NULL, COLUMN_RIGHT, 0 },
        { "GOOD", "good", NULL, COLUMN_RIGHT, 0 }
    };

    if (options->form != OUTPUT_JSON)
        return regions_print(options, columns, COUNT_OF(columns), result);
    print_json(stdout, json_object_get(result, "regions"));
    return EXIT_OK;
}

static enum exit_code print_all(const struct options *options, const json_t *result)
{
    static const struct table_column columns[] = {
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "NAME", "name", NULL, COLUMN_VERBOSE, 5 },
        { "STATE", "state", NULL, 0, 0 },
        { "SINCE", "since", NULL, 0, 0 },
        { "TO DO", "remedy", NULL, COLUMN_SHRINKS, 0 },
        REGION_COLUMN,
        { "TYPE", "type", NULL, COLUMN_IF_USED, 3 },
        { "LAST CHANGE", "last_change", NULL, COLUMN_IF_USED, 0 }
    };
    json_t *chapters = json_object_get(result, "health");

    regions_hide_unused_type(chapters);
    CLEANUP(table_free)
    struct table *table = table_new_for(options, columns, COUNT_OF(columns), chapters);
    const size_t failing = add_rows(table, chapters, "failing", CELL_BAD);
    const size_t at_risk = add_rows(table, chapters, "at-risk", CELL_WARNING);
    const size_t good = add_rows(table, chapters, "good", CELL_GOOD);

    if (options->form == OUTPUT_TEXT)
        print_line("%zu failing, %zu at risk, %zu good", failing, at_risk, good);
    const enum exit_code code = table_print(table);

    if (code != EXIT_OK || !regions_are_wanted(options, result))
        return code;
    fputc('\n', stdout);
    return print_regions(options, result);
}

static enum exit_code print_one(const struct options *options, json_t *chapter)
{
    static const struct table_column columns[] = { { "RULE", "rule", NULL, 0, 0 },
                                                   { "KEPT", "kept", NULL, 0, 0 },
                                                   { "SINCE", "since", NULL, 0, 5 },
                                                   { "WANTED", "wanted", NULL, 0, 0 },
                                                   { "FOUND", "found", NULL, 0, 0 } };
    const json_t *rules = json_object_get(chapter, "rules");
    const char *since = json_text(chapter, "since");

    if (options->form == OUTPUT_TEXT)
        print_line("%s is %s%s%s", json_text(chapter, "chapter"), json_text(chapter, "state"),
                   since[0] == '\0' ? "" : " since ", since);
    if (options->form == OUTPUT_TEXT && json_text(chapter, "last_change")[0] != '\0')
        print_line("last change by a person or a list: %s", json_text(chapter, "last_change"));
    JSON_FOR_EACH (rule, rules) {
        hide_undated(options, rule);
        join_seats(rule, "wanted");
        join_seats(rule, "found");
        if (options->form == OUTPUT_TEXT && json_text(rule, "remedy")[0] != '\0')
            print_advice("  to do: ", "%s", json_text(rule, "remedy"));
    }
    return table_print_objects(options, columns, COUNT_OF(columns), rules);
}

COMMAND(health, "chapters", "health", "[CHAPTER] [--by region]",
        "check chapters against rules such as a minimum size", COMMAND_READS, WORDS(0, 1),
        "Give a CHAPTER to see its result for each rule. A chapter has one of these\n"
        "states:\n"
        "  good     it meets every rule\n"
        "  at-risk  it breaks a rule\n"
        "  failing  it has broken a rule for grace_days or longer (see chapters rules)\n"
        "\n"
        "LAST CHANGE is the day on which a person or a list last changed its members.\n"
        "\n"
        "  --by region  show only how many chapters of each region are in each state\n",
        RULES({ "--by", "by", ARGUMENT_TEXT }));

static enum exit_code run_health(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    json_t *chapters;
    json_t *first;
    bool by_region;
    enum exit_code code;

    if (!regions_take_by(options, arguments.args, arguments.word_count == 1, &by_region) ||
        (arguments.word_count == 1 && !arguments_code(options, arguments.words[0])))
        return EXIT_USAGE;
    if (arguments.word_count == 1)
        json_set_text(arguments.args, "chapter", arguments.words[0]);
    if ((code = session_request(session, "health", arguments.args, &result)) != EXIT_OK)
        return code;
    chapters = json_object_get(result, "health");
    first = json_array_get(chapters, 0);
    JSON_FOR_EACH (chapter, chapters) {
        hide_undated(options, chapter);
        name_unknown_change(options, chapter);
    }
    if (by_region && json_object_get(result, "regions") == NULL)
        code = session_report_malformed(session);
    else if (by_region)
        code = print_regions(options, result);
    else if (options->form == OUTPUT_JSON)
        print_json(stdout, chapters);
    else
        code =
            arguments.word_count == 1 ? print_one(options, first) : print_all(options, result);
    if (!by_region)
        explain_undated(options, chapters);
    if (first != NULL && json_array_size(json_object_get(first, "rules")) == 0)
        report_notice(options, "There are no rules yet. To set one, run this at HQ: chapterctl "
                               "chapters rules set RULE=VALUE");
    return code;
}

static bool read_rules(const struct options *options, struct arguments *arguments)
{
    json_auto_t *fields = json_object();

    if (arguments->word_count < 2 || strcmp(arguments->words[0], "set") != 0) {
        report_error(options, "chapterctl help chapters rules",
                     "chapters rules takes either no arguments or \"set RULE=VALUE...\"");
        return false;
    }
    if (!arguments_fields(options, arguments->word_count - 1, arguments->words + 1, fields))
        return false;
    answer_as_number(fields, "members_min");
    answer_as_number(fields, "days_missed_max");
    answer_as_number(fields, "grace_days");
    split_seats(fields, "offices");
    (void)json_object_set(arguments->args, "fields", fields);
    return true;
}

COMMAND(health_rules, "chapters", "rules", "[set RULE=VALUE...]",
        "show the rules that chapters must meet, or set them at HQ", WORDS(0, INT_MAX),
        "These are the rules, with example values. To drop a rule, give it no value\n"
        "(RULE=).\n"
        "\n"
        "  members_min=25           require at least this many active members\n"
        "  offices=chair,treasurer  require that these seats are filled\n"
        "  days_missed_max=2        allow a chapter to miss at most this many of the\n"
        "                           latest count dates in a row\n"
        "  grace_days=90            mark a chapter as failing after it has been at risk\n"
        "                           for this many days\n"
        "\n"
        "Example:\n"
        "  chapterctl chapters rules set members_min=25 offices=chair,treasurer\n");

static enum exit_code run_health_rules(struct session *session, struct arguments arguments)
{
    static const char *const order[] = { "members_min", "offices", "days_missed_max", NULL };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    json_t *rules;
    enum exit_code code;

    if (arguments.word_count != 0 && !read_rules(options, &arguments))
        return EXIT_USAGE;
    code = session_request(session, arguments.word_count == 0 ? "health.rules" : "health.set",
                           arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    rules = json_object_get(result, "rules");
    if (options->form != OUTPUT_JSON)
        join_seats(rules, "offices");
    return table_print_object(options, order, rules);
}
