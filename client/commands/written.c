/* SPDX-License-Identifier: MPL-2.0 */
/* written.c - Print status changes and warnings, and explain the limits of an older daemon. */
#include "client/commands/written.h"

#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/warnings.h"
#include "proto/members/life.h"

void written_warn(const struct options *options, const json_t *result, const char *id)
{
    JSON_FOR_EACH (warning, json_object_get(result, "warnings"))
        report_warning(options, "%s%s%s", id == NULL ? "" : id, id == NULL ? "" : ": ",
                       json_text(warning, "text"));
}

void written_report(const struct options *options, const json_t *result, const char *id)
{
    const json_t *change = json_object_get(result, "status_change");

    if (change != NULL && options->form != OUTPUT_JSON && !options->quiet) {
        if (json_text(change, "from")[0] == '\0')
            print_line("  the status is %s, because of the expiry date",
                       json_text(change, "to"));
        else
            print_line("  the status changed from %s to %s, because of the expiry date",
                       json_text(change, "from"), json_text(change, "to"));
    }
    written_warn(options, result, id);
}

void written_explain_older(const json_t *reply, const json_t *operation, json_t *result)
{
    const json_t *fields = json_object_get(operation, "fields");

    if (json_flag(reply, "status_rule"))
        return;
    if (json_object_get(operation, "expect") != NULL)
        (void)json_object_set_new(result, "error",
                                  json_string("the running chapterd is too old to check "
                                              "expected values; upgrade and restart it"));
    else if (json_flag(result, "ok") && json_object_get(operation, "id") != NULL &&
             json_object_get(fields, "expires") != NULL &&
             json_object_get(fields, "status") == NULL)
        (void)warnings_add(
            result, "older-daemon", "expires",
            json_string("the running chapterd is too old to adjust the status to "
                        "the date in \"expires\", so a lapsed member stays "
                        "lapsed. Set status=active, or upgrade and restart "
                        "chapterd."));
}

void written_show_life(json_t *member)
{
    if (json_object_del(member, LIFE_FIELD) == 0 && json_text(member, "expires")[0] == '\0')
        json_set_text(member, "expires", LIFE_WORD);
}
