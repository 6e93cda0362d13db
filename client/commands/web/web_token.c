/* SPDX-License-Identifier: MPL-2.0 */
/* web_token.c - Implement `web token`, which manages the bearer tokens of the HTTP API. */
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/web/guard.h"

static enum exit_code add_token(struct session *session, json_t *args)
{
    const struct options *options = session_options(session);
    char token[GUARD_SECRET_SIZE];
    char secret[GUARD_SECRET_SIZE];
    json_auto_t *result = NULL;
    enum exit_code exit_code;

    if (sodium_init() < 0) {
        report_error(options, NULL, "this system provides no random numbers");
        return EXIT_FAILED;
    }
    guard_new_token(token, secret);
    json_set_text(args, "secret", secret);
    if ((exit_code = session_request(session, "web.token_add", args, &result)) != EXIT_OK)
        return exit_code;
    if (options->form == OUTPUT_JSON) {
        json_auto_t *answer = json_pack("{s:s, s:s, s:s}", "name", json_text(args, "name"),
                                        "scope", json_text(args, "scope"), "token", token);

        print_json(stdout, answer);
    } else {
        puts(token);
    }
    report_notice(
        options,
        "Keep this token secret. It will not be shown again. Send it as "
        "\"Authorization: Bearer TOKEN\" to %s/api/v1 while chapterctl web is running.",
        json_text(result, "address"));
    return EXIT_OK;
}

static enum exit_code list_tokens(struct session *session, json_t *args)
{
    static const struct table_column columns[] = { { "NAME", "name", NULL, 0, 0 },
                                                   { "SCOPE", "scope", NULL, 0, 0 },
                                                   { "CREATED", "created", NULL, 0, 1 } };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    const enum exit_code exit_code = session_request(session, "web.token_list", args, &result);

    if (exit_code != EXIT_OK)
        return exit_code;
    return table_print_objects(options, columns, COUNT_OF(columns),
                               json_object_get(result, "tokens"));
}

static enum exit_code revoke_token(struct session *session, json_t *args)
{
    json_auto_t *result = NULL;
    const enum exit_code exit_code =
        session_request(session, "web.token_revoke", args, &result);

    if (exit_code != EXIT_OK)
        return exit_code;
    if (session_options(session)->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("revoked the token for %s", json_text(result, "name"));
    return EXIT_OK;
}

COMMAND(web_token, "web", "token", "add|list|revoke [NAME] [--scope SCOPE]",
        "give a program access to the HTTP API, or take it away", COMMAND_NAMES, WORDS(1, 2),
        "chapterctl web also serves an API for other programs, under /api/v1.\n"
        "\n"
        "  add NAME     create a token and print it once. The log command shows NAME\n"
        "               next to each change made with the token.\n"
        "  list         list the names and scopes of the tokens\n"
        "  revoke NAME  make a token stop working at once\n"
        "\n"
        "A new token needs one of these scopes:\n"
        "  --scope apply  only add a pending applicant, as a join form does\n"
        "  --scope check  only ask whether somebody is an active member\n"
        "  --scope read   check, and read members, changes, counts and the status\n"
        "  --scope write  also import, add, change and remove members\n"
        "\n"
        "Example:\n"
        "  chapterctl web token add website --scope check\n",
        RULES({ "--scope", "scope", ARGUMENT_TEXT }));

static enum exit_code run_web_token(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);

    const char *action = arguments.words[0];
    const bool has_name = arguments.word_count == 2;
    const bool has_scope = json_object_get(arguments.args, "scope") != NULL;

    if (has_name)
        json_set_text(arguments.args, "name", arguments.words[1]);
    if (strcmp(action, "add") == 0 && has_name && has_scope)
        return add_token(session, arguments.args);
    if (strcmp(action, "list") == 0 && !has_name && !has_scope)
        return list_tokens(session, arguments.args);
    if (strcmp(action, "revoke") == 0 && has_name && !has_scope)
        return revoke_token(session, arguments.args);
    report_error(options, "chapterctl help web token",
                 "web token needs \"add NAME --scope SCOPE\", \"list\" or \"revoke NAME\"");
    return EXIT_USAGE;
}
