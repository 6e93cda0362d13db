/* SPDX-License-Identifier: MPL-2.0 */
/* map.h - Intercept LMDB's memory mappings, so that disk faults are reported instead of
 * crashing.
 *
 * map.c overrides mmap(). It keeps LMDB's lock table in memory and records where the data file
 * is mapped, so that it can explain a SIGBUS or SIGSEGV. env.c calls these functions when it
 * opens an environment. */
#ifndef CHAPTERD_STORE_MAP_H
#define CHAPTERD_STORE_MAP_H

#include <lmdb.h>
#include <stdbool.h>

/* Call these before and after mdb_env_open(). Mappings made in between are treated as
 * LMDB's. */
void map_begin(void);
void map_end(void);
/* Route LMDB's failed assertions to the handler that was registered with store_on_broken(). */
void map_watch(MDB_env *env);

#endif
