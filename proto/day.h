/* SPDX-License-Identifier: MPL-2.0 */
/* day.h - a day as HQ declares it, and the result with which HQ closes it (PROTOCOL.md,
 * "Days"). */
#ifndef CHAPTERD_DAY_H
#define CHAPTERD_DAY_H

#include "proto/tally.h"

#define DAY_NOTICE_DAYS 7 /* a day is declared so long before */
#define DAY_MARK_SIZE 8

enum day_purpose { FOR_NOTHING, FOR_DUES, FOR_ELECTION, FOR_REPORT, FOR_COUNT };

const char *day_purpose_name(enum day_purpose purpose); /* "" for nothing */
enum day_purpose day_purpose_of(struct slice name);     /* FOR_COUNT if it is none */

/* What HQ declares, and signs again with the result. */
struct day_terms {
    int32_t date;
    enum day_purpose purpose;
    char currency[4];     /* "": there are no dues */
    int32_t rates[KINDS]; /* in its smallest unit; below 0: HQ owes */
};

/* Fewer than 2^32 members, as in every tally and result: it cannot overflow. */
int64_t day_dues(const struct day_terms *terms, const uint32_t active[KINDS]);

struct day_result {
    uint8_t federation[HASH_SIZE];
    struct day_terms terms;
    uint64_t epoch, seq; /* HQ's newest head then, which chooses its key */
    uint32_t active[KINDS];
    size_t count; /* of tallies */
    uint8_t list[HASH_SIZE];
};

/* Form only: INVALID. */
enum status day_result_read(struct slice envelope, struct day_result *out) MUST_CHECK;
enum status day_result_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

/* The value of a record of type day.  Of one that is not closed, result has the terms alone. */
struct day {
    struct day_result result;
    bool closed;
    struct slice envelope; /* of the result, within the value that was read */
    struct {
        char code[CODE_SIZE];
        uint8_t mark[DAY_MARK_SIZE]; /* how the hash of its tally begins */
    } tallies[ORIGINS_MAX];
};

/* key signs the result of a closed day. */
void day_write(struct mp_writer *writer, const struct day *day, const struct sign_key *key);
enum status day_read(struct slice value, struct day *out) MUST_CHECK;

/* The id of a tally or a day in the feed of origin; code is the chapter that was counted. */
void day_id_of(const uint8_t federation[HASH_SIZE], enum record_type type, const char *origin,
               const char *code, int32_t date, uint8_t out_id[ID_SIZE]);

#endif
