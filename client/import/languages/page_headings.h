/* SPDX-License-Identifier: MPL-2.0 */
/* page_headings.h - Convert between field names and the headings of the web UI's Excel export.
 *
 * That export is read by people, so it has the words of the pages.  export.c writes them.  The
 * import recognizes such a file by the heading of its ids, and reads the headings back exactly.
 * In any other file, "Amount paid" is just a custom field. */
#ifndef CHAPTERCTL_PAGE_HEADINGS_H
#define CHAPTERCTL_PAGE_HEADINGS_H

#include "client/csv/row.h"
#include "proto/members/classes.h"
#include "proto/record.h"

#define PAGE_HEADING_SIZE (2 * FIELD_NAME_MAX)

/* Return a field's heading in the current language.  A custom field keeps its name, with a
 * remark if that could be taken for another heading. */
struct slice page_heading_of(const char *field, char buffer[PAGE_HEADING_SIZE]);
/* Return a status or a kind in the pages' words, which the importer's vocabulary has.  Return
 * any other value unchanged. */
struct slice page_value_of(const char *field, struct slice value,
                           const struct classes *classes);
/* Return the code of the language in which the web UI has written this header row, or NULL. */
const char *page_headings_language(const struct csv_row *header);
/* Return the field that a heading stands for.  If `language` is NULL, that is the heading. */
struct slice page_heading_field(const char *language, struct slice heading);

#endif
