/* SPDX-License-Identifier: MPL-2.0 */
/* redo_file.h - Read and write the file of the redo log, the store's write-ahead log.
 *
 * Records have checksums, so a partly written record counts as absent. After the records have
 * been committed to LMDB (a checkpoint), a new round of records overwrites the file from the
 * start. redo.c decides what the records contain. Functions that return int return 0 or an
 * errno. */
#ifndef CHAPTERD_STORE_REDO_FILE_H
#define CHAPTERD_STORE_REDO_FILE_H

#include "proto/base/mp.h"

#include <limits.h>

#define REDO_ID_SIZE 16
#define REDO_BLOCK 4096u
#define REDO_LEAD_SIZE 16
#define REDO_SUM_SIZE 16
#define REDO_RECORD_MAX ((size_t)256 * 1024)
#define REDO_BODY_MAX (REDO_RECORD_MAX - REDO_LEAD_SIZE - REDO_SUM_SIZE)

struct redo_file {
    char path[PATH_MAX];
    int fd;                   /* -1 if closed */
    uint8_t id[REDO_ID_SIZE]; /* random; used as the key of the checksums */
    uint64_t round;           /* checkpoints since the file was created */
    uint32_t size;
    uint32_t end;     /* the offset of the next record */
    uint32_t flushed; /* everything before this offset is durable */
    /* The record that is being collected or was just read. Its body starts at
     * REDO_LEAD_SIZE. */
    uint8_t record[REDO_RECORD_MAX];
};

/* Create and sync an empty log in round 0, replacing any file at `path`. */
int redo_file_make(struct redo_file *file, uint32_t size) MUST_CHECK;
/* Open the log that path, id, round and size describe, and find its end. *out_whole is false if
 * records may be lost, because the file is missing, belongs to another store, is outdated or is
 * damaged. */
int redo_file_open(struct redo_file *file, bool *out_whole) MUST_CHECK;
void redo_file_close(struct redo_file *file);
/* Close and durably remove the file. Return 0 even if there is none. */
int redo_file_remove(struct redo_file *file);

bool redo_file_fits(const struct redo_file *file, size_t body_size);
/* Append file->record. */
int redo_file_append(struct redo_file *file, size_t body_size) MUST_CHECK;
int redo_file_flush(struct redo_file *file) MUST_CHECK;
/* Move back to the start of the file, for a new round. */
void redo_file_rewind(struct redo_file *file);
/* Read the current round's record at *at, and advance *at to the next. Return ENOENT if there
 * is none. */
int redo_file_read(struct redo_file *file, uint32_t *at, struct slice *out_body) MUST_CHECK;
/* Write to the header that the next round may have begun. Call this before a checkpoint, and
 * then flush. */
int redo_file_announce(const struct redo_file *file) MUST_CHECK;

#endif
