/* SPDX-License-Identifier: MPL-2.0 */
/* persons.h - Match memberships to people, so that headquarters (HQ) can count distinct people.
 *
 * Active individual members with the same e-mail address count as one person, even across
 * chapters. Members of interest groups and revoked chapters are left out. At HQ, the code that
 * stores or deletes a member calls persons_state(). Large updates are deferred, and node_turn()
 * works through them in batches with persons_slice(). */
#ifndef CHAPTERD_RECORDS_PERSONS_H
#define CHAPTERD_RECORDS_PERSONS_H

#include "daemon/io/store.h"

struct node;

struct persons {
    bool due;                   /* some feed has deferred work */
    bool left_out[ORIGINS_MAX]; /* by feed, as stored; persons_slice() follows the roster */
};

/* HQ: Record which person a membership belongs to, or defer that if the turn writes many rows.
 * `change` has the id and the newest values of its tiers. The other tiers are read from the
 * store. */
enum status persons_state(struct node *node, uint32_t index,
                          const struct change *change) MUST_CHECK;
/* Schedule the feed's rows to be matched again, starting at sequence number reached_plus_one. 0
 * means that nothing is left to do. */
enum status persons_mark(struct node *node, uint32_t index,
                         uint64_t reached_plus_one) MUST_CHECK;
/* Hash an e-mail address after normalizing it (NFC, trimmed, lower case). Return false if there
 * is no usable address. */
bool persons_email_hash(struct slice email, uint8_t out_hash[PERSON_HASH_SIZE]);
enum status persons_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* HQ: Set `due` if the roster has changed which feeds are left out. */
void persons_check_roster(struct node *node);
bool persons_slice(struct node *node); /* returns true if work remains */

#endif
