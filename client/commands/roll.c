/* SPDX-License-Identifier: MPL-2.0 */
/* roll.c - Implement the `roll` commands, which work with the voter roll of an election. */
#include "proto/roll.h"
#include "client/base/money.h"
#include "client/commands/answer.h"
#include "client/commands/arguments.h"
#include "client/commands/certificate.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/session.h"
#include "proto/date.h"
#include "proto/tally.h"
#include "proto/words.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

/* --- export ------------------------------------------------------------------------------- */

/* Print a voter list for Belenios.  Belenios accepts each address only once, and reads anything
 * after a comma as a login and a weight. */
static enum exit_code print_voters(const struct options *options, const json_t *members)
{
    json_auto_t *seen = json_object();
    size_t without = 0;

    for (size_t i = 0; i < json_array_size(members); i++) {
        const char *email = json_text(json_array_get(members, i), "email");

        if (email[0] == '\0' || strchr(email, ',') != NULL ||
            json_object_get(seen, email) != NULL) {
            without++;
            continue;
        }
        (void)json_object_set_new(seen, email, json_true());
        print_escaped(stdout, email);
        fputc('\n', stdout);
    }
    if (without == 0)
        return EXIT_OK;
    report_warning(
        options,
        "%zu %s left out for having no e-mail address of their own, or for having been removed "
        "since the count. Run the command without --for to see the whole roll.",
        without, words_plural(without, "voter was", "voters were"));
    return EXIT_DIFFERENCES;
}

enum exit_code command_roll_export(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rule = { "--for", "for", ARGUMENT_TEXT };
    static const struct table_column columns[] = { { "NUMBER", "number", NULL, 0, 0 },
                                                   { "ID", "id", NULL, 0, 0 },
                                                   { "KIND", "kind", NULL, 0, 0 },
                                                   { "NAME", "name", NULL, 0, 0 },
                                                   { "EMAIL", "email", NULL, 0, 0 } };
    struct options options = *session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *args = json_object();
    json_auto_t *members = NULL;
    const char *form;
    enum exit_code code;

    if (!arguments_parse(&options, argc, argv, &rule, 1, 1, 1, &arguments) ||
        !arguments_date(&options, arguments.words[0], args))
        return EXIT_USAGE;
    form = json_text(arguments.args, "for");
    if (form[0] != '\0' && strcmp(form, "plain") != 0 && strcmp(form, "belenios") != 0) {
        report_error(&options, "use --for plain or --for belenios",
                     "\"%s\" is not a known format for a voter roll", form);
        return EXIT_USAGE;
    }
    if ((code = answer_gather(session, "roll.list", args, "members", &members)) != EXIT_OK)
        return code;
    if (options.form == OUTPUT_JSON) {
        print_json(stdout, members);
        return EXIT_OK;
    }
    options.form = OUTPUT_CSV;
    return strcmp(form, "belenios") == 0
               ? print_voters(&options, members)
               : table_print_objects(&options, columns, COUNT_OF(columns), members);
}

/* --- quorum ------------------------------------------------------------------------------- */

/* Parse "10%" or "33.34" into hundredths of a percent, in the same way as cents. */
static bool read_percent(const struct options *options, const char *word, int64_t *out)
{
    const size_t size = strcspn(word, "%");
    char number[16];

    if (strlen(word) <= size + 1 &&
        slice_copy_text(slice_of(word, size), number, sizeof number) &&
        money_parse(number, "EUR", out) && *out > 0 && *out <= 10000)
        return true;
    report_error(options, "use a value such as 10% or 33.34%",
                 "\"%s\" is not a percentage above 0 and at most 100", word);
    return false;
}

enum exit_code command_roll_quorum(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *without = json_array();
    json_auto_t *result = NULL;
    json_auto_t *day = NULL;
    const json_t *chapters;
    json_int_t individuals;
    int64_t share;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 2, 2, &arguments) ||
        !arguments_date(options, arguments.words[0], arguments.args) ||
        !read_percent(options, arguments.words[1], &share))
        return EXIT_USAGE;
    if ((code = session_request(session, "days.show", arguments.args, &day)) != EXIT_OK)
        return code;
    if (!json_is_true(json_object_get(day, "closed"))) {
        report_error(options, "run chapterctl days close DATE at HQ",
                     "%s is not closed yet, so its figures may still change",
                     arguments.words[0]);
        return EXIT_FAILED;
    }
    chapters = json_object_get(day, "chapters");
    for (size_t i = 0; i < json_array_size(chapters); i++)
        if (json_text(json_array_get(chapters, i), "roll")[0] == '\0')
            (void)json_array_append_new(
                without, json_string(json_text(json_array_get(chapters, i), "chapter")));
    individuals = (uint32_t)json_count(day, "individuals");
    result = json_pack("{sssIsIsO}", "date", arguments.words[0], "individuals", individuals,
                       "quorum", (individuals * share + 9999) / 10000, "without_roll", without);
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, result);
        return EXIT_OK;
    }
    print_line("the quorum is %" JSON_INTEGER_FORMAT " of the %" JSON_INTEGER_FORMAT
               " %s counted on %s",
               json_count(result, "quorum"), json_count(result, "individuals"),
               json_plural(result, "individuals", "individual", "individuals"),
               arguments.words[0]);
    for (size_t i = 0;
         i < json_array_size(without) && strcmp(json_text(day, "for"), "election") == 0; i++)
        print_line("%s is included in this figure but has no voter roll, so its members cannot "
                   "get proofs",
                   json_string_value(json_array_get(without, i)));
    return EXIT_OK;
}

/* --- proofs ------------------------------------------------------------------------------- */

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
