/* SPDX-License-Identifier: MPL-2.0 */
/* options.h - Define chapterctl's global options and exit codes.
 *
 * main.c fills in struct options from the command line.  Commands pass it on to the functions
 * that print results, errors and progress. */
#ifndef CHAPTERCTL_OPTIONS_H
#define CHAPTERCTL_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum exit_code {
    EXIT_OK = 0,
    EXIT_FAILED = 1,
    EXIT_USAGE = 2,
    EXIT_UNREACHABLE = 3,
    EXIT_DIFFERENCES = 4,
    EXIT_UNKNOWN = 3 /* for `check` only, where 2 means a critical state */
};

enum output_form { OUTPUT_TEXT, OUTPUT_JSON, OUTPUT_CSV };

/* Callbacks that receive errors, notices and progress in place of the terminal, for example for
 * the web UI.  Any callback may be NULL. */
struct listener {
    void *context;
    void (*error)(void *context, const char *error, const char *remedy);
    /* Follows `error` if a request to the daemon failed.  code is the status code's name, and
     * refusal is the daemon's MessagePack map, or NULL if the daemon did not answer. */
    void (*failure)(void *context, const char *code, const void *refusal, size_t size);
    void (*notice)(void *context, const char *text);
    /* total is 0 if unknown. */
    void (*progress)(void *context, const char *label, uint64_t done, uint64_t total);
};

struct options {
    const struct listener *listener; /* NULL: print to the terminal */
    const char *socket_path;         /* NULL: search the default locations */
    const char *program; /* "chapterctl", with -s and the socket if that was given */
    const char *words;   /* the command line as typed, for remedies; NULL if unknown */
    enum output_form form;
    int watch_seconds; /* 0: run once */
    bool quiet;
    bool silent; /* suppress even errors, for background requests */
    bool verbose;
    bool color; /* decided by the terminal, NO_COLOR and --color */
    double timeout_seconds;
};

#endif
