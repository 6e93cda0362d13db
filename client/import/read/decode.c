/* SPDX-License-Identifier: MPL-2.0 */
/* decode.c - Weigh the file's bytes against --encoding and the map. */
#include "client/import/read/decode.h"

#include <errno.h>
#include <string.h>

#include "client/import/read/input.h"
#include "client/import/settings.h"
#include "client/output/report.h"

static enum exit_code report_unsupported(const struct import *import, const char *given)
{
    if (given != NULL)
        report_error(import->options,
                     "use a name such as Windows-1250 or IBM852, or leave out --encoding to "
                     "detect the encoding automatically",
                     "this system cannot read lists in the encoding \"%s\"", given);
    else
        report_error(import->options,
                     "save the file as \"CSV UTF-8\", or install the C library's converters "
                     "(libc-gconv-modules-extra or glibc-gconv-extra)",
                     "%s is not in UTF-8, and this system cannot convert it", import->path);
    return EXIT_FAILED;
}

static enum exit_code open_named(const struct import *import, const char *name, bool marked,
                                 struct csv_encoding *out_encoding)
{
    return csv_encoding_open(name, marked, out_encoding) == OK
               ? EXIT_OK
               : report_unsupported(import, name);
}

/* Show one cell in each candidate encoding, so that the user can pick the right one. */
static enum exit_code ask(struct import *import)
{
    const struct csv_guess *const guess = &import->input.guess;

    questions_add(&import->questions, "encoding", SLICE_NONE,
                  "The character encoding of %s is not clear. If no spelling is right, save "
                  "the file as \"CSV UTF-8\". Which spelling is right?",
                  import->path);
    for (size_t i = 0; i < guess->count; i++)
        questions_choice(&import->questions, "encoding",
                         slice_of_text(guess->readings[i].encoding), "\"%s\" in %s",
                         guess->readings[i].example, guess->readings[i].encoding);
    return state_check_questions(import);
}

/* Servers declare UTF-8 or ASCII by default, but the bytes have ruled those out.  To iconv, a
 * slash begins options that would hide invalid bytes. */
static bool open_declared(const struct import *import, struct csv_encoding *out_encoding)
{
    const char *const name = import->settings->declared_encoding;

    return name != NULL && strncasecmp(name, "UTF", 3) != 0 &&
           strcasestr(name, "ASCII") == NULL && strchr(name, '/') == NULL &&
           csv_encoding_open(name, false, out_encoding) == OK;
}

enum exit_code decode_choose(struct import *import, const struct csv_source *text,
                             struct csv_encoding *out_encoding)
{
    const struct slice answer = map_setting(import->map, "encoding");
    struct csv_guess *const guess = &import->input.guess;
    const struct csv_reading *const reading = &guess->readings[0];
    char name[2 * CSV_ENCODING_NAME_SIZE];
    enum status status;

    if (import->encoding != NULL)
        return open_named(import, import->encoding, false, out_encoding);
    if (answer.size > 0) {
        (void)snprintf(name, sizeof name, "%.*s", (int)answer.size, (const char *)answer.data);
        return open_named(import, name, false, out_encoding);
    }
    if ((status = csv_guess(text, input_names_column, import, guess)) == UNSUPPORTED)
        return report_unsupported(import, NULL);
    if (status != OK)
        return status == IO ? input_report_unreadable(import, errno) : state_no_memory(import);
    if (!guess->certain)
        return open_declared(import, out_encoding) ? EXIT_OK : ask(import);
    notices_add(&import->notices, 0, NULL, "encoding-guessed",
                "the file was read in the encoding %s, which gives text such as \"%s\"",
                reading->encoding, reading->example);
    return open_named(import, reading->encoding, false, out_encoding);
}

/* Reconcile --encoding with what the bytes show.  A file that was saved again as Unicode would
 * be garbled by the option that suited it before. */
static const char *weigh_option(struct import *import, const struct csv_found *found)
{
    const char *const given = import->encoding;

    if (given == NULL)
        return found->name;
    if (found->sure && strncasecmp(given, "UTF", 3) != 0) {
        notices_add(&import->notices, 0, NULL, "encoding-ignored",
                    "the file is in %s, so the encoding %s was not used", found->name, given);
        return found->name;
    }
    if (strcasecmp(given, "UTF-16") != 0)
        return given;
    return found->name != NULL && strncmp(found->name, "UTF-16", 6) == 0 ? found->name
                                                                         : "UTF-16LE";
}

enum exit_code decode_file(struct import *import)
{
    struct csv_input *const input = &import->input;
    struct csv_found found;
    enum exit_code exit_code;
    enum status status;
    const char *name;
    bool reading;

    if (csv_encoding_find(&input->source, &found) != OK)
        return input_report_unreadable(import, errno);
    name = weigh_option(import, &found);
    exit_code = name != NULL ? open_named(import, name, found.marked, &input->encoding)
                             : decode_choose(import, &input->source, &input->encoding);
    if (exit_code != EXIT_OK || (status = csv_input_decode(input, &reading)) == OK)
        return exit_code;
    return reading && status == IO ? input_report_unreadable(import, errno)
                                   : state_spool_failed(import, status);
}
