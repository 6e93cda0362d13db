/* SPDX-License-Identifier: MPL-2.0 */
/* history.c - Implement `members history`, which reports everything that the node holds about a
 * person.
 *
 * The text on standard output is written for that person.  Advice for the operator goes to
 * standard error.  Nothing is printed before the last page has arrived. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "proto/members/joining.h"
#include "proto/members/life.h"

#define NODE_TEXT_SIZE (NAME_SIZE_MAX + CODE_SIZE + 8)

/* --- fetching ----------------------------------------------------------------------------- */

/* Append a page's lists to those of the report, and add the keys of its record. */
static bool merge(json_t *report, json_t *page)
{
    const char *key;
    json_t *value;

    json_object_foreach(page, key, value)
    {
        json_t *list = json_object_get(report, key);

        if (json_is_array(value) && (list == NULL ? json_object_set(report, key, value)
                                                  : json_array_extend(list, value)) != 0)
            return false;
    }
    value = json_object_get(page, "record");
    return value == NULL || json_object_update(report, value) == 0;
}

static enum exit_code fetch(struct session *session, json_t *args, json_t *report)
{
    CLEANUP(pages_done) struct pages pages = pages_of(session, "members.history", args);

    while (pages_next(&pages))
        if (!merge(report, pages.reply)) {
            report_error(session_options(session), "try again", "out of memory");
            return EXIT_FAILED;
        }
    return pages.code;
}

/* --- pieces of text ----------------------------------------------------------------------- */

static bool is_set(const json_t *object, const char *key)
{
    return json_flag(object, key);
}

/* Format a chapter as "France (fr)", or as its code if it has no other name. */
static const char *chapter_of(const json_t *report, const char *code_key, const char *name_key,
                              char out[NODE_TEXT_SIZE])
{
    const char *code = json_text(report, code_key);

    if (json_has_text(report, name_key, "") || json_has_text(report, name_key, code))
        return code;
    (void)snprintf(out, NODE_TEXT_SIZE, "%s (%s)", json_text(report, name_key), code);
    return out;
}

static void print_heading(const char *heading)
{
    putchar('\n');
    print_line("%s", heading);
}

static void print_field(const char *indent, const char *name, const json_t *value)
{
    char *text = json_format(value);

    print_line("%s%s: %s", indent, name, text != NULL ? text : "(out of memory)");
    free(text);
}

static void print_fields(json_t *fields)
{
    const char *name;
    json_t *value;

    json_object_foreach(fields, name, value) print_field("    ", name, value);
}

/* --- the record --------------------------------------------------------------------------- */

/* Return the dissolved chapter at which the person had this id, or NULL. */
static const char *dissolved_chapter(const json_t *report)
{
    const json_t *memberships = json_object_get(report, "memberships");

    JSON_FOR_EACH (membership, memberships)
        if (is_set(membership, "dissolved") &&
            json_has_text(membership, "id", json_text(report, "id")))
            return json_text(membership, "chapter");
    return NULL;
}

static void print_removal(const json_t *report, const char *chapter)
{
    if (json_has_text(report, "state", "transferred") && dissolved_chapter(report) != NULL)
        print_line("This person was a member of %s, which is dissolved. They have moved to "
                   "another chapter, which holds its own record.",
                   dissolved_chapter(report));
    else if (json_has_text(report, "state", "transferred"))
        print_line("This person was transferred from %s to another chapter, which holds its "
                   "own record under another id.",
                   chapter);
    else if (json_has_text(report, "state", "merged"))
        print_line("This record was merged into another record of the same person at %s.",
                   chapter);
    else
        print_line("This person was removed from the member list of %s.", chapter);
    if (json_has_text(report, "removed", ""))
        print_line("The time of the removal is not known here.");
    else if (is_set(report, "received"))
        print_line("The removal became known here at %s.", json_text(report, "removed"));
    else
        print_line("The removal took place at %s.", json_text(report, "removed"));
}

static void print_state(const json_t *report)
{
    char buffer[NODE_TEXT_SIZE];
    const char *chapter = chapter_of(report, "chapter", "chapter_name", buffer);

    if (json_has_text(report, "state", "member"))
        print_line("This person is on the member list of %s.", chapter);
    else if (json_has_text(report, "state", "none"))
        print_line("No member list that is held here has this id.");
    else
        print_removal(report, chapter);
    if (!is_set(report, "own") && chapter[0] != '\0')
        print_line("This report covers only what %s shares. That chapter may hold further "
                   "details, former values and election rolls. Ask it for its own report.",
                   chapter);
}

static void print_erased(const json_t *report)
{
    char buffer[NODE_TEXT_SIZE];

    if (json_has_text(report, "state", "erased"))
        print_line(
            "This person was erased by %s, together with their details and former values.",
            chapter_of(report, "chapter", "chapter_name", buffer));
    else
        print_line("This person is treated as erased, because they were removed or erased "
                   "after the backup from which this database was restored.");
    print_line("The erasure and any transfers stay on record under a hash of the id.");
    if (is_set(report, "own"))
        print_line("Hashes of the names, e-mail addresses and external ids are kept, so that "
                   "the person is not added again by mistake. So are the dates of election "
                   "rolls that listed the person.");
    print_line("This report does not cover records that hold only a name, such as a term of "
               "office.");
}

static void print_current(const json_t *report)
{
    static const struct {
        const char *tier;
        const char *audience;
    } tiers[] = { { "federation", "Shared with headquarters and all chapters" },
                  { "hq", "Shared between the chapter and headquarters" },
                  { "chapter", "Held only by the chapter" } };
    const json_t *fields = json_object_get(report, "fields");

    print_heading("Current details");
    for (size_t tier = 0; tier < COUNT_OF(tiers); tier++) {
        size_t count = 0;

        JSON_FOR_EACH (field, fields) {
            if (!json_has_text(field, "tier", tiers[tier].tier))
                continue;
            if (count++ == 0)
                print_line("  %s:", tiers[tier].audience);
            if (json_has_text(field, "field", LIFE_FIELD))
                print_line("    member for life");
            else if (json_has_text(field, "field", JOINING_FIELD))
                print_line("    becomes active on the join date");
            else
                print_field("    ", json_text(field, "field"), json_object_get(field, "value"));
        }
    }
    if (json_array_size(fields) == 0)
        print_line("  None.");
    else if (!json_has_text(report, "updated", ""))
        print_line("  The shared details were last changed at %s.",
                   json_text(report, "updated"));
}

/* --- the lists ---------------------------------------------------------------------------- */

static void print_difference(const json_t *field)
{
    char *before = json_format(json_object_get(field, "before"));
    char *after = json_format(json_object_get(field, "after"));
    const char *name = json_text(field, "field");

    if (before == NULL || after == NULL)
        print_line("    %s: (out of memory)", name);
    else if (strcmp(name, LIFE_FIELD) == 0)
        print_line("    %s", json_is_null(json_object_get(field, "after"))
                                 ? "no longer a member for life"
                                 : "became a member for life");
    else if (strcmp(name, JOINING_FIELD) == 0)
        print_line("    %s", json_is_null(json_object_get(field, "after"))
                                 ? "no longer waits for the join date"
                                 : "waits for the join date");
    else if (json_is_null(json_object_get(field, "before")))
        print_line("    %s: set to \"%s\"", name, after);
    else if (json_is_null(json_object_get(field, "after")))
        print_line("    %s: was \"%s\"", name, before);
    else
        print_line("    %s: was \"%s\", changed to \"%s\"", name, before, after);
    free(before);
    free(after);
}

static void print_change(const json_t *change)
{
    const json_t *fields = json_object_get(change, "fields");
    const char *time = json_text(change, "time");
    const char *who = json_text(change, "who");
    const char *done = json_has_text(change, "op", "add")      ? "Added"
                       : json_has_text(change, "op", "remove") ? "Removed"
                                                               : "Changed";

    if (is_set(change, "automatic"))
        print_line("  %s  %s automatically (%s)", time, done, who);
    else if (strncmp(who, "uid ", 4) == 0)
        print_line("  %s  %s by an operator (%s)", time, done, who);
    else
        print_line("  %s  %s by %s", time, done, who);
    if (!json_has_text(change, "file", ""))
        print_line("    This was part of import %lld (%s).", json_count(change, "import"),
                   json_text(change, "file"));
    else if (json_count(change, "import") != 0)
        print_line("    This was part of import %lld.", json_count(change, "import"));
    if (is_set(change, "gap"))
        print_line("    Later changes are missing from the history, and may be included here.");
    if (json_has_text(change, "op", "edit") && json_array_size(fields) == 0)
        print_line("    All values stayed the same.");
    JSON_FOR_EACH (field, fields)
        print_difference(field);
}

static void print_transfer(const json_t *transfer)
{
    print_line("  From %s to %s: %s since %s, as recorded by %s. The id at %s is %s.%s",
               json_text(transfer, "from"), json_text(transfer, "to"),
               json_text(transfer, "state"), json_text(transfer, "since"),
               json_text(transfer, "chapter"), json_text(transfer, "to"),
               json_text(transfer, "new_id"),
               is_set(transfer, "encrypted_copy")
                   ? " The record includes the person's details, encrypted for the new chapter."
                   : "");
}

static void print_membership(const json_t *membership)
{
    print_line("  %s at %s, with the id %s. That chapter %s.",
               json_has_text(membership, "when", "earlier") ? "Earlier" : "Later",
               json_text(membership, "chapter"), json_text(membership, "id"),
               is_set(membership, "dissolved") ? "is dissolved"
                                               : "has a separate report for that id");
}

static void print_office(const json_t *office)
{
    print_line("  %s: %s (%s, %s), from %s%s%s%s%s", json_text(office, "holder"),
               json_text(office, "seat"), json_text(office, "body"),
               json_text(office, "chapter"), json_text(office, "begins"),
               json_has_text(office, "ends", "") ? "" : " to ", json_text(office, "ends"),
               json_has_text(office, "appointed_by", "") ? "" : ", appointed by ",
               json_text(office, "appointed_by"));
}

static void print_roll(const json_t *roll)
{
    print_line("  %s: on the roll as number %lld (%s), with a random token that proves it",
               json_text(roll, "date"), json_count(roll, "number"), json_text(roll, "kind"));
}

static void print_review(const json_t *review)
{
    if (json_has_text(review, "matched_by", "import"))
        print_line("  %s  The import found a resemblance to this person:",
                   json_text(review, "time"));
    else
        print_line("  %s  Matched by %s:", json_text(review, "time"),
                   json_text(review, "matched_by"));
    print_fields(json_object_get(review, "fields"));
    if (!json_has_text(review, "reason", ""))
        print_line("    Reason for the review: %s", json_text(review, "reason"));
}

static void print_copy(const json_t *copy)
{
    print_line("  %s:", json_has_text(copy, "source", "transfer") ? "Held for a transfer"
                        : json_has_text(copy, "source", "recovery")
                            ? "Held from before a recovery"
                            : "Left over from the record");
    print_fields(json_object_get(copy, "fields"));
}

static void print_other(const json_t *other)
{
    print_line("  %s", json_text(other, "text"));
}

static void print_lists(const json_t *report)
{
    static const struct {
        const char *key;
        const char *heading;
        void (*print)(const json_t *item);
    } lists[] = {
        { "changes", "Changes and former values, newest first", print_change },
        { "memberships", "Memberships before and after a transfer", print_membership },
        { "transfers", "Pending and recent transfers", print_transfer },
        { "offices", "Offices (matched by name, so they may be a namesake's)", print_office },
        { "rolls", "Election rolls", print_roll },
        { "reviews", "Imported rows that wait for review", print_review },
        { "copies", "Other copies of the details", print_copy },
        { "other", "Other records", print_other }
    };

    for (size_t i = 0; i < COUNT_OF(lists); i++) {
        const json_t *items = json_object_get(report, lists[i].key);

        print_heading(lists[i].heading);
        if (json_array_size(items) == 0)
            print_line("  None.");
        JSON_FOR_EACH (item, items)
            lists[i].print(item);
    }
}

static void print_report(const json_t *report)
{
    char buffer[NODE_TEXT_SIZE];

    print_line("Personal data held by %s", chapter_of(report, "node", "node_name", buffer));
    print_line("Association: %s", json_text(report, "federation_name"));
    print_line("Member id: %s", json_text(report, "id"));
    print_line("Date of this report: %s (all times are in UTC)", json_text(report, "time"));
    putchar('\n');
    if (json_has_text(report, "state", "erased") ||
        json_has_text(report, "state", "presumed_erased")) {
        print_erased(report);
    } else {
        print_state(report);
        print_current(report);
        print_lists(report);
        putchar('\n');
        if (is_set(report, "own"))
            print_line("Changes and former values are kept for %lld %s.",
                       json_count(report, "history_days"),
                       json_plural(report, "history_days", "day", "days"));
    }
    print_line("This report covers the membership database. It does not cover backups, "
               "spreadsheets or other files.");
}

/* The note of edits is certainly this person's. */
static bool has_uncertain_other(const json_t *report)
{
    JSON_FOR_EACH (other, json_object_get(report, "other"))
        if (!json_has_text(other, "kind", "edits"))
            return true;
    return false;
}

static void advise(const struct options *options, const json_t *report)
{
    const json_t *memberships = json_object_get(report, "memberships");

    JSON_FOR_EACH (membership, memberships)
        if (json_has_text(membership, "chapter", json_text(report, "node")))
            report_notice(options,
                          "This chapter also knows the person under another id. For a complete "
                          "answer, add the report of: %s members history %s",
                          options->program, json_text(membership, "id"));
    if (json_has_text(report, "state", "erased") && is_set(report, "own"))
        report_notice(options, "To see what remains of this person, run: %s members erase %s",
                      options->program, json_text(report, "id"));
    if (json_array_size(json_object_get(report, "offices")) != 0 ||
        json_array_size(json_object_get(report, "reviews")) != 0 || has_uncertain_other(report))
        report_notice(options, "Before you send this report, check that its offices, imported "
                               "rows and other records are not about someone else.");
}

COMMAND(members_history, "members", "history", "ID",
        "show everything that this node holds about a person", COMMAND_READS, WORDS(1, 1),
        "Answers a data-access request. The report has the current fields, the former\n"
        "values with time and author, transfers, offices, election rolls and imported\n"
        "rows that wait for review. It also works for removed and transferred members.\n"
        "To find their ID, run chapterctl members list --removed --search TEXT.\n"
        "\n"
        "Example:\n"
        "  chapterctl members history ID > report.txt\n");

static enum exit_code run_members_history(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *report = json_object();
    enum exit_code code;

    if (!arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    json_set_text(arguments.args, "id", arguments.words[0]);
    if ((code = fetch(session, arguments.args, report)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, report);
    else
        print_report(report);
    advise(options, report);
    return EXIT_OK;
}
