/* SPDX-License-Identifier: MPL-2.0 */
/* search_key.h - Turn a field's value into a key that sorts as people expect.
 *
 * Keys are compared with strcmp().  Case, accents and punctuation do not matter, and a run of
 * digits is compared as a number, so "M-2" comes before "M-10" and ISO dates are in order.  The
 * chapter's custom fields have no declared format, so amounts and local dates are recognized in
 * them as well.  search_entry.c makes the keys when it indexes a member. */
#ifndef CHAPTERD_CONTROL_SEARCH_SEARCH_KEY_H
#define CHAPTERD_CONTROL_SEARCH_SEARCH_KEY_H

#include "proto/base/mp.h"

#define SEARCH_KEY_SIZE 255 /* the rest of a longer value does not affect the order */

/* How to read a date that ends with its year. */
enum search_date_order {
    SEARCH_NOT_LOCAL_DATE,
    SEARCH_DAY_FIRST,   /* 31/01/2027 */
    SEARCH_MONTH_FIRST, /* 01/31/2027 */
    SEARCH_EITHER_FIRST /* 01/02/2027: a second key, with the month first, follows the NUL */
};

struct search_key {
    enum search_date_order date_order;
    size_t size; /* with the final NUL */
    char text[SEARCH_KEY_SIZE];
};

/* Make the key of a standard field.  Only a blank value gives the key "". */
void search_key_of_text(struct slice value, struct search_key *out_key);
/* Make the key of a custom field. */
void search_key_of_own(struct slice value, struct search_key *out_key);

#endif
