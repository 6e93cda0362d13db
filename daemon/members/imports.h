/* SPDX-License-Identifier: MPL-2.0 */
/* imports.h - imports have numbers, and the history tells which change came with which. */
#ifndef CHAPTERD_MEMBERS_IMPORTS_H
#define CHAPTERD_MEMBERS_IMPORTS_H

#include "daemon/own/history.h"

struct node;
struct store_txn;
struct write_op;
struct write_result;

#define IMPORT_FILE_SIZE 256 /* its name, without the directory, and a NUL */
#define IMPORT_WHO_SIZE 32

struct import {
    uint64_t number; /* from 1; 0: none */
    uint64_t time_s;
    char who[IMPORT_WHO_SIZE];
    char file[IMPORT_FILE_SIZE];
    uint64_t first; /* its marks in the history; 0: none yet */
    uint64_t last;
    uint64_t added;
    uint64_t changed;
    uint64_t removed;
    uint64_t undoes;    /* the import that this one undid; 0: it came from a file */
    uint64_t undone_by; /* the import that undid this one; 0: none did */
};

bool import_is_too_old(const struct import *import); /* to be undone */
/* Forgets those that cannot be undone any more. */
enum status imports_forget_old(struct node *node) MUST_CHECK;
/* Begins one; out has its number. */
enum status imports_begin(struct node *node, const char *who, struct slice file,
                          uint64_t undoes, struct import *out) MUST_CHECK;
/* NOT_FOUND */
enum status imports_get(struct store_txn *txn, uint64_t number, struct import *out) MUST_CHECK;
/* The newest with a number below `before`, unless it is too old to be undone.  NOT_FOUND. */
enum status imports_before(struct store_txn *txn, uint64_t before,
                           struct import *out) MUST_CHECK;
/* What the import counts is durable with its changes, so this is called after each run. */
enum status imports_put(struct node *node, const struct import *import) MUST_CHECK;
/* write_apply, as a change of that import; import may be NULL. */
enum status imports_apply(struct node *node, struct import *import, const struct write_op *op,
                          const char *who, struct write_result *out_result) MUST_CHECK;

/* A mark follows the entry of its change, and tells what the change made of the record. */
enum import_mark_kind { MARK_ADDED, MARK_CHANGED, MARK_REMOVED };
struct import_mark {
    uint64_t import;
    uint8_t id[ID_SIZE];
    enum import_mark_kind kind;
    uint8_t hash[VERSION_HASH_SIZE]; /* of an added record */
    struct slice fields;             /* of a changed one: name -> the new value, or nil */
};
/* False if the entry is none. */
bool import_mark_read(const struct history_entry *entry, struct import_mark *out);

#endif
