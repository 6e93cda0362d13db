/* SPDX-License-Identifier: MPL-2.0 */
/* redo_file.h - the file of the redo log: records that are whole or not there.
 * Functions that return int return 0 or an errno. */
#ifndef CHAPTERD_STORE_REDO_FILE_H
#define CHAPTERD_STORE_REDO_FILE_H

#include "proto/mp.h"

#include <limits.h>

#define REDO_ID_SIZE 16
#define REDO_BLOCK 4096u
#define REDO_LEAD_SIZE 16
#define REDO_SUM_SIZE 16
#define REDO_RECORD_MAX ((size_t)256 * 1024)
#define REDO_BODY_MAX (REDO_RECORD_MAX - REDO_LEAD_SIZE - REDO_SUM_SIZE)

struct redo_file {
    char path[PATH_MAX];
    int fd;                   /* -1: none */
    uint8_t id[REDO_ID_SIZE]; /* random; the key of its checksums */
    uint64_t round;           /* checkpoints since it was made */
    uint32_t size;
    uint32_t end;     /* where the next record of this round goes */
    uint32_t flushed; /* all before this offset is durable */
    /* The one that is gathered or was read; its body begins at REDO_LEAD_SIZE. */
    uint8_t record[REDO_RECORD_MAX];
};

/* A new one, durable, in round 0; it replaces what was at path. */
int redo_file_make(struct redo_file *file, uint32_t size) MUST_CHECK;
/* Opens the one that path, id, round and size describe, and finds its end.  *out_whole is false
 * if records may be missing: it is not there, is another one, is old, or is damaged. */
int redo_file_open(struct redo_file *file, bool *out_whole) MUST_CHECK;
void redo_file_close(struct redo_file *file);
/* Closes and removes it, durably; 0 if there is none, too. */
int redo_file_remove(struct redo_file *file);

bool redo_file_fits(const struct redo_file *file, size_t body_size);
/* Writes file->record. */
int redo_file_append(struct redo_file *file, size_t body_size) MUST_CHECK;
int redo_file_flush(struct redo_file *file) MUST_CHECK;
/* The next record is the first of its round. */
void redo_file_rewind(struct redo_file *file);
/* The record of this round at *at, which then goes on to the next.  ENOENT: there is none. */
int redo_file_read(struct redo_file *file, uint32_t *at, struct slice *out_body) MUST_CHECK;
/* Before a checkpoint: the header says that the next round may have begun.  To be flushed. */
int redo_file_announce(const struct redo_file *file) MUST_CHECK;

#endif
