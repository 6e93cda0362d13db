/* SPDX-License-Identifier: MPL-2.0 */
/* forms.h - Describe the export formats: plain, excel, civicrm and mailchimp.
 *
 * A format (struct form) has the column names and values that the target program expects.
 * `export --for` and the web UI choose one, and export.c applies it to each member.  The module
 * does no I/O. */
#ifndef CHAPTERCTL_FORMS_H
#define CHAPTERCTL_FORMS_H

#include <stdbool.h>
#include <stddef.h>

#include "proto/mp.h"

struct form_column {
    const char *title;
    const char *field;                          /* exported unchanged; if NULL, use value */
    struct slice (*value)(struct slice member); /* computes or converts the value */
};

struct form {
    const char *name; /* the value of --for */
    bool workbook;    /* .xlsx, else CSV */
    bool others;      /* other fields get their own columns */
    size_t column_count;
    const struct form_column *columns;  /* NULL: the canonical ones */
    bool (*takes)(struct slice member); /* NULL: all members */
};

/* Find a format by name.  Return NULL if there is none. */
const struct form *form_of(const char *name);
/* Check whether a non-canonical field gets its own column. */
bool form_adds(const struct form *form, const char *field);
/* Return the member's value for one of form->columns. */
struct slice form_value(const struct form *form, size_t column, struct slice member);
/* Check for a phone number such as +33 6 39 98 12 34.  It is harmless as a formula, so other
 * programs get it without the leading ' that guards formulas. */
bool form_is_phone(struct slice text);

#endif
