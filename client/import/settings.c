/* SPDX-License-Identifier: MPL-2.0 */
/* settings.c - Turn the options of a command or of an API request into an import's settings. */
#include "client/import/settings.h"

#include <string.h>

#include "client/output/json.h"
#include "client/output/report.h"

/* Return the index of the option's value in words.  Return 0 if the option is not given, and -1
 * if its value is invalid. */
static int choose(const struct options *options, const json_t *args, const char *option,
                  const char *const *words, const char *list)
{
    const char *given = json_string_value(json_object_get(args, option));

    if (given == NULL)
        return 0;
    for (int at = 0; words[at] != NULL; at++)
        if (strcmp(words[at], given) == 0)
            return at;
    report_error(options, "chapterctl help import", "--%s must be one of %s, not \"%s\"",
                 option, list, given);
    return -1;
}

static bool check_answers(const struct options *options, const json_t *answers)
{
    char reason[MAP_REASON_SIZE];

    for (size_t i = 0; i < json_array_size(answers); i++) {
        const char *line = json_string_value(json_array_get(answers, i));

        if (map_check(slice_of_text(line), reason) != OK) {
            report_error(options, "chapterctl help import", "cannot use --answer \"%s\": %s",
                         line, reason);
            return false;
        }
    }
    return true;
}

bool import_settings_read(const struct options *options, const json_t *args,
                          struct import_settings *settings)
{
    static const char *const modes[] = { [PLAN_UPDATE] = "update",
                                         [PLAN_FILL] = "fill",
                                         [PLAN_LEAVE] = "skip",
                                         [PLAN_MIRROR] = "mirror",
                                         NULL };
    static const char *const absents[] = { "keep", "lapse", NULL };
    static const char *const orders[] = {
        [DATES_UNDECIDED] = "", [DATES_DAY_FIRST] = "dmy", [DATES_MONTH_FIRST] = "mdy", NULL
    };
    const int mode = choose(options, args, "mode", modes, "update, fill, skip, mirror");
    const int absent = mode < 0 ? -1 : choose(options, args, "absent", absents, "keep, lapse");
    const int dates = absent < 0 ? -1 : choose(options, args, "dates", orders, "dmy, mdy");

    if (dates < 0 || !check_answers(options, json_object_get(args, "answer")))
        return false;
    if (mode == PLAN_MIRROR && absent == 0 && json_is_string(json_object_get(args, "absent"))) {
        report_error(options, "chapterctl help import",
                     "--mode mirror removes absent members, so it cannot have --absent keep");
        return false;
    }
    settings->mode = (enum plan_mode)mode;
    settings->lapse = absent == 1 || mode == PLAN_MIRROR;
    settings->dates = (enum date_order)dates;
    settings->apply = json_flag(args, "apply") && !json_flag(args, "dry_run");
    settings->force = json_flag(args, "force");
    settings->encoding = json_string_value(json_object_get(args, "encoding"));
    settings->answers = json_object_get(args, "answer");
    return true;
}
