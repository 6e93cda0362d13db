/* SPDX-License-Identifier: MPL-2.0 */
/* questions.c - Request the status, the counts and the members, and encode arguments. */
#include "client/library/questions.h"

#include <stdlib.h>
#include <string.h>

enum chapterd_code chapterd_read(struct chapterd_client *client, const void *result,
                                 size_t size, const struct chapterd_value **out_answer)
{
    const struct slice bytes = slice_of(result, size);

    if (!mp_valid(bytes))
        return connection_fail(client, CHAPTERD_INVALID, "the answer is malformed", "");
    if (value_tree_read(&client->tree, bytes) != OK)
        return connection_no_memory(client);
    *out_answer = value_tree_root(&client->tree);
    return CHAPTERD_OK;
}

enum chapterd_code questions_ask(struct chapterd_client *client, const char *command,
                                 const struct mp_writer *arguments,
                                 const struct chapterd_value **out_answer)
{
    const void *result = NULL;
    size_t size = 0;
    enum chapterd_code code;

    if (arguments->status == NO_MEMORY)
        return connection_no_memory(client);
    if (arguments->status != OK)
        return connection_fail(client, CHAPTERD_TOO_LARGE, "the request is too large",
                               "split it into smaller requests");
    code = chapterd_request(client, command, arguments->data, arguments->size, &result, &size);
    return code == CHAPTERD_OK ? chapterd_read(client, result, size, out_answer) : code;
}

/* Send a command that takes at most one argument, a string. */
static enum chapterd_code ask_of(struct chapterd_client *client, const char *command,
                                 const char *name, const char *text,
                                 const struct chapterd_value **out_answer)
{
    const char *const pairs[] = { text == NULL ? NULL : name, text, NULL };
    CLEANUP(mp_writer_done) struct mp_writer arguments = { 0 };

    mp_writer_init_heap(&arguments, CONTROL_SIZE_MAX);
    questions_write_pairs(&arguments, pairs);
    return questions_ask(client, command, &arguments, out_answer);
}

enum chapterd_code chapterd_status(struct chapterd_client *client, const char *chapter,
                                   const struct chapterd_value **out_answer)
{
    return ask_of(client, "status", "chapter", chapter, out_answer);
}

enum chapterd_code chapterd_counts(struct chapterd_client *client, const char *by,
                                   const struct chapterd_value **out_answer)
{
    return ask_of(client, "counts", "by", by, out_answer);
}

enum chapterd_code chapterd_members(struct chapterd_client *client, const char *const *filter,
                                    const char *cursor,
                                    const struct chapterd_value **out_answer)
{
    CLEANUP(mp_writer_done) struct mp_writer arguments = { 0 };
    const size_t count = questions_count_pairs(filter);
    const char **pairs = calloc(2 * count + 3, sizeof *pairs);
    enum chapterd_code code;

    if (pairs == NULL)
        return connection_no_memory(client);
    for (size_t i = 0; i < 2 * count; i++)
        pairs[i] = filter[i];
    if (cursor != NULL && cursor[0] != '\0') {
        pairs[2 * count] = "cursor";
        pairs[2 * count + 1] = cursor;
    }
    mp_writer_init_heap(&arguments, CONTROL_SIZE_MAX);
    questions_write_pairs(&arguments, pairs);
    code = questions_ask(client, "members.list", &arguments, out_answer);
    free(pairs);
    return code;
}

/* --- pairs of names and values ------------------------------------------------------------ */

size_t questions_count_pairs(const char *const *pairs)
{
    size_t count = 0;

    while (pairs != NULL && pairs[2 * count] != NULL)
        count++;
    return count;
}

/* Find the pair whose name comes next after `last`, or the first pair if last is NULL. */
static const char *const *next_pair(const char *const *pairs, size_t count, const char *last)
{
    const char *const *next = NULL;

    for (size_t i = 0; i < count; i++) {
        const char *const *pair = &pairs[2 * i];

        if ((last == NULL || strcmp(pair[0], last) > 0) &&
            (next == NULL || strcmp(pair[0], next[0]) < 0))
            next = pair;
    }
    return next;
}

void questions_write_pairs(struct mp_writer *writer, const char *const *pairs)
{
    const size_t count = questions_count_pairs(pairs);
    const char *const *pair = NULL;
    size_t names = 0;

    while ((pair = next_pair(pairs, count, pair == NULL ? NULL : pair[0])) != NULL)
        names++;
    mp_write_map(writer, names); /* if a name occurs twice, the first one wins */
    while ((pair = next_pair(pairs, count, pair == NULL ? NULL : pair[0])) != NULL) {
        mp_write_text(writer, pair[0]);
        if (pair[1] == NULL)
            mp_write_nil(writer);
        else
            mp_write_text(writer, pair[1]);
    }
}
