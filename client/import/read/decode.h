/* SPDX-License-Identifier: MPL-2.0 */
/* decode.h - Choose the character encoding of a text file, or ask the user for it.
 *
 * open.c calls this module for CSV files and vCard files. */
#ifndef CHAPTERCTL_DECODE_H
#define CHAPTERCTL_DECODE_H

#include "client/import/state.h"

/* Make the import's input UTF-8. */
enum exit_code decode_file(struct import *import) MUST_CHECK;
/* Open the encoding of text that is not in Unicode.  --encoding decides, then the map, then the
 * text itself, then the sender's declaration.  The caller closes out_encoding. */
enum exit_code decode_choose(struct import *import, const struct csv_source *text,
                             struct csv_encoding *out_encoding) MUST_CHECK;

#endif
