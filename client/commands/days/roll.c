/* SPDX-License-Identifier: MPL-2.0 */
/* roll.c - Implement `roll prove` and `roll check`, which show that a member may vote. */
#include "client/commands/command.h"
#include "client/commands/days/certificate.h"
#include "client/days/proof.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/session.h"

#include <stdio.h>
#include <string.h>

COMMAND(roll_prove, "roll", "prove", "DATE ID", "create a member's proof of the right to vote",
        WORDS(2, 2),
        "Prints one line of text, which proves that its holder is on the voter roll.\n"
        "Anyone who holds a proof can use it, so give it only to that member.\n"
        "\n"
        "Example:\n"
        "  chapterctl roll prove 2027-09-15 ID\n");

static enum exit_code run_roll_prove(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    if (!arguments_date(options, arguments.words[0], arguments.args) ||
        !arguments_id(options, arguments.words[1]))
        return EXIT_USAGE;
    json_set_text(arguments.args, "id", arguments.words[1]);
    if ((code = session_request(session, "roll.prove", arguments.args, &result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, result);
    } else {
        print_escaped(stdout, json_text(result, "line")); /* not wrapped */
        fputc('\n', stdout);
    }
    return EXIT_OK;
}

static void print_verdict(const struct options *options, const json_t *verdict)
{
    const char *problem = json_text(verdict, "problem");

    if (options->form == OUTPUT_JSON)
        print_json(stdout, verdict);
    else if (problem[0] != '\0')
        report_error(options,
                     strcmp(problem, PROOF_OTHER_DAY) == 0
                         ? "use the certificate for the date of the election"
                         : "ask the member's chapter for the proof again",
                     "the proof is not valid: %s", problem);
    else
        print_line("Valid: number %lld of %lld on the voter roll of %s for %s, an %s. Anyone "
                   "who holds "
                   "this proof can use it, so record its number and accept it only once.%s",
                   json_count(verdict, "number"), json_count(verdict, "of"),
                   json_text(verdict, "chapter"), json_text(verdict, "date"),
                   json_text(verdict, "kind"),
                   json_flag(verdict, "closed") ? ""
                                                : " HQ has not closed this count date yet.");
}

COMMAND(roll_check, "roll", "check", "LINE [--certificate FILE] [--federation FINGERPRINT]",
        "check a member's proof of the right to vote", WORDS(1, 1),
        "LINE is a proof made by roll prove. If it is not on the voter roll that the\n"
        "chapter signed, the command says why and the exit code is 1. Record the number\n"
        "of each valid proof so that you accept it only once.\n"
        "\n"
        "  --certificate FILE        check against the count date's certificate, which\n"
        "                            needs no daemon\n"
        "  --federation FINGERPRINT  require that the certificate comes from this\n"
        "                            federation\n",
        RULES({ "--certificate", "file", ARGUMENT_TEXT },
              { "--federation", "federation", ARGUMENT_TEXT }));

static enum exit_code run_roll_check(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    struct checked checked = { .compared = true };
    json_auto_t *verdict = NULL;
    bool valid;
    const char *fingerprint;
    const char *file;
    enum exit_code code;

    file = json_string_value(json_object_get(arguments.args, "file"));
    fingerprint = json_string_value(json_object_get(arguments.args, "federation"));
    if (file == NULL && fingerprint != NULL) {
        report_error(options, "add --certificate FILE",
                     "--federation can only be used with --certificate");
        return EXIT_USAGE;
    }
    if (file != NULL &&
        (code = certificate_check_file(session, file, fingerprint, &checked)) != EXIT_OK)
        return code;
    if (checked.problem != NULL) {
        report_error(options, "ask the federation for the file again", "%s is not valid: %s",
                     file, checked.problem);
        return EXIT_FAILED;
    }
    code = proof_check(session, arguments.words[0], file == NULL ? NULL : &checked.certificate,
                       &verdict);
    if (code != EXIT_OK)
        return code;
    valid = json_flag(verdict, "valid");
    print_verdict(options, verdict);
    if (valid && options->form != OUTPUT_JSON)
        certificate_print_doubt(&checked);
    return valid ? EXIT_OK : EXIT_FAILED;
}
