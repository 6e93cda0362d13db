/* SPDX-License-Identifier: MPL-2.0 */
/* arguments.c - Parse a command's own options and arguments. */
#include "client/commands/arguments.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "client/base/money.h"
#include "client/base/time.h"
#include "client/import/typed_value.h"
#include "client/output/report.h"
#include "proto/base/size.h"
#include "proto/base/words.h"
#include "proto/record.h"

bool arguments_currency(const struct options *options, json_t *object)
{
    const char *text = json_string_value(json_object_get(object, "currency"));
    char currency[MONEY_CURRENCY_SIZE];

    if (text == NULL)
        return true;
    if (money_currency(text, currency))
        return json_object_set_new(object, "currency", json_string(currency)) == 0;
    report_error(options, "use the three-letter ISO 4217 code, such as EUR",
                 "\"%s\" is not a currency code", text);
    return false;
}

bool arguments_amount(const struct options *options, const char *word, const char *currency,
                      int64_t *out_amount)
{
    char example[MONEY_TEXT_SIZE];
    char remedy[MONEY_TEXT_SIZE + 80];
    const char *point;

    if (money_parse(word, currency, out_amount)) {
        if (money_is_ambiguous(word))
            report_warning(
                options,
                "the point in %s was read as a decimal point, because %s has three or more "
                "decimals. If you meant thousands, correct the amount and leave out the point.",
                word, currency);
        return true;
    }
    point = strchr(money_format(125050, currency, example), '.');
    if (money_is_ambiguous(word))
        (void)snprintf(remedy, sizeof remedy,
                       "if you mean thousands, write %.*s%s without a separator",
                       (int)strlen(word) - 4, word, word + strlen(word) - 3);
    else if (point == NULL)
        (void)snprintf(remedy, sizeof remedy,
                       "use a whole number, such as %s (%s has no decimals)", example,
                       currency);
    else
        (void)snprintf(remedy, sizeof remedy,
                       "use a number with at most %zu decimals, such as %s", strlen(point + 1),
                       example);
    report_error(options, remedy, "\"%s\" is not a valid amount", word);
    return false;
}

bool arguments_id(const struct options *options, const char *word)
{
    return arguments_id_of(options, word,
                           "chapterctl members list --search TEXT   to find the member's id");
}

bool arguments_id_of(const struct options *options, const char *word, const char *remedy)
{
    uint8_t id[ID_SIZE];

    if (uuid_parse(slice_of_text(word), id))
        return true;
    report_error(
        options, remedy,
        "\"%s\" is not a valid id. An id looks like 01890a5d-ac96-774b-bcce-b302099a8057.",
        word);
    return false;
}

bool arguments_code(const struct options *options, const char *word)
{
    if (code_valid(slice_of_text(word)))
        return true;
    report_error(options, "chapterctl chapters list   to see the chapter codes",
                 "\"%s\" is not a valid chapter code. A code starts with a letter and has at "
                 "most 15 lowercase letters, digits or hyphens.",
                 word);
    return false;
}

bool arguments_date(const struct options *options, const char *word, json_t *args)
{
    int32_t date;

    if (date_parse(slice_of_text(word), &date))
        return json_object_set_new(args, "date", json_string(word)) == 0;
    report_error(options, "chapterctl days list   to see the count dates",
                 "\"%s\" is not a valid date. Use the format YYYY-MM-DD, such as 2027-07-01.",
                 word);
    return false;
}

static const char *form_name(enum argument_form form)
{
    switch (form) {
    case ARGUMENT_COUNT:
        return "a whole number";
    case ARGUMENT_SIZE:
        return "a size in bytes, such as 4096, 256M or 2G";
    case ARGUMENT_SECONDS:
    case ARGUMENT_MILLISECONDS:
        return "a duration, such as 60, 90s, 5m, 72h or 7d";
    case ARGUMENT_TIME:
        return "a time, such as 2026-01-31, 2026-01-31T12:00:00Z or 24h (ago)";
    case ARGUMENT_DATE:
        return "a date, such as 2027-12-31";
    case ARGUMENT_FLAG:
    case ARGUMENT_TEXT:
    case ARGUMENT_CODE:
    case ARGUMENT_LIST:
        break;
    }
    return "UTF-8 text";
}

static json_t *parse_count(const char *text)
{
    char *end;
    long long number;

    if (text[0] < '0' || text[0] > '9')
        return NULL;
    errno = 0;
    number = strtoll(text, &end, 10);
    return errno != 0 || *end != '\0' ? NULL : json_integer(number);
}

/* Parse an option's value.  Return NULL if text does not have the expected format. */
static json_t *parse_value(enum argument_form form, const char *text)
{
    char formatted[TIME_TEXT_SIZE];
    uint64_t bytes;
    double seconds;
    int64_t moment;
    int32_t date;

    switch (form) {
    case ARGUMENT_FLAG:
        return json_true();
    case ARGUMENT_COUNT:
        return parse_count(text);
    case ARGUMENT_SIZE:
        return size_parse(text, &bytes) ? json_integer((json_int_t)bytes) : NULL;
    case ARGUMENT_SECONDS:
    case ARGUMENT_MILLISECONDS:
        if (!time_parse_span(text, &seconds))
            return NULL;
        return json_integer((json_int_t)(form == ARGUMENT_SECONDS ? seconds : seconds * 1000));
    case ARGUMENT_TIME:
        if (!time_parse(text, (int64_t)time(NULL), &moment))
            return NULL;
        time_format(moment, formatted);
        return json_string(formatted);
    case ARGUMENT_DATE:
        return date_parse(slice_of_text(text), &date) ? json_string(text) : NULL;
    case ARGUMENT_TEXT:
    case ARGUMENT_CODE:
    case ARGUMENT_LIST:
        break;
    }
    return json_string(text);
}

const struct argument_rule *arguments_rule(const struct argument_rule *rules, size_t count,
                                           const char *word)
{
    const size_t size = word[1] == '-' ? strcspn(word, "=") : 2;

    for (size_t i = 0; i < count; i++)
        if (strlen(rules[i].name) == size && strncmp(rules[i].name, word, size) == 0)
            return &rules[i];
    return NULL;
}

bool arguments_report_unknown(const struct options *options, const struct argument_rule *rules,
                              size_t count, const char *command, const char *word)
{
    static const char *const global[] = { "--json",  "--csv",  "--dir",
                                          "--color", "--help", "--version" };
    struct suggestion suggestion;
    char name[32];
    char remedy[128];

    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(word, "="), word);
    suggestion = words_suggest(name);
    for (size_t i = 0; i < count; i++)
        words_offer(&suggestion, rules[i].name);
    for (size_t i = 0; i < COUNT_OF(global); i++)
        words_offer(&suggestion, global[i]);
    (void)snprintf(remedy, sizeof remedy, "chapterctl help %s", command);
    if (suggestion.best != NULL)
        report_error(options, remedy, "unknown option %s; did you mean %s?", word,
                     suggestion.best);
    else
        report_error(options, remedy, "unknown option %s", word);
    return false;
}

/* Store value in args, taking ownership of it. */
static bool put_value(json_t *args, const struct argument_rule *rule, json_t *value)
{
    if (rule->form != ARGUMENT_LIST)
        return json_object_set_new(args, rule->key, value) == 0;
    if (json_object_get(args, rule->key) == NULL)
        (void)json_object_set_new(args, rule->key, json_array());
    return json_array_append_new(json_object_get(args, rule->key), value) == 0;
}

/* Parse one option and its value, if it has one.  Advance *at past both. */
static bool take_option(const struct options *options, int argc, char **argv, int *at,
                        const struct argument_rule *rules, size_t count, json_t *args)
{
    const char *word = argv[(*at)++];
    const struct argument_rule *rule = arguments_rule(rules, count, word);
    const char *value = word + (rule != NULL ? strlen(rule->name) : 0);
    json_t *parsed;

    if (rule == NULL)
        return arguments_report_unknown(options, rules, count, argv[0], word);
    if (rule->form == ARGUMENT_FLAG) {
        if (*value != '\0')
            return arguments_report_unknown(options, rules, count, argv[0], word);
    } else if (*value == '=')
        value++;
    else if (*value == '\0') {
        if (*at == argc) {
            report_error(options, "chapterctl help", "%s needs %s", rule->name,
                         form_name(rule->form));
            return false;
        }
        value = argv[(*at)++];
    }
    if (rule->form == ARGUMENT_CODE && !arguments_code(options, value))
        return false;
    if ((parsed = parse_value(rule->form, value)) == NULL || !put_value(args, rule, parsed)) {
        report_error(options, "chapterctl help", "%s needs %s, not \"%s\"", rule->name,
                     form_name(rule->form), value);
        return false;
    }
    return true;
}

static bool check_words(const struct options *options, const char *command, int count,
                        char **words, int min, int max)
{
    char remedy[128];

    if (count >= min && count <= max)
        return true;
    (void)snprintf(remedy, sizeof remedy, "chapterctl help %s", command);
    if (count < min)
        report_error(options, remedy, "%s: an argument is missing", command);
    else
        report_error(options, remedy, "%s: unexpected argument \"%s\"", command, words[max]);
    return false;
}

bool arguments_parse(const struct options *options, int argc, char **argv,
                     const struct argument_rule *rules, size_t rule_count, int words_min,
                     int words_max, bool ends_with_chapter, struct arguments *out)
{
    static const struct argument_rule chapter = { "--chapter", "chapter", ARGUMENT_CODE };
    char *code = NULL;
    json_t *args = json_object();
    bool only_words = false;
    bool ok = args != NULL;
    int count = 0;
    int at = 1;

    while (ok && at < argc) {
        char *word = argv[at];

        if (!only_words && strcmp(word, "--") == 0) {
            only_words = true;
            at++;
        } else if (!only_words && ends_with_chapter && code == NULL && word[0] == '-' &&
                   arguments_rule(&chapter, 1, word) != NULL) {
            ok = take_option(options, argc, argv, &at, &chapter, 1, args) &&
                 json_object_del(args, chapter.key) == 0;
            code = argv[at - 1] == word ? word + sizeof "--chapter" : argv[at - 1];
        } else if (!only_words && word[0] == '-' && word[1] != '\0')
            ok = take_option(options, argc, argv, &at, rules, rule_count, args);
        else {
            argv[1 + count++] = word;
            at++;
        }
    }
    if (code != NULL)
        argv[1 + count++] = code;
    if (ok && count - 1 == words_max && code_valid(slice_of_text(argv[count])) &&
        arguments_rule(rules, rule_count, chapter.name) != NULL &&
        json_object_get(args, chapter.key) == NULL)
        ok = put_value(args, &chapter, json_string(argv[count--]));
    ok = ok && check_words(options, argv[0], count, argv + 1, words_min, words_max);
    if (!ok) {
        json_decref(args);
        return false;
    }
    out->args = args;
    out->words = argv + 1;
    out->word_count = count;
    return true;
}

void arguments_done(struct arguments *arguments)
{
    json_decref(arguments->args);
    arguments->args = NULL;
}

static bool take_field(const struct options *options, const char *word, json_t *fields)
{
    const char *equals = strchr(word, '=');
    json_t *value;
    char *name;
    bool ok;

    if (equals == NULL || equals == word || equals - word > FIELD_NAME_MAX) {
        report_error(options, "chapterctl help members",
                     "\"%s\" is not in the format FIELD=VALUE", word);
        return false;
    }
    if ((name = strndup(word, (size_t)(equals - word))) == NULL)
        return false;
    value = typed_value(name, equals + 1);
    ok = json_object_get(fields, name) == NULL && value != NULL &&
         json_object_set(fields, name, value) == 0;
    if (!ok)
        report_error(options, "give each field only once, and use UTF-8 text",
                     "\"%s\" repeats a field or is not valid UTF-8", word);
    json_decref(value);
    free(name);
    return ok;
}

bool arguments_fields(const struct options *options, int count, char **words,
                      json_t *out_fields)
{
    for (int i = 0; i < count; i++)
        if (!take_field(options, words[i], out_fields))
            return false;
    return true;
}
