/* SPDX-License-Identifier: MPL-2.0 */
/* totals.c - Build the JSON object with an import's counts. */
#include "client/import/totals.h"

#include "client/csv/reader.h"
#include "client/import/state.h"

json_t *totals_describe(const struct import *import)
{
    const struct import_counts *counts = &import->counts;
    const char separator[] = { csv_reader_separator(import->reader), '\0' };
    json_t *number =
        import->number == 0 ? json_null() : json_integer((json_int_t)import->number);

    return json_pack("{s:s, s:s, s:s, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:b, s:o, s:s?, s:I}",
                     "file", import->path, "encoding", import->input.encoding.name, "separator",
                     separator, "rows", (json_int_t)counts->rows, "added",
                     (json_int_t)counts->added, "changed", (json_int_t)counts->changed, "same",
                     (json_int_t)counts->same, "rejected", (json_int_t)counts->rejected,
                     "absent", (json_int_t)counts->absent, "lapsed", (json_int_t)counts->lapsed,
                     "applied", import->apply, "import_id", number, "rejects_file",
                     import->rejects.path, "removed", (json_int_t)counts->removed);
}
