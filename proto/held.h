/* SPDX-License-Identifier: MPL-2.0 */
/* held.h - Encode and decode the label of a held backup, and the messages that carry the file.
 *
 * PROTOCOL.md, "Held backups", has the rules.  daemon/held/ is the only caller.  The readers
 * return INVALID for anything that a writer would not produce, and their slices point into the
 * input. */
#ifndef CHAPTERD_PROTO_HELD_H
#define CHAPTERD_PROTO_HELD_H

#include "proto/base/age_key.h"
#include "proto/wire.h"

#define HELD_HOLDERS_MAX 3
#define HELD_PIECE_SIZE 16384
#define HELD_LABEL_SIZE_MAX (ORIGINS_MAX * (CODE_SIZE + 16) + 512)
#define HELD_PART_SIZE_MAX (1ull << 40)
#define HELD_MACHINE_SIZE 16
#define HELD_SOFTWARE 0x020000     /* the first version that knows these messages */
#define HELD_AWAITED "held-backup" /* in place of a database's name in WIRE_AWAITED */

/* A file's place in its owner's history.  The owner counts its files in its store, so the count
 * goes back if the store does. */
struct held_version {
    uint64_t epoch;
    uint64_t serial;
    uint64_t resumed; /* the count with which the owner began this epoch */
};

/* Check that the owner had everything in the file `old` when it made the file `fresh`. */
bool held_descends(struct held_version fresh, struct held_version old);

enum { HELD_BASE, HELD_DIFFERENCE, HELD_PARTS };

struct held_part {
    uint64_t size; /* 0: the file has no difference */
    uint8_t hash[HASH_SIZE];
};

/* [owner, epoch, serial, resumed, made, key, base size, base hash, difference size,
 *  difference hash, {origin: [epoch, seq]}] */
struct held_label {
    char owner[CODE_SIZE];
    struct held_version version;
    uint64_t made_s;
    char key[AGE_RECIPIENT_SIZE];
    struct held_part parts[HELD_PARTS];
    struct slice purged; /* for each feed in the file, how far the owner had purged it */
};

struct held_purged {
    uint64_t epoch, seq;
};

void held_write_label(struct mp_writer *writer, const struct held_label *label);
enum status held_read_label(struct slice bytes, struct held_label *out) MUST_CHECK;
uint64_t held_label_bytes(const struct held_label *label); /* the size of both parts */
/* Write one entry of a label's map. */
void held_write_purged(struct mp_writer *writer, const char *origin, struct held_purged purged);
/* Return false if the file has nothing of that feed. */
bool held_find_purged(const struct held_label *label, const char *origin,
                      struct held_purged *out);

/* [29, label]: the sender has this file for the receiver to hold. */
void held_write_offer(struct mp_writer *writer, struct slice label);
enum status held_read_offer(struct slice message, struct slice *out_label) MUST_CHECK;

/* [30, owner, hash, offset] asks for a piece of a part, and [31, owner, hash, offset, bytes]
 * carries it. */
struct held_piece {
    char owner[CODE_SIZE];
    uint8_t hash[HASH_SIZE];
    uint64_t offset;
    struct slice bytes; /* empty in a request */
};

void held_write_piece(struct mp_writer *writer, const struct held_piece *piece);
enum status held_read_piece(struct slice message, struct held_piece *out) MUST_CHECK;

enum held_outcome {
    HELD_AT_REST,
    HELD_UNFINISHED, /* a transfer has stalled */
    HELD_DAMAGED,    /* a part did not match its hash */
    HELD_NOT_NOW,    /* the label's epoch is not the roster's, or the holder declines */
    HELD_NO_SPACE,
    HELD_TOO_LARGE,
    HELD_TOO_OFTEN,
    HELD_HAS_EARLIER,
    HELD_OUTCOME_LAST = HELD_HAS_EARLIER
};

/* [32, owner, outcome, label hash, made, elsewhere, earlier]: what the holder has of an owner.
 * The hash and the times are zeros if there is no such file. */
struct held_receipt {
    char owner[CODE_SIZE];
    enum held_outcome outcome;
    uint8_t label[HASH_SIZE];
    uint64_t made_s;
    bool is_passed_on; /* HQ has given this file to a holder on another machine */
    uint64_t earlier_s;
};

void held_write_receipt(struct mp_writer *writer, const struct held_receipt *receipt);
enum status held_read_receipt(struct slice message, struct held_receipt *out) MUST_CHECK;

/* [33, machine, willing]: a chapter tells HQ whether it would hold HQ's file. */
struct held_standby {
    uint8_t machine[HELD_MACHINE_SIZE]; /* zeros if unknown */
    bool is_willing;
};

void held_write_standby(struct mp_writer *writer, const struct held_standby *standby);
enum status held_read_standby(struct slice message, struct held_standby *out) MUST_CHECK;

struct held_codes {
    size_t count;
    char codes[ORIGINS_MAX][CODE_SIZE];
};

bool held_codes_have(const struct held_codes *codes, const char *code);
/* Add or remove a code. */
void held_codes_set(struct held_codes *codes, const char *code, bool has);
void held_write_codes(struct mp_writer *writer, const struct held_codes *codes);
void held_read_codes(struct mp_reader *reader, size_t count_max, struct held_codes *out);

/* [34, same machine, [holders], [guests], epoch, serial, resumed]: HQ's answer to 33. */
struct held_holders {
    bool is_same_machine;
    struct held_codes holders;
    struct held_codes guests;    /* the chapters whose files HQ passes on to the receiver */
    struct held_version version; /* of HQ's next file */
};

void held_write_holders(struct mp_writer *writer, const struct held_holders *holders);
enum status held_read_holders(struct slice message, struct held_holders *out) MUST_CHECK;

#endif
