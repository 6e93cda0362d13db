/* SPDX-License-Identifier: MPL-2.0 */
/* calls.c - Look up allowed commands and their arguments in CALL_TABLE. */
#include "client/web/calls.h"

#include <string.h>

#include "proto/base/words.h"

static const struct call calls[] = {
#define CALL_ROW(command, arguments, writes) { command, arguments, writes },
    CALL_TABLE(CALL_ROW)
#undef CALL_ROW
};

const struct call *call_find(const char *command)
{
    for (size_t i = 0; i < COUNT_OF(calls); i++)
        if (strcmp(calls[i].command, command) == 0)
            return &calls[i];
    return NULL;
}

bool call_takes(const struct call *call, const json_t *args)
{
    const char *name;
    json_t *value;

    json_object_foreach((json_t *)args, name, value)
    {
        if (!words_contain(call->arguments, name))
            return false;
    }
    return true;
}
