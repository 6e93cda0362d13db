/* SPDX-License-Identifier: MPL-2.0 */
/* readers.c - Find other processes that hold an old snapshot of the store.
 *
 * While such a reader exists, LMDB cannot reuse the pages that were freed since, and the file
 * grows. */
#include "daemon/io/store.h"

#include "daemon/io/store/state.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct search {
    size_t newest; /* the newest transaction id */
    struct store_reader oldest;
};

/* Parse a line of LMDB's list of readers: "pid thread transaction". An idle reader has "-" as
 * its transaction. */
static bool read_line(const char *line, int *out_pid, size_t *out_transaction)
{
    char *at;

    *out_pid = (int)strtol(line, &at, 10);
    at += strspn(at, " ");
    at += strcspn(at, " "); /* the thread */
    at += strspn(at, " ");
    if (*at < '0' || *at > '9')
        return false;
    *out_transaction = strtoull(at, NULL, 10);
    return *out_pid > 0;
}

static int on_line(const char *line, void *context)
{
    struct search *search = context;
    size_t transaction;
    int pid;

    if (!read_line(line, &pid, &transaction) || pid == getpid() ||
        transaction >= search->newest ||
        search->newest - transaction <= search->oldest.commits_since)
        return 0;
    search->oldest.pid = pid;
    search->oldest.commits_since = search->newest - transaction;
    return 0;
}

bool store_find_reader(struct store *store, struct store_reader *out)
{
    struct search search = { 0 };
    MDB_envinfo info = { 0 };
    int dead = 0;

    (void)mdb_env_info(store->env, &info);
    search.newest = info.me_last_txnid;
    (void)mdb_reader_check(store->env, &dead);
    (void)mdb_reader_list(store->env, on_line, &search);
    *out = search.oldest;
    return search.oldest.pid != 0;
}
