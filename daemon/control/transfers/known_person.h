/* SPDX-License-Identifier: MPL-2.0 */
/* known_person.h - Accept a transfer, which may bring a person whom this chapter already has.
 *
 * transfers.c calls this module for the answers "accept" and "merge". */
#ifndef CHAPTERD_CONTROL_TRANSFERS_KNOWN_PERSON_H
#define CHAPTERD_CONTROL_TRANSFERS_KNOWN_PERSON_H

#include "daemon/control/transfers/transfer_reply.h"
#include "daemon/transfers/transfers.h"

struct merge;

/* Accept the transfer, or set the request's error.  With `merges`, the person is merged on
 * arrival with the member who has their e-mail address.  In a batch (how.families), that member
 * must have the same name too, and a person who matches nobody is accepted as usual. */
enum status known_person_accept(struct request *request, const struct transfer_view *view,
                                struct transfer_acceptance how, bool merges,
                                struct write_result *result) MUST_CHECK;
/* Plan the merge that the answer "merge" to this one transfer would make. */
enum status known_person_plan(struct request *request, const struct transfer_view *view,
                              struct merge *merge, struct write_result *out_result) MUST_CHECK;

#endif
