/* SPDX-License-Identifier: MPL-2.0 */
/* year_publish.h - Write the record of this node's settings, which own/year.h reads. */
#ifndef CHAPTERD_MEMBERS_YEAR_PUBLISH_H
#define CHAPTERD_MEMBERS_YEAR_PUBLISH_H

#include "daemon/own/year.h"

/* Return TOO_LARGE if the feed is full. */
enum status year_publish(struct node *node, struct year_settings own) MUST_CHECK;
/* Follow HQ's settings, and publish those that only the meta table has. */
void year_publish_turn(struct node *node);

#endif
