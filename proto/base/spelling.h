/* SPDX-License-Identifier: MPL-2.0 */
/* spelling.h - Remove the differences between the usual spellings of a name.
 *
 * daemon/records/fingerprint.c stores hashes of what spelling_of() returns.  If its results
 * change, chapters forget who has left.
 *
 * The importer uses the keys to find the members that a row may describe, and the daemon uses
 * them for the "like" argument of members.list.  Different people can have the same key, so the
 * importer compares the names afterward.  The functions are not thread-safe. */
#ifndef CHAPTERD_PROTO_SPELLING_H
#define CHAPTERD_PROTO_SPELLING_H

#include "proto/base/mp.h"

#define SPELLING_LETTERS_MAX 256 /* further letters are ignored */

/* A name in lowercase, without accents, vowel points and variant letters.  One space separates
 * the words. */
struct spelling {
    size_t count;
    uint32_t letters[SPELLING_LETTERS_MAX];
};

enum spelling_umlauts {
    UMLAUTS_DROPPED, /* ü is u, and å is a */
    UMLAUTS_WRITTEN  /* ü is ue, and å is aa */
};
void spelling_of(struct slice name, enum spelling_umlauts umlauts, struct spelling *out_name);
/* Write one of the ways to spell a name without accents: "Müller" as "mueller" or "muller", and
 * "Mueller" as "muller".  Return false if index is past the last of at most nine. */
#define SPELLING_TEXT_SIZE (4 * SPELLING_LETTERS_MAX)
bool spelling_variant(struct slice name, unsigned index, uint8_t buffer[SPELLING_TEXT_SIZE],
                      struct slice *out_text);

/* Hash a name, ignoring the order of its words.  "Jörg Müller" gets the same key as "MUELLER,
 * Joerg", and "山田 太郎" the same as "山田太郎".  The key is never 0. */
uint64_t spelling_name_key(struct slice name);
/* Hash a name, ignoring its spaces and where it begins.  "Jan de Vries" gets the same key as
 * "Devries Jan".  Return 0 if the name has no letters. */
uint64_t spelling_unspaced_key(struct slice name);
/* Mix a number with a secret of this process.  A collision only adds a candidate, so speed
 * matters more than strength. */
uint64_t spelling_mix(uint64_t number);

#endif
