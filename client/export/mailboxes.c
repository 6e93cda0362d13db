/* SPDX-License-Identifier: MPL-2.0 */
/* mailboxes.c - Sort the members by address and rank, and keep the first of each address. */
#include "client/export/mailboxes.h"

#include <strings.h>

#include "client/base/interrupt.h"
#include "client/base/sorter.h"
#include "client/export/stable_scan.h"
#include "proto/record.h"
#include "proto/text_key.h"

/* The member with the lowest rank decides for the address. */
enum rank { RANK_NO_MAIL, RANK_ACTIVE, RANK_INACTIVE, RANK_LEFT };

struct scan {
    struct session *session;
    bool revoked;
    struct mailbox_counts *counts;
    struct spool members;
    struct sorter *by_address; /* the address's key, the rank, and the place in members */
    struct sorter *chosen;     /* places in members */
};

bool mailboxes_wants_no_mail(struct slice member)
{
    const struct slice mail = own_field(member, "mail");

    return mail.size == 2 && strncasecmp((const char *)mail.data, "no", 2) == 0;
}

static enum rank rank_of(struct slice member)
{
    const enum member_status status = member_status_of(own_field(member, "status"));

    if (mailboxes_wants_no_mail(member))
        return RANK_NO_MAIL;
    if (status == MEMBER_LEFT)
        return RANK_LEFT;
    return status == MEMBER_ACTIVE ? RANK_ACTIVE : RANK_INACTIVE;
}

static enum exit_code take_member(void *context, struct slice member)
{
    struct scan *scan = context;
    const struct slice address = own_field(member, "email");
    struct sort_record record = { .low = rank_of(member) };
    enum status status;

    if (address.size == 0) {
        scan->counts->without_address++;
        return EXIT_OK;
    }
    if (!text_key_normalised(address, &record.high))
        return stable_scan_report(scan->session, NO_MEMORY);
    if ((status = stable_scan_keep(&scan->members, member, &record.value)) == OK)
        status = sorter_add(scan->by_address, record);
    return status == OK ? EXIT_OK : stable_scan_report(scan->session, status);
}

static enum status choose(struct scan *scan, bool subscribed)
{
    struct sort_record record;
    uint64_t address = 0; /* no key is 0 */
    bool gets_mail = false;
    enum status status;

    while ((status = sorter_next(scan->by_address, &record)) == OK) {
        if (record.high == address) {
            scan->counts->sharing += gets_mail;
            continue;
        }
        address = record.high;
        gets_mail =
            !scan->revoked && (record.low == RANK_ACTIVE || record.low == RANK_INACTIVE);
        scan->counts->unsubscribed += !gets_mail;
        if (gets_mail == subscribed &&
            (status =
                 sorter_add(scan->chosen, (struct sort_record){ .value = record.value })) != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

static enum exit_code visit_chosen(struct scan *scan, bool subscribed, own_visit *visit,
                                   void *context)
{
    enum status status = choose(scan, subscribed);
    struct slice member = SLICE_NONE;
    struct sort_record record;

    while (status == OK && (status = sorter_next(scan->chosen, &record)) == OK &&
           (status = stable_scan_kept(&scan->members, record.value, &member)) == OK) {
        const enum exit_code exit_code = interrupted() ? EXIT_FAILED : visit(context, member);

        if (exit_code != EXIT_OK)
            return exit_code;
    }
    return status == NOT_FOUND ? EXIT_OK : stable_scan_report(scan->session, status);
}

enum exit_code mailboxes_scan(struct session *session, const struct own_chapter *own,
                              bool subscribed, own_visit *visit, void *context,
                              struct mailbox_counts *out_counts)
{
    struct scan scan = { .session = session, .revoked = own->revoked, .counts = out_counts };
    enum exit_code exit_code;

    *out_counts = (struct mailbox_counts){ 0 };
    if (sorter_new(SORTER_MEMORY, &scan.by_address) != OK ||
        sorter_new(SORTER_MEMORY, &scan.chosen) != OK)
        exit_code = stable_scan_report(session, NO_MEMORY);
    else if ((exit_code = stable_scan_members(session, own, "exporting", take_member, &scan)) ==
             EXIT_OK)
        exit_code = visit_chosen(&scan, subscribed, visit, context);
    sorter_free(&scan.by_address);
    sorter_free(&scan.chosen);
    spool_done(&scan.members);
    return exit_code;
}
