/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.c - Implement `members transfers`, which lists and answers transfers. */
#include "client/commands/answer.h"
#include "client/commands/command.h"
#include "client/commands/members/transfer_batch.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/list.h"
#include "proto/base/words.h"

static const struct table_column columns[] = {
    { "ID", "id", NULL, 0, 0 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "FROM", "from", NULL, 0, 2 },
    { "TO", "to", NULL, 0, 3 },
    { "STATE", "state", NULL, 0, 0 },
    { "WHY", "why", NULL, 0, 5 },
    { "SINCE", "since", NULL, 0, 6 },
    { "EMAIL", "email", NULL, COLUMN_VERBOSE, 7 },
    { "EXPIRES", "expires", NULL, COLUMN_VERBOSE, 8 },
    { "MEMBER", "member", NULL, COLUMN_VERBOSE, 9 }
};

static enum exit_code list(struct session *session, json_t *args)
{
    const struct options *options = session_options(session);
    CLEANUP(list_done)
    struct list transfers = { .session = session, .sort = { "since", "name" } };
    CLEANUP(table_free) struct table *table = NULL;
    enum exit_code code = list_fetch(&transfers, "transfers.list", args, "transfers", NULL);
    json_t *transfer;
    size_t waiting = 0;

    if (code != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        return list_print(&transfers, options, NULL, 0);
    table = table_new(options, columns, COUNT_OF(columns));
    while ((transfer = list_next(&transfers)) != NULL) {
        waiting += json_flag(transfer, "waits");
        if (json_is_string(json_object_get(transfer, "for")))
            (void)json_object_set_new(
                transfer, "from", json_sprintf("%s (dissolved)", json_text(transfer, "for")));
        (void)json_object_update_missing(transfer, json_object_get(transfer, "fields"));
        table_row_of(table, transfer);
    }
    if ((code = transfers.code) != EXIT_OK || (code = table_print(table)) != EXIT_OK)
        return code;
    if (transfers.count == 0)
        report_notice(options, "there are no transfers from or to this chapter");
    if (waiting != 0)
        report_notice(options,
                      "%zu %s waiting for your answer. Run %s members transfers accept ID (or "
                      "refuse ID).%s",
                      waiting, words_plural(waiting, "transfer is", "transfers are"),
                      options->program,
                      waiting == 1 ? "" : " To answer them all, write all instead of ID.");
    return code;
}

/* Check whether --again would accept any of the skipped transfers. */
static bool may_overrule(const json_t *skipped)
{
    for (size_t i = 0; i < json_array_size(skipped); i++)
        if (strstr(json_text(json_array_get(skipped, i), "remedy"), "--again") != NULL)
            return true;
    return false;
}

static enum exit_code answer_all(struct session *session, json_t *args, const char *done)
{
    const struct options *options = session_options(session);
    json_auto_t *total = json_object();
    enum exit_code code = transfer_batch_run(session, "transfers.answer_all", args, total);
    const json_t *skipped = json_object_get(total, "skipped");
    const json_int_t count = json_count(total, "answered");

    if (code != EXIT_OK) {
        if (count != 0)
            report_warning(
                options, "%lld %s %s before that. Run the command again for the rest.", count,
                json_plural(total, "answered", "transfer was", "transfers were"), done);
        return code;
    }
    if (options->form == OUTPUT_JSON)
        print_json(stdout, total);
    else if (!options->quiet)
        print_line("%s %lld %s", done, count,
                   json_plural(total, "answered", "transfer", "transfers"));
    JSON_FOR_EACH (warning, json_object_get(total, "warnings"))
        report_warning(options, "%s", json_text(warning, "text"));
    if (json_flag(total, "behind"))
        report_warning(options,
                       "this node is still receiving changes from the old chapter, so more "
                       "offers may be on their way. Run the command again later.");
    code = transfer_batch_report_skipped(options, skipped);
    if (may_overrule(skipped))
        report_notice(
            options,
            "Skipped transfers keep waiting. To merge everyone who has the name and address of "
            "a member, run %s members transfers merge all. If the name differs, use merge ID. "
            "To accept the others as new members, run %s members transfers accept all --again.",
            options->program, options->program);
    return code;
}

static enum exit_code answer(struct session *session, json_t *args, const char *which,
                             const char *done)
{
    const struct options *options = session_options(session);

    if (strcmp(which, "all") == 0)
        return answer_all(session, args, done);
    if (!arguments_id(options, which))
        return EXIT_USAGE;
    if (json_object_get(args, "chapter") != NULL || json_object_get(args, "to") != NULL) {
        report_error(options, "chapterctl help members transfers",
                     "--from and --to go with \"all\", and not with an ID");
        return EXIT_USAGE;
    }
    json_set_text(args, "id", which);
    return answer_change(session, "transfers.answer", args, "transfer", done);
}

COMMAND(members_transfers, "members", "transfers",
        "[accept|merge|refuse|withdraw ID|all] [--from CHAPTER] [--to CHAPTER] [--again] "
        "[--confirm]",
        "list, accept, refuse or withdraw transfers", WORDS(0, 2),
        "Without arguments, lists the transfers from and to this chapter. The new\n"
        "chapter can accept or refuse a transfer. The old chapter can withdraw it. ID\n"
        "is the id of the transfer, or the member's id at the old chapter. With all, the\n"
        "command names the members that it had to skip, and then exits with 1.\n"
        "\n"
        "merge accepts a person whom this chapter already has, and merges them into the\n"
        "member with the same e-mail address. merge all does that only if the names are\n"
        "the same too, and otherwise works like accept all.\n"
        "\n"
        "  --from CHAPTER  list or answer only the transfers from this chapter\n"
        "  --to CHAPTER    list or answer only the transfers to this chapter\n"
        "  --again         accept the member even if this chapter erased them earlier,\n"
        "                  or already has a member with the same e-mail address\n"
        "  --confirm       withdraw the transfer even if the member has left this\n"
        "                  chapter and has not yet arrived at the new one\n"
        "\n"
        "Examples:\n"
        "  chapterctl members transfers accept ID\n"
        "  chapterctl members transfers accept all --from be\n",
        RULES({ "--again", "confirm", ARGUMENT_FLAG },
              { "--confirm", "confirm", ARGUMENT_FLAG }, { "--from", "chapter", ARGUMENT_CODE },
              { "--to", "to", ARGUMENT_CODE }));

static enum exit_code run_members_transfers(struct session *session, struct arguments arguments)
{
    static const struct {
        const char *word, *done;
    } answers[] = { { "accept", "accepted" },
                    { "merge", "accepted" },
                    { "refuse", "refused" },
                    { "withdraw", "withdrawn" } };
    const struct options *options = session_options(session);

    if (arguments.word_count == 0 && json_object_get(arguments.args, "confirm") == NULL)
        return list(session, arguments.args);
    for (size_t i = 0; arguments.word_count == 2 && i < COUNT_OF(answers); i++) {
        if (strcmp(arguments.words[0], answers[i].word) != 0)
            continue;
        json_set_text(arguments.args, "answer", answers[i].word);
        return answer(session, arguments.args, arguments.words[1], answers[i].done);
    }
    report_error(
        options, "chapterctl help members transfers",
        "members transfers takes either no arguments, or accept, merge, refuse or withdraw "
        "followed by an ID or \"all\"");
    return EXIT_USAGE;
}
