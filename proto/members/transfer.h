/* SPDX-License-Identifier: MPL-2.0 */
/* transfer.h - Encode the records that transfer a member from one chapter to another.
 *
 * Each of the two chapters publishes its own record of the transfer, under the same id.  The
 * old chapter's record carries the member's fields in a box that only the two chapters can
 * decrypt.  daemon/transfers/ reads and writes these records, and daemon/core/transfer.c
 * decides the next step.  The protocol calls this record type "move". */
#ifndef CHAPTERD_PROTO_TRANSFER_H
#define CHAPTERD_PROTO_TRANSFER_H

#include "proto/record.h"

enum transfer_state {
    TRANSFER_NONE, /* there is no record */
    /* States of the old chapter's record. */
    TRANSFER_OFFERED,
    TRANSFER_RELEASED,
    TRANSFER_WITHDRAWN,
    /* States of the new chapter's record. */
    TRANSFER_TAKEN,
    TRANSFER_ARRIVED,
    /* A state of either record. */
    TRANSFER_REFUSED,
    TRANSFER_STATES
};

/* The reason for a refusal.  Every node can read it, so it is not free text. */
enum transfer_why { WHY_NONE, WHY_DECLINED, WHY_UNREADABLE, WHY_UNFIT, WHY_COUNT };

#define TRANSFER_PADDING 256 /* padding hides the length of the member's name */
#define TRANSFER_PLAIN_MAX (62 * TRANSFER_PADDING)
#define TRANSFER_SEALED_MAX (TRANSFER_PLAIN_MAX + 48)
#define TRANSFER_FIELDS_MAX (TRANSFER_PLAIN_MAX - 128) /* this many bytes always fit */
#define TRANSFER_PAIR_SIZE 4    /* the last bytes of an id, which identify the two chapters */
#define TRANSFER_WITHOUT_MAX 32 /* fields that one transfer can leave out */
#define TRANSFER_NAME_HASH_SIZE 8
#define TRANSFER_SALT_SIZE 16
#define TRANSFER_ATTEMPTS 16 /* derived ids for one member and one pair of chapters */

struct transfer {
    uint8_t id[ID_SIZE];
    uint64_t seq; /* the sequence number of this record */
    char from[CODE_SIZE];
    char to[CODE_SIZE];
    enum transfer_state state;
    enum transfer_why why;
    uint64_t since; /* when this state began, in seconds since 1970 by the writer's clock */
    /* Only in the old chapter's record. */
    uint8_t member[ID_SIZE];
    char dissolved[CODE_SIZE]; /* the dissolved chapter for which HQ acts; empty if none */
    struct slice without;      /* hashes of the names of the fields that the box leaves out */
    struct slice sealed;       /* the box; empty if there is none */
    uint8_t key[KEY_SIZE];     /* the public key for which the box is sealed */
    uint8_t salt[TRANSFER_SALT_SIZE]; /* for transfer_reopen(); zeros if there is none */
    uint64_t asked_ms; /* when it asked if the new chapter is online; 0: not yet */
    /* Only in the new chapter's record. */
    /* the sequence number of the old chapter's record that this one answers */
    uint64_t answers;
    bool merges; /* on arrival, the member is merged with the member `into` */
    uint8_t into[ID_SIZE];
    bool apart; /* the operator wants a new record, even if a member resembles the person */
};

const char *transfer_state_name(enum transfer_state state);
const char *transfer_why_name(enum transfer_why why);

/* Turn the random bytes in transfer->id into an id that is tied to these two chapters. */
void transfer_mark_id(struct transfer *transfer);
/* Derive transfer->id from the member and the two chapters, so that a node can find the
 * transfer's result without its record (R24.4). */
void transfer_derive_id(struct transfer *transfer, uint8_t attempt);
/* Derive the member's id at the new chapter.  The id is deterministic, so a restored node that
 * admits the member again does not create a duplicate. */
void transfer_new_member(const struct transfer *transfer, uint8_t out_id[ID_SIZE]);
/* Hash a field's name for transfer->without. */
void transfer_hash_name(const struct transfer *transfer, struct slice name,
                        uint8_t out_hash[TRANSFER_NAME_HASH_SIZE]);
/* Check whether the field stays out of the box. */
bool transfer_leaves_out(const struct transfer *transfer, struct slice name);
/* Check whether the field ties a member with these values to HQ or its chapters (section 29).
 * Such a field stays out of the box too, except in a dissolution. */
bool transfer_is_link_field(const struct slice values[TIERS_ALL], struct slice name);
/* Write the map of a member's fields, without those that stay out of the box. */
void transfer_write_fields(struct mp_writer *writer, const struct transfer *transfer,
                           struct slice fields);

/* Encode the value of tier federation for the feed of origin, one of the two chapters. */
void transfer_write(struct mp_writer *writer, const struct transfer *transfer,
                    const char *origin);
bool transfer_read(const struct change *record, const char *origin,
                   struct transfer *out_transfer);

/* Encrypt a map of fields for transfer->key, and point transfer->sealed into box.  Returns
 * TOO_LARGE if the fields do not fit, and INVALID if the key is not valid. */
enum status transfer_seal(struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                          struct slice fields, uint8_t box[TRANSFER_SEALED_MAX]) MUST_CHECK;
/* Decrypt the box, and point *out_fields into plain.  Returns false if the box is for another
 * key or belongs to another transfer. */
bool transfer_open(const struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                   const uint8_t secret[KEY_SIZE], uint8_t plain[TRANSFER_PLAIN_MAX],
                   struct slice *out_fields);
/* Do the same as transfer_seal(), but let the owner of the `sender` secret open the box too. */
enum status transfer_seal_reopenable(struct transfer *transfer,
                                     const uint8_t federation[HASH_SIZE],
                                     const uint8_t sender[KEY_SIZE], struct slice fields,
                                     uint8_t box[TRANSFER_SEALED_MAX]) MUST_CHECK;
/* Do the same as transfer_open(), with the secret of the chapter that sealed the box. */
bool transfer_reopen(const struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                     const uint8_t sender[KEY_SIZE], uint8_t plain[TRANSFER_PLAIN_MAX],
                     struct slice *out_fields);

#endif
