/* SPDX-License-Identifier: MPL-2.0 */
/* imports.h - Keep track of which import made which change, so that an import can be undone.
 *
 * Each import gets a number, and its changes are marked with that number in the local history
 * of edits.  The control commands that write members call this module during an import.  undo.c
 * reads the marks.
 *
 * A bulk change, such as the renewal of many members, is recorded in the same way.  It has its
 * own series of numbers, and everywhere else it counts as an ordinary edit. */
#ifndef CHAPTERD_MEMBERS_IMPORTS_H
#define CHAPTERD_MEMBERS_IMPORTS_H

#include "daemon/own/fields.h"
#include "daemon/own/history.h"

struct node;
struct store_txn;
struct write_op;

#define IMPORT_FILE_SIZE 256 /* the file name without its directory, and a NUL */
#define IMPORT_WHO_SIZE 32

/* X(constant, name).  The order is stored, so add new actions at the end. */
#define BULK_ACTIONS(X)                                                                        \
    X(BULK_NONE, "")                                                                           \
    X(BULK_UNDO, "undo")                                                                       \
    X(BULK_RENEW, "renew")                                                                     \
    X(BULK_TAG, "tag")                                                                         \
    X(BULK_UNTAG, "untag")                                                                     \
    X(BULK_REMOVE, "remove")                                                                   \
    X(BULK_TRANSFER, "transfer")                                                               \
    X(BULK_MERGE, "merge")                                                                     \
    X(BULK_EDIT, "edit")                                                                       \
    X(BULK_LAPSE, "lapse")

#define BULK_CONSTANT(constant, name) constant,
enum bulk_action { BULK_ACTIONS(BULK_CONSTANT) BULK_ACTION_COUNT };
#undef BULK_CONSTANT

#define BULK_UNDONE 1 /* the value of `undone_from` after an undo has finished */

struct import {
    uint64_t number; /* starts at 1; 0 means none */
    uint64_t time_s;
    char who[IMPORT_WHO_SIZE];
    char file[IMPORT_FILE_SIZE]; /* for a bulk change: the tag, or the new chapter's code */
    uint64_t first;              /* first and last of its marks in the history; 0 if none yet */
    uint64_t last;
    uint64_t added;
    uint64_t changed;
    uint64_t removed;
    uint64_t undoes;    /* the import that this one undid; 0 if it came from a file */
    uint64_t undone_by; /* the import that undid this one; 0 if none has */
    /* BULK_NONE for an import. */
    enum bulk_action action;
    /* A bulk change's marks from this one on have been undone; 0 if none have. */
    uint64_t undone_from;
};

const char *bulk_action_name(enum bulk_action action);
/* Check whether `file` is the tag of a bulk change.  An erasure may have emptied it. */
bool import_has_tag(const struct import *import);

bool import_is_too_old(struct node *node, const struct import *import); /* to be undone */
/* Delete the records of imports and bulk changes that are too old to be undone. */
enum status imports_forget_old(struct node *node) MUST_CHECK;
/* Delete those that need a history entry up to the number `last_entry`. */
enum status imports_forget_through(struct store_txn *txn, uint64_t last_entry) MUST_CHECK;
/* Begin an import and store its record, including its new number, in `out`. */
enum status imports_begin(struct node *node, const char *who, struct slice file,
                          uint64_t undoes, struct import *out) MUST_CHECK;
/* Read an import.  Returns NOT_FOUND if there is none with that number. */
enum status imports_get(struct store_txn *txn, uint64_t number, struct import *out) MUST_CHECK;
/* Read the newest import with a number below `before`.  Returns NOT_FOUND if there is none or
 * it is too old to be undone. */
enum status imports_before(struct node *node, uint64_t before, struct import *out) MUST_CHECK;
/* Do the same as the three functions above, for bulk changes. */
enum status imports_begin_bulk(struct node *node, const char *who, enum bulk_action action,
                               struct slice subject, struct import *out) MUST_CHECK;
enum status imports_get_bulk(struct store_txn *txn, uint64_t number,
                             struct import *out) MUST_CHECK;
enum status imports_bulk_before(struct node *node, uint64_t before,
                                struct import *out) MUST_CHECK;
/* Get "done", "partly-undone" or "undone", according to what an undo has really changed. */
enum status imports_state(struct store_txn *txn, const struct import *import,
                          const char **out_state) MUST_CHECK;
/* Store an import's record.  Call this after each run of changes, so that the counts are
 * committed together with the changes. */
enum status imports_put(struct node *node, const struct import *import) MUST_CHECK;
/* Call gate_apply() and mark the change as part of `import`, which may be NULL. */
enum status imports_apply(struct node *node, struct import *import, const struct write_op *op,
                          const char *who, struct write_result *out_result) MUST_CHECK;
/* Record that a bulk change has offered a member to another chapter. */
enum status imports_note_offer(struct node *node, struct import *bulk,
                               const uint8_t member[ID_SIZE],
                               const uint8_t transfer[ID_SIZE]) MUST_CHECK;

/* A mark follows the history entry of its change, and describes the record after the change.
 * The mark of an offer stands alone, because an offer does not change the member. */
enum import_mark_kind { MARK_ADDED, MARK_CHANGED, MARK_REMOVED, MARK_OFFERED };
struct import_mark {
    uint64_t import;
    bool bulk; /* `import` is the number of a bulk change */
    uint8_t id[ID_SIZE];
    enum import_mark_kind kind;
    struct slice hash;         /* for an added record */
    struct slice fields;       /* for a changed record: name -> new value or nil */
    uint8_t transfer[ID_SIZE]; /* for an offer */
};
/* Decode a mark.  Returns false if the history entry is not a mark. */
bool import_mark_read(const struct history_entry *entry, struct import_mark *out);
/* Visit a bulk change's marks below the history entry `*before`, newest first, and lower that
 * number.  A visitor returns AGAIN to leave its mark for later.  Returns NOT_FOUND after the
 * last mark, and AGAIN if the visitor has stopped or `limit` entries were examined. */
typedef enum status import_mark_visit(void *context, const struct import_mark *mark);
enum status imports_scan_marks(struct store_txn *txn, const struct import *bulk, size_t limit,
                               uint64_t *before, import_mark_visit *visit,
                               void *context) MUST_CHECK;

#endif
