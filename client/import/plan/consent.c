/* SPDX-License-Identifier: MPL-2.0 */
/* consent.c - Plan a change of nothing but the field "mail". */
#include "client/import/plan/consent.h"

#include "client/import/apply/bases.h"
#include "client/import/plan/cell_notices.h"
#include "client/import/plan/cells.h"
#include "proto/members/mirrored.h"
#include "proto/members/person.h"

/* Return the column "mail" if the row unsubscribes, and otherwise COLUMN_NONE. */
static size_t unsubscribes(const struct import *import, const struct csv_row *row)
{
    const size_t mail = import->columns.mail;

    return row->broken[0] == '\0' && mail_is_refused(columns_cell(row, mail)) ? mail
                                                                              : COLUMN_NONE;
}

/* Replace the plan by the unsubscription of this member. */
static enum status plan_for(struct import *import, const struct csv_row *row, uint64_t number,
                            struct import_member *out_member)
{
    const size_t mail = import->columns.mail;
    struct plan *plan = &import->plan;
    const enum status status = existing_get(&import->members, number, out_member);

    if (status != OK)
        return status;
    existing_values(out_member, &import->columns, import->values);
    plan_only_unsubscribe(plan, mail, import->values[mail]);
    plan->change_count = cells_judge_refusal(import, row, out_member);
    plan->action = plan->change_count == 0 ? PLAN_SAME : PLAN_CHANGE;
    return OK;
}

/* A mirror rejects the row, as a node without that member would. */
enum status consent_match_nameless(struct import *import, const struct csv_row *row,
                                   struct match_verdict *verdict,
                                   struct import_member *out_member)
{
    if (verdict->result != MATCH_NONE || !verdict->same_mailbox ||
        import->mode == PLAN_MIRROR || import->mode == PLAN_LEAVE ||
        unsubscribes(import, row) == COLUMN_NONE)
        return OK;
    verdict->result = MATCH_MEMBER;
    verdict->number = verdict->candidate;
    return plan_for(import, row, verdict->number, out_member);
}

enum status consent_keep_from_rejected(struct import *import, const struct csv_row *row,
                                       const struct match_verdict *verdict)
{
    const uint64_t number = verdict->same_mailbox ? verdict->candidate : verdict->number;
    struct import_member member;
    enum status status;

    /* Cells beyond the header show that the row's cells may be shifted.  A suspended chapter
     * has queued the unsubscription of a matched row already. */
    if (number == 0 || unsubscribes(import, row) == COLUMN_NONE ||
        (!verdict->same_mailbox && (import->mode == PLAN_LEAVE || import->suspended ||
                                    row->count > import->columns.count)))
        return OK;
    if ((status = plan_for(import, row, number, &member)) != OK ||
        (status = bases_note_row(import, row, &member)) != OK ||
        (status = cell_notices_add(import, row->line, &member)) != OK ||
        import->plan.action == PLAN_SAME)
        return status;
    notices_add(
        &import->notices, row->line, "mail", "unsubscribed",
        "the row is rejected, but its unsubscription holds. The member will get no more "
        "mail, even if the row turns out to be a different person");
    import->plan.mirrors = import->mode == PLAN_MIRROR && existing_is_mirrored(&member);
    return requests_add(&import->requests, row->line, REQUEST_CHANGE, member.id,
                        &import->columns, &import->plan);
}

bool consent_repeat(struct import *import, const struct csv_row *row,
                    const struct import_member *member)
{
    const size_t mail = unsubscribes(import, row);
    struct plan *plan = &import->plan;

    if (mail == COLUMN_NONE || import->mode == PLAN_MIRROR ||
        values_exported(import->row_values) || plan_change_of(plan, mail) != NULL ||
        !slice_is_text(existing_text(member, member->mirror_field), MIRRORED_NO_MAIL))
        return false;
    plan->changes[plan->change_count++] =
        (struct plan_change){ mail, SLICE_NONE, slice_of_text("no") };
    return true;
}
