/* SPDX-License-Identifier: MPL-2.0 */
/* fault.h - Let tests inject I/O failures at named points.
 *
 * The store calls fault_at() when it commits and compacts. The version in fault.c always
 * returns false. It is a separate object in the library, so a test or the simulator can define
 * its own fault_at() and link without it. */
#ifndef CHAPTERD_FAULT_H
#define CHAPTERD_FAULT_H

#include <stdbool.h>

/* Return true to inject a failure at the point. The points are:
 *
 *   "store.commit.before"   roll back the transaction and return IO
 *   "store.commit.full"     roll back the transaction and return NO_SPACE
 *   "store.commit.after"    return IO, although the transaction is durable
 *   "store.compact.before"  discard the copy and return IO
 *   "store.compact.after"   return IO, although the copy is in place */
bool fault_at(const char *point);

#endif
