/* SPDX-License-Identifier: MPL-2.0 */
/* usage.c - Split a command's usage string into options and arguments. */
#include "client/commands/usage.h"

#include <string.h>

/* Take the text up to the next space or closing bracket.  "-w[SECONDS" is one word. */
static struct slice take_word(const char **usage)
{
    const char *const begin = *usage;

    *usage += strcspn(begin, " ]");
    return slice_of(begin, (size_t)(*usage - begin));
}

bool usage_next(const char **usage, struct usage_part *out_part)
{
    struct usage_part part = { .attached = false };
    struct slice word;
    size_t end;

    *usage += strspn(*usage, " []|");
    if (**usage == '\0')
        return false;
    word = take_word(usage);
    if (word.size < 2 || word.data[0] != '-') {
        part.value = word;
        *out_part = part;
        return true;
    }
    for (end = 0; end < word.size && word.data[end] != '=' && word.data[end] != '['; end++)
        ;
    part.option = slice_of(word.data, end);
    if (end < word.size) {
        part.attached = true;
        part.value = slice_of(word.data + end + 1, word.size - end - 1);
    } else if ((*usage)[0] == ' ' && strchr("-[|", (*usage)[1]) == NULL) {
        ++*usage;
        part.value = take_word(usage);
    }
    *out_part = part;
    return true;
}

bool usage_choice(struct slice *value, struct slice *out_choice)
{
    const uint8_t *end;
    size_t size;

    if (value->size == 0)
        return false;
    end = memchr(value->data, '|', value->size);
    size = end != NULL ? (size_t)(end - value->data) : value->size;
    *out_choice = slice_of(value->data, size);
    if (size < value->size)
        size++;
    *value = slice_of(value->data + size, value->size - size);
    return true;
}

bool usage_repeats(struct slice value)
{
    return value.size > 3 && memcmp(value.data + value.size - 3, "...", 3) == 0;
}
