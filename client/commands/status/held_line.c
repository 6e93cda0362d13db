/* SPDX-License-Identifier: MPL-2.0 */
/* held_line.c - Put the holders of this node's backup into words. */
#include "client/commands/status/held_line.h"

#include <string.h>

#include "client/base/time.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "proto/base/text_add.h"

#define LINE_SIZE 1024
#define FILE_TEXT_SIZE (SPAN_TEXT_SIZE + 32)

static const char *reason_of(const char *refusal)
{
    static const char *const reasons[][2] = {
        { "no-space", "its disk is too full" },
        { "too-large", "the file is too large" },
        { "too-often", "it has taken enough for today" },
        { "has-earlier", "it still keeps an earlier file" },
    };

    for (size_t i = 0; i < COUNT_OF(reasons); i++)
        if (strcmp(reasons[i][0], refusal) == 0)
            return reasons[i][1];
    return refusal;
}

static bool has_file(const json_t *holder)
{
    return json_text(holder, "time")[0] != '\0';
}

static void describe_file(const json_t *holder, bool marks_place, char text[FILE_TEXT_SIZE])
{
    bool has_age = json_is_integer(json_object_get(holder, "age_seconds"));
    char age[SPAN_TEXT_SIZE];

    time_format_span(json_count(holder, "age_seconds"), age);
    snprintf(text, FILE_TEXT_SIZE, " (%s %s%s)", has_age ? age : "age",
             has_age ? "old" : "unknown", marks_place ? ", on this machine" : "");
}

/* Holders in a row share an equal description, so that three of them fit on a line. */
static void add_holders(char line[LINE_SIZE], const json_t *holders, bool is_elsewhere)
{
    char last[FILE_TEXT_SIZE] = "";
    char file[FILE_TEXT_SIZE];

    JSON_FOR_EACH (holder, holders) {
        if (!has_file(holder))
            continue;
        describe_file(holder, is_elsewhere && !json_flag(holder, "elsewhere"), file);
        text_add(line, LINE_SIZE, "%s%s%s", strcmp(file, last) == 0 ? "" : last,
                 line[0] == '\0' ? "held by " : ", ", json_text(holder, "chapter"));
        memcpy(last, file, sizeof last);
    }
    text_add(line, LINE_SIZE, "%s", last);
}

void held_line_print(const json_t *held)
{
    const json_t *holders = json_object_get(held, "holders");
    char line[LINE_SIZE] = "";
    char chosen[LINE_SIZE / 4] = "";
    bool is_elsewhere = false;

    if (held == NULL) /* an older daemon */
        return;
    JSON_FOR_EACH (holder, holders) {
        is_elsewhere |= has_file(holder) && json_flag(holder, "elsewhere");
        text_add_item(chosen, sizeof chosen, ", ", json_text(holder, "chapter"));
    }
    add_holders(line, holders, is_elsewhere);
    if (line[0] != '\0')
        text_add(line, sizeof line, "%s; %s", is_elsewhere ? "" : ", on this machine only",
                 json_flag(held, "current") ? "up to date" : "changes waiting");
    else if (chosen[0] != '\0')
        text_add(line, sizeof line, "not held yet; waiting to be sent to %s", chosen);
    else
        text_add(line, sizeof line, "not held yet; no holder is available");
    JSON_FOR_EACH (holder, holders)
        if (json_text(holder, "refusal")[0] != '\0')
            text_add(line, sizeof line, "; %s refuses it, because %s",
                     json_text(holder, "chapter"), reason_of(json_text(holder, "refusal")));
    print_line("backup: %s", line);
}
