/* SPDX-License-Identifier: MPL-2.0 */
/* row_place.h - Say where a row is, for the message about it.
 *
 * An import knows each row by the number that a spreadsheet shows (csv/row.h).  Every view
 * calls this module to add the person's name, and the line of the file that programs read. */
#ifndef CHAPTERCTL_ROW_PLACE_H
#define CHAPTERCTL_ROW_PLACE_H

#include <jansson.h>
#include <stdint.h>

struct import;

/* Add the keys "row" and "line" to an object, and "name" unless it has one.  The name is empty
 * if the row has none, and row 0 stands for the whole file.  Return the object, which may be
 * NULL.  Each call with a lower row than the last one reads the file again. */
json_t *row_place_add(struct import *import, uint64_t row, json_t *object);

#endif
