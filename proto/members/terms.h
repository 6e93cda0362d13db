/* SPDX-License-Identifier: MPL-2.0 */
/* terms.h - Describe and encode the terms of a count date: its purpose, rates and voters.
 *
 * Headquarters (HQ) declares the terms, and signs them again when it closes the date.  day.c
 * puts them into records, and bill.c applies them (PROTOCOL.md, section 23). */
#ifndef CHAPTERD_PROTO_TERMS_H
#define CHAPTERD_PROTO_TERMS_H

#include "proto/members/classes.h"

#define KINDS (KIND_COUNT - 1) /* arrays by kind are indexed by kind - 1 */
#define DAY_RATE_MAX INT64_C(999999999999999)
#define RATE_OF_CHAPTER "chapter" /* the name of the fixed amount that each chapter pays */

enum day_purpose { FOR_NOTHING, FOR_DUES, FOR_ELECTION, FOR_REPORT, FOR_COUNT };

const char *day_purpose_name(enum day_purpose purpose); /* "" for FOR_NOTHING */
enum day_purpose day_purpose_of(struct slice name);     /* FOR_COUNT if the name is unknown */

/* Rates are in the currency's smallest unit, and negative if HQ pays. */
struct named_rate {
    char name[CLASS_NAME_SIZE];
    int64_t rate;
};

struct day_terms {
    int32_t date;
    enum day_purpose purpose;
    char currency[4]; /* "" if there are no dues */
    int64_t rates[KINDS];
    int64_t chapter_rate;
    size_t class_rate_count;
    struct named_rate class_rates[CLASSES_MAX]; /* sorted by name */
    bool paid_up;           /* members whose end date has passed neither pay nor vote */
    struct classes no_vote; /* the classes without a vote */
};

#define RATES_MAX (KINDS + 1 + CLASSES_MAX)

/* Set the rate of a kind, a class or RATE_OF_CHAPTER.  If rate is NULL, remove it.  Returns
 * false if the name is none of these, or if too many classes have a rate. */
bool terms_set_rate(struct day_terms *terms, struct slice name, const int64_t *rate);
void terms_clear_rates(struct day_terms *terms);
/* List all rates by name, and return their number. */
size_t terms_list_rates(const struct day_terms *terms, struct named_rate out[RATES_MAX]);
/* Return the rate of a class, or NULL if its members pay the rate of their kind. */
const struct named_rate *terms_class_rate(const struct day_terms *terms, const char *name);

/* Check whether the dues, or the voters, depend on a chapter's breakdown (breakdown.h). */
bool terms_bill_by_breakdown(const struct day_terms *terms);
bool terms_vote_by_breakdown(const struct day_terms *terms);
/* Check whether the dues are just a chapter's three figures times the rates of the kinds. */
bool terms_bill_by_kind(const struct day_terms *terms);
/* Check whether the rate of a kind needs more than 32 bits.  A result has no room for such
 * rates (R23.22). */
bool day_rates_are_large(const struct day_terms *terms);
/* Check whether the same members would cost the same under both terms. */
bool day_rates_equal(const struct day_terms *a, const struct day_terms *b);

/* Encode `rates`, `class_rates` and `no_vote` of PROTOCOL.md.  The first two are nil if there
 * are no dues. */
void terms_write_rates(struct mp_writer *writer, const struct day_terms *terms);
void terms_read_rates(struct mp_reader *reader, int64_t max, struct day_terms *out);
void terms_write_class_rates(struct mp_writer *writer, const struct day_terms *terms);
void terms_read_class_rates(struct mp_reader *reader, struct day_terms *out);
void terms_write_no_vote(struct mp_writer *writer, const struct day_terms *terms);
void terms_read_no_vote(struct mp_reader *reader, struct day_terms *out);

#endif
