/* SPDX-License-Identifier: MPL-2.0 */
/* members.c - Implement `members show`, `add`, `edit`, `remove` and `lapse`. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/commands/written.h"
#include "client/import/languages/headers.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/warnings.h"
#include "proto/fields.h"
#include "proto/members/application.h"
#include "proto/members/death.h"
#include "proto/record.h"

#define LAPSE_SECONDS_EXTRA 60

static const char *const member_order[] = { FIELDS_SHOWN, NULL };

/* --- one member ------------------------------------------------------------------------ */

static enum exit_code get_member(struct session *session, const char *id, json_t **out_member)
{
    json_t *args = json_pack("{s:s}", "id", id);
    json_t *result = NULL;
    const enum exit_code code = session_request(session, "members.get", args, &result);

    if (code == EXIT_OK)
        *out_member = json_incref(json_object_get(result, "member"));
    if (json_flag(result, "revoked"))
        report_warning(session_options(session),
                       "HQ has revoked %s, so this member is not counted in today's totals and "
                       "gets no mail.",
                       json_text(json_object_get(result, "member"), "chapter"));
    json_decref(result);
    json_decref(args);
    return code;
}

COMMAND(members_show, "members", "show", "ID", "show the details of one member", COMMAND_READS,
        WORDS(1, 1),
        "Fields that this node may not see are left out. To find a member's ID, run\n"
        "chapterctl members list --search TEXT.\n"
        "\n"
        "Example:\n"
        "  chapterctl members show 01890a5d-ac96-774b-bcce-b302099a8057\n");

static enum exit_code run_members_show(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *member = NULL;
    enum exit_code code;

    if (!arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    if ((code = get_member(session, arguments.words[0], &member)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_TEXT)
        written_show_marks(member);
    return table_print_object(options, member_order, member);
}

static enum exit_code report_refusal(const struct options *options, const json_t *line)
{
    const char *error = json_text(line, "error");
    char remedy[64 + UUID_TEXT_SIZE] = "chapterctl help members";

    if (json_object_get(line, "conflict") != NULL)
        (void)snprintf(remedy, sizeof remedy, "chapterctl members show %s",
                       json_text(line, "id"));
    report_error(options, remedy, "nothing was changed: %s",
                 error[0] == '\0' ? "the daemon refused it" : error);
    return EXIT_FAILED;
}

static void print_applied(struct session *session, json_t *line, const char *done)
{
    const struct options *options = session_options(session);

    if (strcmp(done, "added") == 0 && (options->form == OUTPUT_JSON || !options->quiet))
        warnings_add_duplicates(session, line);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, line);
    else if (options->quiet)
        print_line("%s", json_text(line, "id"));
    else
        print_line("%s %s", done, json_text(line, "id"));
    written_report(options, line, NULL);
}

/* Send one operation and print its result.  Take ownership of operation.  args holds the
 * request's other arguments, and done is the word to print on success. */
static enum exit_code apply_one(struct session *session, json_t *args, json_t *operation,
                                const char *done)
{
    json_auto_t *link_warning = warnings_foresee_link(session, operation);
    json_t *reply = NULL;
    json_t *result;
    enum exit_code code;
    const char *name;
    json_t *value;

    (void)json_object_set_new(args, "ops", json_pack("[o]", operation));
    (void)warnings_report_mirror(session, json_object_get(args, "ops"));
    code = session_request(session, "members.apply", args, &reply);
    if (code != EXIT_OK)
        return code;
    result = json_array_get(json_object_get(reply, "results"), 0);
    warnings_report_fields(session, session_options(session), json_text(result, "id"),
                           json_object_get(operation, "fields"));
    json_object_foreach(json_object_get(operation, "fields"), name, value)
    {
        if (header_usually_holds(name, HEADER_CONSENTS))
            report_warning(session_options(session),
                           "\"%s\" does not unsubscribe anyone. To do that, set mail=no.",
                           name);
    }
    if (link_warning != NULL)
        (void)warnings_add(result, LINKS_TAKE_CLASS, APPLIES_TO_FIELD,
                           json_incref(link_warning));
    if (json_flag(result, "ok"))
        print_applied(session, result, done);
    else
        code = report_refusal(session_options(session), result);
    json_decref(reply);
    return code;
}

/* An empty end date stays, because it keeps the daemon from filling one in. */
static void drop_nulls(json_t *fields)
{
    const char *key;
    json_t *value;
    void *next;

    json_object_foreach_safe(fields, next, key, value)
    {
        if (json_is_null(value) && strcmp(key, "expires") != 0)
            (void)json_object_del(fields, key);
    }
}

COMMAND(members_add, "members", "add", "[--again] FIELD=VALUE...",
        "add a member to this chapter", WORDS(1, INT_MAX),
        "Prints the new member's id. The standard fields are name, email, kind, status,\n"
        "country, city, language, phone, joined, expires, external_id, notes, tags, mail,\n"
        "member_class, deceased, renewal_note_amount and renewal_note_date. Only name is\n"
        "required.\n"
        "\n"
        "If the chapter has a membership year (see members year), an active member's\n"
        "membership ends with it. For a life member, add expires=life.\n"
        "\n"
        "mail=no unsubscribes the member. By default, HQ sees that along with the e-mail\n"
        "address, and fields that are not standard stay in this chapter.\n"
        "\n"
        "The command refuses a member's name together with their e-mail address. It warns\n"
        "if a member has only one of these or the external id, or if the join date is in\n"
        "the future.\n"
        "\n"
        "  --again  add the person even if this chapter erased them earlier, or has a\n"
        "           member with this name and e-mail address\n"
        "\n"
        "Example:\n"
        "  chapterctl members add name='Zoé Roy' country=FR email=zoe@example.fr\n",
        RULES({ "--again", "again", ARGUMENT_FLAG }));

static enum exit_code run_members_add(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_t *fields;
    json_t *operation;
    const char *id;

    operation = json_pack("{s:s, s:{}, s:b}", "op", "put", "fields", "unique", true);
    fields = json_object_get(operation, "fields");
    if (json_flag(arguments.args, "again")) {
        /* it belongs to the operation */
        (void)json_object_set_new(operation, "again", json_true());
        (void)json_object_del(arguments.args, "again");
    }
    if (!arguments_fields(options, arguments.word_count, arguments.words, fields)) {
        json_decref(operation);
        return EXIT_USAGE;
    }
    drop_nulls(fields);
    if ((id = json_string_value(json_object_get(fields, "id"))) != NULL) {
        if (!arguments_id(options, id)) {
            json_decref(operation);
            return EXIT_USAGE;
        }
        (void)json_object_set(operation, "id", json_object_get(fields, "id"));
        (void)json_object_del(fields, "id");
    }
    return apply_one(session, arguments.args, operation, "added");
}

/* Move the values of --expect from the request's arguments into the operation. */
static bool take_expected(const struct options *options, json_t *args, json_t *operation)
{
    const json_t *word;
    size_t at;

    json_array_foreach(json_object_get(args, "expect"), at, word)
    {
        char *text = strdup(json_string_value(word));
        bool valid;

        if (at == 0)
            (void)json_object_set_new(operation, "expect", json_object());
        valid = text != NULL &&
                arguments_fields(options, 1, &text, json_object_get(operation, "expect"));
        free(text);
        if (!valid)
            return false;
    }
    (void)json_object_del(args, "expect");
    return true;
}

COMMAND(members_edit, "members", "edit", "ID FIELD=VALUE... [--expect FIELD=VALUE]",
        "change a member's details", WORDS(2, INT_MAX),
        "Changes the fields that you name and keeps the others. To delete a field, give\n"
        "it no value (FIELD=). You can edit only the members of this chapter.\n"
        "\n"
        "The status follows a new expiry date, unless you also name a status. A lapsed\n"
        "member becomes active if the date has not passed, and an active member lapses if\n"
        "it has. expires=life makes a life member, and a date ends that.\n"
        "\n"
        "  --expect FIELD=VALUE  change nothing unless the field still has this value.\n"
        "                        FIELD= expects an empty field. You can repeat --expect.\n"
        "\n"
        "Examples:\n"
        "  chapterctl members edit ID country=LU phone=\n"
        "  chapterctl members edit ID city=Lyon --expect city=Paris\n",
        RULES({ "--expect", "expect", ARGUMENT_LIST }));

static enum exit_code run_members_edit(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_t *operation;
    json_t *member = NULL;
    const char *id;
    enum exit_code code;

    if (!arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    id = arguments.words[0];
    operation = json_pack("{s:s, s:s, s:{}}", "op", "put", "id", id, "fields");
    if (!arguments_fields(options, arguments.word_count - 1, arguments.words + 1,
                          json_object_get(operation, "fields")) ||
        !take_expected(options, arguments.args, operation)) {
        json_decref(operation);
        return EXIT_USAGE;
    }
    /* A put of an unknown id makes a new member.  An edit with a mistyped id must not. */
    if ((code = get_member(session, id, &member)) != EXIT_OK) {
        json_decref(operation);
        return code;
    }
    if (json_object_get(member, DEATH_FIELD) != NULL)
        (void)json_object_set_new(operation, "by_hand", json_true());
    json_decref(member);
    return apply_one(session, arguments.args, operation, "changed");
}

COMMAND(members_remove, "members", "remove", "ID [--confirm]",
        "remove a member (can be undone for 30 days)", WORDS(1, 1),
        "Removes a member of this chapter. To undo this, use members restore. To delete\n"
        "a person's data permanently, use members erase.\n"
        "\n"
        "  --confirm  go ahead even if this removes more than 10% of the members within\n"
        "             one day\n"
        "\n"
        "Example:\n"
        "  chapterctl members remove ID\n",
        RULES({ "--confirm", "confirm", ARGUMENT_FLAG }));

static enum exit_code run_members_remove(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);

    if (!arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    return apply_one(session, arguments.args,
                     json_pack("{s:s, s:s}", "op", "remove", "id", arguments.words[0]),
                     "removed");
}

static void print_endings(const struct options *options, const json_t *endings)
{
    const bool confirmed = json_flag(endings, "confirmed");

    if (endings == NULL)
        return;
    JSON_FOR_EACH (member, json_object_get(endings, "members"))
        print_line("%s  %s  %s", json_text(member, "id"), json_text(member, "name"),
                   json_text(member, "changes"));
    print_line("%lld %s whose record at HQ differs %s (erasures: %lld)",
               json_count(endings, "due"), json_plural(endings, "due", "member", "members"),
               confirmed ? "will now be changed here too"
                         : "cannot be changed until you confirm",
               json_count(endings, "erasures"));
    if (!confirmed)
        report_notice(
            options,
            "to follow HQ, run: %s members lapse --confirm   (erasures cannot be undone)",
            options->program);
}

COMMAND(members_lapse, "members", "lapse", "[--confirm] [--dry-run]",
        "mark expired memberships as lapsed", WORDS(0, 0),
        "Sets the status of active members whose expiry date has passed to lapsed.\n"
        "Members in their grace period stay active. See: chapterctl help members year\n"
        "\n"
        "  --confirm  include the lapses that wait after a restore. This also confirms\n"
        "             the erasures from HQ and the changes to linked members after an\n"
        "             upgrade.\n"
        "  --dry-run  show what would happen, and change nothing\n",
        RULES({ "--confirm", "confirm", ARGUMENT_FLAG },
              { "--dry-run", "dry_run", ARGUMENT_FLAG }));

static enum exit_code run_members_lapse(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    const bool dry_run = json_object_get(arguments.args, "dry_run") != NULL;
    json_int_t due;
    enum exit_code code;

    session_extend_timeout(session, LAPSE_SECONDS_EXTRA);
    if (!dry_run && json_object_get(arguments.args, "confirm") != NULL &&
        !confirm_endings(session, arguments.args))
        return EXIT_FAILED;
    code = session_request(session, "members.lapse", arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    due = json_count(result, "due");
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else {
        print_line("%lld %s expired, %lld %s marked as lapsed", json_count(result, "due"),
                   json_plural(result, "due", "membership has", "memberships have"),
                   json_count(result, "lapsed"),
                   dry_run ? "would be" : json_plural(result, "lapsed", "was", "were"));
        if (json_count(result, "in_grace") != 0)
            print_line("%lld more %s still in the grace period", json_count(result, "in_grace"),
                       json_plural(result, "in_grace", "is", "are"));
        if (due > json_count(result, "lapsed"))
            report_notice(options,
                          "lapses wait after a restore. Enter the lost renewals, and then run: "
                          "%s members "
                          "lapse --confirm",
                          options->program);
        print_endings(options, json_object_get(result, "endings"));
    }
    if (json_object_get(result, "clock_doubt") != NULL)
        report_notice(options,
                      "only memberships that expired before the last confirmed date were "
                      "checked, because %s. See: %s status",
                      json_text(result, "clock_doubt"), options->program);
    return EXIT_OK;
}
