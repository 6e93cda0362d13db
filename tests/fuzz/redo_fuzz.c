/* SPDX-License-Identifier: MPL-2.0 */
/* redo_fuzz.c - any bytes in a redo log: as they are, they are no record; as a body with the
 * checksum that fits, they are replayed or refused. */
#include <ftw.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/io/store/state.h"
#include "tests/fuzz/fuzz.h"

#define LOG_SIZE (8 * REDO_BLOCK)

static char dir[] = "/dev/shm/chapterd-fuzz-XXXXXX";
static struct store *store;

static int remove_one(const char *path, const struct stat *found, int kind, struct FTW *place)
{
    (void)found;
    (void)kind;
    (void)place;
    return remove(path);
}

static void remove_all(void)
{
    store_close(&store);
    (void)nftw(dir, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct redo_file *file;
    MDB_txn *txn = NULL;
    bool whole = false;
    enum status status;

    if (store == NULL) {
        ASSERT(sodium_init() >= 0 && mkdtemp(dir) != NULL && atexit(remove_all) == 0);
        ASSERT(store_create(dir) == OK && store_open(dir, STORE_SIZE_MIN, &store) == OK);
    }
    if (size == 0 || size > LOG_SIZE / 2)
        return 0;
    file = &store->redo.file;
    ASSERT(redo_file_make(file, LOG_SIZE) == 0);
    ASSERT(pwrite(file->fd, data, size, REDO_BLOCK) == (ssize_t)size);
    redo_file_close(file);
    ASSERT(redo_file_open(file, &whole) == 0 && whole && file->end == REDO_BLOCK);

    memcpy(file->record + REDO_LEAD_SIZE, data, size);
    ASSERT(redo_file_append(file, size) == 0 && mdb_txn_begin(store->env, NULL, 0, &txn) == 0);
    status = redo_replay(store, txn);
    ASSERT(status == OK || status == STORE_DAMAGED);
    mdb_txn_abort(txn);
    return 0;
}
