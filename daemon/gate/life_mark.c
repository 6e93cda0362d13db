/* SPDX-License-Identifier: MPL-2.0 */
/* life_mark.c - Compare the mark with the end date beside it. */
#include "daemon/gate/life_mark.h"
#include "daemon/gate/policy.h"
#include "proto/members/life.h"

struct field_edit life_mark_end(struct write_scratch *scratch)
{
    struct field_edit end = fields_edit(scratch, "expires");

    if (end.old.size != 0 && end.text.size != 0)
        return end;
    const struct field_edit mark = fields_edit(scratch, LIFE_FIELD);
    /* A restore or an older version can leave a mark behind, which must not come back. */
    const bool was_valid = end.old.size == 0;

    end.text = life_end(end.text, mark.given || was_valid ? mark.text : SLICE_NONE);
    end.old = life_end(end.old, was_valid ? mark.old : SLICE_NONE);
    end.given |= !slice_equal(end.text, end.old);
    return end;
}

void life_mark_revert_end(struct write_scratch *scratch)
{
    fields_revert(scratch, "expires");
    fields_revert(scratch, LIFE_FIELD);
}

void life_mark_apply(struct write_scratch *scratch, const struct write_op *op)
{
    const struct field_edit mark = fields_edit(scratch, LIFE_FIELD);

    if (mark.text.size == 0 && !mark.given)
        return;
    const bool empties =
        (policy_of(op)->facts == FACTS_MIRRORED || op->source == FROM_ANSWER) &&
        value_is_removal(mp_map_get(op->fields, "expires"));

    if (empties || !life_is(life_mark_end(scratch).text))
        fields_drop(scratch, LIFE_FIELD);
    else if (policy_of(op)->facts != FACTS_RESTORED && !slice_equal(mark.text, mark.old))
        fields_set(scratch, LIFE_FIELD, slice_of_text("\xa3" LIFE_YES));
}
