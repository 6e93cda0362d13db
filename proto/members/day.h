/* SPDX-License-Identifier: MPL-2.0 */
/* day.h - Encode the records with which headquarters (HQ) schedules and closes a member count.
 *
 * A count date is a day on which every chapter signs its member count (tally).  HQ can declare
 * such a date for dues, an election or a report, and later closes it by signing the totals.
 * daemon/days/ writes and reads these records, and certificate.c checks their results
 * (PROTOCOL.md, section 23). */
#ifndef CHAPTERD_DAY_H
#define CHAPTERD_DAY_H

#include "proto/members/tally.h"

#define DAY_NOTICE_DAYS 7 /* how many days in advance a date must be declared */
#define DAY_MARK_SIZE 8
#define DAY_FORMER_MAX 8

struct day_result {
    uint8_t federation[HASH_SIZE];
    struct day_terms terms;
    uint64_t epoch, seq; /* HQ's newest head at that time, which determines the signing key */
    uint32_t active[KINDS];
    size_t count; /* the number of tallies */
    uint8_t list[HASH_SIZE];
    /* A supplement adds the terms that the result has no room for, and this hash (R23.28). */
    bool has_supplement;
    uint8_t breakdowns[HASH_SIZE];
    uint32_t linked; /* the linked members in `active`, who are counted at HQ as well */
    struct shares_id shares;
};

/* Return the number of members, in which a linked person counts once. */
uint64_t day_result_members(const struct day_result *result);
/* Decode a result without verifying its signature.  Returns INVALID if it is malformed. */
enum status day_result_read(struct slice envelope, struct day_result *out) MUST_CHECK;
enum status day_result_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;
/* Add the supplement of the result that has the envelope `result`, without verifying its
 * signature.  Returns INVALID, and changes nothing, if it is malformed or for another
 * result. */
enum status day_supplement_read(struct slice envelope, struct slice result,
                                struct day_result *out) MUST_CHECK;
enum status day_supplement_verify(struct slice envelope,
                                  const uint8_t key[KEY_SIZE]) MUST_CHECK;
/* Verify HQ's statement of the number of members for the result that has the envelope `result`,
 * and set `out->linked` accordingly (R23.35). */
enum status day_size_verify(struct slice envelope, struct slice result,
                            const uint8_t key[KEY_SIZE], struct day_result *out) MUST_CHECK;
/* Extend the hash of a list of envelopes, which starts as zeros.  An envelope may be empty. */
void day_hash_breakdown(uint8_t hash[HASH_SIZE], struct slice envelope);

/* The value of a record of type day.  Until the date is closed, result has only its terms. */
struct day {
    struct day_result result;
    bool closed;
    uint64_t closed_s; /* 0 if HQ did not record the time */
    bool withdrawn;    /* HQ canceled its declaration, so there is no purpose and no rate */
    size_t former_count;
    struct day_former {
        uint64_t until_s;
        struct day_terms terms; /* only what the dues depend on is set */
    } former[DAY_FORMER_MAX];   /* the rates that HQ has replaced, oldest first */
    struct slice envelope;      /* the signed result; points into the value that was read */
    struct slice supplement;    /* likewise */
    struct slice size;          /* likewise; only a date with linked members has one */
    struct {
        char code[CODE_SIZE];
        uint8_t mark[DAY_MARK_SIZE]; /* the first bytes of the hash of the chapter's tally */
        bool without; /* not encoded: HQ is about to use its own count instead (R23.15) */
        char into
            [CODE_SIZE]; /* not encoded: the receiver, if the chapter was dissolved (R23.39) */
    } tallies[ORIGINS_MAX];
};

static inline bool day_is_merger(const struct day *day, size_t index)
{
    return day->tallies[index].into[0] != '\0';
}

/* Return the code of the chapter that is the home of a participant's unlinked members. */
static inline const char *day_home_of(const struct day *day, size_t index)
{
    return day_is_merger(day, index) ? day->tallies[index].into : day->tallies[index].code;
}

/* Add the present rates to the former ones.  If the list is full, drop its second entry, so
 * that the original rates and the latest ones remain. */
void day_keep_rates(struct day *day, uint64_t until_s);
/* Encode the record.  If the date is closed, sign its result with key. */
void day_write(struct mp_writer *writer, const struct day *day, const struct sign_key *key);
enum status day_read(struct slice value, struct day *out) MUST_CHECK;

/* Compute the id of a tally or day record in origin's feed.  code is the counted chapter. */
void day_id_of(const uint8_t federation[HASH_SIZE], enum record_type type, const char *origin,
               const char *code, int32_t date, uint8_t out_id[ID_SIZE]);

#endif
