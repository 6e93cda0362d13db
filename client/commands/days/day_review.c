/* SPDX-License-Identifier: MPL-2.0 */
/* day_review.c - Word the key "review" of a count date, and list the people in doubt. */
#include "client/commands/days/day_review.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/days/day_notes.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "client/session/list.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#define WHY_SIZE 512

/* The key of each number in a row, its label, and what it means. */
static const struct {
    const char *key, *label, *advice;
} doubts[] = {
    { "past_grace", "expired",
      "counted after the grace period. If their lapse waits for confirmation, enter the "
      "renewals and run members lapse --confirm at that node." },
    { "undated", "no end date",
      "counted as paid up. That node gives each an end date, or expires=life." },
    { "twice", "maybe twice",
      "another record of the person is counted too. Merge, transfer or remove one. If the "
      "person belongs to two chapters, use members dupes keep." },
    { "similar", "like a member",
      "an applicant has a member's name or e-mail address, and may count twice. The chapter "
      "answers any question in import review, and approves or declines the applicant." },
    { "in_review", "in review",
      "imported rows waited for an answer that could change the count. That node runs import "
      "review." },
    { "no_home", "no home",
      "active at HQ but without a home chapter, so billed nowhere. Ask the chapter why, and "
      "then change the status or applies_to at HQ." },
};

/* Add the figures of the reason "shrank" or "many-lapsed". */
static void add_decline(const json_t *row, bool shrank, char out[WHY_SIZE])
{
    const json_t *decline = json_object_get(row, "decline");
    const char *since = json_text(decline, "since");

    if (shrank)
        text_add(out, WHY_SIZE, ", down from %lld on %s to %lld", json_count(decline, "before"),
                 since, json_count(decline, "now"));
    else if (since[0] != '\0')
        text_add(out, WHY_SIZE, ", %lld lapsed since %s", json_count(decline, "lost"), since);
    else
        text_add(out, WHY_SIZE, ", all %lld have lapsed", json_count(decline, "lost"));
}

static const char *why_of(const json_t *row, char out[WHY_SIZE])
{
    static const char *const reasons[][2] = { { "silent", "count missing" },
                                              { "forked", "conflicting histories" },
                                              { "shut-out", "suspended or revoked" },
                                              { "late", "closed without its count" },
                                              { "left-out", "HQ's count is used" },
                                              { "different", "count contradicts its list" },
                                              { "malformed", "count malformed" },
                                              { "wrong-key", "count has the wrong key" },
                                              { "too-large", "count above its limit" },
                                              { "replaced", "HQ used another count" },
                                              { "not-here", "count not on this node" },
                                              { "stale-list", "list not read" },
                                              { "open-question",
                                                "open question about its list" },
                                              { "restored", "counted right after a restore" },
                                              { "no-classes", "no classes" },
                                              { "classes-differ", "differs from HQ's count" },
                                              { "signed-two", "signed two counts" },
                                              { "counted-early", "clock before the date" },
                                              { "counted-late", "counted late" } };
    const json_t *list = json_object_get(row, "reasons");

    out[0] = '\0';
    for (size_t at = 0; json_is_string(json_array_get(list, at)); at++) {
        const char *reason = json_string_value(json_array_get(list, at));
        const char *read = strcmp(reason, "stale-list") == 0 ? json_text(row, "list_read") : "";

        if (words_contain("shrank many-lapsed", reason)) {
            add_decline(row, strcmp(reason, "shrank") == 0, out);
            continue;
        }
        for (size_t i = 0; i < COUNT_OF(reasons); i++)
            if (strcmp(reason, reasons[i][0]) == 0)
                reason = reasons[i][1];
        text_add(out, WHY_SIZE, ", %s%.10s", read[0] != '\0' ? "list last read " : reason,
                 read);
    }
    for (size_t i = 0; i < COUNT_OF(doubts); i++)
        if (json_count(row, doubts[i].key) != 0)
            text_add(out, WHY_SIZE, ", %s: %lld", doubts[i].label,
                     json_count(row, doubts[i].key));
    return out + strspn(out, ", ");
}

static bool any_row_has(const json_t *rows, const char *key)
{
    JSON_FOR_EACH (row, rows)
        if (json_count(row, key) != 0)
            return true;
    return false;
}

static bool any_row_gives(const json_t *rows, const char *reason)
{
    JSON_FOR_EACH (row, rows) {
        const json_t *reasons = json_object_get(row, "reasons");

        for (size_t at = 0; json_is_string(json_array_get(reasons, at)); at++)
            if (strcmp(json_string_value(json_array_get(reasons, at)), reason) == 0)
                return true;
    }
    return false;
}

static void print_next_steps(const json_t *day)
{
    const json_t *rows = json_object_get(day, "review");

    for (size_t i = 0; i < COUNT_OF(doubts); i++)
        if (any_row_has(rows, doubts[i].key))
            print_line("%s: %s", doubts[i].label, doubts[i].advice);
    if (any_row_gives(rows, "open-question"))
        print_line(
            "open question: the chapter imports its list again, and answers the question.");
    if (any_row_gives(rows, "shrank") || any_row_gives(rows, "many-lapsed"))
        print_line("down, lapsed: ask whether all payments were entered. If not, have them "
                   "entered, and declare another count date.");
    if (any_row_has(rows, "named"))
        print_advice("", "To see who they are: chapterctl days show %s --names",
                     json_text(day, "date"));
}

static json_t *rows_to_show(const json_t *day)
{
    json_t *rows = json_deep_copy(json_object_get(day, "review"));

    JSON_FOR_EACH (row, rows)
        if (json_is_null(json_object_get(row, "last_change")))
            json_set_text(row, "last_change", "not known");
    return rows;
}

enum exit_code day_print_review(const struct options *options, const json_t *day)
{
    const char *currency = json_text(day, "currency");
    const struct table_column columns[] = {
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 },
        { currency, "amount", NULL, COLUMN_RIGHT | COLUMN_IF_USED, 0 },
        { "WHY", "why", NULL, 0, 0 },
        { "LAST CHANGE", "last_change", NULL, COLUMN_IF_USED, 0 },
        { "ASK", "ask", NULL, COLUMN_SHRINKS, 0 }
    };
    json_auto_t *rows = rows_to_show(day);
    const json_t *chapters = json_object_get(day, "chapters");
    const bool asks = json_object_get(json_array_get(rows, 0), "ask") != NULL;
    CLEANUP(table_free)
    struct table *table = table_new_for(options, columns, COUNT_OF(columns) - !asks, rows);
    char amount[MONEY_TEXT_SIZE];
    char why[WHY_SIZE];
    enum exit_code code = EXIT_OK;

    JSON_FOR_EACH (row, rows) {
        if (options->form != OUTPUT_TEXT)
            report_warning(options, "%s: %s", json_text(row, "chapter"), why_of(row, why));
        table_row_of(table, row);
        table_cell(table, "why", why_of(row, why));
        if (json_is_integer(json_object_get(row, "amount")))
            table_cell(table, "amount",
                       money_format(json_count(row, "amount"), currency, amount));
        if (json_text(row, "ask")[0] == '\0' && strcmp(json_text(row, "chapter"), "hq") != 0)
            table_cell(table, "ask", "its secretary");
    }
    if (options->form == OUTPUT_TEXT && json_array_size(rows) != 0) {
        fputs("\nChapters that need a look, with the members and dues in doubt:\n", stdout);
        code = table_print(table);
        JSON_FOR_EACH (chapter, chapters)
            day_print_class_difference(day, chapter);
        print_next_steps(day);
    }
    day_note_alarms(options, day);
    return code;
}

enum exit_code day_print_doubted(struct session *session, const char *date)
{
    static const struct table_column columns[] = {
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "WHY", "doubt", NULL, 0, 0 },
        { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
        { "EMAIL", "email", NULL, COLUMN_SHRINKS, 2 },
        { "TODAY", "status", "the record's status now, or nothing if it has been removed", 0,
          3 },
        { "ALSO IN", "also_in", NULL, COLUMN_IF_USED, 0 },
        { "ID", "id", NULL, 0, 1 }
    };
    const struct options *options = session_options(session);
    json_auto_t *args = json_pack("{sssb}", "date", date, "doubts", true);
    CLEANUP(pages_done) struct pages pages = pages_of(session, "roll.list", args);
    CLEANUP(list_done)
    struct list people = { .session = session, .sort = { "chapter", "doubt" } };

    while (pages_next(&pages)) {
        json_t *members = json_object_get(pages.reply, "members");

        JSON_FOR_EACH (person, members) {
            json_auto_t *row = json_deep_copy(person);

            for (size_t i = 0; i < COUNT_OF(doubts) && options->form == OUTPUT_TEXT; i++)
                if (strcmp(json_text(person, "doubt"), doubts[i].key) == 0)
                    json_set_text(row, "doubt", doubts[i].label);
            list_add(&people, row);
        }
    }
    if (pages.code != EXIT_OK)
        return pages.code;
    if (people.count == 0)
        report_notice(options, "HQ can name nobody who is in doubt on %s.", date);
    return list_print(&people, options, columns, COUNT_OF(columns));
}
