/* SPDX-License-Identifier: MPL-2.0 */
/* standing.h - Tell whether HQ has shut this node's own chapter out.
 *
 * The other nodes close their links to a suspended or revoked chapter, so the chapter's roster
 * may be out of date.  A chapter that was offline sees only that HQ refuses its key.  A
 * suspended chapter never learns that it was revoked afterward. */
#ifndef CHAPTERD_TRUST_STANDING_H
#define CHAPTERD_TRUST_STANDING_H

struct node;

enum standing {
    STANDING_ENROLLED,
    STANDING_REFUSED, /* enrolled according to this node's roster, but HQ refuses its key */
    STANDING_SUSPENDED,
    STANDING_REVOKED
};

enum standing standing_of(const struct node *node);
/* Return the word for replies, which is empty for STANDING_ENROLLED. */
const char *standing_name(enum standing standing);
/* Return a clause such as "HQ has suspended this chapter". */
const char *standing_text(enum standing standing);

#endif
