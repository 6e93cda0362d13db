/* SPDX-License-Identifier: MPL-2.0 */
/* format.h - Interpret the number formats of an .xlsx file (ECMA-376, 18.8.31).
 *
 * Only the format tells a date from a number.  It can also hold a part of a phone number or a
 * member number, such as a leading zero or "FR-". */
#ifndef CHAPTERCTL_FORMAT_H
#define CHAPTERCTL_FORMAT_H

#include "client/sheet/number.h"
#include "proto/base/mp.h"

#define FORMAT_CODE_MAX 255 /* as in Excel; a longer code is not rendered */

struct format {
    bool date;
    bool without_day; /* the date is shown as a month or a year */
    bool only_year;
    int zeros;        /* minimum number of digits: the format 0000 shows 639 as 0639 */
    const char *code; /* NULL if there is nothing to render */
};

/* Interpret a code such as "dd/mm/yyyy" or "0000000000".  The result points to code. */
struct format format_of_code(const char *code);
struct format format_built_in(uint64_t number);

/* Render a whole number, given by its digits, as the sheet shows it.  Return false if the
 * format is one for amounts, such as decimals or percent, or if the text is too long. */
bool format_digits(const char *code, const char *digits, char out_text[NUMBER_TEXT_SIZE]);
/* Render a text with the format's "@" section.  Return false if there is none, or if the text
 * is too long. */
bool format_text(const char *code, struct slice text, char out_text[NUMBER_TEXT_SIZE]);

#endif
