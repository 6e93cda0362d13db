/* SPDX-License-Identifier: MPL-2.0 */
/* form.c - Validate the "fields" argument of a request, and report errors of a write. */
#include "daemon/control/form.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "proto/base/currency.h"
#include "proto/base/mp_fields.h"
#include "proto/base/words.h"

#include <stdio.h>

enum status form_refuse(struct request *request, struct refusal refusal, const char *name,
                        const char *objection)
{
    const char *command = request->command->name;
    char remedy[CONTROL_TEXT_SIZE];

    (void)snprintf(remedy, sizeof remedy, "chapterctl help %.*s", (int)strcspn(command, "."),
                   command);
    refusal.field = name;
    return request_refuse(request, refusal, USAGE, remedy, "\"%s\" %s", name, objection);
}

enum status form_wrong(struct request *request, const char *name, const char *objection)
{
    return form_refuse(request, REFUSAL("invalid"), name, objection);
}

enum status form_currency(struct request *request, struct slice code)
{
    char quote[CONTROL_QUOTE_SIZE];

    if (currency_valid(code))
        return OK;
    return request_refuse(request, REFUSAL("not-a-currency", .field = "currency"), USAGE,
                          "use the ISO 4217 code, such as EUR, USD or JPY",
                          "\"%s\" is not a currency code. Nothing was changed.",
                          request_quote(code, quote));
}

static enum status unknown(struct request *request, struct slice name, const char *const *names,
                           size_t count)
{
    char quote[CONTROL_QUOTE_SIZE];
    char text[CONTROL_TEXT_SIZE] = "is not a known field";
    const char *meant = words_nearest(request_quote(name, quote), names, count);

    if (meant != NULL)
        (void)snprintf(text, sizeof text, "is not a known field; did you mean %s?", meant);
    return form_wrong(request, quote, text);
}

enum status form_known(struct request *request, const char *const *names, size_t count)
{
    struct mp_fields field =
        mp_fields_of_validated(ARGUMENT(request, fields)->text, SIZE_MAX, CONTROL_SIZE_MAX);

    while (mp_fields_next(&field)) {
        size_t at = 0;

        while (at < count && !slice_is_text(field.name, names[at]))
            at++;
        if (at == count)
            return unknown(request, field.name, names, count);
    }
    return OK;
}

static bool is_given(const struct request *request, const char *name)
{
    const struct slice raw = mp_map_get(ARGUMENT(request, fields)->text, name);

    return raw.size != 0 && !value_is_removal(raw);
}

enum status form_text(struct request *request, const char *name, size_t size_max, bool optional,
                      struct slice *value)
{
    const struct field_rule rule = { .name = name, .form = FIELD_TEXT, .size_max = size_max };
    const char *objection = "";
    struct slice text = SLICE_NONE;

    if (is_given(request, name) &&
        !mp_map_get_text(ARGUMENT(request, fields)->text, name, &text))
        return form_wrong(request, name, "must be text");
    while (text.size != 0 && text.data[0] == ' ')
        text = slice_of(text.data + 1, text.size - 1);
    while (text.size != 0 && text.data[text.size - 1] == ' ')
        text.size--;
    if (text.size == 0)
        return optional || value->size != 0
                   ? OK
                   : form_refuse(request, REFUSAL("required"), name, "is required");
    if (field_check(&rule, text, &objection) != OK)
        return form_refuse(request, field_refusal(&rule, text), name, objection);
    *value = text;
    return OK;
}

enum status form_date(struct request *request, const char *name, int32_t *value)
{
    struct slice text;

    if (!is_given(request, name) ||
        (mp_map_get_text(ARGUMENT(request, fields)->text, name, &text) &&
         date_parse(text, value)))
        return OK;
    return form_refuse(request, REFUSAL("not-a-date"), name,
                       "must be a valid date in the format YYYY-MM-DD");
}

enum status form_may_write(struct request *request, const char *hq_alone)
{
    enum status status;

    if (hq_alone != NULL && !request->node->self->is_hq)
        return request_refuse(request, REFUSAL("hq-only"), REFUSED, "run this command at HQ",
                              "only HQ %s", hq_alone);
    if ((status = server_may_write(request)) == OK)
        request->ops = 1;
    return status;
}

enum status form_written(struct request *request, enum status status)
{
    if (status != TOO_LARGE)
        return status;
    return request_refuse(
        request, REFUSAL("chapter-full"), status,
        "remove old records, or ask HQ to raise the limit. At HQ: chapterctl "
        "chapters edit CHAPTER --records-max N --bytes-max SIZE",
        "this node has reached the size limit set by HQ, or the maximum of %d "
        "records of this kind",
        TYPED_RECORDS_MAX);
}

enum status form_remove(struct request *request, enum record_type type, const char *lister,
                        struct mp_writer *writer)
{
    const uint8_t *id = ARGUMENT(request, id)->id;
    struct node *node = request->node;
    struct change record;

    if (!typed_records_get(node, node->feeds->own, type, id, &record))
        return request_refuse(request, REFUSAL("gone"), NOT_FOUND, lister,
                              "%s has no %s record with that id", node->self->code,
                              record_type_name(type));
    const size_t map = mp_map_begin(writer);
    value_write_key_uuid(writer, "id", id);
    mp_map_end(writer, map);
    return typed_records_remove(node, type, id);
}
