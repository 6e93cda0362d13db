/* SPDX-License-Identifier: MPL-2.0 */
/* language.c - Set up gettext.  The catalogs are in ../share/locale, relative to the
 * program. */
#include "client/base/language.h"

#include <limits.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/install_paths.h"

#define DOMAIN "chapterctl"

/* Return the requested locale, checking the variables in the same order as the C library. */
static const char *wanted_locale(void)
{
    static const char *const names[] = { "LC_ALL", "LC_MESSAGES", "LANG" };

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const char *value = getenv(names[i]);

        if (value != NULL && value[0] != '\0')
            return value;
    }
    return "C";
}

/* Use the requested language even if its locale is not installed, as on many servers. */
static void choose_locale(void)
{
    const char *wanted = wanted_locale();

    if (setlocale(LC_MESSAGES, "") != NULL)
        return;
    if (setlocale(LC_MESSAGES, "C.UTF-8") != NULL)
        (void)setenv("LANGUAGE", wanted, 0);
}

static void bind_catalogues(void)
{
    char directory[PATH_MAX];

    if (!install_paths_resolve("../share/locale", directory, sizeof directory) ||
        bindtextdomain(DOMAIN, directory) == NULL || textdomain(DOMAIN) == NULL)
        return;
    (void)bind_textdomain_codeset(DOMAIN, "UTF-8");
}

void language_begin(void)
{
    choose_locale();
    bind_catalogues();
}

/* Incrementing this counter makes the C library look up the catalogs again (GNU gettext manual,
 * 11.2.8). */
extern int _nl_msg_cat_cntr;

void language_use(const char *code)
{
    const char *now = getenv("LANGUAGE");

    if (now != NULL && strcmp(now, code) == 0)
        return;
    bind_catalogues();
    (void)setlocale(LC_MESSAGES, "C.UTF-8"); /* the plain C locale disables translation */
    (void)setenv("LANGUAGE", code, 1);
    _nl_msg_cat_cntr++;
}

__attribute__((format(printf, 1, 0))) static char *print(const char *format, va_list arguments)
{
    char *text = NULL;

    return vasprintf(&text, format, arguments) < 0 ? NULL : text;
}

char *language_format(const char *format, va_list arguments)
{
    return print(language_text(format), arguments);
}
