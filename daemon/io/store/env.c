/* SPDX-License-Identifier: MPL-2.0 */
/* env.c - Open and close LMDB environments. */
#include "daemon/io/store/env.h"

#include "daemon/io/store/map.h"
#include "daemon/io/store/status.h"

#include <errno.h>
#include <unistd.h>

#define TABLES_MAX 32
#define MEBIBYTE (1024ull * 1024)
#define MAP_SIZE_TRIED_MIN (SIZE_MAX > UINT32_MAX ? 1024 * MEBIBYTE : 128 * MEBIBYTE)

static bool only_examines;

void store_only_examine(void)
{
    only_examines = true;
}

bool env_only_examines(void)
{
    return only_examines;
}

void env_close(MDB_env **env)
{
    if (*env != NULL)
        mdb_env_close(*env);
    *env = NULL;
}

static int try_open(const char *path, uint64_t map_size, MDB_env **out_env)
{
    CLEANUP(env_close) MDB_env *env = NULL;
    int code;

    if ((code = mdb_env_create(&env)) != 0 ||
        (code = mdb_env_set_maxdbs(env, TABLES_MAX)) != 0 ||
        (code = mdb_env_set_mapsize(env, map_size)) != 0)
        return code;
    map_watch(env);
    map_begin();
    code = mdb_env_open(env, path, MDB_NOTLS | (only_examines ? MDB_RDONLY | MDB_NOLOCK : 0),
                        0600);
    map_end();
    if (code != 0)
        return code;
    *out_env = env;
    env = NULL;
    return 0;
}

/* If the address space is too small, retry with a smaller map instead of failing to start. */
enum status env_open(const char *path, uint64_t map_size, MDB_env **out_env)
{
    const uint64_t page_size = (uint64_t)sysconf(_SC_PAGESIZE);
    uint64_t size = map_size / page_size * page_size;
    int code = try_open(path, size, out_env);

    while (code == ENOMEM && size / 2 >= MAP_SIZE_TRIED_MIN) {
        size = size / 2 / page_size * page_size;
        code = try_open(path, size, out_env);
    }
    return status_of_lmdb(code);
}
