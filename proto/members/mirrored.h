/* SPDX-License-Identifier: MPL-2.0 */
/* mirrored.h - Define the field that records what a member has from a mirrored list.
 *
 * A mirror must tell its own facts from those that were entered at the node.  The daemon writes
 * this mark (daemon/gate/mirror_mark.h), and the importer reads it. */
#ifndef CHAPTERD_PROTO_MIRRORED_H
#define CHAPTERD_PROTO_MIRRORED_H

#include "proto/record.h"

#define MIRRORED_FIELD FIELD_INTERNAL_PREFIX "mirrored"
/* The name on a node that has marks from a version before 1.1.0. */
#define MIRRORED_OLD_FIELD "mirrored"
/* The member has been in the list, and is removed when the list no longer has them. */
#define MIRRORED_YES "yes"
/* The same, and only the list has set mail=no, so the list can also take that back. */
#define MIRRORED_NO_MAIL "yes, with mail=no"

/* What daemon/gate/origin.h has noted.  "members.list" shows it under this key. */
#define ORIGIN_KEY FIELD_INTERNAL_PREFIX "origin"
/* ORIGIN_RECOVERED shows as ORIGIN_OUTSIDE, together with this key. */
#define RECOVERED_KEY FIELD_INTERNAL_PREFIX "recovered"
enum member_origin {
    ORIGIN_UNNOTED,
    ORIGIN_OUTSIDE,  /* the member did not come from a list */
    ORIGIN_LISTED,   /* the same, but a list has had the member since */
    ORIGIN_RECOVERED /* a recovery brought the member back without private fields, and no list
                        has had the member since */
};

static inline bool origin_is_unlisted(enum member_origin origin)
{
    return origin == ORIGIN_OUTSIDE || origin == ORIGIN_RECOVERED;
}

/* The last of the remembered lines of a list that was imported despite an open question. */
#define LIST_OPEN_NOTE "# open question"

static inline const char *mirrored_field(bool has_old_marks)
{
    return has_old_marks ? MIRRORED_OLD_FIELD : MIRRORED_FIELD;
}

#endif
