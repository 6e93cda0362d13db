/* SPDX-License-Identifier: MPL-2.0 */
/* web.c - Implement the `web` commands, which serve the web UI and manage personal links to it.
 *
 * The server process has no access to the keys or the database. */
#include <errno.h>
#include <locale.h>
#include <stdio.h>
#include <string.h>

#include "client/base/confine.h"
#include "client/base/interrupt.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/log_stream.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/web/reply.h"
#include "client/web/web.h"
#include "proto/token.h"

#define ADDRESS_DEFAULT "127.0.0.1:7450"
#define LOOK_MS 1000 /* how often to check for a signal */

static enum exit_code report_address(const struct options *options, const char *address,
                                     enum status status)
{
    report_error(options,
                 status == DENIED ? "chapterctl web --listen ADDRESS --origin URL   (URL is "
                                    "the address of the HTTPS proxy that browsers use)"
                                  : "chapterctl web --listen 127.0.0.1:7451",
                 status == INVALID ? "%s is not in the format HOST:PORT"
                 : status == DENIED
                     ? "cannot listen on %s. Either the system does not allow it, or other "
                       "computers can reach it, which requires --origin."
                     : "cannot listen on %s because another program is using it",
                 address);
    return status == INVALID ? EXIT_USAGE : EXIT_FAILED;
}

static bool load_files(const struct options *options, struct web_files *files)
{
    char path[PATH_MAX] = "";
    const enum status status = web_files_load(files, path);

    if (status != OK)
        report_error(options, "reinstall chapterd", "cannot load the web UI from %s: %s", path,
                     status == INVALID ? "this type of file is not supported"
                                       : strerror(errno));
    return status == OK;
}

static bool make_guard(const struct options *options, struct guard *guard, uint16_t port,
                       const char *origin)
{
    if (guard_init(guard, port, origin) == OK)
        return true;
    report_error(options, "chapterctl web --origin https://members.example.org",
                 "%s is not a valid server address for --origin", origin);
    return false;
}

/* Print the address with its token, on one line regardless of the terminal's width. */
static void print_address(const struct options *options, const char *place, const char *token)
{
    char link[GUARD_LINK_SIZE];

    guard_link(place, token, link);
    if (options->form == OUTPUT_JSON) {
        json_auto_t *answer = json_pack("{s:s, s:s}", "address", link, "token", token);

        print_json(stdout, answer);
    } else {
        print_escaped(stdout, link);
        putchar('\n');
    }
    (void)fflush(stdout);
}

/* Tell the daemon where the web UI is served, so that personal links point here.  If the daemon
 * does not answer, warn and serve the web UI anyway. */
static void tell_daemon(const struct web *web)
{
    json_auto_t *args = json_pack("{s:s, s:b}", "address", web->address, "confirm",
                                  web->guard.origin[0] != '\0');
    json_auto_t *result = NULL;
    struct reply reply;

    if (reply_begin(&reply, &web->options) &&
        session_request(reply.session, "web.serve", args, &result) != EXIT_OK)
        report_warning(&web->options, "%s", json_text(reply.error, "error"));
    reply_done(&reply);
}

static enum exit_code serve(const struct options *options, struct web *web, const char *address,
                            const char *origin)
{
    CLEANUP(http_close) struct http *http = NULL;
    char host[ADDRESS_SIZE];
    struct http_settings settings = { .host = host,
                                      .anywhere = origin != NULL,
                                      .admit = web_admit,
                                      .refuse = web_refuse,
                                      .handler = web_answer,
                                      .context = web };
    enum status status = address_parse(address, host, sizeof host, &settings.port);

    if (status != OK)
        return report_address(options, address, INVALID);
    if (!make_guard(options, &web->guard, settings.port, origin))
        return EXIT_USAGE;
    if (!load_files(options, &web->files))
        return EXIT_FAILED;
    if ((status = http_open(&settings, &http)) != OK)
        return report_address(options, address, status);
    (void)setlocale(LC_MESSAGES, "C"); /* visitors do not share the language of this terminal */
    if (!confine_to_working_files())
        report_warning(options,
                       "this kernel has no Landlock, so the server's file access cannot be "
                       "restricted. Run it as a user who cannot read the daemon's files.");
    log_stream_begin(options->form == OUTPUT_JSON);
    interrupt_catch();
    (void)snprintf(web->address, sizeof web->address, "%s%s", origin == NULL ? "http://" : "",
                   origin == NULL ? address : web->guard.origin);
    tell_daemon(web);
    print_address(options, web->address, web->guard.token);
    report_notice(options, "Open this address in a browser. Press Ctrl-C to stop the web UI.");
    while (!interrupted())
        http_serve(http, LOOK_MS);
    interrupt_release();
    return EXIT_OK;
}

COMMAND(web, "web", "", "[--listen HOST:PORT] [--origin URL] [--read-only]",
        "start the web UI, to manage members in a browser", WORDS(0, 0),
        "Prints an address to open in your browser, and runs until you press Ctrl-C.\n"
        "Anyone who opens that address has access while the command runs, so keep it\n"
        "private.\n"
        "\n"
        "  --listen HOST:PORT  listen at this address (default: 127.0.0.1:7450, which\n"
        "                      only this computer can reach)\n"
        "  --origin URL        set the address that browsers use if the web UI is\n"
        "                      behind an HTTPS proxy, such as\n"
        "                      https://members.example.org\n"
        "  --read-only         allow viewing and exporting, but no changes\n"
        "\n"
        "Example:\n"
        "  chapterctl web\n",
        RULES({ "--listen", "listen", ARGUMENT_TEXT }, { "--origin", "origin", ARGUMENT_TEXT },
              { "--read-only", "read_only", ARGUMENT_FLAG }));

static enum exit_code run_web(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    struct web web = { .options = *options };
    const json_t *listen;
    enum exit_code exit_code;

    web.options.form = OUTPUT_TEXT;
    listen = json_object_get(arguments.args, "listen");
    web.read_only = json_object_get(arguments.args, "read_only") != NULL;
    api_init(&web.api, &web.options, &web.guard, web.read_only);
    exit_code =
        serve(options, &web, listen == NULL ? ADDRESS_DEFAULT : json_string_value(listen),
              json_string_value(json_object_get(arguments.args, "origin")));
    api_done(&web.api);
    web_files_done(&web.files);
    return exit_code;
}

/* --- personal links ----------------------------------------------------------------------- */

COMMAND(web_invite, "web", "invite", "NAME [--read-only] [--origin URL]",
        "give a person their own link to the web UI", COMMAND_NAMES, WORDS(1, 1),
        "The link is printed once and works until you revoke it. The log command shows\n"
        "NAME next to each change made through the link.\n"
        "\n"
        "  --read-only   allow viewing and exporting, but no changes\n"
        "  --origin URL  set the address that the link points to (default: where the\n"
        "                web UI was last served)\n"
        "\n"
        "Example:\n"
        "  chapterctl web invite Ana --read-only\n",
        RULES({ "--origin", "origin", ARGUMENT_TEXT },
              { "--read-only", "read_only", ARGUMENT_FLAG }));

static enum exit_code run_web_invite(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    struct guard guard;
    const char *place;
    enum exit_code exit_code;

    if (!make_guard(options, &guard, 0,
                    json_string_value(json_object_get(arguments.args, "origin"))))
        return EXIT_USAGE;
    (void)json_object_del(arguments.args, "origin");
    json_set_text(arguments.args, "name", arguments.words[0]);
    json_set_text(arguments.args, "secret", guard.secret);
    if ((exit_code = session_request(session, "web.invite", arguments.args, &result)) !=
        EXIT_OK)
        return exit_code;
    place = guard.origin[0] != '\0' ? guard.origin : json_text(result, "address");
    print_address(options, place[0] != '\0' ? place : "http://" ADDRESS_DEFAULT, guard.token);
    report_notice(options,
                  "Give this link only to %s. It will not be shown again, and it works while "
                  "chapterctl web is running. To cancel it, run chapterctl web revoke NAME.",
                  arguments.words[0]);
    return EXIT_OK;
}

COMMAND(web_list, "web", "list", "", "list the people who have a link to the web UI",
        COMMAND_READS, WORDS(0, 0), "");

static enum exit_code run_web_list(struct session *session, struct arguments arguments)
{
    static const struct table_column columns[] = { { "NAME", "name", NULL, 0, 0 },
                                                   { "READ-ONLY", "read_only", NULL, 0, 0 },
                                                   { "CREATED", "created", NULL, 0, 1 } };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code exit_code;

    if ((exit_code = session_request(session, "web.list", arguments.args, &result)) != EXIT_OK)
        return exit_code;
    return table_print_objects(options, columns, COUNT_OF(columns),
                               json_object_get(result, "links"));
}

COMMAND(web_revoke, "web", "revoke", "NAME", "cancel a person's link to the web UI",
        WORDS(1, 1),
        "The link stops working at once, even in a browser that already has it open.\n"
        "\n"
        "Example:\n"
        "  chapterctl web revoke Ana\n");

static enum exit_code run_web_revoke(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code exit_code;

    json_set_text(arguments.args, "name", arguments.words[0]);
    if ((exit_code = session_request(session, "web.revoke", arguments.args, &result)) !=
        EXIT_OK)
        return exit_code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("revoked the link for %s", arguments.words[0]);
    return EXIT_OK;
}
