/* SPDX-License-Identifier: MPL-2.0 */
/* suspended.c - Split a row's unsubscription from its other changes. */
#include "client/import/plan/suspended.h"

#include "client/base/language.h"
#include "client/output/report.h"
#include "proto/members/person.h"

enum status suspended_check_row(struct import *import, const struct csv_row *row,
                                const struct import_member *member)
{
    struct plan *plan = &import->plan;
    const struct plan_change *mail;
    enum status status;
    bool alone;

    if (!import->suspended || (plan->action != PLAN_ADD && plan->action != PLAN_CHANGE))
        return OK;
    mail = plan_change_of(plan, import->columns.mail);
    if (plan->action == PLAN_ADD || mail == NULL || !mail_is_refused(mail->text)) {
        import->suspended_rows++;
        plan_reject(plan, N_("HQ has suspended this chapter, so only unsubscriptions of its "
                             "members can be imported"));
        return OK;
    }
    alone = plan->change_count == 1;
    plan_only_unsubscribe(plan, mail->column, mail->old);
    if (alone)
        return OK;
    status = requests_add(&import->requests, row->line, REQUEST_CHANGE, member->id,
                          &import->columns, plan);
    plan_reject(plan,
                N_("HQ has suspended this chapter, so only the unsubscription in this row "
                   "is imported"));
    return status;
}

enum exit_code suspended_check(const struct import *import)
{
    const bool lapses = import->mode == PLAN_MIRROR
                            ? requests_count(&import->requests, REQUEST_REMOVE) > 0
                            : import->lapse && import->counts.absent > 0;

    if (!import->suspended)
        return EXIT_OK;
    if (!lapses && (import->suspended_rows == 0 || requests_total(&import->requests) > 0)) {
        if (requests_total(&import->requests) > 0)
            report_notice(import->options,
                          "HQ has suspended this chapter, so HQ's mailing lists keep the "
                          "unsubscribed addresses until the suspension ends");
        return EXIT_OK;
    }
    report_error(import->options,
                 "contact HQ, and import the file when the suspension has ended",
                 "HQ has suspended this chapter, so only unsubscriptions can be imported. "
                 "Nothing was changed");
    return EXIT_FAILED;
}
