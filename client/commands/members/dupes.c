/* SPDX-License-Identifier: MPL-2.0 */
/* dupes.c - Implement `members dupes`, which finds e-mail addresses used in several chapters.
 *
 * Members who share an address within one chapter are treated as a household and not listed. */
#include <string.h>
#include <strings.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/list.h"
#include "proto/base/words.h"

#define COUNTING_SECONDS_EXTRA 60 /* after a large import HQ counts persons first */

static const struct table_column columns[] = {
    { "ID", "id", NULL, 0, 0 },           { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "CHAPTER", "chapter", NULL, 0, 0 }, { "EMAIL", "email", NULL, 0, 4 },
    { "JOINED", "joined", NULL, 0, 6 },   { "KEPT", "kept", NULL, 0, 5 }
};

/* Collect one person's memberships, starting with *member, as {email, kept, members}.  Leave
 * the next person's first membership in *member.  Return NULL at the end or after a failure. */
static json_t *next_person(struct list *sorted, json_t **member)
{
    json_auto_t *first = json_incref(*member);
    json_auto_t *members = json_array();
    json_t *person;
    bool complete = true;
    bool kept = true;

    if (first == NULL)
        return NULL;
    for (; *member != NULL &&
           strcmp(json_text(*member, "person"), json_text(first, "person")) == 0;
         *member = list_next(sorted)) {
        kept &= json_flag(*member, "kept");
        (void)json_object_del(*member, "first_email");
        complete &= json_array_append(members, *member) == 0;
    }
    if (sorted->code != EXIT_OK)
        return NULL;
    person = complete ? json_pack("{s:s, s:b, s:O}", "email", json_text(first, "email"), "kept",
                                  kept, "members", members)
                      : NULL;
    if (person == NULL)
        sorted->code = report_temporary(session_options(sorted->session), NO_MEMORY);
    return person;
}

/* Copy the memberships of the people who are in several chapters.  Each gets the address of the
 * person's first membership, by which to sort. */
static enum exit_code choose(struct list *by_person, bool all, struct list *chosen,
                             size_t *persons)
{
    json_t *next = list_next(by_person);

    for (json_t *person; (person = next_person(by_person, &next)) != NULL;
         json_decref(person)) {
        const json_t *members = json_object_get(person, "members");
        const size_t count = json_array_size(members);

        if ((!all && json_flag(person, "kept")) ||
            strcmp(json_text(json_array_get(members, 0), "chapter"),
                   json_text(json_array_get(members, count - 1), "chapter")) == 0)
            continue;
        ++*persons;
        for (size_t i = 0; i < count; i++) {
            (void)json_object_set(json_array_get(members, i), "first_email",
                                  json_object_get(person, "email"));
            list_add(chosen, json_array_get(members, i));
        }
    }
    return by_person->code != EXIT_OK ? by_person->code : chosen->code;
}

static enum exit_code print_persons_json(const struct options *options, struct list *chosen)
{
    json_t *next = list_next(chosen);
    char before = '[';

    for (json_t *person; (person = next_person(chosen, &next)) != NULL; before = ',') {
        fputc(before, stdout);
        const bool printed = print_json_part(stdout, person);

        json_decref(person);
        if (!printed)
            return report_temporary(options, NO_MEMORY);
    }
    if (chosen->code == EXIT_OK)
        puts(chosen->count == 0 ? "[]" : "]");
    return chosen->code;
}

static enum exit_code print_persons(const struct options *options, struct list *chosen,
                                    size_t count)
{
    enum exit_code code;

    if (options->form == OUTPUT_JSON)
        return print_persons_json(options, chosen);
    if ((code = list_print(chosen, options, columns, COUNT_OF(columns))) != EXIT_OK)
        return code;
    if (count == 0)
        report_notice(options, "No one belongs to several chapters, apart from any people "
                               "marked with keep. Use --all to list those.");
    else
        report_notice(options,
                      "%zu e-mail %s in several chapters. For one person, ask one chapter to "
                      "transfer its member, and "
                      "the other to run chapterctl members transfers merge ID. Or "
                      "accept this with chapterctl members dupes keep ID. For two records in "
                      "one chapter, ask it to run chapterctl members merge KEEP OTHER.",
                      count, words_plural(count, "address is", "addresses are"));
    return code;
}

static enum exit_code keep_all(struct session *session, const char *id, const json_t *members)
{
    json_auto_t *said =
        json_pack("{s:s, s:I}", "id", id, "kept", (json_int_t)json_array_size(members));

    JSON_FOR_EACH (member, members) {
        json_auto_t *args = json_pack("{s:s, s:s}", "chapter", json_text(member, "chapter"),
                                      "id", json_text(member, "id"));
        json_auto_t *result = NULL;
        const enum exit_code code =
            session_request(session, "members.dupes_keep", args, &result);

        if (code != EXIT_OK)
            return code;
    }
    if (session_options(session)->form == OUTPUT_JSON)
        print_json(stdout, said);
    else
        print_line("this person keeps their %zu memberships and will not be listed again",
                   json_array_size(members));
    return EXIT_OK;
}

static enum exit_code keep(struct session *session, struct list *chosen, const char *id)
{
    for (json_t *next = list_next(chosen); next != NULL;) {
        json_auto_t *person = next_person(chosen, &next);
        const json_t *members = json_object_get(person, "members");

        JSON_FOR_EACH (member, members)
            if (strcasecmp(json_text(member, "id"), id) == 0)
                return keep_all(session, id, members);
    }
    if (chosen->code != EXIT_OK)
        return chosen->code;
    report_error(session_options(session), "chapterctl members dupes",
                 "no member who belongs to several chapters has that id");
    return EXIT_FAILED;
}

COMMAND(members_dupes, "members", "dupes", "[keep ID] [--all]",
        "find people who belong to several chapters (HQ)", WORDS(0, 2),
        "Lists active individuals who have the same e-mail address in more than one\n"
        "chapter. The command does not transfer or remove anyone. To join two records\n"
        "within one chapter, use members merge.\n"
        "\n"
        "  keep ID  note that this person belongs to these chapters on purpose, and\n"
        "           stop listing them\n"
        "  --all    also list the people marked with keep\n",
        RULES({ "--all", "all", ARGUMENT_FLAG }));

static enum exit_code run_members_dupes(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *args = json_object();
    CLEANUP(list_done)
    struct list members = { .session = session, .sort = { "person", "chapter" } };
    CLEANUP(list_done)
    struct list chosen = { .session = session, .sort = { "first_email", "person" } };
    size_t persons = 0;
    enum exit_code code;
    bool keeps;

    keeps = arguments.word_count != 0;
    if (keeps && (arguments.word_count != 2 || strcmp(arguments.words[0], "keep") != 0)) {
        report_error(options, "chapterctl help members dupes",
                     "members dupes takes either no arguments or \"keep ID\"");
        return EXIT_USAGE;
    }
    if (keeps && !arguments_id(options, arguments.words[1]))
        return EXIT_USAGE;
    session_extend_timeout(session, COUNTING_SECONDS_EXTRA);
    if ((code = list_fetch(&members, "members.dupes", args, "members", NULL)) != EXIT_OK ||
        (code = choose(&members, keeps || json_object_get(arguments.args, "all") != NULL,
                       &chosen, &persons)) != EXIT_OK)
        return code;
    return keeps ? keep(session, &chosen, arguments.words[1])
                 : print_persons(options, &chosen, persons);
}
