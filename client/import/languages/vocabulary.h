/* SPDX-License-Identifier: MPL-2.0 */
/* vocabulary.h - Look up a text in the word lists of all languages.
 *
 * The lists are in the *.txt files of this directory, and en.txt describes their format.
 * vocabulary.py compiles them and CLDR's names into one sorted table.  Texts are compared by
 * their keys (key.h).
 *
 * A list is named "section.list", such as "status.left".  A list of the section [words] needs
 * no prefix.  A name that en.txt lacks is a bug. */
#ifndef CHAPTERCTL_VOCABULARY_H
#define CHAPTERCTL_VOCABULARY_H

#include "proto/base/mp.h"

/* Check whether the whole text is in the list. */
bool vocabulary_has(const char *list, struct slice text);
/* Check whether a word of the text, or several words in a row, are in the list.  In scripts
 * without spaces, such as Chinese and Thai, any part of the text may match. */
bool vocabulary_within(const char *list, struct slice text);
/* Do the same for the first words of the text. */
bool vocabulary_begins(const char *list, struct slice text);
/* Check whether the text has nothing but numbers and words of these lists, which end with
 * NULL. */
bool vocabulary_covers(const char *const *names, struct slice text);

/* Rules out most texts that have no word of some lists, at a fraction of the cost of
 * vocabulary_within().  A zeroed struct has no lists. */
#define VOCABULARY_SIEVE_BITS 15
struct vocabulary_sieve {
    bool has_short; /* a word is too short for the table */
    uint8_t sizes[1 << VOCABULARY_SIEVE_BITS];
    bool starts[1 << VOCABULARY_SIEVE_BITS];
};
void vocabulary_sieve_add(struct vocabulary_sieve *sieve, const char *list);
/* Check whether the text certainly has no word of the lists. */
bool vocabulary_sieve_rules_out(const struct vocabulary_sieve *sieve, struct slice text);
/* Do the same even faster, but return false for any text that is not ASCII. */
bool vocabulary_sieve_rules_out_ascii(const struct vocabulary_sieve *sieve, struct slice text);

#define VOCABULARY_MEANINGS_MAX 4
struct vocabulary_meaning {
    const char *list;   /* without the section */
    int rank;           /* among synonyms; a lower rank wins */
    uint64_t languages; /* one bit for each file that gives the text this meaning */
};
/* Find the lists of a section that have the whole text, and return their number.  The usual
 * meaning comes first. */
size_t vocabulary_meanings(const char *section, struct slice text,
                           struct vocabulary_meaning out_meanings[VOCABULARY_MEANINGS_MAX]);
/* Return the list of a section that has the whole text.  If several have it, count only the
 * likely languages.  Return "" unless exactly one list is left. */
const char *vocabulary_in(const char *section, struct slice text, uint64_t likely);
/* Do the same with the languages of the file that is being imported. */
const char *vocabulary_only(const char *section, struct slice text);
/* Set or get those languages.  They are 0 between imports. */
void vocabulary_prefer(uint64_t likely);
uint64_t vocabulary_preferred(void);

/* Return the bit of a file, such as "de" or "programs", or 0 if there is no such file. */
uint64_t vocabulary_language(const char *code);

#endif
