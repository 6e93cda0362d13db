/* SPDX-License-Identifier: MPL-2.0 */
/* day.h - Encode the records with which headquarters (HQ) schedules and closes a member count.
 *
 * A count date is a day on which every chapter signs its member count (tally).  HQ can declare
 * such a date for dues, an election or a report, and later closes it by signing the totals.
 * daemon/days/ writes and reads these records, and certificate.c checks their results
 * (PROTOCOL.md, section 23). */
#ifndef CHAPTERD_DAY_H
#define CHAPTERD_DAY_H

#include "proto/tally.h"

#define DAY_NOTICE_DAYS 7 /* how many days in advance a date must be declared */
#define DAY_MARK_SIZE 8
#define DAY_RATE_MAX INT64_C(999999999999999)
#define DAY_DUES_MAX ((INT64_C(1) << 53) - 1) /* exact in every program that reads JSON */
#define DAY_FORMER_MAX 8

enum day_purpose { FOR_NOTHING, FOR_DUES, FOR_ELECTION, FOR_REPORT, FOR_COUNT };

const char *day_purpose_name(enum day_purpose purpose); /* "" for FOR_NOTHING */
enum day_purpose day_purpose_of(struct slice name);     /* FOR_COUNT if the name is unknown */

/* The terms that HQ declares.  HQ signs them again as part of the result. */
struct day_terms {
    int32_t date;
    enum day_purpose purpose;
    char currency[4];     /* "" if there are no dues */
    int64_t rates[KINDS]; /* in the currency's smallest unit; negative if HQ pays */
};

/* Check that the dues of these members are at most DAY_DUES_MAX, even if every rate is taken as
 * positive. */
bool day_dues_fit(const struct day_terms *terms, const uint32_t active[KINDS]);
/* Compute the dues.  day_dues_fit() must hold. */
int64_t day_dues(const struct day_terms *terms, const uint32_t active[KINDS]);
/* Check whether a rate needs more than 32 bits.  Older nodes cannot read such rates
 * (R23.22). */
bool day_rates_are_large(const struct day_terms *terms);
bool day_rates_equal(const struct day_terms *a, const struct day_terms *b);

struct day_result {
    uint8_t federation[HASH_SIZE];
    struct day_terms terms;
    uint64_t epoch, seq; /* HQ's newest head at that time, which determines the signing key */
    uint32_t active[KINDS];
    size_t count; /* the number of tallies */
    uint8_t list[HASH_SIZE];
};

/* Decode a result without verifying its signature.  Returns INVALID if it is malformed. */
enum status day_result_read(struct slice envelope, struct day_result *out) MUST_CHECK;
enum status day_result_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

/* The value of a record of type day.  Until the date is closed, result has only its terms. */
struct day {
    struct day_result result;
    bool closed;
    bool withdrawn; /* HQ canceled its declaration, so there is no purpose and no rate */
    size_t former_count;
    struct day_former {
        uint64_t until_s;
        struct day_terms terms; /* only the currency and the rates are set */
    } former[DAY_FORMER_MAX];   /* the rates that HQ has replaced, oldest first */
    struct slice envelope;      /* the signed result; points into the value that was read */
    struct {
        char code[CODE_SIZE];
        uint8_t mark[DAY_MARK_SIZE]; /* the first bytes of the hash of the chapter's tally */
    } tallies[ORIGINS_MAX];
};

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
