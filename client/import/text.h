/* SPDX-License-Identifier: MPL-2.0 */
/* text.h - Make the text of a cell safe to display.
 *
 * The rejects file, `export --diff` and the web UI's preview use this module for cells that may
 * not be valid UTF-8.  The header also includes the functions that trim and compare texts. */
#ifndef CHAPTERCTL_TEXT_H
#define CHAPTERCTL_TEXT_H

#include <jansson.h>

#include "proto/base/text_key.h"

/* Copy text to a valid UTF-8 string, replacing invalid bytes and NUL with U+FFFD.  The caller
 * frees the result.  Return NULL only if memory runs out. */
char *text_whole(struct slice text);
/* Do the same, but return a JSON string. */
json_t *text_json(struct slice text);
/* Check whether a message names a command or an option, which a page must not show. */
bool text_names_command(const char *text);

static inline bool text_is_digit(uint8_t byte)
{
    return byte >= '0' && byte <= '9';
}

#endif
