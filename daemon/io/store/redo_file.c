/* SPDX-License-Identifier: MPL-2.0 */
/* redo_file.c - Implement the file format of the redo log.
 *
 *   header   "chapterd redo 1\0", round 8, checksum 16
 *   record   round 8, offset 4, size 4, body, checksum 16
 *
 * The offset field is the record's own offset plus the number of preceding blocks that were not
 * yet flushed when it was written. A power loss may preserve the record but tear those blocks.
 *
 * Each record starts a new block, so a torn write never damages an acknowledged record. A
 * checksum is the BLAKE2b of the preceding fields, keyed with the log's id. Only the data file
 * has that id, so neither another log nor a member's text can pass for a record.
 *
 * The file is filled with zeros when it is created, so a flush never has to allocate blocks.
 * Each round overwrites it from the start. */
#include "daemon/io/store/redo_file.h"

#include "daemon/io/file.h"
#include "daemon/io/store/pack.h"
#include "proto/bug.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAGIC "chapterd redo 1"
#define HEADER_SIZE (sizeof MAGIC + 8 + REDO_SUM_SIZE)

static void sum_of(const struct redo_file *file, const uint8_t *bytes, size_t size,
                   uint8_t out_sum[REDO_SUM_SIZE])
{
    (void)crypto_generichash(out_sum, REDO_SUM_SIZE, bytes, size, file->id, sizeof file->id);
}

/* --- the header --------------------------------------------------------------------------- */

static void pack_header(const struct redo_file *file, uint64_t round, uint8_t out[HEADER_SIZE])
{
    struct packer packer = { out };

    pack_bytes(&packer, MAGIC, sizeof MAGIC);
    pack_u64(&packer, round);
    sum_of(file, out, HEADER_SIZE - REDO_SUM_SIZE, packer.at);
}

static int write_header(const struct redo_file *file, uint64_t round)
{
    uint8_t header[HEADER_SIZE];

    pack_header(file, round, header);
    return file_write_at(file->fd, header, sizeof header, 0);
}

int redo_file_announce(const struct redo_file *file)
{
    return BUG(ROUND_NOT_ANNOUNCED) ? 0 : write_header(file, file->round + 1);
}

/* The header has the current round, or the next one if a checkpoint was interrupted. Return
 * ENOENT for anything else. */
static int check_header(const struct redo_file *file)
{
    uint8_t found[HEADER_SIZE];
    uint8_t expected[HEADER_SIZE];
    const int error = file_read_at(file->fd, found, sizeof found, 0);

    if (error != 0)
        return error;
    for (uint64_t ahead = 0; ahead <= 1; ahead++) {
        pack_header(file, file->round + ahead, expected);
        if (memcmp(found, expected, sizeof found) == 0)
            return 0;
    }
    return ENOENT;
}

/* --- records ------------------------------------------------------------------------------ */

static uint32_t space_of(size_t body_size)
{
    const size_t size = REDO_LEAD_SIZE + body_size + REDO_SUM_SIZE;

    return (uint32_t)((size + REDO_BLOCK - 1) / REDO_BLOCK * REDO_BLOCK);
}

bool redo_file_fits(const struct redo_file *file, size_t body_size)
{
    return body_size <= REDO_BODY_MAX && file->end + space_of(body_size) <= file->size;
}

int redo_file_append(struct redo_file *file, size_t body_size)
{
    const size_t size = REDO_LEAD_SIZE + body_size;
    struct packer packer = { file->record };
    int error;

    ASSERT(redo_file_fits(file, body_size));
    pack_u64(&packer, file->round);
    pack_u32(&packer, file->end + (file->end - file->flushed) / REDO_BLOCK);
    pack_u32(&packer, (uint32_t)body_size);
    sum_of(file, file->record, size, file->record + size);
    if ((error = file_write_at(file->fd, file->record, size + REDO_SUM_SIZE, file->end)) == 0)
        file->end += space_of(body_size);
    return error;
}

int redo_file_flush(struct redo_file *file)
{
    if (fdatasync(file->fd) != 0)
        return errno;
    file->flushed = file->end;
    return 0;
}

void redo_file_rewind(struct redo_file *file)
{
    file->end = REDO_BLOCK;
    file->flushed = REDO_BLOCK;
}

struct redo_record {
    uint64_t round;
    /* everything before this offset was durable when the record was written */
    uint32_t flushed;
    struct slice body;
};

/* Read an intact record of the current round or, if `later` is set, also of any later round. */
static int read_record(struct redo_file *file, uint32_t at, bool later, struct redo_record *out)
{
    struct unpacker lead = unpacker_of(slice_of(file->record, REDO_LEAD_SIZE));
    uint8_t *body = file->record + REDO_LEAD_SIZE;
    uint8_t sum[REDO_SUM_SIZE];
    uint64_t round;
    uint32_t unflushed;
    size_t size;
    int error = file_read_at(file->fd, file->record, REDO_LEAD_SIZE, at);

    if (error != 0)
        return error;
    round = unpack_u64(&lead);
    unflushed = unpack_u32(&lead) - at;
    if ((round < file->round && !BUG(OLD_ROUND_REPLAYED)) || (round > file->round && !later) ||
        unflushed >= at / REDO_BLOCK || (size = unpack_u32(&lead)) > REDO_BODY_MAX)
        return ENOENT;
    if ((error = file_read_at(file->fd, body, size + REDO_SUM_SIZE, at + REDO_LEAD_SIZE)) != 0)
        return error;
    sum_of(file, file->record, REDO_LEAD_SIZE + size, sum);
    if (memcmp(sum, body + size, sizeof sum) != 0)
        return ENOENT;
    *out = (struct redo_record){ round, at - unflushed * REDO_BLOCK, slice_of(body, size) };
    return 0;
}

int redo_file_read(struct redo_file *file, uint32_t *at, struct slice *out_body)
{
    struct redo_record found = { 0 };
    const int error = read_record(file, *at, false, &found);

    if (error != 0)
        return error;
    *at += space_of(found.body.size);
    *out_body = found.body;
    return 0;
}

/* --- the file ----------------------------------------------------------------------------- */

/* Find the end of the log, which is the first record that is not intact. Normally that record
 * was never acknowledged. Return ENOENT if a later intact record shows that it had been
 * flushed. */
static int find_end(struct redo_file *file)
{
    struct slice body = SLICE_NONE;
    int error = 0;

    while (error == 0)
        error = redo_file_read(file, &file->end, &body);
    file->flushed = file->end;
    for (uint64_t at = file->end; at < file->size && (error == 0 || error == ENOENT);
         at += REDO_BLOCK) {
        struct redo_record found = { 0 };

        if ((error = read_record(file, (uint32_t)at, true, &found)) == 0 &&
            (found.round != file->round || found.flushed > file->end))
            return ENOENT;
    }
    return error == ENOENT ? 0 : error;
}

int redo_file_open(struct redo_file *file, bool *out_whole)
{
    struct stat found = { 0 };
    int error;

    redo_file_rewind(file);
    file->fd = open(file->path, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    /* A killed process may not have flushed its last records. Flush them before relying on
     * them. */
    if (file->fd < 0 || fstat(file->fd, &found) != 0 || fdatasync(file->fd) != 0)
        error = errno;
    else if ((error = find_end(file)) == 0)
        error = check_header(file);
    if (error != 0 && error != ENOENT)
        return error;
    *out_whole = error == 0 && found.st_size == (off_t)file->size;
    return 0;
}

static int fill(struct redo_file *file)
{
    int error = 0;

    memset(file->record, 0, sizeof file->record);
    for (size_t at = 0; at < file->size && error == 0; at += sizeof file->record) {
        const size_t left = file->size - at;

        error = file_write_at(file->fd, file->record,
                              left < sizeof file->record ? left : sizeof file->record, at);
    }
    return error;
}

int redo_file_make(struct redo_file *file, uint32_t size)
{
    int error = redo_file_remove(file);

    ASSERT(size > REDO_BLOCK && size % REDO_BLOCK == 0 && size / REDO_BLOCK <= REDO_BLOCK);
    if (error != 0)
        return error;
    file->round = 0;
    file->size = size;
    /* Do not use libsodium's generator. The simulator replaces it, and its runs must be the
     * same with and without a log. */
    if (getentropy(file->id, sizeof file->id) != 0 ||
        (file->fd = open(file->path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) < 0)
        return errno;
    if ((error = fill(file)) != 0 || (error = write_header(file, 0)) != 0 ||
        (error = redo_file_flush(file)) != 0)
        return error;
    return file_sync_parent(file->path) == OK ? 0 : EIO;
}

void redo_file_close(struct redo_file *file)
{
    file_close(&file->fd);
    file->fd = -1;
    redo_file_rewind(file);
}

int redo_file_remove(struct redo_file *file)
{
    redo_file_close(file);
    if (BUG(LOG_NOT_REMOVED))
        return 0;
    if (unlink(file->path) != 0)
        return errno == ENOENT ? 0 : errno;
    return file_sync_parent(file->path) == OK ? 0 : EIO;
}
