/* SPDX-License-Identifier: MPL-2.0 */
/* env.h - Open and close an LMDB environment, which is a directory with one data file.
 *
 * open.c, create.c and filler.c use this, so that every environment gets the same options. */
#ifndef CHAPTERD_STORE_ENV_H
#define CHAPTERD_STORE_ENV_H

#include "daemon/io/store.h"

#include <lmdb.h>

/* Open the environment in the directory `path`, and create it if there is none. */
enum status env_open(const char *path, uint64_t map_size, MDB_env **out_env) MUST_CHECK;
void env_close(MDB_env **env);
bool env_only_examines(void);

#endif
