/* SPDX-License-Identifier: MPL-2.0 */
/* vcard.h - Convert the contacts in a vCard file to CSV, one row for each card.
 *
 * import/read/open.c calls vcard_survey() and then vcard_write(), so that the rest of the
 * import reads only CSV.  Each row starts with the number of the line where its card begins.
 * Memory use does not depend on the file.  Photos and unknown properties are skipped. */
#ifndef CHAPTERCTL_VCARD_H
#define CHAPTERCTL_VCARD_H

#include "client/csv/encoding.h"

#define VCARD_REASON_SIZE 192
#define VCARD_UNDECLARED_SIZE (16 * 1024)

struct vcard_file {
    /* Set by the caller. */
    const struct csv_source *source;
    bool decoded; /* the source was converted from UTF-16, so CHARSET is outdated */

    /* Set by vcard_survey(). */
    uint32_t columns; /* one bit for each column that a card fills */
    uint64_t contacts;
    uint64_t groups; /* cards for a mailing list, a place or a thing; they give no row */
    size_t undeclared_size;
    uint8_t
        undeclared[VCARD_UNDECLARED_SIZE]; /* values that have no CHARSET and are not UTF-8 */

    char reason[VCARD_REASON_SIZE]; /* after INVALID */
};

/* Check the whole file.  Return INVALID if a card is incomplete or malformed, or if a value
 * that is imported has more than 64 KiB.  May return INTERRUPTED, NO_MEMORY, or IO with
 * errno. */
enum status vcard_survey(struct vcard_file *file) MUST_CHECK;
/* Write the header and the rows.  fallback is the encoding of the undeclared values.  The
 * results are those of vcard_survey().  The caller must check stream for write errors. */
enum status vcard_write(struct vcard_file *file, const struct csv_encoding *fallback,
                        FILE *stream) MUST_CHECK;

#endif
