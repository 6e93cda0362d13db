/* SPDX-License-Identifier: MPL-2.0 */
/* day_classes.c - Print rows by class, as a table or within a sentence. */
#include "client/commands/days/day_classes.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "proto/base/text_add.h"
#include "proto/members/classes.h"

#include <stdio.h>
#include <string.h>

#define LIST_SIZE ((1 + CLASSES_MAX) * (CLASS_LABEL_SIZE + 96))

void day_fetch_labels(const struct session *session, json_t *day)
{
    if (session_options(session)->form == OUTPUT_TEXT)
        (void)json_object_set_new(day, "labels",
                                  session_look_up(session, "classes", NULL, NULL));
}

const char *day_class_label(const json_t *day, const char *code)
{
    const json_t *rows = json_object_get(json_object_get(day, "labels"), "rows");
    const char *label = json_text(json_find(rows, "name", code), "label");

    return label[0] != '\0' ? label : code;
}

static const char *name_of(const json_t *day, const json_t *row)
{
    return json_text(row, "class")[0] != '\0' ? day_class_label(day, json_text(row, "class"))
                                              : "none";
}

bool day_has_classes(const json_t *day)
{
    const json_t *rows = json_object_get(day, "classes");

    /* The members without a class come first. */
    return json_text(json_array_get(rows, json_array_size(rows) - 1), "class")[0] != '\0';
}

enum exit_code day_print_classes(const struct options *options, const json_t *day)
{
    static const struct table_column columns[] = {
        { "CLASS", "class", NULL, 0, 0 },
        { "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 },
        { "OF THESE EXPIRED", "members_expired", NULL, COLUMN_RIGHT, 0 }
    };
    const json_t *rows = json_object_get(day, "classes");
    const size_t count = json_array_size(rows);
    CLEANUP(table_free)
    struct table *table = table_new(options, columns, COUNT_OF(columns));

    if (!day_has_classes(day))
        return EXIT_OK;
    for (size_t i = 0; i < count; i++) {
        table_row_of(table, json_array_get(rows, i));
        table_cell(table, "class", name_of(day, json_array_get(rows, i)));
    }
    fputc('\n', stdout);
    return table_print(table);
}

static const char *list_of(const json_t *day, const json_t *rows, char out[LIST_SIZE])
{
    out[0] = '\0';
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        char linked[80] = "";

        if (json_count(row, "linked") != 0)
            (void)snprintf(linked, sizeof linked,
                           ", %lld linked, %lld billed elsewhere or not at all",
                           json_count(row, "linked"), json_count(row, "billed_elsewhere"));
        text_add(out, LIST_SIZE, "%s%s %lld (%lld expired%s)", i == 0 ? "" : ", ",
                 name_of(day, row), json_count(row, "memberships"), json_count(row, "expired"),
                 linked);
    }
    return out[0] != '\0' ? out : "no figures by class";
}

void day_print_class_difference(const json_t *day, const json_t *chapter)
{
    const json_t *at_hq = json_object_get(chapter, "classes_at_hq");
    char lists[2][LIST_SIZE];

    if (json_is_array(at_hq) && !json_flag(day, "closed"))
        print_line(
            "%s signed %s. From the changes that it had received, HQ counted %s. Closing "
            "with --without %s uses HQ's count instead%s.",
            json_text(chapter, "chapter"),
            list_of(day, json_object_get(chapter, "classes"), lists[0]),
            list_of(day, at_hq, lists[1]), json_text(chapter, "chapter"),
            strcmp(json_text(day, "for"), "election") == 0
                ? ", and leaves its voters without proofs"
                : "");
}
