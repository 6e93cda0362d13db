/* SPDX-License-Identifier: MPL-2.0 */
/* words.c - Escape and quote text, validate names, and suggest corrections.
 *
 * Names come from untrusted sources.  A character that moves the cursor or reverses the
 * direction of text must not reach a terminal or a log. */
#include "proto/base/words.h"

#include <stdio.h>
#include <string.h>
#include <unistr.h>

/* The joiners U+200C and U+200D are allowed, because Persian and Indic names need them. */
static const struct {
    ucs4_t first;
    ucs4_t last;
} hidden_ranges[] = {
    { 0x0000, 0x001f },  /* C0 */
    { 0x007f, 0x009f },  /* DEL and C1 */
    { 0x061c, 0x061c },  /* Arabic letter mark */
    { 0x200b, 0x200b },  /* zero width space */
    { 0x200e, 0x200f },  /* left-to-right and right-to-left marks */
    { 0x2028, 0x202e },  /* line and paragraph separators, embeddings and overrides */
    { 0x2060, 0x206f },  /* word joiner, isolates, deprecated formats */
    { 0xfeff, 0xfeff },  /* byte order mark */
    { 0xfff9, 0xfffb },  /* interlinear annotation */
    { 0xe0000, 0xe007f } /* tags */
};

static bool is_hidden(ucs4_t character)
{
    for (size_t i = 0; i < COUNT_OF(hidden_ranges); i++)
        if (character >= hidden_ranges[i].first && character <= hidden_ranges[i].last)
            return true;
    return false;
}

/* Escape in UTF-16 units, as JSON does, so that escaping does not change a JSON text's
 * meaning. */
static size_t format_hidden(char out[WORDS_SHOWN_SIZE], ucs4_t character)
{
    const int length = character > 0xffff
                           ? snprintf(out, WORDS_SHOWN_SIZE, "\\u%04x\\u%04x",
                                      0xd800u + ((character - 0x10000u) >> 10),
                                      0xdc00u + ((character - 0x10000u) & 0x3ffu))
                           : snprintf(out, WORDS_SHOWN_SIZE, "\\u%04x", (unsigned)character);

    ASSERT(length > 0 && length < WORDS_SHOWN_SIZE);
    return (size_t)length;
}

size_t words_show(struct slice *text, char out[WORDS_SHOWN_SIZE])
{
    const uint8_t *const at = text->data;
    ucs4_t character;
    int taken = u8_mbtoucr(&character, at, text->size);
    size_t size;

    if (taken < 0) {
        memcpy(out, "\xef\xbf\xbd", size = 3);
        taken = 1;
    } else if (is_hidden(character)) {
        size = format_hidden(out, character);
    } else {
        memcpy(out, at, size = (size_t)taken);
    }
    text->data += taken;
    text->size -= (size_t)taken;
    return size;
}

size_t words_escape(char *out, size_t out_size, struct slice text, const char *also)
{
    size_t size = 0;

    ASSERT(out_size > 0);
    while (text.size > 0) {
        const bool marked = text.data[0] != '\0' && strchr(also, (int)text.data[0]) != NULL;
        char shown[WORDS_SHOWN_SIZE];
        const size_t shown_size = words_show(&text, shown);

        if (size + marked + shown_size >= out_size)
            break;
        if (marked)
            out[size++] = '\\';
        memcpy(out + size, shown, shown_size);
        size += shown_size;
    }
    out[size] = '\0';
    return size;
}

bool words_name_valid(const char *text, size_t size_max)
{
    const uint8_t *at = (const uint8_t *)text;
    size_t left = strlen(text);

    if (left == 0 || left >= size_max || text[0] == ' ' || text[left - 1] == ' ')
        return false;
    while (left > 0) {
        ucs4_t character;
        const int taken = u8_mbtoucr(&character, at, left);

        if (taken < 0 || is_hidden(character))
            return false;
        at += taken;
        left -= (size_t)taken;
    }
    return true;
}

static bool is_plain(const char *text)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "/._-+,:@%=";

    return text[0] != '\0' && strspn(text, plain) == strlen(text);
}

const char *words_quote(char *out, size_t out_size, const char *text)
{
    size_t size;

    ASSERT(out_size > 3);
    if (is_plain(text)) {
        (void)snprintf(out, out_size, "%s", text);
        return out;
    }
    out[0] = '\'';
    size = 1;
    for (; *text != '\0'; text++) {
        const char *piece = *text == '\'' ? "'\\''" : (const char[]){ *text, '\0' };

        if (size + strlen(piece) + 2 > out_size)
            break;
        memcpy(out + size, piece, strlen(piece));
        size += strlen(piece);
    }
    out[size++] = '\'';
    out[size] = '\0';
    return out;
}

/* --- usage -------------------------------------------------------------------------------- */

#define USAGE_WIDTH 80
#define USAGE_INDENT "           "

/* Return how much of the arguments to print in `room` columns.  Break before an option if
 * possible, and otherwise between two alternatives.  Return 0 if not even one part fits. */
static size_t usage_break(const char *arguments, size_t room, bool splits_options)
{
    size_t depth = 0;
    size_t option = 0;
    size_t alternative = 0;

    if (strlen(arguments) <= room)
        return strlen(arguments);
    for (size_t i = 0; i <= room; i++) {
        depth += arguments[i] == '[';
        depth -= arguments[i] == ']' && depth > 0;
        if (arguments[i] == ' ' && depth == 0 && strchr("[|", arguments[i + 1]) != NULL)
            option = i;
        if (arguments[i] == '|' && i < room)
            alternative = i + 1;
    }
    return option != 0 || !splits_options ? option : alternative;
}

void words_print_usage(FILE *stream, const char *command, const char *arguments)
{
    const size_t later_room = USAGE_WIDTH - strlen(USAGE_INDENT);
    size_t length = usage_break(arguments, USAGE_WIDTH - strlen(command) - 1, false);

    fprintf(stream, "%s%s%.*s\n", command, length != 0 ? " " : "", (int)length, arguments);
    for (arguments += length; *arguments != '\0'; arguments += length) {
        arguments += strspn(arguments, " ");
        length = usage_break(arguments, later_room, true);
        ASSERT(length != 0);
        fprintf(stream, USAGE_INDENT "%.*s\n", (int)length, arguments);
    }
}

/* --- "did you mean" ----------------------------------------------------------------------- */

#define WORD_MAX 32

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* Optimal string alignment: Damerau's distance in which no part is edited twice. */
static size_t distance_of(const char *a, const char *b)
{
    const size_t a_size = strlen(a);
    const size_t b_size = strlen(b);
    size_t rows[WORD_MAX + 1][WORD_MAX + 1];

    if (a_size > WORD_MAX || b_size > WORD_MAX)
        return WORD_MAX;
    for (size_t j = 0; j <= b_size; j++)
        rows[0][j] = j;
    for (size_t i = 1; i <= a_size; i++) {
        rows[i][0] = i;
        for (size_t j = 1; j <= b_size; j++) {
            const size_t replaced = rows[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);

            rows[i][j] = least(replaced, 1 + least(rows[i - 1][j], rows[i][j - 1]));
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                rows[i][j] = least(rows[i][j], rows[i - 2][j - 2] + 1);
        }
    }
    return rows[a_size][b_size];
}

struct suggestion words_suggest(const char *word)
{
    /* Allow one edit in a word of two or three letters, two from four letters, and three from
     * six. */
    return (struct suggestion){ .word = word, .distance = least(strlen(word) / 2, 3) + 1 };
}

void words_offer(struct suggestion *suggestion, const char *candidate)
{
    const size_t distance = distance_of(suggestion->word, candidate);

    /* More than one edit may change only a third of the longer word.  "init" is no typo of
     * "wait". */
    if (distance > 1 && 3 * distance > strlen(candidate) &&
        3 * distance > strlen(suggestion->word))
        return;
    if (distance < suggestion->distance && distance < strlen(candidate)) {
        suggestion->distance = distance;
        suggestion->best = candidate;
    }
}

const char *words_nearest(const char *word, const char *const *names, size_t count)
{
    struct suggestion suggestion = words_suggest(word);

    for (size_t i = 0; i < count; i++)
        words_offer(&suggestion, names[i]);
    return suggestion.best;
}

bool words_contain(const char *words, const char *word)
{
    const size_t size = strlen(word);

    while (words[0] != '\0') {
        const size_t length = strcspn(words, " ");

        if (length == size && memcmp(words, word, size) == 0)
            return true;
        words += length + (words[length] != '\0');
    }
    return false;
}

const char *words_span(int64_t seconds, const char *days, char out[SPAN_TEXT_SIZE])
{
    static const int64_t units[] = { 1, 60, 3600, 86400 };
    const char *const names[] = { "s", "min", "h", days };
    size_t i = 0;

    while (i + 1 < COUNT_OF(units) && seconds >= 2 * units[i + 1])
        i++;
    (void)snprintf(out, SPAN_TEXT_SIZE, "%lld %s",
                   seconds < 0 ? 0 : (long long)(seconds / units[i]), names[i]);
    return out;
}
