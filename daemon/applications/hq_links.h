/* SPDX-License-Identifier: MPL-2.0 */
/* hq_links.h - Find the members who are linked to a person at headquarters (HQ).
 *
 * The index is in memory, and follows the stored rows of every chapter at HQ, or of this
 * chapter.  Entries are only added, and each is compared with the store when it is found. */
#ifndef CHAPTERD_APPLICATIONS_HQ_LINKS_H
#define CHAPTERD_APPLICATIONS_HQ_LINKS_H

#include "daemon/own/id_table.h"
#include "proto/members/application.h"
#include "proto/members/link_rule.h"

struct node;

struct feed_links {
    struct id_table people;  /* a member who has or had a link -> hq_id, or zeros if unknown */
    struct id_table matched; /* hq_id -> such a member, if the id is not the derived one */
    struct links_read {
        uint32_t generation;
        uint64_t seq;
    } read[TIERS_PUBLISHED];
};

struct hq_links {
    struct feed_links feeds[ORIGINS_MAX];
    struct id_table chapters; /* HQ: hq_id -> the code of a chapter that has or had a link */
    /* hq_merges.c: how far HQ's feed has been read, and whether a member awaits an entry */
    uint64_t merges_epoch, merges_seq;
    bool merges_wait;
    bool merges_published; /* unpublished_merges_publish() has finished */
};

/* A chapter's member with the field "hq_link". */
struct linked_member {
    uint8_t id[ID_SIZE];
    bool matched; /* the id is not the derived one */
    enum member_status status;
    enum hq_link link;
    uint64_t version; /* 0 if there is none */
    uint64_t seq;
    struct link_state state;
};

/* Called at HQ for each person whose record or linked member may have changed. */
typedef enum status hq_links_visit(struct node *node, const uint8_t hq_id[ID_SIZE]);

void hq_links_done(struct hq_links *links);
/* Read some of the new rows.  Return AGAIN if more remain. */
enum status hq_links_update(struct node *node, hq_links_visit *visit) MUST_CHECK;
/* Note that this member has or had a link.  `hq_id` is zeros if it is unknown. */
enum status hq_links_add(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                         const uint8_t hq_id[ID_SIZE]) MUST_CHECK;
/* Read a member, if they are present and have a link to this person that may have ended. */
bool hq_links_get(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                  const uint8_t hq_id[ID_SIZE], struct linked_member *out);
/* Find the person's member in a feed.  Of several, the home wins, and then a current link. */
bool hq_links_find(struct node *node, uint32_t feed, const uint8_t hq_id[ID_SIZE],
                   struct linked_member *out);
/* Find a member of the person at this chapter other than `id`. */
bool hq_links_find_other(struct node *node, const uint8_t hq_id[ID_SIZE],
                         const uint8_t id[ID_SIZE], uint8_t other[ID_SIZE]);

#endif
