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
#include "proto/base/advice.h"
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

struct wrap {
    FILE *stream;
    size_t width; /* 0: never wrap */
    size_t indent;
    size_t column;
};

/* Check whether text of this width needs a new line. */
static bool is_too_wide(const struct wrap *wrap, size_t width)
{
    return wrap->width != 0 && wrap->column > wrap->indent &&
           wrap->column + 1 + width > wrap->width;
}

static void break_line(struct wrap *wrap, const char *end)
{
    fprintf(wrap->stream, "%s\n%*s", end, (int)wrap->indent, "");
    wrapped_lines++;
    wrap->column = wrap->indent;
}

static void put_word(struct wrap *wrap, const char *word)
{
    if (wrap->column > wrap->indent) {
        fputc(' ', wrap->stream);
        wrap->column++;
    }
    fputs(word, wrap->stream);
    wrap->column += terminal_text_width(word);
}

/* Take the next word of a command.  Spaces between single quotes belong to the word. */
static char *take_argument(char **rest)
{
    char *const word = *rest;
    char *end = word;

    for (bool quoted = false; *end != '\0' && (quoted || *end != ' '); end++)
        if (*end == '\\' && !quoted && end[1] != '\0')
            end++;
        else if (*end == '\'')
            quoted = !quoted;
    *rest = *end == '\0' ? NULL : end + 1;
    *end = '\0';
    return word;
}

/* Print a command so that it can be pasted into a shell.  It moves to the next line as a whole.
 * If it is wider than a line, its lines end in a backslash. */
static void put_command(struct wrap *wrap, char *command)
{
    static const char continued[] = " \\";

    if (is_too_wide(wrap, terminal_text_width(command)))
        break_line(wrap, "");
    while (command != NULL) {
        const char *word = take_argument(&command);
        const size_t reserve = command != NULL ? strlen(continued) : 0;

        if (is_too_wide(wrap, terminal_text_width(word) + reserve))
            break_line(wrap, continued);
        put_word(wrap, word);
    }
}

/* Print text wrapped at width, or on one line if width is 0. */
static void put_wrapped(FILE *stream, size_t width, const char *first, const char *text,
                        bool has_commands)
{
    struct wrap wrap = { stream, width, terminal_text_width(first), 0 };
    char *escaped = print_escaped_copy(text);
    char *rest = escaped;

    print_escaped(stream, first);
    for (; rest != NULL && *rest == ' '; rest++, wrap.indent++)
        fputc(' ', stream);
    wrap.column = wrap.indent;
    while (rest != NULL) {
        char *const piece = rest;
        const size_t command_length = has_commands ? advice_command_length(piece) : 0;

        rest += command_length;
        (void)strsep(&rest, " ");
        if (command_length != 0) {
            put_command(&wrap, piece);
            /* Put a remark on its own line, so that it is not pasted with the command. */
            if (wrap.width != 0 && rest != NULL && strncmp(rest, "  (", 3) == 0) {
                rest += 2;
                break_line(&wrap, "");
            }
            continue;
        }
        if (is_too_wide(&wrap, terminal_text_width(piece)))
            break_line(&wrap, "");
        put_word(&wrap, piece);
    }
    fputc('\n', stream);
    free(escaped);
    wrapped_lines++;
}

static void put_advice(FILE *stream, size_t width, const char *first, const char *text)
{
    char *here = advice_copy(text);

    put_wrapped(stream, width, first, here != NULL ? here : "out of memory", true);
    free(here);
}

void print_wrapped(const char *first, const char *text)
{
    put_wrapped(stdout, terminal_width(), first, text, false);
}

void print_wrapped_error(const char *first, const char *text)
{
    put_advice(stderr, terminal_error_width(), first, text);
}

void print_advice(const char *first, const char *format, ...)
{
    va_list arguments;
    char *text;

    va_start(arguments, format);
    text = language_format(format, arguments);
    va_end(arguments);
    if (text != NULL)
        put_advice(stdout, terminal_width(), first, text);
    free(text);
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
