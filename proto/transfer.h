/* SPDX-License-Identifier: MPL-2.0 */
/* transfer.h - a member on the way to another chapter: the record that each of the two chapters
 * keeps in its own feed, under the same id, and the box that holds the member's fields. */
#ifndef CHAPTERD_PROTO_TRANSFER_H
#define CHAPTERD_PROTO_TRANSFER_H

#include "proto/record.h"

enum transfer_state {
    TRANSFER_NONE, /* there is no record */
    /* the old chapter's */
    TRANSFER_OFFERED,
    TRANSFER_RELEASED,
    TRANSFER_WITHDRAWN,
    /* the new chapter's */
    TRANSFER_TAKEN,
    TRANSFER_ARRIVED,
    /* of both */
    TRANSFER_REFUSED,
    TRANSFER_STATES
};

/* Of a refusal.  Every node reads it, so it is no free text. */
enum transfer_why { WHY_NONE, WHY_DECLINED, WHY_UNREADABLE, WHY_UNFIT, WHY_COUNT };

#define TRANSFER_PADDING 256 /* so that the size of a box says little of a name's length */
#define TRANSFER_PLAIN_MAX (62 * TRANSFER_PADDING)
#define TRANSFER_SEALED_MAX (TRANSFER_PLAIN_MAX + 48)
#define TRANSFER_FIELDS_MAX (TRANSFER_PLAIN_MAX - 128) /* bytes that always fit */

struct transfer {
    uint8_t id[ID_SIZE];
    uint64_t seq; /* of this record */
    char from[CODE_SIZE];
    char to[CODE_SIZE];
    enum transfer_state state;
    enum transfer_why why;
    uint64_t since; /* it is in that state; s since 1970, by its writer's clock */
    /* the old chapter's */
    uint8_t member[ID_SIZE];
    struct slice sealed;   /* size 0: none */
    uint8_t key[KEY_SIZE]; /* for which it is sealed */
    uint64_t asked_ms;     /* when it asked whether the new chapter is there; 0: not yet */
    /* the new chapter's */
    uint64_t answers; /* seq of the old chapter's record */
};

const char *transfer_state_name(enum transfer_state state);
const char *transfer_why_name(enum transfer_why why);

/* Makes the random bytes of move->id an id that only a move between these two can have. */
void transfer_mark_id(struct transfer *transfer);
/* The member's id at the new chapter: the same however often a restored node takes them in. */
void transfer_new_member(const struct transfer *transfer, uint8_t out_id[ID_SIZE]);

/* The value of tier federation in the feed of origin, which is one of the two. */
void transfer_write(struct mp_writer *writer, const struct transfer *transfer,
                    const char *origin);
bool transfer_read(const struct change *record, const char *origin,
                   struct transfer *out_transfer);

/* Seals a map of fields for move->key; move->sealed then points into box.  TOO_LARGE; INVALID:
 * that is no key. */
enum status transfer_seal(struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                          struct slice fields, uint8_t box[TRANSFER_SEALED_MAX]) MUST_CHECK;
/* False if the box is for another key, or of another move.  *out_fields points into plain. */
bool transfer_open(const struct transfer *transfer, const uint8_t federation[HASH_SIZE],
                   const uint8_t secret[KEY_SIZE], uint8_t plain[TRANSFER_PLAIN_MAX],
                   struct slice *out_fields);

#endif
