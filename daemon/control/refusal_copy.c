/* SPDX-License-Identifier: MPL-2.0 */
/* refusal_copy.c - Copy a refusal's texts, and encode them. */
#include "daemon/control/refusal_copy.h"

/* Leave out a text that does not fit, because cutting it could split a character. */
static void copy(const char *text, char *out, size_t out_size)
{
    if (text == NULL || !slice_copy_text(slice_of_text(text), out, out_size))
        out[0] = '\0';
}

struct refusal_copy refusal_copy_of(struct refusal refusal)
{
    struct refusal_copy kept = { .cause = refusal.cause, .limit = refusal.limit };

    copy(refusal.field, kept.field, sizeof kept.field);
    copy(refusal.chapter, kept.chapter, sizeof kept.chapter);
    copy(refusal.date, kept.date, sizeof kept.date);
    copy(refusal.member, kept.member, sizeof kept.member);
    return kept;
}

void refusal_write_cause(struct mp_writer *writer, const struct refusal_copy *refusal)
{
    if (refusal->cause != NULL)
        mp_write_key_text(writer, "cause", refusal->cause);
}

void refusal_write_field(struct mp_writer *writer, const struct refusal_copy *refusal)
{
    if (refusal->field[0] != '\0')
        mp_write_key_text(writer, "field", refusal->field);
}

void refusal_write_values(struct mp_writer *writer, const struct refusal_copy *refusal)
{
    if (refusal->chapter[0] == '\0' && refusal->date[0] == '\0' && refusal->limit == 0 &&
        refusal->member[0] == '\0')
        return;
    mp_write_text(writer, "values");
    const size_t map = mp_map_begin(writer);
    if (refusal->chapter[0] != '\0')
        mp_write_key_text(writer, "chapter", refusal->chapter);
    if (refusal->date[0] != '\0')
        mp_write_key_text(writer, "date", refusal->date);
    if (refusal->limit != 0)
        mp_write_key_uint(writer, "limit", refusal->limit);
    if (refusal->member[0] != '\0')
        mp_write_key_text(writer, "member", refusal->member);
    mp_map_end(writer, map);
}
