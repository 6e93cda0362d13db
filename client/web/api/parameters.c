/* SPDX-License-Identifier: MPL-2.0 */
/* parameters.c - Convert parameters to JSON values.  The daemon validates the texts. */
#include "client/web/api/parameters.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "proto/base/words.h"

#define FLAGS "again apply confirm force"
#define NUMBERS "import limit wait"
#define LIST "answer"
#define DIGITS_MAX 15

/* Return the part of the path that stands for the pattern's parameter.  It is empty if the path
 * does not match. */
static struct slice value_in_path(const char *pattern, const char *path)
{
    const size_t before = strcspn(pattern, "{");
    const char *ending = strchr(pattern, '}') + 1;
    const size_t size = strlen(path);

    if (size <= before + strlen(ending) || strncmp(path, pattern, before) != 0 ||
        strcmp(path + size - strlen(ending), ending) != 0)
        return SLICE_NONE;
    return slice_of(path + before, size - before - strlen(ending));
}

bool parameters_match(const char *pattern, const char *path)
{
    struct slice value;

    if (strchr(pattern, '{') == NULL)
        return strcmp(pattern, path) == 0;
    value = value_in_path(pattern, path);
    /* Only a membership number, such as 2026/17, can contain a slash, but not at its end. */
    return value.size != 0 && value.data[value.size - 1] != '/' &&
           (strstr(pattern, "{external_id}") != NULL ||
            memchr(value.data, '/', value.size) == NULL);
}

static bool refuse(struct api_call *call, const char *name, const char *reason)
{
    return problem_say(call->out, 400, "invalid-parameter", "the parameter \"%s\" %s", name,
                       reason);
}

static bool add(struct api_call *call, const char *name, const char *text)
{
    json_t *earlier = json_object_get(call->args, name);
    json_t *value;

    if (earlier != NULL && !json_is_array(earlier))
        return refuse(call, name, "is given twice");
    if (words_contain(FLAGS, name)) {
        const bool is_set = strcasecmp(text, "true") == 0 || strcmp(text, "1") == 0;

        if (!is_set && strcasecmp(text, "false") != 0 && strcmp(text, "0") != 0)
            return refuse(call, name, "must be true, false, 1 or 0");
        value = json_boolean(is_set);
    } else if (words_contain(NUMBERS, name)) {
        const size_t digits = strspn(text, "0123456789");

        if (digits == 0 || digits > DIGITS_MAX || text[digits] != '\0')
            return refuse(call, name, "must be a whole number");
        value = json_integer(strtoll(text, NULL, 10));
    } else if ((value = json_string(text)) == NULL) {
        return refuse(call, name, "must be text in UTF-8");
    }
    if (earlier != NULL)
        return json_array_append_new(earlier, value) == 0;
    return json_object_set_new(call->args, name,
                               strcmp(name, LIST) == 0 ? json_pack("[o]", value) : value) == 0;
}

static bool read_path(struct api_call *call, const char *pattern, const char *path)
{
    const char *start = strchr(pattern, '{') + 1;
    const struct slice value = value_in_path(pattern, path);
    char *name = strndup(start, strcspn(start, "}"));
    char *text = value.size == 0 ? NULL : strndup((const char *)value.data, value.size);
    const bool added = name != NULL && text != NULL && add(call, name, text);

    free(name);
    free(text);
    return added;
}

struct query {
    struct api_call *call;
    const char *allowed;
};

/* PHP and Ruby write the items of a list as name[0] or name[]. */
static bool is_item(const char *name)
{
    if (strncmp(name, LIST "[", strlen(LIST "[")) != 0)
        return false;
    name += strlen(LIST "[");
    return strcmp(name + strspn(name, "0123456789"), "]") == 0;
}

static bool read_argument(void *context, const char *name, const char *value)
{
    const struct query *query = context;

    if (is_item(name))
        name = LIST;
    if (words_contain(query->allowed, name))
        return add(query->call, name, value);
    return problem_say(query->call->out, 400, "invalid-parameter",
                       "the parameter \"%s\" is unknown. This request takes: %s", name,
                       query->allowed[0] == '\0' ? "no parameters" : query->allowed);
}

bool parameters_read(struct api_call *call, const char *pattern, const char *path,
                     const char *allowed)
{
    struct query query = { call, allowed };

    return (strchr(pattern, '{') == NULL || read_path(call, pattern, path)) &&
           http_each_argument(call->request, read_argument, &query);
}
