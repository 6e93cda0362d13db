/* SPDX-License-Identifier: MPL-2.0 */
/* classes.c - Handle "classes" and "classes.set": the member classes that HQ declares. */
#include "daemon/records/classes.h"
#include "daemon/control/commands.h"
#include "daemon/control/days/class_changes.h"
#include "daemon/control/form.h"
#include "daemon/gate/member_class.h"
#include "proto/base/mp_fields.h"

enum status control_classes(struct request *request, struct mp_writer *writer)
{
    struct classes classes;
    const enum status status = classes_get(request->node, &classes);

    if (status != OK)
        return request_store_error(request, status);
    mp_write_map(writer, 1);
    mp_write_text(writer, "rows");
    mp_write_array(writer, classes.count);
    for (size_t i = 0; i < classes.count; i++) {
        const char *label = classes.list[i].label;

        mp_write_map(writer, 2 + (label[0] != '\0'));
        if (label[0] != '\0')
            mp_write_key_text(writer, "label", label);
        mp_write_key_text(writer, "name", classes.list[i].name);
        mp_write_key_bool(writer, "votes", classes.list[i].votes);
    }
    return OK;
}

static enum status refuse_name(struct request *request, struct slice typed)
{
    char quote[CONTROL_QUOTE_SIZE];

    return request_refuse(request, REFUSAL("bad-class-name", .field = "name"), USAGE,
                          "use one line of up to 80 bytes. The names none, chapter, "
                          "individual, organization and affiliate are reserved",
                          "\"%s\" cannot be the name of a class. Nothing was changed.",
                          request_quote(typed, quote));
}

static enum status set_class(struct request *request, struct slice typed, struct slice raw,
                             struct classes *classes)
{
    char quote[CONTROL_QUOTE_SIZE];
    char code[CLASS_NAME_SIZE];
    const struct slice name = class_name_of(typed, code);
    struct mp_reader reader;

    mp_reader_init_validated(&reader, raw);
    const struct slice right = mp_read_str(&reader, CONTROL_SIZE_MAX);

    if (!class_name_is_valid(name))
        return refuse_name(request, typed);
    if (value_is_removal(raw))
        return OK;
    if (!slice_is_text(right, "vote") && !slice_is_text(right, "no-vote"))
        return form_wrong(request, request_quote(typed, quote), "must be vote or no-vote");
    if (!classes_set(classes, name, slice_is_text(right, "vote")))
        return request_refuse(request, REFUSAL("too-many-classes", .limit = CLASSES_MAX),
                              TOO_LARGE, "drop a class first: chapterctl classes set NAME=",
                              "there can be at most %d classes. Nothing was changed.",
                              CLASSES_MAX);
    return slice_equal(typed, name) || classes_set_label(classes, name, typed)
               ? OK
               : refuse_name(request, typed);
}

/* Apply the argument "fields".  Dropping comes first, so that a request can replace a class of
 * a full list whatever the order of the names. */
static enum status edit_classes(struct request *request, struct classes *classes)
{
    const struct slice fields = ARGUMENT(request, fields)->text;
    char code[CLASS_NAME_SIZE];
    struct mp_fields field = mp_fields_of_validated(fields, SIZE_MAX, CONTROL_SIZE_MAX);
    enum status status = OK;

    for (struct mp_fields drop = field; mp_fields_next(&drop);)
        if (value_is_removal(drop.raw))
            classes_drop(classes, class_name_of(drop.name, code));
    while (status == OK && mp_fields_next(&field))
        status = set_class(request, field.name, field.raw, classes);
    return status;
}

enum status control_classes_set(struct request *request, struct mp_writer *writer)
{
    struct classes classes;
    enum status status;

    if ((status = form_may_write(request, "can set the classes")) != OK)
        return status;
    if ((status = classes_get(request->node, &classes)) != OK)
        return request_store_error(request, status);
    if ((status = edit_classes(request, &classes)) != OK ||
        (status = class_changes_check(request, &classes)) != OK)
        return status;
    if ((status = member_class_publish(request->node, &classes)) == OK)
        status = class_changes_apply(request);
    status = form_written(request, status);
    return status == OK ? control_classes(request, writer) : status;
}
