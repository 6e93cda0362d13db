/* SPDX-License-Identifier: MPL-2.0 */
/* application.h - Define the fields by which a person at headquarters (HQ) applies to chapters.
 *
 * HQ's record names the chapters.  Each of them gets a member who is *linked* to that record
 * (PROTOCOL.md, section 29).  A record without "hq_version" or "hq_link" takes no part in this,
 * and the other names are ordinary custom fields in it. */
#ifndef CHAPTERD_PROTO_APPLICATION_H
#define CHAPTERD_PROTO_APPLICATION_H

#include "proto/record.h"

/* In HQ's record.  Only the first is written by users. */
#define APPLIES_TO_FIELD "applies_to" /* "de fr", in order of preference, or "none" */
#define ANSWERS_FIELD "answers"       /* "de:active fr:pending"; a status, or "removed" */
#define HOME_FIELD "home"             /* the chapter that is billed for the person */
/* When the record last began to name each chapter, even a dropped one: "de:1830000000 fr:0". */
#define APPLIED_FIELD FIELD_INTERNAL_PREFIX "applied"
/* What HQ has decided, so that no chapter's value replaces it: "class", "kind" or both. */
#define DECIDED_FIELD FIELD_INTERNAL_PREFIX "decided"
/* "yes" after the undo of a merge, until HQ has read the first answer again. */
#define REOPENED_FIELD FIELD_INTERNAL_PREFIX "reopened"
/* In the chapter's member. */
#define LINK_STATE_FIELD FIELD_INTERNAL_PREFIX "link"   /* struct link_state in link_rule.h */
#define ANSWERED_FIELD FIELD_INTERNAL_PREFIX "answered" /* when the answer became "left" */
#define HQ_ID_FIELD "hq_id"
#define HQ_LINK_FIELD "hq_link"     /* enum hq_link.  All nodes count by it. */
#define HQ_NUMBER_FIELD "hq_number" /* the external_id of HQ's record */
#define HQ_ERASED_FIELD "hq_erased" /* "yes": HQ has erased the person, who is a member here */
/* In both: the sequence number of the last change to the person at HQ, in decimal. */
#define HQ_VERSION_FIELD "hq_version"

#define KNOWN_ADDRESS_TAG "known-address" /* a join form has sent a member's address */
#define APPLIES_TO_NONE "none"
#define ANSWER_REMOVED "removed"
#define APPLIES_TO_MAX 8
#define APPLIES_TO_TEXT_SIZE ((size_t)APPLIES_TO_MAX * CODE_SIZE)

struct applies_to {
    size_t count;
    char codes[APPLIES_TO_MAX][CODE_SIZE];
};

/* Parse "none", or codes in either case that are separated by spaces, commas or semicolons.
 * Return INVALID for any other text, and TOO_LARGE for too many different codes. */
enum status applies_to_parse(struct slice text, struct applies_to *out) MUST_CHECK;
/* Append a valid code, unless it is listed.  Return false if the list is full. */
bool applies_to_add(struct applies_to *list, const char *code);
bool applies_to_has(const struct applies_to *list, const char *code);
/* Check whether one text of the field names every chapter of another. */
bool applies_to_includes(struct slice text, struct slice other);
/* Format the list as it is stored, and return `out`. */
const char *applies_to_format(const struct applies_to *list, char out[APPLIES_TO_TEXT_SIZE]);
/* Return a chapter's word in the field "answers", or an empty slice. */
struct slice application_answer(struct slice answers, const char *code);
/* Check whether that word is missing or "pending". */
bool application_is_unanswered(struct slice answers, const char *code);
/* Check whether the chapter has approved the person, who has not left it since. */
bool application_is_approved(struct slice answers, const char *code);

/* Cut the next "code:time" off the field "chapterd:applied".  Return false at its end. */
bool application_next_time(struct slice *applied, char out_code[CODE_SIZE],
                           uint64_t *out_time_s);
/* Read a decimal number, or return 0. */
uint64_t application_number(struct slice text);

/* Check whether a record with these values has "hq_version" or "hq_link" where they count. */
bool application_takes_part(const struct slice values[TIERS_PUBLISHED]);
/* Check whether the daemon chooses the tier of this field in such a record. */
bool application_has_field(struct slice name);
/* Check whether it is one that only the daemons set, and that people need not see. */
bool application_sets_field(struct slice name);
/* Return "hq_version" from a value of tier hq, or 0. */
uint64_t application_version(struct slice value);

/* Check whether the person is counted, and votes, at HQ instead of at the chapter. */
static inline bool hq_link_is_linked(enum hq_link link)
{
    return link == HQ_LINK_HOME || link == HQ_LINK_EXTRA;
}

/* Check whether the chapter has kept the member on its own account after the link ended. */
static inline bool application_is_kept(enum hq_link link, enum member_status status)
{
    return link == HQ_LINK_ENDED && status != MEMBER_PENDING && status != MEMBER_LEFT;
}

/* Compute the id that a chapter gives an applicant.  If that id is used up, it takes the
 * place of `hq_id` to give the next one. */
void application_member_id(const uint8_t hq_id[ID_SIZE], const char *code,
                           uint8_t out_id[ID_SIZE]);
/* Check whether `id` is the one that follows from the text of "hq_id". */
bool application_has_derived_id(const char *code, const uint8_t id[ID_SIZE],
                                struct slice hq_id);

#endif
