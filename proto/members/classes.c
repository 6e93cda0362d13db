/* SPDX-License-Identifier: MPL-2.0 */
/* classes.c - Look up, change and encode the list of member classes. */
#include "proto/members/classes.h"
#include "proto/base/fnv.h"
#include "proto/base/fold.h"
#include "proto/members/typed_records.h"

#include <ctype.h>
#include <stdio.h>

bool class_name_is_valid(struct slice name)
{
    return code_valid(name) && member_kind_of(name) == KIND_NONE &&
           !slice_is_text(name, "none") && !slice_is_text(name, "chapter");
}

struct slice class_name_of(struct slice text, char out_name[CLASS_NAME_SIZE])
{
    char plain[2 * FOLD_SIZE] = "";
    char word[FOLD_SIZE];

    /* Signs stay, so that "<25" and ">25" are two classes. */
    for (size_t at = 0, begin = 0; text.size > 0 && at <= text.size; at++) {
        const uint8_t byte = at < text.size ? text.data[at] : 0;
        const size_t used = strlen(plain);

        if (byte >= 0x80 || isalnum(byte) || byte == '\'')
            continue;
        fold_text(slice_of(text.data + begin, at - begin), word);
        (void)snprintf(plain + used, sizeof plain - used, "%s%c", word,
                       byte == ' ' ? '-' : byte);
        begin = at + 1;
    }
    const struct slice whole = slice_of_text(plain);
    const size_t kept = strspn(plain, "abcdefghijklmnopqrstuvwxyz");

    if (whole.size == 0 || code_valid(whole))
        (void)slice_copy_text(whole, out_name, CLASS_NAME_SIZE);
    else
        (void)snprintf(out_name, CLASS_NAME_SIZE, "%.*s-%06x",
                       kept == 0 || kept > 8 ? 8 : (int)kept, kept == 0 ? "class" : plain,
                       fnv_fold(fnv_add(FNV_START, plain, whole.size)) >> 8);
    return slice_of_text(out_name);
}

const char *class_label(const struct member_class *entry)
{
    return entry->label[0] == '\0' ? entry->name : entry->label;
}

const struct member_class *classes_find(const struct classes *classes, struct slice name)
{
    for (size_t i = 0; i < classes->count; i++)
        if (slice_is_text(name, classes->list[i].name))
            return &classes->list[i];
    return NULL;
}

const struct member_class *classes_of_member(const struct classes *classes,
                                             struct slice hq_value)
{
    struct slice name;

    return classes->count != 0 && mp_map_get_text(hq_value, CLASS_FIELD, &name)
               ? classes_find(classes, name)
               : NULL;
}

/* Return the position at which this name is, or belongs. */
static size_t position_of(const struct classes *classes, struct slice name)
{
    size_t at = 0;

    while (at < classes->count &&
           slice_compare(slice_of_text(classes->list[at].name), name) < 0)
        at++;
    return at;
}

bool classes_set(struct classes *classes, struct slice name, bool votes)
{
    const size_t at = position_of(classes, name);
    struct member_class *entry = &classes->list[at];

    if (classes_find(classes, name) == NULL) {
        if (classes->count == CLASSES_MAX)
            return false;
        memmove(entry + 1, entry, (classes->count++ - at) * sizeof *entry);
        memset(entry, 0, sizeof *entry);
        (void)slice_copy_text(name, entry->name, sizeof entry->name);
    }
    entry->votes = votes;
    return true;
}

bool classes_set_label(struct classes *classes, struct slice name, struct slice label)
{
    static const struct field_rule rule = { .name = "label",
                                            .form = FIELD_TEXT,
                                            .size_max = CLASS_LABEL_SIZE - 1 };
    const char *objection;

    return field_check(&rule, label, &objection) == OK &&
           slice_copy_text(label, classes->list[position_of(classes, name)].label,
                           CLASS_LABEL_SIZE);
}

void classes_drop(struct classes *classes, struct slice name)
{
    const size_t at = position_of(classes, name);
    struct member_class *entry = &classes->list[at];

    if (classes_find(classes, name) != NULL)
        memmove(entry, entry + 1, (--classes->count - at) * sizeof *entry);
}

void classes_record_id(uint8_t out_id[ID_SIZE])
{
    memset(out_id, 0, ID_SIZE);
    typed_records_mark_id(RECORD_CLASSES, out_id);
}

void classes_write(struct mp_writer *writer, const struct classes *classes)
{
    size_t labels = 0;

    for (size_t i = 0; i < classes->count; i++)
        labels += classes->list[i].label[0] != '\0';
    mp_write_map(writer, 1 + classes->applications + (labels > 0));
    if (classes->applications)
        mp_write_key_bool(writer, "applications", true);
    mp_write_text(writer, "classes");
    mp_write_array(writer, classes->count);
    for (size_t i = 0; i < classes->count; i++) {
        mp_write_array(writer, 2);
        mp_write_text(writer, classes->list[i].name);
        mp_write_bool(writer, classes->list[i].votes);
    }
    if (labels == 0)
        return;
    mp_write_text(writer, "labels");
    mp_write_map(writer, labels);
    for (size_t i = 0; i < classes->count; i++)
        if (classes->list[i].label[0] != '\0')
            mp_write_key_text(writer, classes->list[i].name, classes->list[i].label);
}

void classes_read(struct slice value, struct classes *out_classes)
{
    struct classes classes = { .count = 0 };
    const struct slice labels = mp_map_get(value, "labels");
    struct mp_reader reader;
    struct slice label;

    mp_reader_init(&reader, mp_map_get(value, "classes"));
    for (size_t left = mp_read_array(&reader, CLASSES_MAX); left > 0; left--) {
        mp_read_array_exact(&reader, 2);
        const struct slice name = mp_read_str(&reader, CLASS_NAME_SIZE - 1);
        const bool votes = mp_read_bool(&reader);

        if (!class_name_is_valid(name) || position_of(&classes, name) != classes.count ||
            !classes_set(&classes, name, votes))
            mp_fail(&reader, INVALID);
        else if (mp_map_get_text(labels, classes.list[classes.count - 1].name, &label))
            (void)classes_set_label(&classes, name, label);
    }
    *out_classes = mp_reader_finish(&reader) == OK ? classes : (struct classes){ .count = 0 };
    out_classes->applications = mp_map_get(value, "applications").size != 0;
}
