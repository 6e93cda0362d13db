/* SPDX-License-Identifier: MPL-2.0 */
/* erase.c - Implement `members erase`, which succeeds only when every node has confirmed it. */
#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/commands/confirmations.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"

#define OWN_FILES_WAIT_MS 10000

/* Print the remains that are in the nodes' files, or those that are not.  The "not yet" lines
 * already name the nodes and databases that have not confirmed. */
static void print_remains(const json_t *report, bool in_nodes, const char *heading)
{
    const json_t *remains = json_object_get(report, "remains");

    JSON_FOR_EACH (remain, remains) {
        const char *kind = json_text(remain, "kind");

        if (json_flag(remain, "in_nodes") != in_nodes || strcmp(kind, "node") == 0 ||
            strcmp(kind, "database") == 0)
            continue;
        if (heading != NULL)
            print_line("%s", heading);
        heading = NULL;
        print_advice("  - ", "%s", json_text(remain, "text"));
        print_advice("    ", "%s", json_text(remain, "remedy"));
    }
}

static bool is_cut_off(const json_t *report)
{
    return json_text(report, "cut_off")[0] != '\0';
}

static bool is_purged_here(const json_t *report)
{
    return json_flag(report, "purged_here");
}

/* A chapter that is cut off waits for its own files even without --wait, because that is all it
 * can do for the time being.  A revoked chapter has nothing else to wait for. */
static bool waits_on(const json_t *report, json_int_t waited_ms, json_int_t wait_ms)
{
    if (is_cut_off(report) && !is_purged_here(report))
        return waited_ms < wait_ms || waited_ms < OWN_FILES_WAIT_MS;
    return waited_ms < wait_ms && strcmp(json_text(report, "cut_off"), "revoked") != 0;
}

static void print_report(const struct options *options, const json_t *report, const char *id)
{
    const bool done = json_flag(report, "done");
    const bool clean = json_flag(report, "clean");

    print_line("%s %s",
               clean  ? "erased everywhere:"
               : done ? "erased, with exceptions:"
                      : "erased here:",
               id);
    confirmations_print(report);
    if (!done)
        print_line("  %-14s %s", "pending", json_text(report, "waits_for"));
    if (!done && json_flag(report, "held"))
        print_line("The held backup is replaced by itself, within a day in a large federation. "
                   "An earlier "
                   "backup stays for 14 days, unless its holder deletes it (chapters backup "
                   "--drop-earlier).");
    print_remains(report, true, "Still in chapterd:");
    print_remains(report, false, "Outside chapterd:");
    if (!done && (!is_cut_off(report) || !is_purged_here(report)))
        report_notice(options, "to follow the erasure, run: %s members erase %s --wait 60",
                      options->program, id);
}

COMMAND(members_erase, "members", "erase", "ID [--wait S]",
        "permanently delete a person's data everywhere", WORDS(1, 1),
        "Deletes the member and their history from the files of every node. This cannot\n"
        "be undone. The id is never used again. To add someone with the same e-mail\n"
        "address or external id later, use members add --again.\n"
        "\n"
        "Run this at the member's chapter, or at HQ if that chapter is revoked.\n"
        "\n"
        "The exit code is 4 until every node has confirmed the erasure. Run the command\n"
        "again to see which nodes have confirmed, and what remains of the person.\n"
        "\n"
        "  --wait S  wait up to S seconds for every node to confirm\n"
        "\n"
        "Example:\n"
        "  chapterctl members erase ID --wait 60\n",
        RULES({ "--wait", "wait", ARGUMENT_MILLISECONDS }));

static enum exit_code run_members_erase(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_t *report = NULL;
    json_int_t wait_ms;
    bool done = false;
    enum exit_code code;

    if (!arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    if (!confirm_erase(session, arguments.words[0]))
        return EXIT_FAILED;
    wait_ms = json_count(arguments.args, "wait");
    (void)json_object_del(arguments.args, "wait");
    json_set_text(arguments.args, "id", arguments.words[0]);
    for (json_int_t waited_ms = 0;; waited_ms += CONFIRMATIONS_POLL_MS) {
        json_decref(report);
        report = NULL;
        code = session_request(session, "members.erase", arguments.args, &report);
        if (code != EXIT_OK)
            return code;
        done = json_flag(report, "done");
        if (done || !waits_on(report, waited_ms, wait_ms))
            break;
        confirmations_pause();
    }
    if (options->form == OUTPUT_JSON)
        print_json(stdout, report);
    else
        print_report(options, report, arguments.words[0]);
    json_decref(report);
    return done ? EXIT_OK : EXIT_DIFFERENCES;
}
