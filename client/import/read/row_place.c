/* SPDX-License-Identifier: MPL-2.0 */
/* row_place.c - Look a row up again, so that no step has to carry its name and line along. */
#include "client/import/read/row_place.h"

#include "client/csv/reader.h"
#include "client/import/interpret/full_name.h"
#include "client/import/interpret/reading.h"
#include "client/import/state.h"
#include "client/output/json.h"

json_t *row_place_add(struct import *import, uint64_t row, json_t *object)
{
    char name[FULL_NAME_SHOWN_SIZE] = "";
    const struct csv_row *found;
    uint64_t line = row;

    if (row != 0 && import->row_values != NULL &&
        csv_reader_find(import->reader, &import->finder, row, &found, &line) == OK)
        full_name_show(values_reading(import->row_values)->survey, found, name);
    json_set_count(object, "line", line);
    json_set_count(object, "row", row);
    if (json_object_get(object, "name") == NULL)
        json_set_text(object, "name", name);
    if (strcmp(json_text(object, "name"), CSV_LOST) == 0) /* the cell was too large */
        json_set_text(object, "name", "");
    return object;
}
