/* SPDX-License-Identifier: MPL-2.0 */
/* profile.h - Describe what the cells of a column look like, whatever its header says.
 *
 * values.c passes the cells to this module.  Only the first PROFILE_VALUES different values are
 * examined, so a long column costs no more than a short one, and a rare status at the end of a
 * sorted list is still seen. */
#ifndef CHAPTERCTL_PROFILE_H
#define CHAPTERCTL_PROFILE_H

#include "client/import/questions/questions.h"

#define PROFILE_VALUES 64
#define PROFILE_SAMPLE_SIZE 64

/* A value may have several shapes. */
enum shape {
    SHAPE_ADDRESS,
    SHAPE_PHONE,
    SHAPE_DATE,
    SHAPE_FUTURE,   /* a date after today */
    SHAPE_LONG_AGO, /* a date as early as most dates of birth */
    SHAPE_YEAR,
    SHAPE_TERM, /* 2027, 2026/27, Dues 2027 */
    SHAPE_CODE, /* 1042, M-17 */
    SHAPE_UUID,
    SHAPE_HASH,       /* of a password */
    SHAPE_NO_LETTERS, /* 1042, 12.50 */
    SHAPE_WORDS,      /* a short text, which could be a name */
    SHAPE_FULL_NAME,  /* several words, or a Chinese or Korean name without a space */
    SHAPE_REGION,     /* Jalisco, SP */
    SHAPE_ANSWER,     /* yes or no */
    SHAPE_NO,
    SHAPE_STATUS,
    SHAPE_INACTIVE, /* a status other than active */
    SHAPE_GONE,     /* left or suspended */
    SHAPE_MEMBERS,  /* Former members */
    SHAPE_ARREARS,  /* owes 20 */
    SHAPE_MAIL,     /* subscribed, bounced */
    SHAPE_UNSUBSCRIBED,
    SHAPE_COUNT
};

/* A zeroed struct is empty. */
struct profile {
    uint64_t cells;     /* examined so far */
    uint32_t values;    /* different ones among them */
    uint64_t commonest; /* cells with the most frequent value */
    uint32_t shapes[SHAPE_COUNT];
    uint32_t hashes[PROFILE_VALUES];
    uint32_t repeats[PROFILE_VALUES];
    char samples[QUESTION_SAMPLES_MAX][PROFILE_SAMPLE_SIZE];
};

/* Examine a cell, which must not be empty. */
void profile_add(struct profile *profile, struct slice text);
/* Check whether more than half of the different values have the shape. */
bool profile_mostly(const struct profile *profile, enum shape shape);
/* Check whether there are values, and all have the shape. */
bool profile_only(const struct profile *profile, enum shape shape);
/* Check whether the values are few enough to be the choices of a form. */
bool profile_has_few(const struct profile *profile);
/* Check whether most values occur only once, as names and addresses do. */
bool profile_is_varied(const struct profile *profile);

/* Count the characters of a text in Chinese, Japanese or Korean script.  Return 0 if it has any
 * other character. */
size_t profile_east_asian(struct slice text);

#endif
