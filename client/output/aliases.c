/* SPDX-License-Identifier: MPL-2.0 */
/* aliases.c - Remove the aliases from the lists of a status. */
#include "client/output/aliases.h"

static void drop_from(json_t *list)
{
    for (size_t at = json_array_size(list); at-- > 0;)
        if (json_object_get(json_array_get(list, at), "alias_of") != NULL)
            (void)json_array_remove(list, at);
}

void aliases_drop(json_t *status)
{
    drop_from(json_object_get(status, "alarms"));
    drop_from(json_object_get(status, "notices"));
}
