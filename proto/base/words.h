/* SPDX-License-Identifier: MPL-2.0 */
/* words.h - Escape, quote and pluralize text for output, and suggest corrections for typos.
 *
 * Names can come from other nodes or from imported files, so they must be escaped before they
 * reach a terminal or a log.  All programs use these helpers for their messages. */
#ifndef CHAPTERD_WORDS_H
#define CHAPTERD_WORDS_H

#include <stdio.h>

#include "proto/base/mp.h"

#define WORDS_SHOWN_SIZE 16
/* Remove the first character from text, which must not be empty, and write it in printable
 * form.  Control, bidirectional and other invisible characters become \uXXXX.  A byte that is
 * not valid UTF-8 becomes U+FFFD.  Returns the size written.  out is not NUL-terminated. */
size_t words_show(struct slice *text, char out[WORDS_SHOWN_SIZE]);
/* Escape a whole text in that way, and put a backslash before the ASCII characters in `also`.
 * The result is cut at a character boundary if it does not fit, and is always NUL-terminated.
 * Returns its length. */
size_t words_escape(char *out, size_t out_size, struct slice text, const char *also);
/* Return whether text is a valid name: 1 to size_max - 1 bytes of UTF-8, with nothing that
 * words_escape() would change and no space at either end. */
bool words_name_valid(const char *text, size_t size_max);
/* Format text as one shell word, with quotes only if needed.  The result is truncated if it
 * does not fit.  Pass it through words_escape() before printing it. */
const char *words_quote(char *out, size_t out_size, const char *text);
#define WORDS_QUOTED_SIZE(length) (4 * (length) + 4) /* enough for any text of that length */

/* Print `command` and its arguments, such as "ID [--wait S]", wrapped at 80 columns. */
void words_print_usage(FILE *stream, const char *command, const char *arguments);

/* Choose the English singular or plural for a count.  Translated texts use ngettext(). */
static inline const char *words_plural(uint64_t count, const char *one, const char *many)
{
    return count == 1 ? one : many;
}

#define SPAN_TEXT_SIZE 32
/* Format a duration, such as "4 s", "12 min" or "5 h".  `days` is the name of the last unit. */
const char *words_span(int64_t seconds, const char *days, char out[SPAN_TEXT_SIZE]);

/* The search for a "did you mean" suggestion.  words_suggest() starts it, and words_offer()
 * keeps the candidate that is closest to the unknown word.  The distance is the number of
 * letters that are omitted, added, replaced or swapped. */
struct suggestion {
    const char *word;
    const char *best; /* NULL if no candidate is close enough */
    size_t distance;  /* the distance to best */
};
struct suggestion words_suggest(const char *word);
void words_offer(struct suggestion *suggestion, const char *candidate);
/* Return the name that is closest to word, or NULL if none is close enough. */
const char *words_nearest(const char *word, const char *const *names, size_t count);

/* Check whether a list of words, separated by spaces, has this word. */
bool words_contain(const char *words, const char *word);

#endif
