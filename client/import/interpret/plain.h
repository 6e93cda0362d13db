/* SPDX-License-Identifier: MPL-2.0 */
/* plain.h - Remove the differences between texts that a reader cannot see.
 *
 * Copying and pasting brings direction marks and zero-width characters, and East Asian
 * keyboards type full-width letters.  cell.c and date_parts.c call this module before they
 * interpret a text.  The result is never longer than the text. */
#ifndef CHAPTERCTL_PLAIN_H
#define CHAPTERCTL_PLAIN_H

#include "proto/base/mp.h"

#define PLAIN_SIZE 1024

/* Return true only if plain_name() and plain_code() would change nothing.  This is a quick
 * test, which fails for some plain texts. */
bool plain_already(struct slice text);

/* Reduce a name to one line with single spaces and composed accents.  Keep the joiners and
 * variation selectors that belong to a letter.  text must be shorter than PLAIN_SIZE. */
struct slice plain_name(struct slice text, uint8_t buffer[PLAIN_SIZE]);

/* Undo the escapes of web programs, such as &amp;, &#39;, &eacute; and \'.  The result is text
 * itself if it has none.  text must be shorter than PLAIN_SIZE. */
struct slice plain_unescape(struct slice text, uint8_t buffer[PLAIN_SIZE]);

enum plain_kind {
    PLAIN_LETTERS,
    PLAIN_DIGITS /* also convert the digits of other scripts, and special hyphens */
};
/* Drop all invisible characters from an address, a number or a keyword, and convert full-width
 * ones to ASCII.  The result is text itself, or is in buffer, which is as large as text. */
struct slice plain_code(struct slice text, enum plain_kind kind, uint8_t *buffer);

/* Check whether a program has replaced letters with question marks, as in "M?ller" or "????".
 * A question mark that expresses doubt, as in "Nora Petit (?)", does not count. */
bool plain_lost_letters(struct slice text);

#endif
