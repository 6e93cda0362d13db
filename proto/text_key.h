/* SPDX-License-Identifier: MPL-2.0 */
/* text_key.h - how texts are compared when a row is matched with a member.
 * Two texts are the same if they are equal after NFC, trimming and lower-casing.
 * The daemon picks members for an import by these rules, so a client with wider ones cannot use
 * "like" of members.list.  Keys are for one thread. */
#ifndef CHAPTERD_PROTO_TEXT_KEY_H
#define CHAPTERD_PROTO_TEXT_KEY_H

#include "proto/mp.h"

/* text, which must be UTF-8, without Unicode's white space at both ends. */
struct slice text_trim(struct slice text);

/* A hash under a secret of this process, so that nobody can make collisions. */
struct text_key {
    uint64_t high;
    uint64_t low;
};
/* Of the bytes. */
struct text_key text_key_of(struct slice text);
/* Of the normalised text; never 0.  False only without memory. */
bool text_key_normalised(struct slice text, uint64_t *out_key) MUST_CHECK;
/* The same of a person's name: neither the order of its words tells names apart, nor what
 * stands between them, nor accents.  "PETIT, Zoe" is "Zoé Petit". */
bool text_key_name(struct slice name, uint64_t *out_key) MUST_CHECK;

#endif
