/* SPDX-License-Identifier: MPL-2.0 */
/* maps.h - which column is which field, as somebody said it for a kind of file.
 * The node keeps it, so that whoever imports the next one need not say it again. */
#ifndef CHAPTERD_MEMBERS_MAPS_H
#define CHAPTERD_MEMBERS_MAPS_H

#include "proto/mp.h"

struct node;
struct store_txn;

#define MAP_SIZE_MAX (64 * 1024)
#define MAP_KIND_SIZE_MAX 64 /* of the name of a kind of file: a fingerprint of its header */
#define MAPS_MAX 100         /* of those that are kept, the one used longest ago goes first */

/* The slice is the store's.  NOT_FOUND */
enum status maps_get(struct store_txn *txn, struct slice kind,
                     struct slice *out_map) MUST_CHECK;
/* map: any MessagePack value; nil forgets it. */
enum status maps_put(struct node *node, struct slice kind, struct slice map) MUST_CHECK;

#endif
