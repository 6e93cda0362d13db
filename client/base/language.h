/* SPDX-License-Identifier: MPL-2.0 */
/* language.h - Translate messages into the user's language, using the catalogs in client/po.
 *
 * The print and report functions translate their format strings, so callers pass plain English.
 * Mark other texts with _() to translate them at once, or with N_() if they are translated
 * later, when printed.  main() calls language_begin() only for text output, so --json and --csv
 * are always in English. */
#ifndef CHAPTERCTL_LANGUAGE_H
#define CHAPTERCTL_LANGUAGE_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* client/po/update finds the texts by these names, which are those of GNU gettext. */
#define _(text) language_text(text)
#define N_(text) text
#define ngettext(one, many, count) language_plural(one, many, count)

struct catalog;

/* Start translating into the language of LANG and LANGUAGE, even if that locale is not
 * installed. */
void language_begin(void);
/* Switch to the first known language of a list such as "de:fr" or "fr-CA,en;q=0.8", or else to
 * English.  Only the order matters.  names may be NULL.  The web UI uses this to serve each
 * visitor in their own language. */
void language_use(const char *names);
/* Return the code of the catalog with this index, or NULL after the last one. */
const char *language_code(size_t index);
/* Each thread has its own language, and starts in English.  Use these to pass one on. */
const struct catalog *language_get(void);
void language_set(const struct catalog *language);

/* Translate a text.  Return the text itself if it has no translation. */
const char *language_text(const char *text) __attribute__((format_arg(1)));
/* Translate a text, in the form for that number of things. */
const char *language_plural(const char *one, const char *many, uint64_t count)
    __attribute__((format_arg(1), format_arg(2)));

/* Translate a format string and apply its arguments.  The caller frees the result.  Return NULL
 * if out of memory. */
char *language_format(const char *format, va_list arguments)
    __attribute__((format(printf, 1, 0)));

#endif
