/* SPDX-License-Identifier: MPL-2.0 */
/* routing.h - Answer a chapter's request for its applicants at headquarters (R29.5, R29.6).
 *
 * HQ waits until it holds the chapter's feed as of the request.  It then sends only the people
 * for whom that copy differs from their record. */
#ifndef CHAPTERD_APPLICATIONS_ROUTING_H
#define CHAPTERD_APPLICATIONS_ROUTING_H

#include "daemon/io/transport.h"
#include "proto/members/applicants.h"

struct link;
struct node;

struct routing {
    struct routing_request {
        bool open;
        transport_link link;
        struct applicants_range range;
    } requests[ORIGINS_MAX]; /* by feed: the latest one */
    uint32_t next;           /* the feed that is served first */
};

void routing_on_request(struct node *node, struct link *link, struct slice message);
/* Answer some of them.  The queue in answers.h must be empty.  Return AGAIN if more remain. */
enum status routing_serve(struct node *node) MUST_CHECK;

#endif
