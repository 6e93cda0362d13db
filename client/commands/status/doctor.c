/* SPDX-License-Identifier: MPL-2.0 */
/* doctor.c - Implement `doctor`, which lists this node's problems and how to fix each one. */
#include <stdio.h>
#include <stdlib.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/words.h"

static const struct table_column columns[] = { { "CHECK", "check", NULL, 0, 0 },
                                               { "OK", "ok", NULL, 0, 0 },
                                               { "TEXT", "text", NULL, 0, 0 },
                                               { "REMEDY", "remedy", NULL, 0, 0 } };

static void print_finding(const struct options *options, const json_t *finding)
{
    const bool ok = json_flag(finding, "ok");
    char *remedy = report_remedy_here(options, json_text(finding, "remedy"));
    char first[32];

    (void)snprintf(first, sizeof first, "%c %-9.16s ", ok ? ' ' : '!',
                   json_text(finding, "check"));
    if (options->color)
        fputs(ok ? "\033[32m" : "\033[31m", stdout);
    print_advice(first, "%s", json_text(finding, "text"));
    if (options->color)
        fputs("\033[0m", stdout);
    if (!ok && remedy != NULL)
        print_advice("            try: ", "%s", remedy);
    free(remedy);
}

COMMAND(doctor, "doctor", "", "", "look for problems on this computer and suggest fixes",
        COMMAND_READS, WORDS(0, 0),
        "Checks whether the daemon would start with its database, keys and settings as\n"
        "they are on the disk. If it is running, also checks the clock, permissions, disk\n"
        "space, host names, ports, backups and versions. The exit code is 4 if something\n"
        "needs fixing, and 3 if the daemon does not answer.\n");

static enum exit_code run_doctor(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *offline = session_examine_if_down(session, NULL);
    const bool is_down = offline != NULL && strcmp(json_text(offline, "state"), "unknown") != 0;
    json_auto_t *result = NULL;
    size_t troubles = 0;
    enum exit_code code = EXIT_OK;

    if (is_down)
        result = json_pack("{s:[{s:s, s:b, s:s, s:s}]}", "findings", "check", "start", "ok",
                           false, "remedy", json_text(offline, "remedy"), "text",
                           json_text(offline, "text"));
    else if ((code = session_request(session, "doctor", arguments.args, &result)) != EXIT_OK)
        return code;
    const json_t *findings = json_object_get(result, "findings");

    if (options->form != OUTPUT_TEXT)
        code = table_print_objects(options, columns, COUNT_OF(columns), findings);
    /* Print the problems last, where they stay on the screen. */
    for (int ok = 1; ok >= 0; ok--)
        JSON_FOR_EACH (finding, findings) {
            if (json_flag(finding, "ok") != ok)
                continue;
            if (options->form == OUTPUT_TEXT)
                print_finding(options, finding);
            troubles += !ok;
        }
    if (is_down) {
        report_error(options, NULL,
                     "no answer from a daemon at %s, so nothing else was checked",
                     session_socket(session));
        return EXIT_UNREACHABLE;
    }
    if (options->form == OUTPUT_TEXT && troubles == 0)
        puts("\nThis computer has no problem. For the chapters and their data, see status.");
    else if (options->form == OUTPUT_TEXT)
        printf("\n%zu %s fixing.\n", troubles,
               words_plural(troubles, "problem needs", "problems need"));
    return code == EXIT_OK && troubles > 0 ? EXIT_DIFFERENCES : code;
}
