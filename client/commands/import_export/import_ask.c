/* SPDX-License-Identifier: MPL-2.0 */
/* import_ask.c - Print questions and prompts on standard error, and read answers from standard
 * input. */
#include "client/commands/import_export/import_ask.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/base/interrupt.h"
#include "client/base/language.h"
#include "client/base/time.h"
#include "client/import/questions/questions.h"
#include "client/import/text.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/base/words.h"
#include "proto/members/classes.h"

#define TYPED_SIZE 1024

/* --- printing ----------------------------------------------------------------------------- */

static bool is_blocking(const json_t *question)
{
    return json_flag(question, "blocking");
}

static void print_question(const json_t *question)
{
    const json_t *samples = json_object_get(question, "samples");
    const char *text = json_text(question, "text");

    (void)fflush(stdout);
    fputc('\n', stderr);
    print_wrapped_error("", text);
    if (json_array_size(samples) == 1 &&
        strstr(text, json_string_value(json_array_get(samples, 0))) != NULL)
        return;
    for (size_t i = 0; i < json_array_size(samples); i++) {
        if (i == 0)
            fprintf(stderr, "  %s\n", _("for example:"));
        print_wrapped_error("    ", json_string_value(json_array_get(samples, i)));
    }
}

/* Print an option for a shell.  It is never wrapped, so that it can be pasted. */
static void print_option(const char *line)
{
    char quoted[WORDS_QUOTED_SIZE(TYPED_SIZE)];

    fputs(" --answer ", stderr);
    print_escaped(stderr, words_quote(quoted, sizeof quoted, line));
}

static void print_choices(const json_t *choices)
{
    JSON_FOR_EACH (choice, choices) {
        print_wrapped_error("  - ", json_text(choice, "label"));
        fputs("     ", stderr);
        print_option(json_text(choice, "answer"));
        fputc('\n', stderr);
    }
}

static void print_numbered(size_t number, const char *label)
{
    char lead[32];

    (void)snprintf(lead, sizeof lead, "%3zu) ", number);
    print_wrapped_error(lead, label);
}

/* List the values of a question about categories. */
static void print_values(const json_t *values)
{
    for (size_t i = 0; i < json_array_size(values); i++) {
        const json_t *value = json_array_get(values, i);
        const char *text = json_text(value, "value");
        const uint64_t rows = json_count(value, "rows");
        char label[TYPED_SIZE];

        (void)snprintf(label, sizeof label,
                       ngettext("%s (%llu row)%s", "%s (%llu rows)%s", rows),
                       text[0] == '\0' ? _("(empty)") : text, (unsigned long long)rows,
                       json_flag(value, "open")     ? ""
                       : json_flag(value, "member") ? _(", taken as members")
                                                    : _(", not members"));
        print_numbered(i + 1, label);
    }
}

/* Say how the values of a question about categories can get classes. */
static void print_classes(const json_t *classes)
{
    const json_t *names = json_object_get(classes, "names");
    char line[TYPED_SIZE];

    if (classes == NULL)
        return;
    print_wrapped_error("  ", _("If this column has the members' classes, add the first answer "
                                "below, and one of the others for each value:"));
    for (size_t i = 0; i <= json_array_size(names) + 1; i++) {
        if (i == 0)
            (void)snprintf(line, sizeof line, CLASS_FIELD " = %s",
                           json_text(classes, "column"));
        else
            (void)snprintf(line, sizeof line, MAP_CLASS_PREFIX "%s = VALUE",
                           i > json_array_size(names)
                               ? MAP_NONE
                               : json_string_value(json_array_get(names, i - 1)));
        fputs("     ", stderr);
        print_option(line);
        fputc('\n', stderr);
    }
}

static void print_with_options(const json_t *questions)
{
    for (size_t i = 0; i < json_array_size(questions); i++) {
        const json_t *values = json_object_get(json_array_get(questions, i), "values");

        print_question(json_array_get(questions, i));
        print_values(values);
        if (values != NULL)
            print_wrapped_error(
                "  ", _("Give one answer for each value below, or the last answer alone:"));
        print_choices(json_object_get(json_array_get(questions, i), "choices"));
        print_classes(json_object_get(json_array_get(questions, i), "classes"));
    }
    fputc('\n', stderr);
}

static const char *remedy_for(const json_t *question, const char *given)
{
    const char *answer =
        json_text(json_array_get(json_object_get(question, "choices"), 0), "answer");

    if (strcmp(json_text(question, "code"), "unusable-header") == 0)
        return _("fix the file, or add options such as --answer 'name = COLUMN' and --answer "
                 "'nothing = COLUMN'");
    if (answer[0] == '\0')
        return _("fix the file, then run the command again");
    if (given != NULL)
        return given;
    if (map_line_is(answer, "dates"))
        return _("run the command again with an --answer option for each question. You can "
                 "also give the order with --dates");
    if (map_line_is(answer, "encoding"))
        return _("run the command again with an --answer option for each question. You can "
                 "also give any encoding with --encoding NAME");
    return _("run the command again with an --answer option for each question, or put the "
             "answers in a file and add --map FILE");
}

static enum exit_code report_open(const struct options *options, json_t *questions,
                                  const char *remedy)
{
    const json_t *first = questions_first(questions);

    if (options->form == OUTPUT_JSON) {
        json_auto_t *error =
            json_pack("{s:s, s:s, s:O}", "error", json_text(first, "text"), "remedy",
                      remedy_for(first, remedy), "questions", questions);

        print_json(stderr, error);
        return EXIT_FAILED;
    }
    if (json_array_size(questions) == 1 &&
        json_array_size(json_object_get(first, "choices")) == 0) {
        print_question(first);
        report_error(options, remedy_for(first, remedy), "nothing was changed");
        return EXIT_FAILED;
    }
    print_with_options(questions);
    report_error(options, remedy_for(first, remedy),
                 ngettext("%zu question needs an answer. Nothing was changed",
                          "%zu questions need an answer. Nothing was changed",
                          json_array_size(questions)),
                 json_array_size(questions));
    return EXIT_FAILED;
}

void import_ask_report(const struct options *options, bool compare, json_t *questions)
{
    const char *text =
        _("the import goes on without the answers. To give them, run the command again "
          "with an --answer option for each question");

    if (json_array_size(questions) == 0 || options->quiet)
        return;
    if (options->form != OUTPUT_JSON) {
        print_with_options(questions);
        print_wrapped_error("", text);
    } else if (compare) {
        json_auto_t *warning = json_pack("{s:s, s:O}", "warning", text, "questions", questions);

        print_json(stderr, warning);
    }
}

/* Say what has become of the answers that were typed. */
static void report_typed(const struct options *options, const struct import_settings *settings,
                         bool remembered)
{
    /* --map would replace what was remembered. */
    const bool carried = remembered && (settings->apply || settings->map == NULL);

    if (json_array_size(settings->typed) == 0 || (carried && options->quiet))
        return;
    (void)fflush(stdout);
    if (carried)
        print_wrapped_error("", _("your answers are remembered for these columns. "
                                  "To change one, give its new line with --answer:"));
    else if (remembered)
        print_wrapped_error("", _("your answers are remembered together with the map. To use "
                                  "them, leave out --map or add these options:"));
    else
        print_wrapped_error("", _("your answers were not remembered. To give them again, add "
                                  "these options:"));
    for (size_t i = 0; i < json_array_size(settings->typed); i++) {
        const char *line = json_string_value(json_array_get(settings->typed, i));

        if (carried)
            print_wrapped_error("  ", line);
        else
            print_option(line);
    }
    if (!carried)
        fputc('\n', stderr);
}

/* --- prompting ---------------------------------------------------------------------------- */

struct dialog {
    json_t *typed;    /* map lines */
    json_t *answered; /* the choices of each question that was answered with one of them */
    json_t *skipped;  /* the same for questions whose rows are to be left out */
};

enum reply { REPLY_CHOICE, REPLY_OWN_LINE, REPLY_SKIP, REPLY_NONE };

/* Identify a question by its code, column and answers.  Its text may have counts that vary. */
static json_t *identity_of(const json_t *question)
{
    const json_t *choices = json_object_get(question, "choices");
    json_t *identity =
        json_pack("[s, s]", json_text(question, "code"), json_text(question, "column"));

    JSON_FOR_EACH (choice, choices)
        (void)json_array_append(identity, json_object_get(choice, "answer"));
    return identity;
}

static bool is_among(const json_t *identities, const json_t *question)
{
    json_auto_t *identity = identity_of(question);

    for (size_t i = 0; i < json_array_size(identities); i++)
        if (json_equal(json_array_get(identities, i), identity))
            return true;
    return false;
}

/* Read a line.  Return false at the end of the input and after Ctrl-C. */
static bool read_line(char out[TYPED_SIZE])
{
    int byte;

    if (interrupted() || fgets(out, TYPED_SIZE, stdin) == NULL)
        return false;
    if (strchr(out, '\n') != NULL)
        return true;
    out[0] = '\0';
    while ((byte = getchar()) != '\n')
        if (byte == EOF)
            return false;
    return true;
}

static bool take_own_line(struct dialog *dialog, struct slice line)
{
    char reason[MAP_REASON_SIZE];

    if (map_check(line, reason) == OK)
        return json_array_append_new(dialog->typed,
                                     json_stringn((const char *)line.data, line.size)) == 0;
    print_wrapped_error("  ", reason);
    return false;
}

/* Return the number that was typed, or 0 for any other text. */
static size_t number_of(struct slice text)
{
    char digits[8];

    if (!slice_copy_text(text, digits, sizeof digits) ||
        strspn(digits, "0123456789") != text.size)
        return 0;
    return strtoul(digits, NULL, 10);
}

/* Take the numbers of the values that are members, as in "1, 3".  0 stands for none. */
static bool take_values(struct dialog *dialog, const json_t *values, const char *text)
{
    const size_t count = json_array_size(values);
    uint64_t members = 0;
    bool any = false;

    ASSERT(count < 64);
    while (*(text += strspn(text, ", \t\r\n")) != '\0') {
        char *end;
        const unsigned long number = strtoul(text, &end, 10);

        if (!text_is_digit((uint8_t)*text) || number > count)
            return false;
        members |= UINT64_C(1) << number;
        any = true;
        text = end;
    }
    for (size_t i = 0; i < count && any; i++)
        (void)json_array_append(
            dialog->typed,
            json_object_get(json_array_get(values, i),
                            (members >> (i + 1) & 1) != 0 ? "if_member" : "if_not"));
    return any;
}

static enum reply prompt(struct dialog *dialog, const json_t *question)
{
    const json_t *choices = json_object_get(question, "choices");
    const json_t *values = json_object_get(question, "values");
    const size_t count = json_array_size(values != NULL ? values : choices);
    const size_t last = count + !is_blocking(question);
    char text[TYPED_SIZE];

    print_question(question);
    print_values(values);
    for (size_t i = 0; i < count && values == NULL; i++)
        print_numbered(i + 1, json_text(json_array_get(choices, i), "label"));
    if (last > count)
        print_numbered(last, _("Decide later"));
    for (size_t i = 0; i < json_array_size(choices) && values != NULL; i++)
        if (map_line_is(json_text(json_array_get(choices, i), "answer"), "organization")) {
            print_wrapped_error(
                "  ", _("For organizations or affiliates, first type a line such as:"));
            print_wrapped_error("    ", json_text(json_array_get(choices, i), "answer"));
            break;
        }
    for (;;) {
        struct slice typed;
        size_t number;

        if (values != NULL)
            fputs(_("Type the numbers of all that are members, 0 for none, or q to stop: "),
                  stderr);
        else if (last == 1)
            fputs(_("Type 1, or q to stop: "), stderr);
        else
            fprintf(stderr, _("Type a number from 1 to %zu, or q to stop: "), last);
        if (!read_line(text)) {
            fputc('\n', stderr);
            return REPLY_NONE;
        }
        typed = text_trim(slice_of(text, strcspn(text, "\r\n")));
        number = number_of(typed);
        if (slice_equal(typed, slice_of_text("q")) || slice_equal(typed, slice_of_text("Q")))
            return REPLY_NONE;
        if (number > count && number == last)
            return REPLY_SKIP;
        if (values != NULL && take_values(dialog, values, text))
            return REPLY_CHOICE;
        if (values == NULL && number >= 1 && number <= count &&
            json_array_append(dialog->typed,
                              json_object_get(json_array_get(choices, number - 1), "answer")) ==
                0)
            return REPLY_CHOICE;
        if (strchr(text, '=') != NULL && take_own_line(dialog, typed))
            return REPLY_OWN_LINE;
    }
}

static json_t *class_choice(const char *label, const char *name, const json_t *value)
{
    return json_pack("{s:s, s:s+++}", "label", label, "answer", MAP_CLASS_PREFIX, name, " = ",
                     json_text(value, "word"));
}

static json_t *class_question(const json_t *names, const json_t *value)
{
    json_t *choices = json_array();

    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));

        (void)json_array_append_new(choices, class_choice(name, name, value));
    }
    (void)json_array_append_new(choices, class_choice(_("No class"), MAP_NONE, value));
    return json_pack("{s:o, s:o, s:b}", "text",
                     json_sprintf(_("Which class do \"%s\" have?"), json_text(value, "value")),
                     "choices", choices, "blocking", true);
}

/* Go on from the categories that are members to their classes.  If none gets a class, the
 * column is not taken for that of the classes. */
static enum reply prompt_classes(struct dialog *dialog, const json_t *question)
{
    const json_t *classes = json_object_get(question, "classes");
    const json_t *values = json_object_get(question, "values");
    struct dialog own = { .typed = json_array() };
    enum reply reply = REPLY_CHOICE;
    bool any = json_flag(classes, "chosen");

    for (size_t i = 0; i < json_array_size(values) && reply != REPLY_NONE; i++) {
        const json_t *value = json_array_get(values, i);
        json_auto_t *asked = class_question(json_object_get(classes, "names"), value);

        if (json_object_get(value, "word") == NULL)
            continue;
        if (json_text(value, "class")[0] != '\0')
            any |= strcmp(json_text(value, "class"), MAP_NONE) != 0;
        else if (map_listed(dialog->typed, json_text(value, "if_member")))
            reply = prompt(&own, asked);
        else
            (void)json_array_append_new(
                own.typed,
                json_sprintf(MAP_CLASS_PREFIX MAP_NONE " = %s", json_text(value, "word")));
    }
    for (size_t i = 0; i < json_array_size(own.typed); i++)
        any |= !map_line_is(json_string_value(json_array_get(own.typed, i)),
                            MAP_CLASS_PREFIX MAP_NONE);
    if (any) {
        (void)json_array_extend(dialog->typed, own.typed);
        (void)json_array_append_new(
            dialog->typed, json_sprintf(CLASS_FIELD " = %s", json_text(classes, "column")));
    }
    json_decref(own.typed);
    return reply == REPLY_NONE ? REPLY_NONE : REPLY_CHOICE;
}

/* Check whether a prompt can help.  It cannot if only a change to the file settles a question,
 * or if a question has come back although it was answered. */
static bool can_prompt(const struct options *options, const struct dialog *dialog,
                       const json_t *questions)
{
    JSON_FOR_EACH (question, questions) {
        if (!is_blocking(question))
            continue;
        if (json_array_size(json_object_get(question, "choices")) == 0)
            return false;
        if (is_among(dialog->answered, question)) {
            report_warning(options, "your answer did not settle the question. Fix the file, or "
                                    "try another answer");
            return false;
        }
    }
    return true;
}

/* Check whether the last answer leaves the other questions as they are. */
static bool is_local(const struct dialog *dialog)
{
    const json_t *last = json_array_get(dialog->typed, json_array_size(dialog->typed) - 1);

    return (map_topic_of(json_string_value(last)) &
            (MAP_VALUES | MAP_CLASS | MAP_CHAPTER | MAP_COUNTRY | MAP_ACCEPT)) != 0;
}

/* Ask one round of questions.  Return false if the user gives up. */
static bool prompt_all(struct dialog *dialog, const json_t *questions)
{
    JSON_FOR_EACH (question, questions) {
        enum reply reply;

        if (!is_blocking(question) &&
            (is_among(dialog->skipped, question) || is_among(dialog->answered, question) ||
             json_array_size(json_object_get(question, "choices")) == 0))
            continue;
        reply = prompt(dialog, question);
        if (reply == REPLY_CHOICE && json_object_get(question, "classes") != NULL)
            reply = prompt_classes(dialog, question);
        if (reply == REPLY_NONE)
            return false;
        if (reply == REPLY_OWN_LINE)
            break;
        (void)json_array_append_new(reply == REPLY_SKIP ? dialog->skipped : dialog->answered,
                                    identity_of(question));
        if (reply == REPLY_CHOICE && !is_local(dialog))
            break;
    }
    return true;
}

/* --- running ------------------------------------------------------------------------------ */

bool import_ask_has_terminal(const struct options *options)
{
    const pid_t foreground = tcgetpgrp(STDIN_FILENO);

    return options->form == OUTPUT_TEXT && isatty(STDIN_FILENO) == 1 &&
           isatty(STDERR_FILENO) == 1 && (foreground <= 0 || foreground == getpgrp());
}

/* Prompt for the questions that stopped a run.  Return whether to run again. */
static bool converse(const struct options *options, struct dialog *dialog, json_t *questions,
                     struct import_settings *settings)
{
    const size_t before = json_array_size(dialog->typed);

    if (!settings->prompts || !can_prompt(options, dialog, questions)) {
        (void)report_open(options, questions, settings->remedy);
        return false;
    }
    if (!prompt_all(dialog, questions)) {
        report_error(options, "run the same command again",
                     "a question was not answered. Nothing was changed");
        return false;
    }
    settings->asks_all = json_array_size(dialog->typed) > before;
    return true;
}

enum exit_code import_ask_run(struct session *session, const struct import_settings *settings,
                              void (*restart)(void *context))
{
    const struct options *options = session_options(session);
    struct dialog dialog = { json_array(), json_array(), json_array() };
    struct import_outcome outcome = { 0 };
    struct import_settings run = *settings;
    const uint64_t began_ms = time_wall_ms();
    enum exit_code exit_code;

    run.prompts = import_ask_has_terminal(options);
    run.by_person = run.prompts;
    run.asks_all |= run.prompts;
    run.typed = dialog.typed;
    interrupt_catch();
    while ((exit_code = import_run(session, &run, &outcome)) == EXIT_FAILED &&
           outcome.stopped && converse(options, &dialog, outcome.questions, &run)) {
        json_decref(outcome.questions);
        run.previewed_ms = began_ms; /* an answer covers no edit made during the prompt */
        if (restart != NULL)
            restart(run.view.context);
    }
    interrupt_release();
    if (!run.prompts && (exit_code == EXIT_OK || exit_code == EXIT_DIFFERENCES))
        import_ask_report(options, run.compare, outcome.questions);
    report_typed(options, &run, outcome.remembered);
    json_decref(outcome.questions);
    json_decref(dialog.typed);
    json_decref(dialog.answered);
    json_decref(dialog.skipped);
    return exit_code;
}
