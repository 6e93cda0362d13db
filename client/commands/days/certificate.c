/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.c - Implement `counts certificate`, which writes a certificate, and
 * `certificate`, which checks one. */
#include "client/commands/days/certificate.h"
#include "client/commands/command.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/days/day_notes.h"
#include "client/commands/new_file.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/session.h"
#include "proto/base/text_add.h"
#include "proto/members/certificate.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <ctype.h>

#define FINGERPRINT_DIGITS_MIN 16

/* Parse a fingerprint, ignoring case and separators. */
static bool read_fingerprint(const char *text, char out[2 * HASH_SIZE + 1])
{
    size_t digits = 0;

    for (; *text != '\0'; text++) {
        if (strchr(" -:", *text) != NULL)
            continue;
        if (!isxdigit((unsigned char)*text) || digits == (size_t)2 * HASH_SIZE)
            return false;
        out[digits++] = (char)tolower((unsigned char)*text);
    }
    out[digits] = '\0';
    return digits >= FINGERPRINT_DIGITS_MIN;
}

/* Read and check a file.  An oversized file fails because data follows the certificate's
 * end. */
static bool check_path(const char *path, struct checked *out)
{
    static uint8_t bytes[CERTIFICATE_SIZE_MAX];
    FILE *file = fopen(path, "rbe");
    const size_t size = file != NULL ? fread(bytes, 1, CERTIFICATE_SIZE_MAX, file) : 0;
    const bool good = file != NULL && !ferror(file);

    if (good)
        checked_read(slice_of(bytes, size), out);
    if (file != NULL)
        (void)fclose(file);
    return good;
}

enum exit_code certificate_check_file(const struct session *session, const char *path,
                                      const char *fingerprint, struct checked *out)
{
    const struct options *options = session_options(session);
    char wanted[2 * HASH_SIZE + 1];

    if (fingerprint != NULL && !read_fingerprint(fingerprint, wanted)) {
        report_error(
            options, "chapterctl status   on any node of the federation shows its fingerprint",
            "\"%s\" is not a fingerprint (expected 16 to 64 hexadecimal digits)", fingerprint);
        return EXIT_USAGE;
    }
    if (!check_path(path, out)) {
        report_error(options, "check the file name", "%s cannot be read: %s", path,
                     strerror(errno));
        return EXIT_FAILED;
    }
    if (out->problem != NULL)
        return EXIT_OK;
    if (fingerprint == NULL) {
        checked_compare(session, out);
    } else if (!(out->compared = strncmp(out->federation, wanted, strlen(wanted)) == 0)) {
        out->problem = "it comes from a federation with a different fingerprint";
    }
    return EXIT_OK;
}

void certificate_print_doubt(const struct checked *checked)
{
    if (!checked->compared)
        print_line("The federation's identity has not been checked, and anyone can create a "
                   "federation with that name. Get its fingerprint from a source that you "
                   "trust, and compare it with %.16s or pass it with --federation.",
                   checked->federation);
}

/* --- checking a certificate --------------------------------------------------------------- */

static void print_sentence(const json_t *summary)
{
    const json_t *by_hq = json_object_get(summary, "counted_by_hq");
    char codes[ORIGINS_MAX * (CODE_SIZE + 1) + 64] = "";
    const bool once = json_is_integer(json_object_get(summary, "members"));

    for (size_t i = 0; i < json_array_size(by_hq); i++)
        text_add(codes, sizeof codes, "%s%s",
                 i == 0 ? ", and HQ counted the members of " : ", ",
                 json_string_value(json_array_get(by_hq, i)));
    print_line("Valid. %s (fingerprint %.16s) had %lld %s at the start of %s. The figures were "
               "signed by %zu of %lld %s%s. The certificate does not prove that each member is "
               "a real person, that no one "
               "is counted twice, or when it was signed.",
               json_text(summary, "name"), json_text(summary, "federation"),
               json_count(summary, once ? "members" : "memberships"),
               once ? json_plural(summary, "members", "member", "members")
                    : json_plural(summary, "memberships", "membership", "memberships"),
               json_text(summary, "date"),
               json_array_size(json_object_get(summary, "signed_by")),
               json_count(summary, "chapters"),
               json_plural(summary, "chapters", "chapter", "chapters"), codes);
    JSON_FOR_EACH (row, json_object_get(summary, "rows"))
        if (json_object_get(row, "into") != NULL)
            print_line("%s was merging into %s. HQ counted the members who were on their way.",
                       json_text(row, "chapter"), json_text(row, "into"));
}

static enum exit_code print_details(const struct options *options, const json_t *summary)
{
    char rates[DAY_RATES_TEXT_SIZE];

    if (json_text(summary, "currency")[0] != '\0')
        print_line("%s", day_rates_text(summary, rates));
    day_note_no_vote(options, summary);
    const enum exit_code code = day_print_classes(options, summary);

    if (options->verbose && json_object_get(summary, "classes") != NULL)
        fputc('\n', stdout);
    return code;
}

/* Give each row the text "dues".  Returns false if the certificate has no dues. */
static bool add_dues(const json_t *summary)
{
    const char *currency = json_text(summary, "currency");
    const json_t *rows = json_object_get(summary, "rows");
    char text[MONEY_TEXT_SIZE];

    JSON_FOR_EACH (row, rows)
        if (json_is_integer(json_object_get(row, "amount")))
            json_set_text(row, "dues", money_format(json_count(row, "amount"), currency, text));
    return currency[0] != '\0';
}

COMMAND(certificate, "certificate", "", "FILE [--federation FINGERPRINT]",
        "verify a file made by counts certificate", WORDS(1, 1),
        "Checks a file made by counts certificate. This needs no daemon and no network.\n"
        "If the file is not valid, the command says why and the exit code is 1.\n"
        "\n"
        "  --federation FINGERPRINT  require that the file comes from this federation.\n"
        "                            chapterctl status prints the fingerprint.\n"
        "  -v                        show each chapter's figures\n"
        "\n"
        "Example:\n"
        "  chapterctl certificate july.cert\n",
        RULES({ "--federation", "federation", ARGUMENT_TEXT }));

static enum exit_code run_certificate(struct session *session, struct arguments arguments)
{
    static const struct table_column columns[] = {
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 0 },
        { "ORGANIZATIONS", "organizations", NULL, COLUMN_RIGHT, 0 },
        { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 0 },
        { "COUNTED BY", "counted_by", NULL, 0, 0 },
        { "DUES", "dues", NULL, COLUMN_RIGHT, 0 }
    };
    const struct options *options = session_options(session);
    json_auto_t *summary = NULL;
    struct checked checked;
    enum exit_code code;

    code = certificate_check_file(
        session, arguments.words[0],
        json_string_value(json_object_get(arguments.args, "federation")), &checked);
    if (code != EXIT_OK)
        return code;
    summary = checked_summary(&checked);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, summary);
    else if (checked.problem != NULL)
        report_error(options, "ask the federation for the file again", "%s is not valid: %s",
                     arguments.words[0], checked.problem);
    if (checked.problem != NULL)
        return EXIT_FAILED;
    if (options->form == OUTPUT_TEXT) {
        print_sentence(summary);
        certificate_print_doubt(&checked);
        if ((code = print_details(options, summary)) != EXIT_OK)
            return code;
    }
    if (options->form == OUTPUT_TEXT && options->verbose)
        print_line("Memberships by chapter:");
    if (options->form == OUTPUT_CSV || (options->form == OUTPUT_TEXT && options->verbose))
        return table_print_objects(options, columns, COUNT_OF(columns) - !add_dues(summary),
                                   json_object_get(summary, "rows"));
    return EXIT_OK;
}

/* --- writing a certificate ---------------------------------------------------------------- */

static enum exit_code write_file(const struct options *options, const char *path,
                                 struct slice bytes, const struct checked *checked)
{
    json_auto_t *result = NULL;
    FILE *file;
    bool written;

    if ((file = new_file_open(options, path, 0666)) == NULL)
        return EXIT_FAILED;
    written = fwrite(bytes.data, 1, bytes.size, file) == bytes.size;
    if (fclose(file) != 0 || !written) {
        report_error(options, "run df -h to check for free disk space",
                     "%s cannot be written: %s", path, strerror(errno));
        (void)unlink(path);
        return EXIT_FAILED;
    }
    result = json_pack("{so?sIss}", "file", json_string(path), "bytes", (json_int_t)bytes.size,
                       "sha256", checked->sha256);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("%s: %zu bytes, SHA-256 %s", path, bytes.size, checked->sha256);
    if (checked_singles_out(checked))
        report_warning(options, "a class has only one member in some chapter, so this file may "
                                "identify that person. Give it only to your auditor.");
    report_notice(
        options,
        "Record this hash in the minutes. The file alone does not show when it was signed.");
    return EXIT_OK;
}

COMMAND(counts_certificate, "counts", "certificate", "DATE -o FILE [--detailed]",
        "save a count date's final figures as a signed file", WORDS(1, 1),
        "HQ must have closed the date. The certificate names no people and no\n"
        "countries. Anyone can check it with chapterctl certificate FILE.\n"
        "\n"
        "  -o FILE     write the certificate to FILE\n"
        "  --detailed  include the figures by class, the rates and the voting rights\n"
        "\n"
        "Example:\n"
        "  chapterctl counts certificate 2027-07-01 -o july.cert\n",
        RULES({ "-o", "file", ARGUMENT_TEXT }, { "--detailed", "detailed", ARGUMENT_FLAG }));

static enum exit_code run_counts_certificate(struct session *session,
                                             struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *args = json_object();
    CLEANUP(issued_done) struct issued issued = { .bytes = NULL };
    enum exit_code code;

    if (!arguments_date(options, arguments.words[0], args))
        return EXIT_USAGE;
    if (json_text(arguments.args, "file")[0] == '\0') {
        report_error(options, "add -o FILE", "counts certificate needs the name of a file");
        return EXIT_USAGE;
    }
    if ((code = issued_get(session, arguments.words[0], json_flag(arguments.args, "detailed"),
                           &issued)) != EXIT_OK)
        return code;
    if (json_count(issued.reply, "linked") != 0 && !issued.checked.certificate.knows_members)
        report_warning(
            options,
            "this certificate counts a person who joined through HQ once at HQ and again at "
            "each chapter. Add --detailed for a certificate that counts each person once.");
    return write_file(options, json_text(arguments.args, "file"),
                      slice_of(issued.bytes, issued.size), &issued.checked);
}
