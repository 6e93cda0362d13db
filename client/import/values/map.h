/* SPDX-License-Identifier: MPL-2.0 */
/* map.h - which column is which field, as the operator says it in a plain file:
 *
 *     # field = column
 *     first_name = Nom de baptême
 *     phone = Tél. du matin
 *     nothing = Cotisation
 *     dates = dmy
 *     CD = Congo
 *
 * A column that the file does not name is understood as without a map.  The last lines are
 * for dates that could be read in two ways, and for what the list calls a country. */
#ifndef CHAPTERCTL_MAP_H
#define CHAPTERCTL_MAP_H

#include "client/import/values/dates.h"
#include "client/import/values/headers.h"
#include "client/import/values/names.h"

#define MAP_SIZE_MAX (64 * 1024)
#define MAP_REASON_SIZE 256

struct column_map {
    enum date_order dates;
    bool has_countries;
    size_t size;
    char text[MAP_SIZE_MAX]; /* lines without comments, each ended by a newline */
};

/* INVALID if a line is no "field = column", with the reason in a sentence. */
enum status map_read(struct slice text, struct column_map *out_map,
                     char out_reason[MAP_REASON_SIZE]) MUST_CHECK;
bool map_line_is_dates(struct slice line);
/* Its lines as one, for people: "name = Wer, joined = Seit", cut if there are many.  Returns
 * out. */
const char *map_summary(const struct column_map *map, char *out, size_t out_size);
/* What the map says of a column; false if it says nothing. */
bool map_find(const struct column_map *map, struct slice header, enum column_holds *out_holds);
/* The same of a cell that holds a country.  map may be NULL. */
bool map_country(const struct column_map *map, struct slice cell,
                 char out_code[NAMES_CODE_SIZE]);

#endif
