/* SPDX-License-Identifier: MPL-2.0 */
/* parse.c - Parse control requests strictly.  An argument that is unknown, missing or of the
 * wrong type is rejected with an error that names it. */
#include "daemon/control/parse.h"
#include "chapterd/control.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/members/authors.h"
#include "proto/base/text_add.h"
#include "proto/key_notice.h"
#include "proto/record.h"

#define ARGUMENT_TEXT_MAX 1024
#define COMMAND_NAME_MAX 64

#define ARGUMENT_ROW(name, form) { #name, form },

static const struct {
    const char *name;
    enum argument_form form;
} argument_rows[] = { ARGUMENT_TABLE(ARGUMENT_ROW) };

#undef ARGUMENT_ROW

static const char *const form_names[] = {
    [FORM_TEXT] = "text of at most 1024 bytes",
    [FORM_KEY_LINE] = "text of at most 16384 bytes",
    [FORM_CODE] = "a chapter code (a letter followed by up to 14 letters, digits or hyphens)",
    [FORM_UINT] = "a number",
    [FORM_BOOL] = "true or false",
    [FORM_ID] = "a UUID",
    [FORM_TIME] = "a time such as 2026-01-31 or 2026-01-31T12:00:00Z",
    [FORM_DATE] = "a date such as 2027-07-01, in 1970 or later",
    [FORM_MAP] = "a map",
    [FORM_LIST] = "a list",
};

static size_t argument_index_of(struct slice name)
{
    size_t i = 0;

    while (i < ARGUMENT_COUNT && !slice_is_text(name, argument_rows[i].name))
        i++;
    return i;
}

/* --- one argument ------------------------------------------------------------------------- */

static bool read_text(struct slice raw, struct slice *out_text)
{
    struct mp_reader reader;

    mp_reader_init(&reader, raw);
    *out_text = mp_read_str(&reader, ARGUMENT_TEXT_MAX);
    return mp_reader_finish(&reader) == OK;
}

static bool read_uint(struct slice raw, uint64_t *out_number)
{
    struct mp_reader reader;

    mp_reader_init(&reader, raw);
    *out_number = mp_read_uint(&reader, UINT64_MAX);
    return mp_reader_finish(&reader) == OK;
}

static bool read_argument(enum argument_form form, struct slice raw, struct argument *out)
{
    struct mp_reader reader;
    struct slice text;
    int32_t date;

    mp_reader_init(&reader, raw);
    switch (form) {
    case FORM_TEXT:
        return read_text(raw, &out->text);
    case FORM_KEY_LINE:
        out->text = mp_read_str(&reader, KEY_LINE_SIZE_MAX);
        return mp_reader_finish(&reader) == OK;
    case FORM_CODE:
        return read_text(raw, &text) && code_valid(text) &&
               slice_copy_text(text, out->code, sizeof out->code);
    case FORM_UINT:
        return read_uint(raw, &out->number);
    case FORM_BOOL:
        out->flag = mp_read_bool(&reader);
        return mp_reader_finish(&reader) == OK;
    case FORM_ID:
        return read_text(raw, &text) && uuid_parse(text, out->id);
    case FORM_TIME:
        return read_uint(raw, &out->number) ||
               (read_text(raw, &text) && value_read_time(text, &out->number));
    case FORM_DATE:
        if (!read_text(raw, &text) || !date_parse(text, &date) || date < 0)
            return false;
        out->number = (uint64_t)date;
        return true;
    case FORM_MAP:
        out->text = raw;
        return mp_peek(&reader) == MP_MAP;
    case FORM_LIST:
        out->text = raw;
        return mp_peek(&reader) == MP_ARRAY;
    }
    return false;
}

/* --- the whole request -------------------------------------------------------------------- */

static enum status unknown_argument(struct request *request, struct slice name)
{
    char quote[CONTROL_QUOTE_SIZE];
    char known[CONTROL_TEXT_SIZE - 32] = "";

    for (size_t i = 0; i < ARGUMENT_COUNT; i++)
        if (request->command->accepts(i))
            ASSERT(text_add_item(known, sizeof known, ", ", argument_rows[i].name));
    (void)request_error(request, USAGE, "", "%s has no argument \"%s\"", request->command->name,
                        request_quote(name, quote));
    (void)snprintf(
        request->remedy, sizeof request->remedy, "%s%s",
        known[0] == '\0' ? "send it without arguments" : "use one of these arguments: ", known);
    return USAGE;
}

static enum status parse_arguments(struct request *request, struct mp_reader *reader)
{
    const size_t count = mp_read_map(reader, ARGUMENT_COUNT);
    struct slice last = SLICE_NONE;

    for (size_t i = 0; i < count; i++) {
        const struct slice name = mp_read_key(reader, &last);
        const struct slice raw = mp_read_raw(reader, CONTROL_SIZE_MAX);
        const size_t index = argument_index_of(name);

        if (reader->status != OK)
            break;
        if (index == ARGUMENT_COUNT ||
            (index != ARGUMENT_who && !request->command->accepts(index)))
            return unknown_argument(request, name);
        if (!read_argument(argument_rows[index].form, raw, &request->arguments[index]))
            return request_error(request, USAGE, "chapterctl help", "\"%s\" must be %s",
                                 argument_rows[index].name,
                                 form_names[argument_rows[index].form]);
        request->arguments[index].given = true;
    }
    if (mp_reader_finish(reader) != OK)
        return request_error(request, INVALID, "use the chapterctl that came with this daemon",
                             "the request is malformed");
    if (ARGUMENT(request, who)->given && !authors_name_valid(ARGUMENT(request, who)->text))
        return request_error(request, USAGE, "use a shorter name without special characters",
                             "\"who\" must be a name of 1 to %d bytes that the daemon does not "
                             "reserve for itself",
                             AUTHOR_SIZE - 1);
    for (size_t i = 0; i < ARGUMENT_COUNT; i++)
        if (request->command->needs(i) && !request->arguments[i].given)
            return request_error(request, USAGE, "chapterctl help",
                                 "%s requires the argument \"%s\"", request->command->name,
                                 argument_rows[i].name);
    return OK;
}

enum status parse_request(struct request *request)
{
    char quote[CONTROL_QUOTE_SIZE];
    struct mp_reader reader;
    struct slice name;
    uint64_t version;

    mp_reader_init(&reader, slice_of(request->bytes, request->size));
    mp_read_array_exact(&reader, 4);
    version = mp_read_uint(&reader, UINT64_MAX);
    request->id = mp_read_uint(&reader, UINT64_MAX);
    if (reader.status == OK && version != CONTROL_VERSION)
        return request_error(
            request, UNSUPPORTED, "use the chapterctl that came with this daemon",
            "this daemon does not support version %llu of the control protocol",
            (unsigned long long)version);
    name = mp_read_str(&reader, COMMAND_NAME_MAX);
    if (reader.status != OK)
        return request_error(request, INVALID, "use the chapterctl that came with this daemon",
                             "the request is malformed");
    request->command = commands_find(name);
    if (request->command == NULL)
        return request_error(request, USAGE, "use the chapterctl that came with this daemon",
                             "this daemon does not know the command \"%s\"",
                             request_quote(name, quote));
    return parse_arguments(request, &reader);
}
