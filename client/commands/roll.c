/* SPDX-License-Identifier: MPL-2.0 */
/* roll.c - who was eligible on an election's day: the list, the quorum, a member's line. */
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

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

/* --- export ------------------------------------------------------------------------------- */

/* Belenios takes an address once, and reads what follows a comma as login and weight. */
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
    report_warning(options,
                   "%zu on the roll have no e-mail address of their own, or were removed "
                   "since: the list without --for shows who",
                   without);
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
        report_error(&options, "--for plain or --for belenios", "no roll is written for \"%s\"",
                     form);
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

/* "10%", "33.34": in hundredths of a per cent, which are written like cents. */
static bool read_percent(const struct options *options, const char *word, int64_t *out)
{
    const size_t size = strcspn(word, "%");
    char number[16];

    if (strlen(word) <= size + 1 &&
        slice_copy_text(slice_of(word, size), number, sizeof number) &&
        money_parse(number, "EUR", out) && *out > 0 && *out <= 10000)
        return true;
    report_error(options, "such as 10% or 33.34%",
                 "\"%s\" is not a share above 0 and up to 100 %%", word);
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
        report_error(options, "at hq: chapterctl days close DATE",
                     "%s is not closed yet: its figures may still change", arguments.words[0]);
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
    print_line("%" JSON_INTEGER_FORMAT " of the %" JSON_INTEGER_FORMAT " individuals of %s",
               json_count(result, "quorum"), individuals, arguments.words[0]);
    for (size_t i = 0;
         i < json_array_size(without) && strcmp(json_text(day, "for"), "election") == 0; i++)
        print_line("%s is among them and has no roll: its members have no lines",
                   json_string_value(json_array_get(without, i)));
    return EXIT_OK;
}

/* --- lines -------------------------------------------------------------------------------- */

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

static const char other_day[] = "it is of another day than the certificate";

/* What was signed of the line's chapter and day. */
struct signed_roll {
    const char *problem; /* NULL: all is well so far */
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

    /* A date that no day has is the line's fault; a daemon that does not answer is not. */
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
                     roll->problem == other_day ? "take the certificate of the election's day"
                                                : "ask the member's chapter for the line again",
                     "the line is not valid: %s", roll->problem);
    else
        print_line("Valid: number %lu of %llu on the roll of %s of %s, an %s.  Who shows the "
                   "line has it: cross that number off.%s",
                   (unsigned long)line->number, (unsigned long long)roll->size, line->code,
                   date, member_kind_name(line->kind),
                   roll->closed ? "" : "  HQ has not closed the day yet.");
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
        report_error(options, "add --certificate FILE", "--federation is about a certificate");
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
        roll.problem = "no signed roll of its chapter and day is here";
    if (roll.problem == NULL && !roll_line_proves(&line, roll.size, roll.root))
        roll.problem = "it is not on the roll that its chapter signed";
    print_verdict(options, &line, &roll);
    if (roll.problem == NULL && options->form != OUTPUT_JSON)
        certificate_print_doubt(&checked);
    return roll.problem == NULL ? EXIT_OK : EXIT_FAILED;
}
