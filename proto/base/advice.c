/* SPDX-License-Identifier: MPL-2.0 */
/* advice.c - Find the commands in a message, and add the node's socket to them. */
#include "proto/base/advice.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "chapterd/status.h"
#include "proto/base/words.h"

#define CLIENT "chapterctl"
#define DAEMON "chapterd"
#define LOG_REMEDY "remedy=\""

/* The programs that choose their node with -s. */
static const char *const programs[] = { CLIENT, "chapterd-pg" };
static bool (*node_is_hq)(void);

static char client[sizeof CLIENT " -s " + WORDS_QUOTED_SIZE(PATH_MAX)] = CLIENT;

void advice_set_socket(const char *path)
{
    char quoted[WORDS_QUOTED_SIZE(PATH_MAX)];

    (void)snprintf(client, sizeof client, CLIENT " -s %s",
                   words_quote(quoted, sizeof quoted, path));
}

void advice_set_hq_check(bool (*is_hq)(void))
{
    node_is_hq = is_hq;
}

const char *advice_program(void)
{
    return client;
}

static bool begins_with_word(const char *text, const char *words)
{
    char word[16];

    (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(text, " .,;)"), text);
    return words_contain(words, word);
}

/* Check whether text begins with a command's name or an option, and not with the rest of a
 * file's name, as in "chapterctl export.csv". */
static bool begins_with_command(const char *text)
{
    const char *end = text + strspn(text, "abcdefghijklmnopqrstuvwxyz-");

    if (end == text || begins_with_word(text, "and command does is that"))
        return false;
    end += strspn(end, ".,;:)\"");
    return *end == ' ' || *end == '\0';
}

/* Return the length of the program's name if text begins with a command, and otherwise 0.  A
 * sentence can also speak of the program itself: "the chapterctl that came with it". */
static size_t program_length(const char *text)
{
    for (size_t i = 0; i < COUNT_OF(programs); i++) {
        const size_t length = strlen(programs[i]);

        if (strncmp(text, programs[i], length) == 0 && text[length] == ' ')
            return begins_with_command(text + length + 1) ? length : 0;
    }
    return 0;
}

static bool ends_with(const char *text, size_t length, const char *end)
{
    return length >= strlen(end) && memcmp(text + length - strlen(end), end, strlen(end)) == 0;
}

/* Check whether the first `length` bytes of text end in "at NODE: ". */
static bool ends_with_place(const char *text, size_t length)
{
    if (!ends_with(text, length, ": "))
        return false;
    for (length -= strlen(": "); length > 0 && text[length - 1] != ' '; length--)
        ;
    if (!ends_with(text, length, "at ") && !ends_with(text, length, "At "))
        return false;
    length -= strlen("at ");
    return length == 0 || !isalpha((unsigned char)text[length - 1]);
}

/* Check whether text + start is between double quotes, as a cell of a spreadsheet is in a
 * message.  The quotes around the remedy in a line of the daemon's log do not count. */
static bool is_quoted(const char *text, size_t start)
{
    bool quoted = false;

    for (size_t i = 0; i < start; i++)
        if (text[i] == '"')
            quoted = !quoted && !ends_with(text, i + 1, LOG_REMEDY);
    return quoted && strchr(text + start, '"') != NULL;
}

/* Check whether the command at text + start needs the socket. */
static bool needs_socket(const char *text, size_t start, size_t name_length)
{
    const bool begins_word = start == 0 || text[start - 1] == ' ' || text[start - 1] == '(';

    if (client[strlen(CLIENT)] == '\0')
        return false;
    if ((!begins_word && !ends_with(text, start, LOG_REMEDY)) || is_quoted(text, start))
        return false;
    if (begins_with_word(text + start + name_length + 1, "-s --dir help"))
        return false;
    if (ends_with(text, start, "to run ") || ends_with(text, start, "to run: ") ||
        ends_with(text, start, "other node, run: "))
        return false;
    if (!ends_with_place(text, start))
        return true;
    return (ends_with(text, start, " hq: ") || ends_with(text, start, " HQ: ")) &&
           node_is_hq != NULL && node_is_hq();
}

/* Append a piece at `used`, as far as it fits.  Return the length that the whole text needs. */
static size_t append(char *out, size_t out_size, size_t used, const char *piece, size_t length)
{
    if (used < out_size)
        (void)snprintf(out + used, out_size - used, "%.*s", (int)length, piece);
    return used + length;
}

size_t advice_write(char *out, size_t out_size, const char *text)
{
    const char *option = client + strlen(CLIENT);
    const char *copied = text;
    size_t used = 0;

    for (const char *at = text; (at = strstr(at, "chapter")) != NULL; at++) {
        const size_t length = program_length(at);

        if (length == 0 || !needs_socket(text, (size_t)(at - text), length))
            continue;
        used = append(out, out_size, used, copied, (size_t)(at - copied) + length);
        used = append(out, out_size, used, option, strlen(option));
        copied = at + length;
    }
    return append(out, out_size, used, copied, strlen(copied));
}

char *advice_copy(const char *text)
{
    const size_t size = advice_write(NULL, 0, text) + 1;
    char *copy = malloc(size);

    if (copy != NULL)
        (void)advice_write(copy, size, text);
    return copy;
}

static bool ends_command(const char *at)
{
    if (at[0] == ' ')
        return at[1] == ' ' || at[1] == '(' ||
               begins_with_word(at + 1, "and as before first or then to with");
    return strchr(".,;)", at[0]) != NULL && strchr(" .)", at[1]) != NULL;
}

static bool begins_with_daemon_command(const char *text)
{
    return strncmp(text, DAEMON " ", sizeof DAEMON) == 0 &&
           begins_with_word(text + sizeof DAEMON, ADVICE_DAEMON_COMMANDS);
}

size_t advice_command_length(const char *text)
{
    bool quoted = false;
    size_t length = 0;

    if (program_length(text) == 0 && !begins_with_daemon_command(text))
        return 0;
    for (; text[length] != '\0' && (quoted || !ends_command(text + length)); length++)
        if (text[length] == '\\' && !quoted && text[length + 1] != '\0')
            length++;
        else if (text[length] == '\'' && (quoted || !isalpha((unsigned char)text[length - 1])))
            quoted = !quoted; /* but not at the apostrophe of "today's" */
    return length;
}
