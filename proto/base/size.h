/* SPDX-License-Identifier: MPL-2.0 */
/* size.h - Parse sizes such as "256M", for command-line options and the configuration file. */
#ifndef CHAPTERD_PROTO_SIZE_H
#define CHAPTERD_PROTO_SIZE_H

#include <stdbool.h>
#include <stdint.h>

/* Parse a whole number with an optional suffix K, M, G or T (powers of 1,024).  Returns false
 * for any other text, and for sizes of 2^53 or more, which do not fit into JSON. */
bool size_parse(const char *text, uint64_t *out_bytes);

#endif
