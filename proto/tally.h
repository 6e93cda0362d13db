/* SPDX-License-Identifier: MPL-2.0 */
/* tally.h - one chapter's members when a day began, with a signature that stands by itself
 * (PROTOCOL.md, "Days"). */
#ifndef CHAPTERD_TALLY_H
#define CHAPTERD_TALLY_H

#include "proto/date.h"
#include "proto/envelope.h"
#include "proto/record.h"

/* Figures are indexed by kind - 1, status - 1 and figures_country. */
#define KINDS (KIND_COUNT - 1)
#define STATUSES (MEMBER_STATUS_COUNT - 1)
#define COUNTRIES (1 + 26 * 26)

struct figures {
    uint32_t by_status[KINDS][STATUSES];
    uint32_t by_country[COUNTRIES][KINDS]; /* active members */
};

/* Two capital letters as an index; 0: the country is withdrawn. */
size_t figures_country(const char country[2]);
const char *figures_country_code(size_t index, char out[3]);
/* Counts so many more, or fewer, of members like that; kind NONE counts nowhere. */
void figures_add(struct figures *figures, const struct member_facts *facts, int64_t count);
uint64_t kinds_sum(const uint32_t by_kind[KINDS]);

struct tally {
    uint8_t federation[HASH_SIZE];
    char code[CODE_SIZE];
    int32_t date;
    uint64_t at; /* seconds since 1970: the moment that the figures are of; 0: clocks differ */
    uint64_t epoch, seq; /* of the head that was counted */
    uint8_t head[HASH_SIZE];
    uint8_t key[KEY_SIZE];
    uint32_t active[KINDS];
    uint8_t detail[HASH_SIZE];
    bool has_roll;
    uint8_t roll[HASH_SIZE];
};

/* Form only: INVALID. */
enum status tally_read(struct slice envelope, struct tally *out) MUST_CHECK;
enum status tally_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

/* The value of a record of type tally. */
struct tally_record {
    struct tally tally;
    struct figures figures;
    uint8_t salt[SALT_SIZE];
    uint64_t waiting; /* expired members among the active: the operator was asked */
    /* Within the value that was read: */
    struct slice envelope;
    struct slice chapters; /* of HQ's own: [code, ...] that are in the day; else empty */
};

/* Derives key, active and detail, and signs.  Without a key it is a draft: nobody signed it. */
void tally_record_write(struct mp_writer *writer, struct tally_record *record,
                        const struct sign_key *key);
/* INVALID, also if detail and tally contradict each other.  The signature is not looked at. */
enum status tally_record_read(struct slice value, struct tally_record *out) MUST_CHECK;

#endif
