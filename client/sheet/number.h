/* SPDX-License-Identifier: MPL-2.0 */
/* number.h - Convert a spreadsheet's numbers and dates to text.
 *
 * xlsx.c and ods.c call this module for numeric cells.  The cell's format decides whether the
 * number is a date and whether it has leading zeros. */
#ifndef CHAPTERCTL_NUMBER_H
#define CHAPTERCTL_NUMBER_H

#include <stdbool.h>
#include <stddef.h>

#define NUMBER_TEXT_SIZE 64

/* The parts of a number format that matter for an import. */
struct number_format {
    bool date;
    int zeros; /* minimum number of digits: the format 0000 shows 639 as 0639 */
};

/* Interpret a format code such as "dd/mm/yyyy" or "0000000000", or the number of a built-in
 * format. */
struct number_format number_format_of(const char *code);
struct number_format number_format_known(int number);

/* Format text, which is a number as stored in the file.  since_1904 is set for workbooks that
 * count days from 1904.  Return false if text is not a number. */
bool number_read(const char *text, struct number_format format, bool since_1904,
                 char out_text[NUMBER_TEXT_SIZE]);

#endif
