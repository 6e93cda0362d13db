/* SPDX-License-Identifier: MPL-2.0 */
/* file_write.c - Write a base with its index, or a difference.
 *
 * The index is a random key (16), the marks in the order of their hashes, and a BLAKE2b hash of
 * both.  It never leaves this machine, so its numbers are in the machine's byte order. */
#include "daemon/held/file.h"

#include "daemon/io/file.h"
#include "proto/base/array.h"

#include <endian.h>
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zstd.h>

#define MARK_HASH_SIZE crypto_shorthash_siphashx24_BYTES
#define MARK_KEY_SIZE crypto_shorthash_siphashx24_KEYBYTES

/* One entry of the base. */
struct mark {
    uint8_t hash[MARK_HASH_SIZE];
    uint64_t at;
};

struct output {
    int fd;
    bool is_base;
    ZSTD_CCtx *zstd;
    struct age_writer age;
    crypto_generichash_state hash; /* of the encrypted bytes */
    uint64_t size;
    uint8_t key[MARK_KEY_SIZE];
    struct mark *marks;
    size_t count, capacity;
    uint64_t at;               /* in the backup */
    uint64_t run_at, run_size; /* a copy that may yet grow */
    uint8_t piece[AGE_CHUNK_SIZE];
};

static void output_free(struct output **out)
{
    if (*out == NULL)
        return;
    ZSTD_freeCCtx((*out)->zstd);
    free((*out)->marks);
    sodium_memzero(*out, sizeof **out);
    free(*out);
}

static struct output *output_new(int fd, bool is_base)
{
    struct output *out = aligned_alloc(alignof(struct output), sizeof *out);

    if (out == NULL)
        return NULL;
    memset(out, 0, sizeof *out);
    out->fd = fd;
    out->is_base = is_base;
    crypto_generichash_init(&out->hash, NULL, 0, HASH_SIZE);
    if ((out->zstd = ZSTD_createCCtx()) != NULL)
        return out;
    free(out);
    return NULL;
}

/* --- compressing and encrypting ----------------------------------------------------------- */

static enum status put_encrypted(void *context, struct slice bytes)
{
    struct output *out = context;

    crypto_generichash_update(&out->hash, bytes.data, bytes.size);
    out->size += bytes.size;
    return file_write_all(out->fd, bytes);
}

static enum status squeeze(struct output *out, struct slice bytes, ZSTD_EndDirective mode)
{
    ZSTD_inBuffer from = { bytes.data, bytes.size, 0 };
    enum status status = OK;
    size_t left;

    do {
        ZSTD_outBuffer to = { out->piece, sizeof out->piece, 0 };

        if (ZSTD_isError(left = ZSTD_compressStream2(out->zstd, &to, &from, mode)))
            return NO_MEMORY;
        if (to.pos != 0)
            status = age_write(&out->age, slice_of(out->piece, to.pos));
    } while (status == OK && (from.pos < from.size || (mode == ZSTD_e_end && left != 0)));
    return status;
}

/* --- entries ------------------------------------------------------------------------------ */

static enum status put_step(struct output *out, uint64_t at, uint64_t size)
{
    const uint64_t step[2] = { htobe64(at), htobe64(size) };

    return size == 0 ? OK : squeeze(out, slice_of(step, sizeof step), ZSTD_e_continue);
}

static int compare_marks(const void *a, const void *b)
{
    return memcmp(a, b, MARK_HASH_SIZE);
}

static enum status put_in_base(void *context, struct slice entry)
{
    struct output *out = context;
    struct mark *marks =
        array_grow(out->marks, sizeof *marks, out->count, &out->capacity, 1024);

    if (marks == NULL)
        return NO_MEMORY;
    out->marks = marks;
    struct mark *mark = &out->marks[out->count++];

    crypto_shorthash_siphashx24(mark->hash, entry.data, entry.size, out->key);
    mark->at = out->at;
    out->at += entry.size;
    return squeeze(out, entry, ZSTD_e_continue);
}

static enum status put_in_difference(void *context, struct slice entry)
{
    struct output *out = context;
    uint8_t hash[MARK_HASH_SIZE];

    crypto_shorthash_siphashx24(hash, entry.data, entry.size, out->key);
    const struct mark *old = bsearch(hash, out->marks, out->count, sizeof *old, compare_marks);

    if (old != NULL && old->at == out->run_at + out->run_size) {
        out->run_size += entry.size;
        return OK;
    }
    enum status status = put_step(out, out->run_at, out->run_size);

    out->run_at = old != NULL ? old->at : 0;
    out->run_size = old != NULL ? entry.size : 0;
    if (status != OK || old != NULL || (status = put_step(out, UINT64_MAX, entry.size)) != OK)
        return status;
    return squeeze(out, entry, ZSTD_e_continue);
}

/* A chapter gets the other feeds back from HQ.  HQ keeps them all, because it needs those of
 * revoked and absent chapters for its counts. */
static enum status write_part(struct output *out, const struct held_source *source,
                              struct held_part *out_part)
{
    const struct backup_header *header = source->header;
    const char *only = strcmp(header->code, "hq") == 0 ? NULL : header->code;
    enum status status;

    if ((status = age_writer_init(&out->age, header->key, put_encrypted, out)) != OK ||
        (status = backup_serialize(source->txn, source->identity, header, only,
                                   out->is_base ? put_in_base : put_in_difference, out)) !=
            OK ||
        (status = put_step(out, out->run_at, out->run_size)) != OK ||
        (status = squeeze(out, SLICE_NONE, ZSTD_e_end)) != OK ||
        (status = age_writer_finish(&out->age)) != OK)
        return status;
    if (fsync(out->fd) != 0)
        return status_of_errno(errno);
    out_part->size = out->size;
    crypto_generichash_final(&out->hash, out_part->hash, HASH_SIZE);
    return OK;
}

/* --- the index ---------------------------------------------------------------------------- */

static struct slice marks_of(const struct output *out)
{
    return slice_of(out->marks, out->count * sizeof *out->marks);
}

static void hash_index(const struct output *out, uint8_t out_hash[HASH_SIZE])
{
    crypto_generichash(out_hash, HASH_SIZE, marks_of(out).data, marks_of(out).size, out->key,
                       sizeof out->key);
}

/* The index is not synced, because a damaged one only costs a new base. */
static enum status write_index(struct output *out, int fd)
{
    uint8_t hash[HASH_SIZE];
    enum status status;

    qsort(out->marks, out->count, sizeof *out->marks, compare_marks);
    hash_index(out, hash);
    if ((status = file_write_all(fd, slice_of(out->key, sizeof out->key))) != OK ||
        (status = file_write_all(fd, marks_of(out))) != OK)
        return status;
    return file_write_all(fd, slice_of(hash, sizeof hash));
}

static enum status read_index(struct output *out, int fd)
{
    uint8_t stated[HASH_SIZE], hash[HASH_SIZE];
    struct stat found;

    if (fstat(fd, &found) != 0 ||
        (size_t)found.st_size < MARK_KEY_SIZE + sizeof *out->marks + HASH_SIZE)
        return INVALID;
    out->count = ((size_t)found.st_size - MARK_KEY_SIZE - HASH_SIZE) / sizeof *out->marks;
    if ((out->marks = calloc(out->count, sizeof *out->marks)) == NULL)
        return NO_MEMORY;
    if (file_read_at(fd, out->key, MARK_KEY_SIZE, 0) != 0 ||
        file_read_at(fd, (uint8_t *)out->marks, marks_of(out).size, MARK_KEY_SIZE) != 0 ||
        file_read_at(fd, stated, HASH_SIZE, MARK_KEY_SIZE + marks_of(out).size) != 0)
        return INVALID;
    hash_index(out, hash);
    return memcmp(hash, stated, HASH_SIZE) == 0 ? OK : INVALID;
}

enum status held_file_write_base(const struct held_source *source, int fd, int index_fd,
                                 struct held_part *out_part)
{
    CLEANUP(output_free) struct output *out = output_new(fd, true);

    if (out == NULL)
        return NO_MEMORY;
    randombytes_buf(out->key, sizeof out->key);
    const enum status status = write_part(out, source, out_part);

    return status == OK ? write_index(out, index_fd) : status;
}

enum status held_file_write_difference(const struct held_source *source, int fd, int index_fd,
                                       struct held_part *out_part)
{
    CLEANUP(output_free) struct output *out = output_new(fd, false);
    const enum status status = out == NULL ? NO_MEMORY : read_index(out, index_fd);

    return status == OK ? write_part(out, source, out_part) : status;
}

void held_file_write_lead(size_t label_size, uint8_t out[HELD_FILE_LEAD_SIZE])
{
    const uint32_t size = htobe32((uint32_t)label_size);

    memcpy(out, HELD_FILE_MAGIC, sizeof HELD_FILE_MAGIC - 1);
    memcpy(out + sizeof HELD_FILE_MAGIC - 1, &size, sizeof size);
}
