/* SPDX-License-Identifier: MPL-2.0 */
/* json_mp.h - JSON as the strict MessagePack of the control protocol, and back. */
#ifndef CHAPTERCTL_JSON_MP_H
#define CHAPTERCTL_JSON_MP_H

#include <jansson.h>

#include "proto/mp.h"

/* NULL without memory or if the value is not valid.  A number beyond 2^63 - 1 becomes a string
 * of its digits.  Binary values have no JSON form, and no command of chapterctl gets any. */
json_t *json_mp_read(struct slice value);
/* The same for what a record may hold: binary values become hexadecimal digits. */
json_t *json_mp_read_any(struct slice value);
/* False without memory or on a value that has no form there. */
bool json_mp_write(struct mp_writer *writer, const json_t *value);

#endif
