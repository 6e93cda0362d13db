/* SPDX-License-Identifier: MPL-2.0 */
/* mailboxes.h - Visit one member for each e-mail address, for a newsletter service.
 *
 * Such a service knows addresses, not people.  An address gets no mail if any member who uses
 * it has mail=no, if all of them have left, or if HQ has revoked their chapter. */
#ifndef CHAPTERCTL_MAILBOXES_H
#define CHAPTERCTL_MAILBOXES_H

#include "client/import/match/own.h"

struct mailbox_counts {
    uint64_t without_address; /* members */
    uint64_t sharing;         /* members whose address is visited for another member */
    uint64_t unsubscribed;    /* addresses that get no mail */
};

bool mailboxes_wants_no_mail(struct slice member);
/* Visit the addresses that may get mail, or else the others, in the order of the members.  An
 * active member is preferred for a shared address.  Memory use is fixed. */
enum exit_code mailboxes_scan(struct session *session, const struct own_chapter *own,
                              bool subscribed, own_visit *visit, void *context,
                              struct mailbox_counts *out_counts) MUST_CHECK;

#endif
