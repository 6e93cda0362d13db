/* SPDX-License-Identifier: MPL-2.0 */
/* resume.h - Continue a fetch from the rows that an earlier request staged (R12.14).
 *
 * sync/pull.c calls this before it sends a fetch request. When a fetch is handed to another
 * peer (R12.18), the former peer's rows are set aside, in case it is asked again. */
#ifndef CHAPTERD_SYNC_RESUME_H
#define CHAPTERD_SYNC_RESUME_H

#include "proto/wire.h"

struct node;

#define STAGING_ASIDE 8u /* a flag in store_staging.tiers */

/* Change the request so that it continues the staged rows, if the peer with that key may do so.
 * Otherwise drop those rows or, with `apart`, set them aside. */
enum status resume_want(struct node *node, const uint8_t key[KEY_SIZE], bool apart,
                        struct wire_want *want) MUST_CHECK;
/* Drop the rows of that feed that were set aside, if there are any. */
enum status resume_drop_aside(struct node *node, const char *origin);

#endif
