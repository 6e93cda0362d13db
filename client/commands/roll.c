/* SPDX-License-Identifier: MPL-2.0 */
/* roll.c - Implement `roll prove` and `roll check`, which show that a member may vote. */
#include "proto/roll.h"
#include "client/commands/arguments.h"
#include "client/commands/certificate.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/session.h"
#include "proto/date.h"
#include "proto/tally.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

enum exit_code command_roll_prove(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *result = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 2, 2, &arguments) ||
        !arguments_date(options, arguments.words[0], arguments.args) ||
        !arguments_id(options, arguments.words[1]))
        return EXIT_USAGE;
    (void)json_object_set_new(arguments.args, "id", json_string(arguments.words[1]));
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

static const char other_day[] = "the proof and the certificate are for different dates";

/* The signed roll for a proof's chapter and date. */
struct signed_roll {
    const char *problem; /* NULL if no problem has been found */
    bool found;
    bool closed;
    uint64_t size;
    uint8_t root[HASH_SIZE];
};

static void find_in_certificate(const struct certificate *certificate,
                                const struct roll_line *line, struct signed_roll *out)
{
    if (certificate->result.terms.date != line->date)
        out->problem = other_day;
    out->closed = true;
    for (size_t i = 0; i < certificate->result.count; i++) {
        const struct tally *tally = &certificate->tallies[i];

        if (strcmp(tally->code, line->code) != 0)
            continue;
        out->found = tally->has_roll;
        out->size = kinds_sum(tally->active);
        memcpy(out->root, tally->roll, HASH_SIZE);
    }
}

static enum exit_code find_at_node(struct session *session, const struct roll_line *line,
                                   struct signed_roll *out)
{
    char date[DATE_TEXT_SIZE];
    json_auto_t *day =
        session_look_up(session, "days.show", "date", date_format(line->date, date));
    const json_t *chapters = json_object_get(day, "chapters");
    json_auto_t *nothing = json_object();

    /* An unknown date makes the proof invalid, but an unreachable daemon is an error.  A second
     * request tells the two apart. */
    if (day == NULL)
        return session_request(session, "days.list", nothing, &day);
    out->closed = json_is_true(json_object_get(day, "closed"));
    for (size_t i = 0; i < json_array_size(chapters); i++) {
        const json_t *chapter = json_array_get(chapters, i);
        const char *root = json_text(chapter, "roll");

        if (strcmp(json_text(chapter, "chapter"), line->code) != 0)
            continue;
        out->found = root[0] != '\0' && sodium_hex2bin(out->root, HASH_SIZE, root, strlen(root),
                                                       NULL, NULL, NULL) == 0;
        out->size = (uint64_t)json_count(chapter, "memberships");
    }
    return EXIT_OK;
}

static void print_verdict(const struct options *options, const struct roll_line *line,
                          const struct signed_roll *roll)
{
    json_auto_t *verdict = NULL;
    char date[DATE_TEXT_SIZE];

    if (roll->problem != NULL)
        verdict = json_pack("{sbss}", "valid", false, "problem", roll->problem);
    else
        verdict = json_pack("{sbsnsssssssIsIsb}", "valid", true, "problem", "date",
                            date_format(line->date, date), "chapter", line->code, "kind",
                            member_kind_name(line->kind), "number", (json_int_t)line->number,
                            "of", (json_int_t)roll->size, "closed", roll->closed);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, verdict);
    else if (roll->problem != NULL)
        report_error(options,
                     roll->problem == other_day
                         ? "use the certificate for the date of the election"
                         : "ask the member's chapter for the proof again",
                     "the proof is not valid: %s", roll->problem);
    else
        print_line(
            "Valid: number %lu of %llu on the voter roll of %s for %s, an %s. Anyone who holds "
            "this proof can use it, so record its number and accept it only once.%s",
            (unsigned long)line->number, (unsigned long long)roll->size, line->code, date,
            member_kind_name(line->kind),
            roll->closed ? "" : " HQ has not closed this count date yet.");
}

enum exit_code command_roll_check(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--certificate", "file", ARGUMENT_TEXT },
                                                  { "--federation", "federation",
                                                    ARGUMENT_TEXT } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    struct checked checked = { .compared = true };
    struct signed_roll roll = { .problem = NULL };
    struct roll_line line;
    const char *fingerprint;
    const char *file;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, rules, COUNT_OF(rules), 1, 1, &arguments))
        return EXIT_USAGE;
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
    roll.problem = roll_line_parse(slice_of_text(arguments.words[0]), &line);
    if (roll.problem == NULL && file != NULL)
        find_in_certificate(&checked.certificate, &line, &roll);
    else if (roll.problem == NULL && (code = find_at_node(session, &line, &roll)) != EXIT_OK)
        return code;
    if (roll.problem == NULL && !roll.found)
        roll.problem = "no signed voter roll was found for its chapter and date";
    if (roll.problem == NULL && !roll_line_proves(&line, roll.size, roll.root))
        roll.problem = "it is not on the voter roll that its chapter signed";
    print_verdict(options, &line, &roll);
    if (roll.problem == NULL && options->form != OUTPUT_JSON)
        certificate_print_doubt(&checked);
    return roll.problem == NULL ? EXIT_OK : EXIT_FAILED;
}
