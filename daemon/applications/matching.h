/* SPDX-License-Identifier: MPL-2.0 */
/* matching.h - Find the chapter's own row of a person who has joined at headquarters (R29.14).
 *
 * intake.c looks for it when the application arrives, and endings.c afterward, so it does not
 * matter which came first. */
#ifndef CHAPTERD_DAEMON_MATCHING_H
#define CHAPTERD_DAEMON_MATCHING_H

#include "daemon/applications/hq_links.h"
#include "daemon/gate/member_index.h"

/* The kinds of key by which a new applicant is compared with the members. */
#define MATCHING_KEYS (MEMBER_KEY(BY_PERSON) | MEMBER_KEY(BY_ADDRESS) | MEMBER_KEY(BY_NAME))

/* Get the only member of a search who has no link.  With `or_ended`, an ended link counts as
 * none.  Return NOT_FOUND unless there is exactly one. */
enum status matching_find(struct member_search *search, bool or_ended,
                          uint8_t out_id[ID_SIZE]) MUST_CHECK;
/* Merge a member with a second row of the same person, or ask the operator about a near match.
 * Return REFUSED if members may not change now. */
enum status matching_follow(struct node *node, const struct linked_member *member,
                            const uint8_t hq_id[ID_SIZE]) MUST_CHECK;
/* Ask HQ again if a member now has one of the keys for which intake.h found nobody. */
enum status matching_check_keys(struct node *node, const struct id_table *keys) MUST_CHECK;

#endif
