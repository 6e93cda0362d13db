/* SPDX-License-Identifier: MPL-2.0 */
/* imports.h - Keep track of which import made which change, so that an import can be undone.
 *
 * Each import gets a number, and its changes are marked with that number in the local history
 * of edits.  The control commands that write members call this module during an import.  undo.c
 * reads the marks. */
#ifndef CHAPTERD_MEMBERS_IMPORTS_H
#define CHAPTERD_MEMBERS_IMPORTS_H

#include "daemon/own/fields.h"
#include "daemon/own/history.h"

struct node;
struct store_txn;
struct write_op;

#define IMPORT_FILE_SIZE 256 /* the file name without its directory, and a NUL */
#define IMPORT_WHO_SIZE 32

struct import {
    uint64_t number; /* starts at 1; 0 means none */
    uint64_t time_s;
    char who[IMPORT_WHO_SIZE];
    char file[IMPORT_FILE_SIZE];
    uint64_t first; /* first and last of its marks in the history; 0 if none yet */
    uint64_t last;
    uint64_t added;
    uint64_t changed;
    uint64_t removed;
    uint64_t undoes;    /* the import that this one undid; 0 if it came from a file */
    uint64_t undone_by; /* the import that undid this one; 0 if none has */
};

bool import_is_too_old(struct node *node, const struct import *import); /* to be undone */
/* Delete the records of imports that are too old to be undone. */
enum status imports_forget_old(struct node *node) MUST_CHECK;
/* Delete the records of imports that need a history entry up to the number `last_entry`. */
enum status imports_forget_through(struct store_txn *txn, uint64_t last_entry) MUST_CHECK;
/* Begin an import and store its record, including its new number, in `out`. */
enum status imports_begin(struct node *node, const char *who, struct slice file,
                          uint64_t undoes, struct import *out) MUST_CHECK;
/* Read an import.  Returns NOT_FOUND if there is none with that number. */
enum status imports_get(struct store_txn *txn, uint64_t number, struct import *out) MUST_CHECK;
/* Read the newest import with a number below `before`.  Returns NOT_FOUND if there is none or
 * it is too old to be undone. */
enum status imports_before(struct node *node, uint64_t before, struct import *out) MUST_CHECK;
/* Store an import's record.  Call this after each run of changes, so that the counts are
 * committed together with the changes. */
enum status imports_put(struct node *node, const struct import *import) MUST_CHECK;
/* Call write_apply() and mark the change as part of `import`, which may be NULL. */
enum status imports_apply(struct node *node, struct import *import, const struct write_op *op,
                          const char *who, struct write_result *out_result) MUST_CHECK;

/* A mark follows the history entry of its change, and describes the record after the change. */
enum import_mark_kind { MARK_ADDED, MARK_CHANGED, MARK_REMOVED };
struct import_mark {
    uint64_t import;
    uint8_t id[ID_SIZE];
    enum import_mark_kind kind;
    uint8_t hash[VERSION_HASH_SIZE]; /* for an added record */
    struct slice fields;             /* for a changed record: name -> new value or nil */
};
/* Decode a mark.  Returns false if the history entry is not a mark. */
bool import_mark_read(const struct history_entry *entry, struct import_mark *out);

#endif
