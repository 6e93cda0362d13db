/* SPDX-License-Identifier: MPL-2.0 */
/* joining.c - Compare the join date with today, and set the status and the mark. */
#include "daemon/gate/joining.h"
#include "daemon/gate/membership.h"
#include "daemon/gate/policy.h"
#include "daemon/own/batch.h"
#include "daemon/own/join_dates.h"
#include "daemon/records/today.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"
#include "proto/members/joining.h"

/* `raw` is MessagePack. */
static void set_old_status(struct write_scratch *scratch, const char *raw)
{
    for (size_t i = 0; i < scratch->field_count; i++)
        if (slice_is_text(scratch->fields[i].name, "status"))
            scratch->fields[i].old_raw = slice_of_text(raw);
}

bool joining_open(struct node *node, const struct write_op *op)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const struct field_edit mark = fields_edit(scratch, JOINING_FIELD);

    if (mark.old.size + mark.text.size == 0 || policy_of(op)->status == STATUS_EXACT)
        return false;
    const struct field_edit status = fields_edit(scratch, "status");
    const bool waited = mark.old.size != 0 && member_status_of(status.old) == MEMBER_PENDING;
    /* Choosing "pending" makes an applicant.  A record that only repeats it does not. */
    const bool repeats = waited && (!status.given || policy_of(op)->status == STATUS_CHANGED);
    const bool brings_mark = mark.given && mark.text.size != 0;

    if (waited)
        set_old_status(scratch, "\xa6"
                                "active");
    if (member_status_of(status.text) == MEMBER_PENDING && (repeats || brings_mark))
        fields_set_status(scratch, MEMBER_ACTIVE);
    return waited;
}

/* Without a clock, the member stays as they were.  The daily job puts that right. */
static bool joins_later(struct node *node, struct slice joined, bool waited)
{
    const int32_t latest = join_dates_latest();
    int32_t date;

    if (!date_parse(joined, &date))
        return false;
    return latest == 0 ? waited : date > latest && date > today_begun(node);
}

void joining_close(struct node *node, const struct write_op *op, bool waited,
                   struct write_result *result)
{
    struct write_scratch *scratch = &node->batch->scratch;
    const enum member_status status = member_status_of(fields_edit(scratch, "status").text);
    const struct field_edit joined = fields_edit(scratch, "joined");

    if (policy_of(op)->status == STATUS_EXACT) {
        if (status != MEMBER_PENDING)
            fields_drop(scratch, JOINING_FIELD);
        return;
    }
    if (waited) {
        set_old_status(scratch, "\xa7"
                                "pending");
        result->status_before = MEMBER_PENDING;
    }
    if (status != MEMBER_ACTIVE || !joins_later(node, joined.text, waited)) {
        fields_drop(scratch, JOINING_FIELD);
        return;
    }
    fields_set_status(scratch, MEMBER_PENDING);
    fields_set(scratch, JOINING_FIELD,
               slice_of_text("\xa3"
                             "yes"));
    result->status_after = MEMBER_PENDING;
    result->status_followed = false;
    if (!waited || joined.given || fields_edit(scratch, "status").given)
        result->warnings |= 1u << WARNING_JOINS_LATER;
}
