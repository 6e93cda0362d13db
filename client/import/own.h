/* SPDX-License-Identifier: MPL-2.0 */
/* own.h - the node's own chapter, and all of its members with their private fields. */
#ifndef CHAPTERCTL_OWN_H
#define CHAPTERCTL_OWN_H

#include "client/base/options.h"
#include "client/session/session.h"

struct own_chapter {
    char code[CODE_SIZE];
    uint64_t members; /* their number when the daemon was asked */
    uint64_t seq;
    bool erased_unknown; /* after a restore, this node may not know of all who were erased */
};
enum exit_code own_chapter(struct session *session, struct own_chapter *out_own) MUST_CHECK;

/* Called for each member's map.  Anything but EXIT_OK ends the walk; it must have been
 * reported. */
typedef enum exit_code own_visit(void *context, struct slice member);
/* Members come by ascending seq.  One that is changed meanwhile may come twice.  Failures have
 * been reported, except an interruption: EXIT_FAILED, and interrupted() is true. */
enum exit_code own_members(struct session *session, const struct own_chapter *own,
                           const char *label, own_visit *visit, void *context) MUST_CHECK;

struct own_others {
    bool counted; /* false: the daemon cannot pick, or members changed meanwhile; ask for all */
    uint64_t active;
};
/* The same for those whom "like" of members.list picks. */
enum exit_code own_members_like(struct session *session, const struct own_chapter *own,
                                const char *label, struct slice like, own_visit *visit,
                                void *context, struct own_others *out_others) MUST_CHECK;
/* Reports that this version does not understand the daemon's answer. */
enum exit_code own_malformed(struct session *session);

#endif
