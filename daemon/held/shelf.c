/* SPDX-License-Identifier: MPL-2.0 */
/* shelf.c - Store labels and parts.  A slot's file is [since, label] in MessagePack. */
#include "daemon/held/shelf.h"

#include "daemon/held/file.h"
#include "daemon/io/file.h"
#include "daemon/turn/log.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#define HEX_SIZE (2 * HASH_SIZE)
#define SLOT_FILE_SIZE (HELD_LABEL_SIZE_MAX + 16)
#define UNNAMED "writing"

static const char *const slot_names[SHELF_SLOTS] = { "newest", "earlier", "coming", "sent" };

/* --- paths -------------------------------------------------------------------------------- */

/* A path that is too long becomes "", which every system call refuses. */
static const char *path_of(const struct shelf *shelf, const char *name, const char *ending,
                           char out[PATH_MAX])
{
    if (snprintf(out, PATH_MAX, "%s/held/%s/%s%s", shelf->dir, shelf->owner, name, ending) >=
        PATH_MAX)
        out[0] = '\0';
    return out;
}

static const char *part_path(const struct shelf *shelf, const struct held_part *part,
                             const char *ending, char out[PATH_MAX])
{
    char hex[HEX_SIZE + 1];

    return path_of(shelf, sodium_bin2hex(hex, sizeof hex, part->hash, HASH_SIZE), ending, out);
}

/* A failure shows when a file is created there. */
static void make_directory(const char *parent, const char *name, char out[PATH_MAX])
{
    if (file_path(out, parent, name) == OK && mkdir(out, 0700) == 0 &&
        file_sync_parent(out) != OK)
        (void)rmdir(out);
}

static void make_shelf(const struct shelf *shelf)
{
    char held[PATH_MAX], path[PATH_MAX];

    make_directory(shelf->dir, "held", held);
    make_directory(held, shelf->owner, path);
}

/* --- labels ------------------------------------------------------------------------------- */

struct shelved *shelved_new(struct slice label, uint64_t since_s)
{
    struct shelved *file = malloc(sizeof *file + label.size);

    if (file == NULL)
        return NULL;
    file->since_s = since_s;
    file->size = label.size;
    memcpy(file->bytes, label.data, label.size);
    crypto_generichash(file->hash, HASH_SIZE, label.data, label.size, NULL, 0);
    const enum status status = held_read_label(shelved_bytes(file), &file->label);

    ASSERT(status == OK);
    return file;
}

void shelved_free(struct shelved **file)
{
    free(*file);
    *file = NULL;
}

static enum status load_slot(struct shelf *shelf, enum shelf_slot slot)
{
    char path[PATH_MAX];
    uint8_t bytes[SLOT_FILE_SIZE];
    CLEANUP(file_close)
    const int fd = open(path_of(shelf, slot_names[slot], "", path), O_RDONLY | O_CLOEXEC);
    const ssize_t size = fd < 0 ? -1 : read(fd, bytes, sizeof bytes);
    struct held_label label;
    struct mp_reader reader;

    if (size < 0)
        return errno == ENOENT ? OK : status_of_errno(errno);
    mp_reader_init(&reader, slice_of(bytes, (size_t)size));
    mp_read_array_exact(&reader, 2);
    const uint64_t since_s = mp_read_uint(&reader, INT64_MAX);
    const struct slice raw = mp_read_raw(&reader, HELD_LABEL_SIZE_MAX);

    if (mp_reader_finish(&reader) != OK || held_read_label(raw, &label) != OK ||
        strcmp(label.owner, shelf->owner) != 0)
        return OK; /* the sweep deletes the file, and the owner sends it again */
    return (shelf->slots[slot] = shelved_new(raw, since_s)) != NULL ? OK : NO_MEMORY;
}

enum status shelf_load(struct shelf *shelf)
{
    for (int slot = 0; slot < SHELF_SLOTS; slot++) {
        const enum status status = load_slot(shelf, (enum shelf_slot)slot);

        if (status != OK)
            return status;
    }
    shelf_sweep(shelf);
    return OK;
}

void shelf_done(struct shelf *shelf)
{
    for (int slot = 0; slot < SHELF_SLOTS; slot++)
        shelved_free(&shelf->slots[slot]);
}

static void replace(struct shelf *shelf, enum shelf_slot slot, struct shelved *file)
{
    struct shelved *old = shelf->slots[slot];

    shelf->slots[slot] = file;
    if (old != NULL &&
        (shelf->slots[SHELF_NEWEST] == NULL ||
         !slice_equal(old->label.purged, shelf->slots[SHELF_NEWEST]->label.purged)))
        shelf->has_risen = true;
    free(old);
    shelf_sweep(shelf);
}

enum status shelf_put(struct shelf *shelf, enum shelf_slot slot, struct slice label,
                      uint64_t now_s)
{
    CLEANUP(shelved_free) struct shelved *file = shelved_new(label, now_s);
    uint8_t bytes[SLOT_FILE_SIZE];
    char path[PATH_MAX];
    struct mp_writer writer;

    if (file == NULL)
        return NO_MEMORY;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 2);
    mp_write_uint(&writer, now_s);
    mp_write_raw(&writer, label);
    make_shelf(shelf);
    const enum status status = file_write_safely(path_of(shelf, slot_names[slot], "", path),
                                                 0600, mp_writer_bytes(&writer));

    if (status != OK)
        return status;
    replace(shelf, slot, file);
    file = NULL;
    return OK;
}

enum status shelf_keep_sent(struct shelf *shelf, const struct held_label *fresh)
{
    const struct shelved *old = shelf->slots[SHELF_NEWEST];

    if (old == NULL || shelf->slots[SHELF_SENT] != NULL ||
        slice_equal(old->label.purged, fresh->purged))
        return OK;
    return shelf_put(shelf, SHELF_SENT, shelved_bytes(old), old->since_s);
}

static enum status move(const char *from, const char *to)
{
    return rename(from, to) == 0 ? file_sync_parent(to) : status_of_errno(errno);
}

enum status shelf_promote(struct shelf *shelf)
{
    char from[PATH_MAX], to[PATH_MAX];
    struct shelved *file = shelf->slots[SHELF_COMING];
    const enum status status = move(path_of(shelf, slot_names[SHELF_COMING], "", from),
                                    path_of(shelf, slot_names[SHELF_NEWEST], "", to));

    if (status != OK)
        return status;
    shelf->slots[SHELF_COMING] = NULL;
    replace(shelf, SHELF_NEWEST, file);
    return OK;
}

void shelf_drop(struct shelf *shelf, enum shelf_slot slot)
{
    char path[PATH_MAX];

    if (shelf->slots[slot] != NULL &&
        (unlink(path_of(shelf, slot_names[slot], "", path)) == 0 || errno == ENOENT))
        replace(shelf, slot, NULL);
}

void shelf_drop_all(struct shelf *shelf)
{
    for (int slot = 0; slot < SHELF_SLOTS; slot++)
        shelf_drop(shelf, (enum shelf_slot)slot);
}

bool shelf_is_empty(const struct shelf *shelf)
{
    for (int slot = 0; slot < SHELF_SLOTS; slot++)
        if (shelf->slots[slot] != NULL)
            return false;
    return true;
}

/* --- parts -------------------------------------------------------------------------------- */

int shelf_open(const struct shelf *shelf, const struct held_part *part, const char *ending,
               int flags)
{
    char path[PATH_MAX];

    return open(part_path(shelf, part, ending, path), flags | O_CLOEXEC | O_NOFOLLOW, 0600);
}

int shelf_create(const struct shelf *shelf, const char *ending)
{
    char path[PATH_MAX];

    make_shelf(shelf);
    return open(path_of(shelf, UNNAMED, ending, path),
                O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
}

enum status shelf_name(const struct shelf *shelf, const struct held_part *part,
                       const char *ending)
{
    char from[PATH_MAX], to[PATH_MAX];

    return move(path_of(shelf, UNNAMED, ending, from), part_path(shelf, part, ending, to));
}

/* A file that cannot be opened for now, as when descriptors are short, is not damaged. */
static enum status check_part(const struct shelf *shelf, const struct held_part *part,
                              const char *ending)
{
    CLEANUP(file_close) const int fd = shelf_open(shelf, part, ending, O_RDONLY);
    char path[PATH_MAX];

    if (fd < 0)
        return errno == ENOENT ? INVALID : status_of_errno(errno);
    if (held_file_check_part(fd, 0, part) == OK)
        return fsync(fd) == 0 ? OK : status_of_errno(errno);
    (void)unlink(part_path(shelf, part, ending, path));
    return INVALID;
}

enum status shelf_finish(const struct shelf *shelf, const struct held_part *part)
{
    char from[PATH_MAX], to[PATH_MAX];
    const enum status status = check_part(shelf, part, SHELF_UNFINISHED);

    return status == OK ? move(part_path(shelf, part, SHELF_UNFINISHED, from),
                               part_path(shelf, part, "", to))
                        : status;
}

uint64_t shelf_progress(const struct shelf *shelf, const struct held_part *part,
                        bool *out_finished)
{
    char path[PATH_MAX];
    struct stat found;

    *out_finished = part->size == 0 || (stat(part_path(shelf, part, "", path), &found) == 0 &&
                                        (uint64_t)found.st_size == part->size);
    if (*out_finished)
        return part->size;
    return stat(part_path(shelf, part, SHELF_UNFINISHED, path), &found) == 0
               ? MIN((uint64_t)found.st_size, part->size)
               : 0;
}

enum status shelf_check(struct shelf *shelf, enum shelf_slot slot)
{
    const struct held_part *parts = shelf->slots[slot]->label.parts;
    enum status status = OK;

    for (int i = 0; i < HELD_PARTS && status == OK && parts[i].size != 0; i++)
        status = check_part(shelf, &parts[i], "");
    if (status == INVALID) {
        log_event(LOG_WARNING, "event=held_damaged owner=%s remedy=\"check the disk (dmesg)\"",
                  shelf->owner);
        shelf_drop(shelf, slot);
    }
    return status;
}

static bool is_named(const struct shelf *shelf, const char *name)
{
    uint8_t hash[HASH_SIZE];
    const bool is_part =
        strlen(name) >= HEX_SIZE &&
        sodium_hex2bin(hash, sizeof hash, name, HEX_SIZE, NULL, NULL, NULL) == 0;

    for (int slot = 0; slot < SHELF_SLOTS; slot++) {
        const struct shelved *file = shelf->slots[slot];

        if (file != NULL && strcmp(name, slot_names[slot]) == 0)
            return true;
        for (int i = 0; file != NULL && is_part && slot != SHELF_SENT && i < HELD_PARTS; i++)
            if (memcmp(hash, file->label.parts[i].hash, HASH_SIZE) == 0)
                return true;
    }
    return name[0] == '.' ||
           (shelf->is_writing && strncmp(name, UNNAMED, strlen(UNNAMED)) == 0);
}

/* The sync keeps a deleted file from coming back after its erasures were confirmed. */
void shelf_sweep(const struct shelf *shelf)
{
    char path[PATH_MAX];
    DIR *directory = opendir(path_of(shelf, "", "", path));
    const struct dirent *entry;
    bool has_deleted = false;

    if (directory == NULL)
        return;
    while ((entry = readdir(directory)) != NULL)
        if (!is_named(shelf, entry->d_name))
            has_deleted |= unlinkat(dirfd(directory), entry->d_name, 0) == 0;
    if (has_deleted)
        (void)fsync(dirfd(directory));
    (void)closedir(directory);
    if (shelf_is_empty(shelf))
        (void)rmdir(path);
}

/* --- the whole file ----------------------------------------------------------------------- */

uint64_t shelf_file_size(const struct shelved *file)
{
    return HELD_FILE_LEAD_SIZE + file->size + held_label_bytes(&file->label);
}

ssize_t shelf_read(const struct shelf *shelf, const struct shelved *file, uint64_t at,
                   uint8_t *out, size_t size)
{
    uint8_t lead[HELD_FILE_LEAD_SIZE + HELD_LABEL_SIZE_MAX];
    const size_t lead_size = HELD_FILE_LEAD_SIZE + file->size;

    if (at < lead_size) {
        held_file_write_lead(file->size, lead);
        memcpy(lead + HELD_FILE_LEAD_SIZE, file->bytes, file->size);
        memcpy(out, lead + at, size = MIN(size, lead_size - at));
        return (ssize_t)size;
    }
    at -= lead_size;
    for (int i = 0; i < HELD_PARTS; at -= file->label.parts[i++].size) {
        const struct held_part *part = &file->label.parts[i];

        if (at >= part->size)
            continue;
        CLEANUP(file_close) const int fd = shelf_open(shelf, part, "", O_RDONLY);

        size = MIN(size, part->size - at);
        return fd >= 0 && file_read_at(fd, out, size, at) == 0 ? (ssize_t)size : -1;
    }
    return 0;
}
