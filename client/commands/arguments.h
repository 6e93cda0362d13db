/* SPDX-License-Identifier: MPL-2.0 */
/* arguments.h - the words and options of a command, as the arguments of a request.
 * Each command has a row for each of its options.  Values are checked here, before anything is
 * sent. */
#ifndef CHAPTERCTL_ARGUMENTS_H
#define CHAPTERCTL_ARGUMENTS_H

#include <jansson.h>
#include <stdint.h>

#include "client/base/options.h"

enum argument_form {
    ARGUMENT_FLAG, /* no value; true */
    ARGUMENT_TEXT,
    ARGUMENT_CODE,         /* a chapter's code */
    ARGUMENT_COUNT,        /* a whole number from 0 */
    ARGUMENT_SIZE,         /* bytes: a whole number, and K, M, G or T if need be */
    ARGUMENT_SECONDS,      /* 60, 90s, 5m, 72h, 7d: as seconds */
    ARGUMENT_MILLISECONDS, /* the same, as milliseconds */
    ARGUMENT_TIME,         /* RFC 3339, a date, or how long ago: as RFC 3339 in UTC */
    ARGUMENT_LIST          /* a text that may be given again and again: as a list */
};

struct argument_rule {
    const char *name; /* "--chapter" or "-f" */
    const char *key;  /* of the request's argument */
    enum argument_form form;
};

struct arguments {
    json_t *args; /* an object */
    int word_count;
    char **words; /* those of argv that are no options */
};

/* argv[0] is the command's whole name, for messages; the words are moved to the front of argv.
 * Errors are reported; on failure there is nothing to release. */
bool arguments_parse(const struct options *options, int argc, char **argv,
                     const struct argument_rule *rules, size_t rule_count, int words_min,
                     int words_max, struct arguments *out);
void arguments_done(struct arguments *arguments);

/* FIELD=VALUE words into an object of texts; an empty value is null. */
bool arguments_fields(const struct options *options, int count, char **words,
                      json_t *out_fields);
/* Warns of field names that other nodes do not know: they may be mistyped.  consequence says
 * what becomes of such a field. */
void arguments_warn_unknown(const struct options *options, const json_t *fields,
                            const char *consequence);
/* A UUID in any case; reports what is none. */
bool arguments_id(const struct options *options, const char *word);
/* The same for what is no member; remedy: the command that lists those. */
bool arguments_id_of(const struct options *options, const char *word, const char *remedy);
/* Puts the object's "currency", if it has one, in capitals. */
bool arguments_currency(const struct options *options, json_t *object);
/* In the currency's smallest unit. */
bool arguments_amount(const struct options *options, const char *word, const char *currency,
                      int64_t *out_amount);
bool arguments_code(const struct options *options, const char *word);
/* The same for a date, which becomes the argument "date". */
bool arguments_date(const struct options *options, const char *word, json_t *args);

#endif
