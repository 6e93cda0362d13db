/* SPDX-License-Identifier: MPL-2.0 */
/* spool.h - a long run of bytes, of which memory holds only a window.
 * Bytes are added at its end, and can be read and overwritten anywhere.  A short run never
 * leaves memory; a longer one is kept in a temporary file. */
#ifndef CHAPTERCTL_SPOOL_H
#define CHAPTERCTL_SPOOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"

#define SPOOL_WINDOW_SIZE (256 * 1024) /* of memory, once there is anything in it */
#define SPOOL_PIECE_MAX SPOOL_WINDOW_SIZE

/* A zeroed one is empty. */
struct spool {
    uint64_t size;
    bool has_file;
    int fd;
    uint8_t *window;
    uint64_t window_at;
    size_t window_size;
    bool changed; /* the window differs from the file */
};

/* NO_MEMORY, NO_SPACE or IO with errno, as the others; the bytes begin at the former size. */
enum status spool_add(struct spool *spool, const void *data, size_t size) MUST_CHECK;
/* size is SPOOL_PIECE_MAX at most, and all of the piece was added before.  The bytes are valid
 * until the spool is used again. */
enum status spool_get(struct spool *spool, uint64_t offset, size_t size,
                      const uint8_t **out_bytes) MUST_CHECK;
/* The same for pieces that are taken in no order: nothing is read ahead. */
enum status spool_pick(struct spool *spool, uint64_t offset, size_t size,
                       const uint8_t **out_bytes) MUST_CHECK;
enum status spool_change(struct spool *spool, uint64_t offset, const void *data,
                         size_t size) MUST_CHECK;
void spool_done(struct spool *spool);

#endif
