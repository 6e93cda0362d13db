/* SPDX-License-Identifier: MPL-2.0 */
/* plan.h - what one row asks for: a new member, changes to a known one, or nothing.
 * Pure.  match.h has told before which member the row means. */
#ifndef CHAPTERCTL_PLAN_H
#define CHAPTERCTL_PLAN_H

#include "client/import/columns.h"

enum plan_mode {
    PLAN_UPDATE, /* cells with something in them overwrite */
    PLAN_FILL,   /* they only fill what is empty */
    PLAN_LEAVE   /* members that exist stay as they are */
};

enum plan_action { PLAN_ADD, PLAN_CHANGE, PLAN_SAME, PLAN_REJECT };

/* The most that the daemon takes for a field that it does not know. */
#define PLAN_UNKNOWN_SIZE_MAX 4096
/* Fields that a row may fill.  The rest is for fields that the member has and the file has
 * not. */
#define PLAN_FIELDS_MAX (RECORD_FIELDS_MAX - 8)
#define PLAN_REASON_SIZE 256

struct plan_change {
    size_t column;
    struct slice old; /* size 0: it had none */
    struct slice text;
};

struct plan {
    int32_t today; /* days since 1970, which the caller sets; 0: end dates are not looked at */
    enum plan_action action;
    char reason[PLAN_REASON_SIZE]; /* of a rejection */
    size_t change_count;           /* of an addition: its fields */
    struct plan_change changes[CSV_COLUMNS_MAX];
    size_t texts_size;
    uint8_t texts[CSV_ROW_SIZE_MAX]; /* those that differ from their cells */
};

/* old: for each column, the value that the member has (size 0: none); NULL if the row is a new
 * member.  Every cell that would be written is checked.  The changes point into row, old and
 * out_plan. */
void plan_row(const struct import_columns *columns, enum plan_mode mode,
              const struct csv_row *row, const struct slice *old, struct plan *out_plan);
/* PLAN_REJECT, for a reason that was found before. */
void plan_reject(struct plan *plan, const char *reason);

#endif
