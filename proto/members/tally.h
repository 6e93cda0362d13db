/* SPDX-License-Identifier: MPL-2.0 */
/* tally.h - Encode, sign and verify a chapter's member count for one date (a tally).
 *
 * A tally counts the members at the start of the date.  It has its own signature, so it can be
 * checked without the chapter's other records.  daemon/days/ writes tallies.  The daemon,
 * chapterctl and chapterd-pg read them (PROTOCOL.md, section 23). */
#ifndef CHAPTERD_TALLY_H
#define CHAPTERD_TALLY_H

#include "proto/base/date.h"
#include "proto/envelope.h"
#include "proto/members/breakdown.h"
#include "proto/record.h"

/* The figures are indexed by kind - 1, status - 1 and figures_country(). */
#define STATUSES (MEMBER_STATUS_COUNT - 1)
#define COUNTRIES (1 + 26 * 26)

struct figures {
    uint32_t by_status[KINDS][STATUSES];
    uint32_t by_country[COUNTRIES][KINDS]; /* active members */
};

/* Convert two capital letters to an index.  Index 0 means that the country is not published. */
size_t figures_country(const char country[2]);
const char *figures_country_code(size_t index, char out[3]);
/* Add count members with these facts.  count may be negative.  KIND_NONE is ignored. */
void figures_add(struct figures *figures, const struct member_facts *facts, int64_t count);
uint64_t kinds_sum(const uint32_t by_kind[KINDS]);

struct tally {
    uint8_t federation[HASH_SIZE];
    char code[CODE_SIZE];
    int32_t date;
    uint64_t at; /* when the figures were taken, in seconds since 1970; 0 if clocks differed */
    uint64_t epoch, seq; /* the head that was counted; epoch is 0 if HQ left members out */
    uint8_t head[HASH_SIZE];
    char into[CODE_SIZE]; /* who is billed for the members of a dissolved chapter, or "" */
    uint8_t key[KEY_SIZE];
    uint32_t active[KINDS];
    uint8_t detail[HASH_SIZE];
    bool has_roll;
    uint8_t roll[HASH_SIZE];
};

/* Decode a tally without verifying its signature.  Returns INVALID if it is malformed. */
enum status tally_read(struct slice envelope, struct tally *out) MUST_CHECK;
enum status tally_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

/* The value of a record of type tally. */
struct tally_record {
    struct tally tally;
    struct figures figures;
    struct figures linked; /* the linked members in `figures`; zeros if that is not stated */
    bool open_question;    /* an imported list had a question that nobody had answered */
    uint64_t in_review;    /* the waiting rows whose answers could change the count */
    bool private_dates;    /* the chapter showed its end dates to nobody */
    bool stale_list;       /* the scheduled import had not read its list lately */
    uint64_t list_read_s;  /* then the time of its last read, or 0 */
    uint8_t salt[SALT_SIZE];
    /* expired members still counted as active, in grace or awaiting confirmation */
    uint64_t waiting;
    bool has_past_grace; /* an older version does not give the next number */
    uint64_t past_grace; /* the expired, unlinked members whose grace period was over */
    /* The signature has not been verified.  Take figures from tally_breakdown() instead. */
    struct breakdown claimed;
    struct shares_id shares; /* in HQ's own tally */
    /* These slices point into the value that was read. */
    struct slice envelope;
    struct slice breakdown; /* the envelope of `claimed` */
    /* in HQ's own tally, [code, ...] of the chapters taking part; else empty */
    struct slice chapters;
    struct slice groups;  /* likewise, the interest groups (R23.23) */
    struct slice mergers; /* likewise, [[code, into], ...] (R23.39) */
};

/* Compute tally.key, tally.active and tally.detail, then sign and encode the record.  If key is
 * NULL, the result is an unsigned draft. */
void tally_record_write(struct mp_writer *writer, struct tally_record *record,
                        const struct sign_key *key);
/* Decode the record without verifying its signature.  Returns INVALID if it is malformed, or if
 * the detailed figures contradict the tally. */
enum status tally_record_read(struct slice value, struct tally_record *out) MUST_CHECK;
/* Get the breakdown that applies to a record that was read, and return its envelope.  One that
 * is not valid is treated as missing (R23.25), and then the envelope is empty. */
struct slice tally_breakdown(const struct tally_record *record, struct breakdown *out);
/* R23.39: the linked members in a dissolved chapter's breakdown are those whom the receiver
 * counts as expired.  On a date for paid-up members, unlink them, so that they vote and are
 * billed. */
void tally_take_paid(const struct tally *tally, const struct day_terms *terms,
                     struct breakdown *breakdown);
/* Count the voters in a tally's breakdown, including those. */
void tally_voters(const struct tally *tally, const struct day_terms *terms,
                  const struct breakdown *breakdown, uint32_t out[KINDS]);

#endif
