/* SPDX-License-Identifier: MPL-2.0 */
/* undated_filter.h - Select the members whose end nobody has stated.
 *
 * These are this chapter's active members with neither an end date nor the mark of a life
 * member.  A linked member's end follows HQ's record, and a mirrored member's follows the list,
 * so they are left out.  HQ also leaves out its record of a chapter's life member, because a
 * date there would end that membership.  It lists the record if the chapter has set fee=hq. */
#ifndef CHAPTERD_CONTROL_SEARCH_UNDATED_FILTER_H
#define CHAPTERD_CONTROL_SEARCH_UNDATED_FILTER_H

#include "daemon/control/members/record.h"

struct request;

enum undated {
    UNDATED_NO,
    UNDATED_MIRRORED, /* a mirrored list has had the member */
    UNDATED_YES
};

enum undated undated_filter_judge(const struct record_view *member);
/* Check whether a member who was judged as `judged` passes the filter `least`. */
bool undated_filter_passes(struct node *node, enum undated least, enum undated judged,
                           const uint8_t id[ID_SIZE]);
/* Read the argument "undated", which may be absent.  Return the least value that passes. */
enum undated undated_filter_read(const struct request *request);

#endif
