/* SPDX-License-Identifier: MPL-2.0 */
/* forms.h - what each program reads of a member: its names of columns, and its own words.
 * Pure. */
#ifndef CHAPTERCTL_FORMS_H
#define CHAPTERCTL_FORMS_H

#include <stdbool.h>
#include <stddef.h>

#include "proto/mp.h"

struct form_column {
    const char *title;
    const char *field;                          /* that goes out as it is; NULL: */
    struct slice (*value)(struct slice member); /* made of several, or translated */
};

struct form {
    const char *name; /* after --for */
    bool workbook;    /* .xlsx, else CSV */
    bool others;      /* fields that no column stands for get one of their own */
    size_t column_count;
    const struct form_column *columns;  /* NULL: the canonical ones */
    bool (*takes)(struct slice member); /* NULL: everybody */
};

/* NULL if there is none. */
const struct form *form_of(const char *name);
/* Does a field beyond the canonical ones get a column of its own? */
bool form_adds(const struct form *form, const char *field);
/* Of a column of form->columns. */
struct slice form_value(const struct form *form, size_t column, struct slice member);
/* A phone number such as +33 6 39 98 12 34: no spreadsheet can run it, so other programs get it
 * without a mark. */
bool form_is_phone(struct slice text);

#endif
