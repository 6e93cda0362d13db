/* SPDX-License-Identifier: MPL-2.0 */
/* words.h - texts between strangers, operators and files: escaped for a terminal or a log,
 * safe as a name, quoted for a shell, and "did you mean". */
#ifndef CHAPTERD_WORDS_H
#define CHAPTERD_WORDS_H

#include "proto/mp.h"

#define WORDS_SHOWN_SIZE 16
/* Takes the first character off text, which is not empty, and writes it as it may be shown.
 * Control, C1, bidirectional and other formless characters become \uXXXX, a byte that is no
 * UTF-8 becomes U+FFFD.  Returns the size; out is not terminated. */
size_t words_show(struct slice *text, char out[WORDS_SHOWN_SIZE]);
/* All of text like that; `also` are ASCII characters that get a backslash before them.  What
 * does not fit whole into out_size is left out; out is always terminated.  Returns its
 * length. */
size_t words_escape(char *out, size_t out_size, struct slice text, const char *also);
/* UTF-8 of 1 to size_max - 1 bytes, none of which words_escape would change, no space at an
 * end. */
bool words_name_valid(const char *text, size_t size_max);
/* As one word of a shell's command line, quoted only where it must be; what does not fit is
 * left out.  It still needs words_escape before a terminal sees it. */
const char *words_quote(char *out, size_t out_size, const char *text);
#define WORDS_QUOTED_SIZE(length) (4 * (length) + 4) /* enough for a text of that length */

/* Choose the English singular or plural for a count.  Translated texts use ngettext(). */
static inline const char *words_plural(uint64_t count, const char *one, const char *many)
{
    return count == 1 ? one : many;
}

/* "Did you mean": of the words that are offered, the one that is nearest to an unknown word.
 * The distance is the number of letters left out, added, replaced or swapped. */
struct suggestion {
    const char *word;
    const char *best; /* NULL: nothing is near */
    size_t distance;  /* of best */
};
struct suggestion words_suggest(const char *word);
void words_offer(struct suggestion *suggestion, const char *candidate);
/* The same for a list: the best of names, or NULL. */
const char *words_nearest(const char *word, const char *const *names, size_t count);

#endif
