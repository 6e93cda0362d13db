/* SPDX-License-Identifier: MPL-2.0 */
/* text_add.h - Append formatted text to a string in a buffer of fixed size.
 *
 * Use this instead of adding up the results of snprintf().  After a truncation, their sum lies
 * beyond the end of the buffer. */
#ifndef CHAPTERD_PROTO_TEXT_ADD_H
#define CHAPTERD_PROTO_TEXT_ADD_H

#include <stdbool.h>
#include <stddef.h>

/* Append to the NUL-terminated string in a buffer of `size` bytes.  Returns false if the
 * addition was truncated.  No argument may point into the buffer. */
__attribute__((format(printf, 3, 4))) bool text_add(char *text, size_t size, const char *format,
                                                    ...);
/* Append an item to a list, after the separator unless the list is empty. */
bool text_add_item(char *list, size_t size, const char *separator, const char *item);

#endif
