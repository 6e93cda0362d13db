/* SPDX-License-Identifier: MPL-2.0 */
/* life_words.h - Find the cells that say that a membership is for life.
 *
 * These are the end date, the status, the category, the class and a payment.  An export has
 * only the first, because its other columns do not say whether a life membership still runs.
 *
 * Only the main categories count: the first such column, those that the map chooses, and those
 * whose heading is about the membership.  The others are groups or roles. */
#ifndef CHAPTERCTL_LIFE_WORDS_H
#define CHAPTERCTL_LIFE_WORDS_H

#include "client/import/interpret/payments.h"

struct life_words {
    const struct reading *reading;
    const struct payments *payments;
    size_t end_at, entries_at; /* may be COLUMN_NONE */
    bool any; /* one of the counted values of the columns below has such a word */
    size_t count;
    size_t columns[CSV_COLUMNS_MAX]; /* those that may have one */
    bool is_main[CSV_COLUMNS_MAX];   /* the status, or a main category */
    struct memo known;
};

enum life_said {
    LIFE_UNSAID,
    LIFE_SAID_BESIDE, /* in another cell than the end date */
    LIFE_SAID_AS_END
};

/* Prepare a zeroed struct.  The pointers must stay valid.
 * entries_at is the column of paid_entries.h. */
void life_words_begin(struct life_words *words, const struct reading *reading,
                      const struct payments *payments, size_t entries_at);
/* Check whether `text` would say "for life" as this column's status, category or class. */
bool life_words_match(const struct life_words *words, size_t at, struct slice text);
enum life_said life_words_read(struct life_words *words, const struct csv_row *row);

#endif
