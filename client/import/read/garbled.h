/* SPDX-License-Identifier: MPL-2.0 */
/* garbled.h - Repair text that another program decoded with the wrong encoding (mojibake).
 *
 * For example, "ZoÃ©" becomes "Zoé".  The import applies this module to the header and to every
 * row before it interprets them. */
#ifndef CHAPTERCTL_GARBLED_H
#define CHAPTERCTL_GARBLED_H

#include "client/csv/row.h"
#include "client/import/memo.h"
#include "client/import/notices.h"

/* A zeroed struct is ready to use. */
struct garbled {
    uint64_t whole; /* number of intact non-ASCII cells */
    bool any;       /* a cell was repaired, or seems garbled */
    bool off;       /* do not repair anything */
    uint64_t told;  /* notices were added up to this line */
    struct memo intact;
    struct csv_row row;
    uint8_t texts[CSV_ROW_SIZE_MAX];
    uint8_t again[CSV_ROW_SIZE_MAX];
};

/* Return the repaired row, which is valid until the next call, or row itself if nothing was
 * garbled.  Add one notice for each repaired cell.  If notices is NULL, only count the
 * cells. */
const struct csv_row *garbled_repair(struct garbled *garbled, const struct csv_row *row,
                                     struct notices *notices);
/* Write the original of a garbled text to out, which must hold text.size bytes.  Return false
 * if the text is not garbled. */
bool garbled_text(struct slice text, uint8_t *out, size_t *out_size);

#endif
