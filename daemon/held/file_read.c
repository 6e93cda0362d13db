/* SPDX-License-Identifier: MPL-2.0 */
/* file_read.c - Check a held file, and unpack it.  The clear text stays in memory. */
#include "daemon/held/file.h"

#include "daemon/io/file.h"
#include "daemon/io/store/entries.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/turn/meta.h"
#include "proto/token.h"

#include <endian.h>
#include <errno.h>
#include <sodium.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <zstd.h>

#define PIECE_SIZE 65536
#define MAGIC_SIZE (sizeof HELD_FILE_MAGIC - 1)
/* A part may expand to this size.  Real ones grow about fivefold. */
#define EXPANDED_MAX(size) (256 * (size) + ((uint64_t)256 << 20))

static enum status read_file(void *context, uint64_t at, uint8_t *out, size_t size)
{
    const int error = file_read_at(*(const int *)context, out, size, at);

    return error == ENOENT ? INVALID : status_of_errno(error);
}

static uint64_t size_of(int fd)
{
    struct stat found;

    return fstat(fd, &found) == 0 ? (uint64_t)found.st_size : 0;
}

enum status held_file_check_part(int fd, uint64_t at, const struct held_part *part)
{
    struct byte_range range = { read_file, &fd, at, part->size };
    crypto_generichash_state state;
    uint8_t piece[PIECE_SIZE];

    crypto_generichash_init(&state, NULL, 0, HASH_SIZE);
    while (range.size != 0) {
        const size_t size = MIN(range.size, sizeof piece);
        const enum status status = byte_range_take(&range, piece, size);

        if (status != OK)
            return status;
        crypto_generichash_update(&state, piece, size);
    }
    crypto_generichash_final(&state, piece, HASH_SIZE);
    return part->size == 0 || memcmp(piece, part->hash, HASH_SIZE) == 0 ? OK : INVALID;
}

bool held_file_is(int fd)
{
    uint8_t magic[MAGIC_SIZE];

    return file_read_at(fd, magic, sizeof magic, 0) == 0 &&
           memcmp(magic, HELD_FILE_MAGIC, sizeof magic) == 0;
}

/* Check the label and both parts, and find the parts. */
static enum status check_file(int *fd, struct byte_range out_parts[HELD_PARTS])
{
    uint8_t bytes[HELD_LABEL_SIZE_MAX];
    struct held_label label;
    uint32_t size = 0;
    enum status status;

    if ((status = read_file(fd, MAGIC_SIZE, (uint8_t *)&size, sizeof size)) != OK)
        return status;
    if ((size = be32toh(size)) > sizeof bytes)
        return INVALID;
    if ((status = read_file(fd, HELD_FILE_LEAD_SIZE, bytes, size)) != OK ||
        (status = held_read_label(slice_of(bytes, size), &label)) != OK)
        return status;
    uint64_t at = HELD_FILE_LEAD_SIZE + size;

    for (int i = 0; i < HELD_PARTS; at += label.parts[i++].size) {
        if ((status = held_file_check_part(*fd, at, &label.parts[i])) != OK)
            return status;
        out_parts[i] = (struct byte_range){ read_file, fd, at, label.parts[i].size };
    }
    return OK;
}

/* --- unpacking ---------------------------------------------------------------------------- */

static void zstd_free(ZSTD_DCtx **zstd)
{
    ZSTD_freeDCtx(*zstd);
}

static enum status expand(struct age_reader *age, struct byte_range part,
                          const struct age_identities *keys, int to_fd)
{
    CLEANUP(zstd_free) ZSTD_DCtx *zstd = ZSTD_createDCtx();
    uint8_t packed[PIECE_SIZE], piece[PIECE_SIZE];
    const uint64_t size_max = EXPANDED_MAX(part.size);
    enum status status =
        zstd == NULL ? NO_MEMORY : age_reader_init(age, part, keys, NULL, &part);

    while (status == OK && part.size != 0) {
        ZSTD_inBuffer from = { packed, MIN(part.size, sizeof packed), 0 };
        ZSTD_outBuffer to = { piece, sizeof piece, sizeof piece };

        status = byte_range_take(&part, packed, from.size);
        while (status == OK && (from.pos < from.size || to.pos == to.size)) {
            to.pos = 0;
            if (ZSTD_isError(ZSTD_decompressStream(zstd, &to, &from)) ||
                size_of(to_fd) > size_max)
                status = INVALID;
            else
                status = file_write_all(to_fd, slice_of(piece, to.pos));
        }
    }
    sodium_memzero(piece, sizeof piece);
    return status;
}

static enum status copy(struct byte_range range, int to_fd)
{
    uint8_t piece[PIECE_SIZE];
    enum status status = OK;

    while (status == OK && range.size != 0) {
        const size_t size = MIN(range.size, sizeof piece);

        if ((status = byte_range_take(&range, piece, size)) == OK)
            status = file_write_all(to_fd, slice_of(piece, size));
    }
    return status;
}

/* Different tables can have equal entries, so a step may copy a few bytes twice. */
enum status held_file_apply(int base_fd, int steps_fd, int to_fd)
{
    struct byte_range steps = { read_file, &steps_fd, 0, size_of(steps_fd) };
    const uint64_t base_size = size_of(base_fd);
    uint64_t room = 2 * base_size;
    enum status status = OK;

    while (status == OK && steps.size != 0) {
        uint64_t step[2];

        if ((status = byte_range_take(&steps, (uint8_t *)step, sizeof step)) != OK)
            return status;
        const uint64_t at = be64toh(step[0]), size = be64toh(step[1]);

        if (at == UINT64_MAX && size <= steps.size) {
            status = copy((struct byte_range){ read_file, &steps_fd, steps.at, size }, to_fd);
            steps.at += size;
            steps.size -= size;
        } else if (at <= base_size && size <= room) {
            status = copy((struct byte_range){ read_file, &base_fd, at, size }, to_fd);
            room -= size;
        } else {
            status = INVALID;
        }
    }
    return status;
}

static enum status unpack(struct age_reader *age, const struct byte_range parts[HELD_PARTS],
                          const struct age_identities *keys, int to_fd)
{
    CLEANUP(file_close) const int base_fd = memfd_create("base", MFD_CLOEXEC);
    CLEANUP(file_close) const int steps_fd = memfd_create("steps", MFD_CLOEXEC);
    enum status status;

    if (to_fd < 0 || base_fd < 0 || steps_fd < 0)
        return NO_MEMORY;
    if (parts[HELD_DIFFERENCE].size == 0)
        return expand(age, parts[HELD_BASE], keys, to_fd);
    if ((status = expand(age, parts[HELD_BASE], keys, base_fd)) != OK ||
        (status = expand(age, parts[HELD_DIFFERENCE], keys, steps_fd)) != OK)
        return status;
    return held_file_apply(base_fd, steps_fd, to_fd);
}

/* --- HQ's keys ---------------------------------------------------------------------------- */

static bool has_recovery_key(const struct age_identities *keys, const struct genesis *genesis)
{
    uint8_t wanted[AGE_KEY_SIZE], given[AGE_KEY_SIZE];

    if (crypto_sign_ed25519_pk_to_curve25519(wanted, genesis->recovery_key) != 0)
        return false;
    for (size_t i = 0; i < keys->count; i++)
        if (crypto_scalarmult_base(given, keys->keys[i]) == 0 &&
            memcmp(given, wanted, sizeof given) == 0)
            return true;
    return false;
}

/* Check that the genesis names the key, or that valid successions lead to it. */
static bool key_follows(const uint8_t key[KEY_SIZE], const struct genesis *genesis,
                        struct slice chain)
{
    struct succession last = {};
    struct mp_reader reader;

    memcpy(last.sign_key, genesis->sign_key, KEY_SIZE);
    mp_reader_init(&reader, chain);
    for (size_t left = mp_read_array(&reader, SUCCESSIONS_MAX);
         left > 0 && memcmp(key, last.sign_key, KEY_SIZE) != 0; left--) {
        const struct slice bytes = mp_read_bin(&reader, SUCCESSION_SIZE_MAX);

        if ((succession_verify(bytes, genesis->recovery_key) != OK &&
             succession_verify(bytes, last.sign_key) != OK) ||
            succession_read(bytes, &last) != OK)
            return false;
    }
    return memcmp(key, last.sign_key, KEY_SIZE) == 0;
}

/* Anyone can encrypt to the recovery key, so a holder could pass off a node of its own. */
static enum status check_hq(const struct backup *backup, const struct age_identities *keys)
{
    uint8_t bytes[MAX(GENESIS_SIZE_MAX, KEYS_SIZE_MAX)];
    struct slice value = SLICE_NONE;
    struct genesis genesis;

    if (entries_get_meta(&backup->entries, META_GENESIS, bytes, sizeof bytes, &value) != OK ||
        genesis_read(value, &genesis) != OK)
        return INVALID;
    if (entries_get_meta(&backup->entries, META_HQ_KEYS, bytes, sizeof bytes, &value) != OK)
        value = SLICE_NONE;
    return has_recovery_key(keys, &genesis) &&
                   key_follows(backup->identity.sign.public_key, &genesis, value)
               ? OK
               : REFUSED;
}

enum status held_file_open(struct backup *backup, int fd, const struct age_identities *keys)
{
    struct byte_range parts[HELD_PARTS];
    enum status status = check_file(&fd, parts);

    if (status == INVALID)
        backup->age.fault = AGE_DAMAGED;
    if (status != OK)
        return status;
    backup->fd = memfd_create("backup", MFD_CLOEXEC);
    if ((status = unpack(&backup->age, parts, keys, backup->fd)) != OK ||
        (status = backup_check(backup)) != OK)
        return status;
    return strcmp(backup->header.code, "hq") == 0 ? check_hq(backup, keys) : OK;
}
