/* SPDX-License-Identifier: MPL-2.0 */
/* completion.c - Implement `completion`, which provides Tab completion for bash, zsh and fish.
 *
 * The shell scripts contain no command names.  On each Tab they run `chapterctl completion
 * offer -- WORDS`, which reads the commands' definitions, so they never get out of date. */
#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/commands/import_export/review_groups.h"
#include "client/commands/usage.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/record.h"

#define ASK_SECONDS 1.0 /* short, because a person is waiting */

/* --- the scripts ----------------------------------------------------------------------- */

/* Each suggestion is a line with the word, a tab and a description.  A line with only ":" asks
 * the shell to complete file names. */

/* Bash splits words at = and :, and expects only the part after them. */
static const char bash_script[] =
    "# SPDX-License-Identifier: MPL-2.0\n"
    "# Completion of chapterctl for bash; chapterctl completion bash prints it.\n"
    "_chapterctl()\n"
    "{\n"
    "    local line=${COMP_LINE:0:COMP_POINT} words=() gap word text i\n"
    "    for ((i = 0; i <= COMP_CWORD; i++)); do\n"
    "        gap=${line%%[![:space:]]*}\n"
    "        line=${line#\"$gap\"}\n"
    "        word=${COMP_WORDS[i]}\n"
    "        ((i < COMP_CWORD)) || word=$line\n"
    "        line=${line#\"$word\"}\n"
    "        if [[ $gap || i -eq 0 ]]; then\n"
    "            words+=(\"$word\")\n"
    "        else\n"
    "            words[${#words[@]} - 1]+=$word\n"
    "        fi\n"
    "    done\n"
    "    line=${words[${#words[@]} - 1]}\n"
    "    COMPREPLY=()\n"
    "    while IFS=$'\\t' read -r word text; do\n"
    "        if [[ $word == : ]]; then\n"
    "            compopt -o filenames 2>/dev/null\n"
    "            while IFS= read -r word; do\n"
    "                COMPREPLY+=(\"$word\")\n"
    "            done < <(compgen -f -- \"${line##*=}\")\n"
    "        else\n"
    "            [[ $word != *= ]] || compopt -o nospace 2>/dev/null\n"
    "            COMPREPLY+=(\"${word#\"${line%\"${line##*=}\"}\"}\")\n"
    "        fi\n"
    "    done < <(\"${words[0]}\" completion offer -- \"${words[@]:1}\" 2>/dev/null)\n"
    "}\n"
    "complete -F _chapterctl chapterctl\n";

static const char zsh_script[] =
    "#compdef chapterctl\n"
    "# SPDX-License-Identifier: MPL-2.0\n"
    "# Completion of chapterctl for zsh; chapterctl completion zsh prints it.\n"
    "_chapterctl()\n"
    "{\n"
    "    local word text\n"
    "    local -a offers\n"
    "    while IFS=$'\\t' read -r word text; do\n"
    "        case $word in\n"
    "        :) _files ;;\n"
    "        *=) compadd -S '' -- \"$word\" ;;\n"
    "        *) offers+=(\"${word//:/\\\\:}:$text\") ;;\n"
    "        esac\n"
    "    done < <(\"${(Q)words[1]}\" completion offer -- \"${(@Q)words[2,CURRENT-1]}\" "
    "\"${(Q)PREFIX}\" 2>/dev/null)\n"
    "    (( $#offers )) && _describe -t offers chapterctl offers\n"
    "}\n"
    "if [[ $funcstack[1] == _chapterctl ]]; then\n"
    "    _chapterctl \"$@\"\n"
    "else\n"
    "    compdef _chapterctl chapterctl\n"
    "fi\n";

static const char fish_script[] =
    "# SPDX-License-Identifier: MPL-2.0\n"
    "# Completion of chapterctl for fish; chapterctl completion fish prints it.\n"
    "function __chapterctl_offers\n"
    "    set -l words (commandline -opc)\n"
    "    set -l word (commandline -ct)\n"
    "    set -l program $words[1]\n"
    "    set -e words[1]\n"
    "    $program completion offer -- $words \"$word\" 2>/dev/null | while read -l offer\n"
    "        if test \"$offer\" = :\n"
    "            __fish_complete_path \"$word\"\n"
    "        else\n"
    "            echo $offer\n"
    "        end\n"
    "    end\n"
    "end\n"
    "complete -c chapterctl -f -a '(__chapterctl_offers)'\n";

static const struct {
    const char *shell;
    const char *text;
} scripts[] = { { "bash", bash_script }, { "zsh", zsh_script }, { "fish", fish_script } };

/* --- suggestions ----------------------------------------------------------------------- */

/* The words before the cursor; the last one is being typed and may be empty. */
struct typed {
    const struct options *options;
    int count;
    char **words;
};

static const char *partial(const struct typed *typed)
{
    return typed->words[typed->count - 1];
}

/* Suggest a word if it matches what was typed.  lead is a prefix within the same shell word,
 * such as "--color=". */
static void offer(const struct typed *typed, struct slice lead, struct slice word,
                  const char *summary)
{
    const char *begun = partial(typed);
    const size_t size = strlen(begun);
    char text[128];

    if (snprintf(text, sizeof text, "%.*s%.*s", (int)lead.size, (const char *)lead.data,
                 (int)word.size, (const char *)word.data) >= (int)sizeof text ||
        strncmp(text, begun, size) != 0)
        return;
    fputs(text, stdout);
    if (summary[0] != '\0') {
        fputc('\t', stdout);
        print_escaped(stdout, summary);
    }
    fputc('\n', stdout);
}

static void offer_text(const struct typed *typed, const char *word, const char *summary)
{
    offer(typed, slice_of_text(""), slice_of_text(word), summary);
}

/* Suggest chapter codes, or nothing if the daemon does not answer quickly. */
static void offer_chapters(const struct typed *typed, struct slice lead)
{
    CLEANUP(session_close) struct session *session = NULL;
    struct options options = *typed->options;
    json_t *args = json_object();
    json_t *result = NULL;
    const json_t *chapters;

    options.silent = true;
    options.timeout_seconds = ASK_SECONDS;
    if (args != NULL && session_open(&options, &session) == OK &&
        session_request(session, "chapters.list", args, &result) == EXIT_OK) {
        chapters = json_object_get(result, "chapters");
        JSON_FOR_EACH (chapter, chapters)
            offer(typed, lead, slice_of_text(json_text(chapter, "chapter")),
                  json_text(chapter, "name"));
    }
    json_decref(result);
    json_decref(args);
}

static void offer_groups(const struct typed *typed)
{
    for (size_t i = 0; review_group_code(i) != NULL; i++)
        offer_text(typed, review_group_code(i), "");
}

static void offer_kinds(const struct typed *typed, struct slice lead)
{
    for (int kind = KIND_NONE + 1; kind < KIND_COUNT; kind++)
        offer(typed, lead, slice_of_text(member_kind_name((enum member_kind)kind)), "");
}

static void offer_statuses(const struct typed *typed, struct slice lead)
{
    for (int status = MEMBER_NONE + 1; status < MEMBER_STATUS_COUNT; status++)
        offer(typed, lead, slice_of_text(member_status_name((enum member_status)status)), "");
}

/* Complete "FIELD=VALUE..." and "FIELD=TIER..." with the standard fields, then their values. */
static void offer_fields(const struct typed *typed, bool tiers)
{
    static const char *const tier_names[] = { "federation", "hq", "chapter" };
    const char *begun = partial(typed);
    const char *equals = strchr(begun, '=');
    const struct slice lead =
        slice_of(begun, equals != NULL ? (size_t)(equals - begun) + 1 : 0);
    size_t count;
    const struct field_rule *rules = field_rules(&count);
    char name[FIELD_NAME_MAX + 2];

    for (size_t i = 0; i < count && equals == NULL; i++)
        if (snprintf(name, sizeof name, "%s=", rules[i].name) < (int)sizeof name)
            offer_text(typed, name, "");
    for (size_t i = 0; i < COUNT_OF(tier_names) && tiers && lead.size > 0; i++)
        offer(typed, lead, slice_of_text(tier_names[i]), "");
    if (!tiers && slice_is_text(lead, "kind="))
        offer_kinds(typed, lead);
    else if (!tiers && slice_is_text(lead, "status="))
        offer_statuses(typed, lead);
}

/* Suggest a lowercase choice literally.  An uppercase choice is a placeholder, and gets
 * suggestions only if its values can be listed (a date, for example, cannot). */
static void offer_choice(const struct typed *typed, struct slice option, struct slice lead,
                         struct slice choice)
{
    const uint8_t first = choice.data[0];

    if ((first >= 'a' && first <= 'z') || slice_is_text(choice, "-"))
        offer(typed, lead, choice, "");
    else if (slice_is_text(choice, "CHAPTER") || slice_is_text(choice, "C"))
        offer_chapters(typed, lead);
    else if (slice_is_text(choice, "FILE") || slice_is_text(choice, "SOCKET") ||
             slice_is_text(choice, "DIR"))
        puts(":");
    else if (slice_is_text(choice, "GROUP") && option.size == 0)
        offer_groups(typed);
    else if (slice_is_text(choice, "FIELD=VALUE...") || slice_is_text(choice, "FIELD=TIER..."))
        offer_fields(typed, slice_is_text(choice, "FIELD=TIER..."));
    else if (slice_is_text(option, "--kind"))
        offer_kinds(typed, lead);
    else if (slice_is_text(option, "--status"))
        offer_statuses(typed, lead);
}

static void offer_value(const struct typed *typed, struct slice option, struct slice lead,
                        struct slice value)
{
    struct slice choice;

    while (usage_choice(&value, &choice))
        offer_choice(typed, option, lead, choice);
}

/* --- cursor position ------------------------------------------------------------------- */

/* Find the option in usage that word names, with or without an attached value
 * (--color=auto). */
static bool find_option(const char *usage, const char *word, struct usage_part *out_part)
{
    while (usage_next(&usage, out_part))
        if (out_part->option.size > 0 &&
            strncmp(word, (const char *)out_part->option.data, out_part->option.size) == 0 &&
            (word[out_part->option.size] == '\0' || word[out_part->option.size] == '=' ||
             out_part->option.size == 2))
            return true;
    return false;
}

static bool find_global(const char *word, struct usage_part *out_part)
{
    size_t count;
    const struct command_option *rows = command_options(&count);

    for (size_t i = 0; i < count; i++)
        if (find_option(rows[i].usage, word, out_part))
            return true;
    return false;
}

/* Return whether the option's value is the next word. */
static bool takes_next(const struct usage_part *part, const char *word)
{
    return part->value.size > 0 && !part->attached && word[part->option.size] == '\0';
}

static void offer_globals(const struct typed *typed)
{
    size_t count;
    const struct command_option *rows = command_options(&count);
    struct usage_part part;

    for (size_t i = 0; i < count; i++) {
        const char *usage = rows[i].usage;

        if (!usage_next(&usage, &part))
            continue;
        if (part.attached && part.option.size > 2) /* --color= */
            offer_value(typed, part.option, slice_of(part.option.data, part.option.size + 1),
                        part.value);
        else
            offer(typed, slice_of_text(""), part.option, rows[i].summary);
    }
}

/* Suggest the command's options that were not given yet, and the global ones. */
static void offer_options(const struct typed *typed, const char *usage, int first)
{
    struct usage_part part;

    while (usage_next(&usage, &part)) {
        bool given = part.option.size == 0;

        for (int i = first; i < typed->count - 1 && !given; i++)
            given = slice_is_text(part.option, typed->words[i]);
        if (!given)
            offer(typed, slice_of_text(""), part.option, "");
    }
    offer_globals(typed);
    offer_text(typed, "--help", "");
}

/* Suggest values for the positional argument with this index, counted from 0. */
static bool offer_place(const struct typed *typed, const char *usage, int place)
{
    struct usage_part part;

    while (usage_next(&usage, &part))
        if (part.option.size == 0 && (place-- == 0 || usage_repeats(part.value))) {
            offer_value(typed, part.option, slice_of_text(""), part.value);
            return true;
        }
    return false;
}

/* Complete the arguments of a command, which start at words[first]. */
static void offer_arguments(const struct typed *typed, const struct command *command, int first)
{
    const int last = typed->count - 1;
    struct usage_part part;
    const char *equals;
    bool only_words = false;
    int place = 0;

    for (int i = first; i < last; i++) {
        const char *word = typed->words[i];

        if (only_words || word[0] != '-' || word[1] == '\0')
            place++;
        else if (strcmp(word, "--") == 0)
            only_words = true;
        else if (find_option(command->usage, word, &part) && takes_next(&part, word) &&
                 ++i == last) {
            offer_value(typed, part.option, slice_of_text(""), part.value);
            return;
        }
    }
    equals = strchr(partial(typed), '=');
    if (only_words || partial(typed)[0] != '-') {
        /* A chapter that is being invited has no existing code to suggest. */
        if (command != &command_invite && !offer_place(typed, command->usage, place) &&
            !only_words)
            offer_options(typed, command->usage, first);
    } else if (equals != NULL && find_option(command->usage, partial(typed), &part))
        offer_value(typed, part.option,
                    slice_of(partial(typed), (size_t)(equals - partial(typed)) + 1),
                    part.value);
    else
        offer_options(typed, command->usage, first);
}

static void offer_nouns(const struct typed *typed)
{
    size_t count;
    const struct command *const *commands = command_list(&count);

    for (size_t i = 0; i < count; i++) {
        bool first = true;

        for (size_t j = 0; j < i && first; j++)
            first = strcmp(commands[j]->noun, commands[i]->noun) != 0;
        if (first)
            offer_text(typed, commands[i]->noun,
                       commands[i]->verb[0] == '\0' ? language_text(commands[i]->summary) : "");
    }
}

/* Complete what follows the noun words[at]: its verbs, or the arguments of the command. */
static void offer_after(const struct typed *typed, int at)
{
    const bool of_help = at > 0 && strcmp(typed->words[at - 1], "help") == 0;
    size_t count;
    const struct command *const *commands = command_list(&count);
    const struct command *plain = NULL;

    for (size_t i = 0; i < count; i++) {
        if (strcmp(commands[i]->noun, typed->words[at]) != 0)
            continue;
        if (commands[i]->verb[0] == '\0')
            plain = commands[i];
        else if (at + 2 == typed->count)
            offer_text(typed, commands[i]->verb, language_text(commands[i]->summary));
        else if (strcmp(commands[i]->verb, typed->words[at + 1]) == 0) {
            if (!of_help)
                offer_arguments(typed, commands[i], at + 2);
            return;
        }
    }
    if (plain != NULL && !of_help)
        offer_arguments(typed, plain, at + 1);
}

/* Complete the last word of argv, whose first word is ignored. */
static void offer_all(struct options options, int argc, char **argv)
{
    struct command_line line;
    const int last = command_split(argc - 1, argv, &options, &line);
    const struct typed typed = { &options, last + 1, argv };
    const int at = line.named > 0 && strcmp(argv[0], "help") == 0;
    struct usage_part part;

    argv[last] = argv[argc - 1];
    if (at == 1 && last == 1)
        offer_text(&typed, "all", "");
    if (line.unfinished != NULL && find_global(line.unfinished, &part))
        offer_value(&typed, part.option, slice_of_text(""), part.value);
    else if (at < line.named)
        offer_after(&typed, at);
    else if (partial(&typed)[0] == '-')
        offer_globals(&typed);
    else
        offer_nouns(&typed);
}

COMMAND(completion, "completion", "", "bash|zsh|fish",
        "print a script that adds Tab completion to your shell", COMMAND_UNPARSED, WORDS(1, 1),
        "The script completes commands, options and chapter codes. The chapterd package\n"
        "installs it for you. To load it by hand in bash, run:\n"
        "  source <(chapterctl completion bash)\n");

static enum exit_code run_completion(struct session *session, struct arguments raw)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    const char *text = NULL;
    json_t *value;

    if (raw.word_count > 3 && strcmp(raw.words[1], "offer") == 0 &&
        strcmp(raw.words[2], "--") == 0) {
        offer_all(*options, raw.word_count - 2, raw.words + 2);
        return EXIT_OK;
    }
    if (!command_parse(options, &command_completion, raw.word_count, raw.words, &arguments))
        return EXIT_USAGE;
    for (size_t i = 0; i < COUNT_OF(scripts); i++)
        if (strcmp(scripts[i].shell, arguments.words[0]) == 0)
            text = scripts[i].text;
    if (text == NULL) {
        report_error(options, "chapterctl completion bash",
                     "\"%s\" is not a supported shell (use bash, zsh or fish)",
                     arguments.words[0]);
        return EXIT_USAGE;
    }
    if (options->form != OUTPUT_JSON) {
        fputs(text, stdout);
        return EXIT_OK;
    }
    value = json_pack("{ss,ss}", "shell", arguments.words[0], "script", text);
    if (value == NULL)
        return EXIT_FAILED;
    print_json(stdout, value);
    json_decref(value);
    return EXIT_OK;
}
