/* SPDX-License-Identifier: MPL-2.0 */
/* changes.c - Collect changes to members, and send them in one members.apply request. */
#include <stdlib.h>

#include "client/library/questions.h"

struct chapterd_changes {
    struct mp_writer ops;
    size_t count;
    bool confirmed;
};

struct chapterd_changes *chapterd_changes_new(void)
{
    struct chapterd_changes *changes = calloc(1, sizeof *changes);

    if (changes != NULL)
        mp_writer_init_heap(&changes->ops, CONTROL_SIZE_MAX);
    return changes;
}

void chapterd_changes_free(struct chapterd_changes *changes)
{
    if (changes == NULL)
        return;
    mp_writer_done(&changes->ops);
    free(changes);
}

static void write_op(struct chapterd_changes *changes, const char *op, const char *id,
                     const char *const *fields, const char *const *expected)
{
    struct mp_writer *ops = &changes->ops;

    mp_write_map(ops, 1 + (size_t)(id != NULL) + (size_t)(fields != NULL) +
                          (size_t)(expected != NULL));
    if (expected != NULL) {
        mp_write_text(ops, "expect");
        questions_write_pairs(ops, expected);
    }
    if (fields != NULL) {
        mp_write_text(ops, "fields");
        questions_write_pairs(ops, fields);
    }
    if (id != NULL)
        mp_write_key_text(ops, "id", id);
    mp_write_key_text(ops, "op", op);
    changes->count++;
}

void chapterd_put(struct chapterd_changes *changes, const char *id, const char *const *fields)
{
    write_op(changes, "put", id, fields, NULL);
}

void chapterd_put_if(struct chapterd_changes *changes, const char *id,
                     const char *const *fields, const char *const *expected)
{
    write_op(changes, "put", id, fields, expected);
}

void chapterd_remove(struct chapterd_changes *changes, const char *id)
{
    write_op(changes, "remove", id, NULL, NULL);
}

void chapterd_confirm(struct chapterd_changes *changes)
{
    changes->confirmed = true;
}

enum chapterd_code chapterd_apply(struct chapterd_client *client,
                                  const struct chapterd_changes *changes,
                                  const struct chapterd_value **out_answer)
{
    CLEANUP(mp_writer_done) struct mp_writer arguments = { 0 };

    mp_writer_init_heap(&arguments, CONTROL_SIZE_MAX);
    mp_write_map(&arguments, 2);
    mp_write_key_bool(&arguments, "confirm", changes->confirmed);
    mp_write_text(&arguments, "ops");
    mp_write_array(&arguments, changes->count);
    mp_write_raw(&arguments, mp_writer_bytes(&changes->ops));
    if (changes->ops.status != OK)
        arguments.status = changes->ops.status;
    return questions_ask(client, "members.apply", &arguments, out_answer);
}
