/* SPDX-License-Identifier: MPL-2.0 */
/* tiers.c - Implement `tiers list`, `tiers set`, `tiers preset` and `who-sees`, which control
 * who sees each field. */
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/progress.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/warnings.h"
#include "proto/base/text_add.h"

#define POLL_MS 200
#define NAMED_MAX 3 /* receivers that are named rather than counted */

/* --- tiers ----------------------------------------------------------------------------- */

static const struct table_column tier_columns[] = { { "FIELD", "field", NULL, 0, 0 },
                                                    { "TIER", "tier", NULL, 0, 0 },
                                                    { "OF ORGANIZATIONS", "organizations", NULL,
                                                      0, 0 },
                                                    { "DEFAULT", "default", NULL, 0, 0 },
                                                    { "FIXED", "fixed", NULL, 0, 0 } };

static enum exit_code print_tiers(const struct options *options, const json_t *result)
{
    const json_t *pending = json_object_get(result, "pending");
    enum exit_code code = EXIT_OK;

    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        code = table_print_objects(options, tier_columns, COUNT_OF(tier_columns),
                                   json_object_get(result, "fields"));
    if (strcmp(json_text(result, "preset"), "minimal") == 0)
        report_notice(
            options,
            "The preset minimal applies, so other chapters get only the fixed fields.");
    if (json_is_object(pending))
        report_notice(options, "updating the members' records: %lld of %lld",
                      json_count(pending, "done"), json_count(pending, "total"));
    return code;
}

COMMAND(tiers_list, "tiers", "list", "", "show each member field's visibility level (tier)",
        COMMAND_READS, WORDS(0, 0),
        "Each field has a tier, which says who can see it:\n"
        "  federation  HQ and every chapter\n"
        "  hq          HQ and this chapter\n"
        "  chapter     this chapter only\n");

static enum exit_code run_tiers_list(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    if ((code = session_request(session, "tiers.list", arguments.args, &result)) == EXIT_OK)
        code = print_tiers(options, result);
    return code;
}

/* Wait until all records have been rewritten.  The daemon continues even if this program
 * exits. */
static enum exit_code follow(struct session *session, json_t **result)
{
    const struct timespec pause = { 0, POLL_MS * 1000000l };
    const json_t *pending = json_object_get(*result, "pending");
    json_t *args = json_object();
    struct progress progress;
    enum exit_code code = EXIT_OK;

    progress_begin(&progress, session_options(session), "updating records",
                   (uint64_t)json_count(pending, "total"));
    while (code == EXIT_OK && json_is_object(pending)) {
        progress_update(&progress, (uint64_t)json_count(pending, "done"));
        (void)nanosleep(&pause, NULL);
        json_decref(*result);
        *result = NULL;
        code = session_request(session, "tiers.list", args, result);
        pending = json_object_get(*result, "pending");
    }
    progress_end(&progress);
    json_decref(args);
    return code;
}

/* Send a request that changes tiers, and report the result once it is in effect. */
static enum exit_code change_tiers(struct session *session, const char *command, json_t *args)
{
    const struct options *options = session_options(session);
    json_t *result = NULL;
    enum exit_code code = session_request(session, command, args, &result);

    if (code == EXIT_OK)
        code = follow(session, &result);
    if (code == EXIT_OK && options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (code == EXIT_OK)
        print_line("the tiers are in effect, and %lld %s updated",
                   json_count(result, "changed"),
                   json_plural(result, "changed", "record was", "records were"));
    if (code == EXIT_OK && json_count(result, "refused") != 0) {
        report_notice(options, "%lld %s could not be updated. The daemon's log says why.",
                      json_count(result, "refused"),
                      json_plural(result, "refused", "record", "records"));
        code = EXIT_DIFFERENCES;
    }
    json_decref(result);
    return code;
}

COMMAND(tiers_set, "tiers", "set", "FIELD=TIER...",
        "choose who can see a field of this chapter's members", WORDS(1, INT_MAX),
        "TIER is federation (HQ and every chapter), hq (HQ and this chapter) or chapter\n"
        "(this chapter only). To go back to the default, give no tier (FIELD=). The\n"
        "change also applies to existing members. The fields id, kind and status are\n"
        "always shared with the whole federation.\n"
        "\n"
        "Example:\n"
        "  chapterctl tiers set country=hq joined=chapter\n");

static enum exit_code run_tiers_set(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_t *fields;

    fields = json_object();
    (void)json_object_set_new(arguments.args, "fields", fields);
    if (!arguments_fields(options, arguments.word_count, arguments.words, fields))
        return EXIT_USAGE;
    warnings_report_unknown(options, fields, "the tier applies to a custom field of that name");
    return change_tiers(session, "tiers.set", arguments.args);
}

/* --- presets --------------------------------------------------------------------------- */

/* List the fields whose tier differs between two replies, which have the same fields. */
static json_t *changes_of(const json_t *before, const json_t *after)
{
    json_t *changes = json_array();
    const json_t *field;
    size_t at;

    json_array_foreach(json_object_get(after, "fields"), at, field)
    {
        const json_t *was = json_array_get(json_object_get(before, "fields"), at);
        const bool all = strcmp(json_text(was, "tier"), json_text(field, "tier")) != 0;
        const char *key = all ? "tier" : "organizations";

        if (strcmp(json_text(was, key), json_text(field, key)) != 0)
            (void)json_array_append_new(
                changes, json_pack("{s:s,s:s,s:s,s:s}", "field", json_text(field, "field"),
                                   "of", all ? "all members" : "organizations", "from",
                                   json_text(was, key), "to", json_text(field, key)));
    }
    return changes;
}

static void explain_minimal(void)
{
    print_line(
        "Other chapters will see only each member's id, kind, status and time of the last "
        "change. They can still count your members. They can no longer list them by "
        "country or expiry date, and they delete the values that they have.");
    print_line("HQ and this chapter keep every field that they have. Dues, election rolls, "
               "lapsing and transfers work as before.");
    print_advice(
        "", "The federation's figures are the same on every node. Counts by country or month "
            "of joining will therefore show your members as unknown, also at HQ and here, and "
            "estimates of past years cannot date them. HQ and you can count them with "
            "chapterctl members count.");
    print_line("The id of an existing member still shows when the member was entered. Tallies "
               "that are already signed keep their figures by country.");
}

static enum exit_code print_changes(struct session *session, const json_t *changes,
                                    bool minimal)
{
    static const struct table_column columns[] = { { "FIELD", "field", NULL, 0, 0 },
                                                   { "OF", "of", NULL, 0, 0 },
                                                   { "FROM", "from", NULL, 0, 0 },
                                                   { "TO", "to", NULL, 0, 0 } };
    const struct options *options = session_options(session);
    json_auto_t *args = json_pack("{s:b}", "brief", true);
    json_auto_t *rule = NULL;
    enum exit_code code;

    if (options->form == OUTPUT_JSON) {
        print_json(stdout, changes);
        return EXIT_OK;
    }
    if (options->form != OUTPUT_CSV && json_array_size(changes) == 0) {
        print_line("No field changes its tier.");
        return EXIT_OK;
    }
    code = table_print_objects(options, columns, COUNT_OF(columns), changes);
    if (code != EXIT_OK || options->form == OUTPUT_CSV ||
        (code = session_request(session, "retention.show", args, &rule)) != EXIT_OK)
        return code;
    if (minimal)
        explain_minimal();
    else
        print_line("Every chapter will see these fields of all your members. Fields that you "
                   "restricted with tiers set stay restricted.");
    if (json_count(rule, "years") != 0)
        print_line("For the retention rule, the years start again today for former members who "
                   "have one of these fields, because their records change.");
    return EXIT_OK;
}

COMMAND(tiers_preset, "tiers", "preset", "minimal|default [--dry-run]",
        "share with other chapters only what counting needs", WORDS(1, 1),
        "With minimal, other chapters get only each member's id, kind, status and time\n"
        "of the last change. Countries, dates and organizations' names go to HQ only.\n"
        "With default, that limit ends. Neither undoes a restriction from tiers set.\n"
        "The command shows what will change and asks first.\n"
        "\n"
        "  --dry-run  only show what would change\n"
        "\n"
        "Example:\n"
        "  chapterctl tiers preset minimal\n",
        RULES({ "--dry-run", "dry_run", ARGUMENT_FLAG }));

static enum exit_code run_tiers_preset(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *before = NULL;
    json_auto_t *after = NULL;
    json_auto_t *changes = NULL;
    bool dry_run;
    bool minimal;
    enum exit_code code;

    dry_run = json_object_del(arguments.args, "dry_run") == 0;
    minimal = strcmp(arguments.words[0], "minimal") == 0;
    if ((code = session_request(session, "tiers.list", arguments.args, &before)) != EXIT_OK)
        return code;
    json_set_text(arguments.args, "name", arguments.words[0]);
    if ((code = session_request(session, "tiers.preset", arguments.args, &after)) != EXIT_OK)
        return code;
    changes = changes_of(before, after);
    if (dry_run || options->form != OUTPUT_JSON)
        code = print_changes(session, changes, minimal);
    if (dry_run || code != EXIT_OK)
        return code;
    if (json_array_size(changes) != 0 &&
        !confirm_ask(
            options,
            minimal ? "You can go back with chapterctl tiers preset default."
                    : "You can withhold the fields again with chapterctl tiers preset minimal.",
            "Change the tiers?"))
        return EXIT_FAILED;
    (void)json_object_set_new(arguments.args, "confirm", json_true());
    return change_tiers(session, "tiers.preset", arguments.args);
}

/* --- who sees a member ----------------------------------------------------------------- */

/* Describe the receivers as "every node (86)", or by name if there are few. */
static json_t *words_of(const json_t *receivers, const char *tier)
{
    const size_t count = json_array_size(receivers);
    char text[128] = "";

    if (strcmp(tier, "federation") == 0 && count > NAMED_MAX)
        return json_sprintf("every node (%zu)", count);
    for (size_t i = 0; i < count && strlen(text) + 24 < sizeof text; i++)
        text_add_item(text, sizeof text, ", ", json_string_value(json_array_get(receivers, i)));
    return json_string(text);
}

COMMAND(who_sees, "who-sees", "", "ID", "show who can see each of a member's details",
        COMMAND_READS, WORDS(1, 1),
        "Lists each field of the member and who receives it. To change who receives a\n"
        "field, use tiers set.\n"
        "\n"
        "Example:\n"
        "  chapterctl who-sees ID\n");

static enum exit_code run_who_sees(struct session *session, struct arguments arguments)
{
    static const struct table_column columns[] = { { "FIELD", "field", NULL, 0, 0 },
                                                   { "TIER", "tier", NULL, 0, 0 },
                                                   { "SEEN BY", "seen_by", NULL, 0, 0 } };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    json_t *fields;
    enum exit_code code;

    if (!arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    json_set_text(arguments.args, "id", arguments.words[0]);
    code = session_request(session, "members.who_sees", arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    fields = json_object_get(result, "fields");
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, result);
    } else {
        JSON_FOR_EACH (field, fields)
            (void)json_object_set_new(
                field, "seen_by",
                words_of(json_object_get(field, "receivers"), json_text(field, "tier")));
        code = table_print_objects(options, columns, COUNT_OF(columns), fields);
        if (json_text(result, "sealed_for")[0] != '\0')
            report_notice(
                options,
                "This member is being transferred to %s, which can read every field except id "
                "and external_id. Until the transfer ends, every node stores those fields, "
                "encrypted so that only that chapter can read them.",
                json_text(result, "sealed_for"));
        if (!json_flag(result, "complete"))
            report_notice(
                options,
                "this member belongs to %s, which may have more fields than this node can see",
                json_text(result, "chapter"));
    }
    return code;
}
