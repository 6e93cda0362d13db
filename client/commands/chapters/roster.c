/* SPDX-License-Identifier: MPL-2.0 */
/* roster.c - Implement the `invite` and `chapters` commands, which manage HQ's list of
 * chapters. */
#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/commands/regions.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

static const struct table_column chapter_columns[] = {
    { "CHAPTER", "chapter", NULL, 0, 0 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "STATE", "state", NULL, 0, 0 },
    { "CC", "country", NULL, 0, 5 },
    { "ADDRESS", "address", NULL, 0, 6 },
    { "EPOCH", "epoch", NULL, COLUMN_RIGHT, 7 },
    { "SIGN KEY", "sign_key", NULL, COLUMN_VERBOSE, 9 },
    { "CURVE KEY", "curve_key", NULL, COLUMN_VERBOSE, 8 },
    { "REGION", "region", NULL, COLUMN_IF_USED, 2 },
    { "TYPE", "type", NULL, COLUMN_IF_USED, 1 },
    { "DISSOLVED", "dissolved", NULL, COLUMN_IF_USED, 4 },
    { "INTO", "into", NULL, COLUMN_IF_USED, 3 },
    { "VERSION", "version", NULL, 0, 3 }
};

/* Print the reply's notes as warnings, and remove them from it. */
static void take_notes(const struct options *options, json_t *result)
{
    const json_t *notes = json_object_get(result, "notes");

    JSON_FOR_EACH (note, notes)
        if (json_is_string(note))
            report_warning(options, "%s", json_string_value(note));
    (void)json_object_del(result, "notes");
}

/* Scripts know only the state "revoked", so only people see "dissolved". */
static void name_dissolved(const struct options *options, json_t *chapter)
{
    if (options->form == OUTPUT_TEXT && json_text(chapter, "dissolved")[0] != '\0')
        json_set_text(chapter, "state", "dissolved");
}

/* Request an invitation token.  Only the token goes to stdout, so that it can be piped.  The
 * instructions go to stderr. */
static enum exit_code ask_token(struct session *session, const char *command,
                                struct arguments *arguments)
{
    static const char *const order[] = { "chapter", "expires", "token", NULL };
    const struct options *options = session_options(session);
    json_t *result = NULL;
    enum exit_code code;

    json_set_text(arguments->args, "chapter", arguments->words[0]);
    if ((code = session_request(session, command, arguments->args, &result)) != EXIT_OK)
        return code;
    take_notes(options, result);
    if (options->form != OUTPUT_TEXT)
        code = table_print_object(options, order, result);
    else {
        print_line("%s", json_text(result, "token"));
        report_notice(options,
                      "Chapter %s can use this token once, until %s. At that chapter, run: "
                      "chapterd join TOKEN --dir DIR",
                      json_text(result, "chapter"), json_text(result, "expires"));
    }
    json_decref(result);
    return code;
}

COMMAND(invite, "invite", "",
        "CHAPTER [--name N] [--country CC] [--region NAME] [--type group] [--ttl 72h]"
        " [--records-max N] [--bytes-max SIZE] [--approve]",
        "invite a new chapter to join the federation (HQ)", COMMAND_NAMES, WORDS(1, 1),
        "Prints a token, which the new chapter uses once with chapterd join. CHAPTER is\n"
        "the short code that the chapter will have, such as fr.\n"
        "\n"
        "  --name N          set the chapter's full name\n"
        "  --country CC      set the chapter's country, such as FR\n"
        "  --region NAME     put the chapter in a region, such as Europe\n"
        "  --type group      invite an interest group (see chapters edit)\n"
        "  --ttl TIME        set how long the token is valid (default: 72h)\n"
        "  --records-max N   limit the number of records that the chapter may have\n"
        "                    (default: 200000)\n"
        "  --bytes-max SIZE  limit the space that the chapter's data may take on each\n"
        "                    node (default: 256M)\n"
        "  --approve         make the chapter wait until you have compared its key and\n"
        "                    run invite approve\n"
        "\n"
        "Example:\n"
        "  chapterctl invite fr --name 'Chapter France' --country FR\n",
        RULES({ "--name", "name", ARGUMENT_TEXT }, { "--country", "country", ARGUMENT_TEXT },
              { "--region", "region", ARGUMENT_TEXT }, { "--type", "type", ARGUMENT_TEXT },
              { "--ttl", "ttl_s", ARGUMENT_SECONDS },
              { "--records-max", "records_max", ARGUMENT_COUNT },
              { "--bytes-max", "bytes_max", ARGUMENT_SIZE },
              { "--approve", "approve", ARGUMENT_FLAG }));

static enum exit_code run_invite(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);

    if (!arguments_code(options, arguments.words[0]))
        return EXIT_USAGE;
    return ask_token(session, "invite", &arguments);
}

COMMAND(chapters_rekey, "chapters", "rekey", "CHAPTER [--ttl 72h] [--approve]",
        "let a chapter rejoin after losing its keys (HQ)", WORDS(1, 1),
        "Prints a token for a chapter whose keys were lost or stolen. The chapter then\n"
        "runs chapterd join TOKEN --dir DIR with a new directory. From then on, its old\n"
        "keys no longer work.\n"
        "\n"
        "  --ttl TIME  set how long the token is valid (default: 72h)\n"
        "  --approve   make the chapter wait until you have compared its key and run\n"
        "              invite approve\n",
        RULES({ "--ttl", "ttl_s", ARGUMENT_SECONDS },
              { "--approve", "approve", ARGUMENT_FLAG }));

static enum exit_code run_chapters_rekey(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);

    if (!arguments_code(options, arguments.words[0]))
        return EXIT_USAGE;
    return ask_token(session, "chapters.rekey", &arguments);
}

static const struct table_column invitation_columns[] = {
    { "ID", "id", NULL, 0, 0 },
    { "CHAPTER", "chapter", NULL, 0, 0 },
    { "STATE", "state", NULL, 0, 0 },
    { "EXPIRES", "expires", NULL, 0, 1 },
    { "KEY", "key", NULL, COLUMN_VERBOSE, 3 },
    { "ADDRESS", "address", NULL, COLUMN_VERBOSE, 4 },
    { "NAME", "name", NULL, COLUMN_VERBOSE | COLUMN_SHRINKS, 2 },
    REGION_COLUMN,
    { "TYPE", "type", NULL, COLUMN_IF_USED, 1 }
};

/* Print the invitations.  Each key that must be compared gets its own line, so that a narrow
 * terminal does not hide it. */
static enum exit_code print_invitations(const struct options *options,
                                        const json_t *invitations)
{
    const enum exit_code code = table_print_objects(options, invitation_columns,
                                                    COUNT_OF(invitation_columns), invitations);

    for (size_t i = 0; options->form == OUTPUT_TEXT && i < json_array_size(invitations); i++) {
        const json_t *invitation = json_array_get(invitations, i);

        if (strcmp(json_text(invitation, "state"), "waiting") == 0)
            print_line("%s is awaiting approval with this key: %s",
                       json_text(invitation, "chapter"), json_text(invitation, "key"));
    }
    return code;
}

COMMAND(invite_list, "invite", "list", "",
        "list invitations and chapters awaiting approval (HQ)", COMMAND_READS, WORDS(0, 0),
        "Before you approve a chapter, compare the KEY column with the key that\n"
        "chapterd join printed at that chapter.\n");

static enum exit_code run_invite_list(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_t *invitations;
    json_auto_t *result = NULL;
    enum exit_code code;

    if ((code = session_request(session, "invite.list", arguments.args, &result)) != EXIT_OK)
        return code;
    invitations = json_sorted(json_object_get(result, "invitations"), "chapter", "expires");
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, invitations);
    } else {
        regions_hide_unused_type(invitations);
        code = print_invitations(options, invitations);
    }
    json_decref(invitations);
    return code;
}

static enum exit_code ask_of_invitation(struct session *session, struct arguments arguments,
                                        const char *command, const char *done)
{
    const struct options *options = session_options(session);
    const json_t *invitation;
    json_auto_t *result = NULL;
    enum exit_code code;

    json_set_text(arguments.args, "invitation", arguments.words[0]);
    if ((code = session_request(session, command, arguments.args, &result)) != EXIT_OK)
        return code;
    invitation = json_object_get(result, "invitation");
    if (options->form == OUTPUT_JSON)
        print_json(stdout, invitation);
    else
        print_line("%s invitation %s for %s", done, arguments.words[0],
                   json_text(invitation, "chapter"));
    return code;
}

COMMAND(invite_approve, "invite", "approve", "ID",
        "admit a chapter that is awaiting approval (HQ)", WORDS(1, 1),
        "First compare the KEY that invite list shows with the key that the chapter\n"
        "sees, for example by phone. invite list also shows the ID.\n");

static enum exit_code run_invite_approve(struct session *session, struct arguments arguments)
{
    return ask_of_invitation(session, arguments, "invite.approve", "approved");
}

COMMAND(invite_revoke, "invite", "revoke", "ID", "cancel an unused invitation (HQ)",
        WORDS(1, 1),
        "The invitation's token stops working. To find the ID, run chapterctl invite\n"
        "list.\n");

static enum exit_code run_invite_revoke(struct session *session, struct arguments arguments)
{
    return ask_of_invitation(session, arguments, "invite.revoke", "revoked");
}

COMMAND(chapters_list, "chapters", "list", "", "list the chapters of the federation",
        COMMAND_READS, WORDS(0, 0), "  -v  also show each chapter's keys\n");

static enum exit_code run_chapters_list(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_t *chapters;
    json_auto_t *result = NULL;
    enum exit_code code;

    if ((code = session_request(session, "chapters.list", arguments.args, &result)) != EXIT_OK)
        return code;
    chapters = json_object_get(result, "chapters");
    for (size_t i = 0; i < json_array_size(chapters); i++)
        name_dissolved(options, json_array_get(chapters, i));
    if (options->form != OUTPUT_JSON)
        regions_hide_unused_type(chapters);
    return table_print_objects(options, chapter_columns, COUNT_OF(chapter_columns), chapters);
}

static const char *const chapter_order[] = { "chapter", "name",        "country",   "state",
                                             "address", "records_max", "bytes_max", "until_seq",
                                             "region",  "type",        "dissolved", "into",
                                             NULL };

/* Ask the user before an irreversible action. */
typedef bool confirmation(struct session *session, const char *code);

/* Send a request about one chapter and print the reply.  confirm is NULL if the action can be
 * undone. */
static enum exit_code ask_of_chapter(struct session *session, struct arguments arguments,
                                     const char *command, const char *done,
                                     confirmation *confirm)
{
    const struct options *options = session_options(session);
    json_t *chapter;
    json_auto_t *result = NULL;
    enum exit_code code;

    if (!arguments_code(options, arguments.words[0]))
        return EXIT_USAGE;
    if (confirm != NULL && !confirm(session, arguments.words[0]))
        return EXIT_FAILED;
    json_set_text(arguments.args, "chapter", arguments.words[0]);
    if ((code = session_request(session, command, arguments.args, &result)) != EXIT_OK)
        return code;
    chapter = json_object_get(result, "chapter");
    take_notes(options, result);
    name_dissolved(options, chapter);
    if (done == NULL || options->form != OUTPUT_TEXT)
        code = table_print_object(options, chapter_order, chapter);
    else
        print_line("%s %s", done, arguments.words[0]);
    return code;
}

COMMAND(chapters_show, "chapters", "show", "CHAPTER", "show the details of one chapter",
        COMMAND_READS, WORDS(1, 1),
        "Example:\n"
        "  chapterctl chapters show fr\n");

static enum exit_code run_chapters_show(struct session *session, struct arguments arguments)
{
    return ask_of_chapter(session, arguments, "chapters.show", NULL, NULL);
}

COMMAND(chapters_suspend, "chapters", "suspend", "CHAPTER",
        "temporarily stop accepting a chapter's changes (HQ)", WORDS(1, 1),
        "Disconnects the chapter from all other nodes. Its members stay on record and\n"
        "are still counted. To end the suspension, use chapters resume.\n");

static enum exit_code run_chapters_suspend(struct session *session, struct arguments arguments)
{
    return ask_of_chapter(session, arguments, "chapters.suspend", "suspended", NULL);
}

COMMAND(chapters_resume, "chapters", "resume", "CHAPTER", "end a chapter's suspension (HQ)",
        WORDS(1, 1), "");

static enum exit_code run_chapters_resume(struct session *session, struct arguments arguments)
{
    return ask_of_chapter(session, arguments, "chapters.resume", "resumed", NULL);
}

COMMAND(chapters_revoke, "chapters", "revoke", "CHAPTER",
        "permanently exclude a chapter from the federation (HQ)", WORDS(1, 1),
        "Disconnects the chapter from all other nodes. This cannot be undone. Every\n"
        "node keeps the chapter's members as HQ has them now, and accepts no later\n"
        "changes. The chapter and its members leave the totals.\n"
        "\n"
        "The backup that HQ holds for the chapter is deleted. To save it first, run\n"
        "chapterctl chapters backup CHAPTER FILE.\n");

static enum exit_code run_chapters_revoke(struct session *session, struct arguments arguments)
{
    return ask_of_chapter(session, arguments, "chapters.revoke", "revoked", confirm_revoke);
}

COMMAND(chapters_edit, "chapters", "edit",
        "CHAPTER [--name N] [--country CC] [--region NAME] [--type group|chapter]"
        " [--records-max N] [--bytes-max N]",
        "change a chapter's name, region, type or limits (HQ)", WORDS(1, 1),
        "  --name N         set the chapter's full name\n"
        "  --country CC     set the chapter's country, such as FR\n"
        "  --region NAME    put the chapter in a region, or in none with --region ''\n"
        "  --type group     mark an interest group, whose members also belong to a\n"
        "                   chapter. From the next count date, it is reported separately\n"
        "                   and left out of dues and elections. To undo: --type chapter\n"
        "  --records-max N  limit the number of records that the chapter may have (0:\n"
        "                   no limit)\n"
        "  --bytes-max N    limit the space that the chapter's data may take on each\n"
        "                   node (0: no limit)\n"
        "\n"
        "Example:\n"
        "  chapterctl chapters edit fr --region Europe\n",
        RULES({ "--name", "name", ARGUMENT_TEXT }, { "--country", "country", ARGUMENT_TEXT },
              { "--region", "region", ARGUMENT_TEXT }, { "--type", "type", ARGUMENT_TEXT },
              { "--records-max", "records_max", ARGUMENT_COUNT },
              { "--bytes-max", "bytes_max", ARGUMENT_SIZE }));

static enum exit_code run_chapters_edit(struct session *session, struct arguments arguments)
{
    return ask_of_chapter(session, arguments, "chapters.edit", "changed", NULL);
}
