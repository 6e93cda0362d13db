/* SPDX-License-Identifier: MPL-2.0 */
/* report.c - Print errors, warnings and notices on standard error, as text or as JSON. */
#include "client/output/report.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/base/temporary.h"
#include "client/output/print.h"
#include "proto/base/advice.h"

char *report_remedy_here(const struct options *options, const char *remedy)
{
    static const char again[] = "sudo chapterctl ";
    const char *dots = strstr(remedy, " ...");
    char *text = NULL;

    if (options->words == NULL || dots == NULL || strncmp(remedy, again, sizeof again - 1) != 0)
        return advice_copy(remedy);
    return asprintf(&text, "%.*s %s%s", (int)(dots - remedy), remedy, options->words,
                    dots + 4) < 0
               ? NULL
               : text;
}

static void report_text(const char *remedy, const char *error)
{
    print_wrapped_error("chapterctl: ", error);
    if (remedy != NULL && remedy[0] != '\0')
        print_wrapped_error(_("  try: "), remedy);
}

static void print_error(const struct options *options, const char *error, const char *remedy)
{
    json_t *object = NULL;

    (void)fflush(stdout);
    if (options->form == OUTPUT_JSON)
        object = json_pack("{s:s, s:s}", "error", error, "remedy", remedy);
    if (object != NULL)
        print_json(stderr, object);
    else
        report_text(remedy, error);
    json_decref(object);
}

void report_error(const struct options *options, const char *remedy, const char *format, ...)
{
    const struct listener *listener = options->listener;
    va_list arguments;
    char *error;
    char *next;

    if (options->silent)
        return;
    next = remedy == NULL ? NULL : report_remedy_here(options, language_text(remedy));
    va_start(arguments, format);
    error = language_format(format, arguments);
    va_end(arguments);
    if (listener == NULL)
        print_error(options, error == NULL ? "out of memory" : error, next == NULL ? "" : next);
    else if (listener->error != NULL)
        listener->error(listener->context, error == NULL ? "out of memory" : error,
                        next == NULL ? "" : next);
    free(error);
    free(next);
}

/* Pass a notice to the listener, if there is one.  Return whether there is one. */
static bool tell(const struct options *options, const char *text)
{
    const struct listener *listener = options->listener;

    if (listener != NULL && listener->notice != NULL)
        listener->notice(listener->context, text);
    return listener != NULL;
}

void report_warning(const struct options *options, const char *format, ...)
{
    va_list arguments;
    json_t *object;
    char *warning;

    if (options->quiet)
        return;
    va_start(arguments, format);
    warning = language_format(format, arguments);
    va_end(arguments);
    if (warning == NULL || tell(options, warning)) {
        free(warning);
        return;
    }
    (void)fflush(stdout);
    if (options->form == OUTPUT_JSON &&
        (object = json_pack("{s:s}", "warning", warning)) != NULL) {
        print_json(stderr, object);
        json_decref(object);
    } else {
        print_wrapped_error("chapterctl: warning: ", warning);
    }
    free(warning);
}

void report_notice(const struct options *options, const char *format, ...)
{
    va_list arguments;
    char *text;

    if (options->quiet || options->form == OUTPUT_JSON)
        return;
    va_start(arguments, format);
    text = language_format(format, arguments);
    va_end(arguments);
    if (text != NULL && !tell(options, text)) {
        (void)fflush(stdout);
        print_wrapped_error("", text);
    }
    free(text);
}

enum exit_code report_temporary(const struct options *options, enum status status)
{
    if (status == OK)
        return EXIT_OK;
    if (status == NO_MEMORY || status == TOO_LARGE)
        report_error(options, NULL, "out of memory");
    else
        report_error(
            options, "choose a directory with free disk space: TMPDIR=DIR chapterctl ...",
            "cannot write temporary files in %s: %s", temporary_directory(), strerror(errno));
    return EXIT_FAILED;
}
