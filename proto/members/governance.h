/* SPDX-License-Identifier: MPL-2.0 */
/* governance.h - Encode the records for terms of office, income, and rules for chapters.
 *
 * daemon/governance/ and the handlers for offices, funding and health use these functions.  The
 * read functions require values that were validated as MessagePack, and the slices that they
 * return point into those values. */
#ifndef CHAPTERD_PROTO_GOVERNANCE_H
#define CHAPTERD_PROTO_GOVERNANCE_H

#include "proto/base/date.h"
#include "proto/record.h"

#define SEAT_TEXT_MAX 128 /* the most bytes in a body, seat, appointed_by or source */
#define HOLDER_TEXT_MAX 256

struct office {
    uint8_t id[ID_SIZE];
    struct slice body;
    struct slice seat;
    struct slice holder;       /* empty if this node may not see it */
    struct slice appointed_by; /* empty if not stated */
    int32_t begins;            /* days since 1970 */
    int32_t ends;              /* the last day, or OFFICE_OPEN_END */
    bool left;                 /* the holder left during that day */
};
#define OFFICE_OPEN_END INT32_MAX

/* Encode the office's value for one tier.  holder_tier is the tier of the holder's name:
 * federation for a trustee, and hq for a chapter's officer. */
void office_write(struct mp_writer *writer, const struct office *office, enum tier tier,
                  enum tier holder_tier);
bool office_read(const struct change *record, struct office *out_office);
bool office_has_ended(const struct office *office, int32_t day);
bool office_is_held(const struct office *office, int32_t day);

/* Each amount fits into a double, and the sum of TYPED_RECORDS_MAX amounts fits into 63
 * bits. */
#define INCOME_AMOUNT_MAX INT64_C(999999999999999)
#define INCOME_YEAR_MIN 1900
#define INCOME_YEAR_MAX 9999

struct income {
    uint8_t id[ID_SIZE];
    struct slice source;
    uint64_t year;
    char currency[4]; /* "" if this node may not see the currency and the amount */
    int64_t amount;   /* in the currency's smallest unit */
};

void income_write(struct mp_writer *writer, const struct income *income, enum tier tier);
bool income_read(const struct change *record, struct income *out_income);

/* In the alphabetical order of their names. */
enum rule_kind { RULE_DAYS_MISSED_MAX, RULE_GRACE_DAYS, RULE_MEMBERS_MIN, RULE_OFFICES };
#define RULE_KINDS 4
#define RULE_NUMBER_MAX 1000000
#define RULE_SEATS_MAX 12
#define RULE_GRACE_DAYS_DEFAULT 90

#define RULE_EARLIER_MAX 32

struct rule {
    bool set;
    /* The day on which the rule got its current value.  For RULE_OFFICES, the day from which
     * its oldest seat is required. */
    int32_t since;
    uint64_t number; /* for RULE_OFFICES, the number of seats */
};
struct rules {
    struct rule rule[RULE_KINDS];
    /* The values that each rule had before, newest first.  RULE_OFFICES has none. */
    struct rule earlier[RULE_KINDS][RULE_EARLIER_MAX];
    size_t earlier_count[RULE_KINDS];
    char seats[RULE_SEATS_MAX][SEAT_TEXT_MAX + 1];
    int32_t seat_since[RULE_SEATS_MAX]; /* the day from which each seat is required */
};

/* Return a rule's value `age` changes ago, or NULL if it had none.  Age 0 is the current
 * value. */
const struct rule *rule_at_age(const struct rules *rules, enum rule_kind kind, size_t age);
const char *rule_name(enum rule_kind kind);
/* Encode or decode the value that one rule requires: a number, or a list of seats. */
void rule_write(struct mp_writer *writer, const struct rules *rules, enum rule_kind kind);
void rule_read(struct mp_reader *reader, enum rule_kind kind, struct rules *rules);
void rules_write(struct mp_writer *writer, const struct rules *rules);
/* Decode all rules.  An absent or malformed rule is left unset. */
void rules_read(struct slice value, struct rules *out_rules);

#endif
