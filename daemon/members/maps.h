/* SPDX-License-Identifier: MPL-2.0 */
/* maps.h - Remember which spreadsheet column holds which member field.
 *
 * The importer saves the user's choices through a control command, keyed by the kind of file.
 * The next import of a file with the same header then needs no choices. */
#ifndef CHAPTERD_MEMBERS_MAPS_H
#define CHAPTERD_MEMBERS_MAPS_H

#include "proto/base/mp.h"

struct node;
struct store_txn;

#define MAP_SIZE_MAX (64 * 1024)
#define MAP_KIND_SIZE_MAX 64 /* a kind of file is named by a fingerprint of its header */
#define MAPS_MAX 100         /* beyond this, the least recently used mapping is deleted */

/* Get a mapping.  The slice points into the store.  Returns NOT_FOUND if there is none. */
enum status maps_get(struct store_txn *txn, struct slice kind,
                     struct slice *out_map) MUST_CHECK;
/* Store a mapping, which may be any MessagePack value.  nil deletes the mapping. */
enum status maps_put(struct node *node, struct slice kind, struct slice map) MUST_CHECK;

#endif
