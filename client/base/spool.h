/* SPDX-License-Identifier: MPL-2.0 */
/* spool.h - Store a growing sequence of bytes in a fixed amount of memory.
 *
 * Import and export keep their rows here.  Bytes are appended at the end, and can be read or
 * overwritten at any offset.  Memory holds one window of the data, and the rest goes to a
 * temporary file.  Data that fits in the window never touches the disk. */
#ifndef CHAPTERCTL_SPOOL_H
#define CHAPTERCTL_SPOOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"
#include "proto/base/mp.h"

#define SPOOL_WINDOW_SIZE (256 * 1024) /* allocated on first use */
#define SPOOL_PIECE_MAX SPOOL_WINDOW_SIZE
#define SPOOL_RUN_SIZE ((size_t)1024 * 1024)

/* A zero-initialized spool is empty and ready for use. */
struct spool {
    uint64_t size;
    bool has_file;
    int fd;
    uint8_t *window;
    uint64_t window_at;
    size_t window_size;
    bool changed;              /* the window differs from the file */
    struct spool_lanes *lanes; /* for spool_merge() */
};

/* Append bytes.  Their offset is spool->size before the call.  The functions here can fail with
 * NO_MEMORY, NO_SPACE or IO, and set errno. */
enum status spool_add(struct spool *spool, const void *data, size_t size) MUST_CHECK;
/* Read a range that was added earlier.  size must not exceed SPOOL_PIECE_MAX.  The bytes stay
 * valid until the next call on this spool. */
enum status spool_get(struct spool *spool, uint64_t offset, size_t size,
                      const uint8_t **out_bytes) MUST_CHECK;
/* Like spool_get(), but with little read-ahead, for random access. */
enum status spool_pick(struct spool *spool, uint64_t offset, size_t size,
                       const uint8_t **out_bytes) MUST_CHECK;
/* Like spool_get(), for a caller that alternates between runs of about SPOOL_RUN_SIZE bytes and
 * reads each from start to end.  Call spool_finish() first, and write nothing afterward. */
enum status spool_merge(struct spool *spool, uint64_t offset, size_t size,
                        const uint8_t **out_bytes) MUST_CHECK;
enum status spool_change(struct spool *spool, uint64_t offset, const void *data,
                         size_t size) MUST_CHECK;
/* Append an item, which remembers its size.  Fails with TOO_LARGE above SPOOL_PIECE_MAX. */
enum status spool_add_item(struct spool *spool, struct slice item) MUST_CHECK;
/* Read the item at *offset, and advance *offset to the next.  Return NOT_FOUND at the end. */
enum status spool_next_item(struct spool *spool, uint64_t *offset,
                            struct slice *out_item) MUST_CHECK;
/* Write out what is pending, so that reading cannot fail for lack of disk space. */
enum status spool_finish(struct spool *spool) MUST_CHECK;
void spool_done(struct spool *spool);

#endif
