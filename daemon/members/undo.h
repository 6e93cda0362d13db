/* SPDX-License-Identifier: MPL-2.0 */
/* undo.h - the way back: of an import, field by field, and of a member's removal. */
#ifndef CHAPTERD_MEMBERS_UNDO_H
#define CHAPTERD_MEMBERS_UNDO_H

#include "daemon/members/imports.h"

/* What stays as it is.  The slices are raw values, size 0: none. */
struct undo_left {
    uint8_t id[ID_SIZE];
    struct slice name;   /* the member's */
    struct slice field;  /* its name as text; size 0: the whole member */
    struct slice now;    /* of the field */
    struct slice before; /* what the way back would have made of it */
    const char *reason;
};
typedef void undo_visit(void *context, const struct undo_left *left);

struct undo {
    struct import undone;
    struct import by; /* the changes of the way back are marked with this one */
    const char *who;
    uint64_t before; /* entries of the history below this one are still to be looked at */
    undo_visit *visit;
    void *context;
    struct undo_buffers *buffers; /* undo_done frees them */
};

/* One change is put back, as far as nobody has touched it since.  The newest comes first.
 * NOT_FOUND: there are no more.  AGAIN: none was met yet, go on later. */
enum status undo_next(struct node *node, struct undo *undo) MUST_CHECK;
void undo_done(struct undo *undo);

/* Puts a removed member back as the history has it. */
enum status undo_removal(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result) MUST_CHECK;

#endif
