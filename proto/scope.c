/* SPDX-License-Identifier: MPL-2.0 */
/* scope.c - Convert between scopes and their names. */
#include "proto/scope.h"

bool scope_includes(enum scope scope, enum scope needed)
{
    return needed == SCOPE_APPLY ? scope == SCOPE_APPLY || scope == SCOPE_WRITE
                                 : scope >= needed;
}

const char *scope_name(enum scope scope)
{
    static const char *const names[] = { "", "apply", "check", "read", "write" };

    return names[scope];
}

enum scope scope_of(struct slice name)
{
    for (enum scope scope = SCOPE_APPLY; scope <= SCOPE_WRITE; scope++)
        if (slice_is_text(name, scope_name(scope)))
            return scope;
    return SCOPE_NONE;
}
