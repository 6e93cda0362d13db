/* SPDX-License-Identifier: MPL-2.0 */
/* headers.h - Recognize what a column contains from its name.
 *
 * For example, "Courriel" is the e-mail address.  The import uses this module to find the
 * header row (open.c) and to assign columns to fields (layout.c).  The names are in the
 * section [column] of the language files. */
#ifndef CHAPTERCTL_HEADERS_H
#define CHAPTERCTL_HEADERS_H

#include "client/import/languages/vocabulary.h"

/* One row for each type of column: its constant and its name in a --map file.  A column that
 * holds a field has the name of that field. */
#define HOLDS_TABLE(X)                                                                         \
    X(HOLDS_OWN, "own")         /* a custom field under the column's name */                   \
    X(HOLDS_NOTHING, "nothing") /* ignored */                                                  \
    X(HOLDS_ID, "id")                                                                          \
    X(HOLDS_EXTERNAL_ID, "external_id")                                                        \
    X(HOLDS_KIND, "kind")                                                                      \
    X(HOLDS_NAME, "name")                                                                      \
    X(HOLDS_FIRST_NAME, "first_name")                                                          \
    X(HOLDS_MIDDLE_NAME, "middle_name")                                                        \
    X(HOLDS_LAST_NAME, "last_name")                                                            \
    X(HOLDS_SECOND_LAST_NAME, "second_last_name")                                              \
    X(HOLDS_ORGANIZATION_NAME, "organization_name")                                            \
    X(HOLDS_EMAIL, "email")                                                                    \
    X(HOLDS_COUNTRY, "country")                                                                \
    X(HOLDS_CITY, "city")                                                                      \
    X(HOLDS_LANGUAGE, "language")                                                              \
    X(HOLDS_PHONE, "phone")                                                                    \
    X(HOLDS_JOINED, "joined")                                                                  \
    X(HOLDS_EXPIRES, "expires")                                                                \
    X(HOLDS_STATUS, "status")                                                                  \
    X(HOLDS_NOTES, "notes")                                                                    \
    X(HOLDS_CHAPTER, "chapter")             /* a chapter's code, or a local group */           \
    X(HOLDS_MAIL, "mail")                   /* no: wants no mail */                            \
    X(HOLDS_OPT_OUT, "opt_out")             /* yes: wants no mail */                           \
    X(HOLDS_OPT_IN, "opt_in")               /* no: wants no mail */                            \
    X(HOLDS_UNSUBSCRIBED, "unsubscribed")   /* anything: wants no mail */                      \
    X(HOLDS_CLEANED, "cleaned")             /* anything: mail bounces */                       \
    X(HOLDS_GONE, "gone")                   /* yes: is no longer a member */                   \
    X(HOLDS_ENROLLED, "enrolled")           /* no: is not a member */                          \
    X(HOLDS_PAUSED, "paused")               /* yes: the membership is suspended */             \
    X(HOLDS_PAID, "paid")                   /* no: the fee is unpaid */                        \
    X(HOLDS_PAID_ON, "paid_on")             /* the date of the last payment */                 \
    X(HOLDS_LEFT_ON, "left_on")             /* the date on which the member left */            \
    X(HOLDS_CATEGORY, "category")           /* some of its values may not be members */        \
    X(HOLDS_TERM_START, "term_start")       /* start of a term, or a sign-up date */           \
    X(HOLDS_COUNTRY_GUESS, "country_guess") /* a newsletter program's guess */                 \
    X(HOLDS_RECORDED, "recorded")           /* when the row was written or changed */          \
    X(HOLDS_YEAR, "year")                   /* the membership year */                          \
    X(HOLDS_ROW_NUMBER, "row_number")                                                          \
    X(HOLDS_BIRTH_NAME, "birth_name")                                                          \
    X(HOLDS_NICKNAME, "nickname")                                                              \
    X(HOLDS_BIRTH_DATE, "birth_date")

#define X(holds, name) holds,
enum column_holds { HOLDS_TABLE(X) HOLDS_COUNT };
#undef X

static inline bool header_is_name(enum column_holds holds)
{
    return holds == HOLDS_NAME || holds == HOLDS_FIRST_NAME || holds == HOLDS_LAST_NAME;
}

const char *header_holds_name(enum column_holds holds);
/* Look up a name from a --map file.  Return false if it is not in the table. */
bool header_holds_of(const char *name, enum column_holds *out_holds);

enum header_match {
    HEADER_UNKNOWN,
    HEADER_DECORATED, /* a listed name with a number, a remark or a translation */
    HEADER_EXACT
};

struct header_meaning {
    enum column_holds holds; /* HOLDS_OWN: the name is unknown, or known as a custom field */
    int place;               /* rank among the synonyms; a lower rank wins */
    enum header_match match;
    bool ambiguous;     /* the name has further meanings */
    uint64_t languages; /* in which the name has this meaning; see vocabulary.h */
};
/* Find all meanings of a name, the usual one first.  Return their number. */
size_t header_meanings(struct slice header,
                       struct header_meaning out_meanings[VOCABULARY_MEANINGS_MAX]);
/* Return the usual meaning. */
struct header_meaning header_meaning(struct slice header);
/* Check whether a field's name usually has one of these meanings, such as "email phone".
 * Unlike header_meaning(), this is safe while another thread imports. */
bool header_usually_holds(const char *field, const char *lists);
#define HEADER_CONSENTS "opt_in opt_out"
/* Check whether a word of a name is in a list of the section [words].  "paymentMethod" has two
 * words. */
bool header_mentions(struct slice header, const char *list);
/* Return the languages of a header row: those in which two or more of its names are listed, not
 * counting names that English has too. */
uint64_t header_languages(const struct slice *names, size_t count);

#endif
