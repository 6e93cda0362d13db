/* SPDX-License-Identifier: MPL-2.0 */
/* language.h - Translate messages into the user's language, using the catalogs in client/po.
 *
 * The print and report functions translate their format strings, so callers pass plain English.
 * Mark other texts with _() to translate them at once, or with N_() if they are translated
 * later, when printed.  main() calls language_begin() only for text output, so --json and --csv
 * are always in English. */
#ifndef CHAPTERCTL_LANGUAGE_H
#define CHAPTERCTL_LANGUAGE_H

#include <libintl.h>
#include <stdarg.h>

#define _(text) gettext(text)
#define N_(text) text

/* Start translating into the language of LANG and LANGUAGE, even if that locale is not
 * installed. */
void language_begin(void);
/* Switch to a language such as "fr" or "en".  The web UI uses this to serve each visitor in
 * their own language. */
void language_use(const char *code);

/* Translate a format string and apply its arguments.  The caller frees the result.  Return NULL
 * if out of memory. */
char *language_format(const char *format, va_list arguments)
    __attribute__((format(printf, 1, 0)));

/* Translate a text that may be empty.  gettext("") would return the catalog's header. */
__attribute__((format_arg(1))) static inline const char *language_text(const char *text)
{
    return text[0] == '\0' ? text : gettext(text);
}

#endif
