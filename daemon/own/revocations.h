/* SPDX-License-Identifier: MPL-2.0 */
/* revocations.h - Keep revoked personal links and API tokens revoked through a restore.
 *
 * Each revocation is a record in this node's feed, which says nothing but a hash (R26.7). */
#ifndef CHAPTERD_OWN_REVOCATIONS_H
#define CHAPTERD_OWN_REVOCATIONS_H

#include "proto/base/mp.h"

struct node;

/* Note that the link or token with this stored value is revoked. */
enum status revocations_add(struct node *node, struct slice credential) MUST_CHECK;
/* Publish the noted revocations.  The node must be able to sign. */
enum status revocations_publish(struct node *node) MUST_CHECK;
/* Delete the links and tokens that the feed revokes. */
enum status revocations_apply(struct node *node) MUST_CHECK;

#endif
