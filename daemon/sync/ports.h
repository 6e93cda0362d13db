/* SPDX-License-Identifier: MPL-2.0 */
/* ports.h - Tell a port that is unreachable on purpose from one that is blocked by accident.
 *
 * A node on port 443 need not offer its second port, and most proxies forbid every port but
 * 443. Neither deserves a warning in the log, in `status` or in `doctor` (R10.6). */
#ifndef CHAPTERD_SYNC_PORTS_H
#define CHAPTERD_SYNC_PORTS_H

#include "daemon/turn/links.h"

/* Check whether the trouble with that port of a dialled link needs no action. */
bool ports_trouble_is_expected(const struct link *link, enum transport_port port, bool to_hq);
/* Return the capabilities with which a hello describes this node's use of the peer's ports. */
uint32_t ports_capabilities(const struct link *link);
/* Note and log what a peer's hello says about this node's second port. */
void ports_on_hello(const struct node *node, struct link *link, uint32_t capabilities);

#endif
