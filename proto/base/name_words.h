/* SPDX-License-Identifier: MPL-2.0 */
/* name_words.h - Split a folded name (spelling.h) into words, and compare two such names.
 *
 * proto/members/person.h decides with these functions whether two names are the same.  The
 * importer also uses them to find names that are only similar. */
#ifndef CHAPTERD_PROTO_NAME_WORDS_H
#define CHAPTERD_PROTO_NAME_WORDS_H

#include "proto/base/spelling.h"

#define NAME_WORDS_MAX 16 /* the last word holds the rest of a longer name */

struct word {
    const uint32_t *letters;
    size_t count;
};

struct name {
    struct slice text;
    struct spelling spelling;
    size_t count;
    struct word words[NAME_WORDS_MAX];
};

/* The words of two names that have a counterpart, with one bit for each word. */
struct pairs {
    unsigned small;
    unsigned large;
    size_t count;
};

void name_words_read(struct slice text, enum spelling_umlauts umlauts, struct name *out);
bool name_words_equal(struct word a, struct word b);
/* Add the words that agree, and have no counterpart yet, to `pairs`. */
void name_words_pair(const struct name *small, const struct name *large,
                     bool (*agree)(struct word, struct word), struct pairs *pairs);
/* Check whether two names have letters, and differ only in word order or in spaces. */
bool name_words_same(const struct name *a, const struct name *b);

#endif
