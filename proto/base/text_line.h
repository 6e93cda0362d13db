/* SPDX-License-Identifier: MPL-2.0 */
/* text_line.h - Write bytes as one line of text that people can send by mail, and read it back.
 *
 * The line is a prefix and the base64url, without padding, of the bytes and a checksum.  The
 * checksum is the first 4 bytes of their BLAKE2b-256.  Invitation tokens (token.h) and HQ's key
 * line (key_notice.h) have this form. */
#ifndef CHAPTERD_PROTO_TEXT_LINE_H
#define CHAPTERD_PROTO_TEXT_LINE_H

#include "proto/base/mp.h"

#define TEXT_LINE_CHECKSUM_SIZE 4

/* Append the checksum to the writer and format the line.  Returns TOO_LARGE if either does not
 * fit. */
enum status text_line_format(const char *prefix, struct mp_writer *writer, char *out_text,
                             size_t out_size) MUST_CHECK;
/* Copy text without its white space, since mail programs wrap long lines.  Returns false if it
 * does not fit. */
bool text_line_unwrap(struct slice text, char *out_text, size_t out_size);
/* Decode what follows the prefix into buffer.  Returns NULL, or why it is invalid. */
const char *text_line_decode(const char *text, uint8_t *buffer, size_t buffer_size,
                             struct slice *out_bytes);

#endif
