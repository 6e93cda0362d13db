/* SPDX-License-Identifier: MPL-2.0 */
/* applicants.h - Encode the messages with which a chapter fetches its applicants (R29.5).
 *
 *   [24, envelope, []]          the chapter asks about a range of HQ's feed
 *   [25, envelope, [entries]]   HQ answers
 *
 * The envelope's body is a struct applicants_range, followed by the hash of the list. */
#ifndef CHAPTERD_PROTO_APPLICANTS_H
#define CHAPTERD_PROTO_APPLICANTS_H

#include "proto/envelope.h"
#include "proto/wire.h"

#define APPLICANTS_MAX 512               /* entries in one answer */
#define APPLICANTS_FILL_SIZE (16 * 1024) /* on a slow link, HQ adds no more entries */
#define APPLICANT_SIZE_MAX (TIERS_ALL * RECORD_SIZE_MAX)

struct applicants_range {
    uint8_t federation[HASH_SIZE];
    char code[CODE_SIZE];
    uint64_t request; /* random, and echoed in the answer */
    uint64_t epoch;   /* of HQ's feed */
    uint64_t since;
    uint64_t until; /* the end of the chapter's copy.  An answer may stop earlier. */
    uint64_t own_epoch, own_seq; /* the chapter's feed when it asked */
};

struct applicants_message {
    struct applicants_range range;
    struct slice envelope;
    struct wire_list entries;
};

/* [hq_id, version, home, rejoined, fields or nil] */
struct applicant {
    uint8_t hq_id[ID_SIZE];
    uint64_t version;    /* 0: the record has lost "applies_to", and only `home` applies */
    bool home;           /* this chapter is the home */
    bool rejoined;       /* HQ has erased this person before, and has added them again */
    struct slice fields; /* SLICE_NONE: the record does not name this chapter */
};

/* `entries` holds `count` results of applicant_write(). */
void applicants_write(struct mp_writer *writer, enum wire_type type,
                      const struct applicants_range *range, size_t count, struct slice entries,
                      const struct sign_key *key);
/* Decode either message, without verifying its signature. */
enum status applicants_read(struct slice message, enum wire_type type,
                            struct applicants_message *out) MUST_CHECK;
enum status applicants_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

void applicant_write(struct mp_writer *writer, const struct applicant *applicant);
/* Read the next entry.  Return false at the end. */
bool applicant_next(struct wire_list *entries, struct applicant *out);

/* In an entry that only lets the chapter link a member whom it has: a hash of the name and the
 * address, as a UUID. */
#define APPLICANT_KEY_FIELD FIELD_INTERNAL_PREFIX "key"

/* Check whether a field of HQ's record belongs to HQ's layer of a chapter's member. */
bool applicant_is_shared(struct slice name);
/* Write a map of those `fields`. */
void applicant_copy_fields(struct mp_writer *writer, struct slice fields);

#endif
