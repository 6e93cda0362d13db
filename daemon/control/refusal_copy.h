/* SPDX-License-Identifier: MPL-2.0 */
/* refusal_copy.h - Keep a refusal until its reply is sent, and write its keys.
 *
 * A map's keys must be sorted, so the caller writes each key at its place among the others. */
#ifndef CHAPTERD_CONTROL_REFUSAL_COPY_H
#define CHAPTERD_CONTROL_REFUSAL_COPY_H

#include "proto/base/date.h"
#include "proto/record.h"
#include "proto/refusal.h"

#define REFUSAL_SIZE_MAX 256 /* bytes that the keys take in a reply */

struct refusal_copy {
    const char *cause; /* NULL: the refusal has no cause code */
    char field[FIELD_NAME_MAX + 1];
    char chapter[CODE_SIZE];
    char date[DATE_TEXT_SIZE];
    char member[UUID_TEXT_SIZE];
    uint64_t limit;
};

struct refusal_copy refusal_copy_of(struct refusal refusal);
/* Write the key "cause", "field" or "values", unless it would be empty. */
void refusal_write_cause(struct mp_writer *writer, const struct refusal_copy *refusal);
void refusal_write_field(struct mp_writer *writer, const struct refusal_copy *refusal);
void refusal_write_values(struct mp_writer *writer, const struct refusal_copy *refusal);

#endif
