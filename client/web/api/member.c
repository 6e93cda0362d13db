/* SPDX-License-Identifier: MPL-2.0 */
/* member.c - Read, add, change and remove one member through the API.
 *
 * A member's ETag is the daemon's version.  The daemon compares it in the same step as it
 * writes. */
#include "client/web/api/routes.h"

#include <string.h>

#include "client/output/json.h"
#include "client/session/warnings.h"

/* Answer with a member's version as the ETag. */
static void answer(struct api_call *call, unsigned code, json_t *value, json_t *result)
{
    http_add_header(call->out, "ETag", "\"%s\"", json_text(result, "version"));
    (void)json_object_del(result, "version");
    reply_json(call->out, code, json_incref(value));
    call->out->never_compress = true; /* a strong ETag stands for exactly these bytes */
}

void api_get_member(struct api_call *call)
{
    json_auto_t *result = api_call_ask(call, "members.get");
    const char *known = http_header(call->request, "If-None-Match");

    if (result == NULL)
        return;
    if (json_is_true(json_object_get(result, "revoked")))
        http_add_header(call->out, "Chapterd-Revoked", "true");
    answer(call,
           known != NULL && strstr(known, json_text(result, "version")) != NULL ? 304 : 200,
           json_object_get(result, "member"), result);
}

/* --- reading a write ---------------------------------------------------------------------- */

/* Split an If-Match header.  "W/" is ignored, because a proxy that compresses adds it. */
static json_t *versions_of(const char *header)
{
    static const char separators[] = ", \t\"";
    json_t *versions = json_array();

    while (*(header += strspn(header, separators)) != '\0') {
        const size_t size = strcspn(header, separators);

        if (!slice_is_text(slice_of(header, size), "W/"))
            (void)json_array_append_new(versions, json_stringn(header, size));
        header += size;
    }
    return versions;
}

static bool read_conditions(struct api_call *call)
{
    const char *match = http_header(call->request, "If-Match");
    const char *none_match = http_header(call->request, "If-None-Match");

    if (none_match == NULL)
        return match == NULL ||
               json_object_set_new(call->args, "versions", versions_of(match)) == 0;
    if (match != NULL || strcmp(none_match, "*") != 0)
        return problem_say(call->out, 400, "invalid-parameter",
                           "a write accepts either If-Match or \"If-None-Match: *\"");
    return json_object_set_new(call->args, "versions", json_pack("[s]", "")) == 0;
}

/* Put the body into the argument "fields".  As in the CLI, an empty value deletes its field. */
static bool read_fields(struct api_call *call)
{
    json_auto_t *fields = api_call_body(call);
    const char *name;
    json_t *value;

    json_object_foreach(fields, name, value)
    {
        if (!json_is_string(value) && !json_is_null(value))
            return problem_say(call->out, 422, "invalid",
                               "the field \"%s\" must be a string or null", name);
        if (json_string_length(value) == 0)
            (void)json_object_set_new(fields, name, json_null());
    }
    return json_object_set(call->args, "fields", fields) == 0;
}

/* --- writing ------------------------------------------------------------------------------ */

static void add_field_warning(void *result, const char *text)
{
    (void)warnings_add(result, "field-name", NULL, json_string(text));
}

static void save(struct api_call *call)
{
    json_auto_t *result = read_conditions(call) ? api_call_ask(call, "members.save") : NULL;
    const struct listener listener = { .context = result, .notice = add_field_warning };
    const bool created = json_is_true(json_object_get(result, "created"));

    if (result == NULL)
        return;
    warnings_report_fields(&(struct options){ .listener = &listener },
                           json_object_get(call->args, "fields"));
    if (created) {
        warnings_add_duplicates(call->reply.session, result);
        http_add_header(call->out, "Location", API_ROOT "/members/%s", json_text(result, "id"));
    }
    answer(call, created ? 201 : 200, result, result);
}

void api_save_member(struct api_call *call)
{
    if (read_fields(call))
        save(call);
}

void api_put_member(struct api_call *call)
{
    json_t *external_id = json_object_get(call->args, "external_id");
    json_t *fields;
    const json_t *in_body;

    if (!read_fields(call))
        return;
    fields = json_object_get(call->args, "fields");
    in_body = json_object_get(fields, "external_id");
    if (in_body != NULL && !json_equal(in_body, external_id))
        (void)problem_say(call->out, 422, "invalid",
                          "external_id differs between the path and the body. To change it, "
                          "use PATCH " API_ROOT "/members/{id}");
    else if (json_object_set(fields, "external_id", external_id) == 0 &&
             json_object_del(call->args, "external_id") == 0 &&
             json_object_set_new(call->args, "by", json_string("external_id")) == 0)
        save(call);
}

void api_remove_member(struct api_call *call)
{
    json_auto_t *result = NULL;

    if (read_conditions(call) && json_object_set_new(call->args, "remove", json_true()) == 0)
        result = api_call_ask(call, "members.save");
    if (result != NULL)
        *call->out =
            (struct http_answer){ .code = 204, .type = "text/plain", .body = strdup("") };
}
