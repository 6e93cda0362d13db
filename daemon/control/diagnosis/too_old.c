/* SPDX-License-Identifier: MPL-2.0 */
/* too_old.c - Word the problem and the remedy for a peer that lacks a capability. */
#include "daemon/control/diagnosis/too_old.h"
#include "chapterd/version.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/values.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"

bool too_old_find(const struct node *node, const char *code, struct finding *out)
{
    const struct roster_node *place = roster_find(node, code);
    const uint32_t peer = feeds_find_peer(node, code);
    const char *lacks = peer == NO_PEER ? NULL : links_peer_lacks(node, peer);
    char version[VERSION_TEXT_SIZE];

    if (lacks == NULL || place == NULL || place->entry.state != CHAPTER_ENROLLED)
        return false;
    const uint32_t software = node->links->contacts[peer].software;

    finding_remedy(out, "at %s: install chapterd %s, then restart the daemon", code,
                   CHAPTERD_VERSION);
    finding_adds(out, "%s cannot sync with this node, because its software", code);
    if (software != 0)
        finding_adds(out, " (version %s)", value_version(software, version));
    return finding_is(out, CAUSE_TOO_OLD,
                      " is too old to support %s. No data is lost, and syncing resumes by "
                      "itself after an upgrade.",
                      lacks);
}
