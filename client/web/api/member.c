/* SPDX-License-Identifier: MPL-2.0 */
/* member.c - Read, add, change and remove one member through the API.
 *
 * A member's ETag is the daemon's version.  The daemon compares it in the same step as it
 * writes. */
#include "client/web/api/routes.h"

#include <sodium.h>
#include <string.h>

#include "client/import/typed_value.h"
#include "client/output/json.h"
#include "client/session/warnings.h"

#define SEPARATORS ", \t\""

/* Answer with a member's version as the ETag. */
static void answer(struct api_call *call, unsigned code, json_t *value, json_t *result)
{
    http_add_header(call->out, "ETag", "\"%s\"", json_text(result, "version"));
    (void)json_object_del(result, "version");
    reply_json(call->out, code, json_incref(value));
    call->out->never_compress = true; /* a strong ETag stands for exactly these bytes */
}

/* List the versions in If-Match or If-None-Match, or return NULL if there is no such header.  A
 * proxy that compresses adds "W/" or a suffix such as "-gzip", which are ignored. */
static json_t *versions_of(const struct api_call *call, const char *name)
{
    json_t *versions = http_header(call->request, name) == NULL ? NULL : json_array();
    const char *at;

    for (size_t i = 0; (at = http_header_line(call->request, name, i)) != NULL; i++)
        while (*(at += strspn(at, SEPARATORS)) != '\0') {
            const struct slice version = slice_of(at, strcspn(at, SEPARATORS "-"));

            if (version.size != 0 && !slice_is_text(version, "W/"))
                (void)json_array_append_new(versions, json_stringn(at, version.size));
            at += strcspn(at, SEPARATORS);
        }
    return versions;
}

static bool includes(const json_t *versions, const char *version)
{
    for (size_t i = 0; i < json_array_size(versions); i++) {
        const char *named = json_string_value(json_array_get(versions, i));

        if (strcmp(named, "*") == 0 || strcmp(named, version) == 0)
            return true;
    }
    return false;
}

void api_get_member(struct api_call *call)
{
    json_auto_t *result = api_call_ask(call, "members.get");
    json_auto_t *wanted = versions_of(call, "If-Match");
    json_auto_t *known = versions_of(call, "If-None-Match");

    if (result == NULL)
        return;
    if (wanted != NULL && !includes(wanted, json_text(result, "version"))) {
        (void)problem_say(call->out, 412, "conflict",
                          "the member does not have the expected version");
        return;
    }
    if (json_flag(result, "revoked"))
        http_add_header(call->out, "Chapterd-Revoked", "true");
    answer(call, includes(known, json_text(result, "version")) ? 304 : 200,
           json_object_get(result, "member"), result);
}

/* --- reading a write ---------------------------------------------------------------------- */

static bool read_conditions(struct api_call *call)
{
    json_auto_t *wanted = versions_of(call, "If-Match");
    const char *none_match = http_header(call->request, "If-None-Match");

    if (none_match == NULL)
        return wanted == NULL || json_object_set(call->args, "versions", wanted) == 0;
    if (wanted != NULL || strcmp(none_match, "*") != 0)
        return problem_say(call->out, 400, "invalid-parameter",
                           "a write accepts either If-Match or \"If-None-Match: *\"");
    return json_object_set_new(call->args, "versions", json_pack("[s]", "")) == 0;
}

/* Mix the token into the key.  Each token then has its own keys, and nobody else can use the
 * new member's id to test a guess about the fields. */
static bool read_key(struct api_call *call)
{
    const char *key = http_header(call->request, "Idempotency-Key");
    uint8_t secret[crypto_hash_sha256_BYTES];
    uint8_t hash[crypto_generichash_BYTES];
    char text[2 * sizeof hash + 1];

    if (key == NULL)
        return true;
    if (key[strspn(key, " \t\"")] == '\0')
        return problem_say(call->out, 400, "invalid-parameter", "Idempotency-Key is empty");
    /* SHA-256, because the daemon stores the token's BLAKE2 hash. */
    (void)crypto_hash_sha256(secret, (const uint8_t *)call->token, strlen(call->token));
    (void)crypto_generichash(hash, sizeof hash, (const uint8_t *)key, strlen(key), secret,
                             sizeof secret);
    (void)sodium_bin2hex(text, sizeof text, hash, sizeof hash);
    return json_object_set_new(call->args, "idempotency_key", json_string(text)) == 0;
}

/* Put the body into the argument "fields".  Its values mean the same as in the CLI. */
static bool read_fields(struct api_call *call)
{
    json_auto_t *fields = api_call_body(call);
    const char *name;
    json_t *value;

    json_object_foreach(fields, name, value)
    {
        if (!json_is_string(value) && !json_is_null(value))
            return problem_answer(call->out, 422,
                                  json_pack("{s:s++, s:s, s:s}", "detail", "the field \"", name,
                                            "\" must be a string or null", "cause", "invalid",
                                            "field", name));
        if (json_is_string(value))
            (void)json_object_set_new(fields, name,
                                      typed_value(name, json_string_value(value)));
    }
    return json_object_set(call->args, "fields", fields) == 0;
}

/* --- writing ------------------------------------------------------------------------------ */

static void add_field_warning(void *result, const char *text)
{
    (void)warnings_add(result, "field-name", NULL, json_string(text));
}

static void add_warnings(struct session *session, json_t *fields, json_t *result)
{
    const struct listener listener = { .context = result, .notice = add_field_warning };
    const json_t *cleared = json_object_get(result, "cleared");

    /* The daemon has not stored these as custom fields. */
    (void)json_object_del(fields, "chapter");
    (void)json_object_del(fields, "seq");
    warnings_report_fields(session, &(struct options){ .listener = &listener },
                           json_text(result, "id"), fields);
    for (size_t i = 0; i < json_array_size(cleared); i++) {
        const char *name = json_string_value(json_array_get(cleared, i));

        (void)warnings_add(result, "cleared", name,
                           json_sprintf("\"%s\" was blank in the request, so its value was "
                                        "deleted. To keep a value, leave the field out.",
                                        name));
    }
    (void)json_object_del(result, "cleared");
}

static void save(struct api_call *call)
{
    json_auto_t *result = read_conditions(call) ? api_call_ask(call, "members.save") : NULL;
    bool created = json_flag(result, "created");

    if (result == NULL)
        return;
    /* A client that has missed the first answer needs the same one again. */
    if (!created && json_object_get(call->args, "idempotency_key") != NULL) {
        http_add_header(call->out, "Idempotent-Replayed", "true");
        created = json_object_set_new(result, "created", json_true()) == 0;
    }
    add_warnings(call->reply.session, json_object_get(call->args, "fields"), result);
    if (created) {
        warnings_add_duplicates(call->reply.session, result);
        http_add_header(call->out, "Location", API_ROOT "/members/%s", json_text(result, "id"));
    }
    answer(call, created ? 201 : 200, result, result);
}

/* The daemon recognizes a repeated form by itself, so Idempotency-Key is not needed. */
static void apply(struct api_call *call)
{
    json_auto_t *result = NULL;

    if (json_object_set_new(call->args, "scope", json_string(scope_name(SCOPE_APPLY))) == 0)
        result = api_call_ask(call, "members.save");
    if (result != NULL)
        reply_json(call->out, 202, json_pack("{s:b}", "received", true));
}

void api_add_member(struct api_call *call)
{
    if (!read_fields(call))
        return;
    if (call->scope == SCOPE_APPLY)
        apply(call);
    else if (read_key(call))
        save(call);
}

void api_edit_member(struct api_call *call)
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
