/* SPDX-License-Identifier: MPL-2.0 */
/* forms.h - Describe the export formats: plain, Excel, CiviCRM and Mailchimp.
 *
 * A format (struct form) has the column names and values that the target program expects.
 * `export --for` and the web UI choose one, and export.c applies it to each member.  The module
 * does no I/O. */
#ifndef CHAPTERCTL_FORMS_H
#define CHAPTERCTL_FORMS_H

#include <stdbool.h>
#include <stddef.h>

#include "proto/base/mp.h"

struct form_column {
    const char *title;
    const char *field;                          /* exported unchanged; if NULL, use value */
    struct slice (*value)(struct slice member); /* computes or converts the value */
    bool fixed; /* a custom field with this title does not replace the value */
};

enum form_rows {
    FORM_MEMBERS,     /* one row for each member */
    FORM_SUBSCRIBED,  /* one row for each e-mail address that may get mail */
    FORM_UNSUBSCRIBED /* one row for each other e-mail address */
};

struct form {
    const char *name; /* the value of --for */
    bool workbook;    /* .xlsx, else CSV */
    bool others;      /* other fields get their own columns */
    size_t column_count;
    const struct form_column *columns; /* NULL: the canonical ones */
    enum form_rows rows;
    bool (*takes)(struct slice member); /* NULL: all members */
    /* The export reports the members for which these hold.  Both may be NULL. */
    bool (*belongs_apart)(struct slice member); /* cannot share a file with the others */
    bool (*substitutes_date)(
        struct slice member); /* gets a start date that is not a join date */
};

#define FORM_NAMES                                                                             \
    "plain, excel, civicrm, civicrm-individuals, civicrm-organizations, mailchimp, "           \
    "mailchimp-unsubscribed"

/* Find a format by name.  Return NULL if there is none. */
const struct form *form_of(const char *name);
/* Check whether a non-canonical field gets its own column. */
bool form_adds(const struct form *form, const char *field);
/* Return the member's value for one of form->columns. */
struct slice form_value(const struct form *form, size_t column, struct slice member);

#endif
