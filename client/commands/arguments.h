/* SPDX-License-Identifier: MPL-2.0 */
/* arguments.h - Parse and validate a command's options and arguments.
 *
 * Each command describes its options with rules, which command_run() passes to
 * arguments_parse().  The options become a JSON object, ready to send to the daemon.  Invalid
 * values are reported before anything is sent. */
#ifndef CHAPTERCTL_ARGUMENTS_H
#define CHAPTERCTL_ARGUMENTS_H

#include <jansson.h>
#include <stdint.h>

#include "client/base/options.h"

enum argument_form {
    ARGUMENT_FLAG, /* no value; true */
    ARGUMENT_TEXT,
    ARGUMENT_CODE,         /* a chapter's code */
    ARGUMENT_COUNT,        /* a whole number, 0 or greater */
    ARGUMENT_SIZE,         /* bytes, with an optional suffix K, M, G or T */
    ARGUMENT_SECONDS,      /* 60, 90s, 5m, 72h or 7d, converted to seconds */
    ARGUMENT_MILLISECONDS, /* the same, converted to milliseconds */
    ARGUMENT_TIME,         /* a time, a date or a duration ago, converted to RFC 3339 in UTC */
    ARGUMENT_DATE,         /* YYYY-MM-DD */
    ARGUMENT_LIST          /* text that may be repeated, collected in an array */
};

struct argument_rule {
    const char *name; /* "--chapter" or "-f" */
    const char *key;  /* the key in the request's arguments */
    enum argument_form form;
};

struct arguments {
    json_t *args; /* an object */
    int word_count;
    char **words; /* the arguments that are not options */
};

/* Parse argv by the rules.  argv[0] is the command's full name, for messages.  Arguments that
 * are not options are moved to the front of argv.  On failure, report the error and return
 * false with nothing to release.
 *
 * "--chapter fr" may replace a last word that is a chapter, and vice versa. */
bool arguments_parse(const struct options *options, int argc, char **argv,
                     const struct argument_rule *rules, size_t rule_count, int words_min,
                     int words_max, bool ends_with_chapter, struct arguments *out);
void arguments_done(struct arguments *arguments);
/* Return the rule for an option such as "--by", "--by=kind" or "-n5", or NULL. */
const struct argument_rule *arguments_rule(const struct argument_rule *rules, size_t count,
                                           const char *word);
/* Report an unknown option, suggest a similar one, and return false. */
bool arguments_report_unknown(const struct options *options, const struct argument_rule *rules,
                              size_t count, const char *command, const char *word);

/* Add FIELD=VALUE arguments to an object, as strings.  An empty value becomes null. */
bool arguments_fields(const struct options *options, int count, char **words,
                      json_t *out_fields);
/* Check that word is a member's id (a UUID, in either case).  Report an error if it is not. */
bool arguments_id(const struct options *options, const char *word);
/* Like arguments_id(), for other kinds of record.  remedy is the command that lists their
 * ids. */
bool arguments_id_of(const struct options *options, const char *word, const char *remedy);
/* Validate the object's "currency", if it has one, and convert it to upper case. */
bool arguments_currency(const struct options *options, json_t *object);
/* Parse an amount into the currency's smallest unit. */
bool arguments_amount(const struct options *options, const char *word, const char *currency,
                      int64_t *out_amount);
bool arguments_code(const struct options *options, const char *word);
/* Validate a date and store it in args under "date". */
bool arguments_date(const struct options *options, const char *word, json_t *args);

#endif
