/* SPDX-License-Identifier: MPL-2.0 */
/* source_stop.c - Look up the reasons why a scheduled import stops. */
#include "proto/source_stop.h"

#define STOP_ROW(constant, name, text, remedy) { name, text, remedy },
static const struct source_stop_words stops[] = { SOURCE_STOPS(STOP_ROW) };
#undef STOP_ROW

const struct source_stop_words *source_stop_words(enum source_stop stop)
{
    return &stops[stop];
}

bool source_stop_find(struct slice name, enum source_stop *out_stop)
{
    for (int stop = 0; stop < STOP_COUNT; stop++)
        if (slice_is_text(name, stops[stop].name)) {
            *out_stop = (enum source_stop)stop;
            return true;
        }
    return false;
}

bool source_stop_is_acceptable(enum source_stop stop)
{
    return stop == STOP_HEADER || stop == STOP_MISSING || stop == STOP_OLDER ||
           stop == STOP_REJECTS || stop == STOP_RESTORED || stop == STOP_UNDONE;
}
