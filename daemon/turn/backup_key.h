/* SPDX-License-Identifier: MPL-2.0 */
/* backup_key.h - Choose the public key to which this node's backups are encrypted.
 *
 * HQ has its recovery key.  A chapter makes a key, which waits as a file in DIR/keys until its
 * secretary confirms that she has saved it.  Only then does the store get the public key, and
 * the file is deleted.  So no crash, copy or restore can leave a node with a key that nobody
 * has: a store without a saved key always leads to a waiting one, and to an alarm. */
#ifndef CHAPTERD_TURN_BACKUP_KEY_H
#define CHAPTERD_TURN_BACKUP_KEY_H

#include "proto/base/age_key.h"

struct node;
struct store_txn;

/* Get the key that the operator has set with "keys.backup", or "".  It is a local setting, and
 * replaces the key that a chapter has made. */
enum status backup_key_chosen(struct store_txn *txn, char out[AGE_RECIPIENT_SIZE]) MUST_CHECK;
/* Get the chosen key, or else the key that this chapter has made and saved, or "". */
enum status backup_key_read(struct store_txn *txn, char out[AGE_RECIPIENT_SIZE]) MUST_CHECK;
/* Check whether this is a chapter without a saved key. */
bool backup_key_waits(const struct node *node, struct store_txn *txn);

/* Get the key of the one paper that the user keeps: the recovery key at HQ, and the saved or
 * waiting key at a chapter.  Return NOT_FOUND if the waiting key cannot be stored, as on a full
 * disk.  With OK, the key is never "". */
enum status backup_key_of_paper(const struct node *node, struct store_txn *txn,
                                char out[AGE_RECIPIENT_SIZE]) MUST_CHECK;
/* Do the same for a local backup, for which a key that HQ has chosen comes first. */
enum status backup_key_of_files(const struct node *node, struct store_txn *txn,
                                char out[AGE_RECIPIENT_SIZE]) MUST_CHECK;

/* Make the waiting key, or delete it if the store has a key.  Call this between turns: at the
 * start, and after a key was committed.  A failure is only logged. */
void backup_key_settle(struct node *node);

#endif
