/* SPDX-License-Identifier: MPL-2.0 */
/* finding.c - Build the description and the remedy of a diagnosis. */
#include "daemon/control/diagnosis/finding.h"
#include "proto/base/words.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

const char *finding_cause_word(enum cause cause)
{
    static const char *const words[] = {
#define CAUSE_WORD(name, word, meaning) word,
        CAUSE_TABLE(CAUSE_WORD)
#undef CAUSE_WORD
    };

    return words[cause];
}

const char *finding_general_word(enum cause cause)
{
    return finding_cause_word(cause == CAUSE_SUSPENDED ? CAUSE_QUARANTINED
                              : cause == CAUSE_SLOW    ? CAUSE_BEHIND
                                                       : cause);
}

const char *finding_span(int64_t ms, char out[SPAN_SIZE])
{
    return words_span(ms / 1000, "days", out);
}

/* Append a piece of text, or nothing if it does not fit.  This never splits a character. */
__attribute__((format(printf, 2, 0))) static void append(char text[FINDING_TEXT_SIZE],
                                                         const char *format, va_list arguments)
{
    const size_t used = strlen(text);
    char piece[FINDING_TEXT_SIZE];

    (void)vsnprintf(piece, sizeof piece, format, arguments);
    if (used + strlen(piece) < FINDING_TEXT_SIZE)
        memcpy(text + used, piece, strlen(piece) + 1);
}

bool finding_is(struct finding *out, enum cause cause, const char *format, ...)
{
    va_list arguments;

    out->cause = cause;
    va_start(arguments, format);
    append(out->text, format, arguments);
    va_end(arguments);
    return true;
}

void finding_adds(struct finding *out, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    append(out->text, format, arguments);
    va_end(arguments);
}

void finding_remedy(struct finding *out, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    append(out->remedy, format, arguments);
    va_end(arguments);
}
