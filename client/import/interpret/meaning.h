/* SPDX-License-Identifier: MPL-2.0 */
/* meaning.h - Tell what one value says about membership and about consent to mail.
 *
 * The same word means different things in different columns: "yes" ends the mail under "Do not
 * email" and the membership under "Deceased".  status_columns.c calls this module for each
 * different value of such a column, and asks about the values that are not understood. */
#ifndef CHAPTERCTL_MEANING_H
#define CHAPTERCTL_MEANING_H

#include "client/import/interpret/distinct.h"
#include "client/import/languages/choices.h"
#include "client/import/questions/map.h"

/* A column, and the values that change the meaning of its other values. */
struct meaning_column {
    enum column_holds holds;
    struct slice name;
    const struct column_map *map; /* may be NULL */
    uint64_t unit;                /* of its amounts, see amounts.h */
    bool has_ticks;               /* so a cross means no */
    bool has_letter_o;            /* so an x may mean no */
    bool has_mail_state;          /* so "confirmed" is about mail too */
    bool has_subscribed;
    bool any_text;      /* any remark counts as yes, as in a reason for unsubscribing */
    bool answered;      /* the map says of some categories whether they are members */
    bool of_newsletter; /* a status column that describes subscriptions */
};
struct meaning_column meaning_column_of(enum column_holds holds, struct slice name,
                                        const struct column_map *map,
                                        const struct distinct *values);

struct meaning {
    bool understood;
    bool kind_open;            /* a question about this category's kind of member is open */
    enum choice_answer answer; /* to the question that the column's name asks */
    enum member_status status; /* MEMBER_NONE: the value does not set one */
    bool died;                 /* which is why the status is MEMBER_LEFT */
    bool no_mail;
    bool removed; /* a newsletter program removed the address because mail bounces */
};
/* text must not be empty. */
struct meaning meaning_of(const struct meaning_column *column, struct slice text);
/* Return the kind of member that the map gives a category. */
enum member_kind meaning_kind(const struct meaning_column *column, struct slice text);
/* Return only what the map says about the text, which may be empty. */
struct meaning meaning_in_map(const struct meaning_column *column, struct slice text);

/* Return the right side of a map line that explains a value in this column only, such as "no in
 * Paid".  For an empty value, it is "empty cells in Paid". */
#define MEANING_PHRASE_SIZE 320
struct slice meaning_phrase(const struct meaning_column *column, struct slice value,
                            char buffer[MEANING_PHRASE_SIZE]);

/* Check whether such a column is about mail rather than membership. */
bool meaning_is_consent(enum column_holds holds);
/* Check for an opt-in or opt-out column, such as "Newsletter" or "Do not email". */
bool meaning_is_choice(enum column_holds holds);
/* Check whether yes is the usual answer in such a column, as in "Paid" or "Newsletter". */
bool meaning_expects_yes(enum column_holds holds);

#endif
