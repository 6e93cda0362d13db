/* SPDX-License-Identifier: MPL-2.0 */
/* alarm.c - Print an alarm with its remedy. */
#include "client/commands/status/alarm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/record.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define IDS_SHOWN 3

/* If the text ends with a long list of ids, return a shorter copy.  Otherwise return NULL. */
static char *shorten_ids(const char *text)
{
    const char *cut = NULL;
    const char *at = text;
    char *shorter = NULL;
    uint8_t id[ID_SIZE];

    for (size_t run = 0; *at != '\0'; at += strspn(at, " ")) {
        const size_t size = strcspn(at, " ");

        run = uuid_parse(slice_of(at, size), id) ? run + 1 : 0;
        if (run == IDS_SHOWN + 1)
            cut = at;
        at += size;
    }
    if (cut == NULL ||
        asprintf(&shorter, "%.*s... (-v lists more)", (int)(cut - text), text) < 0)
        return NULL;
    return shorter;
}

void alarm_print(const struct options *options, const json_t *alarm)
{
    if (options->form != OUTPUT_TEXT) {
        report_warning(options, "%s; try: %s", json_text(alarm, "text"),
                       json_text(alarm, "remedy"));
        return;
    }
    const bool is_notice =
        json_object_get(alarm, "code") != NULL && json_object_get(alarm, "level") == NULL;
    char *shorter = options->verbose ? NULL : shorten_ids(json_text(alarm, "text"));
    const char *remedy = json_text(alarm, "remedy");

    if (options->color && !is_notice)
        fputs("\033[31m", stdout);
    print_advice(is_notice ? "  * " : "  ! ", "%s",
                 shorter != NULL ? shorter : json_text(alarm, "text"));
    if (options->color && !is_notice)
        fputs("\033[0m", stdout);
    if (remedy[0] != '\0')
        print_advice("    try: ", "%s", remedy);
    free(shorter);
}
