/* SPDX-License-Identifier: MPL-2.0 */
/* confirmations.c - Print the nodes and databases in the report of a purge. */
#include "client/commands/confirmations.h"

#include <string.h>
#include <time.h>

#include "client/output/json.h"
#include "client/output/print.h"
#include "proto/base/text_add.h"

static void print_codes(const json_t *report, const char *key, const char *lead)
{
    const json_t *codes = json_object_get(report, key);
    char text[1024] = "";

    for (size_t i = 0; i < json_array_size(codes) && strlen(text) + 32 < sizeof text; i++)
        text_add_item(text, sizeof text, " ", json_string_value(json_array_get(codes, i)));
    if (json_array_size(codes) != 0)
        print_line("  %-14s %s%s", lead, text, strlen(text) + 32 < sizeof text ? "" : " ...");
}

void confirmations_print(const json_t *report)
{
    const json_t *databases = json_object_get(report, "databases");

    print_codes(report, "confirmed", "confirmed");
    print_codes(report, "missing", "not yet");
    for (size_t i = 0; i < json_array_size(databases); i++)
        print_line("  %-14s database %s at %s (run chapterd-pg status there)", "not yet",
                   json_text(json_array_get(databases, i), "name"),
                   json_text(json_array_get(databases, i), "node"));
    print_codes(report, "shut_out", "excluded");
}

void confirmations_pause(void)
{
    const struct timespec pause = { 0, CONFIRMATIONS_POLL_MS * 1000000L };

    (void)nanosleep(&pause, NULL);
}
