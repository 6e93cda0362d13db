/* SPDX-License-Identifier: MPL-2.0 */
/* dupes.c - Implement `members dupes`, which finds e-mail addresses used in several chapters.
 *
 * Members who share an address within one chapter are treated as a household and not listed. */
#include <strings.h>

#include "client/commands/answer.h"
#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/words.h"

#define COUNTING_SECONDS_EXTRA 60 /* after a large import HQ counts persons first */

static const struct table_column columns[] = {
    { "ID", "id", NULL, 0, 0 },           { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "CHAPTER", "chapter", NULL, 0, 0 }, { "EMAIL", "email", NULL, 0, 4 },
    { "JOINED", "joined", NULL, 0, 6 },   { "KEPT", "kept", NULL, 0, 5 }
};

/* Collect one person's memberships, starting at *at, as {email, kept, members}.  Return NULL if
 * they are all in one chapter. */
static json_t *next_person(const json_t *sorted, size_t *at)
{
    const json_t *first = json_array_get(sorted, *at);
    json_auto_t *members = json_array();
    json_t *member;
    bool apart = false;
    bool kept = true;

    while ((member = json_array_get(sorted, *at)) != NULL &&
           strcmp(json_text(member, "person"), json_text(first, "person")) == 0) {
        apart |= strcmp(json_text(member, "chapter"), json_text(first, "chapter")) != 0;
        kept &= json_is_true(json_object_get(member, "kept"));
        (void)json_array_append(members, member);
        ++*at;
    }
    return apart ? json_pack("{s:s, s:b, s:O}", "email", json_text(first, "email"), "kept",
                             kept, "members", members)
                 : NULL;
}

static json_t *persons_of(const json_t *members, bool all)
{
    json_auto_t *sorted = json_sorted(members, "person", "chapter");
    json_auto_t *persons = json_array();

    for (size_t at = 0; at < json_array_size(sorted);) {
        json_auto_t *person = next_person(sorted, &at);

        if (person != NULL && (all || json_is_false(json_object_get(person, "kept"))))
            (void)json_array_append(persons, person);
    }
    return json_sorted(persons, "email", "email");
}

static enum exit_code print_persons(const struct options *options, const json_t *persons)
{
    json_auto_t *rows = json_array();
    enum exit_code code;

    if (options->form == OUTPUT_JSON) {
        print_json(stdout, persons);
        return EXIT_OK;
    }
    for (size_t i = 0; i < json_array_size(persons); i++)
        (void)json_array_extend(rows, json_object_get(json_array_get(persons, i), "members"));
    code = table_print_objects(options, columns, sizeof columns / sizeof columns[0], rows);
    if (json_array_size(persons) == 0)
        report_notice(options, "No one belongs to several chapters, apart from any people "
                               "marked with keep. Use --all to list those.");
    else
        report_notice(
            options,
            "%zu %s to several chapters. Ask a chapter to remove its member, or accept this "
            "with chapterctl members dupes keep ID.",
            json_array_size(persons),
            words_plural(json_array_size(persons), "person belongs", "people belong"));
    return code;
}

static enum exit_code keep_all(struct session *session, const char *id, const json_t *members)
{
    json_auto_t *said =
        json_pack("{s:s, s:I}", "id", id, "kept", (json_int_t)json_array_size(members));

    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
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

static enum exit_code keep(struct session *session, const json_t *persons, const char *id)
{
    for (size_t i = 0; i < json_array_size(persons); i++) {
        const json_t *members = json_object_get(json_array_get(persons, i), "members");

        for (size_t k = 0; k < json_array_size(members); k++)
            if (strcasecmp(json_text(json_array_get(members, k), "id"), id) == 0)
                return keep_all(session, id, members);
    }
    report_error(session_options(session), "chapterctl members dupes",
                 "no member who belongs to several chapters has that id");
    return EXIT_FAILED;
}

enum exit_code command_members_dupes(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--all", "all", ARGUMENT_FLAG } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *args = json_object();
    json_auto_t *members = NULL;
    json_auto_t *persons = NULL;
    enum exit_code code;
    bool keeps;

    if (!arguments_parse(options, argc, argv, rules, 1, 0, 2, &arguments))
        return EXIT_USAGE;
    keeps = arguments.word_count != 0;
    if (keeps && (arguments.word_count != 2 || strcmp(arguments.words[0], "keep") != 0)) {
        report_error(options, "chapterctl help members dupes",
                     "members dupes takes either no arguments or \"keep ID\"");
        return EXIT_USAGE;
    }
    if (keeps && !arguments_id(options, arguments.words[1]))
        return EXIT_USAGE;
    session_extend_timeout(session, COUNTING_SECONDS_EXTRA);
    if ((code = answer_gather(session, "members.dupes", args, "members", &members)) != EXIT_OK)
        return code;
    persons = persons_of(members, keeps || json_object_get(arguments.args, "all") != NULL);
    return keeps ? keep(session, persons, arguments.words[1]) : print_persons(options, persons);
}
