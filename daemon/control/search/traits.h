/* SPDX-License-Identifier: MPL-2.0 */
/* traits.h - Hash the fields that identify a person (proto/members/person.h).
 *
 * The search index keeps these keys for every member, and lookup.h finds members by them. */
#ifndef CHAPTERD_CONTROL_SEARCH_TRAITS_H
#define CHAPTERD_CONTROL_SEARCH_TRAITS_H

#include "proto/base/mp.h"

struct record_view;

/* The most reliable trait comes first. */
enum trait { TRAIT_EXTERNAL_ID, TRAIT_EMAIL, TRAIT_NAME, TRAIT_COUNT };

struct traits {
    uint64_t keys[TRAIT_COUNT]; /* 0: the field is missing or blank */
};

const char *traits_field(enum trait trait);
/* These three functions return false if memory runs out. */
bool traits_key(enum trait trait, struct slice text, uint64_t *out_key) MUST_CHECK;
bool traits_of_member(const struct record_view *member, struct traits *out) MUST_CHECK;
/* `fields` is the map of a request. */
bool traits_of_fields(struct slice fields, struct traits *out) MUST_CHECK;

#endif
