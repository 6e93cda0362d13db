/* SPDX-License-Identifier: MPL-2.0 */
/* withheld.c - Name the chapters that withhold fields, and count their members by those fields,
 * for `members count` and below the table of `counts`. */
#include "client/commands/members/withheld.h"

#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/country.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#define NAMED_MAX 8 /* chapters that are named rather than counted */
#define LEAD_SIZE (NAMED_MAX * (CODE_SIZE + 2) + 96)

/* --- notes -------------------------------------------------------------------------------- */

/* Write "fr and lu withhold ...".  Returns false if no chapter does. */
static bool write_lead(const json_t *reply, char out[LEAD_SIZE])
{
    const json_t *codes = json_object_get(reply, "withholding");
    const size_t count = json_array_size(codes);

    out[0] = '\0';
    for (size_t i = 0; i < count && count <= NAMED_MAX; i++) {
        const char *code = json_string_value(json_array_get(codes, i));

        text_add(out, LEAD_SIZE, "%s%.15s",
                 i == 0           ? ""
                 : i + 1 == count ? " and "
                                  : ", ",
                 code != NULL ? code : "");
    }
    if (count > NAMED_MAX)
        (void)snprintf(out, LEAD_SIZE, "%zu chapters", count);
    text_add(out, LEAD_SIZE, " %s countries and dates from other chapters.",
             words_plural(count, "withholds", "withhold"));
    return count != 0;
}

void withheld_warn(const struct options *options, const json_t *reply, const char *consequence)
{
    char lead[LEAD_SIZE];

    if (write_lead(reply, lead))
        report_warning(options, "%s %s", lead, consequence);
}

void withheld_note(const struct options *options, const json_t *reply, const char *consequence)
{
    char lead[LEAD_SIZE];

    if (options->form == OUTPUT_CSV)
        withheld_warn(options, reply, consequence);
    else if (options->form != OUTPUT_JSON && write_lead(reply, lead))
        print_line("%s %s", lead, consequence);
}

/* --- members count ------------------------------------------------------------------------ */

static void count_members(const json_t *members, const char *by, json_t *groups)
{
    const bool by_month = strcmp(by, "month") == 0;

    JSON_FOR_EACH (member, members) {
        char key[CODE_SIZE];

        (void)snprintf(key, by_month ? sizeof "YYYY-MM" : sizeof key, "%s",
                       json_text(member, by_month ? "joined" : by));
        (void)json_object_set_new(groups, key, json_integer(json_count(groups, key) + 1));
    }
}

static void warn_if_incomplete(const struct options *options, const json_t *reply)
{
    if (json_flag(reply, "incomplete"))
        report_warning(options,
                       "these figures are incomplete, because some changes have not reached "
                       "this node yet. To see the progress: %s status",
                       options->program);
}

/* Add the members that `args` selects to `groups`, which maps each key to a number. */
static enum exit_code count_pages(struct session *session, json_t *args, const char *by,
                                  json_t *groups)
{
    const struct options *options = session_options(session);
    CLEANUP(pages_done) struct pages pages = pages_of(session, "members.list", args);

    json_set_text(args, "by", "id"); /* count each member once */
    while (pages_next(&pages)) {
        warn_if_incomplete(options, pages.reply);
        count_members(json_object_get(pages.reply, "members"), by, groups);
    }
    return pages.code;
}

/* Do the same by class, and then for "none".  The daemon decides who has a class, and refuses
 * if it cannot see that. */
static enum exit_code count_classes(struct session *session, json_t *args, json_t *groups)
{
    json_auto_t *nothing = json_object();
    json_auto_t *classes = NULL;
    enum exit_code code = session_request(session, "classes", nothing, &classes);
    const json_t *rows = json_object_get(classes, "rows");

    (void)json_object_set_new(args, "limit", json_integer(0));
    for (size_t i = 0; i <= json_array_size(rows) && code == EXIT_OK; i++) {
        const bool last = i == json_array_size(rows);
        const char *name = last ? "none" : json_text(json_array_get(rows, i), "name");
        json_auto_t *reply = NULL;

        json_set_text(args, "class", name);
        code = session_request(session, "members.find", args, &reply);
        const bool total = json_object_get(args, "chapter") == NULL &&
                           json_object_get(reply, "counted") != NULL;

        (void)json_object_set(groups, name,
                              json_object_get(reply, total ? "counted" : "found"));
        if (last)
            warn_if_incomplete(session_options(session), reply);
    }
    return code;
}

static enum exit_code print_groups(const struct options *options, const char *title, bool total,
                                   json_t *groups)
{
    const char *unit = total ? "members" : "memberships";
    const bool named = options->form == OUTPUT_TEXT && strcmp(title, "COUNTRY") == 0;
    const struct table_column columns[] = { { title, "key", NULL, 0, 0 },
                                            { "NAME", "name", NULL, COLUMN_IF_USED, 0 },
                                            { total ? "MEMBERS" : "MEMBERSHIPS", unit, NULL,
                                              COLUMN_RIGHT, 0 } };
    json_auto_t *rows = json_array();
    json_auto_t *sorted = NULL;
    const char *key;
    json_t *count;

    json_object_foreach(groups, key, count)
    {
        (void)json_array_append_new(
            rows, json_pack("{s:s,s:O,s:s*}", "key", key, unit, count, "name",
                            named && strlen(key) == 2 ? country_name(key) : NULL));
    }
    sorted = json_sorted(rows, "key", "key");
    if (json_count(groups, "") != 0)
        report_warning(options,
                       "%lld %s an empty key, because the field is not filled "
                       "in or the chapter withholds it from this node",
                       json_count(groups, ""),
                       json_plural(groups, "", "member has", "members have"));
    return table_print_objects(options, columns, COUNT_OF(columns), sorted);
}

/* Get a chapter's members from `counts --by chapter`.  Return NULL if nobody is linked, and for
 * a chapter that is in no total. */
static json_t *row_by_home(struct session *session, const char *chapter, json_int_t memberships)
{
    json_auto_t *counts = session_look_up(session, "counts", "by", "chapter");
    const json_t *row = json_find(json_object_get(counts, "rows"), "key", chapter);
    const bool is_apart =
        json_find(json_object_get(counts, "group_rows"), "key", chapter) != NULL ||
        json_find(json_object_get(counts, "revoked_rows"), "key", chapter) != NULL;
    const bool differs = json_count(row, "members") != json_count(row, "memberships");

    if (is_apart || (json_count(counts, "linked") == 0 && !differs))
        return NULL;
    return json_pack("{s:s,s:I,s:I}", "key", chapter, "members", json_count(row, "members"),
                     "memberships", memberships);
}

/* Print one chapter's figures, led by its members as in `counts --by chapter`. */
static enum exit_code print_chapter(struct session *session, const char *chapter,
                                    const char *by, json_t *groups)
{
    const struct options *options = session_options(session);
    const struct table_column members = { "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 };
    const struct table_column memberships = { "MEMBERSHIPS", "memberships", NULL, COLUMN_RIGHT,
                                              0 };
    /* Scripts rely on the order of the CSV form. */
    const bool is_text = options->form == OUTPUT_TEXT;
    const struct table_column columns[] = { { "CHAPTER", "key", NULL, 0, 0 },
                                            is_text ? members : memberships,
                                            is_text ? memberships : members };
    json_auto_t *row = row_by_home(session, chapter, json_count(groups, chapter));
    json_auto_t *rows = json_pack("[O?]", row);

    if (row != NULL && strcmp(by, "chapter") == 0)
        return table_print_objects(options, columns, COUNT_OF(columns), rows);
    if (row != NULL && is_text)
        print_line(
            "%lld %s counted in %s. The table has its memberships, wherever those people "
            "are counted.",
            json_count(row, "members"), json_plural(row, "members", "member is", "members are"),
            chapter);
    return print_groups(options, table_title_by(by), false, groups);
}

enum exit_code withheld_print_counts(struct session *session, const json_t *counts)
{
    const json_t *codes = json_object_get(counts, "withholding");
    const bool by_month = strcmp(json_text(counts, "by"), "month") == 0;
    json_auto_t *status = NULL;
    json_auto_t *groups = json_object();
    enum exit_code code = EXIT_OK;
    const char *own;

    if (codes == NULL || strcmp(json_text(counts, "source"), "now") != 0 ||
        (!by_month && strcmp(json_text(counts, "by"), "country") != 0))
        return EXIT_OK;
    status = session_look_up(session, "status", NULL, NULL);
    own = json_text(json_object_get(status, "node"), "chapter");
    for (size_t i = 0; i < json_array_size(codes) && code == EXIT_OK; i++) {
        const char *chapter = json_string_value(json_array_get(codes, i));
        json_auto_t *args = json_pack("{s:s,s:s}", "chapter", chapter, "status", "active");

        if (args != NULL && (strcmp(own, "hq") == 0 || strcmp(own, chapter) == 0))
            code = count_pages(session, args, json_text(counts, "by"), groups);
    }
    if (code != EXIT_OK || json_object_size(groups) == 0)
        return code;
    printf("\n%s, from fields that other chapters do not see (already in the total):\n",
           strcmp(own, "hq") == 0 ? "The withheld members" : "Your members");
    return print_groups(session_options(session), by_month ? "MONTH" : "COUNTRY", false,
                        groups);
}

COMMAND(members_count, "members", "count", "[--chapter C] [--by country|kind|month|class]",
        "count a chapter's members by country, month or class", COMMAND_READS, WORDS(0, 0),
        "Counts one chapter's active members, in total or broken down.\n"
        "Unlike counts, it also uses the fields that only HQ or the chapter itself can\n"
        "see. Only those two can count by class.\n"
        "\n"
        "  --chapter C  count the members of chapter C (optional with --by class)\n"
        "  --by KEY     group by country, kind, month of joining or class\n"
        "\n"
        "Example:\n"
        "  chapterctl members count --chapter fr --by country\n",
        RULES({ "--by", "by", ARGUMENT_TEXT }, { "--chapter", "chapter", ARGUMENT_CODE }));

static enum exit_code run_members_count(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *groups = json_object();
    json_auto_t *given = json_incref(json_object_get(arguments.args, "by"));
    const char *by = given != NULL ? json_string_value(given) : "chapter";
    const char *chapter = json_string_value(json_object_get(arguments.args, "chapter"));
    const bool by_class = strcmp(by, "class") == 0;
    enum exit_code code;

    if ((!by_class && (chapter == NULL || !words_contain("chapter country kind month", by))) ||
        json_flag(arguments.args, "trend") || json_object_get(arguments.args, "date") != NULL) {
        report_error(options, "chapterctl help members count",
                     chapter == NULL && !by_class
                         ? "members count needs a chapter, or --by class"
                         : "a count of one chapter or by class takes only --by country, kind, "
                           "month or class, and neither --at nor --trend");
        return EXIT_USAGE;
    }
    json_auto_t *status = session_look_up(session, "status", "chapter", chapter);
    const json_t *feeds = json_object_get(status, "feeds");
    const bool is_hq = strcmp(json_text(json_object_get(status, "node"), "role"), "hq") == 0;
    char stale[256] = "";

    JSON_FOR_EACH (feed, feeds)
        if (strcmp(json_text(feed, "state"), "stale") == 0)
            text_add_item(stale, sizeof stale, ", ", json_text(feed, "chapter"));
    if (status != NULL && chapter == NULL && !is_hq)
        report_warning(options, "this counts only this chapter. HQ can count all by class.");
    else if (stale[0] != '\0')
        report_notice(options, "The figures of these chapters may be out of date: %s", stale);
    if (strcmp(by, "chapter") == 0)
        (void)json_object_set_new(groups, chapter, json_integer(0));
    (void)json_object_del(arguments.args, "by");
    json_set_text(arguments.args, "status", "active");
    code = by_class ? count_classes(session, arguments.args, groups)
                    : count_pages(session, arguments.args, by, groups);
    if (code != EXIT_OK)
        return code;
    return chapter != NULL ? print_chapter(session, chapter, by, groups)
                           : print_groups(options, table_title_by(by), is_hq, groups);
}
