/* SPDX-License-Identifier: MPL-2.0 */
/* home_facts.h - Describe the facts from which the homes of a count date follow (R23.32).
 *
 * HQ's side is fixed when HQ counts.  A chapter's side starts as what HQ then holds, and is
 * replaced by the state that the chapter has signed (home_revision.h).  The facts have no ids,
 * names or addresses.  home_rule.c chooses the homes from them, and home_notes.c stores
 * them. */
#ifndef CHAPTERD_DAYS_HOME_FACTS_H
#define CHAPTERD_DAYS_HOME_FACTS_H

#include "daemon/days/counting.h"
#include "daemon/days/rolls.h"
#include "daemon/days/standings.h"

#define PERSON_EXPIRED 1u
#define PERSON_HAS_END 2u       /* HQ's record has an end date, or is for life */
#define PERSON_SHOWS_DATE 4u    /* it has an end date that the chapters see */
#define PERSON_NAMES_REVOKED 8u /* it names a chapter that is gone without a receiver */

/* An active member of HQ, in the stored layout. */
struct home_person {
    uint8_t mark[ROLL_MARK_SIZE];
    uint8_t kind;
    uint8_t class_number; /* 0 for none, or 1 + its index in home_facts.classes */
    uint8_t flags;
};

/* The values are stored. */
enum fact_type {
    FACT_NAMED,  /* the person's record names the chapter */
    FACT_LINKED, /* a row has the person's id */
    FACT_ALIKE,  /* a row has the person's name and address */
};

#define FACT_HAS_END 1u      /* as in struct standing */
#define FACT_AHEAD 2u        /* the row has seen a later version than a restored HQ's record */
#define FACT_ANSWERED 4u     /* HQ has had a word from the chapter, even if it is "pending" */
#define FACT_JUST_APPLIED 8u /* the chapter may still take its time to answer */
#define FACT_SIMILAR 16u /* it has yet to answer, and counts somebody much like the person */

/* What ties a person to a chapter, in the stored layout. */
struct home_fact {
    uint8_t person[4];           /* an index, with the lowest byte first */
    uint8_t row[ROLL_MARK_SIZE]; /* with FACT_NAMED, of the id that an applicant gets */
    uint8_t type;
    uint8_t level; /* enum standing_level; with FACT_NAMED, the place in "applies_to" */
    uint8_t flags;
};

struct fact_list {
    const struct home_fact *facts;
    size_t count;
};

struct home_chapter {
    char code[CODE_SIZE];
    char billed[CODE_SIZE]; /* the chapter itself, or its receiver if it is dissolved */
    uint64_t seq;           /* how much of its feed HQ held */
    struct year year;
    struct fact_list named, rows;
};

/* The lists point into the encoded facts. */
struct home_facts {
    const struct home_person *persons; /* in the order of counting_walk() */
    size_t person_count;
    size_t class_count;
    char classes[CLASSES_MAX][CLASS_NAME_SIZE];
    size_t chapter_count;
    struct home_chapter chapters[ORIGINS_MAX]; /* in the order of their codes */
};

enum status home_facts_read(struct slice encoded, struct home_facts *out) MUST_CHECK;
struct fact_list home_facts_list(struct slice encoded);

static inline uint32_t home_facts_person(const struct home_fact *fact)
{
    return (uint32_t)fact->person[0] | (uint32_t)fact->person[1] << 8 |
           (uint32_t)fact->person[2] << 16 | (uint32_t)fact->person[3] << 24;
}

#endif
