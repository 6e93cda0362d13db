/* SPDX-License-Identifier: MPL-2.0 */
/* expected.c - Compare expected values with a member's fields in all tiers.  A missing field
 * equals an empty one. */
#include "daemon/gate/expected.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/turn/state.h"
#include "proto/base/mp_fields.h"
#include "proto/members/joining.h"
#include "proto/members/life.h"

/* Read a value that is text, nil or missing.  Return false for any other type. */
static bool read_text(struct slice raw, struct slice *out_text)
{
    struct mp_reader reader;

    mp_reader_init_validated(&reader, raw);
    *out_text = SLICE_NONE;
    if (raw.size == 0 || mp_peek(&reader) == MP_NIL)
        return true;
    if (mp_peek(&reader) != MP_STR)
        return false;
    *out_text = mp_read_str(&reader, RECORD_SIZE_MAX);
    return true;
}

static bool field_holds(struct node *node, struct slice name, struct slice raw,
                        struct write_result *result)
{
    const struct slice *old = node->batch->scratch.old;
    struct slice text;

    if (fields_is_supplied(name) || slice_is_text(name, "updated"))
        return fields_fail(result, INVALID, name,
                           "is set automatically and cannot be expected");
    if (!read_text(raw, &text))
        return fields_fail(result, INVALID, name, "the expected value must be text or null");
    (void)read_text(history_field(old, name), &result->found);
    if (life_is(text) && slice_is_text(name, "expires"))
        result->found = life_end(result->found, history_text(old, LIFE_FIELD));
    if (slice_is_text(name, "status") && member_status_of(text) == MEMBER_ACTIVE)
        result->found = joining_listed_status(result->found, history_text(old, JOINING_FIELD));
    result->conflict = !slice_equal(result->found, text);
    return !result->conflict || fields_refuse(result, REFUSAL("conflict"), REFUSED, name,
                                              "does not have the expected value");
}

bool expected_holds(struct node *node, struct slice expected, struct write_result *out_result)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    struct mp_fields field = mp_fields_of(expected, SIZE_MAX, RECORD_SIZE_MAX);

    if (!scratch->exists || scratch->removed || scratch->type != RECORD_MEMBER)
        return fields_refuse(out_result, REFUSAL("no-member"), NOT_FOUND, SLICE_NONE,
                             "this chapter has no member with that id");
    if (field.left > RECORD_FIELDS_MAX)
        return fields_refuse(out_result, REFUSAL("too-many-fields"), TOO_LARGE, SLICE_NONE,
                             "\"expect\" has too many fields for one member");
    while (mp_fields_next(&field))
        if (!field_holds(node, field.name, field.raw, out_result))
            return false;
    return mp_reader_finish(&field.reader) == OK ||
           fields_fail(out_result, INVALID, SLICE_NONE,
                       "\"expect\" must be a map of text values");
}
