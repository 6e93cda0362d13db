/* SPDX-License-Identifier: MPL-2.0 */
/* answers.h - Derive each person's answers and home at headquarters (R29.7, R29.8).
 *
 * Both follow from the person's record and from the copies of the chapters' feeds, so nothing
 * else is stored.  The home is only a label, because HQ decides the bills on each count
 * date. */
#ifndef CHAPTERD_APPLICATIONS_ANSWERS_H
#define CHAPTERD_APPLICATIONS_ANSWERS_H

#include "daemon/own/id_table.h"

struct node;

struct answers {
    struct id_table queue; /* the people to look at, as keys in order of arrival */
    uint32_t next;
};

void answers_done(struct answers *answers);
enum status answers_queue(struct node *node, const uint8_t hq_id[ID_SIZE]) MUST_CHECK;
/* Look at some of the queued people.  The index in hq_links.h must be complete.  Return AGAIN
 * if more remain, and REFUSED if members may not change now. */
enum status answers_slice(struct node *node) MUST_CHECK;

#endif
