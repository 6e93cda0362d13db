/* SPDX-License-Identifier: MPL-2.0 */
/* unsubscriptions.h - Keep an address off the mailing lists after a revoked chapter is purged.
 *
 * A person who belongs to two chapters may have unsubscribed in only one.  If HQ purges that
 * chapter's members, no record says so any more.  The table `kept_unsubscription` then holds
 * the address, for as long as another member has it.  feed.c calls these functions in the
 * transaction that updates a feed. */
#ifndef CHAPTERD_PG_UNSUBSCRIPTIONS_H
#define CHAPTERD_PG_UNSUBSCRIPTIONS_H

#include "client/pg/pg.h"

/* If the chapter is revoked, note its unsubscribed addresses that other chapters also have.
 * Call this before a reload deletes its rows.  HQ's purges always lead to a reload. */
bool unsubscriptions_keep(struct pg *pg, const char *chapter);
/* Forget each address that no member has, or that a member's own record unsubscribes. */
bool unsubscriptions_prune(struct pg *pg);

#endif
