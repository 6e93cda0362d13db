/* SPDX-License-Identifier: MPL-2.0 */
/* dissolve.c - Implement `chapters dissolve`, which previews, begins and follows a chapter's
 * dissolution. */
#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/commands/confirmations.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/base/text_add.h"

#define WORKING_WAIT_MS 60000 /* for HQ's own work, even without --wait */
#define TEXT_SIZE 2048

static bool is(const json_t *object, const char *key)
{
    return json_flag(object, key);
}

/* --- the preview -------------------------------------------------------------------------- */

static void describe_handover(const json_t *preview, const char *who, char text[TEXT_SIZE])
{
    const char *code = json_text(preview, "chapter");
    const char *into = json_text(preview, "into");

    if (strcmp(into, "hq") == 0)
        text_add(text, TEXT_SIZE, " The %s become direct members of HQ.", who);
    else
        text_add(text, TEXT_SIZE, " The %s are offered to %s, which must accept them.", who,
                 into);
    text_add(
        text, TEXT_SIZE,
        " They keep their join date, their paid-up time and the other fields that HQ holds. "
        "Then every node deletes its records of them in %s.",
        code);
    if (json_count(preview, "nameless") != 0)
        text_add(
            text, TEXT_SIZE,
            " HQ does not have the name of %lld of them, and passes on \"(name unknown)\".",
            json_count(preview, "nameless"));
    if (json_object_get(preview, "withholding") != NULL)
        text_add(text, TEXT_SIZE,
                 " %s hides countries and dates from other chapters. To keep them hidden, "
                 "first ask %s to run chapterctl tiers preset minimal.",
                 code, into);
    if (is(preview, "suspended"))
        text_add(text, TEXT_SIZE,
                 " %s is suspended, so HQ lacks the erasures and unsubscriptions that it has "
                 "recorded since. To get them, run chapterctl chapters resume %s first.",
                 code, code);
    else if (is(preview, "current"))
        text_add(
            text, TEXT_SIZE,
            " Private fields, such as phone numbers, do not go along. To keep those, first run "
            "this at %s: chapterctl members transfer --all --to %s. That command also "
            "says how to keep those of linked members.",
            code, into);
    else if (!is(preview, "revoked"))
        text_add(text, TEXT_SIZE,
                 " %s is not in contact with HQ. Changes that it has not sent are lost.", code);
}

static void describe_purge(const json_t *preview, const char *who, char text[TEXT_SIZE])
{
    text_add(
        text, TEXT_SIZE,
        " Every node permanently deletes the %s, with their paid-up time. To keep them, use "
        "--into CHAPTER.",
        who);
    if (json_count(preview, "unsubscribed") != 0)
        text_add(text, TEXT_SIZE,
                 " %lld of them %s unsubscribed from mail, which other chapters "
                 "that have them should record too (mail=no).",
                 json_count(preview, "unsubscribed"),
                 json_plural(preview, "unsubscribed", "has", "have"));
}

static void describe(const struct session *session, const json_t *preview, char text[TEXT_SIZE])
{
    const char *code = json_text(preview, "chapter");
    const json_int_t members = json_count(preview, "members");
    const json_int_t elsewhere = json_count(preview, "elsewhere");
    const json_int_t linked = json_count(preview, "linked");
    const char *into = json_text(preview, "into");
    const char *who = elsewhere + linked != 0 ? "others" : "members";

    text[0] = '\0';
    if (json_text(preview, "dissolved")[0] != '\0')
        text_add(text, TEXT_SIZE, "%s is dissolved, and has %lld %s left.", code, members,
                 json_plural(preview, "members", "member", "members"));
    else
        text_add(text, TEXT_SIZE, "%s is %s, with %lld %s (%lld active).", code,
                 json_text(preview, "name"), members,
                 json_plural(preview, "members", "member", "members"),
                 json_count(preview, "active"));
    if (!is(preview, "revoked"))
        text_add(text, TEXT_SIZE, " Dissolving excludes it from the federation.");
    if (elsewhere != 0)
        text_add(text, TEXT_SIZE,
                 " %lld of the members already %s to another chapter, and %s there.", elsewhere,
                 json_plural(preview, "elsewhere", "belongs", "belong"),
                 json_plural(preview, "elsewhere", "stays", "stay"));
    if (linked != 0 && into[0] != '\0' && strcmp(into, "hq") != 0)
        text_add(text, TEXT_SIZE,
                 " %lld of them %s from HQ, which passes open applications on to %s.", linked,
                 json_plural(preview, "linked", "is an applicant or former member",
                             "are applicants or former members"),
                 into);
    else if (linked != 0)
        text_add(text, TEXT_SIZE, " %lld of the members joined through HQ, and %s on its list.",
                 linked, json_plural(preview, "linked", "stays", "stay"));
    if (members > elsewhere + linked && into[0] != '\0')
        describe_handover(preview, who, text);
    else if (members > elsewhere + linked)
        describe_purge(preview, who, text);
    confirm_add_held(session, code, text, TEXT_SIZE);
    text_add(text, TEXT_SIZE,
             " Its offices are deleted. The figures, dues and certificates of past count dates "
             "stay. This cannot be undone.");
}

/* --- the report --------------------------------------------------------------------------- */

static void print_figure(const json_t *report, const char *key, const char *label)
{
    if (json_count(report, key) != 0)
        print_line("  %-14s %lld", label, json_count(report, key));
}

static void print_report(const struct options *options, const json_t *report)
{
    const char *code = json_text(report, "chapter");
    const char *into = json_text(report, "into");
    const bool has_members = json_count(report, "offered") + json_count(report, "refused") +
                                 json_count(report, "held") !=
                             0;

    print_line("%s %s%s%s", is(report, "done") ? "dissolved" : "dissolving", code,
               into[0] != '\0' ? " into " : "", into);
    print_figure(report, "linked", "on HQ's list");
    print_figure(report, "offered", "offered");
    print_figure(report, "refused", "refused");
    print_figure(report, "held", "in transfer");
    if (!has_members)
        confirmations_print(report);
    if (is(report, "done")) {
        print_line("Excluded chapters cannot confirm the purge. Ask %s to delete its data "
                   "directory. Backups and exports may also still hold its members.",
                   code);
        return;
    }
    print_line("  %-14s %s", "pending", json_text(report, "waits_for"));
    if (json_text(report, "remedy")[0] != '\0')
        print_advice("", "  %-14s %s", "next", json_text(report, "remedy"));
    /* Without --into, the command would purge the members at an HQ that lost the decision. */
    report_notice(options,
                  "to follow the dissolution, run: %s chapters dissolve %s%s%s --wait 60",
                  options->program, code, into[0] != '\0' ? " --into " : "", into);
}

/* Poll, starting with the reply in *report.  Only the chapter is sent again, so that polling
 * decides nothing. */
static enum exit_code follow(struct session *session, json_int_t wait_ms, json_t **report)
{
    json_auto_t *args = json_pack("{s:s}", "chapter", json_text(*report, "chapter"));
    enum exit_code code = EXIT_OK;

    for (json_int_t waited_ms = 0;
         code == EXIT_OK && !is(*report, "done") &&
         (waited_ms < wait_ms || (is(*report, "working") && waited_ms < WORKING_WAIT_MS));
         waited_ms += CONFIRMATIONS_POLL_MS) {
        confirmations_pause();
        json_decref(*report);
        *report = NULL;
        code = session_request(session, "chapters.dissolve", args, report);
    }
    return code;
}

/* --- the command -------------------------------------------------------------------------- */

static bool take_flag(json_t *args, const char *key)
{
    return json_object_del(args, key) == 0;
}

/* Show what will happen.  Returns whether to go on, and otherwise sets *out_code. */
static bool preview(struct session *session, json_t *args, bool dry_run,
                    enum exit_code *out_code)
{
    const struct options *options = session_options(session);
    json_auto_t *reply = NULL;
    char text[TEXT_SIZE];

    if ((*out_code = session_request(session, "chapters.dissolve", args, &reply)) != EXIT_OK)
        return false;
    describe(session, reply, text);
    if (!dry_run) {
        *out_code = EXIT_FAILED;
        return !is(reply, "preview") || confirm_dissolve(session, text);
    }
    if (options->form == OUTPUT_JSON)
        print_json(stdout, reply);
    else if (is(reply, "preview"))
        print_advice("", "%s", text);
    else
        print_report(options, reply);
    report_notice(options, "this was a dry run, so nothing was changed");
    return false;
}

COMMAND(chapters_dissolve, "chapters", "dissolve",
        "CHAPTER [--into CHAPTER] [--dry-run] [--wait S] [--again] [--merge] [--purge]",
        "close a chapter, and pass on or delete its members (HQ)", WORDS(1, 1),
        "Revokes the chapter and deletes its members from every node. With --into, the\n"
        "members are first offered to another chapter. The chapter's own node need not\n"
        "be running. This cannot be undone. Run the command again to see the progress.\n"
        "\n"
        "The backup that HQ holds for the chapter is deleted. To save it first, run\n"
        "chapterctl chapters backup CHAPTER FILE.\n"
        "\n"
        "  --into CHAPTER  offer the members to CHAPTER; hq makes them direct members\n"
        "  --dry-run       only show what would happen\n"
        "  --wait S        wait up to S seconds for the end, or else exit with code 4\n"
        "  --again         offer the members who were refused again\n"
        "  --merge         with --into hq: merge each member who has the name and e-mail\n"
        "                  address of a direct member\n"
        "  --purge         delete the members whom no chapter has accepted\n"
        "\n"
        "Example:\n"
        "  chapterctl chapters dissolve be --into lu\n",
        RULES({ "--into", "to", ARGUMENT_CODE }, { "--again", "again", ARGUMENT_FLAG },
              { "--merge", "merge", ARGUMENT_FLAG }, { "--purge", "purge", ARGUMENT_FLAG },
              { "--dry-run", "dry_run", ARGUMENT_FLAG },
              { "--wait", "wait", ARGUMENT_MILLISECONDS }));

static enum exit_code run_chapters_dissolve(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *report = NULL;
    enum exit_code code;

    if (!arguments_code(options, arguments.words[0]))
        return EXIT_USAGE;
    const json_int_t wait_ms = json_count(arguments.args, "wait");
    const bool waits = take_flag(arguments.args, "wait");
    const bool dry_run = take_flag(arguments.args, "dry_run");
    const bool again = take_flag(arguments.args, "again");
    const bool merges = take_flag(arguments.args, "merge");
    const bool purges = take_flag(arguments.args, "purge");

    if (again + merges + purges > 1) {
        report_error(options, "chapterctl help chapters dissolve",
                     "use only one of --again, --merge and --purge");
        return EXIT_USAGE;
    }
    if (again || merges || purges)
        json_set_text(arguments.args, "remaining",
                      again    ? "offer"
                      : merges ? "merge"
                               : "purge");
    json_set_text(arguments.args, "chapter", arguments.words[0]);
    if (!preview(session, arguments.args, dry_run, &code))
        return code;
    (void)json_object_set_new(arguments.args, "confirm", json_true());
    if ((code = session_request(session, "chapters.dissolve", arguments.args, &report)) !=
            EXIT_OK ||
        (code = follow(session, wait_ms, &report)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, report);
    else
        print_report(options, report);
    return waits && !is(report, "done") ? EXIT_DIFFERENCES : EXIT_OK;
}
