/* SPDX-License-Identifier: MPL-2.0 */
/* value.c - Decode MessagePack into a tree of values, and provide the public accessors. */
#include "client/library/value.h"

#include <stdlib.h>
#include <string.h>

struct chapterd_value {
    enum chapterd_type type;
    int64_t number;   /* also holds a bool */
    size_t count;     /* the elements of a list or map */
    size_t size;      /* the size of binary data */
    const void *data; /* a text or binary data */
    const char *name; /* the key in a map, or "" */
    const struct chapterd_value *next;
};

/* --- reading ------------------------------------------------------------------------------ */

struct filling {
    struct mp_reader reader;
    struct chapterd_value *next_value;
    char *next_text;
};

/* Count the values, including keys, and the bytes that their texts need.  A container precedes
 * its elements, so one loop visits them all. */
static bool measure(struct slice bytes, size_t *out_values, size_t *out_text_size)
{
    struct mp_reader reader;
    size_t left = 1;

    *out_values = 0;
    *out_text_size = 0;
    mp_reader_init_validated(&reader, bytes);
    for (; left > 0 && reader.status == OK; left--) {
        const enum mp_type type = mp_peek(&reader);

        ++*out_values;
        if (type == MP_ARRAY)
            left += mp_read_array(&reader, SIZE_MAX);
        else if (type == MP_MAP)
            left += 2 * mp_read_map(&reader, SIZE_MAX);
        else if (type == MP_STR)
            *out_text_size += mp_read_str(&reader, SIZE_MAX).size + 1;
        else
            (void)mp_read_raw(&reader, SIZE_MAX);
    }
    return mp_reader_finish(&reader) == OK;
}

static const char *copy_text(struct filling *filling)
{
    const struct slice text = mp_read_str(&filling->reader, SIZE_MAX);
    char *copy = filling->next_text;

    if (text.size > 0)
        memcpy(copy, text.data, text.size);
    copy[text.size] = '\0';
    filling->next_text += text.size + 1;
    return copy;
}

static struct chapterd_value *take_value(struct filling *filling, const char *name);

/* NOLINTNEXTLINE(misc-no-recursion): the depth was checked when the answer arrived */
static void take_items(struct filling *filling, struct chapterd_value *list, bool named)
{
    struct chapterd_value *last = NULL;

    for (size_t i = 0; i < list->count; i++) {
        const char *name = named ? copy_text(filling) : "";
        struct chapterd_value *item = take_value(filling, name);

        if (last != NULL)
            last->next = item;
        last = item;
    }
}

static int64_t take_number(struct mp_reader *reader)
{
    const uint64_t number = mp_read_uint(reader, UINT64_MAX);

    return number > INT64_MAX ? INT64_MAX : (int64_t)number;
}

static struct chapterd_value *take_value(struct filling *filling, const char *name)
{
    struct mp_reader *reader = &filling->reader;
    struct chapterd_value *value = filling->next_value++;
    struct slice bytes;

    value->name = name;
    switch (mp_peek(reader)) {
    case MP_BOOL:
        value->type = CHAPTERD_BOOL;
        value->number = mp_read_bool(reader);
        break;
    case MP_UINT:
        value->type = CHAPTERD_NUMBER;
        value->number = take_number(reader);
        break;
    case MP_INT:
        value->type = CHAPTERD_NUMBER;
        value->number = mp_read_int(reader);
        break;
    case MP_STR:
        value->type = CHAPTERD_TEXT;
        value->data = copy_text(filling);
        break;
    case MP_BIN:
        value->type = CHAPTERD_BYTES;
        bytes = mp_read_bin(reader, SIZE_MAX);
        value->data = bytes.data;
        value->size = bytes.size;
        break;
    case MP_ARRAY:
        value->type = CHAPTERD_LIST;
        value->count = mp_read_array(reader, SIZE_MAX);
        take_items(filling, value, false);
        break;
    case MP_MAP:
        value->type = CHAPTERD_MAP;
        value->count = mp_read_map(reader, SIZE_MAX);
        take_items(filling, value, true);
        break;
    case MP_NIL:
    case MP_END:
    case MP_BAD:
        mp_read_nil(reader);
        break;
    }
    return value;
}

enum status value_tree_read(struct value_tree *tree, struct slice bytes)
{
    struct filling filling;
    size_t values;
    size_t text_size;

    value_tree_clear(tree);
    if (!measure(bytes, &values, &text_size))
        return INVALID;
    tree->values = calloc(values + 1, sizeof *tree->values);
    tree->texts = malloc(text_size + 1);
    if (tree->values == NULL || tree->texts == NULL) {
        value_tree_clear(tree);
        return NO_MEMORY;
    }
    mp_reader_init_validated(&filling.reader, bytes);
    filling.next_value = tree->values;
    filling.next_text = tree->texts;
    (void)take_value(&filling, "");
    return OK;
}

const struct chapterd_value *value_tree_root(const struct value_tree *tree)
{
    return tree->values;
}

void value_tree_clear(struct value_tree *tree)
{
    free(tree->values);
    free(tree->texts);
    tree->values = NULL;
    tree->texts = NULL;
}

/* --- what a program asks of a value ------------------------------------------------------- */

static bool is(const struct chapterd_value *value, enum chapterd_type type)
{
    return value != NULL && value->type == type;
}

enum chapterd_type chapterd_type(const struct chapterd_value *value)
{
    return value == NULL ? CHAPTERD_NOTHING : value->type;
}

const struct chapterd_value *chapterd_first(const struct chapterd_value *list)
{
    return chapterd_count(list) > 0 ? list + 1 : NULL;
}

const struct chapterd_value *chapterd_next(const struct chapterd_value *value)
{
    return value == NULL ? NULL : value->next;
}

const struct chapterd_value *chapterd_get(const struct chapterd_value *map, const char *name)
{
    const struct chapterd_value *value = is(map, CHAPTERD_MAP) ? chapterd_first(map) : NULL;

    while (value != NULL && strcmp(value->name, name) != 0)
        value = value->next;
    return value;
}

size_t chapterd_count(const struct chapterd_value *list)
{
    return is(list, CHAPTERD_LIST) || is(list, CHAPTERD_MAP) ? list->count : 0;
}

const char *chapterd_name(const struct chapterd_value *value)
{
    return value == NULL ? "" : value->name;
}

bool chapterd_is_true(const struct chapterd_value *value)
{
    return is(value, CHAPTERD_BOOL) && value->number != 0;
}

int64_t chapterd_number(const struct chapterd_value *value)
{
    return is(value, CHAPTERD_NUMBER) ? value->number : 0;
}

const char *chapterd_text(const struct chapterd_value *value)
{
    return is(value, CHAPTERD_TEXT) ? value->data : "";
}

const void *chapterd_bytes(const struct chapterd_value *value, size_t *out_size)
{
    const bool there = is(value, CHAPTERD_BYTES);

    *out_size = there ? value->size : 0;
    return there ? value->data : NULL;
}
