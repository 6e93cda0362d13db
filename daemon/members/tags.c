/* SPDX-License-Identifier: MPL-2.0 */
/* tags.c - Split, compare and edit lists of tags. */
#include "daemon/members/tags.h"
#include "proto/base/text_key.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unicase.h>
#include <uninorm.h>

#define USUAL_SIZE_MAX 256 /* of a tag that is hashed without an allocation */

static bool is_separator(uint8_t byte)
{
    return byte == ',' || byte == ';';
}

bool tags_is_field(struct slice name)
{
    return name.size == strlen(TAGS_FIELD) &&
           strncasecmp((const char *)name.data, TAGS_FIELD, name.size) == 0;
}

bool tags_next(struct slice *list, struct slice *out_tag)
{
    while (list->size != 0) {
        size_t size = 0;

        while (size < list->size && !is_separator(list->data[size]))
            size++;
        const struct slice tag = text_trim(slice_of(list->data, size));

        size += size < list->size;
        *list = slice_of(list->data + size, list->size - size);
        if (tag.size != 0) {
            *out_tag = tag;
            return true;
        }
    }
    return false;
}

bool tags_valid(struct slice tag)
{
    for (size_t i = 0; i < tag.size; i++)
        if (is_separator(tag.data[i]) || tag.data[i] < ' ')
            return false;
    return tag.size != 0 && text_trim(tag).size != 0;
}

static int lower(uint8_t byte)
{
    return byte >= 'A' && byte <= 'Z' ? byte | 0x20 : byte;
}

int tags_compare(struct slice a, struct slice b)
{
    int order = 0;

    if (slice_equal(a, b))
        return 0;
    if (!text_is_ascii(a) || !text_is_ascii(b))
        return u8_casecmp(a.data, a.size, b.data, b.size, NULL, UNINORM_NFD, &order) == 0
                   ? order
                   : slice_compare(a, b);
    for (size_t i = 0; i < a.size && i < b.size; i++)
        if ((order = lower(a.data[i]) - lower(b.data[i])) != 0)
            return order;
    return (a.size > b.size) - (a.size < b.size);
}

bool tags_hash(struct slice tag, uint64_t *out_hash)
{
    uint8_t usual[USUAL_SIZE_MAX];
    uint8_t *folded = usual;
    size_t size = sizeof usual;

    tag = text_trim(tag);
    if (tag.size <= size && text_is_ascii(tag))
        for (size = 0; size < tag.size; size++)
            usual[size] = (uint8_t)lower(tag.data[size]);
    else if ((folded = u8_casefold(tag.data, tag.size, NULL, UNINORM_NFD, usual, &size)) ==
             NULL)
        return false;
    *out_hash = text_key_of(slice_of(folded, size)).low;
    if (folded != usual)
        free(folded);
    return true;
}

bool tags_has(struct slice list, struct slice tag)
{
    struct slice other;

    tag = text_trim(tag);
    while (tags_next(&list, &other))
        if (tags_compare(other, tag) == 0)
            return true;
    return false;
}

static size_t append(char *out, size_t used, struct slice text)
{
    if (text.size != 0)
        memcpy(out + used, text.data, text.size);
    return used + text.size;
}

bool tags_add(struct slice list, struct slice tag, char *out, size_t capacity,
              struct slice *out_list)
{
    struct slice separator = SLICE_NONE;
    struct slice rest = list;
    struct slice last;
    size_t used;

    if (tags_has(list, tag))
        tag = SLICE_NONE;
    else {
        tag = text_trim(tag);
        list.size = 0;
        while (tags_next(&rest, &last))
            list.size = (size_t)(last.data + last.size - list.data);
        if (list.size != 0)
            separator = slice_of_text(memchr(list.data, ';', list.size) != NULL ? "; " : ", ");
    }
    if (list.size + separator.size + tag.size > capacity)
        return false;
    used = append(out, 0, list);
    used = append(out, used, separator);
    *out_list = slice_of(out, append(out, used, tag));
    return true;
}

struct slice tags_remove(struct slice list, struct slice tag, char *out)
{
    const uint8_t *previous_end = list.data;
    struct slice other;
    size_t used = 0;

    if (!tags_has(list, tag))
        return slice_of(out, append(out, 0, list));
    tag = text_trim(tag);
    while (tags_next(&list, &other)) {
        const uint8_t *from = used == 0 ? other.data : previous_end;

        previous_end = other.data + other.size;
        if (tags_compare(other, tag) != 0)
            used = append(out, used, slice_of(from, (size_t)(previous_end - from)));
    }
    return slice_of(out, used);
}
