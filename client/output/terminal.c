/* SPDX-License-Identifier: MPL-2.0 */
/* terminal.c - Measure the terminal and the display width of text.
 *
 * Widths come from wcwidth().  A character that it does not know counts as one column. */
#define _XOPEN_SOURCE 700 /* wcwidth */
#include "client/output/terminal.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <wchar.h>

static int terminal = STDOUT_FILENO;

void terminal_use(int descriptor)
{
    terminal = descriptor;
}

static size_t width_of(int descriptor)
{
    struct winsize size;

    return isatty(descriptor) == 1 && ioctl(descriptor, TIOCGWINSZ, &size) == 0 ? size.ws_col
                                                                                : 0;
}

size_t terminal_width(void)
{
    return width_of(terminal);
}

size_t terminal_error_width(void)
{
    return width_of(STDERR_FILENO);
}

size_t terminal_height(void)
{
    struct winsize size;

    return isatty(terminal) == 1 && ioctl(terminal, TIOCGWINSZ, &size) == 0 ? size.ws_row : 0;
}

/* Return the size in bytes of the first character, and its width.  text must not be empty. */
static size_t next_character(const char *text, size_t *out_columns)
{
    const size_t left = strnlen(text, MB_LEN_MAX);
    mbstate_t state = { 0 };
    wchar_t character;
    const size_t taken = mbrtowc(&character, text, left, &state);
    int columns;

    *out_columns = 1;
    if (taken == 0 || taken > left) /* invalid UTF-8: one byte, one column */
        return 1;
    columns = wcwidth(character);
    if (columns >= 0)
        *out_columns = (size_t)columns;
    return taken;
}

size_t terminal_text_width(const char *text)
{
    size_t width = 0;

    while (*text != '\0') {
        size_t columns = 1;

        text += (unsigned char)*text < 0x80 ? 1 : next_character(text, &columns);
        width += columns;
    }
    return width;
}

char *terminal_cut_text(const char *text, size_t width)
{
    static const char ellipsis[] = "\xe2\x80\xa6";
    size_t used = 0;
    size_t kept = 0;
    char *cut;

    if (terminal_text_width(text) <= width)
        return strdup(text);
    while (text[kept] != '\0') {
        size_t columns;
        const size_t taken = next_character(text + kept, &columns);

        if (used + columns > width - 1)
            break;
        used += columns;
        kept += taken;
    }
    if ((cut = malloc(kept + sizeof ellipsis)) == NULL)
        return NULL;
    memcpy(cut, text, kept);
    memcpy(cut + kept, ellipsis, sizeof ellipsis);
    return cut;
}
