/* SPDX-License-Identifier: MPL-2.0 */
/* age_key.h - Create, format and parse the X25519 keys of the age format, in Bech32 (BIP 173).
 *
 * The public key is called the recipient ("age1..."), and the secret key is called the identity
 * ("AGE-SECRET-KEY-1...").  The daemon keeps the recipient, the user keeps the identity, and
 * `chapterd restore` reads it.  age.h has the file format. */
#ifndef CHAPTERD_PROTO_AGE_KEY_H
#define CHAPTERD_PROTO_AGE_KEY_H

#include "proto/base/mp.h"

#define AGE_KEY_SIZE 32
#define AGE_RECIPIENT_SIZE 63 /* as text, with a NUL */
#define AGE_IDENTITY_SIZE 75
#define AGE_PAPER_SIZE 90
#define AGE_KEY_TEXT_SIZE 512
#define AGE_KEY_FILE_SIZE_MAX 32768
#define AGE_IDENTITIES_MAX (AGE_KEY_FILE_SIZE_MAX / (AGE_IDENTITY_SIZE - 1))

struct age_key_pair {
    char recipient[AGE_RECIPIENT_SIZE];
    char identity[AGE_IDENTITY_SIZE];
    char paper[AGE_PAPER_SIZE]; /* the identity, with a space before each group of four */
};

/* Generate a key pair.  The caller wipes it. */
void age_key_make(struct age_key_pair *out);
/* Load the first identity in a key file.  Return false if there is none. */
bool age_key_parse(struct slice text, struct age_key_pair *out) MUST_CHECK;
void age_key_wipe(struct age_key_pair *key);
/* Format the key as a file that `age` and `chapterd restore` read.  The caller wipes it. */
void age_key_format(const struct age_key_pair *key, char out[AGE_KEY_TEXT_SIZE]);
/* Check whether `typed` ends with the identity's last eight characters.  It is read as
 * leniently as a key file. */
bool age_key_ends_with(const struct age_key_pair *key, struct slice typed);

void age_recipient_format(const uint8_t key[AGE_KEY_SIZE], char out[AGE_RECIPIENT_SIZE]);
/* Accept only the text that age_recipient_format() writes, and only a key of large order. */
bool age_recipient_parse(struct slice text, uint8_t out_key[AGE_KEY_SIZE]) MUST_CHECK;

/* What a key file holds apart from valid identities. */
enum age_key_mistake {
    AGE_KEY_NO_MISTAKE,
    AGE_KEY_MISTYPED,   /* an identity with a wrong checksum */
    AGE_KEY_OTHER_TYPE, /* a post-quantum, plugin or SSH key */
    AGE_KEY_ENCRYPTED,  /* the file is itself an age file */
    AGE_KEY_RECOVERY,   /* HQ's recovery key, which the caller must convert */
    AGE_KEY_TOO_LONG,   /* more text than was read; the caller sets this */
    AGE_KEY_PUBLIC      /* a recipient */
};

struct age_identities {
    size_t count;
    uint8_t keys[AGE_IDENTITIES_MAX][AGE_KEY_SIZE];
    enum age_key_mistake mistake;
};

/* Find the identities in the first AGE_KEY_FILE_SIZE_MAX bytes of a key file.  Only ASCII
 * letters and digits count, in either case, so the layout and the encoding do not matter.  The
 * caller wipes the result. */
void age_identities_parse(struct slice text, struct age_identities *out);

#endif
