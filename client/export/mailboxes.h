/* SPDX-License-Identifier: MPL-2.0 */
/* mailboxes.h - Visit one member for each e-mail address, for a newsletter service.
 *
 * Such a service knows addresses, not people.  An address gets no mail if any member who uses
 * it has mail=no, if all of them have left, or if HQ has revoked their chapter.
 *
 * A death is no unsubscription.  If a living member of another chapter uses the address, or one
 * who is on their way to this chapter, the address is in neither list. */
#ifndef CHAPTERCTL_MAILBOXES_H
#define CHAPTERCTL_MAILBOXES_H

#include "client/export/selection.h"
#include "client/export/stable_scan.h"

enum mailbox_choice {
    MAILBOXES_SUBSCRIBED,   /* the addresses that may get mail */
    MAILBOXES_UNSUBSCRIBED, /* the others */
    MAILBOXES_MEMBERSHIP    /* those for a notice such as a dues reminder, despite mail=no */
};

struct mailbox_counts {
    uint64_t without_address; /* members */
    uint64_t sharing;         /* members whose address is visited for another member */
    uint64_t unsubscribed;    /* addresses that are to be unsubscribed */
    /* The members whose addresses get no mail, by reason. */
    uint64_t opted_out, resigned, revoked;
};

/* Receive a member who gets no mail.  `reason` is the one of the counts that includes them. */
typedef void mailbox_skip(void *context, struct slice member, const uint64_t *reason);

bool mailboxes_wants_no_mail(struct slice member);
/* Visit the chosen addresses, in the order of the members.  An active member is preferred for a
 * shared address.  Memory use is fixed. */
enum exit_code mailboxes_scan(struct stable_scan *chapter, enum mailbox_choice choice,
                              own_visit *visit, void *context,
                              struct mailbox_counts *out_counts) MUST_CHECK;
/* Do the same for a selection.  An address also gets no mail if a member outside the selection,
 * in any chapter, uses it and has mail=no.  `skip` may be NULL. */
enum exit_code mailboxes_scan_selection(struct selection *selection, enum mailbox_choice choice,
                                        own_visit *visit, mailbox_skip *skip, void *context,
                                        struct mailbox_counts *out_counts) MUST_CHECK;

#endif
