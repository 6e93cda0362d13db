/* SPDX-License-Identifier: MPL-2.0 */
/* effects.c - Tell the page which requests change data.
 *
 * When a request fails, the page must say whether anything may have been saved. */
#include <string.h>

#include "client/web/calls.h"
#include "client/web/endpoints.h"

static const char *effect_of_call(const char *arguments, bool writes)
{
    if (!writes)
        return "reads";
    return strstr(arguments, "cursor") == NULL ? "writes" : "steps";
}

/* {} -> {NAME: "reads" | "writes" | "steps"}.  A request that "writes" is one transaction.  One
 * with "steps" can fail after some of its changes were saved. */
void endpoint_effects(const struct visitor *visitor, struct reply *reply, json_t *args,
                      struct http_answer *out)
{
    json_t *effects = json_object();

    (void)visitor;
    (void)reply;
    (void)args;
#define CALL_EFFECT(command, arguments, writes)                                                \
    (void)json_object_set_new(effects, command, json_string(effect_of_call(arguments, writes)));
    CALL_TABLE(CALL_EFFECT)
#undef CALL_EFFECT
#define ENDPOINT_EFFECT(name, handler, size_max, writes)                                       \
    (void)json_object_set_new(effects, name, json_string((writes) ? "steps" : "reads"));
    ENDPOINT_TABLE(ENDPOINT_EFFECT)
#undef ENDPOINT_EFFECT
    reply_json(out, 200, effects);
}
