/* SPDX-License-Identifier: MPL-2.0 */
/* breakdown.h - Divide a chapter's counted members by class, kind, link and expiry.
 *
 * A tally has only three figures.  Its breakdown is a second signed statement, from which dues
 * by class and the number of voters follow (PROTOCOL.md, R23.25). */
#ifndef CHAPTERD_PROTO_BREAKDOWN_H
#define CHAPTERD_PROTO_BREAKDOWN_H

#include "proto/envelope.h"
#include "proto/members/terms.h"

/* A chapter signs at most 1 + CLASSES_MAX lines.  A sum over chapters that knew different
 * classes can have more. */
#define BREAKDOWN_LINES_MAX (3 * CLASSES_MAX)
#define BREAKDOWN_LINKS (HQ_LINK_EXTRA + 1)

struct breakdown {
    bool known; /* otherwise the only line has the tally's figures, and nobody has expired */
    size_t count;
    struct breakdown_line {
        char name[CLASS_NAME_SIZE]; /* "" for members without a class */
        uint32_t active[KINDS];
        uint32_t expired[KINDS]; /* those of them whose end date was before the count date */
        /* The linked members among them (application.h). */
        struct breakdown_part {
            uint32_t active, expired;
        } home[KINDS], extra[KINDS];
    } lines[BREAKDOWN_LINES_MAX]; /* sorted by class */
};

/* Find or add the line of a class.  Returns NULL if there is no room. */
struct breakdown_line *breakdown_line_of(struct breakdown *breakdown, const char *class_name);
/* Get the members of one kind who have that link, which is below BREAKDOWN_LINKS. */
struct breakdown_part breakdown_line_part(const struct breakdown_line *line, int kind_index,
                                          enum hq_link link);
/* Count a line's members of all kinds who have that link. */
uint64_t breakdown_line_count(const struct breakdown_line *line, enum hq_link link);
/* Count a line's expired members who are not linked. */
uint64_t breakdown_line_expired(const struct breakdown_line *line);
/* Add members to a line.  Those whose link has ended count as not linked. */
void breakdown_line_add(struct breakdown_line *line, int kind_index, enum hq_link link,
                        struct breakdown_part members);
/* Add another breakdown's figures.  Returns false if there is no room. */
bool breakdown_add(struct breakdown *sum, const struct breakdown *other) MUST_CHECK;
uint64_t breakdown_expired(const struct breakdown *breakdown);
/* Drop the members who have not expired. */
void breakdown_keep_expired(struct breakdown *breakdown);
/* Add up the members of all classes who have that link.  `out_active` may be NULL. */
struct breakdown_part breakdown_sum(const struct breakdown *breakdown, enum hq_link link,
                                    uint32_t out_active[KINDS]);
/* Count the linked members by kind, unless `out` is NULL, and return their sum.  HQ's figures
 * include these people too. */
uint64_t breakdown_linked(const struct breakdown *breakdown, uint32_t out[KINDS]);
/* Make the breakdown that applies to a tally that has none. */
void breakdown_by_kind(const uint32_t active[KINDS], struct breakdown *out);

/* Return how many of a line's members of one kind are billed. */
uint32_t breakdown_billed(const struct day_terms *terms, const struct breakdown_line *line,
                          int kind_index);
/* Check whether a member who is not linked may vote.  Which kinds vote is chosen later. */
bool breakdown_may_vote(const struct day_terms *terms, const char *class_name, bool expired);
void breakdown_voters(const struct day_terms *terms, const struct breakdown *breakdown,
                      uint32_t out[KINDS]);

/* Sign the breakdown of the tally that has this envelope, and return its size.  If key is NULL,
 * the result is an unsigned draft. */
size_t breakdown_sign(const struct breakdown *breakdown, struct slice tally,
                      const struct sign_key *key, uint8_t out[ENVELOPE_LARGE_MAX]);
/* Decode a breakdown without verifying its signature.  If it is malformed, belongs to another
 * tally or does not add up to `active`, return INVALID and the figures by kind. */
enum status breakdown_read(struct slice envelope, struct slice tally,
                           const uint32_t active[KINDS], struct breakdown *out);
enum status breakdown_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

/* HQ's people for whom one chapter is billed (R23.32).  The terms may change after the count,
 * so there are figures for both cases. */
struct home_share {
    struct breakdown ordinary, paid_up;
};

/* The hash of the list of all shares of a count, if it has shares. */
struct shares_id {
    bool exists;
    uint8_t hash[HASH_SIZE];
};

#define SHARES_SIZE_MAX ((size_t)ORIGINS_MAX * ENVELOPE_LARGE_MAX)

/* Append a share to a list. */
void share_write(struct mp_writer *writer, const char *code, const struct home_share *share);
struct shares_id shares_id_of(struct slice list);
bool shares_match(const struct shares_id *id, struct slice list);
/* Replace the linked members in a chapter's breakdown by its share, unless the list is empty.
 * Returns false if the list is malformed. */
bool share_apply(struct slice list, const char *code, bool paid_up,
                 struct breakdown *breakdown) MUST_CHECK;

#endif
