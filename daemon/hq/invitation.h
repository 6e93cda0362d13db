/* SPDX-License-Identifier: MPL-2.0 */
/* invitation.h - Store and look up the invitations that headquarters has issued to chapters.
 *
 * enrol.c and the control commands behind `chapterctl invite` read and write invitations
 * through this module.  The daily maintenance calls it to delete those that expired long
 * ago. */
#ifndef CHAPTERD_HQ_INVITATION_H
#define CHAPTERD_HQ_INVITATION_H

#include "chapterd/limits.h"
#include "proto/record.h"

struct node;
struct store_txn;

#define INVITATION_ID_SIZE 13 /* 12 hex digits of the hash, and a NUL */

struct invitations_open {
    uint64_t until; /* latest expiry in seconds since 1970; 0 if none is open */
    size_t count;
    size_t waiting;
};

struct invitation {
    char code[CODE_SIZE];
    char name[NAME_SIZE_MAX];
    char country[3];
    char region[REGION_SIZE];
    bool is_group;
    uint64_t created; /* set only until the clock that dated it is trusted */
    bool guessed;     /* the clock was unusable, so `created` may be far too early */
    uint64_t expires;
    uint64_t records_max; /* limit of the feed, copied to the roster entry */
    uint64_t bytes_max;
    bool used;
    bool approve;               /* HQ's operator must approve the request */
    bool waiting;               /* a request awaits that approval */
    bool rekey;                 /* replace the keys of an enrolled chapter */
    uint8_t sign_key[KEY_SIZE]; /* of the chapter that used it or is waiting */
    uint8_t curve_key[KEY_SIZE];
    char address[ADDRESS_SIZE];
};

enum status invitation_put(struct store_txn *txn, const uint8_t hash[HASH_SIZE],
                           const struct invitation *invitation) MUST_CHECK;
enum status invitation_read(struct slice value, struct invitation *out_invitation) MUST_CHECK;
/* Return true if the invitation is neither used nor expired. */
bool invitation_is_open(const struct invitation *invitation, uint64_t now_s);
void invitation_id(const uint8_t hash[HASH_SIZE], char out_id[INVITATION_ID_SIZE]);
enum status invitation_find_open(struct store_txn *txn, uint64_t now_s,
                                 struct invitations_open *out_open) MUST_CHECK;
/* Find an invitation by its id.  Returns NOT_FOUND if there is none. */
enum status invitation_find(struct store_txn *txn, const char *id, uint8_t out_hash[HASH_SIZE],
                            struct invitation *out_invitation) MUST_CHECK;
/* Restart the lifetime of the unused invitations that were created under a wrong clock. */
enum status invitation_redate(struct node *node, uint64_t now_s) MUST_CHECK;
/* Delete the invitations that expired more than 30 days ago. */
enum status invitation_sweep(struct node *node) MUST_CHECK;
/* Do the same, and also delete every invitation that no chapter has used. */
enum status invitation_end_unused(struct node *node) MUST_CHECK;
/* Find an open invitation for the chapter `code`.  Returns NOT_FOUND if there is none. */
enum status invitation_of(struct node *node, const char *code,
                          struct invitation *out_invitation) MUST_CHECK;

#endif
