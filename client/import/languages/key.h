/* SPDX-License-Identifier: MPL-2.0 */
/* key.h - Reduce a text to the key under which the tables of words list it.
 *
 * A key ignores case, accents, spaces, punctuation, the width of letters and the Arabic
 * article.  Unlike fold_text(), it keeps the marks that tell words apart in Hindi, Thai and
 * Japanese.  Keys are never stored.  vocabulary.py computes the same keys at build time. */
#ifndef CHAPTERCTL_KEY_H
#define CHAPTERCTL_KEY_H

#include "proto/base/mp.h"

#define VOCABULARY_KEY_SIZE 256
#define VOCABULARY_WORDS_MAX 48

struct vocabulary_key {
    char text[VOCABULARY_KEY_SIZE];
    size_t word_count;
    uint8_t word_end[VOCABULARY_WORDS_MAX]; /* offsets in text */
};

/* Compute the key.  A text without letters and digits, such as a check mark, keeps its symbols.
 * Return false if the text is too long.  The key then holds the words that fit. */
bool vocabulary_key(struct slice text, struct vocabulary_key *out_key);

#endif
