/* SPDX-License-Identifier: MPL-2.0 */
/* own.h - Download the members of this node's own chapter from the daemon.
 *
 * The import and the export use this module, which sends one members.list request for each page
 * of members.  The result includes the private fields, which other nodes never see. */
#ifndef CHAPTERCTL_OWN_H
#define CHAPTERCTL_OWN_H

#include "client/base/options.h"
#include "client/session/session.h"
#include "proto/members/outcome.h"

struct own_chapter {
    char code[CODE_SIZE];
    uint64_t members;    /* the number of members at the time of the request */
    uint64_t seq;        /* the sequence number of the chapter's newest change at that time */
    bool erased_unknown; /* after a restore, this node may not know about every erasure */
    bool doubts_list;    /* a list may have gone back together with this node */
    uint64_t nameless;   /* members whose name a restore has lost */
    bool suspended;      /* HQ has suspended this node's chapter */
    bool revoked;        /* HQ has revoked the chapter `code` */
    bool lacks_names;    /* HQ lacks some changes in tier hq of the chapter `code` */
    bool chapter_view;   /* set by the caller: list linked members as layers.h describes */
    bool other;          /* `code` is not this node's chapter */
};
/* Describe this node's chapter if code is NULL.  Only HQ may name another chapter, because
 * other nodes lack the names of its members. */
enum exit_code own_chapter(struct session *session, const char *code,
                           struct own_chapter *out_own) MUST_CHECK;

/* Get the classes that HQ has declared, without their votes. */
enum exit_code own_classes(struct session *session, struct classes *out_classes) MUST_CHECK;

/* Called with each member's map.  Any result other than EXIT_OK stops the listing, and the
 * callback must have reported the failure. */
typedef enum exit_code own_visit(void *context, struct slice member);
/* Visit all members in order of their sequence numbers.  A member that changes during the
 * listing may be visited twice.  Report any failure except an interruption.  After an
 * interruption, the result is EXIT_FAILED and interrupted() is true.  label is the text next to
 * the progress bar. */
enum exit_code own_members(struct session *session, const struct own_chapter *own,
                           const char *label, own_visit *visit, void *context) MUST_CHECK;

/* Like own_members(), but in order of id, so that edits cannot repeat a member or prolong the
 * walk. */
enum exit_code own_members_by_id(struct session *session, const struct own_chapter *own,
                                 const char *label, own_visit *visit, void *context) MUST_CHECK;

/* A summary of the members that own_members_like() skipped. */
struct own_others {
    /* False if members changed during the listing.  The caller must then start again with
     * own_members(). */
    bool counted;
    uint64_t active; /* the number of skipped members who are active; valid if counted */
    uint64_t groups[OUTCOME_GROUPS];
};
/* Like own_members(), but visit only the members that the filter `like` selects (wanted.h). */
enum exit_code own_members_like(struct session *session, const struct own_chapter *own,
                                const char *label, struct slice like, own_visit *visit,
                                void *context, struct own_others *out_others) MUST_CHECK;
/* Return a member's field, trimmed.  The text is empty if the member lacks the field. */
struct slice own_field(struct slice member, const char *name);
/* Report that this version does not understand the daemon's reply. */
enum exit_code own_malformed(struct session *session);

#endif
