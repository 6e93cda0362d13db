/* SPDX-License-Identifier: MPL-2.0 */
/* language.c - Look up translations in tables that the build makes from client/po.
 *
 * The C library's gettext() is not used.  Since glibc 2.39 it translates only if the language's
 * locale is installed, and many servers have no locales. */
#include "client/base/language.h"

#include <inttypes.h>
#include <locale.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct translation {
    const char *english;
    const char *forms[2]; /* only a text with a plural has the second */
};

struct catalog {
    const char *code;
    size_t (*plural)(uint64_t n); /* chooses the form */
    struct translation *texts;
    size_t count;
    bool is_sorted; /* at first use, because PRIu64 and the like differ between systems */
};

#include "chapterd/status.h"
#include "client/po/table.h"

static _Thread_local const struct catalog *current; /* NULL: English */

static int compare(const void *a, const void *b)
{
    return strcmp(((const struct translation *)a)->english,
                  ((const struct translation *)b)->english);
}

/* Check whether a name such as "fr", "fr_CA.UTF-8" or "fr-CA;q=0.9" is in a language. */
static bool has_code(const char *name, const char *code)
{
    const size_t size = strcspn(name, "_-.@:,; ");

    return size == strlen(code) && strncasecmp(name, code, size) == 0;
}

static struct catalog *find_catalog(const char *name)
{
    for (size_t i = 0; i < COUNT_OF(catalogs); i++)
        if (has_code(name, catalogs[i].code))
            return &catalogs[i];
    return NULL;
}

void language_use(const char *names)
{
    static pthread_mutex_t sorting = PTHREAD_MUTEX_INITIALIZER;
    struct catalog *catalog = NULL;

    for (const char *at = names; at != NULL && catalog == NULL; at = strpbrk(at, ",:")) {
        at += strspn(at, ",: ");
        if (has_code(at, "en"))
            break;
        catalog = find_catalog(at);
    }
    (void)pthread_mutex_lock(&sorting);
    if (catalog != NULL && !catalog->is_sorted) {
        qsort(catalog->texts, catalog->count, sizeof catalog->texts[0], compare);
        catalog->is_sorted = true;
    }
    (void)pthread_mutex_unlock(&sorting);
    current = catalog;
}

const char *language_code(size_t index)
{
    return index < COUNT_OF(catalogs) ? catalogs[index].code : NULL;
}

const struct catalog *language_get(void)
{
    return current;
}

void language_set(const struct catalog *language)
{
    current = language;
}

/* Return the requested locale, checking the variables in the same order as the C library. */
static const char *wanted_locale(void)
{
    static const char *const names[] = { "LC_ALL", "LC_MESSAGES", "LANG" };

    for (size_t i = 0; i < COUNT_OF(names); i++) {
        const char *value = getenv(names[i]);

        if (value != NULL && value[0] != '\0')
            return value;
    }
    return "C";
}

/* As with gettext(), LANGUAGE comes first, except in the C locale. */
void language_begin(void)
{
    const char *locale = wanted_locale();
    const char *preferred = getenv("LANGUAGE");

    (void)setlocale(LC_MESSAGES, ""); /* for strerror() */
    if (strcmp(locale, "C") != 0 && strcmp(locale, "POSIX") != 0)
        language_use(preferred != NULL && preferred[0] != '\0' ? preferred : locale);
}

static const struct translation *find_text(const char *english)
{
    const struct translation key = { .english = english };

    return current == NULL ? NULL
                           : bsearch(&key, current->texts, current->count, sizeof key, compare);
}

const char *language_text(const char *text)
{
    const struct translation *found = find_text(text);

    return found == NULL ? text : found->forms[0];
}

const char *language_plural(const char *one, const char *many, uint64_t count)
{
    const struct translation *found = find_text(one);
    const char *form = found == NULL ? NULL : found->forms[current->plural(count)];

    if (form != NULL)
        return form;
    return count == 1 ? one : many;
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
