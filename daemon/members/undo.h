/* SPDX-License-Identifier: MPL-2.0 */
/* undo.h - Undo an import or a bulk change.
 *
 * The control commands call this module when the user asks for an undo.  It takes the previous
 * values from the local history of edits, and leaves alone anything that has been changed
 * since. */
#ifndef CHAPTERD_MEMBERS_UNDO_H
#define CHAPTERD_MEMBERS_UNDO_H

#include "daemon/gate/returns.h"
#include "daemon/members/imports.h"
#include "daemon/members/later_removals.h"
#include "daemon/members/reverted.h"

/* A change that is not reverted.  Values are raw MessagePack, with size 0 for none. */
struct undo_left {
    uint8_t id[ID_SIZE];
    struct slice name;   /* the member's name */
    struct slice field;  /* the field's name as text; size 0 for the whole member */
    struct slice now;    /* the field's current value */
    struct slice before; /* the value that the undo would have restored */
    const char *reason;
    const char *code; /* for programs: "changed", "removed", "refused" or "transferred" */
};
typedef void undo_visit(void *context, const struct undo_left *left);

struct write_usage;

struct undo {
    struct import undone;
    struct import by; /* the import under which the undo's changes are marked */
    const char *who;
    bool only_private; /* a recovery has fetched back the undo of the shared fields */
    uint64_t before;   /* history entries below this number remain to be scanned */
    undo_visit *visit; /* may be NULL */
    void *context;
    /* NULL, or a check whether only chapters' answers have edited a member since a time */
    bool (*has_only_answers)(struct node *node, const uint8_t id[ID_SIZE], uint64_t since_s);
    struct write_usage *trial; /* not NULL: a dry run of an import's undo (own/write.h) */
    /* undo_done() frees these. */
    struct undo_buffers *buffers;
    struct later_removals later;
    struct returns_cache cache;
    struct reverted reverted; /* only for an import */
};

/* Revert one change, newest first, except for the parts that have been changed since.  Returns
 * NOT_FOUND if none is left, or AGAIN if none was found yet and the caller should continue
 * later. */
enum status undo_next(struct node *node, struct undo *undo) MUST_CHECK;
/* Revert a change that the caller describes, in place of the history. */
enum status undo_change(struct node *node, struct undo *undo, const struct import_mark *mark,
                        const struct history_entry *change) MUST_CHECK;
void undo_done(struct undo *undo);

#endif
