/* SPDX-License-Identifier: MPL-2.0 */
/* text_key.h - Hash names and other texts, so that an imported row can be matched to a member.
 *
 * Two texts get the same key if they are equal after trimming, lowercasing and Unicode
 * normalization (NFC).  The importer uses these keys, and so does the daemon when it selects
 * candidates for the "like" argument of members.list.  A client with looser matching rules
 * therefore cannot use that argument.  The functions that hash names are not thread-safe. */
#ifndef CHAPTERD_PROTO_TEXT_KEY_H
#define CHAPTERD_PROTO_TEXT_KEY_H

#include "proto/base/mp.h"

static inline bool text_is_ascii(struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] >= 0x80)
            return false;
    return true;
}

/* Remove Unicode white space from both ends of text, which must be valid UTF-8. */
struct slice text_trim(struct slice text);
/* A spreadsheet that takes a phone or member number for a figure drops its leading zeros, its
 * plus sign and its separators.  Return what follows the zeros and the sign of such a number,
 * or an empty slice for any other text. */
struct slice text_cut_number(struct slice text);

/* A hash with a secret per-process key, so that an attacker cannot construct collisions. */
struct text_key {
    uint64_t high;
    uint64_t low;
};
/* Hash the exact bytes. */
struct text_key text_key_of(struct slice text);
/* Hash the normalized text.  The key is never 0.  Returns false only if memory runs out. */
bool text_key_normalised(struct slice text, uint64_t *out_key) MUST_CHECK;
/* Do the same for a person's name, but also ignore word order, separators and accents.  "PETIT,
 * Zoe" gets the same key as "Zoé Petit". */
bool text_key_name(struct slice name, uint64_t *out_key) MUST_CHECK;
/* Do the same under the caller's secret, for a key that is stored and must outlast the
 * process. */
#define TEXT_KEY_SECRET_SIZE 16
bool text_key_name_under(const uint8_t key_secret[TEXT_KEY_SECRET_SIZE], struct slice name,
                         uint64_t *out_key) MUST_CHECK;

/* Reduce a key to a short hash that is never 0. */
static inline uint16_t text_key_shorten(uint64_t key)
{
    return (uint16_t)(1 + key % UINT16_MAX);
}

#endif
