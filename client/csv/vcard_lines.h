/* SPDX-License-Identifier: MPL-2.0 */
/* vcard_lines.h - Split a vCard file into properties, using a fixed amount of memory.
 *
 * vcard.c takes its input from this module, which unfolds lines, reads parameters and decodes
 * quoted-printable text.  It accepts the syntax of versions 2.1, 3.0 and 4.0. */
#ifndef CHAPTERCTL_VCARD_LINES_H
#define CHAPTERCTL_VCARD_LINES_H

#include "client/csv/encoding.h"
#include "client/csv/lines.h"

#define VCARD_LINE_SIZE_MAX (64 * 1024)
#define VCARD_NAME_SIZE 32
#define VCARD_RANK_NONE 101 /* PREF is 1 to 100 */

struct vcard_property {
    uint64_t line;
    char name[VCARD_NAME_SIZE]; /* in capitals, without its group; "" if the line has none */
    char charset[CSV_ENCODING_NAME_SIZE]; /* or "" */
    int rank;                             /* the lowest is preferred */
    char omitted_year[5];                 /* the year that stands for "unknown", or "" */
    uint8_t separator;                    /* between the parts of N, ADR or ORG */
    bool is_fax;
    bool is_voice;
    bool is_quoted; /* the value was quoted-printable */
    bool is_base64;
    bool is_cut;        /* the rest beyond VCARD_LINE_SIZE_MAX was skipped */
    struct slice value; /* with its backslash escapes; valid until the next property */
};

/* A zeroed struct with lines.source set and lines.line at 1 is ready. */
struct vcard_lines {
    struct csv_lines lines;
    struct csv_piece piece; /* read ahead */
    bool has_piece;
    bool is_version_2; /* set by the caller for the lines of such a card */
    size_t size;
    uint8_t text[VCARD_LINE_SIZE_MAX];
};

/* Read the next line that is not empty.  Return NOT_FOUND at the end, or IO with errno. */
enum status vcard_lines_next(struct vcard_lines *lines,
                             struct vcard_property *out_property) MUST_CHECK;

#endif
