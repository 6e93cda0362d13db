/* SPDX-License-Identifier: MPL-2.0 */
/* json.c - Read, sort and format values in the daemon's replies. */
#include "client/output/json.h"

#include <stdlib.h>
#include <string.h>

#include "proto/base/words.h"

const char *json_text(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text == NULL ? "" : text;
}

json_int_t json_count(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

bool json_flag(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

bool json_has_text(const json_t *object, const char *key, const char *text)
{
    return strcmp(json_text(object, key), text) == 0;
}

void json_set_text(json_t *object, const char *key, const char *text)
{
    (void)json_object_set_new(object, key, json_string(text));
}

void json_set_count(json_t *object, const char *key, uint64_t count)
{
    (void)json_object_set_new(object, key, json_integer((json_int_t)count));
}

const json_t *json_find(const json_t *array, const char *key, const char *text)
{
    for (size_t i = 0; i < json_array_size(array); i++)
        if (json_has_text(json_array_get(array, i), key, text))
            return json_array_get(array, i);
    return NULL;
}

size_t json_count_with(const json_t *array, const char *key, const char *text)
{
    size_t count = 0;

    for (size_t i = 0; i < json_array_size(array); i++)
        count += json_has_text(json_array_get(array, i), key, text);
    return count;
}

const char *json_plural(const json_t *object, const char *key, const char *one,
                        const char *many)
{
    return words_plural((uint64_t)json_count(object, key), one, many);
}

struct sort_keys {
    const char *key;
    const char *second;
};

static int compare_objects(const void *a, const void *b, void *context)
{
    const struct sort_keys *keys = context;
    const json_t *left = *(const json_t *const *)a;
    const json_t *right = *(const json_t *const *)b;
    const int order = strcmp(json_text(left, keys->key), json_text(right, keys->key));

    return order != 0 ? order
                      : strcmp(json_text(left, keys->second), json_text(right, keys->second));
}

json_t *json_sorted(const json_t *array, const char *key, const char *second)
{
    struct sort_keys keys = { key, second };
    const size_t count = json_array_size(array);
    json_t **list = calloc(count + 1, sizeof *list);
    json_t *sorted = list == NULL ? NULL : json_array();

    for (size_t i = 0; sorted != NULL && i < count; i++)
        list[i] = json_array_get(array, i);
    if (sorted != NULL)
        qsort_r(list, count, sizeof *list, compare_objects, &keys);
    for (size_t i = 0; sorted != NULL && i < count; i++)
        (void)json_array_append(sorted, list[i]);
    free(list);
    return sorted;
}

char *json_format(const json_t *value)
{
    if (value == NULL || json_is_null(value))
        return strdup("");
    if (json_is_boolean(value))
        return strdup(json_is_true(value) ? "yes" : "no");
    if (json_is_string(value))
        return strdup(json_string_value(value));
    return json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
}
