/* SPDX-License-Identifier: MPL-2.0 */
/* print.c - Escape and wrap untrusted text for a terminal or a log.
 *
 * Characters that could move the cursor or reverse the text direction are made visible. */
#include "client/output/print.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/output/terminal.h"
#include "proto/base/words.h"

/* Measure the printable ASCII at the start of a text, which needs no escape. */
static size_t plain_size(const char *text)
{
    size_t size = 0;

    while (text[size] >= ' ' && text[size] < 0x7f)
        size++;
    return size;
}

void print_escaped(FILE *stream, const char *text)
{
    struct slice rest = slice_of_text(text);

    while (rest.size > 0) {
        const size_t size = plain_size((const char *)rest.data);
        char shown[WORDS_SHOWN_SIZE];

        (void)fwrite(rest.data, 1, size, stream);
        rest = slice_of(rest.data + size, rest.size - size);
        if (rest.size > 0)
            (void)fwrite(shown, 1, words_show(&rest, shown), stream);
    }
}

char *print_escaped_copy(const char *text)
{
    char *escaped = NULL;
    size_t size = 0;
    FILE *stream;

    if (text[plain_size(text)] == '\0')
        return strdup(text);
    if ((stream = open_memstream(&escaped, &size)) == NULL)
        return NULL;
    print_escaped(stream, text);
    if (fclose(stream) != 0) {
        free(escaped);
        return NULL;
    }
    return escaped;
}

bool print_json_part(FILE *stream, const json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);

    if (text == NULL)
        return false;
    print_escaped(stream, text);
    free(text);
    return true;
}

void print_json(FILE *stream, const json_t *value)
{
    if (print_json_part(stream, value))
        fputc('\n', stream);
    else
        fputs("chapterctl: out of memory\n", stderr);
}

static size_t wrapped_lines;

size_t print_wrapped_lines(void)
{
    return wrapped_lines;
}

/* Print text wrapped at width, or on one line if width is 0. */
static void put_wrapped(FILE *stream, size_t width, const char *first, const char *text)
{
    size_t indent = terminal_text_width(first);
    char *escaped = print_escaped_copy(text);
    char *rest = escaped;
    size_t column;

    print_escaped(stream, first);
    for (; rest != NULL && *rest == ' '; rest++, indent++)
        fputc(' ', stream);
    column = indent;
    for (char *word; (word = strsep(&rest, " ")) != NULL;) {
        const size_t word_width = terminal_text_width(word);

        if (column > indent && width != 0 && column + 1 + word_width > width) {
            fprintf(stream, "\n%*s", (int)indent, "");
            wrapped_lines++;
            column = indent;
        } else if (column > indent) {
            fputc(' ', stream);
            column++;
        }
        fputs(word, stream);
        column += word_width;
    }
    fputc('\n', stream);
    free(escaped);
    wrapped_lines++;
}

void print_wrapped(const char *first, const char *text)
{
    put_wrapped(stdout, terminal_width(), first, text);
}

void print_wrapped_error(const char *first, const char *text)
{
    put_wrapped(stderr, terminal_error_width(), first, text);
}

void print_line(const char *format, ...)
{
    va_list arguments;
    char *text;

    va_start(arguments, format);
    text = language_format(format, arguments);
    va_end(arguments);
    if (text != NULL)
        print_wrapped("", text);
    free(text);
}
