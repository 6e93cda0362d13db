/* SPDX-License-Identifier: MPL-2.0 */
/* day_review.c - Word the key "review" of a count date, with one line for each chapter. */
#include "client/commands/days/day_review.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/days/day_notes.h"
#include "client/output/json.h"
#include "client/output/table.h"
#include "proto/base/text_add.h"

#define WHY_SIZE 512

static const char *why_of(const json_t *row, char out[WHY_SIZE])
{
    static const char *const reasons[][2] = { { "silent", "count missing" },
                                              { "older", "chapterd too old to count" },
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
    static const char *const counts[][2] = { { "expired", "expired" },
                                             { "undated", "no end date" },
                                             { "twice", "maybe twice" } };
    const json_t *list = json_object_get(row, "reasons");

    out[0] = '\0';
    for (size_t at = 0; json_is_string(json_array_get(list, at)); at++) {
        const char *reason = json_string_value(json_array_get(list, at));
        const char *read = strcmp(reason, "stale-list") == 0 ? json_text(row, "list_read") : "";

        for (size_t i = 0; i < COUNT_OF(reasons); i++)
            if (strcmp(reason, reasons[i][0]) == 0)
                reason = reasons[i][1];
        text_add(out, WHY_SIZE, ", %s%.10s", read[0] != '\0' ? "list last read " : reason,
                 read);
    }
    for (size_t i = 0; i < COUNT_OF(counts); i++)
        if (json_count(row, counts[i][0]) != 0)
            text_add(out, WHY_SIZE, ", %s: %lld", counts[i][1], json_count(row, counts[i][0]));
    return out + strspn(out, ", ");
}

enum exit_code day_print_review(const struct options *options, const json_t *day)
{
    const char *currency = json_text(day, "currency");
    const struct table_column columns[] = { { "CHAPTER", "chapter", NULL, 0, 0 },
                                            { "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 },
                                            { currency, "amount", NULL,
                                              COLUMN_RIGHT | COLUMN_IF_USED, 0 },
                                            { "WHY", "why", NULL, 0, 0 },
                                            { "ASK", "ask", NULL, COLUMN_SHRINKS, 0 } };
    const json_t *rows = json_object_get(day, "review");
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
        if (json_text(row, "ask")[0] == '\0')
            table_cell(table, "ask", "its secretary");
    }
    if (options->form == OUTPUT_TEXT && json_array_size(rows) != 0) {
        fputs("\nChapters that need a look, with the members and dues in doubt:\n", stdout);
        code = table_print(table);
        JSON_FOR_EACH (chapter, chapters)
            day_print_class_difference(day, chapter);
    }
    day_note_alarms(options, day);
    return code;
}
