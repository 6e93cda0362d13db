/* SPDX-License-Identifier: MPL-2.0 */
/* written.c - Print status changes and warnings. */
#include "client/commands/written.h"

#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/members/joining.h"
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

void written_show_marks(json_t *member)
{
    if (json_object_del(member, JOINING_FIELD) == 0 &&
        json_has_text(member, "status", "pending"))
        json_set_text(member, "status", "pending (joins later)");
    if (json_object_del(member, LIFE_FIELD) == 0 && json_text(member, "expires")[0] == '\0')
        json_set_text(member, "expires", LIFE_WORD);
}
