/* SPDX-License-Identifier: MPL-2.0 */
/* alarm.c - Print an alarm with its remedy. */
#include "client/commands/status/alarm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"

#include <stdio.h>
#include <stdlib.h>

void alarm_print(const struct options *options, const json_t *alarm)
{
    if (options->form != OUTPUT_TEXT) {
        report_warning(options, "%s; try: %s", json_text(alarm, "text"),
                       json_text(alarm, "remedy"));
        return;
    }
    char *remedy = report_remedy_here(options, json_text(alarm, "remedy"));

    if (options->color)
        fputs("\033[31m", stdout);
    print_wrapped("  ! ", json_text(alarm, "text"));
    if (options->color)
        fputs("\033[0m", stdout);
    if (remedy != NULL && remedy[0] != '\0')
        print_wrapped("    try: ", remedy);
    free(remedy);
}
