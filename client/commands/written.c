/* SPDX-License-Identifier: MPL-2.0 */
/* written.c - Print status changes and warnings, and add the warnings that need a second
 * request. */
#include "client/commands/written.h"

#include <string.h>

#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"

void written_warn(const struct options *options, const json_t *result, const char *id)
{
    const json_t *warning;
    size_t at;

    json_array_foreach(json_object_get(result, "warnings"), at, warning)
    {
        report_warning(options, "%s%s%s", id == NULL ? "" : id, id == NULL ? "" : ": ",
                       json_text(warning, "text"));
    }
}

void written_report(const struct options *options, const json_t *result, const char *id)
{
    const json_t *change = json_object_get(result, "status_change");

    if (change != NULL && options->form != OUTPUT_JSON && !options->quiet) {
        if (json_text(change, "from")[0] == '\0')
            print_line("  the status is %s, because of the expiry date",
                       json_text(change, "to"));
        else
            print_line("  the status changed from %s to %s, because of the expiry date",
                       json_text(change, "from"), json_text(change, "to"));
    }
    written_warn(options, result, id);
}

/* Take ownership of text, and return the new warning. */
static json_t *add_warning(json_t *result, const char *code, const char *field, json_t *text)
{
    json_t *warning = json_pack("{s:s, s:s, s:o}", "code", code, "field", field, "text", text);

    if (json_object_get(result, "warnings") == NULL)
        (void)json_object_set_new(result, "warnings", json_array());
    return json_array_append_new(json_object_get(result, "warnings"), warning) == 0 ? warning
                                                                                    : NULL;
}

void written_add_duplicates(struct session *session, json_t *result)
{
    const char *id = json_text(result, "id");
    json_auto_t *reply = session_look_up(session, "members.similar", "id", id);
    const json_t *similar;
    size_t at;

    json_array_foreach(json_object_get(reply, "similar"), at, similar)
    {
        const json_t *member = json_object_get(similar, "member");
        const char *field = json_text(similar, "field");
        json_t *text = json_sprintf(
            "this may be a duplicate of %s (%s, %s), who has the same %s. If it is the same "
            "person, remove the new entry: %s members remove %s",
            json_text(member, "name"), json_text(member, "id"), json_text(member, "status"),
            strcmp(field, "email") == 0         ? "e-mail address"
            : strcmp(field, "external_id") == 0 ? "external id"
                                                : field,
            session_options(session)->program, id);

        (void)json_object_set(add_warning(result, "likely-duplicate", field, text), "member",
                              json_object_get(member, "id"));
    }
}

void written_explain_older(const json_t *reply, const json_t *operation, json_t *result)
{
    const json_t *fields = json_object_get(operation, "fields");

    if (json_is_true(json_object_get(reply, "status_rule")))
        return;
    if (json_object_get(operation, "expect") != NULL)
        (void)json_object_set_new(result, "error",
                                  json_string("the running chapterd is too old to check "
                                              "expected values; upgrade and restart it"));
    else if (json_is_true(json_object_get(result, "ok")) &&
             json_object_get(operation, "id") != NULL &&
             json_object_get(fields, "expires") != NULL &&
             json_object_get(fields, "status") == NULL)
        (void)add_warning(result, "older-daemon", "expires",
                          json_string("the running chapterd is too old to adjust the status to "
                                      "the date in \"expires\", so a lapsed member stays "
                                      "lapsed. Set status=active, or upgrade and restart "
                                      "chapterd."));
}
