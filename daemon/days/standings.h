/* SPDX-License-Identifier: MPL-2.0 */
/* standings.h - Say what a chapter's member was on a count date, for the choice of homes.
 *
 * HQ holds only the newest state of each row.  So a chapter notes its members' standings when
 * it counts, and sends them to HQ with its tally (R23.40).  draft.c writes these marks, and
 * home_revision.c reads them. */
#ifndef CHAPTERD_DAYS_STANDINGS_H
#define CHAPTERD_DAYS_STANDINGS_H

#include "daemon/own/id_table.h"
#include "daemon/own/year.h"

struct tally;

/* These values are signed and stored.  Of a person's rows in one chapter, the highest
 * decides. */
enum standing_level {
    STANDING_NONE,
    STANDING_LEFT,
    STANDING_PENDING,
    STANDING_LAPSED,
    STANDING_IN_GRACE,
    STANDING_PAID,
    STANDING_SUSPENDED,
    STANDING_COUNTED /* active and not linked, so the chapter's tally counts the person */
};

struct standing {
    enum standing_level level;
    bool has_end; /* the chapter may charge, and has an end date or a member for life */
};

struct standing_terms {
    struct year year; /* the chapter's */
    int32_t date;
    int32_t active_on;  /* `date`, except in an estimate */
    bool is_on_the_way; /* the rows are a dissolved chapter's, and `year` is the receiver's */
};

/* Get the standing of a row, given the person's active record at HQ. */
struct standing standings_of(const struct change *row, const struct change *record,
                             struct standing_terms terms);
/* Return a stand-in for an active record at HQ that is newer than any chapter's row.  Nothing
 * else in such a record bears on a standing. */
struct change standings_record(bool has_end_date);

/* Chapter: Note the standings together with the draft.  The turn must already be writing. */
enum status standings_note(struct node *node, int32_t date) MUST_CHECK;
enum status standings_forget(struct node *node, int32_t date) MUST_CHECK;
/* Add the noted standings to the tally's value in tier hq, which may be SLICE_NONE.  `*value`
 * then points into `buffer`. */
enum status standings_add(struct node *node, const struct tally *tally,
                          uint8_t buffer[RECORD_SIZE_MAX], struct slice *value) MUST_CHECK;

/* What a tally says about the standings.  It starts as zeros. */
struct standing_marks {
    uint64_t until; /* a changed row up to here has no standing unless it is marked */
    struct id_table table;
};

/* Read a tally's value in tier hq.  If it has marks, `*year` becomes the one at the count. */
enum status standings_read(struct slice value, struct year *year,
                           struct standing_marks *out) MUST_CHECK;
/* Get the standing of a row that has changed since the count.  `mark` is its roll_mark(), and
 * `seq` its present number.  Returns false if the marks do not tell. */
bool standings_find(const struct standing_marks *marks, const uint8_t mark[ID_SIZE],
                    uint64_t seq, bool hq_has_end_date, struct standing *out);
void standings_done(struct standing_marks *marks);

#endif
