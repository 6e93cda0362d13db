/* SPDX-License-Identifier: MPL-2.0 */
/* doctor.c - Implement `doctor`, which lists this node's problems and how to fix each one. */
#include <stdio.h>
#include <stdlib.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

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
    print_wrapped(first, json_text(finding, "text"));
    if (options->color)
        fputs("\033[0m", stdout);
    if (!ok && remedy != NULL)
        print_wrapped("            try: ", remedy);
    free(remedy);
}

COMMAND(doctor, "doctor", "", "", "look for problems on this computer and suggest fixes",
        COMMAND_READS, WORDS(0, 0),
        "Checks the clock, file permissions, disk space, host names, ports (also from\n"
        "outside), other programs that read the database, and software versions. The\n"
        "exit code is 4 if something needs fixing.\n");

static enum exit_code run_doctor(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const json_t *findings;
    json_auto_t *result = NULL;
    size_t troubles = 0;
    enum exit_code code;

    if ((code = session_request(session, "doctor", arguments.args, &result)) != EXIT_OK)
        return code;
    findings = json_object_get(result, "findings");
    if (options->form == OUTPUT_JSON)
        print_json(stdout, findings);
    else if (options->form == OUTPUT_CSV)
        code = table_print_objects(options, columns, COUNT_OF(columns), findings);
    for (size_t i = 0; i < json_array_size(findings); i++) {
        const json_t *finding = json_array_get(findings, i);

        if (options->form == OUTPUT_TEXT)
            print_finding(options, finding);
        troubles += !json_flag(finding, "ok");
    }
    return code == EXIT_OK && troubles > 0 ? EXIT_DIFFERENCES : code;
}
