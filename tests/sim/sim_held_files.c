/* SPDX-License-Identifier: MPL-2.0 */
/* sim_held_files.c - Keep the paper keys, and open held files with them. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "daemon/held/file.h"
#include "daemon/io/file.h"
#include "daemon/io/store/state.h"
#include "tests/sim/sim_held.h"

#define PAPERS_MAX 16 /* a chapter makes another whenever it has lost a waiting one */

static struct papers {
    size_t count;
    char texts[PAPERS_MAX][AGE_IDENTITY_SIZE];
} papers[SIM_NODES_MAX];
static struct sim_held_file *opened;

void sim_held_files_forget(void)
{
    for (int i = 0; i < SIM_NODES_MAX; i++)
        papers[i].count = 0;
    while (opened != NULL) {
        struct sim_held_file *next = opened->next;

        free(opened);
        opened = next;
    }
}

const char *sim_held_keep_paper(int index)
{
    struct papers *kept = &papers[sim_node_of(world.nodes[index].code)];
    char path[PATH_MAX], text[AGE_KEY_TEXT_SIZE];
    struct age_key_pair key;
    CLEANUP(file_close)
    const int fd = file_path(path, world.nodes[index].dir, IDENTITY_BACKUP_KEY_FILE) == OK
                       ? open(path, O_RDONLY)
                       : -1;
    const ssize_t size = fd < 0 ? 0 : read(fd, text, sizeof text);

    if (size <= 0 || !age_key_parse(slice_of(text, (size_t)size), &key))
        return NULL;
    for (size_t i = 0; i < kept->count; i++)
        if (strcmp(kept->texts[i], key.identity) == 0)
            return kept->texts[i];
    ASSERT(kept->count < PAPERS_MAX);
    return memcpy(kept->texts[kept->count++], key.identity, AGE_IDENTITY_SIZE);
}

bool sim_held_open(int owner, int fd, struct backup *backup)
{
    static struct age_identities keys;
    char text[128];

    age_identities_parse(slice_of(papers[owner].texts, papers[owner].count * AGE_IDENTITY_SIZE),
                         &keys);
    if (owner == 0) {
        identity_format_recovery(&world.recovery, text);
        identity_find_recovery(slice_of_text(text), &keys);
    }
    const enum status status = held_file_open(backup, fd, &keys);

    if (status != OK)
        sim_fail("the paper of %s does not open its held file: %s", world.nodes[owner].code,
                 status_name(status));
    return status == OK;
}

const struct shelf *sim_held_shelf(int holder, int owner)
{
    const struct node *node = world.nodes[holder].node;
    const struct held_owner *found =
        node != NULL ? held_find_owner(node, world.nodes[owner].code) : NULL;

    return found != NULL ? &found->shelf : NULL;
}

static const struct sim_held_file *unpack(int owner, const struct shelf *shelf,
                                          const struct shelved *label)
{
    CLEANUP(file_close) const int fd = memfd_create("held", 0);
    CLEANUP(backup_close) struct backup backup = { .fd = -1 };
    uint8_t piece[HELD_PIECE_SIZE];
    uint64_t at = 0;

    for (ssize_t size; (size = shelf_read(shelf, label, at, piece, sizeof piece)) > 0;
         at += (uint64_t)size)
        sim_must(file_write_all(fd, slice_of(piece, (size_t)size)), "copy of a held file");
    if (!sim_held_open(owner, fd, &backup))
        return NULL;
    struct sim_held_file *file = malloc(sizeof *file + backup.entries.size);

    ASSERT(file != NULL);
    *file = (struct sim_held_file){ .next = opened, .size = backup.entries.size };
    memcpy(file->hash, label->hash, HASH_SIZE);
    sim_must(byte_range_take(&backup.entries, file->entries, file->size), "entries");
    return opened = file;
}

const struct sim_held_file *sim_held_file(int holder, int owner, enum shelf_slot slot)
{
    const struct shelf *shelf = sim_held_shelf(holder, owner);

    if (shelf == NULL || shelf->slots[slot] == NULL)
        return NULL;
    for (const struct sim_held_file *file = opened; file != NULL; file = file->next)
        if (memcmp(file->hash, shelf->slots[slot]->hash, HASH_SIZE) == 0)
            return file;
    return unpack(owner, shelf, shelf->slots[slot]);
}

static size_t take_size(const uint8_t **at, int bytes)
{
    size_t size = 0;

    while (bytes-- > 0)
        size = size << 8 | *(*at)++;
    return size;
}

struct slice sim_held_private(const struct sim_held_file *file, const uint8_t id[ID_SIZE])
{
    const uint8_t *at = file != NULL ? file->entries + 1 : NULL;

    for (int table = 0; file != NULL && table <= TABLE_PRIVATE; table++)
        for (size_t key_size; (key_size = take_size(&at, 2)) != 0;) {
            const size_t size = take_size(&at, 4);

            if (table == TABLE_PRIVATE && memcmp(at, id, ID_SIZE) == 0)
                return slice_of(at + key_size, size);
            at += key_size + size;
        }
    return SLICE_NONE;
}
