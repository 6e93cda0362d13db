/* SPDX-License-Identifier: MPL-2.0 */
/* identity.h - Create, store and load a node's secret keys.
 *
 * A node has an Ed25519 key for signing and a CURVE key for its connections. The init, join and
 * restore commands create them in DIR/keys (mode 0700), and the daemon loads them at startup.
 * Each key file is one line of text, has mode 0600 and is written atomically. A key file that
 * other users can access is an error, not a warning. */
#ifndef CHAPTERD_IDENTITY_H
#define CHAPTERD_IDENTITY_H

#include "proto/base/age_key.h"
#include "proto/head.h"

#define IDENTITY_BACKUP_KEY_FILE "keys/backup"

struct identity {
    struct sign_key sign;
    uint8_t curve_public[KEY_SIZE];
    uint8_t curve_secret[KEY_SIZE];
};

/* Create DIR with its parents, and DIR/keys with new keys. DIR gets mode 0710, so that its
 * group can reach the control socket. Return EXISTS if there is a signing key. That key is
 * written last and is never overwritten. */
enum status identity_create(const char *dir, struct identity *out_identity) MUST_CHECK;
/* Load the keys. Return NOT_FOUND if a file is missing, DENIED if other users can access it or
 * this user cannot, and INVALID if it is malformed. */
enum status identity_load(const char *dir, struct identity *out_identity) MUST_CHECK;
/* Report which of the two key files exist, without reading them. */
enum status identity_look(const char *dir, bool *out_sign, bool *out_curve) MUST_CHECK;
/* Restore the keys from a backup. identity_prepare() creates DIR and DIR/keys like
 * identity_create(). identity_store() does the same and also writes the keys. Both return
 * EXISTS if DIR has a signing key. */
void identity_of_seeds(const uint8_t seed[KEY_SIZE], const uint8_t curve_secret[KEY_SIZE],
                       struct identity *out_identity);
enum status identity_prepare(const char *dir) MUST_CHECK;
enum status identity_store(const char *dir, const struct identity *identity) MUST_CHECK;
void identity_wipe(struct identity *identity);
/* Store or load the next signing key, which has its own file during a key change. Loading
 * returns NOT_FOUND if there is none. */
enum status identity_store_next(const char *dir, const struct sign_key *key) MUST_CHECK;
enum status identity_load_next(const char *dir, struct sign_key *out_key) MUST_CHECK;
/* Replace the current signing key's file with that of the next key. */
enum status identity_promote_next(const char *dir) MUST_CHECK;
/* Do the same for HQ's next connection key. Loading changes only that key of `identity`. */
enum status identity_make_next_curve(const char *dir, uint8_t out_public[KEY_SIZE]) MUST_CHECK;
enum status identity_load_next_curve(const char *dir, struct identity *identity) MUST_CHECK;
enum status identity_promote_next_curve(const char *dir) MUST_CHECK;
/* Load the backup key that waits until the user has saved it, and make one if there is none.
 * Its file is a key file for `chapterd restore`. The caller wipes the key. */
enum status identity_waiting_backup_key(const char *dir,
                                        struct age_key_pair *out_key) MUST_CHECK;
enum status identity_delete_backup_key(const char *dir) MUST_CHECK;
/* Generate an Ed25519 key pair. */
void identity_make_sign_key(struct sign_key *out_key);
/* Format a signing key for writing down on paper: "recovery1-" and 14 groups of 4 characters,
 * separated by "-". The groups encode the 32-byte seed and a 3-byte checksum in Crockford's
 * base32 (no I, L, O or U). The checksum is the start of BLAKE2b-256("chapterd rec 1\0\0" ||
 * seed). The parser ignores case and dashes. */
void identity_format_recovery(const struct sign_key *key, char out_text[128]);
/* Parse that format. Return INVALID if the text is malformed or its checksum is wrong. */
enum status identity_parse_recovery(const char *text, struct sign_key *out_key) MUST_CHECK;
/* Add the recovery keys in a key file to `keys`, converted so that they open HQ's backups. As
 * in age_identities_parse(), the layout, the encoding and any other text do not matter. */
void identity_find_recovery(struct slice text, struct age_identities *keys);

#endif
