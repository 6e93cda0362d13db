/* SPDX-License-Identifier: MPL-2.0 */
/* warnings.c - Look for mistyped field names and for likely duplicates. */
#include "client/session/warnings.h"

#include <string.h>
#include <strings.h>

#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/base/words.h"
#include "proto/fields.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"
#include "proto/members/death.h"
#include "proto/members/link_rule.h"
#include "proto/members/person.h"
#include "proto/record.h"

static bool is_standard(const char *name)
{
    return words_contain(FIELDS_ALL "id " DEATH_FIELD, name);
}

void warnings_report_unknown(const struct options *options, const json_t *fields,
                             const char *consequence)
{
    size_t count;
    const struct field_rule *rules = field_rules(&count);
    const char *name;
    json_t *value;

    json_object_foreach((json_t *)fields, name, value)
    {
        struct suggestion suggestion = words_suggest(name);

        if (is_standard(name))
            continue;
        for (size_t i = 0; i < count; i++)
            words_offer(&suggestion, rules[i].name);
        report_warning(options, "\"%s\" is not a standard field, so %s%s%s%s", name,
                       consequence, suggestion.best == NULL ? "" : "; did you mean ",
                       suggestion.best == NULL ? "" : suggestion.best,
                       suggestion.best == NULL ? "" : "?");
    }
}

static bool is_shared(const json_t *who_sees, const char *name)
{
    const json_t *row = json_find(json_object_get(who_sees, "fields"), "field", name);

    if (row != NULL)
        return !json_has_text(row, "tier", "chapter");
    return application_has_field(slice_of_text(name)) || strcmp(name, HQ_ERASED_FIELD) == 0;
}

void warnings_report_fields(struct session *session, const struct options *options,
                            const char *id, json_t *fields)
{
    const char *mail = json_text(fields, "mail");
    json_auto_t *private = json_object();
    json_auto_t *who_sees = NULL;
    const char *name;
    json_t *value;

    json_object_foreach(fields, name, value)
    {
        if (who_sees == NULL && id[0] != '\0' && !is_standard(name))
            who_sees = session_look_up(session, "members.who_sees", "id", id);
        if (!is_shared(who_sees, name))
            (void)json_object_set(private, name, value);
    }
    warnings_report_unknown(
        options, private,
        "it stays in this chapter and affects neither mailings nor the class");
    if (mail[0] != '\0' && !mail_is_refused(slice_of_text(mail)) &&
        strcasecmp(mail, "yes") != 0)
        report_warning(options, "the field \"mail\" is only for unsubscribing (mail=no). Put "
                                "an e-mail address in the field \"email\".");
}

static bool is_taken_back(const json_t *list, json_t *fields)
{
    const char *name;
    json_t *value;

    json_object_foreach(fields, name, value)
    {
        const json_t *kept = json_object_get(json_object_get(list, "fields"), name);

        if (json_is_null(kept) || (kept != NULL && !json_equal(kept, value)))
            return true;
    }
    return fields == NULL;
}

bool warnings_report_mirror(struct session *session, const json_t *ops)
{
    json_auto_t *ids = json_array();
    json_auto_t *list = NULL;

    JSON_FOR_EACH (op, ops)
        (void)json_array_append(ids, json_object_get(op, "id"));
    if (json_array_size(ids) == 0)
        return false;
    list = session_try(session, "mirror.get", json_pack("{s:O}", "ids", ids));
    for (size_t i = 0, next = 0; i < json_array_size(ops); i++) {
        const json_t *op = json_array_get(ops, i);
        const bool listed = json_equal(json_object_get(op, "id"),
                                       json_array_get(json_object_get(list, "ids"), next));

        next += listed;
        if (listed && is_taken_back(list, json_object_get(op, "fields"))) {
            report_warning(session_options(session),
                           "this list is kept in another tool. Make the change there too, or "
                           "the next import takes it back.");
            return true;
        }
    }
    return json_object_get(list, "fields") == NULL;
}

json_t *warnings_add(json_t *result, const char *code, const char *field, json_t *text)
{
    json_t *warning = json_pack("{s:s, s:s?, s:o}", "code", code, "field", field, "text", text);

    if (json_object_get(result, "warnings") == NULL)
        (void)json_object_set_new(result, "warnings", json_array());
    return json_array_append_new(json_object_get(result, "warnings"), warning) == 0 ? warning
                                                                                    : NULL;
}

void warnings_add_duplicates(struct session *session, json_t *result)
{
    const char *id = json_text(result, "id");
    json_auto_t *reply = session_look_up(session, "members.similar", "id", id);
    json_t *known = json_object_get(result, "warnings");
    const json_t *similar;
    size_t at;

    /* The daemon's own warning of this kind lacks the other member's name. */
    for (at = json_array_size(known); reply != NULL && at-- > 0;)
        if (strcmp(json_text(json_array_get(known, at), "code"), "likely-duplicate") == 0)
            (void)json_array_remove(known, at);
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

        (void)json_object_set(warnings_add(result, "likely-duplicate", field, text), "member",
                              json_object_get(member, "id"));
    }
}

static struct slice field_of(const json_t *member, const char *name)
{
    return slice_of_text(json_text(member, name));
}

/* Find the chapter's unlinked member with the name and the address in `fields`. */
static json_t *find_at_chapter(struct session *session, const char *code, const json_t *fields)
{
    const char *email = json_text(fields, "email");
    json_auto_t *args = json_pack("{s:s, s:s}", "chapter", code, "search", email);

    for (;;) {
        json_auto_t *page = session_try(session, "members.list", json_copy(args));

        JSON_FOR_EACH (member, json_object_get(page, "members"))
            if (strcasecmp(json_text(member, "email"), email) == 0 &&
                person_same_name(field_of(member, "name"), field_of(fields, "name")) &&
                !hq_link_is_linked(hq_link_of(field_of(member, HQ_LINK_FIELD))))
                return json_deep_copy(member);
        if (json_object_set(args, "cursor", json_object_get(page, "cursor")) != 0)
            return NULL; /* that was the last page */
    }
}

/* Return the fields that the record will have after the operation. */
static json_t *fields_after(struct session *session, const json_t *operation)
{
    const char *id = json_text(operation, "id");
    json_auto_t *stored =
        id[0] == '\0' ? NULL : session_look_up(session, "members.get", "id", id);
    json_t *fields = json_object();

    (void)json_object_update(fields, json_object_get(stored, "member"));
    (void)json_object_update(fields, json_object_get(operation, "fields"));
    return fields;
}

json_t *warnings_foresee_link(struct session *session, const json_t *operation)
{
    const json_t *given = json_object_get(operation, "fields");
    struct applies_to named;

    if (applies_to_parse(field_of(given, APPLIES_TO_FIELD), &named) != OK || named.count == 0)
        return NULL;
    json_auto_t *fields = fields_after(session, operation);

    if (field_of(fields, "email").size == 0)
        return NULL;
    json_auto_t *member = find_at_chapter(session, named.codes[0], fields);
    const enum member_status status = member_status_of(field_of(member, "status"));
    const bool takes_kind = field_of(given, "kind").size == 0 &&
                            member_kind_of(field_of(fields, "kind")) <= KIND_INDIVIDUAL &&
                            link_gives_kind(status, member_kind_of(field_of(member, "kind")));
    const bool takes_class = json_object_get(fields, CLASS_FIELD) == NULL &&
                             link_gives_class(status, field_of(member, CLASS_FIELD));

    if (!takes_kind && !takes_class)
        return NULL;
    json_auto_t *here = session_look_up(session, "status", "chapter", "hq");

    if (!json_has_text(json_object_get(here, "node"), "role", "hq"))
        return NULL;
    return json_sprintf(
        "the chapter %s already has this member, so the record here gets %s%s%s%s%s from "
        "there. If that is out of date, edit the member here",
        named.codes[0], takes_kind ? "kind=" : "", takes_kind ? json_text(member, "kind") : "",
        takes_kind && takes_class ? " and " : "", takes_class ? CLASS_FIELD "=" : "",
        takes_class ? json_text(member, CLASS_FIELD) : "");
}
