/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_offers.c - Implement `members transfer`, which offers members to another chapter.
 *
 * The command first gets a preview from the daemon, shows which private fields go along, and
 * asks at a terminal. */
#include <ctype.h>
#include <limits.h>
#include <string.h>

#include "client/commands/answer.h"
#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/commands/members/transfer_batch.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/base/words.h"
#include "proto/record.h"

#define LINE_SIZE 256
#define USAGE_LINE "chapterctl members transfer ID... --to CHAPTER   (or --all --to CHAPTER)"

/* --- the preview -------------------------------------------------------------------------- */

static const char *nearest_field(const json_t *preview, const char *name)
{
    const json_t *fields = json_object_get(preview, "fields");
    struct suggestion suggestion = words_suggest(name);
    size_t count = 0;
    const struct field_rule *rules = field_rules(&count);

    JSON_FOR_EACH (field, fields)
        words_offer(&suggestion, json_text(field, "field"));
    for (size_t i = 0; i < count; i++)
        words_offer(&suggestion, rules[i].name);
    return suggestion.best;
}

/* A misspelled name would send the very field that was meant to stay. */
static bool check_without(const struct options *options, const json_t *args,
                          const json_t *preview)
{
    const json_t *without = json_object_get(args, "without");

    for (size_t i = 0; json_count(preview, "offered") != 0 && i < json_array_size(without);
         i++) {
        const char *name = json_string_value(json_array_get(without, i));
        const char *nearest = nearest_field(preview, name);
        char remedy[LINE_SIZE] = "list the fields with --dry-run instead of --without";

        if (json_is_true(json_array_get(json_object_get(preview, "without_known"), i)))
            continue;
        if (nearest != NULL)
            (void)snprintf(remedy, sizeof remedy, "did you mean --without %s?", nearest);
        report_error(options, remedy,
                     "no member to be transferred has a field \"%s\". Nothing was sent.", name);
        return false;
    }
    return true;
}

/* The preview is the result of a dry run.  Otherwise, it must not mix with the result. */
static void say(const struct options *options, bool is_result, const char *line)
{
    if (is_result)
        print_line("%s", line);
    else if (!options->quiet)
        print_wrapped_error("", line);
}

/* List the fields that are sent, or those that are not.  Returns how many there are. */
static size_t show_fields(const struct options *options, bool is_result, const json_t *preview,
                          bool sent, const char *heading)
{
    json_auto_t *fields = json_sorted(json_object_get(preview, "fields"), "tier", "field");
    char line[LINE_SIZE];
    size_t count = 0;

    JSON_FOR_EACH (field, fields) {
        if (json_flag(field, "sent") != sent)
            continue;
        if (count++ == 0)
            say(options, is_result, heading);
        (void)snprintf(line, sizeof line, "- %s: %lld %s (%s)", json_text(field, "field"),
                       json_count(field, "members"),
                       json_plural(field, "members", "member", "members"),
                       strcmp(json_text(field, "tier"), "hq") == 0 ? "shared with HQ only"
                                                                   : "never shared before");
        say(options, is_result, line);
    }
    return count;
}

static void warn_of_effects(const struct options *options, const json_t *preview,
                            const char *to)
{
    const json_t *effects = json_object_get(preview, "effects");

    for (size_t i = 0; i < json_array_size(effects); i++) {
        const char *effect = json_string_value(json_array_get(effects, i));

        if (effect == NULL)
            continue;
        if (strcmp(effect, "to_group") == 0)
            report_warning(
                options,
                "%s is an interest group. A member who moves there leaves this "
                "chapter, and no longer counts for the totals, dues or elections. To "
                "be in both, the member should join the group instead.",
                to);
        else if (strcmp(effect, "from_group") == 0)
            report_warning(options,
                           "%s is a chapter, and this is an interest group. A member who also "
                           "belongs to another chapter would pay and vote twice.",
                           to);
        else if (strcmp(effect, "preset_ends") == 0)
            report_warning(options,
                           "%s does not use the privacy preset, so all chapters may see the "
                           "countries and dates of members who move there. To prevent that, "
                           "ask %s to run chapterctl tiers preset minimal before it accepts.",
                           to, to);
    }
}

static void show(const struct options *options, bool is_result, const json_t *preview,
                 const char *to)
{
    char line[LINE_SIZE];

    (void)snprintf(line, sizeof line, "%lld %s be offered to %s.",
                   json_count(preview, "offered"),
                   json_plural(preview, "offered", is_result ? "member would" : "member will",
                               is_result ? "members would" : "members will"),
                   to);
    say(options, is_result, line);
    (void)snprintf(line, sizeof line,
                   "That includes %lld who %s not active, such as lapsed members. Every member "
                   "keeps their status.",
                   json_count(preview, "inactive"),
                   json_plural(preview, "inactive", "is", "are"));
    if (json_count(preview, "inactive") != 0)
        say(options, is_result, line);
    (void)show_fields(options, is_result, preview, true,
                      "These private fields go along (--without FIELD leaves one out):");
    (void)show_fields(
        options, is_result, preview, false,
        "These fields are left out, and are not kept for members who have moved:");
}

static bool agrees(const struct options *options, const json_t *preview, const char *to)
{
    char subject[LINE_SIZE];

    if (json_count(preview, "offered") == 0)
        return true;
    if (options->form != OUTPUT_JSON)
        show(options, false, preview, to);
    warn_of_effects(options, preview, to);
    (void)snprintf(subject, sizeof subject,
                   "%s can read the fields as soon as the offer is sent.", to);
    return confirm_ask(options, subject, "Send the offer?");
}

/* --- sending ------------------------------------------------------------------------------ */

static enum exit_code offer_one(struct session *session, json_t *args)
{
    const struct options *options = session_options(session);
    const char *to = json_text(args, "to");
    json_auto_t *preview = NULL;
    enum exit_code code = session_request(session, "transfers.preview", args, &preview);

    if (code != EXIT_OK)
        return code;
    if (!check_without(options, args, preview))
        return EXIT_USAGE;
    if (!agrees(options, preview, to))
        return EXIT_FAILED;
    code = answer_change(session, "members.transfer", args, "transfer", "offered");
    if (code == EXIT_OK)
        report_notice(options,
                      "The member stays in this chapter until %s accepts. To follow the "
                      "transfer, run chapterctl members transfers.",
                      to);
    return code;
}

/* `total` is a preview, or the outcome of the offers. */
static enum exit_code conclude(const struct options *options, json_t *total, const char *to,
                               bool dry_run)
{
    const json_int_t offered = json_count(total, "offered");

    (void)json_object_del(total, "without_known");
    (void)json_object_set_new(total, "dry_run", json_boolean(dry_run));
    json_set_text(total, "to", to);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, total);
    else if (dry_run)
        show(options, true, total, to);
    else if (!options->quiet)
        print_line("offered %lld %s to %s", offered,
                   json_plural(total, "offered", "member", "members"), to);
    if (dry_run && offered != 0)
        warn_of_effects(options, total, to);
    if (json_count(total, "already") != 0)
        report_notice(options, "%lld %s been offered to %s before.",
                      json_count(total, "already"),
                      json_plural(total, "already", "member had", "members had"), to);
    if (!dry_run && offered != 0)
        report_notice(options,
                      "The members stay in this chapter until %s accepts them. Ask it to run "
                      "chapterctl members transfers accept all.",
                      to);
    return transfer_batch_report_skipped(options, json_object_get(total, "skipped"));
}

static enum exit_code offer_many(struct session *session, const json_t *args, bool dry_run)
{
    const struct options *options = session_options(session);
    const char *to = json_text(args, "to");
    json_auto_t *preview = json_object();
    json_auto_t *total = json_object();
    enum exit_code code = transfer_batch_run(session, "transfers.preview", args, preview);

    if (code != EXIT_OK)
        return code;
    if (!check_without(options, args, preview))
        return EXIT_USAGE;
    if (dry_run || json_count(preview, "offered") == 0)
        return conclude(options, preview, to, dry_run);
    if (!agrees(options, preview, to))
        return EXIT_FAILED;
    if ((code = transfer_batch_run(session, "transfers.offer", args, total)) == EXIT_OK) {
        (void)json_object_update_missing(total, preview);
        return conclude(options, total, to, false);
    }
    if (json_count(total, "offered") != 0)
        report_warning(options,
                       "%lld %s offered before that. Run the command again for the rest.",
                       json_count(total, "offered"),
                       json_plural(total, "offered", "member was", "members were"));
    return code;
}

/* --- the command -------------------------------------------------------------------------- */

/* Put the ids into the request, each one once. */
static bool read_ids(const struct options *options, const struct arguments *arguments)
{
    json_auto_t *ids = json_array();
    json_auto_t *seen = json_object();

    for (int i = 0; i < arguments->word_count; i++) {
        char *id = arguments->words[i];

        if (!arguments_id(options, id))
            return false;
        for (char *letter = id; *letter != '\0'; letter++)
            *letter = (char)tolower((unsigned char)*letter);
        if (json_object_get(seen, id) == NULL &&
            json_object_set_new(seen, id, json_true()) == 0)
            (void)json_array_append_new(ids, json_string(id));
    }
    return arguments->word_count == 0 || json_object_set(arguments->args, "ids", ids) == 0;
}

COMMAND(members_transfer, "members", "transfer",
        "ID...|--all --to CHAPTER [--without FIELD]... [--dry-run]",
        "offer to transfer members to another chapter", WORDS(0, INT_MAX),
        "The other chapter answers with members transfers. It receives every field\n"
        "except external_id, including the notes. The command first shows which private\n"
        "fields go along, and asks if it runs at a terminal. The fields are encrypted so\n"
        "that only that chapter can read them. A member is counted here until the other\n"
        "chapter has accepted and the two nodes have heard from each other. If the\n"
        "command is interrupted, run it again.\n"
        "\n"
        "  --to CHAPTER     offer the members to this chapter\n"
        "  --all            offer all members, also those who have lapsed or left\n"
        "  --without FIELD  leave this field out (may be repeated)\n"
        "  --dry-run        only show what would be sent\n"
        "\n"
        "Examples:\n"
        "  chapterctl members transfer ID --to lu\n"
        "  chapterctl members transfer --all --to lu --without notes\n",
        RULES({ "--all", "all", ARGUMENT_FLAG }, { "--dry-run", "dry_run", ARGUMENT_FLAG },
              { "--to", "to", ARGUMENT_CODE }, { "--without", "without", ARGUMENT_LIST }));

static enum exit_code run_members_transfer(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    bool dry_run;

    if ((json_object_get(arguments.args, "all") != NULL) == (arguments.word_count != 0) ||
        (arguments.word_count == 1 && strcmp(arguments.words[0], "all") == 0)) {
        report_error(options, USAGE_LINE,
                     "members transfer needs either members' ids or --all");
        return EXIT_USAGE;
    }
    if (!read_ids(options, &arguments))
        return EXIT_USAGE;
    if (json_object_get(arguments.args, "to") == NULL) {
        report_error(options, USAGE_LINE,
                     "members transfer needs --to and the code of the new chapter");
        return EXIT_USAGE;
    }
    dry_run = json_object_del(arguments.args, "dry_run") == 0;
    if (dry_run || arguments.word_count != 1)
        return offer_many(session, arguments.args, dry_run);
    (void)json_object_del(arguments.args, "ids");
    json_set_text(arguments.args, "id", arguments.words[0]);
    return offer_one(session, arguments.args);
}
