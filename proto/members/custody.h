/* SPDX-License-Identifier: MPL-2.0 */
/* custody.h - Derive the key, sequence numbers and ids with which headquarters (HQ) acts for a
 * revoked chapter.
 *
 * PROTOCOL.md, section 25, has the rules.  daemon/hq/custody.c and daemon/dissolution/ use
 * these values.  None is random, so a restored HQ derives the same ones again. */
#ifndef CHAPTERD_PROTO_CUSTODY_H
#define CHAPTERD_PROTO_CUSTODY_H

#include "proto/envelope.h"
#include "proto/members/transfer.h"

/* The offers of one member to different chapters share this many bytes of their ids. */
#define CUSTODY_OFFER_PREFIX_SIZE 12

/* R25.2: derive the key with which HQ signs the chapter's feed. */
void custody_key(const struct sign_key *hq_key, const char *code, struct sign_key *out_key);
/* R25.4: return the first sequence number of a new epoch, in a feed that has reached `last`. */
uint64_t custody_first_seq(uint64_t last, uint64_t hq_epoch);
/* R25.7: return a higher number for a roster entry that must not be replaced by a lower one. */
int custody_rank(struct slice entry);
/* Rank only custody and dissolution.  This number is stored. */
int custody_rank_of(const struct roster_entry *entry);
/* R25.9: describe HQ's offer of a dissolved chapter's member, without a state or a box. */
void custody_offer(const char *dissolved, const uint8_t member[ID_SIZE], const char *to,
                   struct transfer *out_offer);

#endif
