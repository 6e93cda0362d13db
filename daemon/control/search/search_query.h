/* SPDX-License-Identifier: MPL-2.0 */
/* search_query.h - Decide whether a member matches the text that somebody searches for.
 *
 * A member matches if every word occurs in the name, e-mail address, city, external id, phone
 * number, notes or a custom field.  Case, accents, punctuation and the order
 * of the words do not matter.  The terminal (members.list) and the web UI (members.find) both
 * use this rule. */
#ifndef CHAPTERD_CONTROL_SEARCH_SEARCH_QUERY_H
#define CHAPTERD_CONTROL_SEARCH_SEARCH_QUERY_H

#include "proto/base/fold.h"
#include "proto/record.h"

/* Folding triples the size of Korean text. */
#define SEARCH_TEXT_SIZE (3 * TIERS_ALL * RECORD_SIZE_MAX)
#define SEARCH_QUERY_SIZE_MAX 1024

struct record_view;
struct request;

struct search_query {
    struct slice typed;           /* the request's argument */
    char id_part[UUID_TEXT_SIZE]; /* the same, or "" if it cannot be part of an id */
    size_t word_count;
    char words[4 * SEARCH_QUERY_SIZE_MAX]; /* folded, each ending in NUL */
};

/* Read the request's argument "search", which may be absent.  USAGE, with the error set in the
 * request, if it is too long. */
enum status search_query_read(struct request *request,
                              struct search_query *out_query) MUST_CHECK;
/* Fold a member's searchable fields into one text, with the name first and a space after each
 * field.  Returns its length.  Calls record_view_gather(). */
size_t search_text_of(struct record_view *member, char out_text[SEARCH_TEXT_SIZE]);
/* Match against the result of search_text_of().  A query without words matches everybody. */
bool search_query_matches_text(const struct search_query *query, const char *text);
/* Check whether the query is eight or more characters of the id. */
bool search_query_matches_id(const struct search_query *query, const uint8_t id[ID_SIZE]);
/* Match against a member's record, which allows two more kinds of query.  Eight or more
 * characters of the member's id match too.  A query of punctuation alone, such as "@", must
 * occur in a field as it was typed. */
bool search_query_matches_member(const struct search_query *query, struct record_view *member);

#endif
