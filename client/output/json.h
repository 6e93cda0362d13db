/* SPDX-License-Identifier: MPL-2.0 */
/* json.h - Read and set values in JSON objects, such as the daemon's replies.
 *
 * Commands use these helpers when they print a reply.  The daemon may be of another version, so
 * a key that is missing or has an unexpected type gives an empty value instead of an error. */
#ifndef CHAPTERCTL_JSON_H
#define CHAPTERCTL_JSON_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Declare `item` and run a statement for each element of the array.  The outer loop runs once,
 * so `break` works as usual. */
#define JSON_FOR_EACH(item, array)                                                             \
    for (size_t item##_index = 0, item##_once = 1; item##_once; item##_once = 0)               \
        for (json_t * (item) = NULL; ((item) = json_array_get(array, item##_index)) != NULL;   \
             item##_index++)

/* Return the value of key, or "", 0 or false if it is missing or has another type. */
const char *json_text(const json_t *object, const char *key);
json_int_t json_count(const json_t *object, const char *key);
bool json_flag(const json_t *object, const char *key);
bool json_has_text(const json_t *object, const char *key, const char *text);
/* Set a key.  It is left unchanged if memory runs out, or if the text is NULL or invalid. */
void json_set_text(json_t *object, const char *key, const char *text);
void json_set_count(json_t *object, const char *key, uint64_t count);
/* Return the first object in the array that has this text under key, or NULL. */
const json_t *json_find(const json_t *array, const char *key, const char *text);
/* Count such objects. */
size_t json_count_with(const json_t *array, const char *key, const char *text);
/* Choose the English singular or plural for the count under key. */
const char *json_plural(const json_t *object, const char *key, const char *one,
                        const char *many);

/* Return a new array of the same objects, sorted by the text under key and then under second.
 * The result is empty if array is not an array, and NULL if out of memory. */
json_t *json_sorted(const json_t *array, const char *key, const char *second);

/* Format a value as text: "" for null, "yes" or "no" for a boolean, a string unchanged, and
 * anything else as JSON.  The caller frees the result.  Return NULL if out of memory. */
char *json_format(const json_t *value);

#endif
