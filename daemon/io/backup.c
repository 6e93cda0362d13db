/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - Write, check and restore backup files. backup.h describes the format. */
#include "daemon/io/backup.h"

#include "daemon/io/file.h"
#include "daemon/io/store/pack.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAGIC_SIZE 16
#define LEAD_SIZE (MAGIC_SIZE + 4)
#define HEADER_SIZE_MAX 512
#define BACKUP_VERSION 2
#define SEED_SIZE 32
#define PIECE_SIZE (256 * 1024)

static const uint8_t magic[MAGIC_SIZE] = "chapterd bak 2";

/* --- reading ------------------------------------------------------------------------------ */

static enum status read_file(void *context, uint64_t at, uint8_t *out, size_t size)
{
    const struct backup *backup = context;
    const int error = file_read_at(backup->fd, out, size, at);

    return error == 0 ? OK : error == ENOENT ? INVALID : status_of_errno(error);
}

/* Check the hash at the end of `bytes`. */
static enum status check_hash(struct byte_range bytes, uint8_t out_hash[HASH_SIZE])
{
    static uint8_t piece[PIECE_SIZE];
    crypto_generichash_state state;
    enum status status = OK;

    crypto_generichash_init(&state, NULL, 0, HASH_SIZE);
    while (bytes.size > HASH_SIZE && status == OK) {
        const uint64_t left = bytes.size - HASH_SIZE;
        const size_t size = left < PIECE_SIZE ? (size_t)left : PIECE_SIZE;

        status = byte_range_take(&bytes, piece, size);
        crypto_generichash_update(&state, piece, size);
    }
    crypto_generichash_final(&state, out_hash, HASH_SIZE);
    if (status == OK && (status = byte_range_take(&bytes, piece, HASH_SIZE)) == OK &&
        memcmp(piece, out_hash, HASH_SIZE) != 0)
        status = INVALID;
    sodium_memzero(piece, sizeof piece);
    return status;
}

static enum status take_header(struct backup *backup, struct byte_range *rest)
{
    uint8_t lead[LEAD_SIZE] = { 0 };
    uint8_t bytes[HEADER_SIZE_MAX];
    uint8_t seed[SEED_SIZE];
    uint8_t curve[KEY_SIZE];
    struct unpacker unpacker = unpacker_of(slice_of(lead + MAGIC_SIZE, 4));
    struct mp_reader reader;
    uint32_t size;
    enum status status;

    if ((status = byte_range_take(rest, lead, sizeof lead)) != OK)
        return status;
    if (memcmp(lead, magic, MAGIC_SIZE) != 0 || (size = unpack_u32(&unpacker)) > sizeof bytes)
        return INVALID;
    if ((status = byte_range_take(rest, bytes, size)) != OK)
        return status;
    mp_reader_init(&reader, slice_of(bytes, size));
    mp_read_array_exact(&reader, 6);
    if (mp_read_uint(&reader, UINT64_MAX) != BACKUP_VERSION)
        mp_fail(&reader, INVALID);
    mp_read_text(&reader, backup->header.code, sizeof backup->header.code);
    mp_read_bin_exact(&reader, backup->header.federation, HASH_SIZE);
    backup->header.created = mp_read_uint(&reader, UINT64_MAX);
    mp_read_bin_exact(&reader, seed, SEED_SIZE);
    mp_read_bin_exact(&reader, curve, KEY_SIZE);
    if (mp_reader_finish(&reader) == OK && code_valid(slice_of_text(backup->header.code)))
        identity_of_seeds(seed, curve, &backup->identity);
    else
        mp_fail(&reader, INVALID);
    sodium_memzero(seed, sizeof seed);
    sodium_memzero(curve, sizeof curve);
    sodium_memzero(bytes, sizeof bytes);
    return mp_reader_finish(&reader);
}

static enum status check_with(struct backup *backup, const struct age_identities *identities,
                              const uint8_t *file_key)
{
    struct byte_range plain = { read_file, backup, 0, 0 };
    struct stat found;
    enum status status;

    if (backup->fd < 0 || fstat(backup->fd, &found) != 0)
        return status_of_errno(errno);
    if (!S_ISREG(found.st_mode))
        return INVALID;
    plain.size = (uint64_t)found.st_size;
    status = age_reader_init(&backup->age, plain, identities, file_key, &plain);
    if (status != OK && backup->age.fault != AGE_OTHER_FORMAT)
        return status;
    if (plain.size < HASH_SIZE)
        return INVALID;
    backup->entries = plain;
    backup->entries.size -= HASH_SIZE;
    if ((status = take_header(backup, &backup->entries)) != OK ||
        (status = check_hash(plain, backup->hash)) != OK)
        return status;
    return entries_check(&backup->entries);
}

static enum status open_with(struct backup *backup, const char *path,
                             const struct age_identities *identities, const uint8_t *file_key)
{
    backup->fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    return check_with(backup, identities, file_key);
}

enum status backup_check(struct backup *backup)
{
    return check_with(backup, NULL, NULL);
}

enum status backup_open(struct backup *backup, const char *path,
                        const struct age_identities *identities)
{
    return open_with(backup, path, identities, NULL);
}

void backup_close(struct backup *backup)
{
    file_close(&backup->fd);
    sodium_memzero(backup, sizeof *backup);
    backup->fd = -1;
}

enum status backup_restore(const struct backup *backup, const char *dir)
{
    enum status status;

    /* Write the keys last. A directory without them is not a node yet, so an interrupted
     * restore can be repeated there. */
    if ((status = identity_prepare(dir)) != OK ||
        (status = store_install(dir, &backup->entries)) != OK)
        return status;
    return identity_store(dir, &backup->identity);
}

/* --- writing ------------------------------------------------------------------------------ */

/* Buffers the output into large writes, and encrypts it if there is a key. */
struct sink {
    int fd;
    uint64_t size; /* of the file */
    bool encrypts;
    struct age_writer age;
    size_t used;
    uint8_t piece[PIECE_SIZE];
};

/* Wipe the buffer, because the secret keys passed through it. */
static void sink_free(struct sink **sink)
{
    if (*sink != NULL)
        sodium_memzero(*sink, sizeof **sink);
    free(*sink);
    *sink = NULL;
}

static enum status sink_write(void *context, struct slice bytes)
{
    struct sink *sink = context;

    sink->size += bytes.size;
    return file_write_all(sink->fd, bytes);
}

static enum status sink_flush(struct sink *sink)
{
    const struct slice bytes = slice_of(sink->piece, sink->used);

    sink->used = 0;
    return sink->encrypts ? age_write(&sink->age, bytes) : sink_write(sink, bytes);
}

static enum status sink_put(void *context, struct slice bytes)
{
    struct sink *sink = context;
    enum status status;

    while (bytes.size > 0) {
        const size_t room = PIECE_SIZE - sink->used;
        const size_t size = bytes.size < room ? bytes.size : room;

        memcpy(sink->piece + sink->used, bytes.data, size);
        sink->used += size;
        bytes = slice_of(bytes.data + size, bytes.size - size);
        if (sink->used == PIECE_SIZE && (status = sink_flush(sink)) != OK)
            return status;
    }
    return OK;
}

struct hashing {
    crypto_generichash_state hash;
    entries_put *put;
    void *context;
};

static enum status put_hashed(void *context, struct slice bytes)
{
    struct hashing *hashing = context;

    crypto_generichash_update(&hashing->hash, bytes.data, bytes.size);
    return hashing->put(hashing->context, bytes);
}

/* The keys go separately from the time, so that a difference need not repeat them. */
static enum status write_header(struct hashing *hashing, const struct identity *identity,
                                const struct backup_header *header)
{
    uint8_t bytes[LEAD_SIZE + HEADER_SIZE_MAX];
    uint8_t seed[SEED_SIZE];
    struct packer packer = { bytes };
    struct mp_writer writer;
    enum status status;

    mp_writer_init(&writer, bytes + LEAD_SIZE, HEADER_SIZE_MAX);
    mp_write_array(&writer, 6);
    mp_write_uint(&writer, BACKUP_VERSION);
    mp_write_text(&writer, header->code);
    mp_write_bin(&writer, header->federation, HASH_SIZE);
    mp_write_uint(&writer, header->created);
    const size_t keys_at = LEAD_SIZE + writer.size;

    crypto_sign_ed25519_sk_to_seed(seed, identity->sign.secret);
    mp_write_bin(&writer, seed, SEED_SIZE);
    mp_write_bin(&writer, identity->curve_secret, KEY_SIZE);
    sodium_memzero(seed, sizeof seed);
    if (writer.status != OK)
        return writer.status;
    pack_bytes(&packer, magic, MAGIC_SIZE);
    pack_u32(&packer, (uint32_t)writer.size);
    if ((status = put_hashed(hashing, slice_of(bytes, keys_at))) == OK)
        status =
            put_hashed(hashing, slice_of(bytes + keys_at, LEAD_SIZE + writer.size - keys_at));
    sodium_memzero(bytes, sizeof bytes);
    return status;
}

enum status backup_serialize(struct store_txn *txn, const struct identity *identity,
                             const struct backup_header *header, const char *only,
                             entries_put *put, void *context)
{
    struct hashing hashing = { .put = put, .context = context };
    uint8_t hash[HASH_SIZE];
    enum status status;

    crypto_generichash_init(&hashing.hash, NULL, 0, HASH_SIZE);
    if ((status = write_header(&hashing, identity, header)) == OK)
        status = entries_write(txn, only, put_hashed, &hashing);
    crypto_generichash_final(&hashing.hash, hash, sizeof hash);
    return status == OK ? put(context, slice_of(hash, sizeof hash)) : status;
}

static enum status fill(struct sink *sink, struct store *store, const struct identity *identity,
                        const struct backup_header *header)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    sink->encrypts = header->key[0] != '\0';
    if (sink->encrypts &&
        (status = age_writer_init(&sink->age, header->key, sink_write, sink)) != OK)
        return status;
    if ((status = store_begin_read(store, &txn)) == OK)
        status = backup_serialize(&txn, identity, header, NULL, sink_put, sink);
    store_abort(&txn); /* a slow disk must not keep the snapshot open */
    if (status != OK || (status = sink_flush(sink)) != OK ||
        (sink->encrypts && (status = age_writer_finish(&sink->age)) != OK))
        return status;
    return fsync(sink->fd) == 0 ? OK : status_of_errno(errno);
}

enum status backup_give_name(const char *part, const char *path)
{
    if (renameat2(AT_FDCWD, part, AT_FDCWD, path, RENAME_NOREPLACE) == 0)
        return OK;
    if (errno != EINVAL && errno != ENOSYS)
        return status_of_errno(errno);
    if (link(part, path) == 0) /* the file system lacks RENAME_NOREPLACE */
        return unlink(part) == 0 ? OK : status_of_errno(errno);
    /* It may lack links too. Claim the name, so that rename() replaces only this empty file. */
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

    return fd >= 0 && close(fd) == 0 && rename(part, path) == 0 ? OK : status_of_errno(errno);
}

static enum status write_file(struct sink *sink, struct store *store,
                              const struct identity *identity,
                              const struct backup_header *header, const char *path)
{
    CLEANUP(file_close) int fd = -1;
    char part[PATH_MAX];
    struct stat there;
    enum status status;

    if (sink == NULL)
        return NO_MEMORY;
    if (snprintf(part, sizeof part, "%s" BACKUP_PART, path) >= (int)sizeof part)
        return TOO_LARGE;
    if (lstat(path, &there) == 0)
        return EXISTS;
    /* Never write to an existing file, because its creator may still have it open. */
    (void)unlink(part);
    fd = open(part, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0)
        return status_of_errno(errno);
    sink->fd = fd;
    (void)fchmod(fd, 0600); /* undo the umask, if the file system has modes */
    status = fill(sink, store, identity, header);
    if (status == OK)
        status = backup_give_name(part, path);
    if (status != OK) {
        (void)unlink(part);
        return status;
    }
    return file_sync_parent(path);
}

enum status backup_write(struct store *store, const struct identity *identity,
                         const struct backup_header *header, const char *path,
                         uint64_t *out_size)
{
    CLEANUP(sink_free) struct sink *sink = calloc(1, sizeof *sink);
    const enum status status = write_file(sink, store, identity, header, path);

    if (status == OK)
        *out_size = sink->size;
    return status;
}

enum status backup_write_checked(struct store *store, const struct identity *identity,
                                 const struct backup_header *header, const char *path)
{
    CLEANUP(sink_free) struct sink *sink = calloc(1, sizeof *sink);
    CLEANUP(backup_close) struct backup backup = { .fd = -1 };
    const enum status status = write_file(sink, store, identity, header, path);

    return status == OK ? open_with(&backup, path, NULL, sink->age.file_key) : status;
}
