/* SPDX-License-Identifier: MPL-2.0 */
/* class_filter.h - Select the members of one class, for "members.list" and "members.find".
 *
 * Only HQ and a member's own chapter see the class.  At any other node, everybody would seem to
 * have none.  So at a chapter, the filter covers only that chapter's members. */
#ifndef CHAPTERD_CONTROL_SEARCH_CLASS_FILTER_H
#define CHAPTERD_CONTROL_SEARCH_CLASS_FILTER_H

#include "proto/members/classes.h"

struct node;
struct request;

struct class_filter {
    bool wanted;
    struct classes declared;
    const struct member_class *chosen; /* in `declared`; NULL: the members without a class */
};

/* Read the argument "class", which may be absent, into a zeroed filter.  `*only` is the feed
 * that the request names, or NO_PEER, and is narrowed if need be.  Sets the request's error. */
enum status class_filter_read(struct request *request, struct class_filter *filter,
                              uint32_t *only) MUST_CHECK;
/* Check whether a wanted filter lacks changes.  At HQ, a class can arrive after its member. */
bool class_filter_is_incomplete(const struct class_filter *filter, const struct node *node,
                                uint32_t only);

#endif
